package io.tenon.bench;

import com.google.protobuf.ByteString;
import io.tenon.bench.ClusterUnderTest.Security;
import io.tenon.wire.etcdserverpb.PutRequest;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code tenon-bench failover}: from SIGKILL of the leader until another member has acknowledged a write. */
@Command(name = "failover", description = "Kills the leaders of clusters of three, in turn; prints times in election timeouts in Markdown.")
final class FailoverCommand extends Preset {
    private static final long TRY_MILLIS = 10;
    private static final long PATIENCE_SECONDS = 60;

    @Option(names = "--kills", defaultValue = "50", description = "leaders to kill in each cluster (default: ${DEFAULT-VALUE})")
    private int kills;

    FailoverCommand() {
        super(1);
    }

    @Override
    void run(Runner runner) throws Exception {
        requirePositive("--kills", kills);
        ColumnTable table = ColumnTable.rowForEachServer(ColumnTable.SERVER).sum("kills")
                .median(2, String.format(Locale.ROOT, "median, election timeouts of %,d ms", ClusterUnderTest.ELECTION_TIMEOUT_MILLIS)).max(2, "longest");
        runner.rounds(turn -> {
            ClusterUnderTest cluster = turn.start(3, Security.CLEARTEXT);
            for (int kill = 0; kill < kills; kill++) {
                MemberUnderTest leader = cluster.leader();
                List<MemberUnderTest> others = cluster.members().stream().filter(member -> member != leader).toList();
                long fromNanos = System.nanoTime();
                leader.kill();
                double timeouts = (firstAcknowledged(others) - fromNanos) / 1e6 / ClusterUnderTest.ELECTION_TIMEOUT_MILLIS;
                turn.row(table, "", 1, timeouts, timeouts);
                leader.launch();
                cluster.awaitAll();
            }
        });
    }

    /** Sends writes to the others repeatedly, without waiting for answers, until the first one is acknowledged. */
    private static long firstAcknowledged(List<MemberUnderTest> others) throws InterruptedException {
        CountDownLatch done = new CountDownLatch(1);
        AtomicLong when = new AtomicLong();
        byte[] put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("failover")).setValue(ByteString.copyFromUtf8("x")).build().toByteArray();
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        while (!done.await(TRY_MILLIS, TimeUnit.MILLISECONDS)) {
            if (System.nanoTime() - until > 0) {
                throw new IllegalStateException("no write within " + PATIENCE_SECONDS + " s of the leader's end");
            }
            for (MemberUnderTest other : others) {
                Connections.call(other.connection().channel(0), PutCommand.PUT, put, (status, message) -> {
                    if (status.isOk()) {
                        when.compareAndSet(0, System.nanoTime());
                        done.countDown();
                    }
                });
            }
        }
        return when.get();
    }
}
