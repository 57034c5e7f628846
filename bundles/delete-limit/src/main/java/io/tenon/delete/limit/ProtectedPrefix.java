package io.tenon.delete.limit;

import com.google.protobuf.ByteString;
import io.tenon.spi.kv.DeleteCheck.KeyCount;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import java.util.Comparator;

/**
 * A prefix below which a request may delete one key at most.
 *
 * @param text  as the flag has it
 * @param first the smallest key below it
 * @param end   the key behind the last one, as in requests: a single zero byte for no bound
 */
record ProtectedPrefix(String text, ByteString first, ByteString end) {
    private static final ByteString NO_BOUND = ByteString.copyFrom(new byte[1]);
    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();
    private static final int LAST_BYTE = 0xff;

    static ProtectedPrefix of(String text) {
        ByteString first = ByteString.copyFromUtf8(text);
        int last = first.size() - 1;
        while (last >= 0 && (first.byteAt(last) & LAST_BYTE) == LAST_BYTE) {
            last--;
        }
        ByteString end = last < 0 ? NO_BOUND : first.substring(0, last).concat(ByteString.copyFrom(new byte[] {(byte) (first.byteAt(last) + 1)}));
        return new ProtectedPrefix(text, first, end);
    }

    /** Returns how many keys below this prefix an operation deletes. */
    long count(DeleteRangeRequest delete, KeyCount keys) {
        if (delete.getRangeEnd().isEmpty()) {
            return delete.getKey().startsWith(first) ? keys.count(delete.getKey(), ByteString.EMPTY) : 0;
        }
        ByteString from = ORDER.compare(first, delete.getKey()) > 0 ? first : delete.getKey();
        ByteString to = isBefore(end, delete.getRangeEnd()) ? end : delete.getRangeEnd();
        return isBefore(from, to) ? keys.count(from, to) : 0;
    }

    /** Whether the one bound, or key, is before the other bound. */
    private static boolean isBefore(ByteString one, ByteString bound) {
        return !one.equals(NO_BOUND) && (bound.equals(NO_BOUND) || ORDER.compare(one, bound) < 0);
    }
}
