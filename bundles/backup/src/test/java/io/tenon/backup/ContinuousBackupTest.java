package io.tenon.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Reply;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.status.Problem;
import io.tenon.backup.archive.BackupFile;
import io.tenon.backup.archive.BackupStore;
import io.tenon.backup.archive.Catalog;
import io.tenon.backup.archive.ChoiceObjects;
import io.tenon.backup.archive.FileUpload;
import io.tenon.backup.archive.ModelCluster;
import io.tenon.backup.archive.Progress;
import io.tenon.backup.archive.Timeline;
import io.tenon.backup.archive.TimelineRemoval;
import io.tenon.backup.rules.BackupSettings;
import io.tenon.backup.rules.MemberKeys;
import io.tenon.backup.rules.Restrictions;
import io.tenon.servers.Await;
import io.tenon.testkit.TestKey;
import io.tenon.testkit.state.ImmediateProposals;
import io.tenon.wire.etcdserverpb.AlarmResponse;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The backup on its threads, with a directory. Its decisions are tested by the scenarios. */
class ContinuousBackupTest {
    /** The last entry that the member has applied. */
    private static final int APPLIED = 30;

    @TempDir
    private Path folder;
    private final AtomicLong freeBytes = new AtomicLong(Long.MAX_VALUE);
    private final List<InternalRaftRequest> logged = new CopyOnWriteArrayList<>();
    private final AtomicReference<Optional<ByteString>> choices = new AtomicReference<>(Optional.empty());
    private final Keyring keyring = new Keyring();
    private WatchedTarget target;
    private BackupStore store;
    private BackupFlags flags;
    private ContinuousBackup backup;
    private volatile Restrictions restrictions = Restrictions.NONE;
    private volatile boolean hasProvider = true;

    @BeforeEach
    void openTarget() throws IOException {
        target = new WatchedTarget(folder.resolve("target"));
        store = new BackupStore(() -> target, Optional.empty());
        flags = new BackupFlags(new BackupSettings(target.url(), false, Duration.ofSeconds(2), BackupSettings.Keep.of(Duration.ofHours(1)), Duration.ofHours(1),
                Duration.ZERO, BackupSettings.Tuning.DEFAULT), new KeyFile(Optional.empty()), new FolderMemory(folder.resolve("member"), "flags"));
    }

    @AfterEach
    void close() {
        backup.close();
        store.close();
        target.close();
    }

    private void startBackup(ModelCluster cluster) {
        var keys = (KeyValues) Proxy.newProxyInstance(KeyValues.class.getClassLoader(), new Class<?>[] {KeyValues.class},
                (_, _, _) -> Assertions.fail("no verification is due"));
        var proposals = new ImmediateProposals() {
            @Override
            @SuppressWarnings("unchecked") // The backup lists only the alarms.
            public <T> void propose(InternalRaftRequest request, Reply<T> reply) {
                logged.add(request);
                reply.accept((T) AlarmResponse.getDefaultInstance());
            }
        };
        backup = new ContinuousBackup(new TargetConnection(flags, () -> hasProvider ? List.of(target) : List.of()),
                new MemberState(new ModelFeed(cluster, APPLIED), proposals, keys, freeBytes::get), (_, _) -> { }, keyring);
        backup.start(() -> restrictions, choices::get);
    }

    private List<Long> bases(Timeline timeline) throws IOException {
        return Catalog.of(timeline).bases().stream().map(BackupFile::index).toList();
    }

    @Test
    void feedWithoutAChecksumGetsAnEntry() {
        startBackup(new ModelCluster(1, APPLIED, 1));
        Await.until("the base", () -> !backup.status().ranges().isEmpty());
        assertTrue(logged.getFirst().hasAlarm());
    }

    /** The backup closes its target. */
    private void stopBackup() throws IOException {
        backup.close();
        target = new WatchedTarget(folder.resolve("target"));
    }

    private void awaitOutcome() {
        Await.until("the first attempt", () -> backup.pending().isEmpty());
    }

    /** The member continues a timeline in which no change is missing, so it has nothing to upload. */
    @Test
    void idleMemberFindsOutThatItCannotWrite() throws IOException {
        ModelCluster cluster = new ModelCluster(1, APPLIED, 1);
        startBackup(cluster);
        Await.until("the base", () -> !backup.status().ranges().isEmpty());
        stopBackup();
        target.afterEachPut(() -> {
            throw new IllegalStateException("access denied");
        });
        startBackup(cluster);
        awaitOutcome();
        Problem problem = backup.problems().getFirst();
        assertEquals("uploads to " + target.url(), problem.subject());
        assertTrue(problem.text().contains("access denied"), problem.text());
        assertEquals(List.of(problem.text()), backup.status().problems());
        assertEquals(0, backup.driver().failures());

        stopBackup();
        startBackup(cluster);
        awaitOutcome();
        assertEquals(List.of(), backup.problems());
    }

    @Test
    void lateBundleOfTheTargetIsNoProblem() {
        hasProvider = false;
        startBackup(new ModelCluster(1, APPLIED, 1));
        Await.until("a second", () -> backup.status().lag().toSeconds() >= 1);
        assertTrue(backup.pending().isPresent());
        hasProvider = true;
        awaitOutcome();
        assertEquals(List.of(), backup.problems());
    }

    @Test
    void nothingIsWrittenBeforeThePeersAreAsked() throws IOException {
        restrictions = Restrictions.UNKNOWN;
        startBackup(new ModelCluster(1, APPLIED, 1));
        Await.until("a second", () -> backup.status().lag().toSeconds() >= 1);
        assertTrue(backup.pending().isPresent());
        restrictions = new Restrictions(Optional.of(new MemberKeys(MemberKeys.NO_KEY, new TreeMap<>(Map.of(2L, MemberKeys.UNTOLD)), new TreeSet<>())),
                Optional.empty());
        awaitOutcome();
        assertEquals(List.of(Problem.Kind.BACKUP, Problem.Kind.BACKUP_KEYS), backup.problems().stream().map(Problem::kind).toList());
        assertEquals(List.of(), store.timelines());
    }

    /** The base has several parts, and encryption begins after the first one. */
    @Test
    void plainUploadEndsWhenTheStoreIsEncrypted() throws IOException {
        target.afterEachPut(() -> backup.status().activity().ifPresent(_ -> keyring.set(Optional.of(new TestKey(1)), List.of())));
        startBackup(new ModelCluster(1, APPLIED, FileUpload.PART_BYTES / 2));
        Await.value("the problem", () -> backup.status().problems(), problems -> problems.toString().contains("cannot maintain the backup: " + KeyFile.LACK));
        assertTrue(backup.problems().contains(flags.settings().uploadProblem(KeyFile.LACK)));
        assertEquals(List.of(), bases(store.open(store.timelines().getFirst())));
    }

    @Test
    void plainTimelineIsAProblemUntilItIsRemoved() throws IOException {
        ModelCluster cluster = new ModelCluster(1, APPLIED, 1);
        startBackup(cluster);
        Await.until("the base", () -> !backup.status().ranges().isEmpty());
        Timeline.Name plain = store.timelines().getFirst();
        stopBackup();
        flags = new BackupFlags(flags.settings(), new KeyFile(Optional.of(Files.writeString(folder.resolve("key"), "1".repeat(64)))), flags.memory());
        startBackup(cluster);
        Await.until("the encrypted base", () -> !backup.status().ranges().isEmpty());
        assertEquals(List.of(), backup.problems());

        keyring.set(Optional.of(new TestKey(1)), List.of());
        assertEquals(List.of(Problem.Kind.CONFIGURATION), backup.problems().stream().map(Problem::kind).toList());
        assertTrue(backup.problems().getFirst().text().contains("--timeline " + plain + " "));
        new TimelineRemoval(store, plain, new Progress(_ -> { })).remove(0);
        backup.driver().save().toCompletableFuture().join();
        Await.until("the end of the problem", () -> backup.problems().isEmpty());
    }

    private Optional<String> storedChoices() throws IOException {
        List<Timeline.Name> timelines = store.timelines();
        return timelines.isEmpty() ? Optional.empty() : new ChoiceObjects(store.open(timelines.getLast())).last(_ -> true).map(ByteString::toStringUtf8);
    }

    @Test
    void choicesOfAnIdleClusterAreUploadedUntilTheStop() throws IOException {
        choices.set(Optional.of(ByteString.copyFromUtf8("first")));
        startBackup(new ModelCluster(1, APPLIED, 1));
        Await.value("the first choices", this::storedChoices, Optional.of("first")::equals);
        choices.set(Optional.of(ByteString.copyFromUtf8("second")));
        Await.value("the second choices", this::storedChoices, Optional.of("second")::equals);
        choices.set(Optional.of(ByteString.copyFromUtf8("last")));
        backup.close();
        assertEquals(Optional.of("last"), storedChoices());
    }

    @Test
    void copyOfAClusterThatHasWrittenOnUploadsNothing() throws IOException {
        startBackup(new ModelCluster(1, APPLIED, 1));
        Await.until("the base", () -> !backup.status().ranges().isEmpty());
        long revision = backup.status().ranges().getLast().last().revision();
        stopBackup();
        String timeline = target.url() + "\n" + store.timelines().getFirst() + " ";
        flags.memory().write("origin", timeline + (revision - 1) + "\n");
        choices.set(Optional.of(ByteString.copyFromUtf8("of the copy")));
        startBackup(new ModelCluster(1, APPLIED, 1));
        Await.value("the problem", () -> backup.status().problems(), problems -> problems.toString().contains("has grown since the recovery"));
        assertEquals(Optional.empty(), storedChoices());

        flags.memory().write("origin", target.url() + "\ncopy\n");
        Await.value("the problem", () -> backup.status().problems(), problems -> problems.toString().contains("was recovered as a copy"));
        assertEquals(Optional.empty(), storedChoices());

        flags.memory().write("origin", timeline + revision + "\n");
        Await.value("the choices", this::storedChoices, Optional::isPresent);
        assertEquals(Optional.empty(), flags.memory().read("origin"));
    }

    @Test
    void progressOfABaseNamesItsTotal() {
        ModelCluster cluster = new ModelCluster(1, APPLIED, FileUpload.PART_BYTES / 5);
        List<String> activities = new CopyOnWriteArrayList<>();
        target.afterEachPut(() -> backup.status().activity().filter(text -> text.startsWith("saving a base: ")).ifPresent(activities::add));
        startBackup(cluster);
        Await.until("the base", () -> !backup.status().ranges().isEmpty());
        String expected = "saving a base: ([5-9]\\d|100) % of " + FileUpload.rowCountOfBase(cluster.view(APPLIED)) + " rows, [1-9]\\d* MiB uploaded";
        assertTrue(activities.stream().anyMatch(text -> text.matches(expected)), activities.toString());
    }

    /** The engine cannot reuse space while a base is read from it, so a slow target could fill the member's disk. */
    @Test
    void baseIsGivenUpWhileTheDiskOfTheMemberFills() throws IOException {
        target.afterEachPut(() -> freeBytes.updateAndGet(bytes -> bytes / 3));
        // The base has more than three parts.
        startBackup(new ModelCluster(1, APPLIED, FileUpload.PART_BYTES / 5));
        Await.value("the problem", () -> backup.status().problems(), problems -> problems.toString().contains("half of the free space"));
        Timeline timeline = store.open(store.timelines().getFirst());
        assertEquals(List.of(), bases(timeline));

        target.afterEachPut(() -> { });
        Await.until("the next attempt", () -> !backup.status().ranges().isEmpty());
        assertTrue(bases(timeline).contains((long) APPLIED));
    }
}
