package io.tenon.transport.zstd;

import static io.tenon.transport.zstd.WireFormat.CHECKSUM_BYTES;
import static io.tenon.transport.zstd.WireFormat.HEAD_BYTES;
import static io.tenon.transport.zstd.WireFormat.MAX_BATCH_BYTES;
import static io.tenon.transport.zstd.WireFormat.MAX_CONTENT_BYTES;

import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;
import io.tenon.api.memory.NativeBudget;
import io.tenon.spi.transport.MalformedMessageException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;

/** Reads and verifies the batches of one stream. It takes memory only for content that has arrived and is verified. Used by one thread. */
final class FrameReader implements AutoCloseable {
    private static final long ALIVE_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();
    /** One byte more than a frame may have, so that a longer one is noticed. */
    private static final int FRAME_SPACE_BYTES = MAX_CONTENT_BYTES + 1;

    private final InputStream in;
    private final Keepalive keepalive;
    private final ZstdDecompressCtx decompressor = new ZstdDecompressCtx().setLongMax(WireFormat.WINDOW_LOG);
    private final WireFormat.FrameChecksums checksums = new WireFormat.FrameChecksums();
    private final ByteBuffer frame = ByteBuffer.allocate(WireFormat.MAX_PAYLOAD_BYTES + CHECKSUM_BYTES);
    private byte[] batch = new byte[FRAME_SPACE_BYTES];
    private int batchBytes;
    /** Present from the first compressed frame on, for which the library allocates its window. */
    private Optional<NativeBudget.Reservation> reservation = Optional.empty();
    private long aliveAtNanos = System.nanoTime();

    /** Tells the sender that frames arrive. */
    interface Keepalive {
        void send() throws IOException;
    }

    /** @param keepalive called about once a second while frames arrive, also within a large batch on a slow link */
    FrameReader(InputStream in, Keepalive keepalive) {
        this.in = in;
        this.keepalive = keepalive;
    }

    /**
     * Returns the content of the next batch, which is valid until the next call. Empty after the sender has ended the stream.
     *
     * @throws MalformedMessageException the stream is damaged or exceeds a limit
     */
    Optional<ByteBuffer> next() throws IOException {
        batchBytes = 0;
        if (batch.length > FrameWriter.MAX_KEPT_BYTES) {
            batch = new byte[FRAME_SPACE_BYTES];
        }
        int kind;
        do {
            kind = readFrame();
            if (System.nanoTime() - aliveAtNanos >= ALIVE_INTERVAL_NANOS) {
                aliveAtNanos = System.nanoTime();
                keepalive.send();
            }
        } while (kind == 0 || kind == WireFormat.COMPRESSED);
        if (kind == WireFormat.END && batchBytes > 0) {
            throw new MalformedMessageException("the stream ends within a batch");
        }
        return kind == WireFormat.END ? Optional.empty() : Optional.of(ByteBuffer.wrap(batch, 0, batchBytes));
    }

    /** Adds the content of a frame to the batch, and returns its kind. */
    private int readFrame() throws IOException {
        read(HEAD_BYTES);
        int kind = Byte.toUnsignedInt(frame.get(0));
        int payloadBytes = Short.toUnsignedInt(frame.getShort(1));
        // With a wrong length, this would wait for bytes that never come, while keepalives prevent a timeout.
        if (kind > WireFormat.END || frame.getShort(1) != ~frame.getShort(1 + Short.BYTES)) {
            throw new MalformedMessageException("the head of a frame is damaged");
        }
        read(payloadBytes + CHECKSUM_BYTES);
        if (batch.length - batchBytes < FRAME_SPACE_BYTES) {
            batch = Arrays.copyOf(batch, Math.min(2 * batch.length, MAX_BATCH_BYTES + FRAME_SPACE_BYTES));
        }
        int contentBytes = unpack(kind, ByteBuffer.wrap(frame.array(), 0, payloadBytes));
        if (checksums.next(kind, batch, batchBytes, contentBytes) != frame.getInt(payloadBytes)) {
            throw new MalformedMessageException("the checksum of a frame is wrong");
        }
        batchBytes += contentBytes;
        if (batchBytes > MAX_BATCH_BYTES) {
            throw new MalformedMessageException("a batch has more than " + MAX_BATCH_BYTES + " bytes");
        }
        return kind;
    }

    private void read(int count) throws IOException {
        if (in.readNBytes(frame.array(), 0, count) < count) {
            throw new EOFException("the peer closed the connection");
        }
    }

    /** Puts the content after that of the batch, and returns its size. */
    private int unpack(int kind, ByteBuffer payload) throws MalformedMessageException {
        ByteBuffer content = ByteBuffer.wrap(batch, batchBytes, FRAME_SPACE_BYTES);
        if ((kind & WireFormat.COMPRESSED) != 0) {
            if (reservation.isEmpty()) {
                reservation = Optional.of(StreamMemory.OF_PROCESS.reserveDecompressor());
            }
            try {
                decompressor.decompressByteBufferStream(content, payload);
            } catch (ZstdException damaged) {
                throw new MalformedMessageException("a frame cannot be decompressed: " + damaged.getMessage());
            }
        } else if (payload.remaining() <= MAX_CONTENT_BYTES) {
            content.put(payload);
        }
        if (payload.hasRemaining() || !content.hasRemaining()) {
            throw new MalformedMessageException("a frame has more than " + MAX_CONTENT_BYTES + " bytes");
        }
        return content.position() - batchBytes;
    }

    /** Frees the native memory. */
    @Override
    public void close() {
        decompressor.close();
        reservation.ifPresent(NativeBudget.Reservation::close);
    }
}
