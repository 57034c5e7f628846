package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.history.RestoreItem;
import io.tenon.api.history.RestoreItem.Outcome;
import io.tenon.commands.KeyPattern;
import io.tenon.spi.history.RestorePlan;
import io.tenon.spi.history.RestorePlan.Role;
import io.tenon.wire.etcdserverpb.Compare;
import io.tenon.wire.etcdserverpb.Compare.CompareResult;
import io.tenon.wire.etcdserverpb.Compare.CompareTarget;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.List;
import java.util.Optional;

/**
 * The write of one key in a restore, with the conditions under which it is made.
 *
 * @param seenRevision of the key as it is now; 0 if it is absent
 * @param lease        to attach the key to
 * @param attempts     how many transactions of the key have failed in their comparisons
 */
record KeyWrite(WantedKey wanted, long seenRevision, long lease, List<Guard> guards, int attempts) {

    /** A condition on the create revision of another key, which is 0 while that is absent. */
    record Guard(ByteString key, CompareResult relation, long createRevision) {

        static Guard exists(ByteString key) {
            return new Guard(key, CompareResult.GREATER, 0);
        }

        static String lacks(ByteString key) {
            return "it depends on " + KeyPattern.word(key) + ", which was not restored or is gone again";
        }

        boolean holds(Optional<KeyValue> now) {
            long created = now.map(KeyValue::getCreateRevision).orElse(0L);
            return relation == CompareResult.EQUAL ? created == createRevision : created > createRevision;
        }

        String failure() {
            return relation == CompareResult.EQUAL && createRevision == 0 ? KeyPattern.word(key) + " was created during the restore" : lacks(key);
        }
    }

    /** What is reported if the key is written. */
    RestoreItem item() {
        return wanted.plan().map(RestorePlan.Write::item)
                .orElseGet(() -> new RestoreItem(wanted.key(), wanted.kind(), seenRevision == 0 ? Outcome.CREATE : Outcome.OVERWRITE, ""));
    }

    KeyWrite afterFailure() {
        return new KeyWrite(wanted, seenRevision, lease, guards, attempts + 1);
    }

    /** Whether these are an owner and its dependent. They share one transaction, which makes both writes or neither. */
    static boolean isPair(List<KeyWrite> writes) {
        return writes.size() == 2 && writes.getLast().guards.contains(Guard.exists(writes.getFirst().wanted.key()));
    }

    /** One key needs no nested transaction, and works with {@code --max-txn-ops=1}, too. */
    static TxnRequest transaction(List<KeyWrite> writes) {
        if (writes.size() == 1) {
            return writes.getFirst().transaction();
        }
        if (isPair(writes)) {
            // All comparisons are made before the first write, when the owner may still be absent.
            KeyWrite owner = writes.getFirst();
            return owner.transaction().toBuilder().mergeFrom(writes.getLast().without(Guard.exists(owner.wanted.key())).transaction()).build();
        }
        TxnRequest.Builder all = TxnRequest.newBuilder();
        writes.forEach(write -> all.addSuccess(RequestOp.newBuilder().setRequestTxn(write.transaction())));
        return all.build();
    }

    private KeyWrite without(Guard needless) {
        return new KeyWrite(wanted, seenRevision, lease, guards.stream().filter(guard -> !guard.equals(needless)).toList(), attempts);
    }

    private TxnRequest transaction() {
        ByteString key = wanted.key();
        TxnRequest.Builder txn = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder().setKey(key).setTarget(CompareTarget.MOD).setResult(CompareResult.EQUAL).setModRevision(seenRevision));
        for (Guard guard : guards) {
            txn.addCompare(Compare.newBuilder().setKey(guard.key).setTarget(CompareTarget.CREATE).setResult(guard.relation)
                    .setCreateRevision(guard.createRevision));
        }
        return txn.addSuccess(wanted.has(Role.REMOVED) ? RequestOp.newBuilder().setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key))
                : RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(key).setValue(wanted.value()).setLease(lease))).build();
    }
}
