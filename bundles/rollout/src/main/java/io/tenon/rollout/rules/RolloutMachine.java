package io.tenon.rollout.rules;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.MemberIds;
import io.tenon.rollout.record.ChangeRequest;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ClusterRecord;
import io.tenon.rollout.record.MemberCheck;
import io.tenon.rollout.record.MemberReport;
import io.tenon.rollout.record.PeerView;
import io.tenon.rollout.record.PeerView.Presence;
import io.tenon.rollout.record.Rollout;
import io.tenon.rollout.record.RolloutView;
import io.tenon.rollout.record.SavedState;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The part of one member in the cluster's rollouts (ADR 96). It keeps the {@link ReplicatedRecord}, holds the start until it knows that record
 * ({@link StartWait}), decides the next version while the member leads ({@link RolloutLeader}), tries changes ({@link MemberTrial}) and adopts the accepted
 * ones ({@link ChoiceAdoption}). Owned by one thread.
 *
 * <p>After each {@link #step}, the driver makes {@link #saved} durable. Only then does it publish {@link #report} and run the step's task.
 */
public final class RolloutMachine {
    public static final long CALL_TIMEOUT_MILLIS = 3_000;
    /** A member takes a change back if it hears no leader with rollouts for this long. */
    static final long LEADER_TIMEOUT_MILLIS = 60_000;
    /** How long a start waits to learn whether the newest record is committed, if some members store none. */
    static final long START_TIMEOUT_MILLIS = 10_000;
    private static final Answer NOT_ASKED = new Answer(0, Presence.ABSENT, "has not been asked yet", Optional.empty());

    private final long self;
    private final String name;
    private final ReplicatedRecord record;
    private final StartWait start;
    private final ChoiceAdoption adoption;
    private final Map<Long, Answer> answers = new HashMap<>();
    /** When each member last had this member's record. */
    private final Map<Long, Long> presentMillis = new HashMap<>();
    private final Map<String, MemberCheck> checks = new TreeMap<>();
    private LocalCondition member = new LocalCondition(0, 0, List.of(), false, Map.of(), Optional.of("it starts"), 0);
    private Optional<MemberTrial> trial;
    private Optional<MemberReport.Request> request = Optional.empty();
    /** The task that runs. */
    private Optional<MemberTask> task = Optional.empty();
    private boolean isTaskOfTrial;
    private long writtenMillis;
    private long leaderHeardMillis;
    private long firstStepMillis = Long.MAX_VALUE;
    private Optional<String> fatalError = Optional.empty();
    private long settledNumber;
    /** As in {@link #onCopies}, until the adoption has them. */
    private List<ChoiceSubject> copies = List.of();

    /**
     * The answer of a peer, or the lack of one.
     *
     * @param askedMillis when the question was sent. The report is not older
     * @param reason      as in {@link PeerView}
     */
    public record Answer(long askedMillis, Presence presence, String reason, Optional<MemberReport> report) {
    }

    /** @param term the member's term in Raft, as its log has it */
    public RolloutMachine(long self, String name, SavedState saved, long term) {
        this.self = self;
        this.name = name;
        record = new ReplicatedRecord(saved, term);
        start = new StartWait(self, record);
        trial = saved.trial().map(MemberTrial::new);
        adoption = new ChoiceAdoption(saved);
    }

    /**
     * Tells the subjects of the kernel's copies of the cluster's choices. The saved state may lack some, because it was lost, or because the release 0.4.0 has
     * run in between. No local command removes such a copy, so it ends here unless the cluster's record has it.
     */
    public void onCopies(List<ChoiceSubject> subjects) {
        copies = List.copyOf(subjects);
    }

    /** Answers of one peer arrive in the order of their questions. */
    public void onAnswer(long peer, Answer answer) {
        answers.put(peer, answer);
    }

    /** Publishes the request of this member's shell, or withdraws it. */
    public void request(Optional<MemberReport.Request> next) {
        request = next;
    }

    /** The operator has corrected the cause, so the next attempt at the choices that the member lacks is due at once. */
    public void adoptAgain() {
        adoption.retryNow();
    }

    /** The operator lets the member serve although it cannot adopt these choices. */
    public void serveWithout(Set<ChoiceSubject> subjects) {
        adoption.waive(subjects);
    }

    public void onResult(MemberTask.Result result, long nowMillis) {
        MemberTask ended = task.orElseThrow(() -> new IllegalStateException("no task runs, but one has ended with " + result));
        task = Optional.empty();
        if (isTaskOfTrial) {
            trial.orElseThrow().onResult(result, nowMillis);
        } else if (ended instanceof MemberTask.Keep keep) {
            adoption.onResult(keep, (MemberTask.Kept) result, nowMillis);
        } else {
            checks.put(((MemberTask.Check) ended).request(), ((MemberTask.Checked) result).check());
        }
    }

    /**
     * Makes all decisions that are due.
     *
     * @param nowMillis  of a monotonic clock; not negative
     * @param wallMillis since the epoch
     * @return a task to run; the next one comes only after {@link #onResult}
     */
    public Optional<MemberTask> step(LocalCondition condition, long nowMillis, long wallMillis) {
        member = condition;
        answers.keySet().removeIf(peer -> member.members().stream().noneMatch(known -> known.id() == peer));
        presentMillis.keySet().removeIf(peer -> member.members().stream().noneMatch(known -> known.id() == peer));
        firstStepMillis = Math.min(firstStepMillis, nowMillis);
        record.follow(member.term(), peerReports().toList());
        if (member.leader() == self && record.isCurrent(member.term())) {
            lead(nowMillis, wallMillis);
        }
        if (!start.isOver() && member.isCaughtUp()) {
            start.step(members(), member.leader(), peer -> answers.containsKey(peer) ? answers.get(peer).askedMillis : -1, nowMillis);
        }
        record.committed().filter(_ -> start.isOver()).ifPresent(known -> superviseTrial(known, nowMillis));
        fatalError = trial.flatMap(last -> last.superviseTask(nowMillis));
        // A start first asks whether the last trial was accepted. But the change itself may be what keeps the member from catching up.
        boolean revertsUninformed = nowMillis - firstStepMillis >= START_TIMEOUT_MILLIS && trial.filter(MemberTrial::hasToRevert).isPresent();
        if (task.isPresent() || !(start.isOver() || revertsUninformed)) {
            return Optional.empty();
        }
        task = nextTask(nowMillis);
        return task;
    }

    private Stream<MemberReport> peerReports() {
        return member.members().stream().map(this::answer).filter(answer -> answer.presence == Presence.PRESENT).flatMap(answer -> answer.report.stream());
    }

    /** A client can add a member with any URL. Only a party that the others accept as a peer can make it a started one. */
    private Answer answer(ClusterMember peer) {
        Answer answer = answers.getOrDefault(peer.id(), NOT_ASKED);
        return peer.started() || answer.presence != Presence.PRESENT ? answer : new Answer(answer.askedMillis, Presence.ABSENT, "has not started", Optional.empty());
    }

    private void lead(long nowMillis, long wallMillis) {
        if (!record.hasReadQuorum()) {
            record.readQuorum(members());
            if (!record.hasReadQuorum()) {
                return;
            }
            writtenMillis = nowMillis;
            presentMillis.clear();
        }
        if (record.isOfEarlierTerm()) {
            write(record.newest(), nowMillis);
        }
        List<PeerView> current = record.holders(members());
        current.forEach(peer -> presentMillis.merge(peer.id(), nowMillis, (last, now) -> peer.presence() == Presence.PRESENT ? now : last));
        if (record.commit(current)) {
            leaderHeardMillis = nowMillis;
            new RolloutLeader(new RolloutView(self, self, record.newest(), current), nowMillis - writtenMillis, peer -> nowMillis - presentMillis.get(peer))
                    .next(wallMillis).ifPresent(next -> write(next, nowMillis));
        }
    }

    private void write(ClusterRecord next, long nowMillis) {
        record.write(next);
        writtenMillis = nowMillis;
    }

    private void superviseTrial(ClusterRecord known, long nowMillis) {
        adoption.want(known.accepted(), name);
        if (known.exists()) {
            adoption.own(copies);
            copies = List.of();
        }
        adoption.onPeers(peerReports().map(report -> report.status().values()).toList());
        Answer leader = answers.get(member.leader());
        if (leader != null && leader.presence == Presence.PRESENT) {
            leaderHeardMillis = Math.max(leaderHeardMillis, leader.askedMillis);
        }
        trial.ifPresent(last -> {
            Optional<Rollout> running = known.running().filter(rollout -> rollout.id().equals(last.rollout()));
            if (known.ended(last.rollout()).filter(ended -> ended.failure().isEmpty()).isPresent()) {
                last.accept();
            } else if (running.filter(rollout -> rollout.steps().includes(self)).isEmpty()) {
                last.abort();
            } else if (nowMillis - leaderHeardMillis >= LEADER_TIMEOUT_MILLIS) {
                last.fail("it has heard no leader with rollouts for " + LEADER_TIMEOUT_MILLIS / 1000 + " s");
            }
            if (running.filter(rollout -> rollout.failure().isEmpty()).isEmpty()) {
                last.onFailureKnown();
            }
        });
        if (isTrialOver() && task.isEmpty() && adoption.isSettled()) {
            settledNumber = known.nextNumber() - (known.running().isPresent() ? 1 : 0);
            known.running().filter(rollout -> rollout.steps().current() == self && trial.filter(last -> last.isFor(rollout)).isEmpty()).ifPresent(rollout -> {
                trial = Optional.of(new MemberTrial(rollout, known.accepted().changeOf(name, rollout.request().edits())));
                adoption.forget(trial.get().subjects());
                leaderHeardMillis = nowMillis;
            });
        }
    }

    private boolean isTrialOver() {
        return trial.map(MemberTrial::hasEnded).orElse(true);
    }

    private Optional<MemberTask> nextTask(long nowMillis) {
        List<ChangeRequest> requests = Stream.concat(request.stream(), peerReports().flatMap(report -> report.request().stream()))
                .filter(asked -> asked.intent() == MemberReport.Intent.PLAN || asked.intent() == MemberReport.Intent.BEGIN)
                .map(MemberReport.Request::change).sorted(Comparator.comparing(ChangeRequest::id)).toList();
        checks.keySet().retainAll(requests.stream().map(ChangeRequest::id).toList());
        isTaskOfTrial = !isTrialOver();
        if (isTaskOfTrial && trial.orElseThrow().isAboutToTakeRisk() && !isSpare()) {
            trial.orElseThrow().awaitQuorum(nowMillis);
            return Optional.empty();
        } else if (isTaskOfTrial) {
            return trial.orElseThrow().nextTask(nowMillis, member);
        }
        return record.committed().flatMap(known -> adoption.nextTask(nowMillis).or(() -> requests.stream()
                .filter(asked -> asked.number() == known.nextNumber() && !checks.containsKey(asked.id()) && RolloutPlan.fits(asked, known)).findFirst()
                .map(asked -> new MemberTask.Check(asked.id(), known.accepted().changeOf(name, asked.edits())))));
    }

    private boolean isSpare() {
        List<PeerView> members = members();
        return members.stream().anyMatch(peer -> peer.id() == self && Quorums.canSpare(members, peer));
    }

    private List<PeerView> members() {
        return member.members().stream().map(this::view).sorted(Comparator.comparing(PeerView::name).thenComparingLong(PeerView::id)).toList();
    }

    private PeerView view(ClusterMember peer) {
        if (peer.id() == self) {
            return new PeerView(self, name, peer.learner(), Presence.PRESENT, "", Optional.of(report()));
        }
        Answer answer = answer(peer);
        return new PeerView(peer.id(), peer.started() ? peer.name() : MemberIds.hex(peer.id()), peer.learner(), answer.presence, answer.reason, answer.report);
    }

    public RolloutView view() {
        return new RolloutView(self, member.leader(), record.committed().filter(ClusterRecord::exists).orElse(record.newest()), members());
    }

    public MemberReport report() {
        var status = new MemberReport.Status(member.values(), trial.flatMap(MemberTrial::cleanup).or(member::obstacle), settledNumber, adoption.problems());
        return new MemberReport(member.term(), record.newest(), record.isCommitted(), status, request, checks, trial.map(MemberTrial::report), true);
    }

    public SavedState saved() {
        return new SavedState(record.newest(), record.isCommitted(), trial.map(MemberTrial::note), adoption.owned(), adoption.adopted());
    }

    /** Why the member must not serve its first client yet. */
    public Optional<String> startObstacle() {
        if (!start.isOver()) {
            return Optional.of(start.reason(members()));
        }
        // Without a committed record, the member serves with the choices that it has kept.
        return trial.flatMap(MemberTrial::cleanup).or(() -> record.committed().flatMap(_ -> adoption.startObstacle()));
    }

    /** True if the start has gone on without the answers that tell the cluster's choices. */
    public boolean hasGivenUpAsking() {
        return start.hasGivenUp();
    }

    /** True if the result of the running task no longer counts, so that the driver may end it early. It still has to report a result. */
    public boolean hasObsoleteTask() {
        return task.isPresent() && isTaskOfTrial && trial.orElseThrow().hasObsoleteTask();
    }

    /** Why the process has to end although a task still runs. */
    public Optional<String> fatalError() {
        return fatalError;
    }

    /** True from just before the change of a trial until it is accepted or has to go back. Long work for the trial ends early when this becomes false. */
    public boolean isObserved() {
        return trial.filter(MemberTrial::isObserved).isPresent();
    }

    /** True while the member should ask its peers often. */
    public boolean isActive() {
        return (member.isCaughtUp() && !start.isOver()) || record.newest().running().isPresent() || !record.isCommitted() || !isTrialOver()
                || request.isPresent() || peerReports().anyMatch(report -> report.request().isPresent());
    }
}
