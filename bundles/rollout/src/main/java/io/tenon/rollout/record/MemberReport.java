package io.tenon.rollout.record;

import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Everything that a member tells its peers. It is the only message of the protocol.
 *
 * @param term        the member's term in Raft
 * @param record      the newest record that is durable on this member
 * @param isCommitted true if the member knows that a quorum has had this version in its term, so that every later leader finds it
 * @param request     the change that an operator asks for in this member's shell
 * @param checks      this member's answers to the requests of all members, by their ids
 * @param canPause    false for a member of 0.4.0, which drops a pause from the record, and would go on as the leader
 */
public record MemberReport(long term, ClusterRecord record, boolean isCommitted, Status status, Optional<Request> request, Map<String, MemberCheck> checks,
                           Optional<TrialReport> trial, boolean canPause) {

    /** A command in the shell of a member. */
    public record Request(ChangeRequest change, Intent intent) {
        public Request {
            Objects.requireNonNull(change, "change");
            Objects.requireNonNull(intent, "intent");
        }
    }

    /** What the operator wants to happen to a change. */
    public enum Intent {
        /** The members check it. */
        PLAN,
        /** The leader begins it. */
        BEGIN,
        /** The leader takes it back, if it still runs. */
        CANCEL,
        /** The leader ends its pause. Only members that {@link #canPause} can read this. */
        CONTINUE
    }

    /**
     * The condition of a member.
     *
     * @param values     what it runs now. A jar of the installation, a secret, and a flag that names this member, its addresses or its paths have no entry
     * @param obstacle   why the member is not ready for a change; empty if it is
     * @param nextNumber the member has made the accepted choices of all rollouts below this number durable, except for the {@code problems}
     * @param problems   the accepted choices that it has not adopted, each with the reason
     */
    public record Status(Map<ChoiceSubject, String> values, Optional<String> obstacle, long nextNumber, Map<ChoiceSubject, String> problems) {
        public Status {
            values = sorted(values);
            Objects.requireNonNull(obstacle, "obstacle");
            problems = sorted(problems);
        }
    }

    public MemberReport {
        Objects.requireNonNull(record, "record");
        Objects.requireNonNull(status, "status");
        Objects.requireNonNull(request, "request");
        checks = sorted(checks);
        Objects.requireNonNull(trial, "trial");
    }

    private static <K extends Comparable<K>, V> Map<K, V> sorted(Map<K, V> map) {
        map.values().forEach(Objects::requireNonNull);
        return Collections.unmodifiableMap(new TreeMap<>(map));
    }

    /** The report of a peer from which this member accepts no choices: only its status is shown, and whether it has any. */
    public MemberReport statusOnly() {
        return new MemberReport(term, record.withoutContent(), false, status, Optional.empty(), Map.of(), Optional.empty(), canPause);
    }
}
