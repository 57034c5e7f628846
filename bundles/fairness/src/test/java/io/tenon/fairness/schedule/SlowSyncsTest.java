package io.tenon.fairness.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.call.Client;
import io.tenon.api.call.ClientCall;
import io.tenon.fairness.schedule.SimulatedLoad.Queues;
import io.tenon.fairness.schedule.SimulatedLoad.Request;
import io.tenon.fairness.schedule.SimulatedLoad.Sender;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A heavy writer keeps its large batches on a disk that is slow or uneven, where a small window would help no other client. All times are virtual. */
@Tag("full")
class SlowSyncsTest {
    enum Disk {
        AROUND_10_MS, AROUND_50_MS, LOG_NORMAL, EVERY_THIRD_SLOW;

        DoubleSupplier syncMillis() {
            Random random = new Random(2);
            AtomicInteger syncs = new AtomicInteger();
            return switch (this) {
                case AROUND_10_MS -> () -> random.nextDouble(5, 15);
                case AROUND_50_MS -> () -> random.nextDouble(25, 75);
                case LOG_NORMAL -> () -> 10 * Math.exp(random.nextGaussian());
                case EVERY_THIRD_SLOW -> () -> syncs.getAndIncrement() % 3 == 0 ? 200 : 20;
            };
        }
    }

    static Stream<Arguments> loads() {
        return Stream.of(Disk.values()).flatMap(disk -> Stream.of(10_000, 100_000)
                .flatMap(sizeBytes -> Stream.of(Lane.GET, Lane.WRITE).map(quiet -> Arguments.of(disk, sizeBytes, quiet))));
    }

    private static Sender heavyWriter(Queues queues, Disk disk, int sizeBytes, Lane quiet) {
        SimulatedLoad load = new SimulatedLoad(queues, Duration.ZERO);
        load.syncsTake(disk.syncMillis());
        load.every(Duration.ofSeconds(1), _ -> new Request(SimulatedLoad.client("quiet", 2), "/leases/a", quiet, 256));
        load.run(Duration.ofSeconds(2));
        Sender heavy = load.keepOpen(500, _ -> new Request(SimulatedLoad.client("heavy", 1), "/pods/a", Lane.WRITE, sizeBytes));
        load.run(Duration.ofSeconds(30));
        return heavy;
    }

    @ParameterizedTest
    @MethodSource("loads")
    void heavyWriterKeepsMuchOfItsThroughput(Disk disk, int sizeBytes, Lane quiet) {
        Sender fair = heavyWriter(Queues.FAIR, disk, sizeBytes, quiet);
        double part = (double) fair.servedBytes / heavyWriter(Queues.FIRST_COME, disk, sizeBytes, quiet).servedBytes;
        assertEquals(0, fair.refused);
        assertTrue(part >= 0.5, "the part of the throughput is " + part);
    }

    private static Sender quietBeside(SimulatedLoad load, int heavyCalls, int sizeBytes) {
        load.keepOpen(heavyCalls, _ -> new Request(SimulatedLoad.client("heavy", 1), "/pods/a", Lane.WRITE, sizeBytes));
        return load.every(Duration.ofMillis(50), _ -> new Request(SimulatedLoad.client("quiet", 2), "/leases/a", Lane.WRITE, 256));
    }

    @Test
    void burstMeetsItsDeadlineWhenSyncsBecomeVerySlow() {
        SimulatedLoad load = new SimulatedLoad(Queues.FAIR, Duration.ofMillis(1));
        quietBeside(load, 0, 0);
        load.run(Duration.ofMillis(2_049));
        load.syncsTake(() -> 1_000);
        Sender heavy = load.keepOpen(1_000, _ -> new Request(SimulatedLoad.client("heavy", 1), "/pods/a", Lane.WRITE, 256));
        load.run(Duration.ofSeconds(10));
        assertEquals(0, heavy.refused);
        assertTrue(heavy.p99Millis() < 4_500, heavy.p99Millis() + " ms");
    }

    /** The member has served the same burst on a fast disk, and a quiet client has shown the contention since. */
    private static void assertBurstNeedsFewSyncs(DoubleSupplier syncMillis, Lane quiet, int putsSinceSlowdown) {
        SimulatedLoad load = new SimulatedLoad(Queues.FAIR, Duration.ofMillis(1));
        load.clientsWait(Duration.ofMinutes(1));
        Request put = new Request(SimulatedLoad.client("heavy", 1), "/pods/a", Lane.WRITE, 100_000);
        load.every(Duration.ofMillis(500), _ -> new Request(SimulatedLoad.client("quiet", 2), "/leases/a", quiet, 256));
        load.run(Duration.ofMillis(490));
        load.runBurst(300, put);
        AtomicInteger syncs = new AtomicInteger();
        load.syncsTake(() -> {
            syncs.incrementAndGet();
            return syncMillis.getAsDouble();
        });
        for (int i = 0; i < putsSinceSlowdown; i++) {
            // A smaller put would pass as a light call, which gives no sample.
            load.runBurst(1, new Request(put.client(), put.key(), Lane.WRITE, 300_000));
        }
        load.run(Duration.ofSeconds(1));
        syncs.set(0);
        assertTrue(load.runBurst(300, put).delayed > 150, "the burst has met no contention");
        assertTrue(syncs.get() <= 25, "the burst has taken " + syncs + " syncs");
    }

    static Stream<Arguments> bursts() {
        return Stream.of(Disk.AROUND_50_MS, Disk.EVERY_THIRD_SLOW).flatMap(disk -> Stream.of(Lane.GET, Lane.WRITE).map(quiet -> Arguments.of(disk, quiet)));
    }

    @ParameterizedTest
    @MethodSource("bursts")
    void burstNeedsFewSyncsAfterSlowdown(Disk disk, Lane quiet) {
        assertBurstNeedsFewSyncs(disk.syncMillis(), quiet, 0);
    }

    @ParameterizedTest
    @MethodSource("bursts")
    void burstNeedsFewSyncsOnDiskThatIsKnownToBeSlow(Disk disk, Lane quiet) {
        assertBurstNeedsFewSyncs(disk.syncMillis(), quiet, 24);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5})
    void burstNeedsFewSyncsIfFirstOnesAreNotTheSlowest(int firstSlowSync) {
        AtomicInteger syncs = new AtomicInteger(-firstSlowSync);
        assertBurstNeedsFewSyncs(() -> {
            int sync = syncs.getAndIncrement();
            return sync >= 0 && sync % 3 == 0 ? 200 : 20;
        }, Lane.GET, 0);
    }

    /** Without fair queues, the puts take 3.5 s of their deadline of 5 s. */
    @Test
    void lastingFloodMeetsItsDeadlineOnSlowDisk() {
        SimulatedLoad load = new SimulatedLoad(Queues.FAIR, Duration.ofMillis(50));
        load.diskWrites(15);
        quietBeside(load, 0, 0);
        Sender heavy = load.keepOpen(500, _ -> new Request(SimulatedLoad.client("heavy", 1), "/pods/a", Lane.WRITE, 100_000));
        load.run(Duration.ofSeconds(10));
        int refusedAtFirst = heavy.refused;
        load.run(Duration.ofSeconds(30));
        assertEquals(refusedAtFirst, heavy.refused);
    }

    private static double bytesAfterSlowdown(Queues queues, Duration sync) {
        SimulatedLoad load = new SimulatedLoad(queues, Duration.ofMillis(2));
        load.clientsWait(Duration.ofMinutes(1));
        quietBeside(load, 0, 0);
        load.run(Duration.ofSeconds(3));
        load.syncTakes(sync);
        Sender heavy = load.keepOpen(500, _ -> new Request(SimulatedLoad.client("heavy", 1), "/pods/a", Lane.WRITE, 100_000));
        load.run(Duration.ofSeconds(10));
        load.run(Duration.ofSeconds(60));
        return heavy.servedBytes;
    }

    /** Such a sync is as long as the silence after which writes are taken for lost. */
    @ParameterizedTest
    @ValueSource(ints = {300, 1_000})
    void windowOpensWhenFastDiskBecomesVerySlow(int syncMillis) {
        Duration sync = Duration.ofMillis(syncMillis);
        double part = bytesAfterSlowdown(Queues.FAIR, sync) / bytesAfterSlowdown(Queues.FIRST_COME, sync);
        assertTrue(part >= 0.6, "the part of the throughput is " + part);
    }

    /** The client makes 100 puts and 100 gets a second, and soon has too many open ones to be light. */
    private static double modestMillis(Queues queues, Lane measured, Consumer<SimulatedLoad> overload) {
        SimulatedLoad load = new SimulatedLoad(queues, Duration.ofMillis(2));
        load.clientsWait(Duration.ofMinutes(1));
        Client modest = SimulatedLoad.client("quiet", 2);
        Sender writer = load.every(Duration.ofMillis(10), i -> new Request(modest, "/leases/a", Lane.WRITE, i % 2 == 0 ? 10_000 : 256));
        Sender reader = load.every(Duration.ofMillis(10), _ -> new Request(modest, "/leases/a", Lane.GET, 256));
        load.run(Duration.ofSeconds(3));
        load.processorsHandle(4);
        load.keepOpen(80, _ -> new Request(SimulatedLoad.client("heavy", 1), "/pods/a", Lane.WRITE, 100_000));
        overload.accept(load);
        load.run(Duration.ofSeconds(60));
        return (measured == Lane.WRITE ? writer : reader).p99Millis();
    }

    private static void assertKeepsUp(Lane measured, Consumer<SimulatedLoad> overload) {
        double slowdown = modestMillis(Queues.FAIR, measured, overload) / modestMillis(Queues.FIRST_COME, measured, overload);
        assertTrue(slowdown <= 1.2, "the calls take " + slowdown + " times as long");
    }

    /** The member answers for a tenth of the time. */
    @Test
    void modestReaderKeepsUpOnOverloadedMember() {
        assertKeepsUp(Lane.GET, load -> load.every(Duration.ofMillis(2_200), _ -> {
            load.elect(Duration.ofSeconds(2));
            return new Request(SimulatedLoad.client("rare", 3), "/locks/a", Lane.GET, 1);
        }));
    }

    @Test
    void modestWriterKeepsUpOnOverloadedMember() {
        assertKeepsUp(Lane.WRITE, load -> load.syncTakes(Duration.ofSeconds(1)));
    }

    private static double bytesBesideOwnLease(Queues queues) {
        GeneratedLoad.Machine machine = new GeneratedLoad.Machine(GeneratedLoad.Syncs.EVERY_TENTH_VERY_SLOW, 5, 1_000, 400);
        GeneratedLoad.Light lease = new GeneratedLoad.Light(GeneratedLoad.Kind.PUT, GeneratedLoad.Neighbour.OTHER_CONNECTION, Duration.ofSeconds(2));
        return new GeneratedLoad(1, machine, new GeneratedLoad.Busy(Lane.WRITE, 100_000, 200), lease).run(queues).busy().servedBytes;
    }

    /** The 200 open puts take about as long as one slow sync. */
    @Test
    void backlogAsShortAsSlowSyncsIsNotThrottled() {
        double part = bytesBesideOwnLease(Queues.FAIR) / bytesBesideOwnLease(Queues.FIRST_COME);
        assertTrue(part >= 0.8, "the part of the throughput is " + part);
    }

    /** The 100 open puts take this disk 2 s. */
    @Test
    void quietWriterIsProtectedOnDiskWithLittleBandwidth() {
        SimulatedLoad load = new SimulatedLoad(Queues.FAIR, Duration.ofMillis(2));
        load.diskWrites(5);
        Sender quiet = quietBeside(load, 100, 100_000);
        load.run(Duration.ofSeconds(20));
        load.run(Duration.ofSeconds(20));
        assertTrue(quiet.p99Millis() < 500, quiet.p99Millis() + " ms");
    }

    /** Each put takes this disk 0.2 s, and each burst 6 s. */
    @Test
    void quietWriterIsProtectedFromRepeatedBursts() {
        SimulatedLoad load = new SimulatedLoad(Queues.FAIR, Duration.ofMillis(2));
        load.clientsWait(Duration.ofMinutes(1));
        load.diskWrites(5);
        Sender quiet = quietBeside(load, 0, 0);
        Request put = new Request(SimulatedLoad.client("heavy", 1), "/pods/a", Lane.WRITE, 1_000_000);
        for (int i = 0; i < 5; i++) {
            load.run(Duration.ofSeconds(2));
            load.runBurst(1, put);
            load.runBurst(30, put);
        }
        assertTrue(quiet.p99Millis() < 1_500, quiet.p99Millis() + " ms");
    }

    /** Runs writes that take these times one after the other, and returns the end of the last one. */
    private static long answerAlone(AdaptiveWindow window, int... millis) {
        long nowNanos = 0;
        for (int tookMillis : millis) {
            ClientCall put = new ClientCall(SimulatedLoad.client("heavy", 1), ClientCall.Kind.WRITE, "", List.of(), "", 256, nowNanos, OptionalLong.empty());
            ScheduledCall write = new ScheduledCall(put, Lane.WRITE, null);
            write.join(new Flow().enter(write.key));
            write.sinceNanos = nowNanos;
            nowNanos += Duration.ofMillis(tookMillis).toNanos();
            window.onAnswer(write, 0, nowNanos);
        }
        return nowNanos;
    }

    /** One write meets an election, and the next two meet slow syncs. */
    @Test
    void electionAmongSlowSyncsDoesNotOpenTheWindow() {
        AdaptiveWindow window = new AdaptiveWindow(Lane.WRITE, 0);
        answerAlone(window, 40, 40, 40, 40, 2_000, 160, 160);
        assertTrue(window.targetNanos() <= Duration.ofSeconds(1).toNanos(), window.targetNanos() + " ns");
    }

    @Test
    void electionDuringFirstWriteDoesNotOpenTheWindow() {
        AdaptiveWindow window = new AdaptiveWindow(Lane.WRITE, 0);
        long nowNanos = answerAlone(window, 2_000, 2, 2);
        assertTrue(window.ownLimit(nowNanos) <= 1_000, "the own limit is " + window.ownLimit(nowNanos));
    }

    @Test
    void windowThatHasOutgrownTheFloodShrinksAgain() {
        SimulatedLoad load = new SimulatedLoad(Queues.FAIR, Duration.ofMillis(200));
        Sender quiet = quietBeside(load, 1_000, 256);
        load.run(Duration.ofSeconds(30));
        load.syncTakes(Duration.ofMillis(1));
        load.run(Duration.ofSeconds(20));
        load.run(Duration.ofSeconds(5));
        assertTrue(quiet.p99Millis() < 20, quiet.p99Millis() + " ms");
    }

    @Test
    void lastingFloodOfPatientClientDoesNotOpenTheWindow() {
        SimulatedLoad load = new SimulatedLoad(Queues.FAIR, Duration.ofMillis(2));
        load.clientsWait(Duration.ofMinutes(1));
        Sender quiet = quietBeside(load, 500, 100_000);
        load.run(Duration.ofSeconds(2));
        load.diskWrites(5);
        load.run(Duration.ofSeconds(30));
        load.run(Duration.ofSeconds(20));
        assertTrue(quiet.p99Millis() < 150, quiet.p99Millis() + " ms");
    }
}
