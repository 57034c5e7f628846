package io.tenon.backup.rules;

import io.tenon.backup.archive.BackupFile;
import io.tenon.backup.archive.Catalog.Run;
import io.tenon.backup.archive.Inventory;
import io.tenon.backup.archive.Timeline;
import io.tenon.backup.rules.Head.Sight;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * The rules of {@link Lane#CHANGES}. There is no lock among members: each one uploads what the target still lacks after a delay, and the member that has
 * written last has the shorter delay (ADR 51).
 *
 * <pre>
 * phase      event                                                                  leads to
 * Examining  the timelines have been examined                                       Choosing
 * Choosing   the member has continued or begun a timeline                           Following
 * Choosing   any other outcome, such as another process's claim, or a failure       Examining
 * Following  a listing shows files of another history                               Leaving
 * Following  a listed file has an index that this cluster had not committed         Leaving
 * Following  a listing shows missing files, or forbids plain text                   Examining
 * Following  a peer has a key, and this member uploads plain text                   Examining
 * Following  an attempt to free space has ended, or rejoin() is called              Examining
 * Leaving    the files are withdrawn, or that still fails after WITHDRAWAL_TIMEOUT  Examining, which remembers the timeline that was left
 * </pre>
 *
 * <p>Other outcomes keep the phase, and each failure causes a pause. {@link #next} is not a query: it can enter {@code Leaving}, and it removes changes from
 * the inventory before it returns {@code MakeRoom}.
 */
final class Uploads {
    /** With the default delay, this leaves time for a listing and an upload within 5 s. */
    private static final Duration STANDBY_EXTRA_DELAY = Duration.ofMillis(1_500);
    private static final Duration MIN_LOOK_INTERVAL = Duration.ofMillis(500);
    /** Short, because the lag must fall soon after the target is back. */
    private static final Duration MAX_PAUSE = Duration.ofSeconds(2);
    private static final Duration MAX_REFUSAL_PAUSE = Duration.ofSeconds(20);
    private static final Duration MIN_REMOVAL_INTERVAL = Duration.ofSeconds(20);
    private static final Duration PEERS_TIMEOUT = Duration.ofSeconds(3);
    /** Members that start together answer within this time. */
    private static final Duration KEYS_TIMEOUT = Duration.ofSeconds(10);
    /** A target that refuses deletions must not keep the member from its new timeline. */
    private static final Duration WITHDRAWAL_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration CLAIM_INTERVAL = Duration.ofMillis(300);
    /** After this time the process with the other claim has probably ended, and the member takes the next name. A first upload can take many seconds. */
    private static final Duration CLAIM_TIMEOUT = Duration.ofSeconds(12);

    private final Facts facts;
    private final Retry retry = new Retry();
    /** An upload or a listing changes a head only if the member still follows the head for which it was issued. */
    private Phase phase = new Phase.Examining(Optional.empty());
    /** True from {@link #onOrigin} until {@code CatchUp} has succeeded. The times of entries are unknown meanwhile. */
    private boolean needsCatchUp;
    /** The revisions up to this one were committed at unknown times. It only grows. */
    private long lateRevision;
    /** Never reset. Once it is set, the only actions are uploads of waiting changes, and the listings that they need. */
    private boolean isStopping;
    /** When the last listing of a followed timeline ended; empty before the first. */
    private Optional<Moment> looked = Optional.empty();
    /** When changes were last removed for space, or that failed. The next attempt waits for {@link #MIN_REMOVAL_INTERVAL}. */
    private Optional<Moment> removed = Optional.empty();
    /** The changes up to this index may have been removed for space; -1 before the first attempt. */
    private long removedIndex = -1;
    /** The last timeline that was found missing. It is never cleared. */
    private Optional<Loss> loss = Optional.empty();
    /** Present from a contested claim until the member follows a timeline. */
    private Optional<Contest> contest = Optional.empty();

    /** The member has found the claim of another process for a timeline, at these times. */
    private record Contest(Timeline.Name timeline, Moment first, Moment last) {
    }

    /** The member has found its timeline missing from the target. */
    record Loss(Timeline.Name timeline, Moment time) {
    }

    private sealed interface Phase {

        /** @param left see {@link TimelineChoice} */
        record Examining(Optional<Timeline.Name> left) implements Phase {
        }

        /** The timelines were examined at this time. */
        record Choosing(TimelineChoice choice, Moment since) implements Phase {
        }

        /** The member is on a timeline. */
        record Following(Head head) implements Phase {
        }

        /** Another cluster continues the timeline beside these files of the member. */
        record Leaving(Timeline.Name timeline, List<BackupFile> files, Moment since) implements Phase {
        }
    }

    Uploads(Facts facts) {
        this.facts = facts;
    }

    /** Empty while the member looks for its timeline. */
    Optional<Head> head() {
        return phase instanceof Phase.Following(Head head) ? Optional.of(head) : Optional.empty();
    }

    Retry retry() {
        return retry;
    }

    Optional<Loss> loss() {
        return loss;
    }

    void onOrigin() {
        needsCatchUp = true;
    }

    void lateUntil(long revision) {
        lateRevision = Math.max(lateRevision, revision);
    }

    void stop() {
        isStopping = true;
        retry.endPause();
    }

    /** The timeline may be lost or outdated, so the member looks for it again. */
    void rejoin() {
        if (phase instanceof Phase.Following) {
            phase = new Phase.Examining(Optional.empty());
        }
    }

    /** The keys of the members have changed, which may forbid uploads or end a refusal. */
    void onKeys(MemberKeys keys) {
        retry.endPause();
        if (keys.hasPeerWithKey() && head().filter(this::isGuarded).isPresent()) {
            rejoin();
        }
    }

    /** A peer may still report a head that this member has removed ({@code removed-head-reported.txt}). */
    boolean mayHaveRemoved(BackupFile file) {
        return file.index() <= removedIndex;
    }

    /** Whether a list of timelines forbids further uploads in plain text. */
    boolean isPlainForbidden(Head head, List<Timeline.Name> timelines) {
        return isGuarded(head) && timelines.stream().anyMatch(name -> name.clusterId() == head.timeline().clusterId() && !name.keyId().isEmpty());
    }

    private boolean isGuarded(Head head) {
        return head.timeline().keyId().isEmpty() && !facts.settings().allowsPlain();
    }

    /**
     * @param wantedIndex a base or a verification waits for the changes up to it
     * @param isExpired   whether retention no longer needs a range
     */
    Optional<Action.OfChanges> next(OptionalLong wantedIndex, Predicate<Run> isExpired) {
        if (retry.isPausing(facts.now())) {
            return Optional.empty();
        }
        if (isStopping) {
            return head().filter(_ -> facts.waitingTime().isPresent()).filter(head -> !(head.sight() instanceof Sight.Behind))
                    .map(head -> uploadOrLook(head, Timeline.Space.USUAL));
        }
        if (needsCatchUp) {
            return Optional.of(new Action.CatchUp());
        }
        return switch (phase) {
            case Phase.Examining _ -> contest.filter(met -> !facts.now().hasPassed(CLAIM_INTERVAL, met.last)).isPresent() ? Optional.empty()
                    : Optional.of(new Action.Examine());
            case Phase.Choosing(TimelineChoice choice, Moment since) -> choose(choice, since);
            case Phase.Leaving leaving -> Optional.of(new Action.Withdraw(leaving.timeline, leaving.files));
            case Phase.Following(Head head) -> makeRoom(head, isExpired).or(() -> follow(head, wantedIndex));
        };
    }

    private Optional<Action.OfChanges> choose(TimelineChoice choice, Moment since) {
        Predicate<Timeline.Name> isUsedByPeer = name -> facts.peers().use(name, facts.now());
        Optional<MemberKeys> keys = facts.restrictions().keys();
        if (keys.isEmpty() || choice.dependsOnKeys(keys.get()) && !facts.now().hasPassed(KEYS_TIMEOUT, since)
                || choice.dependsOnPeers(isUsedByPeer) && !facts.now().hasPassed(PEERS_TIMEOUT, since)) {
            return Optional.empty();
        }
        Action.OfChanges action = choice.choose(isUsedByPeer, keys.get());
        return Optional.of(action instanceof Action.Begin(Timeline.Name name) ? new Action.Begin(withoutStaleClaim(name)) : action);
    }

    private Timeline.Name withoutStaleClaim(Timeline.Name next) {
        int number = contest.map(met -> met.timeline.number() + (met.last.hasPassed(CLAIM_TIMEOUT, met.first) ? 1 : 0)).orElse(0);
        return new Timeline.Name(next.clusterId(), Math.max(next.number(), number), next.keyId());
    }

    private Optional<Action.OfChanges> follow(Head head, OptionalLong wantedIndex) {
        if (head.sight() instanceof Sight.Behind(long index, Moment time, List<BackupFile> beside) && facts.backlog().applied().index() < index) {
            // The cluster had not committed that index after the listing, so the file is another cluster's.
            if (facts.wasCurrentAfter(time)) {
                phase = new Phase.Leaving(head.timeline(), beside, facts.now());
            }
            return Optional.empty();
        }
        boolean isWanted = wantedIndex.isPresent() && wantedIndex.getAsLong() > head.file().index();
        if (head.isCheckDue(facts.now()) || wantedIndex.isPresent() && !isWanted && !head.isCheckedUpTo(wantedIndex.getAsLong())) {
            return Optional.of(look(head));
        }
        if (isWanted && facts.waitingTime().isPresent()) {
            return Optional.of(uploadOrLook(head, facts.shortage().baseSpace()));
        }
        if (head.sight() instanceof Sight.Hole || isOwnTurn(head)) {
            return Optional.of(uploadOrLook(head, Timeline.Space.USUAL));
        }
        // Without reports, a standby looks early, so that it can release its buffer.
        boolean isUrgent = facts.backlog().isUrgent() && facts.waitingTime().isPresent() && !facts.peers().haveWorkingUploader(head, facts.now());
        if ((isUrgent || head.sight() instanceof Sight.Incomplete) && looked.filter(time -> !facts.now().hasPassed(MIN_LOOK_INTERVAL, time)).isEmpty()) {
            return Optional.of(look(head));
        }
        if (facts.waitingTime().isEmpty() && !head.hasUnchecked()) {
            // Another member has uploaded what this one could not.
            retry.onSuccess();
        }
        return Optional.empty();
    }

    private Duration delay(Head head) {
        return head.isOwn() ? facts.settings().delay() : facts.settings().delay().plus(STANDBY_EXTRA_DELAY);
    }

    private boolean isOwnTurn(Head head) {
        return facts.waitingTime().filter(time -> time.compareTo(delay(head)) >= 0
                || head.isOwn() && (facts.backlog().isUrgent() || facts.backlog().sizeBytes() >= facts.settings().fileBytes())).isPresent();
    }

    /** Empty if no changes wait for their delay. */
    Optional<Duration> remainingDelay() {
        return head().flatMap(head -> facts.waitingTime().map(delay(head)::minus)).filter(Duration::isPositive);
    }

    private Action.OfChanges uploadOrLook(Head head, Timeline.Space space) {
        return head.mayUpload(facts.now()) ? new Action.Upload(head.timeline(), head.file(), lateRevision, space) : look(head);
    }

    /** A standby without a key takes over when the uploader has moved to an encrypted timeline, so it lists the timelines, too. */
    private Action.OfChanges look(Head head) {
        return head.look(isGuarded(head) && !head.isOwn());
    }

    /** Nothing is given up for space before it has expired. */
    private Optional<Action.OfChanges> makeRoom(Head head, Predicate<Run> isExpired) {
        int refusedBytes;
        switch (facts.shortage()) {
            case Shortage.Full full -> refusedBytes = full.refusedBytes();
            case Shortage.ReserveFull full -> refusedBytes = full.refusedBytes();
            case Shortage.None _, Shortage.AwaitingBase _, Shortage.Stuck _ -> {
                return Optional.empty();
            }
        }
        if (removed.filter(time -> !facts.now().hasPassed(MIN_REMOVAL_INTERVAL, time)).isPresent()) {
            return Optional.empty();
        }
        List<Run> ranges = head.inventory().map(Inventory::recoverableRuns).orElse(List.of());
        if (ranges.isEmpty() || !isExpired.test(ranges.getLast()) || !facts.peers().leaveUpkeepToThisMember(head, facts.now())) {
            return Optional.empty();
        }
        // Older bases and their changes go first.
        Inventory inventory = head.inventory().orElseThrow();
        BackupFile base = inventory.bases().getLast();
        if (inventory.oldest().size() > 1 && inventory.oldest().getLast().index() <= base.index()) {
            return Optional.empty();
        }
        if (!head.mayUpload(facts.now())) {
            return Optional.of(look(head)).filter(_ -> !(head.sight() instanceof Sight.Behind));
        }
        head.changeInventory(known -> known.withoutChangesAfter(base));
        removedIndex = head.file().index();
        return Optional.of(new Action.MakeRoom(head.timeline(), base, head.file(), refusedBytes, facts.shortage() instanceof Shortage.Full));
    }

    /** @param issuedFor the head when the action began */
    void onOutcome(Action.OfChanges action, Optional<Head> issuedFor, Outcome outcome) {
        Optional<Head> head = issuedFor.filter(before -> head().equals(Optional.of(before)));
        if (outcome instanceof Outcome.Failed failed) {
            onFailure(action, head, failed);
            return;
        }
        switch (action) {
            case Action.CatchUp _ -> {
                needsCatchUp = false;
                lateUntil(facts.backlog().applied().revision());
            }
            case Action.Examine _ -> onExamined((Outcome.Examined) outcome);
            case Action.Continue _, Action.Begin _ -> onChosen(action, outcome);
            case Action.Look look -> head.ifPresent(same -> onLooked(same, look, (Outcome.Looked) outcome));
            case Action.Upload upload -> {
                BackupFile file = ((Outcome.Uploaded) outcome).file();
                head.ifPresent(same -> same.onUploaded(upload.head(), file, facts.now()));
                facts.setShortage(facts.shortage().afterUpload(file));
                retry.onSuccess();
            }
            case Action.Withdraw withdraw -> phase = new Phase.Examining(Optional.of(withdraw.timeline()));
            case Action.MakeRoom room -> {
                removed = outcome == Outcome.RoomMade.REMOVED ? Optional.of(facts.now()) : removed;
                facts.setShortage(outcome == Outcome.RoomMade.NONE ? new Shortage.Stuck(room.head().index()) : new Shortage.AwaitingBase());
                rejoin();
            }
            case Action.Refuse refuse -> throw new IllegalStateException("the refusal has succeeded: " + refuse.reason());
        }
    }

    private void onFailure(Action.OfChanges action, Optional<Head> head, Outcome.Failed failed) {
        retry.onFailure(failed, facts.now(), action instanceof Action.Refuse ? MAX_REFUSAL_PAUSE : MAX_PAUSE);
        head.ifPresent(Head::onFailure);
        if (action instanceof Action.Upload upload) {
            failed.refusedBytes().ifPresent(bytes -> facts.setShortage(facts.shortage().afterRefusal(bytes, upload.space())));
        }
        if (phase instanceof Phase.Choosing choosing) {
            phase = new Phase.Examining(choosing.choice.left());
        } else if (phase instanceof Phase.Leaving leaving && facts.now().hasPassed(WITHDRAWAL_TIMEOUT, leaving.since)) {
            phase = new Phase.Examining(Optional.of(leaving.timeline));
        } else if (action instanceof Action.MakeRoom) {
            removed = Optional.of(facts.now());
            rejoin();
        }
    }

    private void onExamined(Outcome.Examined found) {
        if (phase instanceof Phase.Examining(Optional<Timeline.Name> left)) {
            phase = new Phase.Choosing(new TimelineChoice(facts.settings(), facts.backlog().node().clusterId(), found, left), facts.now());
        }
    }

    private void onChosen(Action.OfChanges action, Outcome outcome) {
        TimelineChoice choice = ((Phase.Choosing) phase).choice;
        if (outcome instanceof Outcome.Contested(Timeline.Name name)) {
            contest = Optional.of(new Contest(name, contest.filter(met -> met.timeline.equals(name)).map(Contest::first).orElse(facts.now()), facts.now()));
        }
        if (!(outcome instanceof Outcome.Joined joined)) {
            phase = new Phase.Examining(choice.left());
            return;
        }
        Head head = new Head(joined, facts.self(), facts.settings().delay(), facts.now());
        if (action instanceof Action.Begin) {
            head.onBegun();
            facts.setShortage(new Shortage.None());
        }
        contest = Optional.empty();
        choice.lost().ifPresent(name -> loss = Optional.of(new Loss(name, facts.now())));
        phase = new Phase.Following(head);
        retry.onSuccess();
        // They may have changed during the action.
        facts.restrictions().keys().ifPresent(this::onKeys);
    }

    private void onLooked(Head head, Action.Look asked, Outcome.Looked found) {
        looked = Optional.of(facts.now());
        if (isPlainForbidden(head, found.timelines())) {
            rejoin();
            return;
        }
        BackupFile before = head.file();
        switch (head.onLooked(asked, found, facts.backlog(), facts.now())) {
            case OTHER_HISTORY -> phase = new Phase.Leaving(head.timeline(), head.filesBeside(found), facts.now());
            case MISSING_FILES -> rejoin();
            case OWN_HISTORY -> {
                if (!head.file().equals(before)) {
                    facts.setShortage(facts.shortage().afterUpload(head.file()));
                    retry.onSuccess();
                }
            }
        }
    }
}
