package io.tenon.simulator;

import com.google.protobuf.ByteString;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.MemberJson;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Proposal;
import io.tenon.simulator.check.Invariant;
import io.tenon.simulator.check.ObservedCluster;
import io.tenon.simulator.member.SimulatedMember;
import io.tenon.simulator.member.SimulatedMembers;
import io.tenon.simulator.member.SimulatedProcess;
import io.tenon.simulator.member.SimulationContext;
import io.tenon.simulator.world.RandomStream;
import io.tenon.wire.raftpb.ConfChange;
import io.tenon.wire.raftpb.ConfChangeSingle;
import io.tenon.wire.raftpb.ConfChangeTransition;
import io.tenon.wire.raftpb.ConfChangeType;
import io.tenon.wire.raftpb.ConfChangeV2;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Adds and removes members. Only changes in the log count: a new member is started when some member has applied its addition, and a removed one
 * ends when the configurations of the leader and of a majority of the remaining members are without it.
 */
public final class MembershipChanges implements Invariant {
    private static final long MILLISECOND = 1_000_000;
    private static final long MEAN_NANOS = 500 * MILLISECOND;
    private static final int MOST_MEMBERS = 9;
    private static final int FEWEST_VOTERS = 1;

    private final SimulationContext context;
    private final SimulatedMembers members;
    private final RandomStream random;
    private final TreeSet<Long> awaited = new TreeSet<>();
    private final TreeSet<Long> leaving = new TreeSet<>();

    public MembershipChanges(SimulationContext context, SimulatedMembers members, RandomStream random) {
        this.context = context;
        this.members = members;
        this.random = random;
    }

    private ObservedCluster cluster() {
        return context.cluster();
    }

    private Optional<ConfState> leadersConfiguration() {
        return members.leader().map(leader -> cluster().member(leader.id()).configuration());
    }

    void add(RandomStream draw) {
        if (members.staying().size() >= MOST_MEMBERS) {
            return;
        }
        SimulatedMember joining = members.join();
        awaited.add(joining.id());
        boolean learner = draw.happens(0.5);
        ConfChange change = ConfChange.newBuilder().setType(learner ? ConfChangeType.ConfChangeAddLearnerNode : ConfChangeType.ConfChangeAddNode)
                .setNodeId(joining.id()).setContext(json(joining, learner)).build();
        propose(EntryType.CONF_CHANGE, change.toByteString());
    }

    private static ByteString json(SimulatedMember member, boolean learner) {
        return ByteString.copyFromUtf8(MemberJson.write(new ClusterMember(member.id(), member.peerUrls(), learner, "", List.of())));
    }

    void promote(RandomStream draw) {
        List<Long> learners = leadersConfiguration().map(ConfState::learners).orElse(List.of());
        if (!learners.isEmpty()) {
            long learner = draw.of(learners);
            propose(EntryType.CONF_CHANGE, ConfChange.newBuilder().setType(ConfChangeType.ConfChangeAddNode).setNodeId(learner)
                    .setContext(ByteString.copyFromUtf8(MemberJson.writePromotion(learner))).build().toByteString());
        }
    }

    void remove(RandomStream draw) {
        Optional<ConfState> configuration = leadersConfiguration().filter(now -> now.voters().size() > FEWEST_VOTERS + 1);
        if (configuration.isPresent()) {
            List<Long> candidates = new ArrayList<>(configuration.get().voters());
            candidates.addAll(configuration.get().learners());
            long id = draw.of(candidates);
            leaving.add(id);
            propose(EntryType.CONF_CHANGE, ConfChange.newBuilder().setType(ConfChangeType.ConfChangeRemoveNode).setNodeId(id).build().toByteString());
        }
    }

    /** Several at once: one or two voters are removed, one or two members are added, some only change their kind. */
    void changeJointly(RandomStream draw) {
        Optional<ConfState> configuration = leadersConfiguration();
        if (configuration.isEmpty()) {
            return;
        }
        ConfState now = configuration.get();
        if (!now.votersOutgoing().isEmpty()) {
            leaveJoint();
            return;
        }
        ConfChangeV2.Builder change = ConfChangeV2.newBuilder().setTransition(draw.happens(0.6) ? ConfChangeTransition.ConfChangeTransitionAuto
                : ConfChangeTransition.ConfChangeTransitionJointExplicit);
        List<Long> voters = new ArrayList<>(now.voters());
        int staying = voters.size();
        for (Long voter : voters) {
            if (staying > FEWEST_VOTERS + 1 && draw.happens(0.3)) {
                staying--;
                boolean demoted = draw.happens(0.5);
                change.addChanges(single(demoted ? ConfChangeType.ConfChangeAddLearnerNode : ConfChangeType.ConfChangeRemoveNode, voter));
                if (!demoted) {
                    leaving.add(voter);
                }
            }
        }
        now.learners().stream().filter(learner -> draw.happens(0.6)).forEach(learner -> change.addChanges(single(ConfChangeType.ConfChangeAddNode, learner)));
        if (members.staying().size() < MOST_MEMBERS && draw.happens(0.6)) {
            SimulatedMember joining = members.join();
            awaited.add(joining.id());
            change.addChanges(single(ConfChangeType.ConfChangeAddNode, joining.id()));
        }
        if (change.getChangesCount() > 0) {
            propose(EntryType.CONF_CHANGE_V2, change.build().toByteString());
        }
    }

    private static ConfChangeSingle single(ConfChangeType type, long id) {
        return ConfChangeSingle.newBuilder().setType(type).setNodeId(id).build();
    }

    private void leaveJoint() {
        propose(EntryType.CONF_CHANGE_V2, ByteString.EMPTY);
    }

    /**
     * A paused leader would take the change later, when it may follow another one, and forward a change with members that are gone by then: a change
     * drawn for one configuration does not fit the next.
     */
    private void propose(EntryType type, ByteString data) {
        Optional<SimulatedProcess> leader = members.leader().flatMap(SimulatedMember::process);
        leader.ifPresent(up -> up.call(() -> {
            up.consensus().filter(now -> now.status().isLeader()).ifPresent(now -> now.propose(new Change(type, data)));
        }));
    }

    /** Removes members that came back by a change drawn before they left, and that will never start again. */
    private void removeGone() {
        Optional<SimulatedMember> gone = expected().stream().filter(SimulatedMember::isGone).findFirst();
        gone.ifPresent(member -> removeFromRaft(member.id()));
    }

    /** Also removes a member that a joint change added. The member list does not have it, so the ordinary removal would be refused. */
    void removeFromRaft(long id) {
        leaving.add(id);
        propose(EntryType.CONF_CHANGE_V2, ConfChangeV2.newBuilder().addChanges(single(ConfChangeType.ConfChangeRemoveNode, id)).build().toByteString());
    }

    @Override
    public void configured(long member, long index, ConfState configuration) {
        configuration.voters().forEach(this::startSoon);
        configuration.learners().forEach(this::startSoon);
        if (!leaving.isEmpty()) {
            context.schedule().after(random.exponentialNanos(MEAN_NANOS), this::letGo);
        }
    }

    private void startSoon(long id) {
        if (awaited.remove(id)) {
            members.find(id).ifPresent(member -> context.schedule().after(random.exponentialNanos(MEAN_NANOS), member::start));
        }
    }

    /** Ends members that are no longer in the configurations of the leader and of a majority of the remaining members. */
    private void letGo() {
        Optional<ConfState> configuration = leadersConfiguration();
        if (configuration.isEmpty() || configuration.get().voters().isEmpty()) {
            return;
        }
        for (long id : List.copyOf(leaving)) {
            if (!knows(configuration.get(), id) && isUnknownToMajority(configuration.get().voters(), id)) {
                leaving.remove(id);
                members.find(id).ifPresent(SimulatedMember::leave);
            }
        }
    }

    /** Members that have not applied the change need the votes of the removed ones: if these ended at once, no leader could be elected, as in etcd. */
    private boolean isUnknownToMajority(List<Long> staying, long id) {
        long informed = staying.stream().map(voter -> cluster().member(voter).configuration())
                .filter(configuration -> !configuration.voters().isEmpty() && !knows(configuration, id)).count();
        return informed > staying.size() / 2;
    }

    private static boolean knows(ConfState configuration, long id) {
        return configuration.voters().contains(id) || configuration.votersOutgoing().contains(id) || configuration.learners().contains(id)
                || configuration.learnersNext().contains(id);
    }

    /** Ends the changes of members, completes a joint change, and starts every member. */
    void finish() {
        if (leadersConfiguration().filter(now -> !now.votersOutgoing().isEmpty() && !now.autoLeave()).isPresent()) {
            leaveJoint();
        } else {
            removeGone();
        }
        letGo();
        members.staying().stream().filter(member -> !awaited.contains(member.id())).forEach(SimulatedMember::start);
        context.schedule().after(MEAN_NANOS, this::finish);
    }

    /** Members that must have all data in the end: those that the leader knows. */
    public List<SimulatedMember> expected() {
        return leadersConfiguration().map(now -> members.all().stream().filter(member -> knows(now, member.id())).toList()).orElse(List.of());
    }

    /** A proposed change; no caller waits for it. */
    private record Change(EntryType type, ByteString data) implements Proposal {

        @Override
        public void accepted(LogMark mark) {
            // Its outcome shows when it is applied.
        }

        @Override
        public void dropped(DropReason reason) {
            // The next one may have better luck.
        }
    }
}
