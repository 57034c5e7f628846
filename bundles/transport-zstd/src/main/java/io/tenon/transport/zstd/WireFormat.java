package io.tenon.transport.zstd;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** The constants that both ends of a stream share. A change of one of them needs new names of the protocols. */
final class WireFormat {
    static final String SNAPSHOT_PROTOCOL = "zstd1-snapshot";

    /** The kind of a frame, the length of its payload, and the complement of that length. */
    static final int HEAD_BYTES = 5;
    static final int CHECKSUM_BYTES = 4;
    static final int MAX_PAYLOAD_BYTES = 0xffff;
    /** The content of one frame. Its payload fits even if compression makes it longer. */
    static final int MAX_CONTENT_BYTES = 60 << 10;
    /** The content of all frames of a batch, together with the objects that parsing makes of it. */
    static final int MAX_BATCH_BYTES = 10 << 20;
    /** A window of at most 4 MiB, which each end of a stream keeps outside the heap. */
    static final int WINDOW_LOG = 22;

    /** In the kind of a frame: the payload is compressed. */
    static final int COMPRESSED = 1;
    /** In the kind of a frame: it is the last one of its batch. */
    static final int LAST = 2;
    /** The kind of the frame after which nothing is sent. */
    static final int END = 4;

    /** From the receiver: it reads the stream. The first one lets the sender begin. */
    static final byte ALIVE = 'A';
    /** From the receiver: it has delivered another {@link #CREDIT_BYTES} of content. */
    static final byte CREDIT = 'C';
    static final int CREDIT_BYTES = 1 << 20;
    /** From the receiver: it is about to stop, and asks for the end of the stream. */
    static final byte FINISH = 'F';
    /** From the receiver: it has delivered everything before the end of the stream. */
    static final byte DONE = 'D';

    private WireFormat() {
    }

    /** The checksums of the frames of one stream. Each includes the number of its frame, so a missing or repeated frame is noticed. Used by one thread. */
    static final class FrameChecksums {
        private final CRC32C crc = new CRC32C();
        private final ByteBuffer prefix = ByteBuffer.allocate(Long.BYTES + 1);
        private long frameIndex;

        int next(int kind, byte[] content, int from, int length) {
            crc.reset();
            crc.update(prefix.putLong(0, frameIndex++).put(Long.BYTES, (byte) kind).array());
            crc.update(content, from, length);
            return (int) crc.getValue();
        }
    }
}
