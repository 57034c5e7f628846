package io.tenon.simulator.managed;

import static io.tenon.simulator.managed.ManagedWorld.SECOND;

import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.NodeIdentity;
import io.tenon.membership.rules.ApplicantRounds;
import io.tenon.membership.rules.ClusterEvidence;
import io.tenon.membership.rules.MemberChange;
import io.tenon.membership.rules.MemberRounds;
import io.tenon.membership.rules.Notice;
import io.tenon.membership.rules.StopGuard;
import io.tenon.membership.rules.Surroundings;
import io.tenon.runtime.member.bootstrap.NewCluster;
import io.tenon.runtime.member.peer.PeerAddresses;
import io.tenon.simulator.member.SimulatedMember;
import io.tenon.simulator.member.SimulatedProcess;
import io.tenon.simulator.world.RandomStream;
import io.tenon.spi.discovery.Applicant;
import io.tenon.spi.log.LogBeginning;
import io.tenon.spi.log.LogIdentity;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** One process of a pod. It runs the real rules of managed membership, and stands for the components and the launcher around them. */
final class PodProcess implements Surroundings.Scheduler {
    private static final Duration LOOK_PAUSE = Duration.ofMillis(500);

    private final Pod pod;
    private final Volume volume;
    private final Platform platform;
    private final ManagedWorld world;
    private final RandomStream random;
    private final Surroundings surroundings;
    private BiConsumer<PeerRequest, Reply<PeerAnswer>> endpoint = (_, reply) -> reply.refuse(Refusals.SERVER_STOPPED);
    private Supplier<List<Notice>> notices = List::of;
    private Optional<StopGuard> guard = Optional.empty();
    /** The content of the file {@code exclude-peers} that the rules have. */
    private List<String> excluded = List.of();
    private boolean memberHasAnswered;
    private boolean terminating;
    private boolean released;
    private boolean closed;

    PodProcess(Pod pod, RandomStream random) {
        this.pod = pod;
        this.random = random;
        volume = pod.volume();
        platform = pod.platform();
        world = platform.world();
        surroundings = new Surroundings(new Surroundings.Settings(pod.name(), List.of(pod.url()), platform.settings().token(), true, 1),
                platform.listFor(pod), platform.network().callsOf(pod, () -> memberHasAnswered = true), this, random.bits() | 1);
    }

    void begin() {
        Optional<List<Volume.Log>> force = volume.forceRequest;
        volume.forceRequest = Optional.empty();
        if (volume.log.isEmpty()) {
            apply();
            return;
        }
        force.ifPresentOrElse(others -> platform.histories().force(pod, others), volume.log.get().member()::start);
        runMember();
    }

    private void apply() {
        WaitingMember applicant = new WaitingMember();
        if (volume.nextId == 0) {
            applicant.renewMemberId();
        }
        ApplicantRounds rounds = new ApplicantRounds(surroundings, applicant, applicant);
        endpoint = rounds::answer;
        notices = () -> List.of(rounds.notice());
        rounds.start();
    }

    private void runMember() {
        pod.onMemberStarted();
        RunningMember member = new RunningMember(pod.process().orElseThrow());
        PeerAddresses book = member.process.book();
        book.hint(List.of(), Set.of());
        book.onChange(() -> platform.histories().requireOwnAddresses(pod, book.page()));
        MemberRounds rounds = new MemberRounds(surroundings, member, volume);
        if (rounds.refusal().isPresent()) {
            world.count("start refused for its token");
            pod.condition(Pod.Condition.BROKEN);
            pod.kill();
            return;
        }
        StopGuard stop = new StopGuard(surroundings, member, rounds);
        guard = Optional.of(stop);
        endpoint = rounds::answer;
        notices = () -> List.of(rounds.notice(), stop.notice());
        rounds.start();
        look(rounds, member);
    }

    /** The periodic work of the components. */
    private void look(MemberRounds rounds, RunningMember member) {
        member.progress().filter(now -> now.consensus().leader() != 0).ifPresent(now -> {
            volume.sighting = Optional.of(new ClusterEvidence.Sighting.Seen(now.clusterId()));
            platform.foundedFile().write();
            platform.backup().write();
        });
        readOperatorFiles(rounds);
        if (platform.histories().learnsOfRemoval(pod)) {
            schedule(Duration.ofNanos(random.between(0, SECOND)), this::onRemoved);
        } else {
            schedule(LOOK_PAUSE, () -> look(rounds, member));
        }
    }

    private void readOperatorFiles(MemberRounds rounds) {
        MemberRounds.Standing standing = rounds.standing();
        if (standing != MemberRounds.Standing.UNDECIDED) {
            volume.forceRequest = Optional.empty();
        }
        if (standing == MemberRounds.Standing.HAS_LEADER) {
            volume.excluded.clear();
        }
        if (!volume.excluded.equals(excluded)) {
            excluded = List.copyOf(volume.excluded);
            rounds.exclude(excluded);
        }
    }

    private void onRemoved() {
        world.count("removed member sets its data aside");
        pod.end(SimulatedMember::killed);
        volume.formerClusterId = volume.log.orElseThrow().clusterId();
        volume.removeMemberFolder();
        if (!terminating) {
            pod.start();
        }
    }

    void terminate() {
        if (terminating) {
            return;
        }
        terminating = true;
        world.note(pod.name() + " is asked to stop");
        guard.ifPresentOrElse(stop -> stop.request(platform.settings().stopWait(), this::onReleased), () -> pod.end(SimulatedMember::killed));
    }

    private void onReleased(StopGuard.Release release) {
        platform.checks().release(pod, release);
        released = true;
        pod.process().orElseThrow().drain(() -> true,
                () -> schedule(Duration.ofNanos(random.exponentialNanos(SECOND / 5)), () -> pod.end(SimulatedMember::stopped)));
    }

    boolean isTerminating() {
        return terminating;
    }

    boolean isReleased() {
        return released;
    }

    List<Notice> notices() {
        return notices.get();
    }

    void answer(PeerRequest request, Reply<PeerAnswer> reply) {
        endpoint.accept(request, reply);
    }

    void close() {
        closed = true;
    }

    @Override
    public long nowNanos() {
        return world.nowNanos();
    }

    @Override
    public void schedule(Duration delay, Runnable work) {
        world.after(delay.toNanos(), () -> {
            if (!closed) {
                work.run();
            }
        });
    }

    private final class WaitingMember implements Applicant, ClusterEvidence {

        @Override
        public long memberId() {
            return volume.nextId;
        }

        @Override
        public void renewMemberId() {
            volume.nextId = random.bits() | 1;
        }

        @Override
        public long formerClusterId() {
            return volume.formerClusterId;
        }

        @Override
        public void waitsFor(String reason) {
            if (memberHasAnswered && volume.sawMemberNanos.isEmpty()) {
                volume.sawMemberNanos = Optional.of(nowNanos());
            }
            memberHasAnswered = false;
        }

        @Override
        public void found(NodeIdentity self, List<ClusterMember> founders) {
            platform.histories().onFounding(pod, self.clusterId(), founders);
            createLog(NewCluster.beginning(new LogIdentity(self.memberId(), self.clusterId()), founders), founders);
        }

        @Override
        public void join(NodeIdentity self, List<ClusterMember> members) {
            createLog(LogBeginning.empty(new LogIdentity(self.memberId(), self.clusterId())), members);
        }

        /** The process may end between its decision and the creation of its log. */
        private void createLog(LogBeginning beginning, List<ClusterMember> members) {
            schedule(Duration.ofNanos(random.exponentialNanos(SECOND / 10)), () -> {
                volume.log = Optional.of(platform.histories().createLog(pod, beginning, members));
                volume.nextId = 0;
                volume.log.get().member().start();
                runMember();
            });
        }

        @Override
        public Optional<Sighting> sighting() {
            return volume.sighting;
        }

        @Override
        public void remember(Sighting sighting) {
            volume.sighting = Optional.of(sighting);
        }

        @Override
        public void forget() {
            volume.sighting = Optional.empty();
        }

        @Override
        public Finding foundedFile() {
            return platform.foundedFile().read();
        }

        @Override
        public Finding backup() {
            return platform.backup().read();
        }

        /** The other rules have to be safe although the operator allows each bootstrap. */
        @Override
        public boolean isConclusive() {
            return true;
        }
    }

    private final class RunningMember implements MemberRounds.Member {
        private final SimulatedProcess process;

        RunningMember(SimulatedProcess process) {
            this.process = process;
        }

        @Override
        public Optional<MemberRounds.Progress> progress() {
            return process.status().map(status -> new MemberRounds.Progress(process.parts().identity().clusterId(), status,
                    process.parts().applyLoop().applied().index()));
        }

        @Override
        public void members(Reply<List<ClusterMember>> reply) {
            reply.accept(process.parts().machines().membership().members());
        }

        @Override
        public void currentMembers(Reply<List<ClusterMember>> reply) {
            process.call(() -> process.proposals().awaitLinearizable(Reply.of(index -> members(reply), reply::refuse)));
        }

        @Override
        public boolean isRemoved(long id) {
            return process.book().page().removed().contains(id);
        }

        @Override
        public void carryOut(MemberChange change, Reply<Object> reply) {
            platform.checks().change(pod, change);
            if (change.kind() == MemberChange.Kind.HAND_OVER) {
                process.call(() -> process.consensus().ifPresent(consensus -> consensus.transferLeadership(change.member().id())));
                reply.accept(change);
            } else {
                platform.histories().onChange(volume.log.orElseThrow().history(), change);
                process.call(() -> change.propose(process.proposals(), Reply.of(reply::accept, reply::refuse)));
            }
        }

        @Override
        public void hint(List<PeerAddress> addresses) {
            process.book().hint(addresses);
        }

        @Override
        public void hint(List<PeerAddress> addresses, Set<Long> admitted) {
            process.book().hint(addresses, admitted);
        }

        @Override
        public boolean admitsAll() {
            return process.book().admitsAll();
        }
    }
}
