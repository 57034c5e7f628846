package io.tenon.transport.zstd;

import com.google.protobuf.UnsafeByteOperations;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.api.consensus.SnapshotOutcome;
import io.tenon.api.memory.HeapBudget;
import io.tenon.spi.transport.MalformedMessageException;
import io.tenon.spi.transport.OutgoingSnapshot;
import io.tenon.spi.transport.PeerMessages;
import io.tenon.spi.transport.PeerStreams.PeerStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends and receives snapshots, each over a stream that its sender opens, and on threads of its own. Thread-safe. */
final class SnapshotStreams {
    /** As many as the kernel sends at once. */
    private static final int MAX_SENDING = 16;
    /** The kernel saves one at a time, but the stream of a lost leader may not have timed out yet. */
    static final int MAX_RECEIVING = 2;
    /** The message before the state has the tree of the v2 API. */
    static final long MAX_MESSAGE_BYTES = Math.min(64 << 20, HeapBudget.PEER_REQUESTS.bytes());
    /** A transfer is aborted when no frame has arrived for this long. */
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(2);
    /** After the last frame, the receiver may take this multiple of that time to make the snapshot durable. */
    private static final int MAX_SAVE_TIMEOUTS = 5;
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotStreams.class);

    private final Map<Thread, PeerStream> sending = new ConcurrentHashMap<>();
    private final Map<Thread, PeerStream> receiving = new ConcurrentHashMap<>();
    /** Guarded by this object. */
    private boolean closed;

    /** Returns at once; false if the snapshot is not sent, and has not been ended. */
    synchronized boolean send(OutgoingSnapshot snapshot, LinkContext link) {
        if (closed || sending.size() >= MAX_SENDING) {
            return false;
        }
        PeerStream stream = link.streams().open(link.member(), WireFormat.SNAPSHOT_PROTOCOL);
        Thread thread = link.thread("snapshot-to", () -> send(snapshot, link, stream));
        sending.put(thread, stream);
        thread.start();
        return true;
    }

    private void send(OutgoingSnapshot snapshot, LinkContext link, PeerStream stream) {
        Consumer<SnapshotOutcome> count = link.streams().countSnapshot(link.member());
        SnapshotOutcome outcome = SnapshotOutcome.FAILED;
        try (stream; FrameWriter frames = FrameWriter.compressing(link.traffic())) {
            transmit(snapshot, link, stream, frames);
            outcome = SnapshotOutcome.DELIVERED;
        } catch (IOException | RuntimeException failure) {
            LOG.warn("snapshot was not delivered to={} index={} reason=\"{}\"", link.hex(), snapshot.message().snapshot().index(), failure.getMessage());
        } finally {
            sending.remove(Thread.currentThread());
            count.accept(outcome);
            snapshot.ended(outcome);
        }
    }

    private static void transmit(OutgoingSnapshot snapshot, LinkContext link, PeerStream stream, FrameWriter frames) throws IOException {
        InputStream signals = stream.input(STALL_TIMEOUT);
        AtomicBoolean written = new AtomicBoolean();
        CompletableFuture<Void> saved = new CompletableFuture<>();
        link.thread("snapshot-signals", () -> {
            // Closing the stream ends a write that the receiver does not take.
            try (stream) {
                awaitDone(signals, written);
                saved.complete(null);
            } catch (IOException | RuntimeException failure) {
                saved.completeExceptionally(failure);
            }
        }).start();
        DataOutputStream out = new DataOutputStream(new FramedOutput(frames, stream));
        var message = PeerMessages.toWire(snapshot.message(), MessageBatches.ENCODING);
        out.writeInt(message.getSerializedSize());
        message.writeTo(out);
        snapshot.writeTo(out);
        out.flush();
        written.set(true);
        LinkContext.await(stream.write(frames.end()));
        LinkContext.await(saved);
    }

    private static void awaitDone(InputStream signals, AtomicBoolean written) throws IOException {
        int signal = WireFormat.ALIVE;
        int timeouts = 0;
        while (signal == WireFormat.ALIVE) {
            try {
                signal = signals.read();
            } catch (SocketTimeoutException silent) {
                if (!written.get() || ++timeouts >= MAX_SAVE_TIMEOUTS) {
                    throw silent;
                }
            }
        }
        if (signal != WireFormat.DONE) {
            throw new IOException("the peer has not saved it; its log has the reason");
        }
    }

    /** Returns at once. */
    synchronized void receive(PeerStream stream, LinkContext link) {
        if (closed || receiving.size() >= MAX_RECEIVING) {
            stream.close();
            return;
        }
        Thread thread = link.thread("snapshot-from", () -> save(stream, link));
        receiving.put(thread, stream);
        thread.start();
    }

    private void save(PeerStream stream, LinkContext link) {
        try (stream; FrameReader frames = new FrameReader(stream.input(STALL_TIMEOUT), () -> LinkContext.signal(stream, WireFormat.ALIVE))) {
            DataInputStream in = new DataInputStream(new FramedInput(frames, link.traffic()));
            link.streams().inbox().receiveSnapshot(readMessage(in), in);
            // Closing a connection with unread bytes would reset it, and the sender could miss the signal.
            in.transferTo(OutputStream.nullOutputStream());
            LinkContext.signal(stream, WireFormat.DONE);
        } catch (IOException failure) {
            LOG.info("the stream of a snapshot is closed from={} reason=\"{}\"", link.hex(), failure.getMessage());
        } catch (RuntimeException bug) {
            LOG.error("cannot process a snapshot from={}", link.hex(), bug);
        } finally {
            receiving.remove(Thread.currentThread());
        }
    }

    private static Message readMessage(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > MAX_MESSAGE_BYTES) {
            throw new MalformedMessageException("the message of a snapshot has " + length + " bytes; the limit is " + MAX_MESSAGE_BYTES);
        }
        // Takes memory only for the bytes that arrive.
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length || MessageBatches.objectBytes(ByteBuffer.wrap(bytes)) > WireFormat.MAX_BATCH_BYTES) {
            throw new MalformedMessageException("the message of a snapshot is incomplete, or has too many fields");
        }
        Message message = PeerMessages.decode(UnsafeByteOperations.unsafeWrap(bytes));
        if (message.type() != MessageType.SNAPSHOT) {
            throw new MalformedMessageException("a snapshot begins with a message of type " + message.type());
        }
        return message;
    }

    /** Aborts all transfers, and returns their threads. Consensus sends those snapshots again. */
    synchronized List<Thread> close() {
        closed = true;
        List<Thread> threads = Stream.concat(sending.keySet().stream(), receiving.keySet().stream()).toList();
        sending.values().forEach(PeerStream::close);
        receiving.values().forEach(PeerStream::close);
        return threads;
    }

    /** Sends its bytes as batches of one frame. */
    private static final class FramedOutput extends OutputStream {
        private final FrameWriter frames;
        private final PeerStream stream;
        private final ByteBuffer content = ByteBuffer.allocate(WireFormat.MAX_CONTENT_BYTES);

        FramedOutput(FrameWriter frames, PeerStream stream) {
            this.frames = frames;
            this.stream = stream;
        }

        @Override
        public void write(int one) throws IOException {
            write(new byte[] {(byte) one}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            int done = 0;
            while (done < length) {
                int part = Math.min(content.remaining(), length - done);
                content.put(bytes, from + done, part);
                done += part;
                if (!content.hasRemaining()) {
                    flush();
                }
            }
        }

        @Override
        public void flush() throws IOException {
            LinkContext.await(stream.write(frames.batch(content.array(), content.position())));
            content.clear();
        }
    }

    /** The verified content of batches. It ends only at the sender's last frame, so a stream that breaks is an exception, and not a short snapshot. */
    private static final class FramedInput extends InputStream {
        private final FrameReader frames;
        private final LinkTraffic traffic;
        private Optional<ByteBuffer> batch = Optional.of(ByteBuffer.allocate(0));

        FramedInput(FrameReader frames, LinkTraffic traffic) {
            this.frames = frames;
            this.traffic = traffic;
        }

        @Override
        public int read() throws IOException {
            return hasMore() ? Byte.toUnsignedInt(batch.orElseThrow().get()) : -1;
        }

        @Override
        public int read(byte[] into, int from, int length) throws IOException {
            if (length == 0 || !hasMore()) {
                return length == 0 ? 0 : -1;
            }
            int count = Math.min(length, batch.orElseThrow().remaining());
            batch.orElseThrow().get(into, from, count);
            return count;
        }

        private boolean hasMore() throws IOException {
            try {
                while (batch.isPresent() && !batch.get().hasRemaining()) {
                    batch = frames.next();
                }
                return batch.isPresent();
            } catch (MalformedMessageException damaged) {
                traffic.damagedStreams().increment();
                throw damaged;
            }
        }
    }
}
