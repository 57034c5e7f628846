package io.tenon.spi.history;

import com.google.protobuf.ByteString;
import io.tenon.api.history.DecodedValue;
import io.tenon.api.history.RestoreItem;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Knows the objects that one application stores, so that they come back in a state in which they stay (ADR 50). An OSGi service of any bundle, of which the
 * bundle {@code history} uses one. Thread-safe; no loop calls it, so methods may block. Any client may have written the values.
 */
@ConsumerType
public interface KeyInterpreter {

    /** The prefix of all keys of the application. The methods with a key get no others. */
    ByteString prefix();

    /**
     * The key, without the {@link #prefix}, of an object that each installation of the application has. If it exists below another prefix, the keys there
     * are an installation of their own, and reach this interpreter as if they had its prefix (ADR 67).
     */
    default Optional<ByteString> installationKey() {
        return Optional.empty();
    }

    /** The prefixes of keys in which the application's servers keep their own state, also outside of {@link #prefix}. An undo leaves them alone. */
    default Set<ByteString> privatePrefixes() {
        return Set.of();
    }

    /** The kind of an object, such as {@code Secret}. Empty if the value is none of the application's; it is then restored like any other key. */
    Optional<String> kind(KeyValue stored);

    /** Whether the deletion of an object had begun in this version. */
    Phase phase(KeyValue stored);

    /**
     * The keys whose deletion may take longer than the time between two compactions. Each compaction reads those of them that were written since the last one,
     * to keep the versions before their deletion.
     */
    List<KeyRange> slowlyDeleted(KeyReader keys);

    /**
     * Whether the deletion of an object that still exists has begun, or may have. Asked for the keys of {@link #slowlyDeleted}.
     *
     * @param keys the keyspace at the revision of the compaction
     */
    boolean mayBeInDeletion(KeyValue stored, KeyReader keys);

    /**
     * The action of a user that has caused the deletion of a single key. Deletions usually come in the order of their revisions.
     *
     * @param before the keyspace just before the deletion
     * @return empty for the application's routine work
     */
    Optional<Action> action(KeyValue deleted, KeyReader before);

    /**
     * Whether a deletion is known to be the application's own cleanup, which lists hide. Asked directly after {@link #action} has found none, with the same
     * arguments. False if that cannot be told.
     */
    default boolean isRoutine(KeyValue deleted, KeyReader before) {
        return false;
    }

    /** Whether an object is a namespace, or belongs to it. */
    boolean isInNamespace(KeyValue stored, String namespace);

    /**
     * Whether an object belongs to a release of the application's package manager, or is one of its records.
     *
     * @param namespace of the release; empty for any
     */
    default boolean isInRelease(KeyValue stored, String namespace, String name) {
        return false;
    }

    /** Like {@link #isInRelease}, but also true if that cannot be told, because the value cannot be read. */
    default boolean mayBeInRelease(KeyValue stored, String namespace, String name) {
        return true;
    }

    /**
     * Decides which objects are written, with which values and in which order. Changes nothing.
     *
     * @throws io.tenon.api.RefusedException nothing may be restored now; the message says what to do
     */
    RestorePlan plan(RestorePlan.Task task, KeyReader now);

    /**
     * Like {@link #plan}, for the deletions and changes of a span. Each key of the task is in one of the plan's lists.
     *
     * @throws io.tenon.api.RefusedException nothing may be undone now; the message says what to do
     */
    RestorePlan planUndo(UndoTask task, KeyReader now);

    /**
     * The objects that are not as they were at the start of a span, found without a plan. The outcome is {@code SKIP} if the application is expected to remove
     * the difference soon, {@code UNCHANGED} if the difference is accepted, and otherwise {@code CONFLICT}.
     */
    List<RestoreItem> differences(UndoTask task, KeyReader now);

    /** Why a planned value must not be written yet, as a part of a sentence. The restore asks again for some time, and then reports a conflict. */
    default Optional<String> delay(ByteString key, Supplier<ByteString> value, KeyReader now) {
        return Optional.empty();
    }

    /** Sentences on those of a plan's writes that an operator should check first. */
    default List<String> risks(List<RestoreItem> written) {
        return List.of();
    }

    /** Both versions as texts for a diff, without credentials. Empty if one cannot be read. */
    default List<String> comparableTexts(KeyValue before, KeyValue after) {
        return List.of();
    }

    /** How two versions of one key differ. Reads only these values, and does not fail for any. */
    default Change change(KeyValue before, KeyValue after) {
        return before.getValue().equals(after.getValue()) ? Change.NONE : Change.UNKNOWN;
    }

    /**
     * Whether a restored key must be the only one in its revision, because the application's watchers continue after the revision of their last event. Asked
     * also for keys without the {@link #prefix}: a second installation of the application may have another one.
     */
    default boolean needsOwnRevision(KeyValue stored) {
        return true;
    }

    /**
     * Whether the application has written this value, whatever its key. If such a key has no {@link #kind}, a restore cannot check it, and writes it only with
     * {@code --raw}. Does not fail for any value.
     */
    default boolean isOwnValue(ByteString value) {
        return false;
    }

    /**
     * Whether the first two writes of a unit should be one transaction, so that no client can come between them. No watcher of the application may see both
     * keys. They are written one after the other if the limits of a request demand it, or if that transaction fails.
     */
    default boolean sharesRevision(ByteString first, ByteString second) {
        return false;
    }

    /**
     * Why a restored object that still exists is no longer what was restored, as a part of a sentence. Empty if the changes are the application's usual work.
     *
     * @param written its key and the value that the restore wrote
     */
    default Optional<String> lostChange(KeyValue written, KeyValue present) {
        return Optional.empty();
    }

    /**
     * The keys whose changes can be undone after a compaction: all but those that are never {@link Retention#EACH_SPEC}. Each compaction reads those of them
     * that were written since the last one. Empty if the application keeps no changes; an undo is then told that they are unknown.
     */
    default List<KeyRange> followed(KeyReader keys) {
        return List.of();
    }

    /** Which versions of an object the recycle bin keeps. Reads only this value, and does not fail for any. */
    default Retention retention(KeyValue stored) {
        return Retention.EACH_SPEC;
    }

    /**
     * Whether a version has a credential that anyone with the disk can read. Overwriting it is meant to end that value, so the recycle bin keeps only the fact
     * that it was replaced. Reads only this value, and does not fail for any.
     */
    default boolean isPlainSecret(KeyValue stored) {
        return false;
    }

    /** @see io.tenon.api.history.KeyRecovery#decode */
    Optional<DecodedValue> decode(ByteString value);

    /** @see io.tenon.api.history.KeyRecovery#summarize */
    Optional<String> summarize(ByteString value);

    /** The state of an object. */
    enum Phase {
        LIVE,
        /** The value tells the application to delete the object. */
        BEING_DELETED,
        /** The value cannot be read. */
        UNKNOWN
    }

    /** The difference between two versions of an object. */
    enum Change {
        /** The values are equal. */
        NONE,
        /** Only the parts that the application maintains differ, such as the status, the uid or the mark of deletion. */
        STATUS,
        /** The parts that users write differ. */
        SPEC,
        /** The values differ, and cannot be compared: one is encrypted, for example. */
        UNKNOWN
    }

    /** The versions of an object that are worth keeping. */
    enum Retention {
        /** No plan writes the object. Its value is kept after its deletion only while there is room. */
        EXPENDABLE,
        /** The application writes the object all the time, so only its deletion can be undone. */
        LAST_VALUE,
        /** The version before each {@link Change#SPEC} and {@link Change#UNKNOWN} is kept, too. */
        EACH_SPEC
    }

    /** The keys {@code [from, to)}. */
    record KeyRange(ByteString from, ByteString to) {
    }

    /**
     * One action of a user, which may delete many keys.
     *
     * @param id        equal for all deletions of this action, and never used for another one
     * @param title     for people, such as {@code namespace shop}
     * @param namespace in which it took place; may be empty
     */
    record Action(String id, String title, String namespace) {
    }

    /** Reads keys; blocks. An interrupt ends a call with a {@link java.util.concurrent.CancellationException}. */
    interface KeyReader {

        /** One key. */
        Optional<KeyValue> get(ByteString key);

        /** Visits all keys with a prefix as they are now, even if {@link #get} reads the past. */
        void scan(ByteString prefix, Consumer<KeyValue> visitor);
    }
}
