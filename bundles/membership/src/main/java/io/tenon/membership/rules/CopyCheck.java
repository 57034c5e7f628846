package io.tenon.membership.rules;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.MemberIds;
import io.tenon.spi.transport.PeerAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides with which members this one exchanges Raft messages, so that a copied or rolled-back volume does no harm (ADR 69). A member starts isolated. It
 * admits each peer whose answer gives no reason to object, and all members once it follows a leader. Owned by the thread of the rules, except where a method
 * says otherwise.
 */
final class CopyCheck {
    /** The file with the token, relative to the data directory. */
    static final String TOKEN_FILE = "member/tenon/TOKEN";
    /** How long a start waits for a list that cannot be read, and for a peer whose process runs without this bundle's answer. */
    static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);
    private static final Logger LOG = LoggerFactory.getLogger(CopyCheck.class);

    private final Surroundings process;
    private final MemberRounds.Member member;
    private final DiskRecords disk;
    private final GenerationKeeper generations;
    private final Optional<Notice> refusal;
    private final Set<Long> admitted = new TreeSet<>();
    /** The names of the peers that have heard a later generation of this disk, by their ids. */
    private final SortedMap<Long, String> witnesses = new TreeMap<>();
    /** The addresses that may be dialed: each was in the list, or a peer of this member's group has answered there. */
    private final Set<String> trusted = new TreeSet<>();
    private Optional<Long> firstRoundNanos = Optional.empty();
    /** Where the original of this disk has answered. */
    private Optional<String> original = Optional.empty();
    private boolean hasToken;
    private volatile Optional<Notice> objection;

    /** Blocks on the disk. */
    CopyCheck(Surroundings process, MemberRounds.Member member, DiskRecords disk) {
        this.process = process;
        this.member = member;
        this.disk = disk;
        generations = new GenerationKeeper(disk, process.thread());
        Optional<String> token = disk.token();
        hasToken = token.isPresent();
        refusal = token.filter(stored -> !stored.equals(process.settings().token())).map(stored -> Notice.forOperator("this data belongs to a cluster with "
                + "--initial-cluster-token " + stored + ", not " + process.settings().token() + ". If this is that cluster, correct the flag, or delete "
                + TOKEN_FILE + " in the data directory to change the token on purpose", separation()));
        objection = refusal;
    }

    /** Why this process must not start at all. Thread-safe. */
    Optional<Notice> refusal() {
        return refusal;
    }

    /** Why this member stays isolated. Thread-safe. */
    Optional<Notice> objection() {
        return objection;
    }

    /** Thread-safe. */
    PeerState.Generation generationFor(long asker) {
        return generations.answerFor(asker);
    }

    /** Called before each round, which may take seconds. A member that has not moved is no copy, so its token needs no answer. Blocks on the disk. */
    void prepare(long self, List<ClusterMember> members) {
        if (!hasMoved(self, members)) {
            storeToken();
        }
    }

    private boolean hasMoved(long self, List<ClusterMember> members) {
        return members.stream().anyMatch(known -> known.id() == self && !isHere(known));
    }

    private void storeToken() {
        if (!hasToken) {
            hasToken = true;
            disk.storeToken(process.settings().token());
        }
    }

    /** Judges the answers of a round, and returns them without those of other groups, which have this cluster's id but not this member. */
    ClusterView judge(MemberRounds.Progress now, ClusterView view) {
        long self = now.consensus().id();
        firstRoundNanos = firstRoundNanos.or(() -> Optional.of(process.thread().nowNanos()));
        SortedMap<String, PeerState.InCluster> strangers = view.survey().all(PeerState.InCluster.class);
        strangers.entrySet().removeIf(answer -> answer.getValue().clusterId() != view.clusterId() || belongs(view, self, answer));
        Survey own = new Survey(new TreeMap<>(view.survey().answers()), new TreeMap<>(view.survey().failures()));
        strangers.keySet().forEach(address -> {
            own.answers().remove(address);
            own.failures().put(address, "it has this cluster's data, but another list of peers or another token");
        });
        ClusterView group = new ClusterView(view.clusterId(), view.members(), view.list(), own);
        trust(group, strangers.keySet());
        if (refusal.isEmpty() && !member.admitsAll()) {
            objection = ofCopy(view, self, strangers.keySet().stream().filter(address -> isKnown(view, address)).toList()).or(() -> ofRollback(group, self));
        }
        return group;
    }

    private boolean belongs(ClusterView view, long self, Map.Entry<String, PeerState.InCluster> answer) {
        List<String> urls = process.settings().peerUrls();
        boolean listed = isListed(view, answer);
        boolean hasThisMember = answer.getValue().member(self).filter(this::isHere).isPresent();
        return switch (answer.getValue()) {
            case PeerState.Unmanaged _ -> hasThisMember || listed;
            case PeerState.Running state -> hasThisMember && (listed || isKnown(view, answer.getKey())) || state.peer().list().hasAny(urls)
                    || state.peer().token().equals(process.settings().token()) && (listed || state.peer().list().hasAny(view.list().urls()));
        };
    }

    /** False for an address that only a peer has told. A cluster of copies may run there, whose log still has this member at its present URL. */
    private static boolean isKnown(ClusterView view, String address) {
        return view.list().urls().contains(address) || ClusterView.addressesOf(view.members()).contains(address);
    }

    /** While the members change their URLs one at a time, the list of this one has the other processes under new names, or with another scheme. */
    private static boolean isListed(ClusterView view, Map.Entry<String, PeerState.InCluster> answer) {
        return view.list().urls().stream().anyMatch(url -> withoutScheme(url).equals(withoutScheme(answer.getKey()))
                || answer.getValue() instanceof PeerState.Running asked && view.survey().answers().get(url) instanceof PeerState.Running listed
                && asked.peer().equals(listed.peer()));
    }

    private static String withoutScheme(String url) {
        return url.substring(url.indexOf(':') + 1);
    }

    private boolean isHere(ClusterMember known) {
        return !Collections.disjoint(PeerList.keys(known.peerUrls()), PeerList.keys(process.settings().peerUrls()));
    }

    private void trust(ClusterView group, Set<String> strangers) {
        trusted.retainAll(PeerList.keys(group.members().stream().flatMap(known -> known.peerUrls().stream()).toList()));
        trusted.addAll(group.list().urls());
        group.survey().all(PeerState.InCluster.class).entrySet().stream().filter(answer -> answer.getValue().clusterId() == group.clusterId())
                .forEach(answer -> trusted.add(answer.getKey()));
        trusted.removeAll(strangers);
    }

    /** A member that runs where its log expects it is no copy, whatever runs elsewhere. */
    private Optional<Notice> ofCopy(ClusterView view, long self, List<String> strangers) {
        boolean moved = hasMoved(self, view.members());
        original = original.or(() -> view.survey().all(PeerState.Running.class).entrySet().stream()
                .filter(answer -> moved && answer.getValue().clusterId() == view.clusterId() && answer.getValue().peer().id() == self
                        && answer.getValue().peer().incarnation() != process.incarnation()).map(Map.Entry::getKey).findFirst());
        if (original.isPresent()) {
            return Optional.of(Notice.forOperator("this data is a copy: member " + MemberIds.hex(self) + " has also answered at " + original.get()
                    + ". If that process should have ended, stop it, and restart this one", separation()));
        }
        if (!moved || strangers.isEmpty()) {
            return Optional.empty();
        }
        String found = "cluster " + MemberIds.hex(view.clusterId()) + " also runs at " + String.join(" ", strangers) + ", with another list of peers or token";
        return Optional.of(view.list().isComplete()
                ? Notice.forOperator("this data is a copy: " + found + ". If this member has only moved, add it to the list there, or stop those processes",
                        separation())
                : Notice.waiting(found + ", and the list of this member is incomplete: " + view.list().problem()));
    }

    private Notice.Advice separation() {
        return new Notice.Advice.SeparateCopies(process.settings(), disk.directory());
    }

    /** A forced start removes all other members, and with them their objections: the operator has chosen this disk. */
    private Optional<Notice> ofRollback(ClusterView group, long self) {
        peers(group, self).stream().filter(generations::isOutdatedBy).filter(_ -> witnesses.size() < PeersChoice.MAX_PEERS)
                .forEach(peer -> witnesses.put(peer.peer().id(), peer.peer().name()));
        witnesses.keySet().removeIf(member::isRemoved);
        return witnesses.values().stream().findFirst().map(witness -> Notice.forOperator("this volume was rolled back: " + witness
                + " has seen a later state of it, so this member may have forgotten votes and acknowledged writes, and does not take part",
                new Notice.Advice.EmptyDisks(List.of(process.settings().name()))));
    }

    private static List<PeerState.Running> peers(ClusterView group, long self) {
        return group.survey().running(group.clusterId()).stream().filter(state -> state.peer().id() != self).toList();
    }

    /**
     * Tells the member whom it may reach, and where.
     *
     * @param group as {@link #judge} has returned it
     * @param moved the addresses at which members have answered, where the log has others
     */
    void connect(MemberRounds.Progress now, ClusterView group, List<PeerAddress> moved) {
        long self = now.consensus().id();
        List<PeerAddress> addresses = withoutOldAddresses(group, self, moved);
        if (objection.isPresent() || !member.admitsAll() && group.list().urls().isEmpty() && !hasTimedOut()) {
            member.hint(addresses, Set.of());
            return;
        }
        storeToken();
        List<PeerState.Running> peers = peers(group, self);
        generations.hear(peers, group.members(), member::isRemoved);
        if (member.admitsAll() || isUpToDate(now, group)) {
            peers.stream().filter(generations::isOutdatedBy).findFirst().ifPresent(peer -> LOG.warn("this volume was rolled back, and the member has taken "
                    + "part before a peer could tell; acknowledged writes may be lost peer={}", Notice.oneLine(peer.peer().name())));
            member.hint(addresses);
            generations.advance(now.consensus(), peers);
        } else {
            admit(group, self);
            member.hint(addresses, Set.copyOf(admitted));
        }
    }

    /** A member that catches up may still apply the addition of a member at an old address. */
    private static boolean isUpToDate(MemberRounds.Progress now, ClusterView group) {
        return now.consensus().leader() != 0 && group.survey().running(group.clusterId()).stream()
                .filter(state -> state.peer().id() == now.consensus().leader())
                .allMatch(leader -> leader.applied() <= now.applied() || Set.copyOf(leader.members()).equals(Set.copyOf(group.members())));
    }

    private boolean hasTimedOut() {
        return process.thread().nowNanos() - firstRoundNanos.orElseThrow() >= ANSWER_TIMEOUT.toNanos();
    }

    /** A leader is admitted on the word of its follower, because this member may not know its address, and a member of etcd knows of no generations. */
    private void admit(ClusterView group, long self) {
        admitted.add(self);
        peers(group, self).stream().filter(peer -> !generations.isRolledBack(peer)).flatMap(peer -> Stream.of(peer.peer().id(), peer.leader()))
                .filter(id -> id != 0).forEach(admitted::add);
        group.survey().all(PeerState.Unmanaged.class).values().stream().filter(state -> state.clusterId() == group.clusterId())
                .forEach(state -> state.members().forEach(known -> admitted.add(known.id())));
        group.members().stream().filter(known -> hasTimedOut() && PeerList.keys(known.peerUrls()).stream()
                .anyMatch(address -> trusted.contains(address) && group.survey().isUnavailable(address))).forEach(known -> admitted.add(known.id()));
    }

    /** The original of a copy may come back at an address of the log, so a member that is only known at an untrusted one gets no address. */
    private List<PeerAddress> withoutOldAddresses(ClusterView group, long self, List<PeerAddress> moved) {
        SortedMap<Long, PeerAddress> addresses = new TreeMap<>();
        group.members().stream().filter(known -> known.id() != self && !isTrusted(known.peerUrls().stream()))
                .forEach(known -> addresses.put(known.id(), new PeerAddress(known.id(), List.of())));
        moved.forEach(hint -> addresses.put(hint.id(), isTrusted(hint.urls().stream().map(Object::toString)) ? hint : new PeerAddress(hint.id(), List.of())));
        return List.copyOf(addresses.values());
    }

    /** No list can have a URL without a normal form, such as that of a socket file. */
    private boolean isTrusted(Stream<String> urls) {
        return urls.anyMatch(url -> PeersChoice.normalize(url).map(trusted::contains).orElse(true));
    }
}
