package io.tenon.delete.limit;

import com.google.protobuf.ByteString;
import io.tenon.spi.kv.DeleteCheck.KeyCount;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import java.util.Comparator;
import java.util.Locale;

/**
 * Keys that are deleted one by one only.
 *
 * @param text  as the flag has it
 * @param first the smallest key below it
 * @param end   the key behind the last one, as in requests: a single zero byte for no bound
 */
record ProtectedPrefix(String text, ByteString first, ByteString end) {
    private static final ByteString NO_BOUND = ByteString.copyFrom(new byte[1]);
    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();
    private static final int LAST_BYTE = 0xff;

    /** A range would delete more than one key below a protected prefix. */
    static final class ViolatedException extends Exception {
        private static final long serialVersionUID = 1L;

        ViolatedException(String message) {
            super(message, null, false, false);
        }
    }

    static ProtectedPrefix of(String text) {
        ByteString first = ByteString.copyFromUtf8(text);
        int last = first.size() - 1;
        while (last >= 0 && (first.byteAt(last) & LAST_BYTE) == LAST_BYTE) {
            last--;
        }
        ByteString end = last < 0 ? NO_BOUND : first.substring(0, last).concat(ByteString.copyFrom(new byte[] {(byte) (first.byteAt(last) + 1)}));
        return new ProtectedPrefix(text, first, end);
    }

    /** @throws ViolatedException the request may not be proposed */
    void check(DeleteRangeRequest delete, KeyCount keys) throws ViolatedException {
        if (delete.getRangeEnd().isEmpty()) {
            return;
        }
        ByteString from = ORDER.compare(first, delete.getKey()) > 0 ? first : delete.getKey();
        ByteString to = isBefore(end, delete.getRangeEnd()) ? end : delete.getRangeEnd();
        long count = isBefore(from, to) ? keys.count(from, to) : 0;
        if (count > 1) {
            throw new ViolatedException(String.format(Locale.ROOT, "would delete %,d keys below %s, where this member allows single keys only", count, text));
        }
    }

    /** Whether the one bound, or key, is before the other bound. */
    private static boolean isBefore(ByteString one, ByteString bound) {
        return !one.equals(NO_BOUND) && (bound.equals(NO_BOUND) || ORDER.compare(one, bound) < 0);
    }
}
