package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.history.PurgeRequest;
import io.tenon.api.kv.KeyPrefix;
import io.tenon.history.DeletedGroups.Group;
import io.tenon.spi.history.KeyInterpreter.KeyRange;
import io.tenon.wire.mvccpb.KeyValue;
import java.nio.LongBuffer;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/** The values that a purge removes, in terms that mean the same on every member. The number of a line of {@code deleted} does not. Immutable. */
sealed interface PurgeTarget {

    /** @throws io.tenon.api.RefusedException the target is a deletion that is not recorded */
    static PurgeTarget of(PurgeRequest.Target target, DeletionRecorder recorder) {
        return switch (target) {
            case PurgeRequest.Key(ByteString key) -> new OneKey(key);
            case PurgeRequest.Prefix(ByteString prefix) -> new AllKeys(prefix);
            case PurgeRequest.Group(long number) -> Line.of(DeletedGroups.numbered(recorder.groups(), number), recorder.index());
        };
    }

    /** False if no value of this key is purged. */
    boolean mayHave(ByteString key);

    /** Whether the value that this key lost in a revision is purged. */
    default boolean hasDeletion(long revision, ByteString key) {
        return mayHave(key);
    }

    /**
     * Whether a version in a backup or a snapshot may have a purged value.
     *
     * @param present the key in the store
     */
    default boolean mayHave(KeyValue version, Optional<KeyValue> present) {
        return present.filter(now -> now.getValue().equals(version.getValue())).isEmpty();
    }

    /** The keys whose overwritten values are purged too. */
    Optional<KeyRange> overwritten();

    /** Whether a record has a purged name. Its values may be gone: by their age, or by a purge that a crash has interrupted. */
    boolean isNamedBy(Group group);

    /** All values of a key but its present one. */
    record OneKey(ByteString key) implements PurgeTarget {

        @Override
        public boolean mayHave(ByteString other) {
            return other.equals(key);
        }

        @Override
        public Optional<KeyRange> overwritten() {
            return Optional.of(new KeyRange(key, key.concat(KeyPrefix.UNBOUNDED)));
        }

        /** The title of a group may name an owner that is none of its keys. */
        @Override
        public boolean isNamedBy(Group group) {
            String text = key.toStringUtf8();
            return group.first().equals(DeletedGroups.cut(key)) || group.last().equals(DeletedGroups.cut(key))
                    || group.cause().filter(cause -> cause.title().endsWith(" " + text.substring(text.lastIndexOf('/') + 1))).isPresent()
                    || group.titleKey().filter(key::equals).isPresent();
        }
    }

    /** As {@link OneKey}, for each key with a prefix. */
    record AllKeys(ByteString prefix) implements PurgeTarget {

        @Override
        public boolean mayHave(ByteString key) {
            return key.startsWith(prefix);
        }

        @Override
        public Optional<KeyRange> overwritten() {
            return Optional.of(new KeyRange(KeyPrefix.first(prefix), KeyPrefix.end(prefix)));
        }

        @Override
        public boolean isNamedBy(Group group) {
            return group.first().startsWith(DeletedGroups.cut(prefix)) || group.last().startsWith(DeletedGroups.cut(prefix))
                    || group.titleKey().filter(this::mayHave).isPresent();
        }
    }

    /**
     * The deletions of one line. Other members may have grouped them in another way.
     *
     * @param first  of its keys, {@linkplain DeletedGroups#cut cut}
     * @param last   of its keys, cut
     * @param family of all its keys, if that tells them from others that were deleted in these revisions
     * @param spans  of its revisions, as ascending pairs of {@code [from, to)}; not empty, and read only by index
     */
    record Line(ByteString first, ByteString last, Optional<ByteString> family, LongBuffer spans) implements PurgeTarget {
        private static final Comparator<ByteString> KEY_ORDER = ByteString.unsignedLexicographicalComparator();

        static Line of(Group group, GroupIndex index) {
            LongPredicate has = revision -> revision == group.firstRevision() || revision == group.lastRevision() || index.mayContain(group, revision);
            LongStream revisions = group.cause().map(cause -> LongStream.of(cause.revisions().toArray()))
                    .orElseGet(() -> LongStream.rangeClosed(group.firstRevision(), group.lastRevision()).filter(has));
            long[] ends = revisions.flatMap(revision -> LongStream.concat(LongStream.of(revision).filter(_ -> !has.test(revision - 1)),
                    LongStream.of(revision + 1).filter(has.negate()))).toArray();
            return new Line(group.first(), group.last(), Optional.of(group.family()).filter(_ -> group.isOfSingleKeys() && group.cause().isEmpty()),
                    LongBuffer.wrap(ends));
        }

        @Override
        public boolean mayHave(ByteString key) {
            ByteString cut = DeletedGroups.cut(key);
            return KEY_ORDER.compare(first, cut) <= 0 && KEY_ORDER.compare(cut, last) <= 0 && isOfFamily(key);
        }

        private boolean isOfFamily(ByteString key) {
            return family.isEmpty() || family.get().equals(DeletedGroups.family(key));
        }

        @Override
        public boolean hasDeletion(long revision, ByteString key) {
            // Bisects for the number of ends up to the revision, which is odd within a span.
            int low = 0;
            int high = spans.limit();
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (spans.get(middle) <= revision) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low % 2 == 1 && isOfFamily(key);
        }

        /** A line has only its first and its last key, so each key between them counts that has been deleted since. */
        @Override
        public boolean mayHave(KeyValue version, Optional<KeyValue> present) {
            return version.getModRevision() < lastRevision() && present.filter(now -> now.getCreateRevision() <= version.getModRevision()).isEmpty();
        }

        long lastRevision() {
            return spans.get(spans.limit() - 1) - 1;
        }

        @Override
        public Optional<KeyRange> overwritten() {
            return Optional.empty();
        }

        @Override
        public boolean isNamedBy(Group group) {
            return hasDeletion(group.firstRevision(), group.first()) && hasDeletion(group.lastRevision(), group.last());
        }
    }
}
