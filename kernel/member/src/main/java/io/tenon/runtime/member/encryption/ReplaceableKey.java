package io.tenon.runtime.member.encryption;

import io.tenon.api.encryption.Keyring;
import io.tenon.spi.encryption.BrokenSealException;
import io.tenon.spi.encryption.DataKey;
import io.tenon.spi.encryption.Encryption;
import io.tenon.spi.encryption.MasterKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** A key whose implementation follows the updates of the bundle that provides it, so that its users keep no old version loaded. Thread-safe. */
final class ReplaceableKey implements DataKey {
    private static final byte[] SAMPLE = new byte[4 << 10];
    private static final byte[] CONTEXT = {1};

    private final MasterKey master;
    private final String id;
    private volatile DataKey key;

    /** @throws IOException the provider's key does not work */
    ReplaceableKey(MasterKey master, Encryption provider) throws IOException {
        this.master = master;
        key = provider.dataKey(master);
        id = key.id();
        requireInterchangeable(key, key);
    }

    /** @throws IOException the provider would not read the member's files, or would write files that its predecessor cannot read; nothing has changed */
    void replaceWith(Encryption provider) throws IOException {
        DataKey next = provider.dataKey(master);
        requireInterchangeable(key, next);
        requireInterchangeable(next, key);
        key = next;
    }

    /** This also loads the classes of each method, which must work while their bundle is replaced. */
    private static void requireInterchangeable(DataKey writer, DataKey reader) throws IOException {
        for (byte[] sealed : List.of(writer.seal(ByteBuffer.wrap(SAMPLE), CONTEXT), writer.compressAndSeal(ByteBuffer.wrap(SAMPLE), CONTEXT))) {
            if (!Keyring.idOf(ByteBuffer.wrap(sealed)).equals(reader.id()) || sealed.length > SAMPLE.length + MAX_OVERHEAD_BYTES
                    || open(reader, sealed, CONTEXT).filter(plain -> Arrays.equals(plain, SAMPLE)).isEmpty() || open(reader, sealed, SAMPLE).isPresent()
                    || !Arrays.equals(writer.digest(CONTEXT), reader.digest(CONTEXT))) {
                throw new IOException("this provider of encryption does not seal and open as the key " + writer.id() + " requires");
            }
        }
    }

    private static Optional<byte[]> open(DataKey key, byte[] sealed, byte[] context) {
        try {
            return Optional.of(key.open(ByteBuffer.wrap(sealed), context));
        } catch (BrokenSealException refused) {
            return Optional.empty();
        }
    }

    /** True if this key was made of that one. */
    boolean isOf(MasterKey other) {
        return master.id().equals(other.id());
    }

    @Override
    public String id() {
        return id;
    }

    @Override
    public byte[] seal(ByteBuffer plain, byte[] context) {
        return key.seal(plain, context);
    }

    @Override
    public byte[] compressAndSeal(ByteBuffer plain, byte[] context) {
        return key.compressAndSeal(plain, context);
    }

    @Override
    public byte[] open(ByteBuffer sealed, byte[] context) throws BrokenSealException {
        return key.open(sealed, context);
    }

    @Override
    public byte[] digest(byte[] name) {
        return key.digest(name);
    }
}
