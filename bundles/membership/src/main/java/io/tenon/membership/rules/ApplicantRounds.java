package io.tenon.membership.rules;

import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.cluster.NodeIdentity;
import io.tenon.spi.discovery.Applicant;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The rounds of a process without a log, until it founds a cluster or a cluster has added it (ADR 52). Owned by the thread of the rules. */
public final class ApplicantRounds {
    private static final Logger LOG = LoggerFactory.getLogger(ApplicantRounds.class);
    private static final Duration MIN_PAUSE = Duration.ofMillis(100);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(1);
    /** The pause is this part of the time waited so far. */
    private static final int PAUSE_DIVISOR = 20;
    /** Peers start, and lists and backups arrive, within this time. A founding that takes longer needs an operator. */
    private static final Duration FOUNDING_TIMEOUT = Duration.ofMinutes(1);

    private final Surroundings process;
    private final Applicant applicant;
    private final Notice.Board notices;
    private final Askers askers;
    private final Surveyor surveyor;
    private final ClientApiAdmission clientApi;
    private final FoundingPermission permission;
    private final Optional<FoundingRecovery> recovery;
    private final long startNanos;
    /** The end of the last round in which a member has answered, or the start. */
    private long lastMemberNanos;
    /** The founders that were told since this round began that this disk is empty. Guarded by this object, like {@link #decided}. */
    private final Set<Long> toldFounders = new HashSet<>();
    private boolean decided;

    public ApplicantRounds(Surroundings process, Applicant applicant, ClusterEvidence evidence) {
        this(process, applicant, evidence, Optional.empty());
    }

    /** @param source empty if a new cluster begins empty */
    public ApplicantRounds(Surroundings process, Applicant applicant, ClusterEvidence evidence, Optional<FoundingRecovery.Recovery> source) {
        this.process = process;
        recovery = source.map(present -> new FoundingRecovery(present, process.thread()));
        this.applicant = applicant;
        notices = new Notice.Board(process.thread());
        askers = new Askers(process.thread());
        surveyor = new Surveyor(process);
        clientApi = new ClientApiAdmission(process);
        permission = new FoundingPermission(process, evidence, applicant.formerClusterId(), source.map(FoundingRecovery.Recovery::source).orElse(""));
        startNanos = process.thread().nowNanos();
        lastMemberNanos = startNanos;
    }

    /** Begins the rounds. Thread-safe. */
    public void start() {
        process.thread().execute(this::round);
    }

    /** Thread-safe. */
    public Notice notice() {
        return notices.current();
    }

    /** Answers another process. Thread-safe. */
    public synchronized void answer(PeerRequest request, Reply<PeerAnswer> reply) {
        Survey.Question question = Survey.Question.of(request);
        askers.note(question);
        if (decided || toldFounders.size() > PeersChoice.MAX_PEERS) {
            reply.refuse(Refusals.SERVER_STOPPED);
            return;
        }
        if (question.role() == Survey.Question.Role.FOUNDER) {
            toldFounders.add(question.id());
        }
        PeerState.Waiting state = permission.answer(process.peer(applicant.memberId()));
        reply.accept(PeerState.write(recovery.isPresent() ? state.restoring() : state));
    }

    private void round() {
        synchronized (this) {
            toldFounders.clear();
        }
        recovery.ifPresent(FoundingRecovery::onRound);
        PeerState.Peer self = process.peer(applicant.memberId());
        Survey.Question.Role role = self.isFirst() ? Survey.Question.Role.FOUNDER : Survey.Question.Role.APPLICANT;
        surveyor.take(self.list().urls(), new Survey.Question(self.id(), role), survey -> onSurvey(self, survey));
    }

    private void onSurvey(PeerState.Peer self, Survey survey) {
        try {
            permission.update(self, survey);
        } catch (IOException failure) {
            waitFor(Notice.forOperator("cannot read or write the file " + ClusterEvidence.SIGHTING_FILE + "; repair the data directory: " + failure));
            return;
        }
        try {
            permission.offerNewId(self, survey, applicant);
        } catch (IOException failure) {
            waitFor(unwrittenId(failure));
            return;
        }
        if (!survey.all(PeerState.InCluster.class).isEmpty()) {
            lastMemberNanos = process.thread().nowNanos();
        }
        decide(self, survey);
    }

    private void waitFor(Notice notice) {
        notices.post(notice);
        pause(notice);
    }

    private void pause(Notice notice) {
        applicant.waitsFor(notice.text());
        long pauseNanos = Math.clamp((process.thread().nowNanos() - startNanos) / PAUSE_DIVISOR, MIN_PAUSE.toNanos(), MAX_PAUSE.toNanos());
        process.thread().schedule(Duration.ofNanos(pauseNanos), this::round);
    }

    private void decide(PeerState.Peer self, Survey survey) {
        List<PeerState.InCluster> members = survey.all(PeerState.InCluster.class).values().stream().filter(state -> mayJoin(self, state)).toList();
        List<PeerState.InCluster> listing = members.stream().filter(state -> state.member(self.id()).isPresent()).toList();
        if (members.stream().anyMatch(state -> isUsed(self.id(), state))) {
            renewId();
        } else if (!listing.isEmpty()) {
            takePlace(self, listing);
        } else if (!self.list().hasAny(self.urls())) {
            waitFor(Notice.waiting("this process is not in the list of peers: it advertises " + self.urls() + ", and the list has " + self.list().urls()
                    + (self.list().isComplete() ? "" : "; " + self.list().problem())));
        } else if (survey.all(PeerState.InCluster.class).isEmpty()) {
            found(self, survey);
        } else if (members.isEmpty()) {
            waitFor(whyNotJoined(self, survey));
        } else if (members.stream().noneMatch(PeerState.Running.class::isInstance)) {
            clientApi.apply(self, survey, this::join, this::waitFor);
        } else {
            waitFor(whyNotAdded(self, members, survey));
        }
    }

    private boolean mayJoin(PeerState.Peer self, PeerState.InCluster state) {
        return (applicant.formerClusterId() == 0 || applicant.formerClusterId() == state.clusterId()) && !hasOtherToken(self, state);
    }

    private static boolean hasOtherToken(PeerState.Peer self, PeerState.InCluster state) {
        return state instanceof PeerState.Running running && !running.peer().token().equals(self.token());
    }

    /** The notice of a process that may join none of the members that have answered. */
    private Notice whyNotJoined(PeerState.Peer self, Survey survey) {
        SortedMap<String, PeerState.InCluster> members = survey.all(PeerState.InCluster.class);
        return members.entrySet().stream().filter(answer -> !hasOtherToken(self, answer.getValue())).findFirst()
                .map(answer -> Notice.forOperator("this process does not join cluster " + MemberIds.hex(answer.getValue().clusterId()) + " at "
                        + answer.getKey() + ", because it " + permission.formerClusterReason(), permission.formerClusterAdvice(self)))
                .orElseGet(() -> Notice.forOperator(members.firstKey() + " is a member of a cluster with another --initial-cluster-token; correct that flag "
                        + "or the list of peers"));
    }

    /** An id that has run without this log was copied with the volume, while that was still empty. */
    private static boolean isUsed(long id, PeerState.InCluster state) {
        return state instanceof PeerState.Running running && running.askerRemoved()
                || state.member(id).filter(member -> !member.clientUrls().isEmpty()).isPresent();
    }

    private void renewId() {
        try {
            applicant.renewMemberId();
            waitFor(Notice.waiting("the cluster has used the id of this disk, so this process applies with a new one"));
        } catch (IOException failure) {
            waitFor(unwrittenId(failure));
        }
    }

    private static Notice unwrittenId(IOException failure) {
        return Notice.forOperator("cannot write a new member id to the data directory: " + failure);
    }

    /** A cluster has this disk's id. */
    private void takePlace(PeerState.Peer self, List<PeerState.InCluster> listing) {
        Optional<List<ClusterMember>> founders = listing.stream().map(Founding::foundersOf).flatMap(Optional::stream).findFirst();
        // A founder that is still applying the first entries has only some of the founders, and no member has published itself then.
        Optional<PeerState.InCluster> grown = listing.stream()
                .filter(state -> state.members().stream().anyMatch(member -> !member.clientUrls().isEmpty())).findFirst();
        if (founders.isPresent() && commitTo(self, founders.get())) {
            begin(self, founders.get());
        } else if (founders.isEmpty() && grown.isPresent()) {
            join(new NodeIdentity(self.id(), grown.get().clusterId()), grown.get().members());
        } else {
            waitFor(Notice.waiting("the cluster is being founded"));
        }
    }

    private void found(PeerState.Peer self, Survey survey) {
        Optional<Notice> obstacle = Founding.obstacle(self, survey, permission.objection());
        List<ClusterMember> founders = Founding.founders(survey);
        if (obstacle.isEmpty() && (recovery.isPresent() || survey.all(PeerState.Waiting.class).values().stream().anyMatch(PeerState.Waiting::restores))) {
            restore(self, founders);
            return;
        }
        if (obstacle.isEmpty() && self.isFirst() && founders.stream().anyMatch(founder -> founder.id() == self.id()) && commitTo(self, founders)) {
            begin(self, founders);
        } else {
            waitFor(escalated(obstacle.orElse(Notice.waiting("all peers have empty disks, and " + self.list().urls().getFirst() + " founds the cluster")),
                    survey));
        }
    }

    /** The first peer becomes the only voter of the recovered cluster, and the others join it. That may take hours, so only a failure needs an operator. */
    private void restore(PeerState.Peer self, List<ClusterMember> peers) {
        Optional<FoundingRecovery> own = recovery.filter(_ -> self.isFirst() && peers.stream().anyMatch(peer -> peer.id() == self.id()));
        Optional<Notice> unfinished = own.flatMap(FoundingRecovery::advance);
        if (own.isPresent() && unfinished.isEmpty() && commitTo(self, peers)) {
            own.get().startMember();
            return;
        }
        Notice notice = unfinished.orElse(Notice.waiting("all peers have empty disks, and " + self.list().urls().getFirst() + " recovers the data"));
        notices.postProgress(notice);
        pause(notice);
    }

    private Notice escalated(Notice notice, Survey survey) {
        if (notice.needsOperator() || process.thread().nowNanos() - lastMemberNanos < FOUNDING_TIMEOUT.toNanos()) {
            return notice;
        }
        return Notice.forOperator(notice.text(), survey.failures().isEmpty()
                ? new Notice.Advice.Manual("This has lasted for over a minute: correct the cause, and read the logs of the other peers")
                : new Notice.Advice.Start(List.copyOf(survey.failures().keySet())));
    }

    /**
     * False if another founder than that of this cluster has just heard that this disk is empty: it may found a second cluster with it. That happens when the
     * first founder has lost its disk, or its place at the head of the list.
     */
    private synchronized boolean commitTo(PeerState.Peer self, List<ClusterMember> founders) {
        long first = founders.stream().min(Comparator.comparing(founder -> Collections.min(PeerList.keys(founder.peerUrls())))).orElseThrow().id();
        decided = toldFounders.stream().allMatch(id -> id == first || id == self.id());
        return decided;
    }

    private void begin(PeerState.Peer self, List<ClusterMember> founders) {
        long clusterId = Founding.clusterId(founders);
        LOG.info("starting as a founder of the cluster member={} cluster={} founders={}", MemberIds.hex(self.id()), MemberIds.hex(clusterId),
                founders.stream().map(ClusterMember::name).sorted().toList());
        applicant.found(new NodeIdentity(self.id(), clusterId), founders);
    }

    private void join(NodeIdentity self, List<ClusterMember> members) {
        synchronized (this) {
            decided = true;
        }
        LOG.info("joining the cluster member={} cluster={}", MemberIds.hex(self.memberId()), MemberIds.hex(self.clusterId()));
        applicant.join(self, members);
    }

    private Notice whyNotAdded(PeerState.Peer self, List<PeerState.InCluster> members, Survey survey) {
        List<PeerState.Running> managed = members.stream().filter(PeerState.Running.class::isInstance).map(PeerState.Running.class::cast)
                .sorted(Comparator.comparing((PeerState.Running state) -> state.leader() != state.peer().id())
                        .thenComparingLong(state -> -state.applied()))
                .toList();
        PeerState.Running best = managed.getFirst();
        String cluster = "cluster " + MemberIds.hex(best.clusterId());
        if (managed.stream().allMatch(state -> state.leader() == 0)) {
            return Notice.ofLostQuorum(best, survey, self.list()).map(lost -> askers.check(lost, survey))
                    .orElse(Notice.waiting(cluster + " has no leader, so it cannot add this process; peers without an answer: " + survey.failures().keySet()));
        }
        if (!best.peer().list().hasAny(self.urls())) {
            return Notice.waiting(cluster + " adds this process when its leader's list has it; " + best.peer().name() + " has " + best.peer().list().urls());
        }
        ClusterView view = new ClusterView(best.clusterId(), best.members(), self.list(), survey);
        return best.members().stream().filter(member -> member.name().equals(self.name()) && view.answerOf(member).isPresent()).findFirst()
                .map(twin -> Notice.forOperator("the member at " + twin.peerUrls() + " has this process's name; give each its own --name"))
                .or(() -> best.members().stream().filter(ClusterMember::learner).findFirst()
                        .map(learner -> Notice.waiting(cluster + " adds this process when the learner " + learner.name() + " is promoted or removed")))
                .orElse(Notice.waiting(cluster + " has not added this process yet; its leader must be able to connect to " + self.urls()));
    }
}
