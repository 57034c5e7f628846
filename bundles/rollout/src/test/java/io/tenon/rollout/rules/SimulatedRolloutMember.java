package io.tenon.rollout.rules;

import io.tenon.rollout.record.ChangeImpact;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.MemberCheck;
import io.tenon.rollout.record.MemberReport;
import io.tenon.rollout.record.SavedState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** A member around a {@link RolloutMachine}: a disk, a plan of bundles, and values that do harm. */
final class SimulatedRolloutMember {
    /** The values that begin with this word pass every check. The rest of the word says what they do then. */
    static final String BAD = "bad-";
    static final String FAILS = BAD + "fails";
    static final String HANGS = BAD + "hangs";
    static final String CRASHES = BAD + "crashes";
    static final String CORRUPTS = BAD + "corrupts";
    static final String INVALID = "invalid";
    /** A setting that restarts no bundle. All other subjects are risky. */
    static final ChoiceSubject QUOTA = ChoiceSubject.setting("quota");
    static final ChoiceSubject PLUGIN = ChoiceSubject.setting("plugin");
    private static final Map<ChoiceSubject, String> CONFIGURED = Map.of(QUOTA, "default", PLUGIN, "default");

    final long id;
    final String name;
    final boolean isForeign;
    boolean isLearner;
    /** False until the member has published its name. */
    boolean hasStarted = true;
    /** Raft works, but the member's questions get no answers. */
    boolean losesAnswers;
    boolean isTaskBlocked;
    /** The result of a probe that no value or partition decides. */
    ProbeResult finding = ProbeResult.HEALTHY;

    SavedState disk = SavedState.NONE;
    final Map<ChoiceSubject, String> kept = new HashMap<>();
    String engine = "mvstore";
    boolean hasWrongData;
    long term;

    Optional<RolloutMachine> machine = Optional.empty();
    Optional<MemberReport> published = Optional.empty();
    Optional<MemberTask> task = Optional.empty();
    final Map<ChoiceSubject, String> temporary = new HashMap<>();
    final Map<Long, RolloutMachine.Answer> inFlight = new HashMap<>();
    boolean refusesPeers;
    /** Its reports say that it cannot pause. */
    boolean isOldRelease;
    boolean isUp;
    boolean isCaughtUp;
    boolean serves;
    long leader;
    Optional<String> stopMessage = Optional.empty();

    /** The program of a member. */
    enum Program { TENON, ETCD }

    SimulatedRolloutMember(long id, Program program) {
        this.id = id;
        name = "m" + id;
        isForeign = program == Program.ETCD;
    }

    void start() {
        if (!isUp) {
            isUp = true;
            machine = Optional.of(new RolloutMachine(id, name, disk, term)).filter(_ -> !isForeign);
        }
    }

    void crash() {
        isUp = false;
        isCaughtUp = false;
        serves = false;
        leader = 0;
        machine = Optional.empty();
        published = Optional.empty();
        task = Optional.empty();
        temporary.clear();
        inFlight.clear();
    }

    Map<ChoiceSubject, String> values() {
        Map<ChoiceSubject, String> values = new TreeMap<>(CONFIGURED);
        values.putAll(kept);
        values.putAll(temporary);
        values.put(ChoiceSubject.ENGINE, engine);
        return values;
    }

    private boolean has(String harm) {
        return values().values().stream().anyMatch(value -> value.startsWith(harm));
    }

    /** @param hasQuorum true if the member reaches a leader that can commit. Empty if the process has ended */
    Optional<MemberTask.Result> run(MemberTask work, boolean hasQuorum) {
        return switch (work) {
            case MemberTask.Check check -> Optional.of(new MemberTask.Checked(check(check.change())));
            case MemberTask.Apply(var change) -> {
                apply(change, temporary);
                hasWrongData |= has(CORRUPTS);
                yield Optional.of(new MemberTask.Done(Optional.empty()));
            }
            case MemberTask.Probe _ -> has(CRASHES) ? Optional.empty() : Optional.of(new MemberTask.Probed(
                    has(FAILS) ? new ProbeResult(ProbeResult.Kind.FAILED, "a call fails")
                            : has(HANGS) || !hasQuorum ? new ProbeResult(ProbeResult.Kind.UNANSWERED, "no answer") : finding));
            case MemberTask.Compare _ -> Optional.of(new MemberTask.Compared(!hasQuorum ? new DataComparison(DataComparison.Kind.UNKNOWN, "no answer")
                    : hasWrongData ? new DataComparison(DataComparison.Kind.DIFFERS, "another hash") : DataComparison.SAME));
            case MemberTask.Revert(var subjects, String formerEngine) -> {
                temporary.keySet().removeAll(subjects);
                engine = subjects.contains(ChoiceSubject.ENGINE) ? formerEngine : engine;
                yield Optional.of(new MemberTask.Done(Optional.empty()));
            }
            case MemberTask.Keep(var change) -> {
                temporary.keySet().removeAll(change.keySet());
                apply(change, kept);
                yield Optional.of(new MemberTask.Kept(Map.of(), Map.of()));
            }
            case MemberTask.Stop(String message) -> {
                stopMessage = Optional.of(message);
                yield Optional.empty();
            }
        };
    }

    private MemberCheck check(SortedMap<ChoiceSubject, Optional<String>> change) {
        ChangeImpact impact = change.entrySet().stream()
                .filter(entry -> entry.getValue().map(value -> !value.equals(values().get(entry.getKey()))).orElse(kept.containsKey(entry.getKey())))
                .map(entry -> entry.getKey().equals(QUOTA) ? ChangeImpact.SETTING : ChangeImpact.CODE).reduce(ChangeImpact.NONE, ChangeImpact::max);
        return new MemberCheck(impact, List.of(), change.containsValue(Optional.of(INVALID)) ? List.of("the value is invalid") : List.of());
    }

    /** A swap and a removal are durable at once, as in a real member. */
    private void apply(SortedMap<ChoiceSubject, Optional<String>> change, Map<ChoiceSubject, String> choices) {
        change.forEach((subject, value) -> {
            if (subject.equals(ChoiceSubject.ENGINE)) {
                engine = value.orElse(engine);
            } else {
                value.ifPresentOrElse(text -> choices.put(subject, text), () -> kept.remove(subject));
            }
        });
    }
}
