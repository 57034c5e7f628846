package io.tenon.offline.store;

import io.tenon.api.encryption.KeyRecord;
import io.tenon.api.encryption.Keyring;
import io.tenon.offline.sealed.SealedFileSystem;
import io.tenon.spi.encryption.DataKey;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The keys with which a command opens or makes one data directory. {@link GivenKeys} selects them.
 *
 * @param recorded       the directory's file {@code KEYS}
 * @param all            includes the recorded ones
 * @param temporaryFiles present if the data must not be readable in temporary files
 */
public record MemberKeys(KeyRecord recorded, List<DataKey> all, Optional<SealedFileSystem> temporaryFiles) {
    public static final MemberKeys PLAIN = new MemberKeys(KeyRecord.PLAIN, List.of(), Optional.empty());

    /** The keys of a temporary member, which is protected as this temporary file is. */
    public static MemberKeys like(Path file) {
        return SealedFileSystem.of(file).map(files -> new MemberKeys(new KeyRecord(new KeyRecord.RecordedKey(files.key().id(), ""), List.of()), List.of(files.key()),
                Optional.of(files))).orElse(PLAIN);
    }

    /** True if some files of the directory need a key. */
    public boolean isEncrypted() {
        return recorded.all().anyMatch(KeyRecord.RecordedKey::isKey);
    }

    /** True if the current key was read from this source. */
    public boolean isFrom(Optional<String> source) {
        return source.equals(Optional.of(recorded.current().source()));
    }

    public Keyring keyring() {
        var keyring = new Keyring();
        String current = recorded.current().id();
        keyring.set(all.stream().filter(key -> key.id().equals(current)).findFirst(), all.stream().filter(key -> !key.id().equals(current)).toList());
        return keyring;
    }

    /** The path under which a temporary file or folder with the member's data is read and written. */
    public Path temporary(Path path) {
        return temporaryFiles.map(files -> files.view(path)).orElse(path);
    }

    /**
     * For the report on a new directory; empty if it is plain.
     *
     * @param chosen the source of the key that a restored choice gives the member
     */
    public Optional<String> describeNew(Optional<String> chosen) {
        return Optional.of(recorded.current()).filter(KeyRecord.RecordedKey::isKey)
                .map(key -> Engines.printable("with the key " + key.id() + (isFrom(chosen)
                        ? ", which the member reads from " + key.source() + "; its --" + GivenKeys.FLAG + " must not name another key"
                        : ", so the member needs --" + GivenKeys.FLAG + " " + key.source())));
    }
}
