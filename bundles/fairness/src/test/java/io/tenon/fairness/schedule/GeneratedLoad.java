package io.tenon.fairness.schedule;

import io.tenon.api.call.Client;
import io.tenon.fairness.schedule.SimulatedLoad.Queues;
import io.tenon.fairness.schedule.SimulatedLoad.Request;
import io.tenon.fairness.schedule.SimulatedLoad.Sender;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.function.DoubleSupplier;

/** A busy flow and a light flow on a member, all of which follow from a seed. */
record GeneratedLoad(long seed, Machine machine, Busy busy, Light light) {
    private static final Client BUSY = SimulatedLoad.client("busy", 1);
    /** Less than the memory for waiting calls. */
    private static final int MAX_OPEN_BYTES = 50_000_000;
    /** The busy flow's calls wait much less than {@link ScheduledCall#MAX_WAIT}. */
    private static final int MAX_BACKLOG_SECONDS = 2;

    enum Syncs { EVEN, LOG_NORMAL, EVERY_THIRD_SLOW, EVERY_TENTH_VERY_SLOW }

    /** @param syncMillis the usual time of a sync */
    record Machine(Syncs syncs, double syncMillis, int diskMegabytesPerSecond, int processorMegabytesPerSecond) {

        DoubleSupplier syncTimes(SplittableRandom random) {
            return () -> syncMillis * switch (syncs) {
                case EVEN -> random.nextDouble(0.5, 1.5);
                case LOG_NORMAL -> Math.exp(random.nextGaussian());
                case EVERY_THIRD_SLOW -> random.nextDouble(0.5, 1.5) * (random.nextInt(3) == 0 ? 10 : 1);
                case EVERY_TENTH_VERY_SLOW -> random.nextDouble(0.5, 1.5) * (random.nextInt(10) == 0 ? 20 : 1);
            };
        }
    }

    record Busy(Lane lane, int sizeBytes, int openCalls) {
    }

    enum Kind { PUT, GET, SLOW_GET, SHORT_LIST }

    enum Neighbour { OTHER_CLIENT, OTHER_CONNECTION, OTHER_PREFIX }

    record Light(Kind kind, Neighbour neighbour, Duration interval) {
    }

    record Result(Sender busy, Sender light) {
    }

    static GeneratedLoad of(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Syncs syncs = pick(random, Syncs.values());
        Machine machine = new Machine(syncs, between(random, 0.5, syncs == Syncs.EVEN ? 50 : 15), (int) between(random, 50, 1_000),
                (int) between(random, 20, 400));
        Lane lane = pick(random, Lane.WRITE, Lane.WRITE, Lane.WRITE, Lane.WRITE, Lane.GET, Lane.LIST);
        int sizeBytes = (int) (lane == Lane.LIST ? between(random, 100_000, 5_000_000) : between(random, 500, 500_000));
        int maxOpenBytes = Math.min(MAX_OPEN_BYTES, MAX_BACKLOG_SECONDS * machine.processorMegabytesPerSecond * 1_000_000);
        Busy busy = new Busy(lane, sizeBytes, Math.min((int) between(random, 50, 3_000), maxOpenBytes / sizeBytes));
        Kind kind = pick(random, Kind.PUT, Kind.PUT, Kind.GET, Kind.SLOW_GET, Kind.SHORT_LIST);
        Duration interval = Duration.ofMillis((long) between(random, kind == Kind.PUT || kind == Kind.GET ? 20 : 200, 2_000));
        return new GeneratedLoad(seed, machine, busy, new Light(kind, pick(random, Neighbour.values()), interval));
    }

    @SafeVarargs
    private static <T> T pick(SplittableRandom random, T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /** Each order of magnitude is equally likely. */
    private static double between(SplittableRandom random, double min, double max) {
        return min * Math.pow(max / min, random.nextDouble());
    }

    /** No window holds back the only call of a flow, or its first 16 gets. */
    GeneratedLoad withoutFlood() {
        return new GeneratedLoad(seed, machine, new Busy(busy.lane, busy.sizeBytes, busy.lane == Lane.GET ? (int) AdaptiveWindow.MIN_COST : 1), light);
    }

    /** The first seconds are not measured, because a flood passes until it is noticed. */
    Result run(Queues queues) {
        SimulatedLoad load = new SimulatedLoad(queues, Duration.ZERO);
        load.syncsTake(machine.syncTimes(new SplittableRandom(seed)));
        load.diskWrites(machine.diskMegabytesPerSecond);
        load.processorsHandle(machine.processorMegabytesPerSecond);
        load.clientsWait(Duration.ofMinutes(1));
        Request busyCall = new Request(BUSY, "/registry/pods/a", busy.lane, busy.sizeBytes);
        Request lightCall = lightCall();
        Result result = new Result(load.keepOpen(busy.openCalls, _ -> busyCall), load.every(light.interval, _ -> lightCall));
        long slowSyncsMillis = busy.lane == Lane.WRITE || light.kind == Kind.PUT ? (long) (3_000 * machine.syncMillis) : 0;
        long millis = Math.clamp(Math.max(slowSyncsMillis, 15 * light.interval.toMillis()), 5_000, 40_000);
        load.run(Duration.ofSeconds(8));
        load.run(Duration.ofMillis(millis));
        return result;
    }

    private Request lightCall() {
        Client client = switch (light.neighbour) {
            case OTHER_CLIENT -> SimulatedLoad.client("light", 2);
            case OTHER_CONNECTION -> SimulatedLoad.client("busy", 2);
            case OTHER_PREFIX -> BUSY;
        };
        String key = "/registry/leases/a";
        return switch (light.kind) {
            case PUT -> new Request(client, key, Lane.WRITE, 256);
            case GET -> new Request(client, key, Lane.GET, 256);
            // A processor needs 20 ms for it.
            case SLOW_GET -> new Request(client, key, Lane.GET, machine.processorMegabytesPerSecond * 10_000);
            case SHORT_LIST -> new Request(client, key, Lane.LIST, 1_000);
        };
    }
}
