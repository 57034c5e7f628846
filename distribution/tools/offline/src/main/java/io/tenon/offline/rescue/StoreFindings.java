package io.tenon.offline.rescue;

import com.google.protobuf.ByteString;
import io.tenon.commands.KeyText;
import io.tenon.mvcc.read.StoredKeyValue;
import io.tenon.runtime.member.storage.SplitCommit;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.RowKeys;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** What one pass over a damaged store has found. Rows are checked, counted and passed on. One owner. */
final class StoreFindings {
    private static final String PLACE_IN_LOG = "consistent_index";
    private static final String TERM = "term";
    private static final byte[] V2_KEYS = "/1/".getBytes(StandardCharsets.US_ASCII);
    /** A revision, an underscore and a second number; a deletion has a letter behind them. */
    private static final int MOST_LOSSES = 1_000;

    private final Rows target;
    private final List<String> losses = new ArrayList<>();
    private final List<Gap> gaps = new ArrayList<>();
    private final Set<Bucket> bucketsWithRows = EnumSet.noneOf(Bucket.class);
    private String extent = "";
    private long rows;
    private long lastRevision;
    private OptionalLong applied = OptionalLong.empty();
    private long term;
    private long compactRevision;
    private Optional<byte[]> newestPut = Optional.empty();
    private boolean v2Keys;

    /** Rows {@code [from, to)} that cannot be read; without a bucket, whole buckets. */
    private record Gap(Optional<String> bucket, byte[] from, Optional<byte[]> to) {
    }

    /** Receives rows. */
    @FunctionalInterface
    interface Rows {
        void row(Bucket bucket, byte[] key, byte[] value) throws IOException;
    }

    /** @param target gets the valid rows, but not the place in the old log */
    StoreFindings(Rows target) {
        this.target = target;
    }

    void row(Bucket bucket, byte[] key, byte[] value) throws IOException {
        if (bucket == Bucket.TENON || (bucket == Bucket.KEY && SplitCommit.isGuard(key, value))) {
            return;
        }
        if (bucket == Bucket.TENON_V2) {
            v2Keys |= key.length > V2_KEYS.length && Arrays.equals(key, 0, V2_KEYS.length, V2_KEYS, 0, V2_KEYS.length);
            return;
        }
        if (bucket == Bucket.META && isPlace(key)) {
            if (value.length == Long.BYTES && PLACE_IN_LOG.equals(new String(key, StandardCharsets.US_ASCII))) {
                applied = OptionalLong.of(ByteBuffer.wrap(value).getLong());
            } else if (value.length == Long.BYTES) {
                term = ByteBuffer.wrap(value).getLong();
            }
            return;
        }
        if (bucket == Bucket.META && value.length >= Long.BYTES && new String(key, StandardCharsets.US_ASCII).endsWith("CompactRev")) {
            compactRevision = Math.max(compactRevision, RowKeys.uncheckedMain(value));
        }
        if (bucket == Bucket.KEY) {
            if (!isRevision(key, value)) {
                gaps.add(new Gap(Optional.of(bucket.bucketName()), key, Optional.of(Arrays.copyOf(key, key.length + 1))));
                lost("a damaged row of key" + (key.length < Long.BYTES ? "" : ", revision " + RowKeys.uncheckedMain(key)));
                return;
            }
            if (RowKeys.uncheckedMain(key) >= lastRevision && key.length == RowKeys.PUT_BYTES && value.length > 0) {
                newestPut = Optional.of(value);
            }
            lastRevision = Math.max(lastRevision, RowKeys.uncheckedMain(key));
        }
        bucketsWithRows.add(bucket);
        rows++;
        target.row(bucket, key, value);
    }

    private static boolean isPlace(byte[] key) {
        String name = new String(key, StandardCharsets.US_ASCII);
        return name.equals(PLACE_IN_LOG) || name.equals(TERM);
    }

    /** Whether a row is one of the keyspace: what its key says agrees with its value. */
    static boolean isRevision(byte[] key, byte[] value) {
        if (!RowKeys.isWellFormed(key) || RowKeys.uncheckedMain(key) <= 0) {
            return false;
        }
        try {
            // As a start reads it.
            StoredKeyValue content = StoredKeyValue.parse(value);
            boolean hasKey = content.key().length() > 0;
            // After a restore with a higher revision, the newest row is empty.
            return RowKeys.isTombstone(key) ? hasKey : value.length == 0 || hasKey && content.modified() == RowKeys.uncheckedMain(key) && content.version() > 0
                    && content.created() > 0 && content.created() <= content.modified();
        } catch (EngineCorruptException damaged) {
            return false;
        }
    }

    /** @param what as the operator reads it behind "missing" */
    void lost(String what) {
        if (losses.size() < MOST_LOSSES) {
            losses.add("store: " + what);
        } else if (losses.size() == MOST_LOSSES) {
            losses.add("store: more than these " + MOST_LOSSES);
        }
    }

    /**
     * Rows {@code [from, to)} cannot be read.
     *
     * @param bucket name; empty if all buckets between the bounds are lost
     * @param to     empty if there is no bound
     */
    void lost(Optional<String> bucket, byte[] from, Optional<byte[]> to, String reason) {
        gaps.add(new Gap(bucket, from, to));
        boolean revisions = bucket.equals(Optional.of(Bucket.KEY.bucketName()));
        String begin = from.length == 0 ? "" : " from " + (revisions ? Long.toString(boundRevision(from)) : escaped(from));
        // The bounds of a gap may be within the changes of one revision.
        String end = to.map(bound -> revisions ? " to " + boundRevision(bound) : " to before " + escaped(bound)).orElse("");
        lost((bucket.isEmpty() ? "buckets" : revisions ? "changes of keys in revisions" : "rows of " + bucket.get()) + begin + end
                + (begin.isEmpty() && end.isEmpty() ? ", all of them" : "") + " (" + reason + ")");
    }

    /** Rows of a bucket cannot be read, and neither can their keys. */
    void lostUnnamed(Bucket bucket, String reason) {
        gaps.add(new Gap(Optional.of(bucket.bucketName()), new byte[0], Optional.empty()));
        lost("some rows of " + bucket.bucketName() + " (" + reason + ")");
    }

    private static long boundRevision(byte[] key) {
        return RowKeys.uncheckedMain(Arrays.copyOf(key, Math.max(key.length, Long.BYTES)));
    }

    boolean hasGaps() {
        return !gaps.isEmpty();
    }

    /** True if a row with this key may have been in a place that cannot be read. */
    boolean isInGap(Bucket bucket, byte[] key) {
        return gaps.stream().anyMatch(gap -> gap.bucket.isEmpty() ? !bucketsWithRows.contains(bucket) : gap.bucket.get().equals(bucket.bucketName())
                && Arrays.compareUnsigned(key, gap.from) >= 0 && gap.to.filter(to -> Arrays.compareUnsigned(key, to) >= 0).isEmpty());
    }

    /** A key as the shell shows it. */
    static String escaped(byte[] key) {
        return KeyText.of(ByteString.copyFrom(key));
    }

    /** How much of the files could be read. */
    void extent(String words) {
        extent = words + ", ";
    }

    List<String> losses() {
        return losses;
    }

    boolean isComplete() {
        return losses.isEmpty() && applied.isPresent();
    }

    long rows() {
        return rows;
    }

    long lastRevision() {
        return lastRevision;
    }

    /** The revision of the last compaction; 0 if there was none, or if it cannot be read. */
    long compactRevision() {
        return compactRevision;
    }

    /** The term of the last applied entry; 0 if the store's rows do not say it. */
    long term() {
        return term;
    }

    /** The newest version of a key that is not a deletion. */
    Optional<StoredKeyValue> newestPut() {
        return newestPut.map(StoredKeyValue::parse);
    }

    boolean hasV2Keys() {
        return v2Keys;
    }

    /** The last entry that the store has applied; empty if that cannot be read. */
    OptionalLong applied() {
        return applied;
    }

    void applied(long index) {
        applied = OptionalLong.of(index);
    }

    String summary() {
        return extent + String.format(Locale.ROOT, "%,d rows", rows) + ", last revision " + lastRevision
                + (applied.isPresent() ? ", as of entry " + applied.getAsLong() : "");
    }
}
