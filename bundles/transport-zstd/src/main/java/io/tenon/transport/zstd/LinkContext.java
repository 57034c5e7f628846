package io.tenon.transport.zstd;

import io.tenon.spi.transport.PeerStreams;
import io.tenon.spi.transport.PeerStreams.PeerStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;

/**
 * What the streams to and from one member share.
 *
 * @param timeout a stream of messages is closed when its other end has been silent for this long
 */
record LinkContext(long member, PeerStreams streams, Duration timeout, LinkTraffic traffic) {

    /** The id of the member, as logs and metrics have it. */
    String hex() {
        return Long.toHexString(member);
    }

    /**
     * A thread that is not started yet. It forgets its work, because Felix can keep an ended thread in the class loader in which it has raced for a class.
     * Through the work, that loader would keep an earlier {@code transport-http}, whose loader can keep a thread of an even earlier version of this bundle.
     */
    Thread thread(String job, Runnable work) {
        AtomicReference<Runnable> pending = new AtomicReference<>(work);
        return Thread.ofPlatform().daemon().name("tenon-zstd-" + job + "-" + hex()).unstarted(() -> pending.getAndSet(null).run());
    }

    /** Sends one byte from the receiver of a stream to its sender. */
    static void signal(PeerStream stream, byte signal) throws IOException {
        await(stream.write(ByteBuffer.wrap(new byte[] {signal})));
    }

    /** Waits for a write. It needs no timeout: another thread reads the stream with a timeout, and closes it. */
    static void await(CompletableFuture<Void> write) throws IOException {
        try {
            write.get();
        } catch (ExecutionException broken) {
            throw new IOException(String.valueOf(broken.getCause()), broken);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }
}
