package io.tenon.console.keys;

import com.google.protobuf.ByteString;
import io.tenon.api.kv.KeyPrefix;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.kv.RangeResult;
import io.tenon.console.http.ApiException;
import io.tenon.console.http.Exchange;
import io.tenon.console.http.KeyRange;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Lists keys, a page at a time. It seeks past each folder, so its time depends on the rows of the page and not on the keys below them. Thread-safe. */
public final class KeyFolders {
    static final int MOST_ROWS = 500;
    /** A key is part of an address, in which a byte may take six characters. */
    static final int MOST_KEY_BYTES = 4096;
    /** So many keys are read on the calling thread. */
    private static final int KEYS_A_SEEK = 16;
    private static final int MOST_PAGE_BYTES = 256 << 10;

    private final StoredKeys keys;

    /** What a row stands for. */
    enum Kind {
        KEY,
        FOLDER,
        /** Keys that are longer than {@link #MOST_KEY_BYTES} and equal up to there. */
        LONG_KEYS
    }

    /** Whether the keys of a folder are one row. */
    enum Depth { CHILDREN, ALL }

    /**
     * @param key      or the prefix that the keys of the row have in common
     * @param revision of the last change of a key; 0 for other rows
     */
    record Row(Kind kind, ByteString key, long keys, long revision) {
    }

    /**
     * @param prefix   as it was understood
     * @param keys     all with the prefix
     * @param revision at which they were counted
     * @param next     where the next page begins
     */
    record Listing(ByteString prefix, long keys, long revision, List<Row> rows, Optional<ByteString> next) {
    }

    public KeyFolders(KeyValues keys) {
        this.keys = new StoredKeys(keys);
    }

    /** The keys and folders directly below a prefix. */
    public Object children(Exchange exchange) throws Exception {
        return list(exchange, KeyRange.ofPrefix(exchange.key("prefix")), Depth.CHILDREN);
    }

    /** All keys with a prefix, or of a range. */
    public Object search(Exchange exchange) throws Exception {
        return list(exchange, exchange.range(), Depth.ALL);
    }

    private Listing list(Exchange exchange, KeyRange range, Depth depth) throws Exception {
        ByteString from = exchange.key("from");
        if (Math.max(range.first().size(), range.end().size()) > MOST_KEY_BYTES || !from.isEmpty() && !range.contains(from)) {
            throw ApiException.badRequest("a prefix has at most " + MOST_KEY_BYTES + " bytes, and the parameter from begins with it");
        }
        return exchange.caller().read(range.toRead(), () -> list(range, exchange.key("prefix"), from.isEmpty() ? range.first() : from, depth));
    }

    /** @param prefix the folder whose children the rows are */
    Listing list(KeyRange range, ByteString prefix, ByteString first, Depth depth) throws InterruptedException {
        ByteString end = range.end();
        RangeResult all = keys.seek(range.first(), end, 1);
        List<Row> rows = new ArrayList<>();
        long bytes = 0;
        RangeResult found = KeyPrefix.first(first).equals(range.first()) ? all : keys.seek(first, end, 1);
        for (int at = 0; at < found.kvs().size();) {
            Row row = row(StoredKeys.parse(found.kvs().get(at)), prefix, depth);
            if (rows.size() == MOST_ROWS || bytes >= MOST_PAGE_BYTES) {
                return new Listing(prefix, all.count(), all.header().getRevision(), rows, Optional.of(row.key));
            }
            bytes += row.key.size();
            if (row.kind == Kind.KEY) {
                rows.add(row);
                if (++at == found.kvs().size() && found.more()) {
                    found = keys.seek(row.key.concat(KeyPrefix.UNBOUNDED), end, KEYS_A_SEEK);
                    at = 0;
                }
                continue;
            }
            // One key only: each costs a row of the storage engine, and the next one is likely in a folder, too.
            ByteString behind = KeyPrefix.end(row.key);
            RangeResult rest = behind.equals(KeyPrefix.UNBOUNDED) ? new RangeResult(found.header(), List.of(), false, 0) : keys.seek(behind, end, 1);
            // A seek also counts all keys from there on, so two of one revision tell the keys between them.
            boolean unchanged = rest.header().getRevision() == found.header().getRevision();
            rows.add(new Row(row.kind, row.key, unchanged ? found.count() - at - rest.count() : keys.seek(row.key, behind, 1).count(), 0));
            found = rest;
            at = 0;
        }
        return new Listing(prefix, all.count(), all.header().getRevision(), rows, Optional.empty());
    }

    /** The row that begins with this key, before its keys are counted. */
    static Row row(KeyValue kv, ByteString prefix, Depth depth) {
        ByteString key = kv.getKey();
        for (int at = prefix.size(); depth == Depth.CHILDREN && at < Math.min(key.size(), MOST_KEY_BYTES); at++) {
            if (key.byteAt(at) == '/') {
                return group(Kind.FOLDER, key.substring(0, at + 1));
            }
        }
        return key.size() > MOST_KEY_BYTES ? group(Kind.LONG_KEYS, key.substring(0, MOST_KEY_BYTES + 1)) : new Row(Kind.KEY, key, 1, kv.getModRevision());
    }

    private static Row group(Kind kind, ByteString prefix) {
        // A copy, because a part of a key would keep all of it in memory.
        return new Row(kind, ByteString.copyFrom(prefix.toByteArray()), 0, 0);
    }
}
