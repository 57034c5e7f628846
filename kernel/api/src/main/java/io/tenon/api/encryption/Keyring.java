package io.tenon.api.encryption;

import io.tenon.spi.encryption.BrokenSealException;
import io.tenon.spi.encryption.DataKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The keys of a member: the current one, with which it writes, and former ones that some of its files still need (ADR 102). The kernel registers it as a
 * service when it has read the keys, before the member starts. A member without encryption has an empty one. Thread-safe, and never blocks.
 */
public final class Keyring {
    private final Set<Use> uses = ConcurrentHashMap.newKeySet();
    private volatile Keys keys = new Keys(Optional.empty(), List.of());

    /** @param all includes the current key */
    private record Keys(Optional<DataKey> current, List<DataKey> all) {
    }

    /** A keyring with this current key, for tools and tests. */
    public static Keyring of(DataKey current, DataKey... former) {
        var keyring = new Keyring();
        keyring.set(Optional.of(current), List.of(former));
        return keyring;
    }

    /** Replaces the keys. Only the owner of the keyring calls this, which in a member is the kernel. */
    public synchronized void set(Optional<DataKey> current, List<DataKey> former) {
        keys = new Keys(current, Stream.concat(current.stream(), former.stream()).toList());
    }

    /** The key for new data; empty if they are written plain. It may change at any time, so a file that is written for a while needs a {@link #use}. */
    public Optional<DataKey> current() {
        return keys.current;
    }

    /** True if there is a current or a former key. */
    public boolean hasKeys() {
        return !keys.all.isEmpty();
    }

    /** The current or former key with this id. */
    public DataKey find(String id) throws MissingKeyException {
        for (DataKey key : keys.all) {
            if (key.id().equals(id)) {
                return key;
            }
        }
        throw new MissingKeyException(id);
    }

    /**
     * Opens bytes with the key that they name. The caller has verified their checksum, so that a changed id is not taken for a missing key.
     *
     * @throws IOException a {@link MissingKeyException} or a {@link BrokenSealException}
     */
    public byte[] open(ByteBuffer sealed, byte[] context) throws IOException {
        return find(idOf(sealed)).open(sealed, context);
    }

    /** The id of the key that has sealed these bytes. */
    public static String idOf(ByteBuffer sealed) throws BrokenSealException {
        if (sealed.remaining() < DataKey.ID_BYTES) {
            throw new BrokenSealException("encrypted bytes are cut off");
        }
        byte[] id = new byte[DataKey.ID_BYTES];
        sealed.get(sealed.position(), id);
        return HexFormat.of().formatHex(id);
    }

    /** Takes the current key for one file. A change of the key waits until the use is closed, so close it when the file is removed or has its final name. */
    public synchronized Use use() {
        var use = new Use(keys.current);
        uses.add(use);
        return use;
    }

    /** True while a file is in use that has another key than the current one. */
    public synchronized boolean hasFormerUse() {
        return uses.stream().anyMatch(use -> !use.key.map(DataKey::id).equals(keys.current.map(DataKey::id)));
    }

    /** The key of a temporary file, or of one that is being written. */
    public final class Use implements AutoCloseable {
        private final Optional<DataKey> key;

        private Use(Optional<DataKey> key) {
            this.key = key;
        }

        /** Empty if the file is plain. */
        public Optional<DataKey> key() {
            return key;
        }

        /** Idempotent. */
        @Override
        public void close() {
            uses.remove(this);
        }
    }
}
