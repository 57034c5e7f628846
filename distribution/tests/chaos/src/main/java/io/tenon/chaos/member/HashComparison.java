package io.tenon.chaos.member;

import io.grpc.StatusRuntimeException;
import io.tenon.chaos.history.Anomaly;
import io.tenon.wire.etcdserverpb.HashKVRequest;
import io.tenon.wire.etcdserverpb.HashKVResponse;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Compares the data of all members at one revision. */
public final class HashComparison {
    private static final long CALL_MILLIS = 10_000;
    private static final long PATIENCE_SECONDS = 30;
    private static final long LOOK_MILLIS = 200;

    private HashComparison() {
    }

    private record Hash(int hash, long compacted) {
    }

    /** Asks all members until their hashes are equal; members may still be compacting, so different hashes are requested again for a while. */
    public static Optional<Anomaly> differ(ProcessCluster cluster, long revision) throws InterruptedException {
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        while (true) {
            Map<String, String> hashes = ask(cluster, revision);
            if (hashes.values().stream().distinct().count() == 1 && hashes.size() == cluster.members().size()) {
                return Optional.empty();
            }
            if (System.nanoTime() - until > 0) {
                return Optional.of(new Anomaly(Anomaly.Kind.DIFFERENT_HASHES, "at revision " + revision + ": " + hashes));
            }
            TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
        }
    }

    private static Map<String, String> ask(ProcessCluster cluster, long revision) {
        Map<String, String> hashes = new TreeMap<>();
        for (MemberProcess member : cluster.members()) {
            try {
                HashKVResponse answer = member.client().call(EtcdMethod.HASH, HashKVRequest.newBuilder().setRevision(revision).build(), CALL_MILLIS);
                hashes.put(member.name(), new Hash(answer.getHash(), answer.getCompactRevision()).toString());
            } catch (StatusRuntimeException notYet) {
                // Equal failures are no agreement, except that all members have compacted this revision.
                boolean compacted = notYet.getMessage().contains("has been compacted");
                hashes.put(member.name(), notYet.getMessage() + (compacted ? "" : " at " + member.name()));
            }
        }
        return hashes;
    }
}
