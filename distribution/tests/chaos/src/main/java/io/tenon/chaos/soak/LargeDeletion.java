package io.tenon.chaos.soak;

import com.google.protobuf.ByteString;
import io.tenon.chaos.member.EtcdMethod;
import io.tenon.chaos.member.MemberClient;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;

/** Many keys below one prefix, which a single request deletes. One thread. */
final class LargeDeletion {
    static final int KEYS = 50_000;

    private static final int KEYS_PER_TXN = 100;
    private static final int VALUE_BYTES = 100;
    private static final ByteString FIRST = ByteString.copyFromUtf8("bulk/");
    private static final ByteString END = ByteString.copyFromUtf8("bulk0");

    private final MemberClient client;

    LargeDeletion(MemberClient client) {
        this.client = client;
    }

    /** Writes the keys with random values, and returns them. */
    Map<ByteString, ByteString> write(Random random) {
        Map<ByteString, ByteString> written = new HashMap<>();
        while (written.size() < KEYS) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int count = 0; count < KEYS_PER_TXN; count++) {
                byte[] value = new byte[VALUE_BYTES];
                random.nextBytes(value);
                PutRequest put = PutRequest.newBuilder().setKey(FIRST.concat(ByteString.copyFromUtf8(Integer.toString(written.size()))))
                        .setValue(ByteString.copyFrom(value)).build();
                written.put(put.getKey(), put.getValue());
                txn.addSuccess(RequestOp.newBuilder().setRequestPut(put));
            }
            client.call(EtcdMethod.TXN, txn.build(), SoakMembers.CALL_TIMEOUT_MILLIS);
        }
        return written;
    }

    /** Returns the revision of the deletion. */
    long delete() {
        return client.call(EtcdMethod.DELETE, DeleteRangeRequest.newBuilder().setKey(FIRST).setRangeEnd(END).build(), SoakMembers.CALL_TIMEOUT_MILLIS)
                .getHeader().getRevision();
    }

    Map<ByteString, ByteString> read() {
        return client.call(EtcdMethod.RANGE, RangeRequest.newBuilder().setKey(FIRST).setRangeEnd(END).build(), SoakMembers.CALL_TIMEOUT_MILLIS)
                .getKvsList().stream().collect(Collectors.toMap(KeyValue::getKey, KeyValue::getValue));
    }
}
