package io.tenon.fairness.schedule;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.call.Client;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.KeyAccess;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.DoubleSupplier;
import java.util.function.IntFunction;

/**
 * Clients and a member in virtual time. The member has two processors with one first-come queue, and a log that syncs all writes that have arrived during its
 * last sync. Every step takes between a half and one and a half of its mean time.
 */
final class SimulatedLoad {
    static final int PIECE_BYTES = 64 << 10;
    private static final long CALL_NANOS = 200_000;
    /** A load begins four times as fast as the member can serve small calls. */
    private static final long ARRIVAL_NANOS = CALL_NANOS / 8;
    private static final long NETWORK_NANOS = 100_000;
    private static final int TICKS_PER_CHECK = 7;
    /** The clock overflows during each run. */
    private static final long ORIGIN_NANOS = Long.MAX_VALUE - 1_000_000_000;

    private final Random random = new Random(1);
    private final Queue<Event> events = new PriorityQueue<>();
    private final Queue<Runnable> decisions = new ArrayDeque<>();
    private final FairScheduler scheduler = new FairScheduler(64 << 20, decisions::add, _ -> { }, ORIGIN_NANOS);
    private final long[] processorFreeNanos = new long[2];
    private final List<Sender> senders = new ArrayList<>();
    private final List<Call> unsynced = new ArrayList<>();
    private final Queues queues;
    private DoubleSupplier syncMillis;
    private long diskNanosPerByte = 1;
    private long processorNanosPerByte = 5;
    private long applyFreeNanos;
    private Duration deadline = Duration.ofSeconds(5);
    private boolean syncing;
    private long leaderFromNanos;
    private long nowNanos;
    private long order;
    private int ticks;

    enum Queues { FAIR, FIRST_COME }

    private record Event(long atNanos, long order, Runnable action) implements Comparable<Event> {

        @Override
        public int compareTo(Event other) {
            return atNanos != other.atNanos ? Long.compare(atNanos, other.atNanos) : Long.compare(order, other.order);
        }
    }

    /** @param sizeBytes of the value that is written or read, or of the whole list */
    record Request(Client client, String key, Lane lane, int sizeBytes, Duration apply) {

        Request(Client client, String key, Lane lane, int sizeBytes) {
            this(client, key, lane, sizeBytes, Duration.ZERO);
        }
    }

    SimulatedLoad(Queues queues, Duration sync) {
        this.queues = queues;
        syncTakes(sync);
        tick();
    }

    static Client client(String user, long connection) {
        return new Client(Client.Edge.GRPC, user, "", "10.0.0.1", connection);
    }

    void syncTakes(Duration sync) {
        syncsTake(() -> about(sync.toNanos()) / 1e6);
    }

    void syncsTake(DoubleSupplier millis) {
        syncMillis = millis;
    }

    void clientsWait(Duration time) {
        deadline = time;
    }

    void diskWrites(int megabytesPerSecond) {
        diskNanosPerByte = 1_000 / megabytesPerSecond;
    }

    void processorsHandle(int megabytesPerSecond) {
        processorNanosPerByte = 1_000L * processorFreeNanos.length / megabytesPerSecond;
    }

    /** No write and no get is answered for this time. */
    void elect(Duration time) {
        leaderFromNanos = nowNanos + time.toNanos();
    }

    /** Keeps this many calls open, which begin one by one. The function gets the number of the open call. */
    Sender keepOpen(int calls, IntFunction<Request> requests) {
        Sender sender = sender();
        for (int i = 0; i < calls; i++) {
            int number = i;
            after(i * ARRIVAL_NANOS, () -> repeat(sender, requests, number));
        }
        return sender;
    }

    private void repeat(Sender sender, IntFunction<Request> requests, int number) {
        new Call(sender, requests.apply(number), () -> after(NETWORK_NANOS, () -> repeat(sender, requests, number))).send();
    }

    /** Sends this many calls once, one by one, and runs until all have ended. */
    Sender runBurst(int calls, Request request) {
        Sender sender = sender();
        AtomicInteger open = new AtomicInteger(calls);
        for (int i = 0; i < calls; i++) {
            after(i * ARRIVAL_NANOS, () -> new Call(sender, request, open::decrementAndGet).send());
        }
        while (open.get() > 0) {
            runNextEvent();
        }
        return sender;
    }

    /** Sends a call at each interval. The function gets its number. */
    Sender every(Duration interval, IntFunction<Request> requests) {
        Sender sender = sender();
        sendNext(sender, interval, requests, 0);
        return sender;
    }

    private void sendNext(Sender sender, Duration interval, IntFunction<Request> requests, int number) {
        after(interval.toNanos(), () -> {
            new Call(sender, requests.apply(number), () -> { }).send();
            sendNext(sender, interval, requests, number + 1);
        });
    }

    private Sender sender() {
        senders.add(new Sender());
        return senders.getLast();
    }

    /** Runs for this time. The senders then have the times and the bytes of this run, and the counts of all runs. */
    void run(Duration time) {
        for (Sender sender : senders) {
            sender.tookNanos.clear();
            sender.servedBytes = 0;
        }
        long endNanos = nowNanos + time.toNanos();
        while (events.element().atNanos <= endNanos) {
            runNextEvent();
        }
        nowNanos = endNanos;
    }

    private void runNextEvent() {
        Event event = events.remove();
        nowNanos = event.atNanos;
        event.action.run();
        while (!decisions.isEmpty()) {
            decisions.remove().run();
        }
    }

    private long clock() {
        return ORIGIN_NANOS + nowNanos;
    }

    private void tick() {
        scheduler.tick(clock());
        if (++ticks % TICKS_PER_CHECK == 0) {
            scheduler.checkInvariants(clock());
        }
        after(LaneQueue.TICK.toNanos(), this::tick);
    }

    private void after(long nanos, Runnable action) {
        events.add(new Event(nowNanos + nanos, order++, action));
    }

    private long about(long nanos) {
        return (long) (nanos * (0.5 + random.nextDouble()));
    }

    /** Returns the time of the work, without its wait for a processor. */
    private long compute(long sizeBytes, Runnable then) {
        int first = processorFreeNanos[0] <= processorFreeNanos[1] ? 0 : 1;
        long workNanos = about(CALL_NANOS + sizeBytes * processorNanosPerByte);
        processorFreeNanos[first] = Math.max(nowNanos, processorFreeNanos[first]) + workNanos;
        after(processorFreeNanos[first] - nowNanos, then);
        return workNanos;
    }

    private long untilLeaderNanos() {
        return Math.max(0, leaderFromNanos - nowNanos);
    }

    private void sync() {
        syncing = !unsynced.isEmpty();
        if (syncing) {
            List<Call> batch = List.copyOf(unsynced);
            unsynced.clear();
            long writeNanos = diskNanosPerByte * batch.stream().mapToLong(call -> call.request.sizeBytes()).sum();
            after(untilLeaderNanos() + (long) (syncMillis.getAsDouble() * 1e6) + writeNanos, () -> {
                batch.forEach(Call::apply);
                sync();
            });
        }
    }

    /** What one client has experienced. */
    static final class Sender {
        private final List<Long> tookNanos = new ArrayList<>();
        long servedBytes;
        int delayed;
        int refused;

        double p99Millis() {
            return tookNanos.stream().sorted().skip(tookNanos.size() * 99L / 100).findFirst().orElseThrow() / 1e6;
        }

        double meanMillis() {
            return tookNanos.stream().mapToLong(Long::longValue).average().orElseThrow() / 1e6;
        }
    }

    private final class Call implements ScheduledCall.Waiter {
        private final Sender sender;
        private final Request request;
        private final Runnable onEnd;
        private final long sentNanos = nowNanos;
        private final ScheduledCall scheduled;
        private long listedBytes;
        private long workNanos;

        Call(Sender sender, Request request, Runnable onEnd) {
            this.sender = sender;
            this.request = request;
            this.onEnd = onEnd;
            KeyAccess key = KeyAccess.of(KeyAccess.Use.READ, ByteString.copyFromUtf8(request.key()), ByteString.EMPTY);
            int requestBytes = request.lane() == Lane.WRITE ? request.sizeBytes() : 0;
            scheduled = new ScheduledCall(new ClientCall(request.client(), ClientCall.Kind.WRITE, "", List.of(key), "", requestBytes, clock(),
                    OptionalLong.of(clock() + deadline.toNanos())), request.lane(), this);
        }

        void send() {
            if (queues == Queues.FIRST_COME || scheduler.admit(scheduled, clock())) {
                proceed();
            } else {
                sender.delayed++;
            }
        }

        @Override
        public void proceed() {
            switch (request.lane()) {
                case WRITE -> compute(request.sizeBytes(), this::log);
                case GET -> after(untilLeaderNanos(), () -> workNanos = compute(request.sizeBytes(), this::answer));
                case LIST, PIECE -> compute(PIECE_BYTES, this::onPiece);
            }
        }

        private void log() {
            unsynced.add(this);
            if (!syncing) {
                sync();
            }
        }

        private void apply() {
            workNanos = request.apply().toNanos();
            applyFreeNanos = Math.max(nowNanos, applyFreeNanos) + workNanos;
            after(applyFreeNanos - nowNanos, this::answer);
        }

        private void onPiece() {
            listedBytes += PIECE_BYTES;
            sender.servedBytes += PIECE_BYTES;
            if (listedBytes >= request.sizeBytes()) {
                end(listedBytes);
            } else if (queues == Queues.FIRST_COME) {
                after(NETWORK_NANOS, this::proceed);
            } else {
                scheduler.pause(scheduled, clock());
                after(NETWORK_NANOS, () -> {
                    if (scheduler.resume(scheduled, clock())) {
                        proceed();
                    }
                });
            }
        }

        private void answer() {
            sender.servedBytes += request.sizeBytes();
            end(request.lane() == Lane.GET ? request.sizeBytes() : 0);
        }

        private void end(long responseBytes) {
            if (queues == Queues.FAIR) {
                scheduler.end(scheduled, new CallOutcome(Optional.empty(), 1, false, KeyAccess.Branch.ALWAYS, responseBytes, workNanos, Optional.empty()),
                        clock());
            }
            sender.tookNanos.add(nowNanos - sentNanos);
            onEnd.run();
        }

        @Override
        public boolean isWanted() {
            return true;
        }

        @Override
        public void refuse(Refusal refusal) {
            sender.refused++;
            onEnd.run();
        }
    }
}
