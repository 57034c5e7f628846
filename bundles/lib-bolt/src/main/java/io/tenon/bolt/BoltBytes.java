package io.tenon.bolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;

/** The bytes of a bolt file, in any storage. */
public interface BoltBytes {

    /** Reads bytes from a position into an array-backed buffer, the first one at position 0; returns fewer only at the end of the file. */
    ByteBuffer read(long offset, int sizeBytes) throws IOException;

    long sizeBytes() throws IOException;

    /** Reads a file. Only with a {@link FileChannel} may several threads do that at once. */
    static BoltBytes of(SeekableByteChannel file) {
        return new BoltBytes() {
            @Override
            public ByteBuffer read(long offset, int sizeBytes) throws IOException {
                ByteBuffer bytes = PageFormat.allocate(sizeBytes);
                int count = 0;
                while (count >= 0 && bytes.hasRemaining()) {
                    long position = offset + bytes.position();
                    count = file instanceof FileChannel direct ? direct.read(bytes, position) : file.position(position).read(bytes);
                }
                return bytes.flip();
            }

            @Override
            public long sizeBytes() throws IOException {
                return file.size();
            }
        };
    }
}
