package io.tenon.api.watch;

import com.google.protobuf.ByteString;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import java.util.List;

/**
 * One WatchResponse. Responses over the size limit are cut by the edge when the watcher asked for fragments.
 *
 * @param events          encoded Event messages; the same bytes serve every watcher of a change
 * @param fragmentAllowed the watcher asked for fragments
 * @param fragment        the next reply of this watcher has more events of the same revision. A sink gets a revision in several replies only if its events
 *                        take megabytes
 * @param compactRevision not 0 when the watcher is cancelled because its revision was compacted
 */
public record WatchReply(ResponseHeader header, long watchId, Kind kind, long compactRevision, String cancelReason,
                         List<ByteString> events, boolean fragmentAllowed, boolean fragment) {

    /** A response that is no fragment. */
    public WatchReply(ResponseHeader header, long watchId, Kind kind, long compactRevision, String cancelReason, List<ByteString> events,
                      boolean fragmentAllowed) {
        this(header, watchId, kind, compactRevision, cancelReason, events, fragmentAllowed, false);
    }

    /** Always false: events lack their previous values only after a compaction. */
    public boolean prevKvOmitted() {
        return false;
    }

    /** The kind of a response; {@link #REFUSED} is created and cancelled at once. */
    public enum Kind { EVENTS, CREATED, CANCELED, REFUSED, PROGRESS }
}
