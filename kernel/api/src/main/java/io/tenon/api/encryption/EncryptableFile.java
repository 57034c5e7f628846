package io.tenon.api.encryption;

import io.tenon.spi.encryption.BrokenSealException;
import io.tenon.spi.encryption.MasterKey;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.zip.CRC32C;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * A file that is written once and read at any position, such as a snapshot. With a key it consists of encrypted blocks, in the format of
 * {@code docs/formats/encrypted-file.md}. Without one it has its content as it is. Immutable; the methods block on the disk, and each stream or channel is for
 * one thread at a time.
 */
public final class EncryptableFile {
    private static final byte[] MAGIC = "TENONENC".getBytes(StandardCharsets.US_ASCII);
    private static final int FORMAT = 1;
    private static final int ID_AT = MAGIC.length + Integer.BYTES;
    private static final int SALT_AT = ID_AT + Integer.BYTES;
    private static final int RANDOM_BYTES = 32;
    private static final int CHECKSUM_AT = SALT_AT + RANDOM_BYTES;
    private static final int HEADER_BYTES = CHECKSUM_AT + Integer.BYTES;
    /** The usual page of etcd's database, so that a reader decrypts no more than it needs. */
    private static final int BLOCK_BYTES = 4_096;
    private static final int TAG_BYTES = 16;
    private static final int STORED_BYTES = BLOCK_BYTES + TAG_BYTES;
    private static final int NONCE_BYTES = 12;

    private final Path path;
    private final Optional<MasterKey> key;

    /** @param key with which the file is or will be written */
    public EncryptableFile(Path path, Optional<MasterKey> key) {
        this.path = path;
        this.key = key;
    }

    /** A file without encryption. */
    public static EncryptableFile plain(Path path) {
        return new EncryptableFile(path, Optional.empty());
    }

    /**
     * A file that only this object can read: if the member encrypts, it gets a random key that is stored nowhere.
     *
     * @param use stays open until the file is removed
     */
    public static EncryptableFile temporary(Path path, Keyring.Use use) {
        return new EncryptableFile(path, use.key().map(_ -> MasterKey.of(randomBytes())));
    }

    /**
     * A file that exists, and may be plain.
     *
     * @throws MissingKeyException it is encrypted, and this is not its key
     */
    public static EncryptableFile existing(Path path, Optional<MasterKey> key) throws IOException {
        Optional<String> needed = keyIdOf(path);
        if (needed.isPresent() && !needed.equals(key.map(MasterKey::id))) {
            throw new MissingKeyException(needed.get());
        }
        return new EncryptableFile(path, key.filter(_ -> needed.isPresent()));
    }

    /**
     * The id of the key that a file needs; empty if it is plain.
     *
     * @throws BrokenSealException its header is damaged
     */
    public static Optional<String> keyIdOf(Path path) throws IOException {
        byte[] header = headerOf(path);
        return hasMagic(header) ? Optional.of(HexFormat.of().formatHex(checked(header), ID_AT, SALT_AT)) : Optional.empty();
    }

    /** True if a file has bytes, and is not encrypted. False if it has been removed. */
    public static boolean hasPlainContent(Path path) throws IOException {
        try {
            byte[] header = headerOf(path);
            return header.length > 0 && !hasMagic(header);
        } catch (NoSuchFileException removed) {
            return false;
        }
    }

    private static byte[] headerOf(Path path) throws IOException {
        try (InputStream stream = Files.newInputStream(path)) {
            return stream.readNBytes(HEADER_BYTES);
        }
    }

    private static boolean hasMagic(byte[] header) {
        return Arrays.equals(header, 0, Math.min(header.length, MAGIC.length), MAGIC, 0, MAGIC.length);
    }

    private static byte[] checked(byte[] header) throws IOException {
        ByteBuffer fields = ByteBuffer.wrap(header);
        if (header.length < HEADER_BYTES || fields.getInt(CHECKSUM_AT) != checksum(header)) {
            throw new BrokenSealException("the header of the encrypted file is damaged");
        }
        if (fields.getInt(MAGIC.length) != FORMAT) {
            throw new IOException("the encrypted file has format " + fields.getInt(MAGIC.length) + ", which needs a later version of Tenon");
        }
        return header;
    }

    private static int checksum(byte[] header) {
        CRC32C crc = new CRC32C();
        crc.update(header, 0, CHECKSUM_AT);
        return (int) crc.getValue();
    }

    private static byte[] randomBytes() {
        byte[] bytes = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(bytes);
        return bytes;
    }

    /** The place of the file. */
    public Path path() {
        return path;
    }

    /** False if the file has its content as it is. */
    public boolean isEncrypted() {
        return key.isPresent();
    }

    /** The size of the content, which is less than that of an encrypted file. */
    public long sizeBytes() throws IOException {
        try (SeekableByteChannel content = open()) {
            return content.size();
        }
    }

    /**
     * Returns the stream for the content. Closing it completes the file, and closes the target.
     *
     * @param target writes to the empty file. It gets pieces of 4 KiB, so it should have a buffer
     */
    public OutputStream writer(OutputStream target) throws IOException {
        if (key.isEmpty()) {
            return target;
        }
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).put(MAGIC).putInt(FORMAT).put(HexFormat.of().parseHex(key.get().id())).put(randomBytes());
        target.write(header.putInt(checksum(header.array())).array());
        return new BlockWriter(target, new BlockCipher(key.get(), header.array()));
    }

    /**
     * Opens the content for reading. A plain file gives a {@link FileChannel}.
     *
     * @throws BrokenSealException the encrypted file is cut off or extended. A read fails with this exception if its block was changed
     */
    public SeekableByteChannel open() throws IOException {
        if (key.isEmpty()) {
            return FileChannel.open(path);
        }
        BlockCipher cipher = new BlockCipher(key.get(), checked(headerOf(path)));
        FileChannel file = FileChannel.open(path);
        try {
            return new BlockReader(file, cipher);
        } catch (IOException | RuntimeException failure) {
            file.close();
            throw failure;
        }
    }

    /** The path, for messages. */
    @Override
    public String toString() {
        return path.toString();
    }

    /** AES-256-GCM. The random salt gives each file its own key, so the number of a block can be its nonce. */
    private static final class BlockCipher {
        private final SecretKeySpec secret;
        private final Cipher cipher;

        BlockCipher(MasterKey master, byte[] header) {
            secret = new SecretKeySpec(master.derive(Arrays.copyOfRange(header, SALT_AT, CHECKSUM_AT), "tenon encrypted file"), "AES");
            try {
                cipher = Cipher.getInstance("AES/GCM/NoPadding");
            } catch (GeneralSecurityException missing) {
                throw new IllegalStateException("this Java lacks AES-GCM", missing);
            }
        }

        /** Replaces the content of the output, and leaves it ready to be read. */
        void apply(int mode, long number, ByteBuffer input, ByteBuffer output) throws BrokenSealException {
            byte[] nonce = ByteBuffer.allocate(NONCE_BYTES).putLong(NONCE_BYTES - Long.BYTES, number).array();
            try {
                cipher.init(mode, secret, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
                output.clear().limit(cipher.doFinal(input.array(), 0, input.position(), output.array(), 0));
            } catch (AEADBadTagException changed) {
                throw new BrokenSealException("the encrypted file is damaged or cut off: block " + number + " fails its authentication");
            } catch (GeneralSecurityException bug) {
                throw new IllegalStateException("AES-GCM fails for block " + number + " of " + input.position() + " bytes", bug);
            }
        }
    }

    /** The last block is never full and may be empty, which marks the end of the file. */
    private static final class BlockWriter extends OutputStream {
        private final OutputStream target;
        private final BlockCipher cipher;
        private final ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
        private final ByteBuffer stored = ByteBuffer.allocate(STORED_BYTES);
        private long number;
        private boolean isClosed;

        BlockWriter(OutputStream target, BlockCipher cipher) {
            this.target = target;
            this.cipher = cipher;
        }

        @Override
        public void write(int one) throws IOException {
            write(new byte[] {(byte) one});
        }

        @Override
        public void write(byte[] bytes, int from, int count) throws IOException {
            for (int done = 0; done < count;) {
                int taken = Math.min(count - done, block.remaining());
                block.put(bytes, from + done, taken);
                done += taken;
                if (!block.hasRemaining()) {
                    writeBlock();
                }
            }
        }

        private void writeBlock() throws IOException {
            cipher.apply(Cipher.ENCRYPT_MODE, number++, block, stored);
            block.clear();
            target.write(stored.array(), 0, stored.limit());
        }

        @Override
        public void close() throws IOException {
            if (!isClosed) {
                isClosed = true;
                try (target) {
                    writeBlock();
                }
            }
        }
    }

    /** Keeps the block that was read last. */
    private static final class BlockReader implements SeekableByteChannel {
        private static final long NONE = -1;

        private final FileChannel file;
        private final BlockCipher cipher;
        private final long sizeBytes;
        private final ByteBuffer block = ByteBuffer.allocate(STORED_BYTES);
        private final ByteBuffer stored = ByteBuffer.allocate(STORED_BYTES);
        private long loadedNumber = NONE;
        private long position;

        BlockReader(FileChannel file, BlockCipher cipher) throws IOException {
            this.file = file;
            this.cipher = cipher;
            long lastNumber = (file.size() - HEADER_BYTES) / STORED_BYTES;
            load(lastNumber);
            sizeBytes = lastNumber * BLOCK_BYTES + block.limit();
        }

        private void load(long number) throws IOException {
            loadedNumber = NONE;
            stored.clear();
            int count = 0;
            while (count >= 0 && stored.hasRemaining()) {
                count = file.read(stored, HEADER_BYTES + number * STORED_BYTES + stored.position());
            }
            if (stored.position() < TAG_BYTES) {
                throw new BrokenSealException("the encrypted file is cut off in block " + number);
            }
            cipher.apply(Cipher.DECRYPT_MODE, number, stored, block);
            loadedNumber = number;
        }

        @Override
        public int read(ByteBuffer target) throws IOException {
            if (!isOpen()) {
                throw new ClosedChannelException();
            }
            if (position >= sizeBytes) {
                return -1;
            }
            int before = target.position();
            while (target.hasRemaining() && position < sizeBytes) {
                if (loadedNumber != position / BLOCK_BYTES) {
                    load(position / BLOCK_BYTES);
                }
                int offset = (int) (position % BLOCK_BYTES);
                int count = Math.min(target.remaining(), block.limit() - offset);
                if (count <= 0) {
                    throw new BrokenSealException("the encrypted file has changed while it was read");
                }
                target.put(block.array(), offset, count);
                position += count;
            }
            return target.position() - before;
        }

        @Override
        public long position() {
            return position;
        }

        @Override
        public SeekableByteChannel position(long next) {
            if (next < 0) {
                throw new IllegalArgumentException("the position " + next + " is negative");
            }
            position = next;
            return this;
        }

        @Override
        public long size() {
            return sizeBytes;
        }

        @Override
        public int write(ByteBuffer bytes) {
            throw new NonWritableChannelException();
        }

        @Override
        public SeekableByteChannel truncate(long size) {
            throw new NonWritableChannelException();
        }

        @Override
        public boolean isOpen() {
            return file.isOpen();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
