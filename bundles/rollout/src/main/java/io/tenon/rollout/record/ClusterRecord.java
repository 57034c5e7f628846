package io.tenon.rollout.record;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The cluster's choices and rollouts. Only Raft's leader writes a new version, and each member stores the highest one that it has seen.
 *
 * @param accepted the choices without the running rollout
 * @param history  the last rollouts that have ended, oldest first
 */
public record ClusterRecord(Version version, ClusterChoices accepted, Optional<Rollout> running, List<Rollout> history) {
    /** The record of a cluster that has never had a rollout. It is not stored. */
    public static final ClusterRecord NONE = new ClusterRecord(new Version(0, 0), ClusterChoices.NONE, Optional.empty(), List.of());

    /**
     * Orders the records as Raft orders logs. A term has one leader, so a version has one content.
     *
     * @param term Raft's term in which the leader wrote the record
     */
    public record Version(long term, long sequence) implements Comparable<Version> {
        private static final Comparator<Version> ORDER = Comparator.comparingLong(Version::term).thenComparingLong(Version::sequence);

        @Override
        public int compareTo(Version other) {
            return ORDER.compare(this, other);
        }

        public boolean isAfter(Version other) {
            return compareTo(other) > 0;
        }

        @Override
        public String toString() {
            return "term " + term + " and sequence " + sequence;
        }
    }

    public ClusterRecord {
        Objects.requireNonNull(version, "version");
        Objects.requireNonNull(accepted, "accepted");
        history = List.copyOf(history);
        // Refuses a rollout that would end with too many choices.
        running.ifPresent(rollout -> accepted.with(rollout.request().edits()));
    }

    public boolean exists() {
        return version.sequence > 0;
    }

    /** The number of the next rollout that can begin. */
    public long nextNumber() {
        return running.or(() -> history.stream().reduce((_, later) -> later)).map(last -> last.request().number()).orElse(0L) + 1;
    }

    /** The rollout of a request, if it has ended. */
    public Optional<Rollout> ended(String id) {
        return history.stream().filter(rollout -> rollout.id().equals(id)).findFirst();
    }

    /** The digests of the jars that are accepted or on trial. */
    public Set<String> jarDigests() {
        Stream<String> onTrial = running.stream().flatMap(rollout -> rollout.request().edits().stream())
                .filter(edit -> edit.subject().kind() == ChoiceSubject.Kind.JAR).flatMap(edit -> edit.after().stream());
        Stream<String> chosen = accepted.entries().stream().filter(entry -> entry.subject().kind() == ChoiceSubject.Kind.JAR).map(ClusterChoices.Entry::value);
        return Stream.concat(onTrial, chosen).map(value -> JarValue.parse(value).digest()).collect(Collectors.toSet());
    }

    /** Keeps only the version. The result does not {@link #exists exist} if the rollouts have ended, and have left no choice. */
    ClusterRecord withoutContent() {
        return accepted.entries().isEmpty() && running.isEmpty() && !history.isEmpty() ? NONE : NONE.with(version);
    }

    public ClusterRecord with(Version next) {
        return new ClusterRecord(next, accepted, running, history);
    }

    public ClusterRecord with(Rollout next) {
        return new ClusterRecord(version, accepted, Optional.of(next), history);
    }
}
