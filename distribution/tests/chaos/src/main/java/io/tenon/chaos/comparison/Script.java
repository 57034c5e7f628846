package io.tenon.chaos.comparison;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The steps for one seed.
 *
 * @param pause between turns
 */
public record Script(long seed, List<Step> steps, Duration pause) {

    /** The same for the same seed and subjects. */
    public static Script of(long seed, Set<Subject> subjects) {
        return new ScriptGenerator(new RequestValues(seed), subjects).write(seed);
    }

    /** The same with fewer steps. */
    public Script with(List<Step> fewer) {
        return new Script(seed, fewer, pause);
    }

    /**
     * One act of a script.
     *
     * @param number its place in the script, from 1
     * @param round  after which members are compared
     * @param turn   steps of the same turn run at the same time
     * @param member number that selects the member, among the possible ones
     */
    record Step(int number, int round, int turn, int member, Action act) {
    }

    /** An act of a script. */
    sealed interface Action {
    }

    /**
     * Sends a request.
     *
     * @param requestUser     the user that sends it
     * @param requestTemplate the request
     * @param harms           why a member of etcd must not get it
     */
    record Send(RequestUser requestUser, RequestTemplate<MethodCall> requestTemplate, Optional<KnownDifference> harms) implements Action {
    }

    /** Kills a member and starts it again with its data. */
    record Restart() implements Action {
    }

    /** A new member joins as a learner, catches up and becomes a voter. */
    record Join() implements Action {
    }
}
