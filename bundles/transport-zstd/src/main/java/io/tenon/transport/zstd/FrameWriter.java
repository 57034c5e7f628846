package io.tenon.transport.zstd;

import static io.tenon.transport.zstd.WireFormat.CHECKSUM_BYTES;
import static io.tenon.transport.zstd.WireFormat.HEAD_BYTES;
import static io.tenon.transport.zstd.WireFormat.MAX_CONTENT_BYTES;

import com.github.luben.zstd.EndDirective;
import com.github.luben.zstd.ZstdCompressCtx;
import io.tenon.api.memory.NativeBudget;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Makes the frames of one stream. All compressed frames continue one Zstandard frame, so a value costs little if a similar one is in the window. Used by one
 * thread at a time.
 *
 * <p>Compression of random or encrypted values would only cost processor time. So after each trial that has saved too little, frames are stored as they are for
 * a while, with exponential backoff. Stored frames are in the window of neither end.
 */
final class FrameWriter implements AutoCloseable {
    static final int TRIAL_BYTES = 128 << 10;
    /** With values that never compress, 3 % of the bytes are tried. */
    static final int MAX_PAUSE_BYTES = 4 << 20;
    /** A trial has to save a fifth. Keys and the heads of entries alone save less than that of random values of a few hundred bytes. */
    private static final int MIN_SAVED_PART = 5;
    private static final int LEVEL = 3;
    /** More than Zstandard adds to the content of a frame that it cannot compress. */
    private static final int MAX_GROWTH_BYTES = 512;
    /** A larger buffer is not kept after its batch. */
    static final int MAX_KEPT_BYTES = 512 << 10;

    private final Optional<ZstdCompressCtx> compressor;
    private final Optional<NativeBudget.Reservation> reservation;
    private final LinkTraffic traffic;
    private final WireFormat.FrameChecksums checksums = new WireFormat.FrameChecksums();
    private ByteBuffer kept = ByteBuffer.allocate(0);
    private long contentBytes;
    private long triedBytes;
    private long triedPayloadBytes;
    private long pauseBytes;
    private long pauseLeftBytes;

    private FrameWriter(Optional<ZstdCompressCtx> compressor, LinkTraffic traffic) {
        this.compressor = compressor;
        this.traffic = traffic;
        reservation = compressor.map(_ -> StreamMemory.OF_PROCESS.reserveCompressor());
    }

    /** The library allocates its tables and its window at the first batch. */
    static FrameWriter compressing(LinkTraffic traffic) {
        return new FrameWriter(Optional.of(new ZstdCompressCtx().setLevel(LEVEL).setWindowLog(StreamMemory.OF_PROCESS.windowLog())), traffic);
    }

    static FrameWriter storing(LinkTraffic traffic) {
        return new FrameWriter(Optional.empty(), traffic);
    }

    /** Returns the frames for {@code content[0, sizeBytes)}, which are valid until the next call. An empty batch is a keepalive. */
    ByteBuffer batch(byte[] content, int sizeBytes) {
        ByteBuffer out = buffer(sizeBytes + (sizeBytes / MAX_CONTENT_BYTES + 1) * (HEAD_BYTES + MAX_GROWTH_BYTES + CHECKSUM_BYTES));
        int from = 0;
        do {
            int length = Math.min(MAX_CONTENT_BYTES, sizeBytes - from);
            boolean compresses = compressor.isPresent() && length > 0 && pauseLeftBytes <= 0;
            frame((compresses ? WireFormat.COMPRESSED : 0) | (from + length == sizeBytes ? WireFormat.LAST : 0), ByteBuffer.wrap(content, from, length), out);
            from += length;
        } while (from < sizeBytes);
        contentBytes += sizeBytes;
        traffic.rawBytes().add(sizeBytes);
        traffic.sentBytes().add(out.position());
        return out.flip();
    }

    /** The content of all batches so far. */
    long contentBytes() {
        return contentBytes;
    }

    /** Returns the last frame of the stream. */
    ByteBuffer end() {
        ByteBuffer out = buffer(HEAD_BYTES + CHECKSUM_BYTES);
        frame(WireFormat.END, ByteBuffer.allocate(0), out);
        return out.flip();
    }

    private ByteBuffer buffer(int sizeBytes) {
        if (sizeBytes > MAX_KEPT_BYTES) {
            return ByteBuffer.allocate(sizeBytes);
        }
        if (sizeBytes > kept.capacity()) {
            kept = ByteBuffer.allocate(Math.min(MAX_KEPT_BYTES, 2 * sizeBytes));
        }
        return kept.clear();
    }

    private void frame(int kind, ByteBuffer content, ByteBuffer out) {
        int length = content.remaining();
        int checksum = checksums.next(kind, content.array(), content.position(), length);
        int head = out.position();
        out.position(head + HEAD_BYTES);
        if ((kind & WireFormat.COMPRESSED) == 0) {
            out.put(content);
            pauseLeftBytes -= length;
        } else if (compressor.orElseThrow().compressByteBufferStream(out, content, EndDirective.FLUSH) && !content.hasRemaining()) {
            tried(length, out.position() - head - HEAD_BYTES);
        } else {
            throw new IllegalStateException(length + " bytes were compressed to more than " + (out.position() - head));
        }
        int payloadBytes = out.position() - head - HEAD_BYTES;
        out.put(head, (byte) kind).putShort(head + 1, (short) payloadBytes).putShort(head + 1 + Short.BYTES, (short) ~payloadBytes).putInt(checksum);
    }

    private void tried(int sizeBytes, int payloadBytes) {
        triedBytes += sizeBytes;
        triedPayloadBytes += payloadBytes;
        if (triedBytes >= TRIAL_BYTES) {
            boolean pays = triedBytes - triedPayloadBytes >= triedBytes / MIN_SAVED_PART;
            pauseBytes = pays ? 0 : Math.clamp(2 * pauseBytes, TRIAL_BYTES, MAX_PAUSE_BYTES);
            pauseLeftBytes = pauseBytes;
            triedBytes = 0;
            triedPayloadBytes = 0;
        }
    }

    /** Frees the native memory. */
    @Override
    public void close() {
        compressor.ifPresent(ZstdCompressCtx::close);
        reservation.ifPresent(NativeBudget.Reservation::close);
    }
}
