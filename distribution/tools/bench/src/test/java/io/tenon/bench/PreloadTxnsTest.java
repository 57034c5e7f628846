package io.tenon.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class PreloadTxnsTest {
    private static final int KEYS = 12_345;

    private final LoadOptions options = CommandLine.populateCommand(new LoadOptions(), "--key-space", Integer.toString(KEYS));
    private final List<Integer> told = new ArrayList<>();

    private List<PutRequest> puts() throws Exception {
        PreloadTxns txns = new PreloadTxns(options, told::add);
        List<PutRequest> puts = new ArrayList<>();
        for (int number = 0; number < txns.count(); number++) {
            TxnRequest txn = TxnRequest.parseFrom(txns.of(number));
            assertTrue(txn.getSuccessCount() <= PreloadTxns.PUTS, txn.getSuccessCount() + " puts");
            txn.getSuccessList().stream().map(RequestOp::getRequestPut).forEach(puts::add);
        }
        return puts;
    }

    @Test
    void everyKeyIsPutOnce() throws Exception {
        List<ByteString> found = puts().stream().map(PutRequest::getKey).toList();
        KeySpace keys = new KeySpace(options);
        assertEquals(KEYS, found.size());
        assertEquals(IntStream.range(0, KEYS).mapToObj(keys::of).collect(Collectors.toSet()), Set.copyOf(found));
    }

    @Test
    void consecutiveWritesAreNotAdjacentInKeyOrder() throws Exception {
        List<ByteString> found = puts().stream().map(PutRequest::getKey).toList();
        long ascending = IntStream.range(1, KEYS)
                .filter(at -> ByteString.unsignedLexicographicalComparator().compare(found.get(at - 1), found.get(at)) < 0).count();
        assertEquals(0.5, (double) ascending / KEYS, 0.05);
    }

    @Test
    void valuesHaveConfiguredSizeAndDiffer() throws Exception {
        List<PutRequest> puts = puts();
        assertTrue(puts.stream().allMatch(put -> put.getValue().size() == options.valueSizeBytes));
        assertNotEquals(puts.get(0).getValue(), puts.get(1).getValue());
    }

    @Test
    void progressCountsKeys() throws Exception {
        puts();
        assertEquals(List.of(0, 100, 200), told.subList(0, 3));
        assertEquals(12_300, told.getLast());
    }
}
