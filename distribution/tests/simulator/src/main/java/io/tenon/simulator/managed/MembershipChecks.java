package io.tenon.simulator.managed;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.MemberIds;
import io.tenon.membership.rules.MemberChange;
import io.tenon.membership.rules.Notice;
import io.tenon.simulator.check.Violation;
import io.tenon.simulator.member.SimulatedMember;
import io.tenon.simulator.member.SimulatedMembers;
import io.tenon.simulator.member.SimulatedProcess;
import io.tenon.spi.log.LogBeginning;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The promises of ADR 52, checked against the true state of all disks and processes. */
public final class MembershipChecks {
    private static final long SECOND = Platform.SECOND;
    /** A decision rests on answers of one round, which takes a linearizable read and one call. */
    private static final long MAX_ROUND_NANOS = 6 * SECOND;
    private static final long SAMPLE_NANOS = SECOND / 20;

    private final Platform platform;
    private final SimulatedMembers members;
    /** When each member id last had a process, and when each pod was last outside the wanted ones. */
    private final Map<Long, Long> upNanos = new HashMap<>();
    private final Map<Integer, Long> unwantedNanos = new HashMap<>();
    private long clusterId;
    /** The founders of a second cluster; empty without one. */
    private final Set<Long> foundersAgain = new HashSet<>();
    /** The first cluster had a log outside the founders' list then. A later list may show that member to them. */
    private boolean outlivedUnlisted;

    MembershipChecks(Platform platform, SimulatedMembers members) {
        this.platform = platform;
        this.members = members;
        platform.after(0, this::sample);
    }

    private void sample() {
        members.up().forEach(member -> upNanos.put(member.id(), platform.nowNanos()));
        platform.pods().stream().skip(platform.wanted().size()).forEach(pod -> unwantedNanos.put(pod.number(), platform.nowNanos()));
        platform.after(SAMPLE_NANOS, this::sample);
    }

    private boolean isRecent(Long nanos, long maxAgeNanos) {
        return nanos != null && platform.nowNanos() - nanos <= maxAgeNanos;
    }

    /** A pod creates its log. Empty for a member of a second cluster whose founders have all lost their disks: the other invariants know one cluster. */
    Optional<SimulatedMember> begin(Pod pod, LogBeginning beginning, List<ClusterMember> first) {
        long id = beginning.identity().memberId();
        if (members.find(id).isPresent()) {
            throw new Violation("IdsBelongToOneLog", "%s creates a second log for member %x".formatted(pod.name(), id));
        }
        if (clusterId == 0) {
            clusterId = beginning.identity().clusterId();
        }
        boolean second = beginning.identity().clusterId() != clusterId;
        Optional<Pod> withData = platform.pods().stream().filter(other -> other.member().isPresent()
                && (first.stream().anyMatch(founder -> founder.name().equals(other.name())) || other.number() <= first.size())).findFirst();
        if (second && withData.isPresent() || !second && foundersAgain.contains(id) && !outlivedUnlisted) {
            throw new Violation("OneCluster", "%s begins a log of cluster %x, while %s".formatted(pod.name(), beginning.identity().clusterId(),
                    second ? withData.get().name() + " has one of the first cluster" : "it has helped to found another one"));
        }
        if (second && foundersAgain.isEmpty()) {
            first.forEach(founder -> foundersAgain.add(founder.id()));
            outlivedUnlisted = platform.pods().stream().anyMatch(other -> other.member().isPresent());
        }
        platform.count(second ? "founded again after the loss of all listed disks" : beginning.entries().isEmpty() ? "joined" : "began as a founder");
        return second ? Optional.empty() : Optional.of(members.create(pod.number(), beginning));
    }

    /** A coordinator that has these members makes a change. */
    void change(MemberChange change, List<ClusterMember> before) {
        ClusterMember subject = change.member();
        platform.note(change.kind() + " " + subject.name() + " " + MemberIds.hex(subject.id()) + " " + subject.peerUrls() + ": " + change.reason());
        platform.count(change.kind() + ": " + change.reason());
        boolean removesVoter = change.kind() == MemberChange.Kind.REMOVE && !subject.learner();
        Optional<Pod> holder = platform.holderOf(subject.id());
        if (removesVoter && holder.isPresent() && !isRecent(unwantedNanos.get(holder.get().number()), Platform.MAX_LIST_DELAY_NANOS + 2 * MAX_ROUND_NANOS)) {
            throw new Violation("RestartsRemoveNoVoter", "%s is removed, although it is wanted and has its disk".formatted(subject.name()));
        }
        if (removesVoter || change.kind() == MemberChange.Kind.PROMOTE) {
            List<Long> voters = before.stream().filter(member -> member.id() == subject.id() ? !removesVoter : !member.learner()).map(ClusterMember::id)
                    .toList();
            long running = voters.stream().filter(id -> members.find(id).filter(SimulatedMember::isUp).isPresent()
                    || isRecent(upNanos.get(id), MAX_ROUND_NANOS)).count();
            if (running <= voters.size() / 2) {
                throw new Violation("ChangesKeepTheQuorum", "after %s of %s, %d of %d voters run".formatted(change.kind(), subject.name(), running,
                        voters.size()));
            }
        }
    }

    private static List<ClusterMember> membersOf(SimulatedProcess process) {
        return process.parts().machines().membership().members();
    }

    /** True if exactly the wanted pods are voters at their addresses, all of them know that, and they have a leader. */
    public boolean isComplete() {
        Set<String> wanted = platform.wanted().stream().map(pod -> pod.member().map(SimulatedMember::id).orElse(0L) + " [" + pod.url() + "] false")
                .collect(Collectors.toSet());
        return members.leader().isPresent() && platform.wanted().stream().allMatch(pod -> pod.process().filter(process -> membersOf(process).stream()
                .map(member -> member.id() + " " + member.peerUrls() + " " + member.learner()).collect(Collectors.toSet()).equals(wanted)).isPresent());
    }

    /** True if a second cluster was founded, after the loss of all listed disks. */
    public boolean isFoundedAgain() {
        return !foundersAgain.isEmpty();
    }

    /**
     * Called when the cluster is not complete long after the last fault. That is correct only if the voters with a running disk are no majority. If applicants
     * prove the loss, a process has to ask for an operator.
     */
    public void requireReasonToWait() {
        List<List<ClusterMember>> known = platform.pods().stream().flatMap(pod -> pod.process().stream()).map(MembershipChecks::membersOf)
                .map(all -> all.stream().filter(member -> !member.learner()).toList()).toList();
        boolean withoutData = known.stream().allMatch(List::isEmpty);
        boolean withoutQuorum = members.leader().isEmpty() && known.stream().anyMatch(voters -> count(voters, this::runs) <= voters.size() / 2);
        if (!withoutData && !withoutQuorum) {
            throw new Violation("Convergence", "the wanted pods do not become the cluster: " + picture());
        }
        boolean proven = !withoutData && known.stream().allMatch(voters -> count(voters, voter -> !isReplaced(voter)) <= voters.size() / 2 && !voters.isEmpty());
        if (proven && platform.pods().stream().flatMap(pod -> pod.notice().stream()).noneMatch(Notice::needsOperator)) {
            throw new Violation("OperatorIsTold", "most disks are lost, and no process says so: " + picture());
        }
        platform.count(proven ? "end: asks for an operator" : "end: waits for members that are gone");
    }

    private static long count(List<ClusterMember> voters, Predicate<ClusterMember> condition) {
        return voters.stream().filter(condition).count();
    }

    private boolean runs(ClusterMember voter) {
        return platform.holderOf(voter.id()).filter(Pod::isUp).isPresent();
    }

    private boolean isReplaced(ClusterMember voter) {
        return platform.wanted().stream().anyMatch(pod -> pod.name().equals(voter.name()) && pod.member().isEmpty() && !pod.holds(voter.id()));
    }

    private String picture() {
        return platform.wanted().size() + " wanted" + platform.pods().stream().filter(Pod::isUp).map(pod -> "\n  " + pod.name() + " at " + pod.url() + " "
                + pod.process().map(process -> process.status().orElseThrow() + " " + membersOf(process)).orElse("applicant") + " "
                + pod.notice().orElseThrow().text()).collect(Collectors.joining());
    }
}
