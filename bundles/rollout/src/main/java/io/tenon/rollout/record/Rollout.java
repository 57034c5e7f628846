package io.tenon.rollout.record;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A rollout that runs or has ended.
 *
 * @param observeMillis how long each member is observed
 * @param startedMillis since the epoch, by the leader's clock; only shown
 * @param failure       why the change is being taken back, or was; empty while all goes well
 * @param pause         empty until a rollout that {@link ChangeRequest#pauses} has changed its first member
 */
public record Rollout(ChangeRequest request, ChangeImpact impact, long observeMillis, long startedMillis, Steps steps, Optional<String> failure,
                      Optional<Pause> pause) {

    /**
     * The wait for an operator.
     *
     * @param member      the first one that has passed its trial with a change. No other member has a trial during the pause
     * @param continuedBy the operator who has ended the pause
     */
    public record Pause(long member, Optional<String> continuedBy) {
        public Pause {
            Objects.requireNonNull(continuedBy, "continuedBy");
        }
    }

    /**
     * The progress, by ids of members.
     *
     * @param current  the member on trial; 0 between two trials
     * @param attempt  counts the trials, so that a report belongs to exactly one
     * @param passed   the members that have the change and have passed their trial, in that order
     * @param skipped  the members that were left out or did not answer
     * @param repeated the members that have restarted after their trial, and so need a second one
     */
    public record Steps(long current, int attempt, List<Long> passed, List<Long> skipped, List<Long> repeated) {
        public Steps {
            passed = List.copyOf(passed);
            skipped = List.copyOf(skipped);
            repeated = List.copyOf(repeated);
        }

        /** True if the member is to have the change now. */
        public boolean includes(long member) {
            return current == member || passed.contains(member);
        }

        public Steps trying(long member) {
            return new Steps(member, attempt + 1, passed, skipped, repeated);
        }

        public Steps passing() {
            return new Steps(0, attempt, plus(passed, current), skipped, repeated);
        }

        public Steps without(long member) {
            return new Steps(current == member ? 0 : current, attempt, passed.stream().filter(other -> other != member).toList(), skipped, repeated);
        }

        public Steps skipping(long member) {
            Steps rest = without(member);
            return new Steps(rest.current, attempt, rest.passed, plus(skipped, member), repeated);
        }

        public Steps repeating(long member) {
            Steps rest = without(member);
            return new Steps(rest.current, attempt, rest.passed, skipped, plus(repeated, member));
        }

        private static List<Long> plus(List<Long> members, long member) {
            return Stream.concat(members.stream(), Stream.of(member)).toList();
        }
    }

    public Rollout {
        Objects.requireNonNull(request, "request");
        Objects.requireNonNull(impact, "impact");
        Objects.requireNonNull(steps, "steps");
        Objects.requireNonNull(failure, "failure");
        // A record of 0.4.0 lacks the field.
        pause = Objects.requireNonNullElse(pause, Optional.empty());
    }

    public String id() {
        return request.id();
    }

    public Rollout with(Steps next) {
        return new Rollout(request, impact, observeMillis, startedMillis, next, failure, pause);
    }

    public Rollout failing(String reason) {
        return new Rollout(request, impact, observeMillis, startedMillis, steps, Optional.of(reason), pause);
    }

    public Rollout with(Pause next) {
        return new Rollout(request, impact, observeMillis, startedMillis, steps, failure, Optional.of(next));
    }

    /** The member after which the rollout waits for an operator now. */
    public Optional<Long> pausedAfter() {
        return pause.filter(begun -> begun.continuedBy.isEmpty() && failure.isEmpty()).map(Pause::member);
    }
}
