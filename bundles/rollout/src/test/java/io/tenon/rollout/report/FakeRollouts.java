package io.tenon.rollout.report;

import io.tenon.api.status.Problem;
import io.tenon.rollout.Rollouts;
import io.tenon.rollout.code.CodeRefusedException;
import io.tenon.rollout.code.SignedJars;
import io.tenon.rollout.record.ChangeImpact;
import io.tenon.rollout.record.ChangeRequest;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ClusterRecord;
import io.tenon.rollout.record.JarValue;
import io.tenon.rollout.record.MemberCheck;
import io.tenon.rollout.record.MemberReport;
import io.tenon.rollout.record.MemberReport.Status;
import io.tenon.rollout.record.PeerView;
import io.tenon.rollout.record.PeerView.Presence;
import io.tenon.rollout.record.Rollout;
import io.tenon.rollout.record.RolloutView;
import io.tenon.rollout.record.TrialReport;
import io.tenon.rollout.record.TrialReport.Phase;
import io.tenon.rollout.rules.RolloutPlan;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Three members, of which m1 runs the command and m3 leads. A rollout makes one of its {@link #steps} at each look at the cluster. */
public final class FakeRollouts implements Rollouts {
    public final Map<String, PeerView> members = new TreeMap<>();
    public final Deque<Runnable> steps = new ArrayDeque<>();
    /** The requests that have left the member. */
    public final List<ChangeRequest> planned = new ArrayList<>();
    public final List<Problem> problems = new ArrayList<>();
    public ClusterRecord record = ClusterRecord.NONE;
    public MemberCheck check = new MemberCheck(ChangeImpact.BUNDLE, List.of("restarts backup"), List.of());
    public long leader = 3;
    public Optional<SignedJars> jars = Optional.empty();
    public final List<ChoiceSubject> waived = new ArrayList<>();

    public FakeRollouts() {
        IntStream.rangeClosed(1, 3).forEach(id -> members.put("m" + id, new PeerView(id, "m" + id, false, Presence.PRESENT, "",
                Optional.of(report(new Status(Map.of(), Optional.empty(), 1, Map.of()), Map.of(), Optional.empty())))));
    }

    private static MemberReport report(Status status, Map<String, MemberCheck> checks, Optional<TrialReport> trial) {
        return new MemberReport(1, ClusterRecord.NONE, true, status, Optional.empty(), checks, trial, true);
    }

    private void edit(String name, UnaryOperator<MemberReport> change) {
        members.compute(name, (_, old) -> new PeerView(old.id(), name, false, old.presence(), old.reason(), old.report().map(change)));
    }

    private void editStatus(String name, UnaryOperator<Status> change) {
        edit(name, old -> report(change.apply(old.status()), old.checks(), old.trial()));
    }

    public void setPresence(String name, Presence presence, String reason) {
        members.compute(name, (_, old) -> new PeerView(old.id(), name, false, presence, reason, old.report().filter(_ -> presence == Presence.REFUSING)));
    }

    /** @param values of m1, m2 and m3; a dash for none */
    public void setValues(ChoiceSubject subject, String... values) {
        IntStream.range(0, values.length).filter(at -> !values[at].equals("-")).forEach(at -> editStatus("m" + (at + 1), old -> {
            Map<ChoiceSubject, String> all = new HashMap<>(old.values());
            all.put(subject, values[at]);
            return new Status(all, old.obstacle(), old.nextNumber(), old.problems());
        }));
    }

    public void setProblem(String name, ChoiceSubject subject, String problem) {
        editStatus(name, old -> new Status(old.values(), old.obstacle(), old.nextNumber(), Map.of(subject, problem)));
    }

    public void choose(ChoiceSubject subject, String member, String value) {
        record = new ClusterRecord(record.version(), record.accepted().with(List.of(record.accepted().edit(subject, member, Optional.of(value)))),
                record.running(), record.history());
    }

    public void trial(String name, Phase phase, String text) {
        edit(name, old -> report(old.status(), old.checks(), Optional.of(new TrialReport(planned.getLast().id(), 1, phase, true, true, text))));
    }

    public void editRunning(UnaryOperator<Rollout> change) {
        record = record.with(change.apply(record.running().orElseThrow()));
    }

    /** Ends the running rollout in the record. */
    public void end() {
        Rollout rollout = record.running().orElseThrow();
        record = new ClusterRecord(record.version(), record.accepted().with(rollout.failure().isEmpty() ? rollout.request().edits() : List.of()),
                Optional.empty(), Stream.concat(record.history().stream(), Stream.of(rollout)).toList());
    }

    /** The member has kept the change, or has taken it back. */
    public void confirm(String name) {
        edit(name, old -> report(new Status(old.status().values(), Optional.empty(), record.nextNumber(), old.status().problems()), Map.of(),
                Optional.empty()));
    }

    public void finish() {
        end();
        List.copyOf(members.keySet()).forEach(this::confirm);
    }

    @Override
    public RolloutView view() {
        if (record.nextNumber() > 1 && !steps.isEmpty() && planned.getLast().number() < record.nextNumber()) {
            steps.remove().run();
        }
        return new RolloutView(1, leader, record, List.copyOf(members.values()));
    }

    @Override
    public List<Problem> problems() {
        return problems;
    }

    @Override
    public RolloutView refresh() {
        return view();
    }

    @Override
    public RolloutPlan plan(ChangeRequest request) {
        planned.add(request);
        List.copyOf(members.keySet()).forEach(name -> edit(name, old -> report(old.status(), Map.of(request.id(), check), old.trial())));
        return RolloutPlan.of(request, view());
    }

    /** Without steps, the rollout succeeds at once. */
    @Override
    public void begin(ChangeRequest request) {
        record = record.with(new Rollout(request, check.impact(), 10_000, 0, new Rollout.Steps(0, 0, List.of(), List.of(), List.of()), Optional.empty(),
                Optional.empty()));
        if (steps.isEmpty()) {
            finish();
        }
    }

    @Override
    public void cancel(String author) {
        editRunning(rollout -> rollout.failing("cancelled by " + author));
        finish();
    }

    @Override
    public void endPause(ChangeRequest request) {
        editRunning(rollout -> rollout.with(new Rollout.Pause(rollout.pausedAfter().orElseThrow(), Optional.of(request.author()))));
        finish();
    }

    @Override
    public SignedJars.Jar obtain(JarValue value) throws CodeRefusedException, IOException {
        return jars.orElseThrow().find(value).orElseThrow(() -> new IOException("no member has delivered the jar"));
    }

    @Override
    public void adoptAgain() {
        editStatus("m1", old -> new Status(old.values(), Optional.empty(), old.nextNumber(), Map.of()));
    }

    @Override
    public void serveWithout(Set<ChoiceSubject> subjects) {
        waived.addAll(subjects);
    }

    /** The member m1 waits for a choice. */
    public void waitFor(ChoiceSubject subject) {
        editStatus("m1", old -> new Status(old.values(), Optional.of("it starts"), old.nextNumber(), Map.of(subject, "no member has delivered it")));
    }
}
