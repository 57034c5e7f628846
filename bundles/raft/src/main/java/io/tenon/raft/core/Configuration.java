package io.tenon.raft.core;

import io.tenon.api.consensus.ConfState;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/**
 * The members and their roles. Immutable.
 *
 * @param learners     receive entries and have no vote; never among the voters
 * @param learnersNext voters of the outgoing half that become learners when the joint configuration is left
 * @param autoLeave    the leader leaves the joint configuration by itself
 */
public record Configuration(JointConfig voters, List<Long> learners, List<Long> learnersNext, boolean autoLeave) {
    public static final Configuration EMPTY = of(ConfState.EMPTY);

    public Configuration {
        learners = ascending(learners);
        learnersNext = ascending(learnersNext);
        for (long id : learners) {
            check(!voters.contains(id), id, "is a learner and a voter");
        }
        for (long id : learnersNext) {
            check(voters.outgoing().contains(id), id, "is to become a learner but is no outgoing voter");
            check(!learners.contains(id), id, "is to become a learner but already is one");
        }
        if (voters.outgoing().isEmpty() && autoLeave) {
            throw new IllegalStateException("auto leave outside a joint configuration: voters=" + voters);
        }
    }

    private static List<Long> ascending(Collection<Long> ids) {
        return ids.isEmpty() ? List.of() : List.copyOf(new TreeSet<>(ids));
    }

    private static void check(boolean holds, long id, String complaint) {
        if (!holds) {
            throw new IllegalStateException("member " + Long.toUnsignedString(id) + " " + complaint);
        }
    }

    public static Configuration of(ConfState state) {
        return new Configuration(JointConfig.of(state.voters(), state.votersOutgoing()), state.learners(), state.learnersNext(), state.autoLeave());
    }

    /** Ids in etcd's order, as unsigned numbers: members compare the text of this, and Go etcd writes it too. */
    public ConfState toConfState() {
        return new ConfState(asUnsigned(voters.incoming().ids()), asUnsigned(learners), asUnsigned(voters.outgoing().ids()),
                asUnsigned(learnersNext), autoLeave);
    }

    private static List<Long> asUnsigned(List<Long> ids) {
        return ids.stream().sorted(Long::compareUnsigned).toList();
    }

    public boolean isJoint() {
        return !voters.outgoing().isEmpty();
    }

    public boolean isVoter(long id) {
        return voters.contains(id);
    }

    /** True if the voters that pass the test are a quorum. */
    public boolean isQuorum(LongPredicate members) {
        return voters.isQuorum(members);
    }

    public boolean isLearner(long id) {
        // The test of emptiness avoids boxing the id, several times for each request.
        return !learners.isEmpty() && learners.contains(id);
    }

    public boolean isMember(long id) {
        return isVoter(id) || isLearner(id);
    }

    /** True for the one voter with the smallest id. */
    public boolean isFirstVoter(long id) {
        return !isJoint() && voters.incoming().ids().stream().min(Long::compareUnsigned).filter(first -> first == id).isPresent();
    }

    /** True if this member is the only voter. */
    public boolean isSoleVoter(long id) {
        return !isJoint() && voters.incoming().size() == 1 && voters.incoming().contains(id);
    }

    /** True if there is no other member. */
    public boolean isAlone(long id) {
        return isSoleVoter(id) && learners.isEmpty();
    }

    /** Voters of both halves and learners, ascending. */
    public List<Long> members() {
        var all = new TreeSet<>(voters.ids());
        all.addAll(learners);
        return List.copyOf(all);
    }

    /** As etcd prints it: {@code voters=(1 2)&&(1) learners=(3) learners_next=(1) autoleave}. */
    @Override
    public String toString() {
        return "voters=" + voters + named(" learners=", learners) + named(" learners_next=", learnersNext)
                + (autoLeave ? " autoleave" : "");
    }

    private static String named(String name, List<Long> ids) {
        return ids.isEmpty() ? "" : ids.stream().map(Long::toUnsignedString).collect(Collectors.joining(" ", name + "(", ")"));
    }
}
