package io.tenon.simulator;

import io.tenon.simulator.member.ReplaceableBundle;
import io.tenon.simulator.member.SimulatedMember;
import io.tenon.simulator.member.SimulatedMembers;
import io.tenon.simulator.member.SimulatedProcess;
import io.tenon.simulator.member.SimulationContext;
import io.tenon.simulator.world.NetworkConditions;
import io.tenon.simulator.world.RandomStream;
import io.tenon.spi.election.ElectionRule;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Injects faults, one after the other, in a mix that differs from seed to seed: some kinds do not happen at all in a run, so that the others have
 * time to do harm.
 */
public final class FaultInjector {
    private static final long MILLISECOND = 1_000_000;
    private static final long SECOND = 1_000 * MILLISECOND;
    private static final double CLOCK_SPREAD = 0.1;

    private final SimulationContext context;
    private final SimulatedMembers members;
    private final MembershipChanges membershipChanges;
    private final RandomStream random;
    private final List<Fault> kinds = new ArrayList<>();
    private final long meanNanos;
    private boolean stopped;

    public FaultInjector(SimulationContext context, SimulatedMembers members, MembershipChanges membershipChanges, RandomStream random) {
        this.context = context;
        this.members = members;
        this.membershipChanges = membershipChanges;
        this.random = random;
        double share = 0.15 + 0.6 * random.fraction();
        for (Fault fault : Fault.values()) {
            if (random.happens(share)) {
                kinds.add(fault);
            }
        }
        meanNanos = random.between(150, 2_500) * MILLISECOND;
    }

    public void begin() {
        if (!kinds.isEmpty()) {
            context.schedule().after(random.exponentialNanos(meanNanos), this::next);
        }
    }

    private void next() {
        if (stopped) {
            return;
        }
        Fault fault = random.of(kinds);
        context.trace().note(fault.ordinal(), fault::name);
        context.trace().count("fault " + fault.name().toLowerCase(Locale.ROOT).replace('_', ' '));
        happen(fault);
        begin();
    }

    private void happen(Fault fault) {
        switch (fault) {
            case POWER_FAILURE -> onOneThatIsUp(member -> restartLater(member, member::powerFailed));
            case POWER_FAILURE_WITHIN_A_WRITE -> onOneThatIsUp(this::failPowerAgainAndAgain);
            case KILL -> onOneThatIsUp(member -> restartLater(member, member::killed));
            case STOP -> onOneThatIsUp(member -> restartLater(member, member::stopped));
            case ALL_LOSE_POWER -> members.up().forEach(member -> restartLater(member, member::powerFailed));
            case PAUSE -> onLeaderOrAny(member -> member.process().ifPresent(up -> up.pause(random.exponentialNanos(random.between(1, 4) * SECOND))));
            case PARTITION -> partition();
            case ONE_WAY_PARTITION -> cutOneWay();
            case MEND -> context.network().mend();
            case WEATHER -> context.network().weather(NetworkConditions.drawn(random));
            case SLOW_DISK -> onOneThatIsUp(member -> member.pace().diskMeanNanos(random.between(1, 200) * MILLISECOND));
            case STALLED_DISK -> onOneThatIsUp(member -> member.pace().diskStallsUntil(context.schedule().nowNanos() + random.exponentialNanos(2 * SECOND)));
            case CLOCK -> onOneThatIsUp(member -> member.pace().clockRate(SimulatedMember.SLOWEST_CLOCK + CLOCK_SPREAD * random.fraction()));
            case TRANSFER -> transfer();
            case RULES -> onOneThatIsUp(member -> member.rules(someRules()));
            case ADD_MEMBER -> membershipChanges.add(random);
            case PROMOTE -> membershipChanges.promote(random);
            case REMOVE_MEMBER -> membershipChanges.remove(random);
            case JOINT_CHANGE -> membershipChanges.changeJointly(random);
            case ENGINE_REPLACED -> onLeaderOrAny(member -> replace(member, ReplaceableBundle.ENGINE));
            case CONSENSUS_REPLACED -> onLeaderOrAny(member -> replace(member, random.of(ReplaceableBundle.OF_CONSENSUS)));
            case STATE_REPLACED -> onLeaderOrAny(this::replaceState);
            case ISOLATION -> onLeaderOrAny(this::isolate);
        }
    }

    private void onOneThatIsUp(Consumer<SimulatedMember> work) {
        List<SimulatedMember> up = members.up();
        if (!up.isEmpty()) {
            work.accept(random.of(up));
        }
    }

    /** Chooses the leader as often as any member: faults of the leader alone would otherwise be rare. */
    private void onLeaderOrAny(java.util.function.Consumer<SimulatedMember> work) {
        if (random.happens(0.5)) {
            members.leader().ifPresent(work);
        } else {
            onOneThatIsUp(work);
        }
    }

    /** Often it fails once more while the log is being opened, or soon after: then the end of the log is torn twice. */
    private void failPowerAgainAndAgain(SimulatedMember member) {
        member.failPowerAfter(1 + random.below(12));
        startLater(member);
        if (!stopped && random.happens(0.4)) {
            context.schedule().after(random.exponentialNanos(SECOND), () -> {
                if (member.isUp() && !stopped) {
                    failPowerAgainAndAgain(member);
                }
            });
        }
    }

    /** Cuts off a running member, long enough for the others to compact the entries that it lacks. */
    private void isolate(SimulatedMember member) {
        for (SimulatedMember other : members.staying()) {
            if (other != member) {
                context.network().cut(member.id(), other.id());
                context.network().cut(other.id(), member.id());
            }
        }
        context.schedule().after(random.between(1, 5) * SECOND, context.network()::mend);
    }

    private void restartLater(SimulatedMember member, Runnable end) {
        end.run();
        startLater(member);
    }

    private void startLater(SimulatedMember member) {
        context.schedule().after(random.exponentialNanos(2 * SECOND), member::start);
    }

    /** Divides the network in two; often one member against the rest, sometimes the leader. */
    private void partition() {
        context.network().mend();
        List<SimulatedMember> all = members.staying();
        Set<Long> side = new TreeSet<>();
        Optional<SimulatedMember> leader = members.leader();
        if (random.happens(0.3) && leader.isPresent()) {
            side.add(leader.get().id());
        } else {
            all.stream().filter(member -> random.happens(0.5)).forEach(member -> side.add(member.id()));
        }
        for (SimulatedMember one : all) {
            for (SimulatedMember other : all) {
                if (side.contains(one.id()) != side.contains(other.id())) {
                    context.network().cut(one.id(), other.id());
                }
            }
        }
    }

    /** Cuts some connections in one direction only. */
    private void cutOneWay() {
        List<SimulatedMember> all = members.staying();
        for (SimulatedMember one : all) {
            for (SimulatedMember other : all) {
                if (one != other && random.happens(0.2)) {
                    context.network().cut(one.id(), other.id());
                }
            }
        }
    }

    /** Often several within the time that one is away. */
    private void replaceState(SimulatedMember member) {
        for (long left = random.between(1, 4); left > 0; left--) {
            replace(member, random.of(ReplaceableBundle.OF_STATE));
        }
    }

    /** Stops a bundle, and starts it again. */
    private void replace(SimulatedMember member, ReplaceableBundle bundle) {
        long awayNanos = random.exponentialNanos(SECOND / 2);
        context.trace().count("replaced " + bundle.name().toLowerCase(Locale.ROOT));
        member.process().ifPresent(up -> up.call(() -> up.replace(bundle, awayNanos)));
    }

    private void transfer() {
        Optional<SimulatedProcess> leader = members.leader().flatMap(SimulatedMember::process);
        SimulatedMember target = random.of(members.all());
        leader.ifPresent(up -> up.call(() -> up.consensus().ifPresent(now -> now.transferLeadership(target.id()))));
    }

    /** The rules of the bundles that are deployed by default, or with one or both of them stopped. */
    private Set<ElectionRule> someRules() {
        Set<ElectionRule> rules = EnumSet.noneOf(ElectionRule.class);
        if (random.happens(0.6)) {
            rules.add(ElectionRule.POLL_BEFORE_CAMPAIGN);
            rules.add(ElectionRule.ANSWER_STALE_LEADER);
        }
        if (random.happens(0.6)) {
            rules.add(ElectionRule.PROTECT_LIVE_LEADER);
            rules.add(ElectionRule.RESIGN_WITHOUT_QUORUM);
            rules.add(ElectionRule.ANSWER_STALE_LEADER);
        }
        return rules;
    }

    /** Ends all faults, and repairs their effects. */
    public void end() {
        stopped = true;
        context.network().mend();
        context.network().weather(NetworkConditions.FAIR);
        for (SimulatedMember member : members.staying()) {
            member.recover();
            member.rules(EnumSet.allOf(ElectionRule.class));
        }
        membershipChanges.finish();
    }

    /** Faults, and actions of an operator at a bad time. */
    private enum Fault {
        POWER_FAILURE, POWER_FAILURE_WITHIN_A_WRITE, KILL, STOP, PAUSE, PARTITION, ONE_WAY_PARTITION, MEND, WEATHER, SLOW_DISK, STALLED_DISK, CLOCK,
        TRANSFER, RULES, ADD_MEMBER, PROMOTE, REMOVE_MEMBER, JOINT_CHANGE, ENGINE_REPLACED, CONSENSUS_REPLACED, STATE_REPLACED, ALL_LOSE_POWER, ISOLATION
    }
}
