package io.tenon.backup.rules;

import io.tenon.api.backup.BackupStatus;
import io.tenon.api.backup.ChangeFeed.Backlog;
import io.tenon.api.status.Problem;
import io.tenon.api.status.Problem.Kind;
import io.tenon.backup.archive.BackupFile;
import io.tenon.backup.archive.Inventory;
import io.tenon.backup.archive.Recovery;
import io.tenon.backup.archive.Timeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides all that one member does for the continuous backup. Its driver calls {@link #observe} before any other method, asks for the {@link #next} action of
 * each lane, runs it, and passes the outcome to {@link #onOutcome}. The driver guards it with a lock.
 */
public final class BackupMachine {
    private static final Duration IDLE_INTERVAL = Duration.ofMillis(500);
    /** While changes wait, the buffer may become urgent; while a base waits, its view keeps space in use. */
    private static final Duration BUSY_INTERVAL = Duration.ofMillis(200);
    private static final Duration LOSS_REPORT_TIME = Duration.ofDays(1);

    private final Facts facts;
    private final Uploads uploads;
    private final Upkeep upkeep;
    private final Map<Lane, Running> running = new EnumMap<>(Lane.class);
    private final Peers unproven = new Peers();
    /** The newest timeline of a peer for which the member has looked for its own again. */
    private Optional<Timeline.Name> examinedFor = Optional.empty();

    /** @param head when the action began */
    private record Running(Action action, Optional<Head> head) {
    }

    /** @param start since then the member may have changes that the target lacks */
    public BackupMachine(BackupSettings settings, Moment start, Backlog backlog) {
        facts = new Facts(settings, start, backlog);
        uploads = new Uploads(facts);
        upkeep = new Upkeep(facts, uploads);
    }

    /** @param backlog read after the feed has released the entries up to the {@link #head} */
    public void observe(Moment now, Backlog backlog) {
        facts.observe(now, backlog, uploads.head());
    }

    /** The member joins no timeline before the first call with keys. */
    public void restrict(Restrictions next) {
        next.keys().filter(_ -> !next.keys().equals(facts.restrictions().keys())).ifPresent(uploads::onKeys);
        facts.restrict(next);
    }

    /** Empty if nothing is due, or an action of the lane still runs. */
    public Optional<Action> next(Lane lane) {
        if (running.containsKey(lane)) {
            return Optional.empty();
        }
        if (!(running.containsKey(Lane.CHANGES) && running.get(Lane.CHANGES).action instanceof Action.MakeRoom)) {
            upkeep.trackAges();
        } else if (lane == Lane.UPKEEP) {
            return Optional.empty();
        }
        boolean hadFailed = uploads.retry().problem().isPresent();
        Optional<? extends Action> action = switch (lane) {
            case CHANGES -> uploads.next(upkeep.wantedIndex(), range -> !running.containsKey(Lane.UPKEEP)
                    && upkeep.knowledge().filter(known -> known.hasExpired(range)).isPresent());
            case UPKEEP -> upkeep.next();
        };
        if (hadFailed && uploads.retry().problem().isEmpty()) {
            // Another member has uploaded the changes, so the target works again.
            upkeep.endPauses();
        }
        action.ifPresent(next -> running.put(lane, new Running(next, uploads.head())));
        return action.map(Action.class::cast);
    }

    /** How long a lane without an action may wait before it asks again. */
    public Duration idleTime(Lane lane) {
        if (upkeep.wantedIndex().isPresent()) {
            return BUSY_INTERVAL;
        }
        return lane == Lane.UPKEEP ? IDLE_INTERVAL : uploads.remainingDelay().map(time -> Collections.min(List.of(time, BUSY_INTERVAL))).orElse(IDLE_INTERVAL);
    }

    /** The action of a lane has ended. */
    public void onOutcome(Lane lane, Outcome outcome) {
        Running ended = running.remove(lane);
        switch (ended.action) {
            case Action.OfUpkeep action -> upkeep.onOutcome(action, outcome);
            case Action.OfChanges action -> {
                boolean hadFailed = uploads.retry().problem().isPresent();
                Shortage before = facts.shortage();
                uploads.onOutcome(action, ended.head, outcome);
                boolean hasRecovered = hadFailed && uploads.retry().problem().isEmpty();
                boolean hasBecomeFull = before instanceof Shortage.None && !(facts.shortage() instanceof Shortage.None);
                if (hasRecovered || hasBecomeFull || outcome instanceof Outcome.Uploaded(BackupFile file) && file.kind() == BackupFile.Kind.GAP) {
                    upkeep.endPauses();
                }
            }
        }
    }

    /** The member's state was read from a store, at its start or from a snapshot. */
    public void onOrigin() {
        uploads.onOrigin();
    }

    /** The member has applied all that was committed before this time. */
    public void onCurrent(Moment asked) {
        facts.onCurrent(asked);
    }

    /** Revisions up to this one were applied at an unknown time after their commit. */
    public void lateUntil(long revision) {
        uploads.lateUntil(revision);
    }

    /** @param report of a member that is known to have the same log */
    public void onReport(PeerReport report) {
        facts.noteFormerKeep(report);
        Optional<PeerReport> before = facts.peers().add(report, facts.now());
        Optional<Head> head = uploads.head();
        if (head.isEmpty()) {
            return;
        }
        if (!report.timeline().equals(head.get().timeline())) {
            onOtherTimeline(head.get(), report.timeline());
            return;
        }
        BackupFile last = head.get().file();
        if (!uploads.mayHaveRemoved(report.head())) {
            head.get().onReport(report);
        }
        if (!head.get().file().equals(last)) {
            facts.setShortage(facts.shortage().afterUpload(head.get().file()));
        }
        facts.ages().merge(report.ages(), facts.now());
        if (before.filter(old -> old.edition() == report.edition()).isEmpty()) {
            upkeep.knowledge().ifPresent(known -> known.onNews(report));
        }
    }

    /** The logs could not be compared, as after a snapshot in an idle cluster. A change of the report only causes a listing, or delays removals. */
    public void onUnprovenReport(PeerReport report) {
        facts.noteFormerKeep(report);
        if (timeline().equals(Optional.of(report.timeline())) && unproven.add(report, facts.now()).filter(old -> old.edition() == report.edition()).isEmpty()) {
            upkeep.knowledge().ifPresent(known -> known.onNews(report));
        }
    }

    /** The members of a cluster gather on its newest timeline. */
    private void onOtherTimeline(Head head, Timeline.Name other) {
        boolean isNewer = other.keyId().equals(head.timeline().keyId()) && other.number() > head.timeline().number();
        if ((isNewer || uploads.isPlainForbidden(head, List.of(other))) && examinedFor.filter(last -> last.number() >= other.number()).isEmpty()) {
            examinedFor = Optional.of(other);
            uploads.rejoin();
        }
    }

    /** For the other members; empty while this one looks for its timeline. */
    public Optional<PeerReport> report() {
        return uploads.head().map(head -> new PeerReport(facts.self(), head.timeline(), head.file(), head.runFromIndex(),
                !uploads.retry().hasFailedOtherThanFull() && upkeep.isWorking(), head.inventory().map(Knowledge::edition).orElse(0),
                head.inventory().map(known -> known.gaps().size()).orElse(0),
                facts.ages().text(facts.now()) + facts.restrictions().formerKeep().map(PeerReport::formerKeepLine).orElse("")));
    }

    /** An operator asks for a base. */
    public void requestBase() {
        upkeep.request(Upkeep.Task.SAVE);
    }

    /** An operator asks for a verification of all objects. */
    public void requestVerification() {
        upkeep.request(Upkeep.Task.VERIFY);
    }

    /** From now on the waiting changes are uploaded without a delay, and {@link Lane#CHANGES} does nothing else. */
    public void stop() {
        uploads.stop();
    }

    /** Empty while the member looks for its timeline. */
    public Optional<Timeline.Name> timeline() {
        return uploads.head().map(Head::timeline);
    }

    /** The target has all changes up to this file, apart from gaps. */
    public Optional<BackupFile> head() {
        return uploads.head().map(Head::file);
    }

    /** Empty until the timeline was listed. */
    public Optional<Inventory> inventory() {
        return uploads.head().flatMap(Head::inventory);
    }

    /** The age of the oldest change that is not known to be in the target. */
    public Duration lag() {
        return Stream.concat(facts.waitingTime().stream(), facts.cutOffTime().stream()).max(Duration::compareTo).orElse(Duration.ZERO);
    }

    /** Whether a failure in a lane has not been followed by a success yet. */
    public boolean hasProblem(Lane lane) {
        return lane == Lane.CHANGES ? uploads.retry().problem().isPresent() : !upkeep.problems().isEmpty();
    }

    /** Why the last attempt to upload changes has failed. */
    public Optional<String> uploadProblem() {
        return failedUpload().map(Problem::text);
    }

    private Optional<Problem> failedUpload() {
        return uploads.retry().problem().map(reason -> facts.settings().uploadProblem(reason + advice()));
    }

    private String advice() {
        String advice = ". Give the target more space, remove old timelines, or lower --tenon-backup-keep";
        return switch (facts.shortage()) {
            case Shortage.None _ -> "";
            case Shortage.Full _ -> advice + "; otherwise the backup continues when that time has passed";
            case Shortage.AwaitingBase _, Shortage.ReserveFull _ -> advice + "; it must hold at least two bases";
            case Shortage.Stuck _ -> ". Removing objects has freed no space: give the target more space, or let the bucket expire its noncurrent versions";
        };
    }

    /** For a day after the member has found its timeline missing. */
    public Optional<String> recentLoss() {
        return uploads.loss().filter(loss -> !facts.now().hasPassed(LOSS_REPORT_TIME, loss.time())).map(loss -> "the timeline " + loss.timeline()
                + " was missing from the target at " + Recovery.text(loss.time().wall()) + ": it was removed, or a share is not mounted");
    }

    /** All that needs the operator. */
    public List<Problem> problems() {
        String target = facts.settings().url().toString();
        List<Problem> problems = new ArrayList<>(failedUpload().stream().toList());
        facts.restrictions().keys().filter(MemberKeys::differ).ifPresent(keys -> problems.add(new Problem(Kind.BACKUP_KEYS, "keys", keys.difference())));
        upkeep.problems().stream().filter(reason -> !uploads.retry().problem().equals(Optional.of(reason))).reduce((one, other) -> one + "; " + other)
                .ifPresent(reasons -> problems.add(new Problem(Kind.BACKUP, "upkeep of " + target, "cannot maintain the backup: " + reasons)));
        facts.cutOffTime().ifPresent(time -> problems.add(new Problem(Kind.BACKUP, "leader", "this member has not reached the leader since "
                + Recovery.text(facts.now().minus(time).wall()) + ", so it cannot upload later changes")));
        recentLoss().ifPresent(text -> problems.add(new Problem(Kind.BACKUP, "timeline in " + target, text)));
        upkeep.verification().flatMap(BackupStatus.Verification::failure).ifPresent(_ -> problems.add(new Problem(Kind.BACKUP, "verification of " + target,
                "the last verification of the backup has failed; 'backup verify' names the damaged objects")));
        return problems;
    }

    /** @param activity the progress of the action that runs */
    public BackupStatus.Continuous status(Optional<String> activity) {
        Optional<Inventory> inventory = inventory();
        return new BackupStatus.Continuous(facts.settings().url().toString(), inventory.flatMap(_ -> timeline()).map(Timeline.Name::toString),
                head().map(BackupFile::member).orElse(0L), inventory.map(Inventory::ranges).orElse(List.of()), inventory.map(Inventory::gaps).orElse(List.of()),
                lag(), inventory.map(Inventory::sizeBytes).orElse(0L), upkeep.verification(), activity, problems().stream().map(Problem::text).toList());
    }
}
