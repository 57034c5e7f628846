package io.tenon.membership.rules;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.MemberIds;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The processes that answer with data of one cluster, and the choice among them after a loss of the quorum (ADR 52). The asking process may have missed any
 * number of changes, so the members and the lists of all answers count, and not only its own.
 */
final class Survivors {
    /** The word that stands for the peers that an incomplete list lacks, so that the operator can exclude them. */
    static final String UNRESOLVED = "unresolved";
    private static final String RECOVER = "run 'tenon util recover' with all disks and backups (docs/recovery.md)";
    /** Every process that has the same answers chooses the same member. The applied index is no part of the order, because it changes during a restart. */
    private static final Comparator<PeerState.Running> BEST_FIRST = Comparator.comparing(PeerState.Running::logEnd).reversed()
            .thenComparing(state -> state.peer().name()).thenComparing(state -> state.peer().id(), Long::compareUnsigned);

    private final ClusterView view;
    private final List<PeerState.Running> running;
    private final List<PeerState.InCluster> answers;
    private final Set<String> excluded;

    /** The survey of the view has at least one answer of a member that runs this bundle. */
    Survivors(ClusterView view) {
        this.view = view;
        running = view.survey().running(view.clusterId()).stream().sorted(BEST_FIRST).toList();
        answers = view.survey().all(PeerState.InCluster.class).values().stream().filter(state -> state.clusterId() == view.clusterId()).toList();
        excluded = PeerList.keys(running.stream().flatMap(state -> state.excluded().stream()).toList());
    }

    /** A voter forgets a silent leader when it campaigns. A learner never campaigns, so its leader counts only if that member confirms it. */
    boolean hasLeader(PeerState.Running state) {
        return state.leader() != 0 && (isVoter(state) || state.leader() == state.peer().id()
                || running.stream().anyMatch(other -> other.peer().id() == state.leader() && other.leader() == state.leader())
                || state.member(state.leader()).flatMap(view::answerOf).filter(PeerState.Unmanaged.class::isInstance).isPresent());
    }

    /** A member that has a leader. */
    Optional<PeerState.Running> anyWithLeader() {
        return running.stream().filter(this::hasLeader).findFirst();
    }

    private static boolean isVoter(PeerState.Running state) {
        return state.member(state.peer().id()).filter(member -> !member.learner()).isPresent();
    }

    /** The addresses at which a process with data of this cluster may run, according to any answer. */
    Set<String> addresses() {
        Set<String> addresses = listed();
        addresses.addAll(ClusterView.addressesOf(known().toList()));
        return addresses;
    }

    private Set<String> listed() {
        Stream<PeerState.Managed> peers = Stream.concat(running.stream(), view.survey().all(PeerState.Waiting.class).values().stream());
        return ClusterView.addresses(Stream.concat(view.list().urls().stream(), peers.flatMap(state -> state.peer().list().urls().stream())));
    }

    private Stream<ClusterMember> known() {
        return answers.stream().flatMap(state -> state.members().stream()).distinct();
    }

    /** True if an applicant or a later member has taken this member's place. */
    private boolean isLost(ClusterMember member) {
        return running.stream().anyMatch(state -> view.replaces(state.peer(), member))
                || view.survey().all(PeerState.Waiting.class).entrySet().stream()
                .anyMatch(answer -> answer.getValue().peer().isAt(answer.getKey()) && view.replaces(answer.getValue().peer(), member));
    }

    private boolean isSilent(ClusterMember member) {
        return view.answerOf(member).isEmpty() && !isLost(member)
                && view.survey().all(PeerState.Waiting.class).values().stream().noneMatch(waiting -> waiting.peer().id() == member.id());
    }

    private boolean isExcluded(ClusterMember member) {
        return isSilent(member) && (excluded.contains(label(member)) || PeerList.keys(member.peerUrls()).stream().anyMatch(excluded::contains));
    }

    private boolean isGivenUp(ClusterMember member) {
        return isLost(member) || isExcluded(member);
    }

    private static String label(ClusterMember member) {
        return member.name().isEmpty() ? PeerList.keys(member.peerUrls()).stream().findFirst().orElse(MemberIds.hex(member.id())) : member.name();
    }

    private static List<String> labels(Stream<ClusterMember> members) {
        return members.map(Survivors::label).distinct().sorted().toList();
    }

    /** The peers that may have data, do not answer, and are not excluded: members by name, and other listed peers by URL. */
    List<String> silent() {
        List<ClusterMember> members = known().filter(this::isSilent).toList();
        Set<String> urls = listed();
        urls.removeAll(view.survey().answers().keySet());
        running.forEach(state -> urls.removeAll(PeerList.keys(state.peer().urls())));
        members.forEach(member -> urls.removeAll(PeerList.keys(member.peerUrls())));
        Set<String> silent = new TreeSet<>(urls);
        if (!view.list().isComplete()) {
            silent.add(UNRESOLVED);
        }
        silent.removeAll(excluded);
        silent.addAll(labels(members.stream().filter(member -> !isExcluded(member))));
        return List.copyOf(silent);
    }

    /** Asks for the silent peers, which must not be none. */
    Notice askForSilent(String reason) {
        List<String> silent = silent();
        String unresolved = silent.contains(UNRESOLVED) ? "; '" + UNRESOLVED + "' stands for the peers that the list lacks: " + view.list().problem() : "";
        return Notice.forOperator(reason + unresolved, running.stream().findFirst()
                .<Notice.Advice>map(state -> new Notice.Advice.StartOrExclude(silent, state.peer().name())).orElse(new Notice.Advice.Start(silent)));
    }

    /** The notice for a cluster that cannot elect a leader, even if all silent peers that are not excluded come back; empty for any other cluster. */
    Optional<Notice> lostQuorum() {
        if (anyWithLeader().isPresent() || running.stream().anyMatch(this::mayBeElected)) {
            return Optional.empty();
        }
        return running.stream().map(Survivors::voters)
                .filter(voters -> !voters.isEmpty() && !isMajority(voters.stream().filter(voter -> !isGivenUp(voter)), voters)).findFirst()
                .map(voters -> advise(reason(voters)));
    }

    private static List<ClusterMember> voters(PeerState.Running state) {
        return state.members().stream().filter(member -> !member.learner()).toList();
    }

    private static boolean isMajority(Stream<ClusterMember> some, Collection<ClusterMember> voters) {
        return some.count() > voters.size() / 2;
    }

    /** A candidate asks the voters that it has applied, and a voter with a greater log refuses. */
    private boolean mayBeElected(PeerState.Running candidate) {
        List<ClusterMember> voters = voters(candidate);
        return isVoter(candidate) && isMajority(voters.stream().filter(voter -> !isGivenUp(voter) && !hasGreaterLog(voter, candidate)), voters);
    }

    private boolean hasGreaterLog(ClusterMember voter, PeerState.Running candidate) {
        return view.answerOf(voter).orElse(null) instanceof PeerState.Running state && state.logEnd().compareTo(candidate.logEnd()) > 0;
    }

    private String reason(List<ClusterMember> voters) {
        List<String> gone = labels(voters.stream().filter(this::isGivenUp));
        return "cluster " + MemberIds.hex(view.clusterId()) + " has no quorum, because " + gone.size() + " of its " + voters.size()
                + " voters have lost their data: " + String.join(", ", gone)
                + (excluded.isEmpty() ? "" : "; the operator has excluded " + String.join(", ", excluded));
    }

    private Notice advise(String reason) {
        PeerState.Running best = running.getFirst();
        if (!addresses().stream().allMatch(view.survey()::hasAsked)) {
            // An applicant asks only its own list. A member asks the other addresses in its next round.
            return Notice.forOperator(reason + ". The log of " + best.peer().name() + " says how to go on when that member has asked all peers");
        }
        if (!silent().isEmpty()) {
            return askForSilent(reason + ". A member to go on with is named when all peers have answered, because a silent one may have later writes");
        }
        Set<String> unknown = view.survey().all(PeerState.InCluster.class).entrySet().stream().filter(answer -> answers.contains(answer.getValue()))
                .filter(answer -> !(answer.getValue() instanceof PeerState.Running)).map(Map.Entry::getKey)
                .collect(Collectors.toCollection(TreeSet::new));
        // An applied index proves nothing: acknowledged writes may follow it in the log.
        if (!unknown.isEmpty() && answers.stream().anyMatch(state -> !(state instanceof PeerState.Running other && other.peer().id() == best.peer().id()))) {
            return Notice.forOperator(reason + ". The logs cannot be compared, because etcd or Tenon without --tenon-peers runs at "
                    + String.join(", ", unknown) + ". Attach the missing volumes again, start Tenon with that flag there, or " + RECOVER);
        }
        return Notice.forOperator(reason, new Notice.Advice.Force(best.peer().name()));
    }
}
