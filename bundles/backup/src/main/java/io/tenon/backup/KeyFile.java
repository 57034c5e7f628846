package io.tenon.backup;

import io.tenon.api.config.NodeConfig;
import io.tenon.api.encryption.EncryptableFile;
import io.tenon.backup.rules.MemberKeys;
import io.tenon.spi.encryption.MasterKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The key of {@code --tenon-backup-key-file}. It is read once per start of the bundle, so peers are told the id of the key in use. Thread-safe. */
final class KeyFile {
    static final String FLAG = "tenon-backup-key-file";
    static final String ENCRYPTION_FLAG = "tenon-encryption-key-file";
    /** Why a member with encryption saves nothing. */
    static final String LACK = "the store is encrypted, and the backup has no key: give the member --" + FLAG;
    private static final Logger LOG = LoggerFactory.getLogger(KeyFile.class);

    private final Optional<Path> file;
    private final AtomicBoolean isReading = new AtomicBoolean();
    private volatile Optional<MasterKey> key = Optional.empty();
    private volatile String id;

    KeyFile(Optional<Path> file) {
        this.file = file;
        id = file.isEmpty() ? MemberKeys.NO_KEY : MemberKeys.UNTOLD;
    }

    static KeyFile of(NodeConfig config) {
        return new KeyFile(Optional.of(config.text(FLAG)).filter(file -> !file.isEmpty()).map(Path::of));
    }

    /**
     * Empty without the flag. Blocks.
     *
     * @throws IOException the file cannot be used; the next call reads it again
     */
    synchronized Optional<MasterKey> key() throws IOException {
        if (key.isEmpty() && file.isPresent()) {
            key = Optional.of(MasterKey.read(file.get()));
            id = key.orElseThrow().id();
        }
        return key;
    }

    /** As {@link #key}, for a member with encryption. */
    MasterKey required() throws IOException {
        return key().orElseThrow(() -> new IOException(LACK));
    }

    /** A snapshot that may be encrypted. The key is read only for one that is. Blocks. */
    EncryptableFile snapshotAt(Path path) throws IOException {
        return EncryptableFile.existing(path, EncryptableFile.keyIdOf(path).isPresent() ? key() : Optional.empty());
    }

    boolean isGiven() {
        return file.isPresent();
    }

    /** Eight digits that are equal for members whose flags name the same path. */
    String pathHash() {
        return HexFormat.of().toHexDigits(file.map(Path::toString).orElse("").hashCode());
    }

    /** As {@link MemberKeys} has it. Does not block: if the file has not been read, another thread reads it for a later call. */
    String id() {
        if (id.equals(MemberKeys.UNTOLD) && isReading.compareAndSet(false, true)) {
            Thread.ofPlatform().daemon().name("tenon-backup-key").start(this::readForId);
        }
        return id;
    }

    private void readForId() {
        try {
            key();
        } catch (IOException unusable) {
            // A member that uploads reports this as a problem.
            LOG.debug("the id of the backup's key is not known", unusable);
        } finally {
            isReading.set(false);
        }
    }
}
