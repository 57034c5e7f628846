package io.tenon.chaos.versus;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The faults and loads of one seed. Members are named by their role at the beginning, so the schedule means the same for both clusters.
 *
 * @param faults last for the whole schedule
 */
record TroubleSchedule(long seed, List<Fault> faults, List<Surge> surges, Optional<Restart> restart) {
    /** The calls that a steady client keeps open. */
    static final int OPEN_CALLS = 100;
    private static final int MIN_SYNC_MILLIS = 10;
    /** Two election timeouts. */
    private static final int MAX_SYNC_MILLIS = 2_000;
    /** One of so many schedules has unread watches, or a huge delete without the proxy. They are rare because they take long. */
    private static final int RARE_ODDS = 16;
    private static final List<Integer> UNREAD_STREAMS = List.of(40, 400, 2_000);
    private static final List<Integer> STEADY_VALUE_BYTES = List.of(256, 8_000, 100_000);

    enum Members { LEADER, FOLLOWER, OTHER_FOLLOWER, ALL }

    enum Impairment {
        /** Each sync takes between 60 % of the amount, in milliseconds, and all of it. */
        SLOW_SYNCS,
        /** A third of the syncs take the amount, and the others a tenth of it. */
        UNEVEN_SYNCS,
        /** Each 64 KiB or less from and to the member take up to the amount in milliseconds. */
        SLOW_LINKS,
        /** The amount is the percentage of one core. */
        PROCESSOR_LIMIT
    }

    enum Demand {
        SMALL_PUTS, LARGE_PUTS, LARGE_DELETE, LARGE_LISTS, ABANDONED_CALLS, LOGINS,
        /** The amount is the size of a value in bytes. */
        STEADY_PUTS,
        STEADY_GETS,
        /** Two clients watch through etcd's grpc-proxy, and one of them is suspended. */
        PROXIED_WATCHES,
        /** Its values are twice as large as Tenon's limit for the previous values in one watch response. */
        HUGE_DELETE,
        /** A suspended client has the amount of streams when their keys are deleted. A healthy client writes and reads large values. */
        UNREAD_WATCHES;

        /** True if the client sends as fast as it is served. */
        boolean isSteady() {
            return this == STEADY_PUTS || this == STEADY_GETS;
        }
    }

    enum Signal { SIGTERM, SIGKILL }

    record Fault(Impairment kind, Members members, int amount) {
    }

    /**
     * @param startPercent of the schedule's length
     * @param amount       0 for a kind that has none
     */
    record Surge(Demand kind, Members member, int startPercent, int amount) {
    }

    /** No surge goes to the member, because its clients would have nothing to compare. */
    record Restart(Signal signal, Members member, int startPercent) {
    }

    static TroubleSchedule of(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        if (random.nextInt(RARE_ODDS) == 0) {
            Surge unread = new Surge(Demand.UNREAD_WATCHES, oneMember(random), 0, oneOf(UNREAD_STREAMS, random));
            return new TroubleSchedule(seed, List.of(), List.of(unread), Optional.empty());
        }
        List<Fault> faults = faults(random);
        Optional<Restart> restart = random.nextInt(5) > 0 ? Optional.empty() : Optional.of(new Restart(oneOf(List.of(Signal.values()), random),
                oneOf(List.of(Members.LEADER, Members.OTHER_FOLLOWER), random), random.nextInt(5, 30)));
        boolean leaderStays = restart.filter(one -> one.member == Members.LEADER).isEmpty();
        List<Demand> demands = random.ints(random.nextInt(1, 4), 0, Demand.HUGE_DELETE.ordinal()).mapToObj(kind -> Demand.values()[kind])
                .collect(Collectors.toCollection(ArrayList::new));
        if (random.nextInt(demands.contains(Demand.PROXIED_WATCHES) ? 2 : RARE_ODDS) == 0) {
            demands.add(Demand.HUGE_DELETE);
        }
        List<Surge> surges = demands.stream().distinct().map(kind -> new Surge(kind, leaderStays ? oneMember(random) : Members.FOLLOWER,
                kind.isSteady() ? 0 : random.nextInt(5, 50), kind == Demand.STEADY_PUTS ? oneOf(STEADY_VALUE_BYTES, random) : 0)).toList();
        return new TroubleSchedule(seed, faults, surges, restart);
    }

    private static List<Fault> faults(SplittableRandom random) {
        List<Fault> faults = new ArrayList<>();
        if (random.nextInt(4) > 0) {
            int millis = (int) Math.exp(random.nextDouble(Math.log(MIN_SYNC_MILLIS), Math.log(MAX_SYNC_MILLIS)));
            faults.add(new Fault(random.nextBoolean() ? Impairment.SLOW_SYNCS : Impairment.UNEVEN_SYNCS, someMembers(random), millis));
        }
        if (random.nextInt(4) == 0) {
            faults.add(new Fault(Impairment.SLOW_LINKS, someMembers(random), random.nextInt(2, 50)));
        }
        if (random.nextInt(4) == 0) {
            faults.add(new Fault(Impairment.PROCESSOR_LIMIT, someMembers(random), random.nextInt(20, 60)));
        }
        return List.copyOf(faults);
    }

    private static Members someMembers(SplittableRandom random) {
        return random.nextBoolean() ? Members.ALL : oneMember(random);
    }

    private static Members oneMember(SplittableRandom random) {
        return random.nextBoolean() ? Members.LEADER : Members.FOLLOWER;
    }

    private static <T> T oneOf(List<T> choices, SplittableRandom random) {
        return choices.get(random.nextInt(choices.size()));
    }

    boolean has(Demand kind) {
        return surges.stream().anyMatch(surge -> surge.kind == kind);
    }

    /** The name of a constant as the output has it. */
    static String words(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    String text() {
        return Stream.of(
                faults.stream().map(one -> words(one.kind) + " " + one.amount + (one.kind == Impairment.PROCESSOR_LIMIT ? " % at " : " ms at ")
                        + words(one.members)),
                surges.stream().map(one -> words(one.kind) + (one.amount == 0 ? "" : " (" + one.amount + (one.kind.isSteady() ? " bytes)" : " streams)"))
                        + " to " + words(one.member)),
                restart.stream().map(one -> "restart of " + words(one.member) + " by " + one.signal))
                .flatMap(parts -> parts).collect(Collectors.joining(", "));
    }
}
