package io.tenon.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.history.DecodedValue;
import io.tenon.api.history.DeletedGroup.Request;
import io.tenon.api.history.RestoreItem;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.api.kv.KeyHistory.Place;
import io.tenon.history.DeletedGroups.Group;
import io.tenon.spi.history.HistoryKeeper;
import io.tenon.spi.history.HistoryKeeper.Deletion;
import io.tenon.spi.history.HistoryKeeper.News;
import io.tenon.spi.history.HistoryKeeper.Timing;
import io.tenon.spi.history.KeyInterpreter;
import io.tenon.spi.history.RestorePlan;
import io.tenon.spi.history.UndoTask;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The recorder with an interpreter, for which a value is a state and the name of an action. */
class InterpretedDeletionsTest {
    @TempDir
    private Path folder;
    private final PastDeletions history = new PastDeletions();
    private final Map<String, KeyValue> live = new HashMap<>();
    private long revision = 1;
    private long toldRevision;
    private RecycleBin bin;
    private DeletionRecorder recorder;

    private static final class ByValue implements KeyInterpreter {
        @Override
        public ByteString prefix() {
            return ByteString.copyFromUtf8("/app/");
        }

        @Override
        public Phase phase(KeyValue stored) {
            return stored.getValue().toStringUtf8().startsWith("marked") ? Phase.BEING_DELETED : Phase.LIVE;
        }

        @Override
        public List<KeyRange> slowlyDeleted(KeyReader keys) {
            return List.of(new KeyRange(prefix(), ByteString.copyFromUtf8("/app0")));
        }

        @Override
        public boolean mayBeInDeletion(KeyValue stored, KeyReader keys) {
            return phase(stored) == Phase.BEING_DELETED;
        }

        @Override
        public Optional<Action> action(KeyValue deleted, KeyReader before) {
            return Stream.of(deleted.getValue().toStringUtf8().split(" ", -1)).skip(1).findFirst().map(name -> new Action(name, "title " + name, ""));
        }

        @Override
        public Optional<String> kind(KeyValue stored) {
            throw new AssertionError("nothing is restored");
        }

        @Override
        public boolean isInNamespace(KeyValue stored, String namespace) {
            throw new AssertionError("nothing is restored");
        }

        @Override
        public RestorePlan plan(RestorePlan.Task task, KeyReader now) {
            throw new AssertionError("nothing is restored");
        }

        @Override
        public Optional<DecodedValue> decode(ByteString value) {
            return Optional.empty();
        }

        @Override
        public Optional<String> summarize(ByteString value) {
            return Optional.empty();
        }

        @Override
        public RestorePlan planUndo(UndoTask task, KeyReader now) {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<RestoreItem> differences(UndoTask task, KeyReader now) {
            return List.of();
        }
    }

    @BeforeEach
    void start() throws IOException {
        RecycleBin.Limits limits = new RecycleBin.Limits(1 << 20, Duration.ofHours(1));
        bin = RecycleBin.open(folder.resolve("bin"), limits);
        var interpretation = new Interpretation(() -> Optional.of(new ByValue()), history, (_, visitor) -> live.values().forEach(visitor));
        recorder = new DeletionRecorder(history, () -> _ -> true,
                new DeletionRecorder.Files(new RevisionTimes(folder, 1 << 20), GroupFile.open(folder, new Keyring()), bin, new MissedRevisions(folder)),
                new EarlierVersions(interpretation, RecycleBin.open(folder.resolve("earlier"), limits), RecycleBin.open(folder.resolve("changes"), limits)));
    }

    @AfterEach
    void stop() throws IOException {
        recorder.close();
    }

    private void put(String key, String value) {
        KeyValue before = live.getOrDefault(key, KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(key)).setCreateRevision(revision + 1).build());
        live.put(key, before.toBuilder().setValue(ByteString.copyFromUtf8(value)).setModRevision(++revision).setVersion(before.getVersion() + 1).build());
        history.versions.add(live.get(key));
    }

    private void delete(String key, String value) throws IOException {
        put(key, value);
        KeyValue last = live.remove(key);
        history.add(Place.of(++revision), last.toBuilder());
        Deletion deletion = new Deletion(revision, 1, last.getKey(), last.getKey(), HistoryKeeper.Request.KEY, "");
        recorder.record(new News(toldRevision, revision, List.of(deletion), Timing.LIVE), revision);
        toldRevision = revision;
    }

    private void compact() throws IOException {
        recorder.save(revision);
        history.readable = revision + 1;
        history.versions.retainAll(live.values());
    }

    private List<String> groups() throws IOException {
        List<String> lines = new ArrayList<>();
        for (Group group : recorder.groups()) {
            StringBuilder line = new StringBuilder(group.cause().map(DeletedGroups.Cause::title).orElse("routine"));
            try (UndeletedKeys keys = new UndeletedKeys(history, bin, recorder, group)) {
                for (var key = keys.next(); key.isPresent(); key = keys.next()) {
                    line.append(' ').append(key.get().kv().getKey().toStringUtf8());
                }
            }
            lines.add(line.toString());
        }
        return lines;
    }

    private List<String> earlier() throws IOException {
        List<String> values = new ArrayList<>();
        recorder.earlier().inBin((version, replaced) -> values.add(version.getValue().toStringUtf8() + " until " + replaced));
        return values;
    }

    private void deleteInterleaved() throws IOException {
        delete("/app/a", "live one");
        delete("/app/b", "live");
        delete("/app/c", "live two");
        put("/app/d", "clean");
        delete("/app/d", "marked one");
        delete("/app/e", "live");
        compact();
    }

    @Test
    void actionsStayApartAndContinueAfterARestart() throws IOException {
        deleteInterleaved();
        stop();
        start();
        delete("/app/f", "live one");
        assertEquals(List.of("title one /app/a /app/d /app/f", "routine /app/b /app/e", "title two /app/c"), groups());
    }

    @Test
    void deletionOfManyObjectsIsNotARecordForEach() {
        DeletedGroups groups = new DeletedGroups(List.of(), 1);
        for (int number = 1; number <= 12_000; number++) {
            ByteString key = ByteString.copyFromUtf8("/app/" + number);
            groups.add(0, new Deletion(number, 1, key, key, HistoryKeeper.Request.KEY, ""), Request.RANGE, new KeyInterpreter.Action("id " + number, "", ""));
        }
        assertEquals(DeletedGroups.MAX_ACTIONS_A_MINUTE + 1, groups.all().size());
        assertEquals(12_000, groups.all().stream().mapToLong(Group::keys).sum());
    }

    @Test
    void cleanVersionOutlivesCompactionsBeforeTheDeletion() throws IOException {
        put("/app/a", "older");
        put("/app/a", "clean");
        put("/app/a", "marked one");
        put("/app/a", "marked one");
        compact();
        compact();
        delete("/app/a", "marked one");
        compact();
        assertEquals(List.of("clean until 4"), earlier());
    }

    /** As after a revert of the storage engine, whose previous store has the rows that the compactions have removed since. */
    @Test
    void replayedCompactionsSaveNothingTwice() throws IOException {
        for (String key : List.of("/app/a", "/app/b")) {
            put(key, "clean");
            delete(key, "marked one");
            recorder.save(revision);
        }
        stop();
        start();
        put("/app/c", "clean");
        delete("/app/c", "marked one");
        compact();
        assertEquals(List.of(3L, 3L), List.of(bin.size().keys(), recorder.earlier().bin().size().keys()));
        assertEquals(List.of("clean until 3", "clean until 6", "clean until 9"), earlier());
        assertEquals(List.of(), bin.gaps(1, revision));
    }

    @Test
    void purgeRemovesCleanVersionsAndTitles() throws IOException {
        deleteInterleaved();
        put("/app/x", "clean");
        delete("/app/x", "marked secret");
        compact();
        recorder.purge(PurgeTarget.Line.of(recorder.groups().getLast(), recorder.index()), Mode.WRITE);
        assertEquals(List.of("clean until 9"), earlier());
        recorder.purge(new PurgeTarget.OneKey(ByteString.copyFromUtf8("/app/d")), Mode.WRITE);
        assertEquals(List.of(), earlier());
        String records = Files.readString(folder.resolve("deletions"), StandardCharsets.ISO_8859_1);
        assertFalse(records.contains("secret") || records.contains("title one"), records);
    }

    /** The files were written in format 2 by {@link #deleteInterleaved}. */
    @Test
    void filesOfFormatTwoAreRead() throws Exception {
        stop();
        Path golden = Path.of(InterpretedDeletionsTest.class.getResource("/format-2").toURI());
        try (Stream<Path> files = Files.walk(golden)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.copy(file, folder.resolve(golden.relativize(file).toString()), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        history.readable = 13;
        start();
        assertEquals(List.of("title one /app/a /app/d", "routine /app/b /app/e", "title two /app/c"), groups());
        assertEquals(List.of("clean until 9"), earlier());
    }
}
