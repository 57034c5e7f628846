package io.tenon.storage.mvstore.file;

import io.tenon.storage.mvstore.file.BlockFileStore.Blocks;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.h2.mvstore.DataUtils;

/**
 * The header of a file of format 2 that a session has open. It is written after each commit without a sync, so the chunk that it names may not have reached
 * the disk. A flush makes it durable, so it is never older than the last flush.
 *
 * @param block          first block of the newest chunk
 * @param chunk          the number of that chunk
 * @param version        the version of that chunk
 * @param durableVersion chunks up to this version were synced before the header was written. Newer ones are of the session that wrote the header
 */
record OpenHeader(long block, int chunk, long version, long durableVersion) {
    private static final Pattern TEXT = Pattern.compile(
            "^open,block:([0-9a-f]{1,15}),chunk:([0-9a-f]{1,7}),version:([0-9a-f]{1,15}),durable:([0-9a-f]{1,15})\n");

    /** Parses one copy of a header; empty if it is of another kind. */
    static Optional<OpenHeader> parse(String text) {
        Matcher found = TEXT.matcher(text);
        return found.find() ? Optional.of(new OpenHeader(Long.parseLong(found.group(1), 16), Integer.parseInt(found.group(2), 16),
                Long.parseLong(found.group(3), 16), Long.parseLong(found.group(4), 16))) : Optional.empty();
    }

    /** Both copies, as they are stored. */
    ByteBuffer toBlocks() {
        return twice("open,block:" + Long.toHexString(block) + ",chunk:" + Integer.toHexString(chunk) + ",version:" + Long.toHexString(version)
                + ",durable:" + Long.toHexString(durableVersion) + "\n");
    }

    /** The header that MVStore would have written if it had closed the file after this commit. */
    ByteBuffer asClosed() {
        return forMvStore("H:2,block:" + Long.toHexString(block) + ",blockSize:1000,chunk:" + Integer.toHexString(chunk)
                + ",clean:1,created:0,format:3,version:" + Long.toHexString(version));
    }

    /** A header in MVStore's form that names no chunk. It makes MVStore search the file. */
    static ByteBuffer withoutPointer() {
        return forMvStore("H:2,block:2,blockSize:1000,chunk:0,created:0,format:3,version:0");
    }

    private static ByteBuffer forMvStore(String fields) {
        byte[] text = fields.getBytes(StandardCharsets.ISO_8859_1);
        return twice(fields + ",fletcher:" + Integer.toHexString(DataUtils.getFletcher32(text, 0, text.length)) + "\n");
    }

    private static ByteBuffer twice(String line) {
        byte[] text = line.getBytes(StandardCharsets.ISO_8859_1);
        return ByteBuffer.allocate(Blocks.HEADER_BLOCKS * Blocks.DATA_BYTES).put(0, text).put(Blocks.DATA_BYTES, text);
    }
}
