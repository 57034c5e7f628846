package io.tenon.api.history;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Which keys get an earlier state, and how (ADR 67).
 *
 * @param filter    for a span, lines or a version
 * @param leaseless what happens to keys whose lease has ended
 */
public record RestoreRequest(Target target, Filter filter, Mode mode, Leaseless leaseless, Created created) {

    /** Whether anything is written. */
    public enum Mode { DRY_RUN, WRITE }

    /** A key that had a lease is meant to go with it: a lock would never be released without. */
    public enum Leaseless { LEAVE_OUT, RESTORE_WITHOUT_LEASE }

    /** What happens to the keys that were created in a span. */
    public enum Created { KEEP, DELETE }

    /** The changes that are undone, or the state that comes back. */
    public sealed interface Target {
    }

    /**
     * All deletions and changes of a span of time. Later changes stay. Times are recorded to the second, and both seconds are included.
     *
     * @param until empty for now
     */
    public record Span(Instant since, Optional<Instant> until) implements Target {
    }

    /**
     * As {@link Span}, from the first to the last revision; {@link Long#MAX_VALUE} is the newest one. {@link RestoreResult#revisions} has those of a span, so
     * that a write repeats its preview.
     */
    public record Revisions(long first, long last) implements Target {
    }

    /** The deletions of some {@link DeletedGroup}s. Keys that were written since are not changed. A number that is not recorded is refused. */
    public record Lines(List<Long> numbers) implements Target {
    }

    /** One key gets the value that was written in a revision, whatever has happened to the key since. */
    public record Version(ByteString key, long revision) implements Target {
    }

    /** All keys with a prefix as they were at a time. Values that were written since are replaced; keys that were made since stay. */
    public record PastTime(ByteString prefix, Instant time) implements Target {
    }

    /** As {@link PastTime}, by a revision. */
    public record PastRevision(ByteString prefix, long revision) implements Target {
    }

    /**
     * The keys with a prefix in a snapshot of etcd or Tenon. Keys that exist are not changed, except in a namespace.
     *
     * @param file absolute, and readable for the node
     */
    public record Backup(Path file, ByteString prefix) implements Target {
    }

    /**
     * Limits an undo. A key has to match one entry of each list that is not empty. Only {@code prefixes} can match a key that is no object.
     *
     * @param kinds    such as {@code Secret}, in any case
     * @param releases of Helm, each as {@code NAME} or {@code NAMESPACE/NAME}
     * @param client   takes only the changes of a span that the audit logs ascribe to this {@link ChangeAuthors.Author#client}. Revisions without a known
     *                 author are {@link RestoreResult#unknown}. It is refused if no change is known to be the client's
     */
    public record Filter(List<String> namespaces, List<String> kinds, List<String> releases, List<ByteString> prefixes, Optional<String> client) {
        /** Matches every key. */
        public static final Filter ALL = new Filter(List.of(), List.of(), List.of(), List.of(), Optional.empty());
    }
}
