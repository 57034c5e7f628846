package io.tenon.backup.archive;

import io.tenon.api.memory.HeapBudget;
import io.tenon.lz4.Lz4Blocks;
import io.tenon.spi.backup.BackupTarget;
import io.tenon.spi.encryption.MasterKey;
import io.tenon.tls.NativeCrypto;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;
import java.util.zip.DataFormatException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** Compresses, encrypts and checksums the content of an object. The name is part of what is checked, so an object is valid only in its place. One thread. */
final class ObjectCodec {
    static final byte FORMAT = 1;
    /** The largest object, and the largest records, that are read. A few are in the heap at once, and a damaged or forged one must not end the member. */
    static final long MAX_READ_BYTES = Math.clamp(HeapBudget.TASK.bytes() / 4, 2L * FileUpload.PART_BYTES, BackupTarget.MAX_OBJECT_BYTES);
    private static final byte[] MAGIC = {'T', 'N', 'B', 'K'};
    private static final byte PLAIN = 0;
    private static final byte AES_GCM = 1;
    /** Magic, format, cipher, and the length of the records. */
    private static final int HEADER_BYTES = 10;
    private static final int SALT_BYTES = 32;
    private static final int TAG_BYTES = 16;
    private static final int NONCE_BYTES = 12;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Optional<MasterKey> key;
    private byte[] compressed = new byte[0];

    ObjectCodec(Optional<MasterKey> key) {
        this.key = key;
    }

    byte[] encode(String name, byte[] records, int length) throws IOException {
        if (length > BackupTarget.MAX_OBJECT_BYTES / 2) {
            throw new IOException("a value of about " + length + " bytes is too large for the backup");
        }
        int maxBytes = Lz4Blocks.maxBlockBytes(length);
        compressed = compressed.length < maxBytes ? new byte[maxBytes + maxBytes / 8] : compressed;
        int payloadBytes = Lz4Blocks.compress(records, length, compressed);
        ByteBuffer object = ByteBuffer.allocate(HEADER_BYTES + (key.isPresent() ? SALT_BYTES + TAG_BYTES : 0) + payloadBytes + Integer.BYTES);
        object.put(MAGIC).put(FORMAT).put(key.isPresent() ? AES_GCM : PLAIN).putInt(length);
        if (key.isPresent()) {
            byte[] salt = new byte[SALT_BYTES];
            RANDOM.nextBytes(salt);
            object.put(salt);
            try {
                cipher(Cipher.ENCRYPT_MODE, name, object.array()).doFinal(compressed, 0, payloadBytes, object.array(), object.position());
            } catch (GeneralSecurityException missing) {
                throw new IllegalStateException("this Java cannot encrypt with AES-GCM", missing);
            }
        } else {
            object.put(compressed, 0, payloadBytes);
        }
        return object.putInt(object.capacity() - Integer.BYTES, checksum(name, object.array())).array();
    }

    /** The size of the buffer that {@link #encode} uses again. */
    int keptBytes() {
        return compressed.length;
    }

    void dropBuffer() {
        compressed = new byte[0];
    }

    /** The salt is random, so no key is used twice, and the nonce may be constant. */
    private Cipher cipher(int mode, String name, byte[] object) throws GeneralSecurityException {
        NativeCrypto.install();
        byte[] derived = key.orElseThrow().derive(Arrays.copyOfRange(object, HEADER_BYTES, HEADER_BYTES + SALT_BYTES), "tenon backup object");
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, new SecretKeySpec(derived, "AES"), new GCMParameterSpec(TAG_BYTES * Byte.SIZE, new byte[NONCE_BYTES]));
        cipher.updateAAD(name.getBytes(StandardCharsets.UTF_8));
        cipher.updateAAD(object, 0, HEADER_BYTES);
        return cipher;
    }

    private static int checksum(String name, byte[] object) {
        CRC32C crc = new CRC32C();
        crc.update(name.getBytes(StandardCharsets.UTF_8));
        crc.update(object, 0, object.length - Integer.BYTES);
        return (int) crc.getValue();
    }

    /** Returns the records. */
    byte[] decode(String name, byte[] object) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(object);
        int overheadBytes = HEADER_BYTES + Integer.BYTES;
        if (object.length < overheadBytes || bytes.getInt(object.length - Integer.BYTES) != checksum(name, object)) {
            throw new BadObjectException(name, "is truncated or changed: its checksum does not match");
        }
        if (!Arrays.equals(object, 0, MAGIC.length, MAGIC, 0, MAGIC.length) || object[MAGIC.length] != FORMAT) {
            throw new IOException("the object " + name + " has format " + object[MAGIC.length] + ", which needs a later version of Tenon");
        }
        // An unencrypted object in an encrypted backup could come from anyone who may write to the target.
        if (object[MAGIC.length + 1] != (key.isPresent() ? AES_GCM : PLAIN)) {
            throw new BadObjectException(name, "is not encrypted as its timeline is");
        }
        int length = bytes.getInt(HEADER_BYTES - Integer.BYTES);
        if (length > MAX_READ_BYTES) {
            throw new IOException("the object " + name + " has records of " + length + " bytes, too many for the heap; raise TENON_HEAP");
        }
        try {
            if (key.isEmpty()) {
                return Lz4Blocks.decompress(ByteBuffer.wrap(object, HEADER_BYTES, object.length - overheadBytes), length);
            }
            Cipher cipher = cipher(Cipher.DECRYPT_MODE, name, object);
            return Lz4Blocks.decompress(ByteBuffer.wrap(cipher.doFinal(object, HEADER_BYTES + SALT_BYTES, object.length - overheadBytes - SALT_BYTES)), length);
        } catch (GeneralSecurityException | IllegalArgumentException | IndexOutOfBoundsException | DataFormatException forged) {
            throw new BadObjectException(name, "was changed: it cannot be " + (key.isPresent() ? "decrypted" : "decompressed"));
        }
    }
}
