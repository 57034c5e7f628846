package io.tenon.console.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.CallContext;
import io.tenon.api.Reply;
import io.tenon.api.kv.KeyPrefix;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.kv.RangeResult;
import io.tenon.console.http.KeyRange;
import io.tenon.console.keys.KeyFolders.Depth;
import io.tenon.console.keys.KeyFolders.Listing;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.CompactionResponse;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeResponse;
import io.tenon.wire.etcdserverpb.HashKVRequest;
import io.tenon.wire.etcdserverpb.HashKVResponse;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.PutResponse;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.TxnResponse;
import io.tenon.wire.mvccpb.KeyValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class KeyFoldersTest {
    private final SortedKeys store = new SortedKeys();
    private final KeyFolders folders = new KeyFolders(store);

    /** Answers ranges, and counts the keys that it has returned. */
    private static final class SortedKeys implements KeyValues {
        final TreeSet<ByteString> keys = new TreeSet<>(ByteString.unsignedLexicographicalComparator());
        long returned;
        Runnable afterRange = () -> { };

        @Override
        public void range(RangeRequest request, CallContext context, Reply<RangeResult> reply) {
            SortedSet<ByteString> found = request.getRangeEnd().equals(KeyPrefix.UNBOUNDED) ? keys.tailSet(request.getKey())
                    : keys.subSet(request.getKey(), request.getRangeEnd());
            List<ByteString> kvs = found.stream().limit(request.getLimit()).map(key -> KeyValue.newBuilder().setKey(key).build().toByteString()).toList();
            returned += kvs.size();
            reply.accept(new RangeResult(ResponseHeader.newBuilder().setRevision(keys.size()).build(), kvs, found.size() > kvs.size(), found.size()));
            afterRange.run();
        }

        @Override
        public void put(PutRequest request, CallContext context, Reply<PutResponse> reply) {
            throw new AssertionError(request);
        }

        @Override
        public void deleteRange(DeleteRangeRequest request, CallContext context, Reply<DeleteRangeResponse> reply) {
            throw new AssertionError(request);
        }

        @Override
        public void txn(TxnRequest request, CallContext context, Reply<TxnResponse> reply) {
            throw new AssertionError(request);
        }

        @Override
        public void compact(CompactionRequest request, CallContext context, Reply<CompactionResponse> reply) {
            throw new AssertionError(request);
        }

        @Override
        public void hashKv(HashKVRequest request, CallContext context, Reply<HashKVResponse> reply) {
            throw new AssertionError(request);
        }
    }

    private List<KeyFolders.Row> allPages(ByteString prefix) throws InterruptedException {
        List<KeyFolders.Row> rows = new ArrayList<>();
        for (Optional<ByteString> from = Optional.of(prefix); from.isPresent();) {
            Listing page = folders.list(KeyRange.ofPrefix(prefix), prefix, from.get(), Depth.CHILDREN);
            assertTrue(page.rows().size() <= KeyFolders.MOST_ROWS);
            rows.addAll(page.rows());
            from = page.next();
        }
        return rows;
    }

    @Test
    void pagesEqualTheKeysCutAtTheNextSlash() throws InterruptedException {
        Random random = new Random(1);
        byte[] alphabet = {0, '.', '/', '0', 'a', (byte) 0xff};
        while (store.keys.size() < 3_000) {
            byte[] key = new byte[1 + random.nextInt(6)];
            for (int at = 0; at < key.length; at++) {
                key[at] = alphabet[random.nextInt(alphabet.length)];
            }
            store.keys.add(ByteString.copyFrom(key));
        }
        for (String hex : List.of("", "2f", "2f2f", "612f", "ff", "ffff", "00", "62")) {
            ByteString prefix = ByteString.fromHex(hex);
            Map<ByteString, Long> expected = new LinkedHashMap<>();
            store.keys.stream().filter(key -> key.startsWith(prefix)).forEach(key -> {
                int slash = key.toString(StandardCharsets.ISO_8859_1).indexOf('/', prefix.size());
                expected.merge(slash < 0 ? key : key.substring(0, slash + 1), 1L, Long::sum);
            });
            assertEquals(List.copyOf(expected.entrySet()), allPages(prefix).stream().map(row -> Map.entry(row.key(), row.keys())).toList(), hex);
        }
    }

    @Test
    void keysInsideOfFoldersAreNotRead() throws InterruptedException {
        for (int number = 0; number < 10_000; number++) {
            store.keys.add(ByteString.copyFromUtf8(number % 10 + "/" + number));
        }
        assertEquals(10, allPages(ByteString.EMPTY).size());
        assertEquals(10, store.returned);
    }

    @Test
    void writesToOtherFoldersChangeNoCount() throws InterruptedException {
        List.of("a/1", "a/2", "b/1", "z/").forEach(key -> store.keys.add(ByteString.copyFromUtf8(key)));
        store.afterRange = () -> store.keys.add(ByteString.copyFromUtf8("z/" + store.keys.size()));
        assertEquals(List.of(2L, 1L), allPages(ByteString.EMPTY).stream().limit(2).map(KeyFolders.Row::keys).toList());
    }

    @Test
    void longKeysShareARowAndFillAPageSooner() throws InterruptedException {
        for (int number = 0; number < 200; number++) {
            store.keys.add(ByteString.copyFromUtf8("%03d%s%d".formatted(number / 2, "x".repeat(5_000), number)));
        }
        assertEquals(64, folders.list(KeyRange.ofPrefix(ByteString.EMPTY), ByteString.EMPTY, ByteString.EMPTY, Depth.ALL).rows().size());
        assertEquals(100, allPages(ByteString.EMPTY).stream().filter(row -> row.kind() == KeyFolders.Kind.LONG_KEYS && row.keys() == 2).count());
    }
}
