package io.tenon.simulator.check;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * No request is committed at two indexes, although members propose requests again. The payload of a request contains its id, so equal payloads are the
 * same request. The model of the keyspace cannot see a duplicate, because it follows the log. Source: ADR 46.
 */
public final class AppliedAtMostOnce implements Invariant {
    private final Map<ByteString, Long> indexes = new HashMap<>();
    private long checkedIndex;

    @Override
    public void committed(long member, List<Entry> entries) {
        for (Entry entry : entries) {
            if (entry.index() > checkedIndex && entry.type() == EntryType.NORMAL && !entry.data().isEmpty()) {
                long first = indexes.computeIfAbsent(entry.data(), _ -> entry.index());
                if (first != entry.index()) {
                    throw violated("the request at index %d is committed again at index %d, in term %d".formatted(first, entry.index(), entry.term()));
                }
            }
            checkedIndex = Math.max(checkedIndex, entry.index());
        }
    }
}
