package io.tenon.mvcc;

import static io.tenon.mvcc.MvccNode.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.kv.KeyHistory.KeyRevision;
import io.tenon.mvcc.index.IndexView;
import io.tenon.mvcc.read.StoredKeyValue;
import io.tenon.spi.state.ApplyContext;
import io.tenon.spi.state.DerivedRows;
import io.tenon.spi.state.RequestKind;
import io.tenon.spi.storage.RowKeys;
import io.tenon.wire.etcdserverpb.Compare;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Deletions of more keys than one run has. All keys are of revision 2. */
class TombstonesTest {
    private static final int KEYS = 2 * WriteTxn.MAX_RUN_KEYS + 100;

    private final MvccNode node = MvccNode.start();
    private final List<DerivedRows> runs = new ArrayList<>();
    private Runnable afterRun = () -> { };

    @BeforeEach
    void fill() {
        TxnRequest.Builder puts = TxnRequest.newBuilder();
        IntStream.range(0, KEYS).forEach(key -> puts.addSuccess(put(key)));
        node.state.apply(InternalRaftRequest.newBuilder().setTxn(puts).build());
    }

    private static ByteString key(int number) {
        return bytes("k" + (10_000 + number));
    }

    private static RequestOp.Builder put(int key) {
        return RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(key(key)));
    }

    private static RequestOp.Builder delete(int from, int to) {
        return RequestOp.newBuilder().setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key(from)).setRangeEnd(key(to)));
    }

    /** Runs work with a context that also collects the runs. */
    private void within(Consumer<ApplyContext> work) {
        node.state.within(context -> work.accept((ApplyContext) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {ApplyContext.class},
                (_, method, arguments) -> {
                    if (method.getName().equals("putAll")) {
                        runs.add((DerivedRows) arguments[0]);
                        afterRun.run();
                    }
                    return method.invoke(context, arguments);
                })));
        node.state.publish();
    }

    private void apply(RequestOp.Builder... operations) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        List.of(operations).forEach(txn::addSuccess);
        within(context -> node.mvcc.apply(context, RequestKind.TXN, InternalRaftRequest.newBuilder().setTxn(txn).build()));
    }

    /** Each row as its sub-revision and its key. */
    private List<String> derivedRows() {
        List<String> rows = new ArrayList<>();
        runs.forEach(run -> run.scan(DerivedRows.EarlierRows.of(node.state.published()), (rowKey, value) ->
                rows.add(RowKeys.sub(rowKey) + " " + new String(StoredKeyValue.parse(value).keyBytes(), StandardCharsets.UTF_8))));
        return rows;
    }

    private static List<String> rows(int firstSub, int fromKey, int toKey) {
        return IntStream.range(fromKey, toKey).mapToObj(key -> (firstSub + key - fromKey) + " " + key(key).toStringUtf8()).toList();
    }

    @Test
    void rowsOutliveLaterChangesAndACompaction() {
        apply(delete(0, KEYS));
        node.put(key(5).toStringUtf8(), "again");
        assertEquals(rows(0, 0, KEYS), derivedRows());
        node.compactNow(4);
        assertEquals(rows(0, 0, KEYS), derivedRows());
        assertEquals(3, runs.size());
    }

    @Test
    void keysThatAnEarlierOperationDeletedAreLeftOut() {
        apply(RequestOp.newBuilder().setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key(10))), delete(0, KEYS));
        assertEquals(Stream.of(rows(1, 0, 10), rows(11, 11, KEYS)).flatMap(List::stream).toList(), derivedRows());
    }

    /** A run across the earlier range would visit its keys at each read. */
    @Test
    void runEndsAtARangeThatIsAlreadyDeleted() {
        apply(delete(10, 20), delete(0, 30));
        assertEquals(Stream.of(rows(0, 10, 20), rows(10, 0, 10), rows(20, 20, 30)).flatMap(List::stream).toList(), derivedRows());
        assertEquals(3, runs.size());
    }

    /** No member accepts such a transaction from a client, but a log may have it. */
    @Test
    void keyThatTheEntryHasPutIsDeletedInItsPlace() {
        apply(put(5), delete(KEYS, KEYS + 1), put(KEYS), delete(0, KEYS + 1));
        assertEquals(Stream.of(rows(2, 0, 5), rows(8, 6, KEYS)).flatMap(List::stream).toList(), derivedRows());
        assertEquals(0, count(node.restarted()));
    }

    @Test
    void absentKeysOfAListAreSkipped() {
        node.delete(key(0).toStringUtf8());
        within(context -> node.mvcc.delete(context, IntStream.range(0, KEYS + 9).mapToObj(TombstonesTest::key).toList()));
        assertEquals(rows(0, 1, KEYS), derivedRows());
    }

    @Test
    void readersSeeNothingOfAnUnfinishedDeletion() {
        IndexView before = node.mvcc.reads().newest().index();
        afterRun = () -> {
            assertNotSame(before, node.mvcc.reads().newest().index(), "the old nodes of the index are free");
            assertEquals(KEYS, count(node));
            assertEquals(List.of(new KeyRevision(2, false)), node.past.revisions(key(0)));
            assertTrue(new Compares(node.mvcc.reads().newest())
                    .choose(TxnRequest.newBuilder().addCompare(Compare.newBuilder().setKey(key(0)).setVersion(1)).build()).succeeded());
        };
        apply(delete(0, KEYS));
        assertEquals(3, runs.size());
        assertEquals(0, count(node));
    }

    private static long count(MvccNode of) {
        return of.range(RangeRequest.newBuilder().setKey(bytes("k")).setRangeEnd(bytes("l")).setCountOnly(true).setSerializable(true).build()).answer().count();
    }
}
