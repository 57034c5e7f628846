package io.tenon.offline.choices;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.backup.BackupStatus.Point;
import io.tenon.api.backup.ChoiceFiles;
import io.tenon.api.backup.SavedChoices;
import io.tenon.api.backup.SavedChoices.Choice;
import io.tenon.api.backup.SavedChoices.Rule;
import io.tenon.offline.UtilResult;
import io.tenon.offline.snapshot.TestSnapshots;
import io.tenon.offline.store.MemberKeys;
import io.tenon.spi.command.BackupReader;
import io.tenon.spi.command.CommandCall;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The choices that the commands give to new members. {@code RolloutIT} starts such members. */
class RestoredChoicesTest {
    private static final String URL = "http://localhost:2380";
    private static final String DIGEST = "1".repeat(64);
    private static final SavedChoices SAVED = new SavedChoices(3, List.of(URL), List.of(
            new Choice("jar/guard", "", "1.0.0 sha256:" + "0".repeat(64), Rule.ALWAYS, "guard", ""),
            new Choice("jar/notes", "", "1.0.0 sha256:" + DIGEST, Rule.WITH_JAR, "notes", ""),
            new Choice("setting/log-level", "m2", "debug", Rule.OVERRIDDEN, "", ""),
            new Choice("setting/notes-size", "", "1", Rule.WITH_JAR, "notes", ""),
            new Choice("setting/tenon-backup-url", "", "/backups", Rule.TARGET, "backup", "")));
    private static final List<String> USUAL = List.of("jar/guard ALWAYS", "jar/notes SET_ASIDE", "setting/notes-size SET_ASIDE",
            "setting/tenon-backup-url TARGET");

    @TempDir
    private Path folder;
    private Path snapshot;

    @BeforeEach
    void saveSnapshot() throws IOException {
        snapshot = TestSnapshots.snapshot(Files.createDirectory(folder.resolve("saved")));
        ChoiceFiles.write(ChoiceFiles.beside(snapshot), Optional.of(SAVED.encode()));
    }

    private UtilResult recover(Path source, String target, String... options) {
        return UtilResult.of(Stream.concat(Stream.of("recover", source, "--data-dir", folder.resolve(target), "--alone", "--name", "new"), Stream.of(options))
                .toArray());
    }

    private List<String> given(String target) throws IOException {
        return SavedChoices.decode(ChoiceFiles.read(ChoiceFiles.restored(folder.resolve(target).resolve("member"))).orElseThrow()).choices().stream()
                .map(choice -> choice.subject() + " " + choice.rule()).toList();
    }

    private static void assertSays(UtilResult result, String... texts) {
        assertTrue(Stream.of(texts).allMatch((result.out() + result.err())::contains), result.toString());
    }

    @Test
    void eachChoiceIsListedWithItsOutcome() throws IOException {
        assertSays(recover(snapshot, "new"), "after rollout 3", "0000: restored; the members WAIT", "--tenon-backup-url=/backups: restored",
                "--notes-size=1: SET ASIDE, because no source has the jar of notes", "--log-level=debug, only for m2: LEFT OUT, because a changed flag",
                "After the start, run \"rollout deploy FILE --yes\" with the signed jar of ");
        assertEquals(USUAL, given("new"));
    }

    @Test
    void copyDoesNotGetTheTarget() throws IOException {
        assertSays(recover(snapshot, "declared", "--copy"), "/backups: SET ASIDE, because this is a copy");
        assertSays(recover(snapshot, "moved", "--initial-advertise-peer-urls", "http://127.0.0.1:1"), "/backups: SET ASIDE, because the members have other");
        assertEquals("setting/tenon-backup-url SET_ASIDE", given("declared").getLast());
        assertEquals(given("declared"), given("moved"));
        assertEquals("file:///backups\ncopy\n", Files.readString(folder.resolve("declared/member").resolve(BackupReader.ORIGIN_FILE)));
    }

    @Test
    void originalThatHasWrittenOnMakesACopy() throws IOException {
        var listing = new BackupReader.Listing("line", 1, List.of(), Optional.of(new Point(9, Instant.EPOCH)));
        BackupReader.Backup backup = answering(BackupReader.Backup.class, _ -> List.of(listing));
        var options = new ChoiceOptions();
        options.useBundles(answering(CommandCall.class, _ -> List.of(answering(BackupReader.class, _ -> backup))));
        List<SourceChoices> sources = List.of(SourceChoices.ofSnapshot(snapshot));
        assertTrue(options.selectForMembers(sources, List.of(URL), Map.of("line", 8L)).lines().getLast().contains("still writes to its backup"));

        options.selectForMembers(sources, List.of(URL), Map.of("line", 9L)).giveTo(Files.createDirectories(folder.resolve("idle/member")), "new", MemberKeys.PLAIN);
        assertEquals(USUAL, given("idle"));
        assertEquals("file:///backups\nline 9\n", Files.readString(folder.resolve("idle/member").resolve(BackupReader.ORIGIN_FILE)));
    }

    private static <T> T answering(Class<T> type, Function<String, Object> answer) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, _) -> answer.apply(method.getName())));
    }

    @Test
    void namedChoiceIsLeftOutWithThoseOfItsJar() throws IOException {
        assertSays(recover(snapshot, "new", "--without-choice", "notes", "--without-choice=tenon-backup-url"), "--notes-size=1: LEFT OUT");
        assertEquals(List.of("jar/guard ALWAYS"), given("new"));
        assertSays(recover(snapshot, "typo", "--without-choice", "notse"), "has no choice for notse");
        assertFalse(Files.exists(folder.resolve("typo")));
    }

    @Test
    void laterChoicesCountUnlessAPointIsChosen() throws IOException {
        ChoiceFiles.write(ChoiceFiles.laterBeside(snapshot), Optional.of(SAVED.with(SAVED.choices().subList(0, 1)).encode()));
        recover(snapshot, "newest");
        recover(snapshot, "earlier", "--revision", "1000000");
        assertEquals(List.of(List.of("jar/guard ALWAYS"), USUAL), List.of(given("newest"), given("earlier")));
    }

    /** A restore with the same flags keeps the ids, and its rollouts are counted from 1 again. */
    @Test
    void earlierStateGivesItsChoicesOnlyIfTheLaterOneHasNone() throws IOException {
        Path later = TestSnapshots.withFurtherPut(Files.createDirectory(folder.resolve("later")));
        recover(later, "without", snapshot.toString());
        assertEquals(USUAL, given("without"));

        var protection = new Choice("setting/tenon-protect", "", "/app/", Rule.ALWAYS, "", "");
        ChoiceFiles.write(ChoiceFiles.beside(later), Optional.of(new SavedChoices(1, List.of(URL), List.of(protection)).encode()));
        recover(later, "with", snapshot.toString());
        assertEquals(List.of("setting/tenon-protect ALWAYS"), given("with"));
    }

    @Test
    void laterRolloutCountsAmongEqualStates() throws IOException {
        Path equal = Files.copy(snapshot, folder.resolve("z.db"));
        ChoiceFiles.write(ChoiceFiles.beside(equal), Optional.of(new SavedChoices(4, List.of(URL), SAVED.choices().subList(0, 1)).encode()));
        recover(snapshot, "new", equal.toString());
        assertEquals(List.of("jar/guard ALWAYS"), given("new"));
    }

    @Test
    void newSnapshotDoesNotInheritTheChoicesOfARemovedOne() throws IOException {
        ChoiceFiles.write(ChoiceFiles.laterBeside(snapshot), Optional.of(SAVED.encode()));
        Files.delete(snapshot);
        TestSnapshots.snapshot(snapshot.getParent());
        assertSays(recover(snapshot, "new"), "choices    none in " + snapshot);
    }

    @Test
    void missingChoicesAreReportedAndDamagedOnesStopTheCommand() throws IOException {
        Files.writeString(ChoiceFiles.beside(snapshot), "damaged");
        assertSays(recover(snapshot, "new"), "are damaged. Correct that, or add --without-choice all");
        assertEquals(0, recover(snapshot, "new", "--without-choice", "all").exit());
        Files.delete(ChoiceFiles.beside(snapshot));
        assertSays(recover(snapshot, "plain"), "choices    none in " + snapshot);
        assertFalse(Files.exists(ChoiceFiles.restored(folder.resolve("plain/member"))));
    }

    @Test
    void everyCommandThatMakesAMemberPassesTheChoicesOn() throws IOException {
        Path data = folder.resolve("restored");
        UtilResult.of("snapshot", "restore", snapshot, "--data-dir", data).ok();
        UtilResult.of("backup", "--data-dir", data, "--backup-dir", folder.resolve("copied")).ok();
        UtilResult.of("rescue", data, "--to", folder.resolve("rescued"));
        UtilResult.of("snapshot", "save", folder.resolve("again.db"), "--data-dir", data).ok();
        UtilResult.of("recover", folder.resolve("again.db"), "--output", folder.resolve("raised.db"));
        UtilResult.of("snapshot", "restore", folder.resolve("raised.db"), "--data-dir", folder.resolve("raised")).ok();
        for (String target : List.of("restored", "copied", "rescued", "raised")) {
            assertEquals(USUAL, given(target), target);
        }
    }

    @Test
    void dataDirectoryGivesItsJars() throws IOException {
        recover(snapshot, "old");
        Path jar = Path.of("member/tenon/rollout/jars", DIGEST + ".jar");
        Files.writeString(folder.resolve("old").resolve(jar), "signed");
        ChoiceFiles.write(ChoiceFiles.current(folder.resolve("old/member")), Optional.of(SAVED.encode()));
        assertSays(recover(folder.resolve("old"), "new"), "--notes-size=1: restored");
        assertEquals("signed", Files.readString(folder.resolve("new").resolve(jar)));
    }
}
