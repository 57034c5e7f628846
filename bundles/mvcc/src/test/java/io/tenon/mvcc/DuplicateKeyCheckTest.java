package io.tenon.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.mvcc.read.Span;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DuplicateKeyCheckTest {
    private static final int CASES = 50_000;
    private static final List<String> KEYS = List.of("\0", "a", "a\0", "ab", "b", "c", "d", "e", "f", "g", "h", "i", "j", "k", "\u00e4");

    private static RequestOp put(String key) {
        return RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key))).build();
    }

    private static RequestOp delete(String key, String end) {
        return RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setRangeEnd(ByteString.copyFromUtf8(end))).build();
    }

    private static RequestOp nested(List<RequestOp> success, List<RequestOp> failure) {
        return RequestOp.newBuilder().setRequestTxn(TxnRequest.newBuilder().addAllSuccess(success).addAllFailure(failure)).build();
    }

    private static List<RequestOp> randomBranch(Random random, int depth) {
        return Stream.generate(() -> switch (random.nextInt(depth > 0 ? 6 : 4)) {
            case 0 -> put(randomKey(random));
            case 1 -> delete(randomKey(random), "");
            case 2, 3 -> delete(randomKey(random), randomKey(random));
            default -> nested(randomBranch(random, depth - 1), randomBranch(random, depth - 1));
        }).limit(random.nextInt(6)).toList();
    }

    private static String randomKey(Random random) {
        return KEYS.get(random.nextInt(KEYS.size()));
    }

    private static List<RequestOp> writesOf(RequestOp operation) {
        return !operation.hasRequestTxn() ? List.of(operation)
                : Stream.concat(operation.getRequestTxn().getSuccessList().stream(), operation.getRequestTxn().getFailureList().stream())
                        .flatMap(inner -> writesOf(inner).stream()).toList();
    }

    private static boolean touches(RequestOp write, ByteString key) {
        return write.hasRequestPut() ? write.getRequestPut().getKey().equals(key) : Span.of(write.getRequestDeleteRange()).contains(key.toByteArray());
    }

    /** The rule itself: it compares each put with each write that can run together with it. */
    private static boolean hasDuplicate(List<RequestOp> branch) {
        for (int at = 0; at < branch.size(); at++) {
            List<RequestOp> others = new ArrayList<>(branch);
            RequestOp operation = others.remove(at);
            List<RequestOp> writes = others.stream().flatMap(other -> writesOf(other).stream()).toList();
            if (writesOf(operation).stream().filter(RequestOp::hasRequestPut)
                    .anyMatch(put -> writes.stream().anyMatch(write -> touches(write, put.getRequestPut().getKey())))
                    || hasDuplicate(operation.getRequestTxn().getSuccessList()) || hasDuplicate(operation.getRequestTxn().getFailureList())) {
                return true;
            }
        }
        return false;
    }

    private static boolean isRefused(List<RequestOp> branch) {
        try {
            DuplicateKeyCheck.check(branch);
            return false;
        } catch (RefusedException refused) {
            assertEquals(Refusals.DUPLICATE_KEY, refused.refusal());
            return true;
        }
    }

    @Test
    void randomTransactionsFollowTheRule() {
        var random = new Random(1);
        int refused = 0;
        for (int count = 0; count < CASES; count++) {
            List<RequestOp> branch = randomBranch(random, 2);
            boolean expected = hasDuplicate(branch);
            assertEquals(expected, isRefused(branch), branch::toString);
            refused += expected ? 1 : 0;
        }
        assertTrue(refused > CASES / 5 && refused < CASES * 4 / 5, refused + " cases have a duplicate");
    }

    private static RequestOp write(int number) {
        return number % 2 == 0 ? put("key" + number + "/") : delete("key" + number + "/", "key" + number + "0");
    }

    private static long comparisons(List<RequestOp> branch) {
        long[] count = {0};
        DuplicateKeyCheck.check(branch, (left, right) -> {
            count[0]++;
            return Arrays.compareUnsigned(left, right);
        });
        return count[0];
    }

    @Test
    void tenTimesTheWritesTakeLessThanTwentyTimesTheWork() {
        List<IntFunction<List<RequestOp>>> shapes = List.of(
                size -> IntStream.range(0, size).mapToObj(DuplicateKeyCheckTest::write).toList(),
                size -> IntStream.range(0, size / 2).mapToObj(at -> nested(List.of(write(2 * at)), List.of(write(2 * at + 1)))).toList(),
                size -> IntStream.range(0, size / 100)
                        .mapToObj(at -> nested(IntStream.range(100 * at, 100 * at + 100).mapToObj(DuplicateKeyCheckTest::write).toList(), List.of())).toList());
        for (IntFunction<List<RequestOp>> shape : shapes) {
            long small = comparisons(shape.apply(6_400));
            long large = comparisons(shape.apply(64_000));
            assertTrue(large < 20 * small, large + " comparisons against " + small);
        }
    }
}
