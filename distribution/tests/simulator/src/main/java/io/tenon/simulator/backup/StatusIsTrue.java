package io.tenon.simulator.backup;

import static io.tenon.simulator.backup.BackupWorld.SECOND;

import io.tenon.api.backup.BackupStatus;
import io.tenon.backup.archive.RecoveryPoint;
import io.tenon.simulator.check.Violation;
import io.tenon.simulator.world.RandomStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Every point that the status of a member calls recoverable recovers to the true state of that member's history, and every other point is a named gap, is
 * younger than the lag, or lies before the first range. Source: ADR 51.
 *
 * <p>A status cannot show what its member cannot know yet. There are two such cases, and in both the recovery must still refuse the point:
 * <ul>
 * <li>Damage is unknown to a process until it has completed a verification of all objects that began after the damage.
 * <li>A removal by another process is unknown for {@link #NOTICE_NANOS}. If a fault may have kept the news from the member, it is unknown until its next
 * listing.
 * </ul>
 */
final class StatusIsTrue {
    private static final String NAME = "StatusIsTrue";
    private static final long NOTICE_NANOS = 5 * SECOND;
    /** A member needs some time to get an entry, and to notice it. */
    private static final long LAG_TOLERANCE_NANOS = SECOND;

    private final BackupSite site;
    private final BackupWorld world;
    private final RecoveriesAreTrue recoveries;
    private final RandomStream random;

    StatusIsTrue(BackupSite site, RecoveriesAreTrue recoveries, RandomStream random) {
        this.site = site;
        this.recoveries = recoveries;
        this.random = random;
        world = site.world();
    }

    /** Compares all revisions of the status with the objects in the target, and recovers one of them. */
    void check(BackupProcess process) {
        BackupStatus.Continuous status = process.status();
        world.note(status.ranges().size(), () -> process.name() + " reports " + status);
        status.activity().ifPresent(_ -> world.count("status: with an activity"));
        status.gaps().forEach(gap -> world.count(gap.until().isPresent() ? "status: closed gap" : "status: open gap"));
        world.count(status.ranges().isEmpty() ? "status: nothing is recoverable" : status.problems().isEmpty() ? "status: healthy" : "status: problem");
        if (status.ranges().isEmpty()) {
            return;
        }
        String timeline = status.timeline().orElseThrow(() -> violated(process, "has ranges without a timeline"));
        Coverage coverage = Coverage.of(site.target(), timeline);
        List<Long> claimed = status.ranges().stream().flatMap(range -> revisions(process, range)).toList();
        claimed.stream().filter(revision -> !coverage.has(revision)).forEach(revision -> requireExcuse(process, timeline, revision));
        requireNamedGaps(process, status);
        requireLagOrGap(process, status);
        long revision = random.happens(0.4) ? claimed.getLast() : random.of(claimed);
        recoveries.checkRevision(timeline, revision).ifPresent(snapshot -> requireOwn(process, snapshot));
        if (random.happens(0.25)) {
            checkTime(process, timeline, random.of(status.ranges()));
        }
    }

    private Stream<Long> revisions(BackupProcess process, BackupStatus.Range range) {
        long first = range.first().revision();
        long last = range.last().revision();
        if (first > last || last - first > process.history().lastIndex() + 1_000) {
            throw violated(process, "has the impossible range " + range);
        }
        return LongStream.rangeClosed(first, last).boxed();
    }

    private void requireOwn(BackupProcess process, BackupReader.Snapshot snapshot) {
        snapshot.differenceFrom(process.history()).ifPresent(difference -> {
            throw new Violation(RecoveriesAreTrue.MIXED, "%s calls revision %d recoverable, but that is the state of another cluster: %s"
                    .formatted(process.name(), snapshot.revision(), difference));
        });
    }

    private void requireExcuse(BackupProcess process, String timeline, long revision) {
        Optional<RetentionIsSafe.Removal> removal = site.retention().removalOf(timeline, revision);
        if (removal.isPresent() && mayNotKnow(process, removal.get())) {
            world.count("excused: revision that another member has just removed");
        } else if (Coverage.of(site.target(), timeline, name -> site.target().damaged().get(name).atNanos() >= process.verifiedNanos()).has(revision)) {
            world.count("excused: revision with damage that no verification has met");
        } else {
            throw violated(process, "calls revision %d recoverable, but the target lacks intact objects for it%s".formatted(revision,
                    removal.map(gone -> "; " + gone.by().name() + " removed it " + Duration.ofNanos(world.nowNanos() - gone.atNanos()) + " ago").orElse("")));
        }
    }

    private boolean mayNotKnow(BackupProcess process, RetentionIsSafe.Removal removal) {
        boolean mayBeUntold = world.disturbedUntilNanos() >= removal.atNanos() || !removal.by().history().equals(process.history());
        long calmNanos = world.nowNanos() - Math.max(removal.atNanos(), world.disturbedUntilNanos());
        return !removal.by().equals(process) && calmNanos < NOTICE_NANOS + (mayBeUntold ? process.flags().settings().tuning().listEvery().toNanos() : 0);
    }

    /** Only a base that is kept alone, before all others, has no gap behind it. */
    private void requireNamedGaps(BackupProcess process, BackupStatus.Continuous status) {
        boolean mayBeAlone = true;
        for (int at = 1; at < status.ranges().size(); at++) {
            BackupStatus.Range before = status.ranges().get(at - 1);
            long next = status.ranges().get(at).first().revision();
            mayBeAlone &= before.first().revision() == before.last().revision();
            boolean isNamed = status.gaps().stream().anyMatch(gap -> gap.after().revision() <= before.last().revision()
                    && gap.until().filter(until -> until.revision() >= next).isPresent());
            if (!isNamed && !mayBeAlone && next > before.last().revision() + 1) {
                throw violated(process, "names no gap between the revisions %d and %d".formatted(before.last().revision(), next));
            }
            world.count("check: revisions between two ranges");
        }
    }

    private void requireLagOrGap(BackupProcess process, BackupStatus.Continuous status) {
        long last = status.ranges().getLast().last().revision();
        if (last >= process.appliedRevision() || status.gaps().stream().anyMatch(gap -> gap.until().isEmpty() && gap.after().revision() <= last)) {
            return;
        }
        world.count("check: revisions after the last range");
        long waitedNanos = world.nowNanos() - process.appliedNanos(last + 1);
        if (status.lag().toNanos() + LAG_TOLERANCE_NANOS < waitedNanos) {
            throw violated(process, "names no gap and a lag of %s, but revision %d, which it applied %s ago, is in no range".formatted(status.lag(), last + 1,
                    Duration.ofNanos(waitedNanos)));
        }
    }

    /** A time means nothing after a clock was wrong. Otherwise its state is never one that came later. */
    private void checkTime(BackupProcess process, String timeline, BackupStatus.Range range) {
        boolean hasUnknownDamage = Coverage.within(site.target().damaged(), timeline).stream().anyMatch(object -> object.atNanos() >= process.verifiedNanos());
        if (world.counted(BackupFaults.WRONG_CLOCK) > 0 || hasUnknownDamage
                || site.retention().deletions().stream().anyMatch(deletion -> mayNotKnow(process, deletion))) {
            return;
        }
        long millis = random.between(range.first().time().toEpochMilli(), range.last().time().toEpochMilli() + 1);
        world.count("check: recovery by time");
        switch (site.reader().recover(timeline, new RecoveryPoint.Time(Instant.ofEpochMilli(millis)))) {
            case BackupReader.Refused refused -> throw violated(process, "calls %s recoverable, but: %s".formatted(Instant.ofEpochMilli(millis), refused));
            case BackupReader.Snapshot snapshot -> {
                requireOwn(process, snapshot);
                if (snapshot.revision() > process.history().revisionAt(BackupWorld.nanosOf(millis + 1))) {
                    throw violated(process, "gives revision %d for %s, when that did not exist".formatted(snapshot.revision(), Instant.ofEpochMilli(millis)));
                }
            }
        }
    }

    private static Violation violated(BackupProcess process, String fault) {
        return new Violation(NAME, "the status of " + process.name() + " " + fault + ": " + process.status());
    }
}
