package io.tenon.encryption;

import io.tenon.lz4.Lz4Blocks;
import io.tenon.spi.encryption.BrokenSealException;
import io.tenon.spi.encryption.DataKey;
import io.tenon.spi.encryption.MasterKey;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.DataFormatException;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * AES-256-GCM under subkeys, in the format of {@code docs/formats/encryption.md}. A subkey is derived from the master key and a random salt, and its nonces
 * are a counter (NIST SP 800-38D, 8.2.1). Each instance begins a new subkey, so no nonce repeats among members or after a restart. Thread-safe.
 */
final class GcmKey implements DataKey {
    private static final int SALT_BYTES = 12;
    /** The form, and the counter. It is padded with zeros to the nonce of GCM, which thus authenticates it. */
    private static final int NONCE_BYTES = 4;
    private static final int GCM_NONCE_BYTES = 12;
    private static final int NONCE_AT = ID_BYTES + SALT_BYTES;
    private static final int HEADER_BYTES = NONCE_AT + NONCE_BYTES;
    private static final int TAG_BYTES = 16;
    private static final int COUNTER_BITS = 24;
    private static final int UNCOMPRESSED = 1;
    private static final int LZ4 = 2;
    /** Shorter values rarely compress. */
    private static final int MIN_COMPRESSED_BYTES = 512;
    /** A store has a subkey for each start since its oldest row was written, and one for each 16 million writes. */
    private static final int MAX_CACHED_SUBKEYS = 1_024;
    private static final SecureRandom RANDOM = new SecureRandom();
    /** The values are no classes of this bundle, so the threads do not keep an old version loaded. */
    private static final ThreadLocal<Cipher> SEALERS = ThreadLocal.withInitial(GcmKey::newCipher);
    private static final ThreadLocal<Cipher> OPENERS = ThreadLocal.withInitial(GcmKey::newCipher);

    private final MasterKey master;
    private final String id;
    private final byte[] idBytes;
    private final SecretKeySpec nameKey;
    private final long maxSeals;
    private final Map<ByteBuffer, Subkey> subkeys = new ConcurrentHashMap<>();
    private volatile Subkey sealing;
    private volatile Subkey lastOpened;

    /** @param prefix the key's id and the salt, with which sealed bytes begin */
    private record Subkey(byte[] prefix, SecretKeySpec secret, AtomicLong seals) {
    }

    GcmKey(MasterKey master) {
        this(master, 1 << COUNTER_BITS);
    }

    /** @param maxSeals of one subkey */
    GcmKey(MasterKey master, int maxSeals) {
        this.master = master;
        this.maxSeals = maxSeals;
        id = master.id();
        idBytes = HexFormat.of().parseHex(id);
        nameKey = new SecretKeySpec(master.derive(new byte[SALT_BYTES], "tenon member names"), "HmacSHA256");
        sealing = newSubkey();
        lastOpened = sealing;
    }

    private static Cipher newCipher() {
        try {
            return Cipher.getInstance("AES/GCM/NoPadding");
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("this Java lacks AES-GCM", missing);
        }
    }

    private Subkey newSubkey() {
        byte[] salt = new byte[SALT_BYTES];
        RANDOM.nextBytes(salt);
        return subkey(salt);
    }

    private Subkey subkey(byte[] salt) {
        byte[] prefix = ByteBuffer.allocate(NONCE_AT).put(idBytes).put(salt).array();
        return new Subkey(prefix, new SecretKeySpec(master.derive(salt, "tenon member data"), "AES"), new AtomicLong());
    }

    @Override
    public String id() {
        return id;
    }

    @Override
    public byte[] seal(ByteBuffer plain, byte[] context) {
        return seal(UNCOMPRESSED, plain, context);
    }

    @Override
    public byte[] compressAndSeal(ByteBuffer plain, byte[] context) {
        int length = plain.remaining();
        if (length >= MIN_COMPRESSED_BYTES) {
            byte[] block = new byte[Lz4Blocks.maxBlockBytes(length) + Integer.BYTES];
            int blockBytes = Lz4Blocks.compress(whole(plain), length, block);
            if (blockBytes < length - length / 8) {
                return seal(LZ4, ByteBuffer.wrap(block, 0, blockBytes + Integer.BYTES).putInt(blockBytes, length), context);
            }
        }
        return seal(plain, context);
    }

    /** The remaining bytes at the beginning of an array. */
    private static byte[] whole(ByteBuffer bytes) {
        if (bytes.hasArray() && bytes.arrayOffset() + bytes.position() == 0) {
            return bytes.array();
        }
        byte[] copy = new byte[bytes.remaining()];
        bytes.get(bytes.position(), copy);
        return copy;
    }

    private byte[] seal(int form, ByteBuffer plain, byte[] context) {
        Subkey subkey = sealing;
        long counter = subkey.seals.getAndIncrement();
        if (counter >= maxSeals) {
            sealing = newSubkey();
            return seal(form, plain, context);
        }
        int length = plain.remaining();
        byte[] sealed = Arrays.copyOf(subkey.prefix, HEADER_BYTES + length + TAG_BYTES);
        ByteBuffer.wrap(sealed).putInt(NONCE_AT, form << COUNTER_BITS | (int) counter);
        // A read-only buffer is encrypted in place, because the cipher would copy it piece by piece.
        ByteBuffer input = plain.hasArray() ? plain : ByteBuffer.wrap(sealed, HEADER_BYTES, length).put(HEADER_BYTES, plain, plain.position(), length);
        try {
            Cipher cipher = SEALERS.get();
            cipher.init(Cipher.ENCRYPT_MODE, subkey.secret, nonce(sealed, 0));
            cipher.updateAAD(context);
            cipher.doFinal(input.array(), input.arrayOffset() + input.position(), length, sealed, HEADER_BYTES);
        } catch (GeneralSecurityException bug) {
            throw new IllegalStateException("cannot encrypt " + length + " bytes", bug);
        }
        return sealed;
    }

    private static GCMParameterSpec nonce(byte[] sealed, int offset) {
        byte[] nonce = new byte[GCM_NONCE_BYTES];
        System.arraycopy(sealed, offset + NONCE_AT, nonce, 0, NONCE_BYTES);
        return new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce);
    }

    @Override
    public byte[] open(ByteBuffer sealed, byte[] context) throws BrokenSealException {
        byte[] bytes = sealed.hasArray() ? sealed.array() : whole(sealed);
        int offset = sealed.hasArray() ? sealed.arrayOffset() + sealed.position() : 0;
        if (sealed.remaining() < HEADER_BYTES + TAG_BYTES || !Arrays.equals(bytes, offset, offset + ID_BYTES, idBytes, 0, ID_BYTES)) {
            throw new BrokenSealException("the bytes are not encrypted with the key " + id);
        }
        try {
            Cipher cipher = OPENERS.get();
            cipher.init(Cipher.DECRYPT_MODE, subkeyOf(bytes, offset).secret, nonce(bytes, offset));
            cipher.updateAAD(context);
            byte[] content = cipher.doFinal(bytes, offset + HEADER_BYTES, sealed.remaining() - HEADER_BYTES);
            return switch (bytes[offset + NONCE_AT]) {
                case UNCOMPRESSED -> content;
                case LZ4 -> decompress(content);
                default -> throw new BrokenSealException("encrypted bytes have the form " + bytes[offset + NONCE_AT] + ", which needs a later version");
            };
        } catch (AEADBadTagException | DataFormatException changed) {
            throw new BrokenSealException("encrypted bytes were changed: they fail the authentication with the key " + id);
        } catch (GeneralSecurityException bug) {
            throw new IllegalStateException("cannot decrypt " + sealed.remaining() + " bytes", bug);
        }
    }

    private static byte[] decompress(byte[] content) throws DataFormatException {
        int blockBytes = content.length - Integer.BYTES;
        return Lz4Blocks.decompress(ByteBuffer.wrap(content, 0, blockBytes), ByteBuffer.wrap(content).getInt(blockBytes));
    }

    private Subkey subkeyOf(byte[] sealed, int offset) {
        Subkey subkey = lastOpened;
        if (!Arrays.equals(sealed, offset, offset + NONCE_AT, subkey.prefix, 0, NONCE_AT)) {
            if (subkeys.size() >= MAX_CACHED_SUBKEYS) {
                subkeys.clear();
            }
            subkey = subkeys.computeIfAbsent(ByteBuffer.wrap(Arrays.copyOfRange(sealed, offset + ID_BYTES, offset + NONCE_AT)), salt -> subkey(salt.array()));
            lastOpened = subkey;
        }
        return subkey;
    }

    @Override
    public byte[] digest(byte[] name) {
        try {
            Mac mac = Mac.getInstance(nameKey.getAlgorithm());
            mac.init(nameKey);
            return mac.doFinal(name);
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("this Java lacks HMAC with SHA-256", missing);
        }
    }
}
