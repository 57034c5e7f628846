package io.tenon.testkit;

import io.tenon.spi.encryption.BrokenSealException;
import io.tenon.spi.encryption.DataKey;
import io.tenon.spi.encryption.MasterKey;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicLong;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** A key for tests that cannot depend on the bundle {@code encryption}. Its nonces count from 0, so a run repeats exactly, and it must not protect real data. */
public final class TestKey implements DataKey {
    private static final int KEY_BYTES = 32;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BYTES = 16;

    private final MasterKey master;
    private final String id;
    private final SecretKeySpec secret;
    private final AtomicLong nonces = new AtomicLong();

    /** Equal numbers give the same key. */
    public TestKey(int number) {
        this(MasterKey.of(ByteBuffer.allocate(KEY_BYTES).putInt(number).array()));
    }

    /** As {@link io.tenon.spi.encryption.Encryption#dataKey}. */
    public TestKey(MasterKey master) {
        this.master = master;
        id = master.id();
        secret = new SecretKeySpec(master.derive(new byte[1], "test"), "AES");
    }

    @Override
    public String id() {
        return id;
    }

    @Override
    public byte[] seal(ByteBuffer plain, byte[] context) {
        ByteBuffer sealed = ByteBuffer.allocate(ID_BYTES + NONCE_BYTES + plain.remaining() + TAG_BYTES);
        sealed.put(HexFormat.of().parseHex(id)).putInt(0).putLong(nonces.getAndIncrement());
        try {
            cipher(Cipher.ENCRYPT_MODE, sealed.array(), context).doFinal(plain.duplicate(), sealed);
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException(missing);
        }
        return sealed.array();
    }

    @Override
    public byte[] compressAndSeal(ByteBuffer plain, byte[] context) {
        return seal(plain, context);
    }

    @Override
    public byte[] open(ByteBuffer sealed, byte[] context) throws BrokenSealException {
        byte[] bytes = new byte[sealed.remaining()];
        sealed.duplicate().get(bytes);
        if (bytes.length < ID_BYTES + NONCE_BYTES + TAG_BYTES) {
            throw new BrokenSealException("encrypted bytes are cut off");
        }
        try {
            return cipher(Cipher.DECRYPT_MODE, bytes, context).doFinal(bytes, ID_BYTES + NONCE_BYTES, bytes.length - ID_BYTES - NONCE_BYTES);
        } catch (GeneralSecurityException changed) {
            throw new BrokenSealException("encrypted bytes fail their authentication");
        }
    }

    private Cipher cipher(int mode, byte[] sealed, byte[] context) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, secret, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, sealed, ID_BYTES, NONCE_BYTES));
        cipher.updateAAD(sealed, 0, ID_BYTES);
        cipher.updateAAD(context);
        return cipher;
    }

    @Override
    public byte[] digest(byte[] name) {
        return master.derive(Arrays.copyOf(name, name.length + 1), "digest " + name.length);
    }
}
