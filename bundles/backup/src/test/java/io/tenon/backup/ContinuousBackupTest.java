package io.tenon.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.backup.ChangeFeed.Position;
import io.tenon.api.kv.KeyValues;
import io.tenon.backup.archive.BackupFile;
import io.tenon.backup.archive.BackupStore;
import io.tenon.backup.archive.Catalog;
import io.tenon.backup.archive.FileUpload;
import io.tenon.backup.archive.KeyRows;
import io.tenon.backup.archive.ModelCluster;
import io.tenon.backup.archive.Timeline;
import io.tenon.servers.Await;
import io.tenon.testkit.state.ImmediateProposals;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a member does to a target that it finds at its start. The tests look only at the status and at the target. */
class ContinuousBackupTest {
    /** The last entry that the member has applied. */
    private static final int APPLIED = 30;
    private static final ModelCluster CLUSTER = new ModelCluster(1, APPLIED + 10, 1_000);

    @TempDir
    private Path folder;
    private final AtomicLong freeBytes = new AtomicLong(Long.MAX_VALUE);
    private LimitedTarget target;
    private BackupStore store;
    private BackupSettings settings;
    private ContinuousBackup backup;

    /** What the end of a timeline shows to the member. */
    enum End {
        /** The member has the same row in that revision. */
        SAME_ROW,
        /** The member has passed that revision, and the file names no row. */
        NO_ROW,
        /** The member has another row in that revision. */
        OTHER_ROW,
        /** The member has not reached that entry. */
        AHEAD
    }

    @BeforeEach
    void openTarget() throws IOException {
        target = new LimitedTarget(folder.resolve("target"));
        store = new BackupStore(() -> target, Optional.empty());
        settings = new BackupSettings(target.url(), Optional.empty(), Duration.ofHours(1), Duration.ofHours(1), Duration.ZERO, folder.resolve("member"));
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
        backup = new ContinuousBackup(settings, new MemberState(new ModelFeed(cluster, APPLIED), new ImmediateProposals(), keys, freeBytes::get),
                () -> List.of(target));
        backup.start();
    }

    private Timeline addTimeline(BackupFile start) throws IOException {
        Timeline timeline = store.open(store.nextName(ModelFeed.NODE.clusterId(), store.timelines()));
        new FileUpload(timeline).marker(start, "the timeline began");
        store.announce(timeline.name());
        return timeline;
    }

    private Timeline addTimeline(long index, End end) throws IOException {
        long last = end == End.AHEAD ? APPLIED + 10 : index;
        int row = KeyRows.anchor(CLUSTER.view(last), CLUSTER.revision(last));
        int anchor = switch (end) {
            case SAME_ROW, AHEAD -> row;
            case NO_ROW -> 0;
            case OTHER_ROW -> row + 2;
        };
        var state = new BackupFile.State(new Position(last, ModelCluster.TERM, CLUSTER.revision(last), anchor), ModelCluster.millis(last));
        return addTimeline(BackupFile.draft(BackupFile.Kind.START, last, state, ModelCluster.MEMBER_ID));
    }

    private List<Long> bases(Timeline timeline) throws IOException {
        return Catalog.of(timeline).bases().stream().map(BackupFile::index).toList();
    }

    /** A cluster that was restored from the end of the first timeline still has its last row, but must not add its own changes to it. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            # end of timeline 2, the member has used it, chosen timeline
            SAME_ROW,  false, 2
            NO_ROW,    true,  2
            NO_ROW,    false, 3
            OTHER_ROW, true,  3
            AHEAD,     true,  3
            OTHER_ROW, false, 1
            AHEAD,     false, 1
            """)
    void memberNeverReturnsToATimelineThatItHasLeft(End end, boolean wasUsed, int chosen) throws IOException {
        addTimeline(10, End.SAME_ROW);
        Timeline second = addTimeline(20, end);
        if (wasUsed) {
            Files.writeString(settings.createFolder().resolve("timeline"), second.name() + "\n" + target.url().toASCIIString() + "\n");
        }
        startBackup(CLUSTER);
        String joined = Await.value("a timeline", () -> backup.status().timeline(), Optional::isPresent).orElseThrow();
        assertEquals(chosen, Timeline.Name.parse(joined).orElseThrow().number());
        Await.until("a base", () -> !bases(store.open(Timeline.Name.parse(joined).orElseThrow())).isEmpty());
    }

    /** All its files are years old, so the first base has expired, and a new one is due. */
    private Timeline addTimelineWithTwoBases() throws IOException {
        BackupFile head = CLUSTER.draft(BackupFile.Kind.START, 0, 0);
        Timeline timeline = addTimeline(head);
        for (long index = APPLIED - 2; index <= APPLIED; index++) {
            head = new FileUpload(timeline).changes(CLUSTER.draft(BackupFile.Kind.CHANGES, head.index(), index), head, CLUSTER.entries(head.index(), index), 0);
            if (index < APPLIED) {
                new FileUpload(timeline).base(CLUSTER.draft(BackupFile.Kind.BASE, index, index), CLUSTER.view(index), _ -> { });
            }
        }
        return timeline;
    }

    @Test
    void fullTargetGetsABaseInThePlaceOfExpiredFiles() throws IOException {
        Timeline timeline = addTimelineWithTwoBases();
        target.fill();
        startBackup(CLUSTER);
        assertEquals(List.of(APPLIED - 1L, (long) APPLIED), Await.value("a new base", () -> bases(timeline), all -> all.contains((long) APPLIED)));
    }

    @Test
    void targetThatRefusesDeletionsStillGetsBases() throws IOException {
        Timeline timeline = addTimelineWithTwoBases();
        target.refuseDeletions();
        startBackup(CLUSTER);
        Await.value("a new base", () -> bases(timeline), all -> all.contains((long) APPLIED));
        Await.value("the problem", () -> backup.status().problems(), problems -> problems.toString().contains("Access denied"));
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
