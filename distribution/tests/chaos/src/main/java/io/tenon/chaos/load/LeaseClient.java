package io.tenon.chaos.load;

import io.grpc.StatusRuntimeException;
import io.tenon.chaos.history.ClientAction;
import io.tenon.chaos.history.LeaseHistory;
import io.tenon.chaos.history.Operation;
import io.tenon.chaos.history.Outcome;
import io.tenon.chaos.member.ProcessCluster;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Takes a lease, attaches a key, keeps it alive for a while, stops renewing it, and takes the next one. One thread. */
final class LeaseClient implements Runnable {
    private static final long CALL_MILLIS = 1_500;
    private static final long RENEW_MILLIS = 1_000;
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int MOST_RENEWALS = 20;

    private final String name;
    private final ProcessCluster cluster;
    private final OperationLog operationLog;
    private final Consumer<LeaseHistory> lives;
    private final BooleanSupplier goesOn;
    private final SplittableRandom random;
    private int taken;

    LeaseClient(String name, ProcessCluster cluster, OperationLog operationLog, Consumer<LeaseHistory> lives, BooleanSupplier goesOn) {
        this.name = name;
        this.cluster = cluster;
        this.operationLog = operationLog;
        this.lives = lives;
        this.goesOn = goesOn;
        random = new SplittableRandom(name.hashCode());
    }

    @Override
    public void run() {
        try {
            while (goesOn.getAsBoolean()) {
                oneLife();
                pause(random.nextInt((int) RENEW_MILLIS));
            }
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        }
    }

    /** Ends early with the round, whose owner waits for this client. A renewal that is due afterwards is still sent, so a short round has renewals, too. */
    private void pause(long millis) throws InterruptedException {
        long untilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        while (goesOn.getAsBoolean() && System.nanoTime() - untilNanos < 0) {
            TimeUnit.NANOSECONDS.sleep(Math.min(POLL_NANOS, untilNanos - System.nanoTime()));
        }
    }

    private void oneLife() throws InterruptedException {
        long id = random.nextLong(Long.MAX_VALUE) | 1;
        LeaseHolder.HeldLease lease;
        try {
            lease = new LeaseHolder.HeldLease(cluster.anyClient(random), id, CALL_MILLIS);
        } catch (StatusRuntimeException notGranted) {
            return;
        }
        ClientAction.Put put = new ClientAction.Put("chaos/lease/" + name + "-" + taken, name + "-" + taken++);
        long from = System.nanoTime();
        Outcome outcome = KvCalls.putWithLease(cluster.anyClient(random), put, id);
        operationLog.add(new Operation(name, from, System.nanoTime(), put, outcome));
        for (int left = random.nextInt(MOST_RENEWALS); left > 0 && goesOn.getAsBoolean() && !lease.isLost(); left--) {
            pause(RENEW_MILLIS / 2 + random.nextInt((int) RENEW_MILLIS));
            lease.renew(cluster.anyClient(random));
        }
        lives.accept(lease.history(put.key()));
    }
}
