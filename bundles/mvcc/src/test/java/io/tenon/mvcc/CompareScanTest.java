package io.tenon.mvcc;

import static io.tenon.mvcc.MvccNode.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.tenon.wire.etcdserverpb.Compare;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Many overlapping compares in one sweep have the results that each has alone. */
class CompareScanTest {
    private static final int KEYS = 30;
    private static final int CHANGES = 60;
    private static final int LEASE = 2;

    private final MvccNode node = MvccNode.start();

    private static ByteString key(int number) {
        return bytes("k" + (100 + number));
    }

    private static Compare compare(Random random) {
        int first = random.nextInt(KEYS + 2);
        // The numbers 4 and 5 are an unknown result and an unknown target. Some ranges are empty, or end before they begin.
        Compare.Builder compare = Compare.newBuilder().setKey(key(first)).setResultValue(random.nextInt(5)).setTargetValue(random.nextInt(6))
                .setRangeEnd(switch (random.nextInt(5)) {
                    case 0 -> ByteString.EMPTY;
                    case 1 -> bytes("\0");
                    default -> key(first + random.nextInt(-1, 8));
                });
        return (switch (compare.getTarget()) {
            case VERSION -> compare.setVersion(random.nextInt(-1, 5));
            case CREATE -> compare.setCreateRevision(random.nextInt(CHANGES));
            case MOD -> compare.setModRevision(random.nextInt(CHANGES));
            case LEASE -> compare.setLease(random.nextInt(-1, 4));
            case VALUE, UNRECOGNIZED -> compare.setValue(bytes("v".repeat(random.nextInt(5))));
        }).build();
    }

    private boolean holds(Compare compare) {
        List<KeyValue> found = MvccNode.message(node.range(RangeRequest.newBuilder().setKey(compare.getKey()).setRangeEnd(compare.getRangeEnd()).build())
                .answer()).getKvsList();
        return found.isEmpty() ? compare.getTarget() != Compare.CompareTarget.VALUE && holds(compare, KeyValue.getDefaultInstance())
                : found.stream().allMatch(kv -> holds(compare, kv));
    }

    private static boolean holds(Compare compare, KeyValue kv) {
        long order = switch (compare.getTarget()) {
            case VERSION -> kv.getVersion() - compare.getVersion();
            case CREATE -> kv.getCreateRevision() - compare.getCreateRevision();
            case MOD -> kv.getModRevision() - compare.getModRevision();
            case LEASE -> kv.getLease() - compare.getLease();
            case VALUE -> kv.getValue().toStringUtf8().compareTo(compare.getValue().toStringUtf8());
            case UNRECOGNIZED -> 0;
        };
        return switch (compare.getResult()) {
            case EQUAL -> order == 0;
            case NOT_EQUAL -> order != 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
            case UNRECOGNIZED -> true;
        };
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void sweepAgreesWithSingleCompares(long seed) {
        Random random = new Random(seed);
        node.state.fakeLeases().grant(LEASE);
        for (int change = 0; change < CHANGES; change++) {
            node.put(PutRequest.newBuilder().setKey(key(random.nextInt(KEYS))).setValue(bytes("v".repeat(random.nextInt(4))))
                    .setLease(random.nextInt(2) * (long) LEASE).build()).answer();
            if (change % 8 == 0) {
                node.delete(key(random.nextInt(KEYS)).toStringUtf8());
            }
        }
        TxnRequest.Builder outer = TxnRequest.newBuilder();
        for (int inner = 0; inner < 1_000; inner++) {
            outer.addSuccessBuilder().getRequestTxnBuilder().addAllCompare(IntStream.range(0, random.nextInt(1, 4)).mapToObj(_ -> compare(random)).toList());
        }
        TxnRequest txn = outer.build();
        assertEquals(txn.getSuccessList().stream().map(inner -> inner.getRequestTxn().getCompareList().stream().allMatch(this::holds)).toList(),
                new Compares(node.mvcc.reads().newest()).choose(txn).nested().stream().map(Compares.TakenBranch::succeeded).toList());
    }
}
