package io.tenon.rollout.rules;

import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ClusterChoices;
import io.tenon.rollout.record.SavedState;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Makes the cluster's accepted choices those of this member. Each value is kept once in each process, and again after a trial has touched its
 * subject. A change that the member's operator makes in between is not corrected.
 */
final class ChoiceAdoption {
    /** An attempt may restart bundles, so the interval doubles. A refusal is tried again too, because the operator may have added a key. */
    static final long MIN_RETRY_MILLIS = 5_000;
    static final long MAX_RETRY_MILLIS = 600_000;

    private final Set<ChoiceSubject> owned;
    private final Map<ChoiceSubject, String> adopted;
    /** The last attempt of this process for each subject. */
    private final Map<ChoiceSubject, Attempt> attempts = new HashMap<>();
    private SortedMap<ChoiceSubject, String> wanted = new TreeMap<>();
    private List<ClusterChoices.Entry> entries = List.of();
    /** These do not hold the start. */
    private final Set<ChoiceSubject> waived = new TreeSet<>();
    /** The wanted jars that a peer runs, so that it can deliver them. */
    private List<ChoiceSubject> offered = List.of();
    /** Outlasts an attempt that is under way, which may have begun before the cause was corrected. */
    private boolean isRetryDue;
    private long retryMillis = MIN_RETRY_MILLIS;
    private long retryAtMillis;

    private enum Outcome { KEPT, REFUSED, FAILED }

    private record Attempt(Optional<String> value, Outcome outcome, String reason) {
    }

    ChoiceAdoption(SavedState saved) {
        owned = new TreeSet<>(saved.owned());
        adopted = new TreeMap<>(saved.adopted());
    }

    Set<ChoiceSubject> owned() {
        return owned;
    }

    Map<ChoiceSubject, String> adopted() {
        return adopted;
    }

    /** A choice that is made again with the same value has replaced other flags, so it is adopted again. */
    void want(ClusterChoices accepted, String member) {
        List<ClusterChoices.Entry> before = entries;
        entries = accepted.concerning(member);
        if (!entries.equals(before)) {
            Stream.concat(before.stream(), entries.stream()).filter(entry -> before.contains(entry) != entries.contains(entry))
                    .forEach(entry -> attempts.remove(entry.subject()));
            wanted = accepted.of(member);
        }
    }

    /** Has these subjects adopted once, also if the cluster has no choice for them. */
    void own(Collection<ChoiceSubject> subjects) {
        subjects.stream().filter(subject -> wanted.keySet().stream().map(ChoiceSubject::withoutSwitch).noneMatch(subject::equals)).forEach(owned::add);
    }

    void forget(Collection<ChoiceSubject> subjects) {
        attempts.keySet().removeAll(subjects);
    }

    void retryNow() {
        isRetryDue = true;
    }

    void waive(Collection<ChoiceSubject> subjects) {
        waived.addAll(subjects);
    }

    /** @param values that each peer runs */
    void onPeers(List<Map<ChoiceSubject, String>> values) {
        List<ChoiceSubject> before = offered;
        offered = wanted.keySet().stream().filter(subject -> subject.kind() == ChoiceSubject.Kind.JAR
                && values.stream().anyMatch(peer -> wanted.get(subject).equals(peer.get(subject)))).toList();
        isRetryDue |= !before.containsAll(offered);
    }

    private Optional<String> value(ChoiceSubject subject) {
        return Optional.ofNullable(wanted.get(subject));
    }

    private Stream<ChoiceSubject> subjects() {
        return Stream.concat(wanted.keySet().stream(), owned.stream()).distinct().sorted();
    }

    private Optional<Attempt> attempt(ChoiceSubject subject) {
        return Optional.ofNullable(attempts.get(subject)).filter(last -> last.value.equals(value(subject)));
    }

    private boolean has(ChoiceSubject subject, Outcome outcome) {
        return attempt(subject).filter(last -> last.outcome == outcome).isPresent();
    }

    /** True if each wanted value has had an attempt. */
    boolean isSettled() {
        return subjects().allMatch(subject -> attempt(subject).isPresent());
    }

    Map<ChoiceSubject, String> problems() {
        Map<ChoiceSubject, String> problems = new TreeMap<>();
        subjects().forEach(subject -> attempt(subject).filter(last -> last.outcome != Outcome.KEPT).ifPresent(last -> problems.put(subject, last.reason)));
        return problems;
    }

    /**
     * Why the member must not serve its first client. A value that the member has had before holds the start only if it is a protection: after an upgrade
     * that no longer knows a flag, all members would wait.
     */
    Optional<String> startObstacle() {
        if (!isSettled()) {
            return Optional.of("it adopts the cluster's choices");
        }
        return wanted.keySet().stream().filter(subject -> has(subject, Outcome.FAILED) && !waived.contains(subject))
                .filter(subject -> !wanted.get(subject).equals(adopted.get(subject)) || DeclaredFlags.has(subject.name(), BundleFlags.Trait.PROTECTS)).findFirst()
                .map(subject -> "it cannot adopt the cluster's choice of " + subject + ": " + attempts.get(subject).reason
                        + (subject.kind() == ChoiceSubject.Kind.JAR ? "; \"rollout deploy FILE\" gives this member the signed jar" : "")
                        + "; \"rollout serve --yes\" lets it serve without the choice");
    }

    /** The task that is due. The caller saves {@link #owned} before it runs the task. */
    Optional<MemberTask> nextTask(long nowMillis) {
        SortedMap<ChoiceSubject, Optional<String>> change = new TreeMap<>();
        subjects().filter(subject -> attempt(subject).isEmpty() || (!has(subject, Outcome.KEPT) && (isRetryDue || nowMillis >= retryAtMillis)))
                .forEach(subject -> change.put(subject, value(subject)));
        isRetryDue = false;
        owned.addAll(change.keySet());
        return change.isEmpty() ? Optional.empty() : Optional.of(new MemberTask.Keep(change));
    }

    void onResult(MemberTask.Keep task, MemberTask.Kept result, long nowMillis) {
        task.change().forEach((subject, value) -> {
            Outcome outcome = result.refused().containsKey(subject) ? Outcome.REFUSED : result.failed().containsKey(subject) ? Outcome.FAILED : Outcome.KEPT;
            attempts.put(subject, new Attempt(value, outcome, result.refused().getOrDefault(subject, result.failed().getOrDefault(subject, ""))));
            if (outcome == Outcome.KEPT && value.isPresent()) {
                adopted.put(subject, value.get());
            } else if (outcome != Outcome.FAILED && (value.isEmpty() || !adopted.containsKey(subject))) {
                adopted.remove(subject);
                owned.remove(subject);
            }
        });
        retryAtMillis = nowMillis + retryMillis;
        retryMillis = result.failed().isEmpty() && result.refused().isEmpty() ? MIN_RETRY_MILLIS : Math.min(2 * retryMillis, MAX_RETRY_MILLIS);
    }
}
