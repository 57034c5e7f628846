package io.tenon.blackbox.backup;

import com.google.protobuf.ByteString;
import io.tenon.blackbox.EtcdClient;
import io.tenon.harness.BackgroundLoad;
import io.tenon.harness.RawCalls;
import io.tenon.servers.Await;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.LeaseRevokeRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;

/** Random writes, leases and compactions through any member, and the keyspaces that the cluster has shown meanwhile. */
final class RandomLoad implements AutoCloseable {
    private static final int LEASES = 6;

    private final List<EtcdClient> clients;
    private final Random random;
    private final NavigableMap<Long, List<KeyValue>> seen = new ConcurrentSkipListMap<>();
    private final BackgroundLoad load = new BackgroundLoad();

    RandomLoad(List<String> endpoints, long seed) {
        clients = endpoints.stream().map(EtcdClient::new).toList();
        random = new Random(seed);
        load.repeat("the random load", Duration.ofMillis(10), () -> step(clients.get(random.nextInt(clients.size()))));
    }

    /** A request may fail, because members are killed. Only what a read has returned counts. */
    private void step(EtcdClient client) throws IOException {
        String folder = "/" + random.nextInt(6) + "/";
        long lease = 1L + random.nextInt(LEASES);
        switch (random.nextInt(20)) {
            case 0 -> client.call("Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setID(lease).setTTL(600).build());
            case 1 -> client.call("Lease/LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(lease).build());
            case 2 -> client.call("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(EtcdClient.bytes(folder)).setRangeEnd(EtcdClient.bytes(folder + "9"))
                    .build());
            case 3, 4 -> client.call("KV/Put", put(folder).setLease(lease).build());
            case 5, 6 -> client.call("KV/Txn", TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put(folder)))
                    .addSuccess(RequestOp.newBuilder().setRequestPut(put(folder + "x"))).build());
            default -> client.call("KV/Put", put(folder).build());
        }
        RawCalls.Reply read = client.call("KV/Range", RangeRequest.newBuilder().setKey(EtcdClient.ZERO).setRangeEnd(EtcdClient.ZERO).build());
        if (read.status().isOk()) {
            RangeResponse all = RangeResponse.parseFrom(read.messages().getFirst());
            seen.put(all.getHeader().getRevision(), all.getKvsList());
            if (random.nextInt(40) == 0) {
                client.call("KV/Compact", CompactionRequest.newBuilder().setRevision(all.getHeader().getRevision()).build());
            }
        }
    }

    private PutRequest.Builder put(String folder) {
        byte[] value = new byte[random.nextInt(10) == 0 ? 3_000 : random.nextInt(40)];
        random.nextBytes(value);
        return PutRequest.newBuilder().setKey(EtcdClient.bytes(folder + random.nextInt(9))).setValue(ByteString.copyFrom(value));
    }

    /** Waits until the cluster has made so many further revisions. */
    void awaitRevisions(int count) {
        int before = seen.size();
        Await.until(count + " revisions", () -> load.hasFailed() || seen.size() >= before + count);
    }

    /** Ends the load, and returns the keyspaces by their revisions. */
    NavigableMap<Long, List<KeyValue>> stop() {
        load.close();
        return seen;
    }

    @Override
    public void close() {
        try {
            load.close();
        } finally {
            clients.forEach(EtcdClient::close);
        }
    }
}
