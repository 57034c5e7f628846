package io.tenon.chaos.swap;

import io.grpc.StatusRuntimeException;
import io.tenon.chaos.history.ClientAction;
import io.tenon.chaos.history.Operation;
import io.tenon.chaos.history.Outcome;
import io.tenon.chaos.load.ClientFactory;
import io.tenon.chaos.load.KvCalls;
import io.tenon.chaos.load.LoadSettings;
import io.tenon.chaos.member.MemberClient;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;

/**
 * Sends one member requests at a rate, whether or not those before are answered: a paused member gets as many requests as a running
 * one. Nothing is retried.
 */
final class OpenLoopClient implements Runnable {
    /** Of ten requests three write, at the same distance: a time without a write comes from the server, not from chance. */
    private static final int TURN = 10;
    private static final int WRITE_EVERY = 3;

    private final String name;
    private final int number;
    private final MemberClient member;
    private final Work work;
    private final ClientFactory.Round round;
    private final SplittableRandom random;
    /** Requests in flight, and this client. */
    private final Phaser underWay = new Phaser(1);

    /**
     * The work of clients.
     *
     * @param perSecond requests of each
     */
    record Work(LoadSettings settings, int perSecond, ConstantKeys constantKeys, RequestTimings timing) {
    }

    OpenLoopClient(int number, MemberClient member, Work work, ClientFactory.Round round) {
        name = "r" + round.number() + "m" + number;
        this.number = number;
        this.member = member;
        this.work = work;
        this.round = round;
        random = new SplittableRandom(work.settings.seed() ^ (long) name.hashCode() << 32);
    }

    @Override
    public void run() {
        long everyNanos = TimeUnit.SECONDS.toNanos(1) / work.perSecond;
        long dueNanos = System.nanoTime();
        try {
            for (int sent = 0; round.goesOn().getAsBoolean(); sent++) {
                long waitNanos = dueNanos - System.nanoTime();
                if (waitNanos > 0) {
                    TimeUnit.NANOSECONDS.sleep(waitNanos);
                }
                send(dueNanos, sent);
                dueNanos += everyNanos;
            }
            underWay.awaitAdvanceInterruptibly(underWay.arrive());
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        }
    }

    private void send(long dueNanos, int sent) {
        boolean write = sent % TURN % WRITE_EVERY == 0 && sent % TURN < TURN - 1;
        boolean readWritten = random.nextBoolean();
        String key = work.settings.key(random.nextInt(work.settings.keys()));
        int fill = random.nextInt(work.constantKeys.keys());
        underWay.register();
        Thread.ofVirtual().start(() -> {
            try {
                if (write) {
                    act(new ClientAction.Put(key, value(sent)), dueNanos);
                } else if (readWritten) {
                    act(new ClientAction.Get(key), dueNanos);
                } else {
                    read(fill, dueNanos);
                }
            } finally {
                underWay.arriveAndDeregister();
            }
        });
    }

    /** As long as the values of the filling, and no other request writes it. */
    private String value(int sent) {
        String value = name + "-" + sent + ".";
        return value + "x".repeat(Math.max(0, work.constantKeys.valueBytes() - value.length()));
    }

    private void act(ClientAction action, long dueNanos) {
        Outcome outcome = KvCalls.act(member, action);
        long doneNanos = System.nanoTime();
        round.operationLog().add(new Operation(name, dueNanos, doneNanos, action, outcome));
        switch (outcome) {
            case Outcome.Done done -> ended(!(action instanceof ClientAction.Get), dueNanos, doneNanos);
            case Outcome.Refused refused -> ended(true, dueNanos, doneNanos);
            case Outcome.Failed failed -> work.timing.failed(action.getClass().getSimpleName() + " " + failed.reason());
            case Outcome.Unknown unknown -> work.timing.failed(action.getClass().getSimpleName() + " " + unknown.reason());
        }
    }

    private void read(int fill, long dueNanos) {
        try {
            Optional<String> wrong = work.constantKeys.read(member, fill);
            ended(false, dueNanos, System.nanoTime());
            wrong.ifPresent(work.timing::wrong);
        } catch (StatusRuntimeException failure) {
            work.timing.failed("Read " + KvCalls.reason(failure));
        }
    }

    private void ended(boolean write, long dueNanos, long doneNanos) {
        work.timing.ended(new RequestTimings.Request(number, write, dueNanos, doneNanos));
    }
}
