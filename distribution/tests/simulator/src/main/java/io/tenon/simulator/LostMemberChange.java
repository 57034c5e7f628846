package io.tenon.simulator;

import com.google.protobuf.ByteString;
import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.api.consensus.EntryType;
import io.tenon.simulator.check.Invariant;
import io.tenon.simulator.member.SimulatedMember;
import io.tenon.simulator.member.SimulatedMembers;
import io.tenon.simulator.member.SimulatedProcess;
import io.tenon.simulator.member.SimulationContext;
import io.tenon.simulator.world.RandomStream;
import io.tenon.wire.etcdserverpb.MemberAddRequest;
import io.tenon.wire.etcdserverpb.MemberRemoveRequest;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The end of a maintenance run: the leader fails or hands over, and an operator adds or removes a voter at a follower. No attempt may be made that the
 * strict check refuses, and no later attempt may leave the running members without a quorum. The check computes both from the faults that it has caused. After
 * a mere transfer the change has to succeed. Source: ADR 46.
 */
final class LostMemberChange implements Invariant {
    private static final long MILLISECOND = 1_000_000;
    private static final long SECOND = 1_000 * MILLISECOND;
    /** The strict check counts a member that has been connected for this long. */
    private static final long HEALTHY_NANOS = 5 * SECOND;
    /** Far more than the time from a check to its attempt, and far less than an election timeout. */
    private static final long ATTEMPT_NANOS = 200 * MILLISECOND;
    /** Twice the request timeout. */
    private static final long ANSWER_TIMEOUT_NANOS = 14 * SECOND;
    private static final int MIN_VOTERS = 3;

    private final SimulationContext context;
    private final SimulatedMembers members;
    private final RandomStream random;
    /** Lets some time pass. */
    private final Runnable proceed;
    private Optional<Call> call = Optional.empty();
    private long killedNanos = Long.MAX_VALUE;
    private boolean answered;
    private Optional<Refusal> refusal = Optional.empty();

    /** What happens to the leader. Its connections stay open, unless it is killed. */
    private enum Fault { TRANSFER, PAUSE, PARTITION, PAUSE_AND_KILL }

    /** @param removed empty for the addition of a voter, which never starts */
    private record Call(SimulatedMember leader, Fault fault, Optional<SimulatedMember> removed, long askedNanos) {
    }

    LostMemberChange(SimulationContext context, SimulatedMembers members, RandomStream random, Runnable proceed) {
        this.context = context;
        this.members = members;
        this.random = random;
        this.proceed = proceed;
    }

    /** Called when all members run and are voters. The cluster is of no use afterwards. */
    void run() {
        if (members.all().size() < MIN_VOTERS) {
            return;
        }
        long untilNanos = nowNanos() + HEALTHY_NANOS;
        runUntil(() -> nowNanos() > untilNanos && members.leader().isPresent(), "no leader");
        SimulatedMember leader = members.leader().orElseThrow();
        List<SimulatedMember> followers = members.all().stream().filter(member -> member != leader).toList();
        SimulatedMember caller = random.of(followers);
        List<SimulatedMember> others = members.all().stream().filter(member -> member != caller).toList();
        Call made = new Call(leader, random.of(List.of(Fault.values())), random.happens(0.7) ? Optional.of(random.of(others)) : Optional.empty(), nowNanos());
        call = Optional.of(made);
        context.cluster().add(this);
        cause(made, caller);
        ask(caller.process().orElseThrow(), made.removed);
        runUntil(() -> answered, "no answer");
        context.trace().count("change of members after " + made.fault + (refusal.isPresent() ? ": refused" : ": made"));
        if (made.fault == Fault.TRANSFER && refusal.isPresent()) {
            throw violated("a change of healthy members fails in a transfer of leadership: " + refusal.get().text());
        }
    }

    private long nowNanos() {
        return context.schedule().nowNanos();
    }

    private void runUntil(BooleanSupplier done, String problem) {
        long deadlineNanos = nowNanos() + ANSWER_TIMEOUT_NANOS;
        while (!done.getAsBoolean()) {
            if (nowNanos() >= deadlineNanos) {
                throw violated(problem + " within " + ANSWER_TIMEOUT_NANOS / SECOND + " s");
            }
            proceed.run();
        }
    }

    private void cause(Call made, SimulatedMember successor) {
        context.trace().note(made.fault.ordinal(), () -> made.fault + " of the leader, and a change of members at " + successor.name());
        SimulatedProcess leader = made.leader.process().orElseThrow();
        switch (made.fault) {
            case TRANSFER -> leader.call(() -> leader.consensus().ifPresent(now -> now.transferLeadership(successor.id())));
            case PAUSE -> leader.pause(ANSWER_TIMEOUT_NANOS);
            case PARTITION -> members.all().forEach(other -> {
                context.network().cut(made.leader.id(), other.id());
                context.network().cut(other.id(), made.leader.id());
            });
            case PAUSE_AND_KILL -> {
                leader.pause(ANSWER_TIMEOUT_NANOS);
                context.schedule().after(random.between(1, 500) * MILLISECOND, () -> {
                    killedNanos = nowNanos();
                    made.leader.killed();
                });
            }
        }
    }

    private void ask(SimulatedProcess process, Optional<SimulatedMember> removed) {
        CallContext operator = new CallContext(process.home(), "");
        process.call(() -> removed.ifPresentOrElse(
                member -> process.cluster().memberRemove(MemberRemoveRequest.newBuilder().setID(member.id()).build(), operator, reply()),
                () -> process.cluster().memberAdd(MemberAddRequest.newBuilder().addPeerURLs("http://absent:2380").build(), operator, reply())));
    }

    private <T> Reply<T> reply() {
        return Reply.of(_ -> answered = true, refused -> {
            refusal = Optional.of(refused);
            answered = true;
        });
    }

    @Override
    public void proposed(long member, EntryType type, ByteString data) {
        if (type == EntryType.NORMAL) {
            return;
        }
        Call made = call.orElseThrow();
        int voters = members.all().size();
        int quorumAfter = (made.removed.isPresent() ? voters - 1 : voters + 1) / 2 + 1;
        boolean removesLeader = made.removed.filter(made.leader::equals).isPresent();
        int removedLive = made.removed.isPresent() && !removesLeader ? 1 : 0;
        boolean leaderIsDown = nowNanos() - ATTEMPT_NANOS > killedNanos;
        boolean leaderIsSilent = made.fault != Fault.TRANSFER && nowNanos() - ATTEMPT_NANOS > made.askedNanos;
        int running = voters - removedLive - (removesLeader || leaderIsDown || leaderIsSilent ? 1 : 0);
        if (running < quorumAfter) {
            throw violated("member %x proposes a change at %.3f s after which %d voters run and %d are a quorum; the leader is %s since %.3f s".formatted(
                    member, nowNanos() / 1e9, running, quorumAfter, leaderIsDown ? "down" : "silent", made.askedNanos / 1e9));
        }
    }

    @Override
    public String name() {
        return "ChangesAreCheckedAgain";
    }
}
