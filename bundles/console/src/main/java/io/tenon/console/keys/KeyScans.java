package io.tenon.console.keys;

import com.google.protobuf.ByteString;
import io.tenon.api.ReplyFuture;
import io.tenon.api.auth.NodeOwner;
import io.tenon.api.kv.KeyPrefix;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.kv.RangePages;
import io.tenon.commands.KeyText;
import io.tenon.console.http.ApiException;
import io.tenon.console.http.Exchange;
import io.tenon.console.http.KeyRange;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Answers the questions that need every key of a prefix. One request reads a bounded part, and tells where the next one begins. Thread-safe. */
public final class KeyScans {
    static final int MAX_KEYS = 20_000;
    private static final long MAX_BYTES = 64L << 20;
    private static final int MAX_ANSWER_BYTES = 256 << 10;

    private final KeyValues keys;
    private final Accounts accounts;

    /** @param read the number of keys that were looked at */
    record Found(List<KeyFolders.Row> rows, long read, Optional<ByteString> next) {
    }

    /** @param bytes of keys and values, for each key or folder directly below the prefix */
    record Sizes(Map<String, Long> bytes, long read, Optional<ByteString> next) {
    }

    private record Part(long read, Optional<ByteString> next) {
    }

    public KeyScans(KeyValues keys, Accounts accounts) {
        this.keys = keys;
        this.accounts = accounts;
    }

    /** The keys that contain a text, among those that the caller may read. One request searches one range of the caller's permissions. */
    public Object find(Exchange exchange) throws Exception {
        List<KeyRange> readable = accounts.readableParts(exchange.caller(), rest(exchange));
        if (readable.isEmpty()) {
            return new Found(List.of(), 0, Optional.empty());
        }
        KeyRange range = readable.getFirst();
        Found found = exchange.caller().read(range.toRead(), () -> find(range, exchange.key("text")));
        KeyRange behind = new KeyRange(range.end(), KeyPrefix.UNBOUNDED);
        boolean hasMore = !range.end().equals(KeyPrefix.UNBOUNDED) && readable.stream().anyMatch(other -> other.intersection(behind).isPresent());
        return found.next.isEmpty() && hasMore ? new Found(found.rows, found.read, Optional.of(range.end())) : found;
    }

    private Found find(KeyRange range, ByteString text) throws InterruptedException {
        List<KeyFolders.Row> rows = new ArrayList<>();
        long[] answerBytes = {0};
        Part part = scan(request(range).setKeysOnly(true), kv -> {
            if (kv.getKey().size() <= KeyFolders.MOST_KEY_BYTES && KeyText.contains(kv.getKey(), text)) {
                rows.add(new KeyFolders.Row(KeyFolders.Kind.KEY, kv.getKey(), 1, kv.getModRevision()));
                answerBytes[0] += kv.getKey().size();
            }
            return rows.size() < KeyFolders.MOST_ROWS && answerBytes[0] < MAX_ANSWER_BYTES;
        });
        return new Found(rows, part.read, part.next);
    }

    /** The sizes of the keys and folders directly below a prefix. A folder may continue in the next answer. */
    public Object sizes(Exchange exchange) throws Exception {
        ByteString prefix = exchange.key("prefix");
        RangeRequest.Builder range = request(rest(exchange));
        return exchange.caller().read(KeyRange.ofPrefix(prefix).toRead(), () -> {
            Map<String, Long> bytes = new LinkedHashMap<>();
            long[] answerBytes = {0};
            Part part = scan(range, kv -> {
                String child = KeyText.of(KeyFolders.row(kv, prefix, KeyFolders.Depth.CHILDREN).key());
                answerBytes[0] += bytes.containsKey(child) ? 0 : child.length();
                bytes.merge(child, (long) kv.getKey().size() + kv.getValue().size(), Long::sum);
                return answerBytes[0] < MAX_ANSWER_BYTES;
            });
            return new Sizes(bytes, part.read, part.next);
        });
    }

    /** The keys of the prefix that earlier requests have not read. */
    private static KeyRange rest(Exchange exchange) {
        ByteString prefix = exchange.key("prefix");
        ByteString from = exchange.key("from");
        if (!from.isEmpty() && !from.startsWith(prefix)) {
            throw ApiException.badRequest("the parameter from begins with the prefix");
        }
        return new KeyRange(from.isEmpty() ? prefix : from, KeyPrefix.end(prefix));
    }

    private static RangeRequest.Builder request(KeyRange range) {
        return RangeRequest.newBuilder().setKey(range.first()).setRangeEnd(range.end()).setLimit(MAX_KEYS + 1L).setSerializable(true);
    }

    /** @param visitor returns false when it has enough */
    private Part scan(RangeRequest.Builder range, Predicate<KeyValue> visitor) throws InterruptedException {
        long read = 0;
        long bytes = 0;
        boolean going = true;
        try (RangePages pages = ReplyFuture.of(reply -> keys.rangePages(range.build(), NodeOwner.READER, reply))) {
            while (true) {
                RangePages.Page page = ReplyFuture.of(pages::next);
                for (ByteString encoded : page.kvs()) {
                    KeyValue kv = StoredKeys.parse(encoded);
                    if (!going || read == MAX_KEYS || bytes >= MAX_BYTES) {
                        return new Part(read, Optional.of(kv.getKey()));
                    }
                    going = visitor.test(kv);
                    read++;
                    bytes += encoded.size();
                }
                if (page instanceof RangePages.Page.End) {
                    return new Part(read, Optional.empty());
                }
            }
        }
    }
}
