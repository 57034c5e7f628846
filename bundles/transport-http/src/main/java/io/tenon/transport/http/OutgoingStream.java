package io.tenon.transport.http;

import io.tenon.api.consensus.Message;
import io.tenon.transport.http.codec.FrameBuffer;
import io.tenon.transport.http.codec.FrameCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends messages to one peer over the answer that it keeps open. Any thread may add messages. A few small ones go to the socket on the thread that
 * has them, which is the raft loop: on a busy machine a hand-off costs more than the write. On two cores a lone client of three members gets 1.13
 * times the puts that way, and 1.43 times the linearizable reads through a follower. Whatever is more, and what a full socket does not take at once, is
 * left to a thread of the stream's own.
 */
final class OutgoingStream {
    /** Messages that wait, as in etcd. */
    static final int MOST_WAITING = 4_096;
    /** How often a heartbeat of the link is sent: three times within its read timeout. */
    static final long HEARTBEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(5_000) / 3;
    /** The most messages that are written at once, as in etcd. */
    private static final int MOST_IN_BATCH = 2_048;
    /** Bytes after which a batch is written, so that the buffer stays small. */
    private static final int BATCH_BYTES = 256 << 10;
    private static final Logger LOG = LoggerFactory.getLogger(OutgoingStream.class);

    /**
     * The settings and callbacks of a stream.
     *
     * @param writeLimit the stream ends when the peer has taken nothing for this long
     * @param before runs on the writing thread before the first message is sent
     * @param onEnd  runs once, on the writing thread, when nothing more will be sent; also gets whether some messages may not have been sent
     */
    record Hooks(Duration writeLimit, Runnable before, BiConsumer<OutgoingStream, Boolean> onEnd) {
    }

    private final String name;
    private final StreamSink sink;
    private final FrameCodec codec;
    private final Hooks hooks;
    /** Held by the thread that encodes and writes, so that messages keep their order. The raft loop never waits for it. */
    private final ReentrantLock pen = new ReentrantLock();
    /** The last written bytes; the holder of the pen may change them once that write is over. */
    private final FrameBuffer buffer = new FrameBuffer();
    /** Owned by the holder of the pen. */
    private CompletableFuture<Void> lastWrite = CompletableFuture.completedFuture(null);
    private final MessageQueue queue = new MessageQueue(MOST_WAITING);
    private final Thread writer;
    /** True while messages may be sent. */
    private volatile boolean up;
    private volatile boolean closed;

    /**
     * @param name for logs and the thread: type and peer
     */
    OutgoingStream(String name, StreamSink sink, FrameCodec codec, Hooks hooks) {
        this.name = name;
        this.sink = sink;
        this.codec = codec;
        this.hooks = hooks;
        writer = Thread.ofPlatform().daemon().name("tenon-peer-to-" + name).unstarted(this::write);
    }

    void start() {
        writer.start();
    }

    /** False if the queue is full or the stream has ended: the message is not taken. */
    boolean offer(Message message) {
        return !closed && queue.offer(message);
    }

    long waitingBytes() {
        return queue.bytes();
    }

    /** Sends the waiting messages. Returns at once. */
    void wake() {
        if (up && queue.isLittle() && pen.tryLock()) {
            try {
                writeAtOnce();
            } finally {
                pen.unlock();
            }
        }
        if (!queue.isEmpty()) {
            queue.wake();
        }
    }

    private void writeAtOnce() {
        if (closed || !isWritten() || !encodeBatch()) {
            return;
        }
        lastWrite = sink.write(buffer.contents());
        if (!isWritten()) {
            LockSupport.unpark(writer);
        }
    }

    private boolean isWritten() {
        return lastWrite.isDone() && !lastWrite.isCompletedExceptionally();
    }

    private void write() {
        try {
            writeHead();
            hooks.before().run();
            LOG.info("established TCP streaming connection with remote peer stream={}", name);
            up = true;
            writeMessages();
        } catch (IOException broken) {
            if (!closed) {
                LOG.info("lost TCP streaming connection with remote peer stream={} reason=\"{}\"", name, broken.getMessage());
            }
        } finally {
            boolean unsent = end();
            sink.close();
            hooks.onEnd().accept(this, unsent);
        }
    }

    /** Ends all writing; true if the last messages may not have been sent. */
    private boolean end() {
        pen.lock();
        try {
            closed = true;
            return !isWritten() && buffer.sizeBytes() > 0;
        } finally {
            pen.unlock();
        }
    }

    private void writeHead() throws IOException {
        pen.lock();
        try {
            lastWrite = sink.write(ByteBuffer.allocate(0));
            awaitWritten();
        } finally {
            pen.unlock();
        }
    }

    private void writeMessages() throws IOException {
        long beatNanos = System.nanoTime() + HEARTBEAT_NANOS;
        while (!closed) {
            boolean isDue = System.nanoTime() - beatNanos >= 0;
            if (isDue) {
                beatNanos = System.nanoTime() + HEARTBEAT_NANOS;
            }
            if (!writeBatch(isDue)) {
                queue.await(beatNanos - System.nanoTime());
            }
        }
    }

    /** False when there was nothing to write. */
    private boolean writeBatch(boolean withLinkHeartbeat) throws IOException {
        pen.lock();
        try {
            awaitWritten();
            boolean any = encodeBatch();
            if (withLinkHeartbeat) {
                codec.encodeLinkHeartbeat(buffer);
            } else if (!any) {
                return false;
            }
            lastWrite = sink.write(buffer.contents());
            awaitWritten();
            return true;
        } finally {
            pen.unlock();
        }
    }

    /** False when no message waited. */
    private boolean encodeBatch() {
        buffer.clear();
        int batched = 0;
        for (Optional<Message> next = queue.poll(); next.isPresent(); next = queue.poll()) {
            codec.encode(next.get(), buffer);
            if (++batched >= MOST_IN_BATCH || buffer.sizeBytes() >= BATCH_BYTES) {
                break;
            }
        }
        return batched > 0;
    }

    private void awaitWritten() throws IOException {
        try {
            lastWrite.get(hooks.writeLimit().toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException slow) {
            throw new IOException("the peer took nothing for " + hooks.writeLimit().toMillis() + " ms", slow);
        } catch (ExecutionException broken) {
            throw new IOException(String.valueOf(broken.getCause().getMessage()), broken.getCause());
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", stop);
        }
    }

    /** Closes the stream; waiting messages are lost. Thread-safe and idempotent. */
    void close() {
        closed = true;
        sink.close();
        LockSupport.unpark(writer);
    }

    /** Drops the waiting messages; true if there were any. Called after the end, when no thread adds messages any more. */
    boolean drop() {
        return queue.clear();
    }

    /** Waits for the writing thread, until the deadline. */
    void join(Deadline deadline) {
        deadline.join(writer);
    }
}
