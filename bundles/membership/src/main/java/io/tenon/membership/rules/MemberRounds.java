package io.tenon.membership.rules;

import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerRequest;
import java.net.URI;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rounds of a running member: it asks its peers, tells its transport where they are, and makes the next change if it is the coordinator (ADR 52). Owned by
 * the thread of the rules, except where a method says otherwise.
 */
public final class MemberRounds {
    /** The path of {@link #answer} on the peer port. */
    public static final String PATH = PeerState.PATH;
    private static final Logger LOG = LoggerFactory.getLogger(MemberRounds.class);
    private static final Duration TICK = Duration.ofMillis(250);
    /** The pause between rounds while something is to be done, and while all is in order. */
    private static final Duration BUSY_PAUSE = Duration.ofMillis(500);
    private static final Duration IDLE_PAUSE = Duration.ofSeconds(5);
    /** The most addresses that a member without a leader asks on the word of its peers. */
    private static final int MAX_HEARD = 4 * PeersChoice.MAX_PEERS;

    private final Surroundings process;
    private final Member member;
    private final Coordinator coordinator;
    private final Diagnosis diagnosis = new Diagnosis();
    private final CopyCheck copies;
    private final Notice.Board notices;
    private final Askers askers;
    private final Surveyor surveyor;
    private final Map<MemberChange.Kind, AtomicLong> changes = new EnumMap<>(MemberChange.Kind.class);
    /** An applicant has asked since the last round began. */
    private volatile boolean asked;
    private volatile PeerState.StopPhase stop = PeerState.StopPhase.STAYING;
    private volatile List<String> excluded = List.of();
    private volatile Standing standing = Standing.UNDECIDED;
    /** The addresses in the lists and members of the last answers, while this member has no leader. */
    private List<String> heard = List.of();
    /** What the last round found. */
    private Optional<Outcome> last = Optional.empty();

    /** The running member. Thread-safe; nothing blocks. */
    public interface Member {

        /** Empty while the member or its consensus does not run. */
        Optional<Progress> progress();

        /** The members that are applied here. */
        void members(Reply<List<ClusterMember>> reply);

        /** The members, by a linearizable read. */
        void currentMembers(Reply<List<ClusterMember>> reply);

        boolean isRemoved(long id);

        /** Carries the change out, and answers when it is done. */
        void carryOut(MemberChange change, Reply<Object> reply);

        /** As {@code PeerHints.hint}. */
        void hint(List<PeerAddress> addresses);

        /** As {@code PeerHints.hint}. */
        void hint(List<PeerAddress> addresses, Set<Long> admitted);

        /** As {@code PeerHints.admitsAll}. */
        boolean admitsAll();
    }

    /** What the last round means for an operator's request to force a new cluster from this member. */
    public enum Standing {
        HAS_LEADER,
        /** The advice names another member, or another member leads without this one. */
        BEHIND,
        UNDECIDED
    }

    /** The position of the running member. */
    public record Progress(long clusterId, ConsensusStatus consensus, long applied) {
    }

    /** @param standsIn the leader does not run this bundle, and this member is the first that does */
    private record Outcome(long leader, PeerList list, boolean standsIn, Duration pause, long endNanos) {
    }

    /** Blocks on the disk. */
    public MemberRounds(Surroundings process, Member member, DiskRecords disk) {
        this.process = process;
        this.member = member;
        copies = new CopyCheck(process, member, disk);
        coordinator = new Coordinator(process.settings());
        notices = new Notice.Board(process.thread());
        askers = new Askers(process.thread());
        surveyor = new Surveyor(process);
        Stream.of(MemberChange.Kind.values()).forEach(kind -> changes.put(kind, new AtomicLong()));
    }

    /** Begins the rounds, which end with the thread. Thread-safe. */
    public void start() {
        process.thread().execute(this::tick);
    }

    /** Thread-safe. */
    public Notice notice() {
        return notices.current();
    }

    /** Why the process has to end without a start. If it runs nevertheless, it stays isolated. Thread-safe. */
    public Optional<Notice> refusal() {
        return copies.refusal();
    }

    /** Every answer that is made after this call has the phase. Thread-safe. */
    void announce(PeerState.StopPhase phase) {
        stop = phase;
    }

    /** False before the member first runs, and for a copy that stays isolated. True while consensus is away for an update. */
    boolean mayVote() {
        return (last.isPresent() || member.progress().isPresent()) && copies.objection().isEmpty();
    }

    /** Takes the names or URLs of the peers whose data the operator has given up, in the place of the earlier ones. Thread-safe. */
    public void exclude(List<String> peers) {
        List<String> keys = List.copyOf(PeerList.keys(peers));
        process.thread().execute(() -> excluded = keys);
    }

    /** Thread-safe. */
    public Standing standing() {
        Standing found = standing;
        return found == Standing.HAS_LEADER && member.progress().filter(now -> now.consensus().leader() != 0).isEmpty() ? Standing.UNDECIDED : found;
    }

    /** How many changes of this kind this member has made. Thread-safe. */
    public long count(MemberChange.Kind kind) {
        return changes.get(kind).get();
    }

    /** Answers another process. Thread-safe. */
    public void answer(PeerRequest request, Reply<PeerAnswer> reply) {
        Survey.Question question = Survey.Question.of(request);
        askers.note(question);
        if (question.role() != Survey.Question.Role.MEMBER) {
            asked = true;
        }
        Optional<Progress> now = member.progress();
        // No peer may count on a member that stays isolated, or choose its data.
        if (now.isEmpty() || copies.objection().isPresent()) {
            reply.refuse(Refusals.SERVER_STOPPED);
            return;
        }
        member.members(Reply.of(members -> reply.accept(PeerState.write(state(now.get(), members, question.id()))), reply::refuse));
    }

    private PeerState.Running state(Progress now, List<ClusterMember> members, long asker) {
        ConsensusStatus status = now.consensus();
        PeerState.LogEnd logEnd = new PeerState.LogEnd(status.lastTerm(), status.lastIndex());
        return new PeerState.Running(process.peer(status.id()), now.clusterId(), status.leader(), now.applied(), members, member.isRemoved(asker), logEnd,
                stop, excluded, copies.generationFor(asker));
    }

    private void tick() {
        Optional<Progress> now = member.progress();
        if (now.isEmpty()) {
            askers.listenAgain();
        }
        if (now.filter(this::isDue).isEmpty()) {
            tickLater();
            return;
        }
        asked = false;
        ConsensusStatus status = now.get().consensus();
        if (status.isLeader() || last.filter(outcome -> outcome.standsIn() && outcome.leader() == status.leader()).isPresent()) {
            member.currentMembers(Reply.of(process.thread(), members -> survey(now.get(), members, view -> coordinate(now.get(), view)),
                    refusal -> observe(now.get())));
        } else {
            observe(now.get());
        }
    }

    private void tickLater() {
        process.thread().schedule(TICK, this::tick);
    }

    private boolean isDue(Progress now) {
        return last.map(outcome -> outcome.leader() != now.consensus().leader() || !outcome.list().equals(process.list().get())
                || process.thread().nowNanos() - outcome.endNanos() >= (asked && now.consensus().isLeader() ? TICK : outcome.pause()).toNanos()).orElse(true);
    }

    /** A round that changes no member. */
    private void observe(Progress now) {
        coordinator.pause();
        member.members(Reply.of(process.thread(), members -> survey(now, members, view -> tickLater()), refusal -> tickLater()));
    }

    private void survey(Progress now, List<ClusterMember> members, Consumer<ClusterView> then) {
        PeerList list = process.list().get();
        Stream<String> registered = ClusterView.addressesOf(members).stream().limit(PeersChoice.MAX_PEERS);
        copies.prepare(now.consensus().id(), members);
        List<String> addresses = Stream.of(list.urls().stream(), registered, heard.stream(), askersToAsk(now.consensus(), members).stream())
                .flatMap(urls -> urls).toList();
        surveyor.take(addresses, Survey.Question.ofMember(now.consensus().id(), process.settings()), survey -> {
            ClusterView view = copies.judge(now, new ClusterView(now.clusterId(), members, list, survey));
            conclude(now, view);
            copies.objection().ifPresentOrElse(_ -> tickLater(), () -> then.accept(view));
        });
    }

    /** The addresses of askers that this member's log may lack. No list may have them either, and they may be its only way to a leader. */
    private List<String> askersToAsk(ConsensusStatus self, List<ClusterMember> members) {
        List<Long> known = members.stream().map(ClusterMember::id).toList();
        if (!known.contains(self.id())) {
            return askers.addresses(id -> id != self.id());
        }
        return self.leader() == 0 ? askers.addresses(id -> !known.contains(id) && !member.isRemoved(id)) : List.of();
    }

    private void conclude(Progress now, ClusterView view) {
        ConsensusStatus status = now.consensus();
        List<PeerAddress> hints = hints(view, status.id());
        copies.connect(now, view, hints);
        boolean standsIn = standsIn(view, status);
        boolean inOrder = view.members().size() == view.list().urls().size()
                && view.members().stream().allMatch(known -> view.list().hasAny(known.peerUrls()) && !known.learner() && view.isLive(known));
        boolean busy = status.leader() == 0 || !member.admitsAll() || !hints.isEmpty() || (status.isLeader() || standsIn) && !inOrder;
        last = Optional.of(new Outcome(status.leader(), view.list(), standsIn, busy ? BUSY_PAUSE : IDLE_PAUSE, process.thread().nowNanos()));
        diagnose(state(now, view.members(), 0), view);
    }

    private void diagnose(PeerState.Running self, ClusterView asked) {
        ClusterView view = new ClusterView(asked.clusterId(), asked.members(), asked.list(), asked.survey().with(self));
        Survivors survivors = new Survivors(view);
        boolean hasLeader = survivors.hasLeader(self);
        heard = hasLeader ? List.of() : survivors.addresses().stream().limit(MAX_HEARD).toList();
        // An excluded peer that has come back may be named. Its restart must not let the advice name a second member.
        excluded = excluded.stream().filter(peer -> view.survey().running(view.clusterId()).stream()
                .noneMatch(state -> state.peer().name().equals(peer) || state.peer().isAt(peer))).toList();
        Notice notice = copies.objection().orElseGet(() -> diagnosis.next(self, view, process.thread().nowNanos()));
        boolean behind = notice.advice().filter(advice -> advice instanceof Notice.Advice.EmptyDisks
                || advice instanceof Notice.Advice.Force(String name) && !name.equals(self.peer().name())).isPresent();
        standing = hasLeader ? Standing.HAS_LEADER : behind ? Standing.BEHIND : Standing.UNDECIDED;
        notices.post(askers.check(notice, view.survey()));
    }

    /** The addresses at which members have answered, where the applied members have others or none. */
    private static List<PeerAddress> hints(ClusterView view, long self) {
        Map<Long, List<String>> urls = new TreeMap<>();
        if (view.member(self).isEmpty()) {
            // This member has not caught up with its own addition, so its members are older than those of any member that lists it.
            view.survey().all(PeerState.InCluster.class).values().stream()
                    .filter(state -> state.clusterId() == view.clusterId() && state.member(self).isPresent()).findFirst()
                    .ifPresent(state -> state.members().forEach(known -> urls.put(known.id(), known.peerUrls())));
        }
        view.listed(PeerState.Running.class).values().stream().filter(state -> state.clusterId() == view.clusterId())
                .forEach(state -> urls.put(state.peer().id(), state.peer().urls()));
        urls.remove(self);
        view.members().forEach(known -> urls.computeIfPresent(known.id(),
                (_, found) -> PeerList.keys(found).equals(PeerList.keys(known.peerUrls())) ? null : found));
        return urls.entrySet().stream().map(hint -> new PeerAddress(hint.getKey(),
                        hint.getValue().stream().map(PeersChoice::normalize).flatMap(Optional::stream).map(URI::create).toList()))
                .filter(hint -> !hint.urls().isEmpty()).toList();
    }

    private static boolean standsIn(ClusterView view, ConsensusStatus status) {
        return view.member(status.leader()).flatMap(view::answerOf).filter(PeerState.Unmanaged.class::isInstance).isPresent()
                && view.members().stream().filter(known -> view.answerOf(known).filter(PeerState.Running.class::isInstance).isPresent())
                .min(Comparator.comparing(ClusterMember::learner).thenComparing(ClusterMember::id, Long::compareUnsigned))
                .filter(first -> first.id() == status.id()).isPresent();
    }

    private void coordinate(Progress now, ClusterView view) {
        // A survey may take seconds, in which another member may have begun to coordinate.
        boolean sameTerm = member.progress().filter(later -> later.consensus().term() == now.consensus().term() && later.consensus().leader() != 0).isPresent();
        Optional<MemberChange> next = sameTerm ? coordinator.next(view, now.consensus(), process.thread().nowNanos()) : Optional.empty();
        if (next.isEmpty()) {
            tickLater();
            return;
        }
        MemberChange change = next.get();
        String kind = change.kind().name().toLowerCase(Locale.ROOT);
        LOG.info("changing the members change={} member={} name={} peer-urls={} reason=\"{}\"", kind, MemberIds.hex(change.member().id()),
                Notice.oneLine(change.member().name()), change.member().peerUrls(), change.reason());
        member.carryOut(change, Reply.of(process.thread(), done -> {
            changes.get(change.kind()).incrementAndGet();
            asked = true;
            tickLater();
        }, refusal -> {
            LOG.warn("the change of the members failed, will look again change={} reason=\"{}\"", kind, refusal.text());
            process.thread().schedule(IDLE_PAUSE, this::tick);
        }));
    }
}
