package io.tenon.api.history;

import com.google.protobuf.ByteString;
import io.tenon.api.history.RestoreRequest.Leaseless;
import io.tenon.api.history.RestoreRequest.Mode;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * An accident that is to be undone by one plan (ADR 67). Later and unrelated changes stay.
 *
 * @param leaseless what happens to keys whose lease has ended
 */
public record UndoRequest(Target target, Filter filter, Mode mode, Leaseless leaseless, Created created) {

    /** What happens to the keys that were created in a span. */
    public enum Created { KEEP, DELETE }

    /** The changes that are undone. */
    public sealed interface Target {
    }

    /**
     * All deletions and changes of a span of time. Times are recorded to the second, and both seconds are included.
     *
     * @param until empty for now
     */
    public record Span(Instant since, Optional<Instant> until) implements Target {
    }

    /**
     * As {@link Span}, from the first to the last revision; {@link Long#MAX_VALUE} is the newest one. {@link UndoResult#revisions} has those of a span, so
     * that a write repeats its preview.
     */
    public record Revisions(long first, long last) implements Target {
    }

    /** The deletions of some {@link DeletedGroup}s. A number that is not recorded is refused. */
    public record Lines(List<Long> numbers) implements Target {
    }

    /** One key gets the value that was written in a revision, whatever has happened to the key since. */
    public record Version(ByteString key, long revision) implements Target {
    }

    /**
     * Limits an undo. A key has to match one entry of each list that is not empty. Only {@code prefixes} can match a key that is no object.
     *
     * @param kinds    such as {@code Secret}, in any case
     * @param releases of Helm, each as {@code NAME} or {@code NAMESPACE/NAME}
     */
    public record Filter(List<String> namespaces, List<String> kinds, List<String> releases, List<ByteString> prefixes) {
        /** Matches every key. */
        public static final Filter ALL = new Filter(List.of(), List.of(), List.of(), List.of());
    }
}
