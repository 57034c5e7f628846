package io.tenon.chaos.versus;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.tenon.chaos.member.EtcdMethod;
import io.tenon.chaos.member.MemberClient;
import io.tenon.chaos.member.ProcessCluster;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.etcdserverpb.WatchRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** The keys of the schedules, and the requests for them. A folder is a prefix that ends with a slash. */
final class VersusKeys {
    static final String LISTED = "/listed/keys/";
    static final String UNREAD = "/unread/";
    static final String WATCHED = "/watched/";
    static final String DELETED = WATCHED + "deleted/";
    static final String HUGE = WATCHED + "huge/";
    static final int MAX_VALUE_BYTES = 1_000_000;
    private static final int MAX_TRANSACTION_KEYS = 100;

    private VersusKeys() {
    }

    /** Writes values of one size until the folder has at least so many bytes. */
    static void fill(MemberClient client, String folder, long bytes, int valueBytes) {
        int transactionKeys = Math.min(MAX_TRANSACTION_KEYS, MAX_VALUE_BYTES / valueBytes);
        for (long first = 0; first * valueBytes < bytes; first += transactionKeys) {
            TxnRequest.Builder request = TxnRequest.newBuilder();
            for (int key = 0; key < transactionKeys && (first + key) * valueBytes < bytes; key++) {
                request.addSuccessBuilder().setRequestPut(put(folder + (first + key), valueBytes));
            }
            setUp(client, EtcdMethod.TXN, request.build());
        }
    }

    /** Makes a put that no watcher sees, and returns its revision. It also renews the token of the connection, which a stream cannot do. */
    static long touch(MemberClient client) {
        return setUp(client, EtcdMethod.PUT, put("/touched", 1)).getHeader().getRevision();
    }

    /** Returns when the member has removed the history, so that this work does not fall into a measured time. */
    static void compact(MemberClient client) {
        ProcessCluster.await("a compaction", () -> client.call(EtcdMethod.COMPACT,
                CompactionRequest.newBuilder().setRevision(touch(client)).setPhysical(true).build(), RivalCluster.SETUP_TIMEOUT_MILLIS).hasHeader());
    }

    /** A request outside of the measured time. It is repeated if an election interrupts it. */
    static <Q extends MessageLite, A extends MessageLite> A setUp(MemberClient client, EtcdMethod<Q, A> method, Q request) {
        List<A> answer = new ArrayList<>();
        ProcessCluster.await("an answer to " + method.method(), () -> answer.add(client.call(method, request, RivalCluster.SETUP_TIMEOUT_MILLIS)));
        return answer.getFirst();
    }

    /** The value cannot be compressed. */
    static PutRequest put(String key, int valueBytes) {
        byte[] value = new byte[valueBytes];
        new SplittableRandom(key.hashCode()).nextBytes(value);
        return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(ByteString.copyFrom(value)).build();
    }

    static RangeRequest get(String key) {
        return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    }

    static RangeRequest list(String folder) {
        return get(folder).toBuilder().setRangeEnd(end(folder)).build();
    }

    static DeleteRangeRequest delete(String folder) {
        return DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(folder)).setRangeEnd(end(folder)).build();
    }

    /**
     * With previous values, as kube-apiserver watches.
     *
     * @param startRevision 0 for the next one
     */
    static WatchRequest watch(String folder, long startRevision) {
        return WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(folder)).setRangeEnd(end(folder))
                .setStartRevision(startRevision).setPrevKv(true)).build();
    }

    /** Without previous values. The proxy asks the member for them all the same. */
    static WatchRequest plainWatch(String folder, long startRevision) {
        return WatchRequest.newBuilder().setCreateRequest(watch(folder, startRevision).getCreateRequest().toBuilder().setPrevKv(false)).build();
    }

    private static ByteString end(String folder) {
        return ByteString.copyFromUtf8(folder.substring(0, folder.length() - 1) + "0");
    }
}
