package io.tenon.members;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.encryption.KeyRecord;
import io.tenon.api.encryption.Keyring;
import io.tenon.encryption.GcmEncryption;
import io.tenon.harness.FileSearch;
import io.tenon.spi.encryption.DataKey;
import io.tenon.spi.encryption.MasterKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The key with which a member in this process encrypts its files. A server's record names it, so a copy of the data directory keeps it. */
enum MemberKey {
    NONE, FIRST, SECOND;

    /** Empty for {@link #NONE}. */
    Optional<DataKey> dataKey() {
        return this == NONE ? Optional.empty() : Optional.of(new GcmEncryption().dataKey(MasterKey.of(ByteBuffer.allocate(32).putInt(ordinal()).array())));
    }

    private KeyRecord.RecordedKey recorded() {
        return dataKey().map(key -> new KeyRecord.RecordedKey(key.id(), name())).orElse(KeyRecord.RecordedKey.NONE);
    }

    /** Gives this key to the members of a new {@link ManualCluster} in a folder, and returns that folder. */
    Path prepare(Path folder) throws IOException {
        for (String name : List.of("a", "b", "c")) {
            new KeyRecord(recorded(), List.of()).write(Files.createDirectories(folder.resolve(name).resolve("member/tenon")));
        }
        return folder;
    }

    /** Makes this the current key of a running member, which keeps its former ones. */
    void giveTo(InProcessMember member) throws IOException {
        Path engines = member.data.resolve("member/tenon");
        KeyRecord.read(engines).changedTo(recorded()).write(engines);
        load(engines, member.disk.keys());
    }

    /** Sets a keyring to the keys of the record in this folder. */
    static void load(Path engines, Keyring keyring) throws IOException {
        KeyRecord keys = KeyRecord.read(engines);
        keyring.set(find(keys.current()), keys.former().stream().flatMap(former -> find(former).stream()).toList());
    }

    private static Optional<DataKey> find(KeyRecord.RecordedKey key) {
        return key.isKey() ? valueOf(key.source()).dataKey() : Optional.empty();
    }

    /** Asserts that the files of a member show this text, which is in its values, only if there is no key. */
    void assertHides(Path data, String text) throws IOException {
        Map<String, List<String>> found = FileSearch.find(data, List.of(text));
        assertEquals(this == NONE, found.containsKey(text), found::toString);
    }
}
