package io.tenon.audit;

import static io.tenon.audit.Calls.ALICE;
import static io.tenon.audit.Calls.access;
import static io.tenon.audit.Calls.call;
import static io.tenon.audit.Calls.changed;
import static io.tenon.audit.Calls.put;
import static io.tenon.audit.Calls.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.ClientCall.Kind;
import io.tenon.api.call.EndedCall;
import io.tenon.api.call.KeyAccess.Use;
import io.tenon.api.cluster.NodeIdentity;
import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.RetentionWait;
import io.tenon.api.disk.DurableFiles;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.status.Problem;
import io.tenon.spi.call.FilterChain;
import io.tenon.spi.state.Handover;
import io.tenon.testkit.RecordedMetrics;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The filter with real files. Most tests step the writer themselves. */
class AuditFilterTest {
    private static final Map<String, String> STRICT = Map.of("tenon-audit-strict", "true");
    private static final ClientCall GET = call(ALICE, Kind.GET, "Range", access(Use.READ, "/a", ""));
    private static final String LONG_KEY = "k".repeat(1_000);
    private static final Pattern WHOLE_LINE = Pattern.compile("\\{\"time\":\"[^\"]{24}\",\"type\":(?!.*\"time\").*}");

    @TempDir
    private Path temporary;
    private final List<AuditFilter> filters = new ArrayList<>();
    private final FilterChain chain = new FilterChain();
    private long freeBytes = Long.MAX_VALUE;
    private long nowNanos;

    @AfterEach
    void closeFiles() {
        filters.forEach(filter -> filter.writer().finish());
    }

    private AuditFolder folder() {
        return new AuditFolder(temporary.resolve("audit"));
    }

    private NodeConfig config(Map<String, String> flags) {
        var all = new HashMap<>(Map.of("tenon-audit-dir", folder().path().toString()));
        all.putAll(flags);
        return Flags.parse(all);
    }

    private AuditFilter start(Map<String, String> flags) {
        var filter = new AuditFilter(config(flags), Calls.lines(), this::write, () -> nowNanos);
        filters.add(filter);
        filter.writer().step();
        return filter;
    }

    private void stop(AuditFilter filter) {
        filters.remove(filter);
        filter.writer().finish();
    }

    private void write(FileChannel file, ByteBuffer bytes) throws IOException {
        if (freeBytes == 0) {
            throw new IOException("No space left on device");
        }
        int written = file.write(bytes.slice(bytes.position(), (int) Math.min(freeBytes, bytes.remaining())));
        bytes.position(bytes.position() + written);
        freeBytes -= written;
    }

    private static void record(AuditFilter filter, long from, long to) {
        LongStream.range(from, to).forEach(revision -> filter.onEnd(changed(put(LONG_KEY), revision)));
    }

    private static boolean admits(AuditFilter filter, ClientCall call) {
        var admitted = new AtomicBoolean();
        filter.admit(call, Reply.of(_ -> admitted.set(true), refusal -> filter.onEnd(refused(call, refusal))));
        return admitted.get();
    }

    /** The values of a field in all lines, each of which has to be whole. */
    private List<String> values(String field) throws IOException {
        Pattern value = Pattern.compile("\"" + field + "\":\"?([^\",}]*)");
        var values = new ArrayList<String>();
        for (Path file : folder().files()) {
            for (String line : Files.readAllLines(file)) {
                assertTrue(WHOLE_LINE.matcher(line).matches(), line);
                value.matcher(line).results().forEach(match -> values.add(match.group(1)));
            }
        }
        return values;
    }

    private static List<String> numbers(long from, long to) {
        return LongStream.range(from, to).mapToObj(Long::toString).toList();
    }

    private static long metric(AuditFilter filter, String name) {
        return RecordedMetrics.of(filter).get("tenon_audit_" + name).longValue();
    }

    @Test
    void readIsRecordedOnlyWhenItIsDenied() throws IOException {
        AuditFilter filter = start(Map.of());
        filter.onEnd(new EndedCall(GET, CallOutcome.answered(5, 0), 0, 0));
        List.of(Refusals.COMPACTED, Refusals.PERMISSION_DENIED, Refusals.INVALID_AUTH_TOKEN, Refusals.USER_NAME_IS_EMPTY)
                .forEach(refusal -> filter.onEnd(refused(GET, refusal)));
        stop(filter);
        assertEquals(List.of("denied", "denied", "denied"), values("outcome"));
    }

    @Test
    void denialInTheWordsOfEtcd35IsRecorded() throws IOException {
        AuditFilter filter = start(Map.of());
        filter.onEnd(refused(call(ALICE, Kind.SNAPSHOT, "Snapshot"), Refusal.unknown("auth: permission denied")));
        filter.onEnd(refused(call(ALICE, Kind.PROBE, "Status"), Refusal.unknown("auth: user name is empty")));
        stop(filter);
        assertEquals(List.of("denied", "denied"), values("outcome"));
    }

    @Test
    void onlyTheOwnerCanReadTheLog() throws IOException {
        start(Map.of());
        assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(folder().path())));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(folder().file(1))));
    }

    @Test
    void rotationKeepsTheNewestRecordsWithinTheLimit() throws IOException {
        AuditFilter filter = start(Map.of("tenon-audit-max-bytes", "1048576"));
        Path foreign = Files.writeString(folder().path().resolve("audit-notes.jsonl"), "not ours");
        long totalBytes = 0;
        for (int revision = 1; revision < 2_001; revision += 50) {
            record(filter, revision, revision + 50);
            filter.writer().step();
            totalBytes = folder().files().stream().mapToLong(file -> file.toFile().length()).sum();
            assertTrue(totalBytes <= 1 << 20);
        }
        assertTrue(totalBytes > 3 << 18);
        List<String> revisions = values("revision");
        assertEquals(numbers(2_001 - revisions.size(), 2_001), revisions);
        assertEquals(folder().files().size(), values("format").size());
        assertTrue(Files.exists(foreign));
    }

    @Test
    void limitThatWasLoweredTodayDeletesNothing() throws IOException {
        Files.createDirectories(temporary.resolve(RetentionWait.FILE).getParent());
        Map<String, String> lower = Map.of("data-dir", temporary.toString(), "tenon-audit-max-bytes", "1048576");
        RetentionWait.record(config(Map.of("data-dir", temporary.toString())), config(lower), Instant.now());
        AuditFilter filter = start(lower);
        for (int revision = 1; revision < 2_001; revision += 50) {
            record(filter, revision, revision + 50);
            filter.writer().step();
        }
        assertEquals(numbers(1, 2_001), values("revision"));
    }

    @Test
    void restartContinuesTheFileAndTellsHowItEnded() throws IOException {
        stop(start(Map.of()));
        stop(start(Map.of()));
        Files.writeString(folder().file(1), "{\"time\":\"2026-03-01T12:00:00.042Z\",\"type\":\"dropped\",\"records\":1}\n{\"ti" + "\0".repeat(10_000),
                StandardOpenOption.APPEND);
        stop(start(Map.of()));
        assertEquals(List.of("nothing", "stop", "crash"), values("after"));
        assertEquals(1, folder().files().size());
    }

    @Test
    void otherMemberBeginsANewFile() throws IOException {
        stop(start(Map.of()));
        stop(new AuditFilter(config(Map.of()), new AuditLines(new NodeIdentity(0xa2, 0xc1), "m1", Calls.CLOCK), this::write, () -> 0));
        assertEquals(2, folder().files().size());
    }

    @Test
    void diskThatIsFullAtAnyByteLosesAndRepeatsNothing() throws IOException {
        for (int free = 0; free < 2_800; free += 67) {
            DurableFiles.deleteTree(folder().path());
            freeBytes = free;
            AuditFilter filter = start(Map.of());
            record(filter, 1, 4);
            filter.writer().step();
            assertEquals(1, metric(filter, "failing"));
            freeBytes = Long.MAX_VALUE;
            filter.writer().step();
            assertEquals(List.of("file", "start", "call", "call", "call"), values("type"));
            assertEquals(numbers(1, 4), values("revision"));
            assertEquals(List.of("nothing"), values("after"));
            assertEquals(List.of(0L, 3L), List.of(metric(filter, "failing"), metric(filter, "records_total")));
            stop(filter);
        }
    }

    @Test
    void fullQueueDropsRecordsAndTheLogCountsThem() throws IOException {
        AuditFilter filter = start(Map.of());
        freeBytes = 0;
        record(filter, 1, 15_001);
        filter.writer().step();
        record(filter, 15_001, 15_011);
        assertTrue(admits(filter, put("k")));
        assertTrue(metric(filter, "queue_bytes") <= AuditQueue.MAX_BYTES);
        freeBytes = Long.MAX_VALUE;
        filter.writer().step();
        long dropped = values("records").stream().mapToLong(Long::parseLong).sum();
        assertTrue(dropped > 10);
        assertEquals(15_010, values("revision").size() + dropped);
        assertEquals(List.of(dropped, 0L), List.of(metric(filter, "dropped_records_total"), metric(filter, "queue_bytes")));
    }

    @Test
    void denialsDoNotDisplaceChanges() throws IOException {
        AuditFilter filter = start(Map.of());
        LongStream.range(0, 15_000).forEach(_ -> filter.onEnd(refused(put(LONG_KEY), Refusals.PERMISSION_DENIED)));
        record(filter, 1, 101);
        stop(filter);
        assertEquals(numbers(1, 101), values("revision"));
    }

    @Test
    void callsThatTheKernelMissedCountAsDropped() throws IOException {
        AuditFilter filter = start(Map.of());
        filter.onMissed(7);
        stop(filter);
        assertEquals(List.of("7"), values("records"));
    }

    @Test
    void deletedLogIsBegunAgainWithANewNumber() throws IOException {
        AuditFilter filter = start(Map.of());
        DurableFiles.deleteTree(folder().path());
        record(filter, 1, 2);
        filter.writer().step();
        assertEquals(List.of(folder().file(2)), folder().files());
        assertEquals(List.of("file", "call"), values("type"));
    }

    @Test
    void numberOfAnArchivedFileIsNotUsedAfterARestart() throws IOException {
        stop(start(Map.of()));
        Files.move(folder().file(1), temporary.resolve("archived"));
        start(Map.of());
        assertEquals(List.of(folder().file(2)), folder().files());
    }

    @Test
    void damagedLockFileIsRewritten() throws IOException {
        stop(start(Map.of()));
        Path lock = Files.writeString(folder().path().resolve("lock"), "\0\0 no number");
        stop(start(Map.of()));
        assertEquals("1\n", Files.readString(lock));
    }

    @Test
    void secondWriterOfADirectoryFails() throws IOException {
        start(Map.of());
        assertEquals(1, metric(start(Map.of()), "failing"));
        assertEquals(List.of("file", "start"), values("type"));
    }

    @Test
    void strictModeRefusesAuditedCallsUntilTheDiskHasRoom() throws IOException {
        AuditFilter filter = start(STRICT);
        assertTrue(admits(filter, put("k")));
        freeBytes = 0;
        record(filter, 1, 2);
        filter.writer().step();
        assertFalse(admits(filter, put("k")));
        assertTrue(admits(filter, GET));
        freeBytes = Long.MAX_VALUE;
        filter.writer().step();
        assertTrue(admits(filter, put("k")));
        assertEquals(List.of("file", "start", "call", "refused"), values("type"));
        assertEquals(1, metric(filter, "refused_total"));
    }

    @Test
    void logThatCannotBeWrittenIsAProblem() {
        freeBytes = 0;
        var filter = new AuditFilter(config(Map.of()), Calls.lines(), this::write, () -> nowNanos);
        filters.add(filter);
        assertTrue(filter.pending().isPresent());
        filter.writer().step();
        assertEquals(Optional.empty(), filter.pending());
        assertEquals(List.of(Problem.Kind.PROTECTION), filter.problems().stream().map(Problem::kind).toList());
        freeBytes = Long.MAX_VALUE;
        filter.writer().step();
        assertEquals(List.of(), filter.problems());
    }

    @Test
    void strictModeRefusesBeforeTheQueueDrops() {
        AuditFilter filter = start(STRICT);
        for (int revision = 1; revision < 15_000 && admits(filter, put("k")); revision++) {
            record(filter, revision, revision + 1);
        }
        record(filter, 1, 1_000);
        assertEquals(List.of(1L, 0L), List.of(metric(filter, "refused_total"), metric(filter, "dropped_records_total")));
    }

    @Test
    void startWaitsUntilTheStrictModeCanDecide() {
        freeBytes = 0;
        var filter = new AuditFilter(config(STRICT), Calls.lines(), this::write, () -> nowNanos);
        assertFalse(filter.passed());
        filter.writer().step();
        assertTrue(filter.passed());
        assertFalse(admits(filter, put("k")));
    }

    /** The answers to a put that arrives between two versions. */
    private List<String> putDuringUpdate() {
        AuditFilter old = start(STRICT);
        chain.add(old);
        chain.removeForUpdate(old);
        stop(old);
        var answers = new ArrayList<String>();
        chain.admit(put("k"), Reply.of(_ -> answers.add("admitted"), refusal -> answers.add(refusal.text())));
        var next = new AuditFilter(config(STRICT), Calls.lines(), this::write, () -> nowNanos);
        filters.add(next);
        chain.add(next);
        assertEquals(List.of(), answers);
        next.writer().step();
        return answers;
    }

    @Test
    void strictModeDelaysCallsDuringAnUpdate() {
        assertEquals(List.of("admitted"), putDuringUpdate());
    }

    @Test
    void updateDoesNotLetCallsPassAFailingOutput() {
        freeBytes = 0;
        assertEquals(List.of(AuditFilter.NO_OUTPUT.text()), putDuringUpdate());
    }

    /** Adds a version to the chain, and does not step its writer. */
    private AuditFilter register() {
        var filter = new AuditFilter(config(STRICT), Calls.lines(), this::write, () -> nowNanos);
        filters.add(filter);
        chain.add(filter);
        return filter;
    }

    private AuditFilter update(AuditFilter old) {
        old.writer().step();
        chain.removeForUpdate(old);
        stop(old);
        return register();
    }

    @Test
    void updatesOnAFullDiskLoseAndRepeatNothing() throws IOException {
        // The step is shorter than any line, so the disk becomes full in each of them.
        for (int free = 0; free < 800; free += 47) {
            DurableFiles.deleteTree(folder().path());
            freeBytes = free;
            AuditFilter first = register();
            first.onEnd(changed(put("k"), 1));
            first.onMissed(7);
            first.onEnd(refused(put("k"), AuditFilter.NO_OUTPUT));
            first.writer().step();
            record(first, 2, 3);
            AuditFilter third = update(update(first));
            record(third, 3, 4);
            freeBytes = Long.MAX_VALUE;
            chain.remove(third);
            stop(third);
            assertEquals(List.of(numbers(1, 4), List.of("7"), List.of("1")), List.of(values("revision"), values("records"), values("calls")));
            assertFalse(values("after").contains("crash"));
        }
    }

    @Test
    void updateOnAFullDiskDoesNotHideAnEarlierCrash() throws IOException {
        AuditFilter crashed = start(Map.of());
        freeBytes = 0;
        stop(crashed);
        AuditFilter next = update(register());
        freeBytes = Long.MAX_VALUE;
        stop(next);
        assertEquals(List.of("nothing", "crash"), values("after"));
    }

    @Test
    void lateHandoverStaysWithinTheLimitOfTheQueue() {
        freeBytes = 0;
        AuditFilter old = register();
        record(old, 0, 8_000);
        chain.removeForUpdate(old);
        AuditFilter next = register();
        record(next, 0, 8_000);
        stop(old);
        assertTrue(metric(next, "queue_bytes") <= AuditQueue.MAX_BYTES);
        assertTrue(metric(next, "dropped_records_total") > 0);
    }

    @Test
    void handoverOfAnUnknownFormatDoesNotStopTheLog() throws Exception {
        var filter = new AuditFilter(config(Map.of()), new NodeIdentity(1, 2), new Keyring());
        filter.takeOver(CompletableFuture.completedStage(Optional.of(new Handover("audit", 99, Map.of()))));
        filter.deactivate();
        assertEquals(Optional.empty(), filter.handover().toCompletableFuture().get(1, TimeUnit.MINUTES));
        assertEquals(List.of("file", "start", "stop"), values("type"));
    }

    @Test
    void writerThatHasLostItsClassLoaderHandsItsRecordsOver() throws IOException {
        var old = new AuditFilter(config(Map.of()), Calls.lines(), (_, _) -> {
            throw new NoClassDefFoundError();
        }, () -> nowNanos);
        chain.add(old);
        record(old, 1, 3);
        chain.removeForUpdate(old);
        stop(old);
        stop(register());
        assertEquals(numbers(1, 3), values("revision"));
    }

    @Test
    void stalledDiskCountsAsFailing() {
        var filter = new AuditFilter(config(STRICT), Calls.lines(), this::write, () -> nowNanos);
        nowNanos += AuditWriter.STALL_TIMEOUT.toNanos();
        assertTrue(filter.passed());
        assertFalse(admits(filter, put("k")));
    }

    @Test
    void threadWritesTheRecordsOfAllCallersBeforeItEnds() throws Exception {
        var filter = new AuditFilter(config(Map.of()), new NodeIdentity(1, 2), new Keyring());
        chain.add(filter);
        List<Thread> callers = LongStream.range(0, 4).mapToObj(at -> Thread.ofPlatform().start(() -> record(filter, 1 + at * 100, 101 + at * 100))).toList();
        for (Thread caller : callers) {
            caller.join();
        }
        long deadlineNanos = System.nanoTime() + 60_000_000_000L;
        // A busy machine may need more than the time that one deactivation waits.
        do {
            filter.deactivate();
        } while (metric(filter, "records_total") < 400 && System.nanoTime() < deadlineNanos);
        assertEquals(LongStream.range(1, 401).boxed().toList(), values("revision").stream().map(Long::valueOf).sorted().toList());
    }

    @Test
    void logIsCompleteBeforeTheNodeStopsItsBundles() throws Exception {
        var filter = new AuditFilter(config(Map.of()), new NodeIdentity(1, 2), new Keyring());
        chain.add(filter);
        record(filter, 1, 2);
        chain.stop(System.nanoTime() + 60_000_000_000L);
        List<String> types = values("type");
        filter.deactivate();
        assertEquals(List.of("file", "start", "call", "stop"), types);
        assertEquals(types, values("type"));
    }

    @Test
    void callThatEndsLateInAStopIsFollowedByAnotherStop() throws IOException {
        AuditFilter filter = start(Map.of());
        filter.onStop(nowNanos);
        filter.writer().step();
        record(filter, 1, 2);
        filter.writer().step();
        assertEquals(List.of("file", "start", "stop", "call", "stop"), values("type"));
    }

    @Test
    void unusableFlagsAreRefused() throws IOException {
        Path file = Files.createFile(temporary.resolve("file"));
        new AuditFlagCheck().check(config(Map.of("tenon-audit-reads", "/a/, *")));
        Map.of("tenon-audit-dir", file.resolve("below").toString(), "tenon-audit-max-bytes", "1048575", "tenon-audit-reads", "/a/,/secrets/*")
                .forEach((flag, value) -> assertTrue(
                        assertThrows(BadFlagException.class, () -> new AuditFlagCheck().check(config(Map.of(flag, value)))).getMessage().contains(flag)));
    }

    @Test
    void onlyListsThatWouldAuditNothingAreRefused() {
        new AuditFlagCheck().check(config(Map.of("tenon-audit-reads", "/a/,\r\n /my app/ ,b,\n")));
        for (String list : List.of("/a/\n/b/", "/a/ /b/", "a b", "/a/;/b/", "\"/a/\"", "'/a/,/b/'", "[/a/, /b/]", "- /a/", "*/a/", "/a/*.b",
                "/a/*/b/", "/a/*")) {
            assertThrows(BadFlagException.class, () -> new AuditFlagCheck().check(config(Map.of("tenon-audit-reads", list))), list);
        }
    }
}
