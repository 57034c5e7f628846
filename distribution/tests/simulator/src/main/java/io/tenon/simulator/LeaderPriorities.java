package io.tenon.simulator;

import com.google.protobuf.ByteString;
import io.tenon.api.CallContext;
import io.tenon.api.Reply;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.raft.priority.PriorityLoop;
import io.tenon.simulator.check.Violation;
import io.tenon.simulator.member.SimulatedMember;
import io.tenon.simulator.member.SimulatedMembers;
import io.tenon.simulator.member.SimulatedProcess;
import io.tenon.simulator.member.SimulationContext;
import io.tenon.simulator.world.NetworkConditions;
import io.tenon.simulator.world.RandomStream;
import io.tenon.wire.etcdserverpb.PutRequest;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The end of a run in which the members get priorities for leading. Some stay without the option, as members of etcd. Leadership has to reach the best member
 * that is fit, and to stay there. When an operator moves it away again and again, the moves back have to become rare. All the time, no write of a member with
 * a fast disk may fail or wait for an election timeout. Source: ADR 82.
 */
final class LeaderPriorities {
    private static final long MILLISECOND = 1_000_000;
    private static final long DEFAULT = 100;
    /** The first stands for a member without the option. */
    private static final List<Long> CHOICES = List.of(-1L, 0L, 0L, 50L, DEFAULT, 200L, 200L, 300L);
    /** In election timeouts: the hold-down time of 30, the confirmations of five members, and a second move after a first one. */
    private static final int SETTLE_ELECTIONS = 80;
    private static final int WARM_UP_ELECTIONS = 10;
    private static final int REST_BEFORE_ELECTIONS = 3;
    private static final int REST_ELECTIONS = 35;
    /** The checks of the keyspace make each put expensive. */
    private static final double PUTS_IN_A_LOOK = 0.4;
    /** Pauses of 30, 60 and 120 allow three moves in this time. Without damping there would be five. */
    private static final int DISTURBED_ELECTIONS = 180;
    private static final int MAX_MOVES_OF_A_MEMBER = 3;

    private final SimulationContext context;
    private final SimulatedMembers members;
    private final RandomStream random;
    /** Lets some time pass. */
    private final Runnable proceed;
    private final long electionNanos;
    private final Map<SimulatedMember, Long> priorities = new LinkedHashMap<>();
    /** When each member was sent the put that it has not acknowledged yet. */
    private final Map<SimulatedMember, Long> openPutsNanos = new LinkedHashMap<>();
    private Optional<SimulatedMember> unfit = Optional.empty();
    private Trouble trouble = Trouble.NONE;

    /** What is wrong with one member: the leader warms up, or a follower has the trouble. */
    private enum Trouble { NONE, SLOW_DISK, UNHEALTHY, WARMING_UP }

    LeaderPriorities(SimulationContext context, SimulatedMembers members, RandomStream random, Runnable proceed) {
        this.context = context;
        this.members = members;
        this.random = random;
        this.proceed = proceed;
        electionNanos = members.settings().electionNanos();
    }

    /** Called when all members run and are voters. */
    void run() {
        context.network().weather(NetworkConditions.FAIR);
        // A transfer of the maintenance may still be under way.
        for (long untilNanos = nowNanos() + REST_BEFORE_ELECTIONS * electionNanos; nowNanos() < untilNanos;) {
            proceed.run();
        }
        if (members.all().size() >= 3) {
            trouble = random.of(List.of(Trouble.values()));
            unfit = switch (trouble) {
                case NONE -> Optional.empty();
                case WARMING_UP -> Optional.of(leader());
                case SLOW_DISK, UNHEALTHY -> Optional.of(random.of(members.all().stream().filter(member -> member != leader()).toList()));
            };
        }
        members.all().forEach(this::givePriority);
        context.trace().count("priorities with trouble " + trouble);
        long firstTerm = term();
        long best = members.all().stream().filter(this::isFit).mapToLong(priorities::get).max().orElseThrow();
        pass(WARM_UP_ELECTIONS, () -> { });
        require(trouble != Trouble.WARMING_UP || best == 0 || members.leader().filter(leader -> !isFit(leader)).isEmpty(), "a member leads all its warm-up");
        pass(SETTLE_ELECTIONS - WARM_UP_ELECTIONS, () -> { });
        // A member that warms up has the lowest priority, which is as good as any if all others have it, too.
        require(isFit(leader()) ? priorities.get(leader()) == best : trouble == Trouble.WARMING_UP && best == 0, "the leader is not the best member");
        require(term() - firstTerm < members.all().size(), "leadership has moved " + (term() - firstTerm) + " times");
        long settledTerm = term();
        pass(REST_ELECTIONS, () -> { });
        require(term() == settledTerm, "leadership moves without a reason");
        if (trouble == Trouble.NONE) {
            disturb();
        }
    }

    private void givePriority(SimulatedMember member) {
        // The unfit member has the highest priority, so that only its trouble keeps it from leading.
        long choice = isFit(member) ? random.of(CHOICES) : Collections.max(CHOICES) + 1;
        priorities.put(member, choice < 0 ? DEFAULT : choice);
        SimulatedProcess process = member.process().orElseThrow();
        if (choice >= 0) {
            process.call(() -> process.runPriorities(choice, new State(member, process)));
        }
        if (!isFit(member) && trouble == Trouble.SLOW_DISK) {
            // Nearly every sync takes the maximum, which is too short for a stall.
            member.pace().slowDisk(1_000 * electionNanos, electionNanos * 3 / 2);
        }
    }

    private boolean isFit(SimulatedMember member) {
        return unfit.filter(member::equals).isEmpty();
    }

    /** Moves leadership to the worst member whenever another one has it, as a member does whose disk stalls only while it leads. */
    private void disturb() {
        SimulatedMember worst = members.all().stream().filter(this::isFit).min(Comparator.comparing(priorities::get)).orElseThrow();
        Set<Long> lostTerms = new HashSet<>();
        pass(DISTURBED_ELECTIONS, () -> members.leader().filter(leader -> leader != worst).flatMap(SimulatedMember::process).ifPresent(leader -> {
            if (lostTerms.add(leader.status().orElseThrow().term())) {
                leader.call(() -> leader.proposals().transferLeadership(worst.id()));
            }
        }));
        long acting = priorities.values().stream().filter(priority -> priority > DEFAULT).count() + (priorities.get(worst) < DEFAULT ? 1 : 0);
        require(lostTerms.size() <= 1 + MAX_MOVES_OF_A_MEMBER * acting, "leadership flaps: " + lostTerms.size() + " moves");
    }

    private void pass(int elections, Runnable eachLook) {
        long untilNanos = nowNanos() + elections * electionNanos;
        while (nowNanos() < untilNanos) {
            SimulatedMember caller = random.of(members.all().stream().filter(this::isFit).toList());
            if (random.happens(PUTS_IN_A_LOOK) && openPutsNanos.putIfAbsent(caller, nowNanos()) == null) {
                put(caller);
            }
            eachLook.run();
            proceed.run();
            openPutsNanos.forEach((member, sentNanos) -> require(nowNanos() - sentNanos < electionNanos * 3 / 4,
                    "a put at " + member.name() + " has not succeeded within " + (nowNanos() - sentNanos) / MILLISECOND + " ms"));
        }
    }

    /** A put that is refused stays open, and so is a violation soon. */
    private void put(SimulatedMember member) {
        SimulatedProcess process = member.process().orElseThrow();
        process.call(() -> process.keys().put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("probe")).build(), new CallContext(process.home(), ""),
                Reply.of(_ -> openPutsNanos.remove(member), refusal -> context.trace().note(0, () -> "a put is refused: " + refusal.text()))));
    }

    private SimulatedMember leader() {
        return members.leader().orElseThrow(() -> new Violation("LeaderPriorities", "there is no leader"));
    }

    private long term() {
        return leader().process().flatMap(SimulatedProcess::status).orElseThrow().term();
    }

    private long nowNanos() {
        return context.schedule().nowNanos();
    }

    private void require(boolean holds, String problem) {
        if (!holds) {
            throw new Violation("LeaderPriorities", "%s; the priorities are %s, the leader is %s, and %s has the trouble %s".formatted(problem,
                    priorities.values(), members.leader().map(SimulatedMember::name).orElse("none"), unfit.map(SimulatedMember::name).orElse("none"), trouble));
        }
    }

    /** What the bundle's component reads from a real node. */
    private final class State implements PriorityLoop.Node {
        private final SimulatedMember member;
        private final SimulatedProcess process;

        State(SimulatedMember member, SimulatedProcess process) {
            this.member = member;
            this.process = process;
        }

        @Override
        public Optional<ConsensusStatus> consensus() {
            return process.status();
        }

        @Override
        public void voters(Reply<List<Long>> reply) {
            reply.accept(members.all().stream().map(SimulatedMember::id).toList());
        }

        @Override
        public boolean isWarmingUp() {
            return !isFit(member) && trouble == Trouble.WARMING_UP;
        }

        @Override
        public boolean isHealthy() {
            return isFit(member) || trouble == Trouble.SLOW_DISK;
        }

        @Override
        public boolean hasCorruptAlarm() {
            return false;
        }

        @Override
        public CompletableFuture<Boolean> differs() {
            return CompletableFuture.completedFuture(false);
        }

        /** No member restarts in this step. */
        @Override
        public int savedTakeovers() {
            return 0;
        }

        @Override
        public void saveTakeovers(int takeovers) {
            context.trace().count("takeover by priority saved");
        }
    }
}
