package io.tenon.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.history.DecodedValue;
import io.tenon.api.history.PurgeRequest;
import io.tenon.api.history.PurgeResult;
import io.tenon.api.history.RestoreItem;
import io.tenon.api.history.RestoreOptions.Handling;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.api.kv.KeyHistory.Place;
import io.tenon.history.CompleteRevisions.Span;
import io.tenon.spi.history.HistoryKeeper;
import io.tenon.spi.history.HistoryKeeper.Deletion;
import io.tenon.spi.history.HistoryKeeper.News;
import io.tenon.spi.history.HistoryKeeper.Timing;
import io.tenon.spi.history.KeyInterpreter;
import io.tenon.spi.history.RestorePlan;
import io.tenon.spi.history.UndoTask;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The recorder with an interpreter, for which a value is a spec and a status. Objects below {@code /app/pods/} are expendable. */
class SpecChangesTest {
    private static final int BIN_BYTES = 64 << 10;

    @TempDir
    private Path folder;
    private final PastDeletions history = new PastDeletions();
    private final Map<String, KeyValue> live = new TreeMap<>();
    private Optional<KeyInterpreter> interpreter = Optional.of(new SpecAndStatus());
    private long revision = 1;
    private long toldRevision;
    private RecorderThread.Opened open;

    private static final class SpecAndStatus implements KeyInterpreter {
        @Override
        public ByteString prefix() {
            return bytes("/app/");
        }

        @Override
        public Change change(KeyValue before, KeyValue after) {
            List<String> specs = Stream.of(before, after).map(kv -> kv.getValue().toStringUtf8().split(" ", -1)[0]).distinct().toList();
            return specs.contains("encrypted") ? Change.UNKNOWN : specs.size() == 1 ? Change.STATUS : Change.SPEC;
        }

        @Override
        public Retention retention(KeyValue stored) {
            return stored.getKey().startsWith(bytes("/app/pods/")) ? Retention.EXPENDABLE : Retention.EACH_SPEC;
        }

        @Override
        public boolean isPlainSecret(KeyValue stored) {
            return stored.getKey().startsWith(bytes("/app/tokens/"));
        }

        @Override
        public List<KeyRange> followed(KeyReader keys) {
            return List.of(new KeyRange(prefix(), bytes("/app0")));
        }

        @Override
        public Phase phase(KeyValue stored) {
            return stored.getValue().endsWith(bytes("marked")) ? Phase.BEING_DELETED : Phase.LIVE;
        }

        @Override
        public List<KeyRange> slowlyDeleted(KeyReader keys) {
            return List.of();
        }

        @Override
        public boolean mayBeInDeletion(KeyValue stored, KeyReader keys) {
            throw new AssertionError("no key is deleted slowly");
        }

        @Override
        public Optional<Action> action(KeyValue deleted, KeyReader before) {
            return Optional.of(deleted.getValue().toStringUtf8()).filter(value -> value.startsWith("shop")).map(_ -> new Action("shop", "shop", ""));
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

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    @BeforeEach
    void start() throws IOException {
        RecycleBin.Limits limits = new RecycleBin.Limits(BIN_BYTES, Duration.ofHours(1));
        RecycleBin bin = RecycleBin.open(folder.resolve("bin"), limits);
        RevisionTimes times = new RevisionTimes(folder, 1 << 20);
        var earlier = new EarlierVersions(new Interpretation(() -> interpreter, history, this::readRange), RecycleBin.open(folder.resolve("earlier"), limits),
                RecycleBin.open(folder.resolve("changes"), limits));
        var files = new DeletionRecorder.Files(times, GroupFile.open(folder, new Keyring()), bin, new MissedRevisions(folder));
        open = new RecorderThread.Opened(new DeletionRecorder(history, () -> _ -> true, files, earlier), times, bin);
    }

    @AfterEach
    void stop() throws IOException {
        open.recorder().close();
    }

    private void readRange(RangeRequest range, Consumer<KeyValue> visitor) {
        live.values().stream().filter(kv -> kv.getModRevision() >= range.getMinModRevision())
                .filter(kv -> kv.getKey().toStringUtf8().compareTo(range.getKey().toStringUtf8()) >= 0)
                .filter(kv -> kv.getKey().toStringUtf8().compareTo(range.getRangeEnd().toStringUtf8()) < 0).forEach(visitor);
    }

    private void put(String key, String... values) {
        for (String value : values) {
            KeyValue before = live.getOrDefault(key, KeyValue.newBuilder().setKey(bytes(key)).setCreateRevision(revision + 1).build());
            live.put(key, before.toBuilder().setValue(bytes(value)).setModRevision(++revision).setVersion(before.getVersion() + 1).build());
            history.versions.add(live.get(key));
        }
    }

    private void putAndDelete(String key, String... values) throws IOException {
        put(key, values);
        history.add(Place.of(++revision), live.remove(key).toBuilder());
        tell(List.of(new Deletion(revision, 1, bytes(key), bytes(key), HistoryKeeper.Request.KEY, "")));
    }

    private void tell(List<Deletion> deletions) throws IOException {
        open.recorder().record(new News(toldRevision, revision, deletions, Timing.LIVE), revision);
        toldRevision = revision;
    }

    private void compact() throws IOException {
        tell(List.of());
        try {
            open.recorder().save(revision);
        } finally {
            removeRows();
        }
    }

    private void removeRows() {
        history.readable = revision + 1;
        history.versions.retainAll(live.values());
    }

    private List<String> changes() throws IOException {
        List<String> values = new ArrayList<>();
        open.recorder().changes().inBin(0, Long.MAX_VALUE, (version, replaced) -> values.add(version.getValue().toStringUtf8() + " until " + replaced));
        return values;
    }

    private List<String> deletedKeys() throws IOException {
        List<String> keys = new ArrayList<>();
        try (RecycleBin.Values values = open.bin().read(Place.of(0), Long.MAX_VALUE)) {
            values.forEachRemaining(deleted -> keys.add(DeletionRecorder.keyValue(deleted).getKey().toStringUtf8()));
        }
        return keys;
    }

    private List<Span> gapsOfChanges() {
        return open.recorder().changes().bin().gaps(1, revision);
    }

    private List<Path> files(String part) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile).filter(file -> folder.relativize(file).toString().matches(part)).sorted().toList();
        }
    }

    private PurgeResult purge(PurgeRequest.Target target) throws IOException {
        return open.recorder().purge(PurgeTarget.of(target, open.recorder()), Mode.WRITE).result(open);
    }

    private void changeAndDelete() throws IOException {
        put("/app/web", "v1 new", "v1 ready");
        compact();
        put("/app/web", "v2 ready", "v2 rolling");
        putAndDelete("/app/pods/a", "p1 new", "p2 new");
        putAndDelete("/app/db", "d1 new", "d2 new", "d2 marked");
        putAndDelete("/app/pods/b", "p1 new");
        put("/app/secret", "encrypted a", "encrypted b");
        put("/plain", "x1", "x2");
        put("/app/web", "v3 rolling");
        compact();
    }

    private void assertChangedAndDeleted() throws IOException {
        assertEquals(List.of("v1 ready until 4", "d1 new until 10", "d2 new until 11", "encrypted a until 16", "v2 rolling until 19"), changes());
        assertEquals(List.of("/app/pods/a", "/app/db", "/app/pods/b"), deletedKeys());
        assertEquals(List.of(new Span(20, 30)), open.recorder().changes().bin().gaps(1, 30));
        assertEquals(List.of(new Span(20, 30)), open.bin().gaps(1, 30));
    }

    @Test
    void versionBeforeEachSpecAndMarkOutlivesARestart() throws IOException {
        changeAndDelete();
        stop();
        start();
        assertChangedAndDeleted();
    }

    /** The files were written in format 3 by {@link #changeAndDelete}. */
    @Test
    void filesOfFormatThreeAreRead() throws Exception {
        copyGolden("/format-3");
        assertChangedAndDeleted();
    }

    private void rotateAndDelete() throws IOException {
        put("/app/tokens/a", "hunter2 new", "hunter3 new");
        putAndDelete("/app/tokens/b", "hunter4 new", "last new", "last marked");
        compact();
    }

    private List<String> withheld() throws IOException {
        List<String> keys = new ArrayList<>();
        open.recorder().changes().inBin(0, Long.MAX_VALUE, (_, _) -> { }, (version, replaced) -> keys.add(version.getKey().toStringUtf8() + " " + replaced));
        return keys;
    }

    @Test
    void replacedSecretLeavesOnlyItsName() throws IOException {
        rotateAndDelete();
        assertEquals(List.of("last new until 6"), changes());
        assertEquals(List.of("/app/tokens/a 3", "/app/tokens/b 5"), withheld());
        for (Path file : files(".*")) {
            assertFalse(Files.readString(file, StandardCharsets.ISO_8859_1).contains("hunter"), file.toString());
        }
        purge(new PurgeRequest.Key(bytes("/app/tokens/a")));
        assertEquals(List.of("/app/tokens/b 5"), withheld());
    }

    /** The bin was written in format 4 by {@link #rotateAndDelete}, and a purge of the first key. */
    @Test
    void filesOfFormatFourAreRead() throws Exception {
        copyGolden("/format-4");
        assertEquals(List.of("last new until 6"), changes());
        assertEquals(List.of("/app/tokens/b 5"), withheld());
        assertEquals(List.of(new MissedRevisions.Span(8, 20, 100)), open.recorder().unseen());
    }

    @Test
    void valuesOfFormatTwoAreNotKnownToBeComplete() throws Exception {
        copyGolden("/format-2");
        assertEquals(5, deletedKeys().size());
        assertEquals(List.of(new Span(1, 12)), open.bin().gaps(1, 12));
    }

    private void copyGolden(String name) throws Exception {
        stop();
        Path golden = Path.of(SpecChangesTest.class.getResource(name).toURI());
        try (Stream<Path> files = Files.walk(golden)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.copy(file, folder.resolve(golden.relativize(file).toString()), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        start();
    }

    @Test
    void compactionWithoutTheRecorderLeavesAGap() throws IOException {
        put("/app/a", "v1", "v2");
        compact();
        put("/app/a", "v3", "v4");
        removeRows();
        put("/app/a", "v5");
        compact();
        assertEquals(List.of(new Span(4, 5)), gapsOfChanges());
        assertEquals(List.of(new Span(4, 5)), open.bin().gaps(1, revision));
    }

    @Test
    void compactionWithoutTheInterpreterLeavesAGapInChanges() throws IOException {
        interpreter = Optional.empty();
        put("/app/a", "v1", "v2");
        compact();
        assertEquals(List.of(new Span(1, 3)), gapsOfChanges());
        assertEquals(List.of(), open.bin().gaps(1, revision));
    }

    @Test
    void versionThatIsAlreadyRemovedLeavesAGap() throws IOException {
        put("/app/a", "v1", "v2", "v3");
        history.versions.removeFirst();
        compact();
        assertEquals(List.of("v2 until 4"), changes());
        assertEquals(List.of(new Span(1, 3)), gapsOfChanges());
    }

    @Test
    void fullBinIsCompleteOnlyForTheChangesThatItHas() throws IOException {
        for (int number = 0; number < 100; number++) {
            put("/app/a", number + " " + "x".repeat(1000));
        }
        assertThrows(IOException.class, this::compact);
        stop();
        start();
        List<String> kept = changes();
        assertTrue(kept.size() > 40, "kept " + kept.size());
        assertEquals(List.of(new Span(1, revision - kept.size())), gapsOfChanges());
    }

    @Test
    void changesExpireByAge() throws IOException {
        changeAndDelete();
        open.recorder().expire(Instant.now().plus(Duration.ofHours(2)));
        assertEquals(List.of(), files(".*\\.(bin|expendable|keys)"));
        assertEquals(List.of(new Span(1, revision)), gapsOfChanges());
    }

    @Test
    void damagedFileIsAGapOnceItIsRead() throws IOException {
        changeAndDelete();
        Path file = files("changes/.*\\.bin").getFirst();
        byte[] content = Files.readAllBytes(file);
        content[content.length / 2]++;
        Files.write(file, content);
        assertTrue(changes().size() < 5);
        assertEquals(List.of(new Span(4, 19)), gapsOfChanges());
    }

    @Test
    void fileThatAnotherVersionRemovedIsAGap() throws IOException {
        changeAndDelete();
        stop();
        Files.delete(files("bin/.*\\.bin").getFirst());
        start();
        assertEquals(List.of(new Span(1, revision)), open.bin().gaps(1, revision));
    }

    @Test
    void expendableValuesAreGivenUpFirst() throws IOException {
        putAndDelete("/app/pods/shop", "shop pod");
        putAndDelete("/app/config", "shop config");
        for (int number = 0; number < 45; number++) {
            putAndDelete("/app/pods/" + number, "x".repeat(6000));
            compact();
        }
        assertEquals("/app/config", deletedKeys().getFirst());
        assertEquals("/app/pods/44", deletedKeys().getLast());
        assertTrue(open.bin().size().sizeBytes() <= BIN_BYTES);
        assertEquals(List.of(), open.bin().gaps(1, revision));
        try (UndeletedKeys keys = new UndeletedKeys(history, open.bin(), open.recorder(), open.recorder().groups().getFirst())) {
            assertEquals(List.of(1L, 1L, 0L), List.of(keys.gone(), keys.goneButUnwanted(Handling.INTERPRETED), keys.goneButUnwanted(Handling.RAW)));
        }
    }

    @Test
    void purgeRemovesChangesAndExpendableValues() throws IOException {
        changeAndDelete();
        assertEquals(2, purge(new PurgeRequest.Key(bytes("/app/web"))).values());
        purge(new PurgeRequest.Group(open.recorder().index().find(12, bytes("/app/db")).orElseThrow().number()));
        purge(new PurgeRequest.Prefix(bytes("/app/pods/")));
        stop();
        start();
        assertEquals(List.of("encrypted a until 16"), changes());
        assertEquals(List.of(), gapsOfChanges());
        assertEquals(List.of(), open.bin().gaps(1, revision));
        for (Path file : files(".*")) {
            assertFalse(Files.readString(file, StandardCharsets.ISO_8859_1).matches("(?s).*/app/(web|db|pods).*"), file.toString());
        }
    }

    @Test
    void purgeNamesReplacedValuesThatAreNotCompacted() throws IOException {
        put("/app/secret", "leaked", "rotated");
        put("/app/secrets", "a", "b");
        PurgeResult result = purge(new PurgeRequest.Key(bytes("/app/secret")));
        assertEquals(List.of(1L, 3L), List.of(result.notCompacted(), result.compactRevision()));
        put("/plain", "leaked", "rotated");
        assertEquals(revision, purge(new PurgeRequest.Key(bytes("/plain"))).compactRevision());
    }

    @Test
    void compactionReadsOnlyVersionsThatMayBeKept() throws IOException {
        for (int number = 0; number < 100; number++) {
            put("/app/idle/" + number, "v1");
            put("/app/pods/" + number, "p1 0");
        }
        put("/app/web", "v1 0");
        compact();
        for (int status = 1; status <= 10; status++) {
            for (int number = 0; number < 100; number++) {
                put("/app/pods/" + number, "p1 " + status);
            }
            put("/app/web", "v1 " + status);
        }
        history.versionReads = 0;
        compact();
        assertEquals(100 + 11, history.versionReads, "one read for each changed pod, and one for each version of the other object");
        assertEquals(List.of(), changes());
    }
}
