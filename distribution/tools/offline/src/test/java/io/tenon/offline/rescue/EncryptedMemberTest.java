package io.tenon.offline.rescue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.backup.ChoiceFiles;
import io.tenon.api.backup.SavedChoices;
import io.tenon.api.disk.DurableFiles;
import io.tenon.api.encryption.EncryptableFile;
import io.tenon.api.encryption.KeyRecord;
import io.tenon.api.encryption.Keyring;
import io.tenon.encryption.GcmEncryption;
import io.tenon.offline.UtilResult;
import io.tenon.offline.rescue.MemberHistory.State;
import io.tenon.offline.snapshot.OfflineMember;
import io.tenon.offline.store.Engines;
import io.tenon.offline.store.RowChanges;
import io.tenon.runtime.member.storage.Manifest;
import io.tenon.spi.encryption.MasterKey;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.RowKeys;
import io.tenon.wire.etcdserverpb.AuthRoleAddRequest;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands on a killed member that is encrypted with the real cipher. It began with a restore, so its log alone gives no state. */
@Tag("full")
class EncryptedMemberTest {
    /** Is in each name and value. */
    private static final String PLANTED = "planted";
    private static final String KEY = "--encryption-key-file";
    private static final Map<String, String> FLAGS = Map.of("backend-batch-interval", "1h");

    @TempDir
    private static Path original;
    private static Path own;
    private static Path other;
    /** Plain, and from before the restore. */
    private static Path snapshot;
    private static State early;
    private static State late;

    @TempDir
    private Path folder;
    private Path data;
    private Path results;
    private Path target;

    @BeforeAll
    static void runMember() throws IOException {
        own = Files.writeString(original.resolve("own.key"), "1".repeat(64));
        other = Files.writeString(original.resolve("other.key"), "2".repeat(64));
        snapshot = original.resolve("early.db");
        try (OfflineMember member = MemberHistory.start(original.resolve("plain"), FLAGS)) {
            early = write(member, "early");
            member.flush();
        }
        UtilResult.of("snapshot", "save", snapshot, "--data-dir", original.resolve("plain")).ok();
        succeeds("snapshot", "restore", snapshot, "--data-dir", original.resolve("live"), KEY, own);
        try (OfflineMember member = MemberHistory.start(original.resolve("live"), FLAGS, keyring(own))) {
            write(member, "stored");
            member.flush();
            late = write(member, "logged");
            member.halt();
            MemberHistory.copy(original.resolve("live"), original.resolve("killed"));
        }
    }

    @BeforeEach
    void copyMember() throws IOException {
        data = MemberHistory.copy(original.resolve("killed"), folder.resolve("data"));
        results = Files.createDirectory(folder.resolve("results"));
        target = results.resolve("new");
    }

    private static State write(OfflineMember member, String word) throws IOException {
        MemberHistory.awaitLeader(member);
        MemberHistory.propose(member, InternalRaftRequest.newBuilder().setAuthRoleAdd(AuthRoleAddRequest.newBuilder().setName(PLANTED + word)));
        for (int number = 0; number < 3; number++) {
            ByteString text = ByteString.copyFromUtf8(PLANTED + word + number);
            MemberHistory.propose(member, InternalRaftRequest.newBuilder().setPut(PutRequest.newBuilder().setKey(text).setValue(text)));
        }
        return MemberHistory.stateOf(member);
    }

    private static Keyring keyring(Path key) throws IOException {
        return Keyring.of(new GcmEncryption().dataKey(MasterKey.read(key)));
    }

    private static KeyRecord.RecordedKey recorded(Path key) throws IOException {
        return new KeyRecord.RecordedKey(MasterKey.read(key).id(), key.toString());
    }

    private static Object[] with(List<?> command, Object... more) {
        return Stream.concat(command.stream(), Stream.of(more)).toArray();
    }

    private static UtilResult succeeds(Object... arguments) {
        UtilResult result = UtilResult.of(arguments);
        assertEquals(0, result.exit(), result.toString());
        return result;
    }

    private static void assertSays(UtilResult result, int exit, String text) {
        assertTrue(result.exit() == exit && result.toString().contains(text), result.toString());
    }

    private UtilResult runWithoutPlainFiles(Object... arguments) throws IOException {
        var written = new WrittenFiles(results, folder);
        UtilResult result = UtilResult.of(arguments);
        assertEquals(List.of(), written.containing(PLANTED), result.toString());
        return result;
    }

    /** Also removes the new directory. */
    private State servedWith(Path key) throws IOException {
        assertEquals(new KeyRecord(recorded(key), List.of()), KeyRecord.read(target.resolve("member/tenon")));
        try (OfflineMember member = MemberHistory.start(target, FLAGS, keyring(key))) {
            MemberHistory.awaitLeader(member);
            return MemberHistory.stateOf(member);
        } finally {
            DurableFiles.deleteTree(target);
        }
    }

    private Map<Path, Integer> contents() throws IOException {
        Map<Path, Integer> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.toList()) {
                contents.put(file, Files.isRegularFile(file) ? Arrays.hashCode(Files.readAllBytes(file)) : 0);
            }
        }
        return contents;
    }

    private List<List<?>> copyingCommands() {
        return List.of(List.of("recover", snapshot, data, "--data-dir", target, "--bump-revision", 0), List.of("rescue", data, "--to", target),
                List.of("backup", "--data-dir", data, "--backup-dir", target),
                List.of("snapshot", "restore", data.resolve("member/snap/db"), "--data-dir", target));
    }

    @Test
    void newMemberAndTemporaryFilesHaveNoPlainByte() throws IOException {
        for (List<?> command : copyingCommands()) {
            assertSays(runWithoutPlainFiles(with(command, KEY, other, KEY, own)), 0, "with the key " + recorded(other).id());
            assertEquals(late, servedWith(other), command.toString());
        }
    }

    @Test
    void plainSourcesGiveAnEncryptedMemberOfAnyEngine() throws IOException {
        for (String engine : List.of("rocksdb", "memory")) {
            runWithoutPlainFiles("snapshot", "restore", snapshot, "--data-dir", target, "--engine", engine, KEY, own);
            succeeds("check", "store", "--data-dir", target, KEY, own);
            assertEquals(early, servedWith(own));
        }
        runWithoutPlainFiles("rescue", original.resolve("plain"), "--to", target, KEY, own);
        assertEquals(early, servedWith(own));
    }

    @Test
    void plainMemberHasToBeAskedFor() throws IOException {
        var written = new WrittenFiles(results, folder);
        succeeds("rescue", data, "--to", target, KEY, own, "--plain");
        assertTrue(written.containing(PLANTED).stream().anyMatch(file -> file.contains("replay")), "the search finds no temporary file");
        assertEquals(late, MemberHistory.served(target));
    }

    @Test
    void missingOrWrongKeyIsNamedAndChangesNoFile() throws IOException {
        Map<Path, Integer> before = contents();
        List<List<?>> others = List.of(List.of("hashkv", data), List.of("snapshot", "save", target, "--data-dir", data), List.of("defrag", "--data-dir", data),
                List.of("migrate", "--data-dir", data, "--target-version", "3.6"), List.of("convert", data, "--to", "3.5", "--engine", "rocksdb"),
                List.of("revert", "--data-dir", data), List.of("check", "store", "--data-dir", data), List.of("check", "v2store", "--data-dir", data));
        for (List<?> command : Stream.concat(copyingCommands().stream(), others.stream()).toList()) {
            for (UtilResult result : List.of(UtilResult.of(with(command)), UtilResult.of(with(command, KEY, other)))) {
                assertSays(result, 1, "is encrypted with the key " + recorded(own).id());
                assertFalse(result.toString().matches("(?is).*damage.*"), result.toString());
            }
        }
        assertSays(UtilResult.of("snapshot", "restore", snapshot, "--data-dir", target, KEY, ""), 128, "must not be empty");
        assertEquals(before, contents());
    }

    @Test
    void lostRecordOfKeysNeitherHidesNorDecryptsTheData() throws IOException {
        Path record = data.resolve("member/tenon").resolve(KeyRecord.FILE);
        Files.writeString(record, "damaged");
        succeeds("rescue", data, "--to", target, KEY, own);
        assertEquals(late, servedWith(own));
        Files.delete(record);
        assertSays(UtilResult.of("defrag", "--data-dir", data, KEY, own), 1, "KEYS is lost");
        for (int round = 0; round < 2; round++) {
            assertSays(UtilResult.of("recover", snapshot, data, "--data-dir", target), 1, recorded(own).id());
            assertSays(UtilResult.of("rescue", data, "--to", target, "--snapshot", snapshot, KEY, other), 1, recorded(own).id());
            // The store names the key too.
            DurableFiles.deleteTree(data.resolve("member/wal"));
        }
    }

    @Test
    void otherKeysOfAChangeAreReadFromTheirRecordedFiles() throws IOException {
        String hash = succeeds("hashkv", data, KEY, own).out();
        Path former = Files.copy(own, folder.resolve("former.key"));
        new KeyRecord(recorded(other), List.of(recorded(former))).write(data.resolve("member/tenon"));
        assertEquals(hash, succeeds("hashkv", data, KEY, other).out());
        Files.writeString(former, "3".repeat(64));
        assertSays(UtilResult.of("hashkv", data, KEY, other), 1, "also needs the key " + recorded(own).id());
        assertEquals(hash, succeeds("hashkv", data, KEY, other, KEY, own).out());
    }

    @Test
    void changesInPlaceKeepTheKey() throws IOException {
        Files.move(data, target);
        for (List<?> command : List.of(List.of("defrag", "--data-dir", target), List.of("convert", target, "--to", "3.6", "--engine", "rocksdb"),
                List.of("migrate", "--data-dir", target, "--target-version", "3.7"), List.of("check", "v2store", "--data-dir", target))) {
            assertSays(runWithoutPlainFiles(with(command, KEY, other, KEY, own)), 0, "");
        }
        succeeds("convert", target, "--to", "3.5", "--engine", "mvstore", KEY, own);
        assertEquals(late, servedWith(own));
    }

    @Test
    void formatOfEtcdIsOnlyGivenAsASnapshot() throws IOException {
        assertSays(UtilResult.of("convert", data, "--to", "3.5", KEY, own), 1, "Turn encryption off first");
        assertSays(UtilResult.of("snapshot", "restore", snapshot, "--data-dir", target, "--engine", "bolt", KEY, own), 1, "cannot be encrypted");
        assertSays(UtilResult.of("convert", original.resolve("plain"), "--to", "3.5", KEY, own), 1, "does not encrypt");
        Path saved = results.resolve("saved.db");
        assertSays(UtilResult.of("snapshot", "save", saved, "--data-dir", data, KEY, own), 0, saved + " is not encrypted");
        assertEquals(succeeds("hashkv", saved).out(), succeeds("hashkv", data, KEY, own).out());
        Path recovered = results.resolve("recovered.db");
        assertSays(UtilResult.of("recover", data, "--output", recovered, "--bump-revision", 0, KEY, own), 0, recovered + " is not encrypted");
        UtilResult.of("snapshot", "restore", recovered, "--data-dir", target).ok();
        assertEquals(late, MemberHistory.served(target));
    }

    @Test
    void restoredChoiceOfAKeyIsUsedOrAskedFor() throws IOException {
        Path source = Files.copy(snapshot, folder.resolve("chosen.db"));
        Path chosen = folder.resolve("chosen.key");
        ChoiceFiles.write(ChoiceFiles.beside(source), Optional.of(new SavedChoices(1, List.of(), List.of(
                new SavedChoices.Choice("setting/tenon-encryption-key-file", "", chosen.toString(), SavedChoices.Rule.ALWAYS, "", ""))).encode()));
        for (List<?> command : List.of(List.of("recover", source, "--bump-revision", 0), List.of("snapshot", "restore", source))) {
            assertSays(runWithoutPlainFiles(with(command, "--data-dir", target)), 1, "there is no file " + chosen + "; name the key with " + KEY);
            Files.copy(other, chosen);
            runWithoutPlainFiles(with(command, "--data-dir", target));
            assertEquals(early, servedWith(chosen));
            Files.delete(chosen);
        }
    }

    /** Saves the member's state as its schedule would, with {@link #other} as the backup's key. */
    private Path encryptedSnapshot() throws IOException {
        Path plain = folder.resolve("plain.db");
        succeeds("snapshot", "save", plain, "--data-dir", data, KEY, own);
        Path file = Files.createDirectory(data.resolve("snapshots")).resolve("scheduled.db");
        try (OutputStream stream = new EncryptableFile(file, Optional.of(MasterKey.read(other))).writer(Files.newOutputStream(file))) {
            Files.copy(plain, stream);
        }
        return file;
    }

    @Test
    void encryptedSnapshotGivesNoPlainMemberUnasked() throws IOException {
        Path file = encryptedSnapshot();
        for (List<?> command : List.of(List.of("recover", file, "--bump-revision", 0), List.of("snapshot", "restore", file))) {
            assertSays(runWithoutPlainFiles(with(command, "--data-dir", target, "--key-file", other)), 1, "or add --plain");
            runWithoutPlainFiles(with(command, "--data-dir", target, "--key-file", other, KEY, own));
            assertEquals(late, servedWith(own));
        }
    }

    @Test
    void rescueAsksForTheKeyOfASnapshotThatItNeeds() throws IOException {
        encryptedSnapshot();
        succeeds("rescue", data, "--to", folder.resolve("complete"), KEY, own);
        changeByte(Bucket.KEY, RowKeys.first(2));
        assertSays(UtilResult.of("rescue", data, "--to", target, KEY, own), 1, "the backup's key " + recorded(other).id());
        assertSays(runWithoutPlainFiles("rescue", data, "--to", target, KEY, own, "--key-file", other), 0, "scheduled.db");
        assertEquals(late, servedWith(own));
    }

    /** Changes the first row from a key on, below the cipher and within the engine's checksums. */
    private void changeByte(Bucket bucket, byte[] from) throws IOException {
        Path engines = data.resolve("member/tenon");
        try (EngineSession session = Engines.of("mvstore").open(Manifest.read(engines).orElseThrow().folder(engines), Engines.OPTIONS)) {
            RowChanges changes = new RowChanges();
            try (EngineView view = session.view()) {
                view.scan(bucket, from, new byte[0], (key, value) -> {
                    byte[] changed = value.clone();
                    changed[changed.length / 2] ^= 1;
                    changes.put(bucket, key, changed);
                    return false;
                });
            }
            session.commit(changes, session.applied());
            session.flush();
        }
    }

    @Test
    void changedRowsAreDamageAndCostNoOthers() throws IOException {
        succeeds("check", "store", "--data-dir", data, KEY, own);
        changeByte(Bucket.KEY, RowKeys.first(5));
        assertSays(UtilResult.of("check", "store", "--data-dir", data, KEY, own), 1, "is damaged");
        changeByte(Bucket.AUTH_ROLES, new byte[0]);
        changeByte(Bucket.META, "tenonEncryption".getBytes(StandardCharsets.US_ASCII));
        UtilResult rescued = runWithoutPlainFiles("rescue", data, "--to", target, KEY, own);
        assertSays(rescued, 2, "lost     " + PLANTED + "stored0");
        assertSays(rescued, 2, "some rows of authRoles");
        State served = servedWith(own);
        assertEquals(late.rows().size() - 2, served.rows().size());
        assertTrue(late.rows().entrySet().containsAll(served.rows().entrySet()));
    }
}
