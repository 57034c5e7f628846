package io.tenon.watch;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.proposal.Proposals;
import io.tenon.api.watch.StoredEvents;
import io.tenon.api.watch.WatchReply;
import io.tenon.api.watch.WatchReply.Kind;
import io.tenon.watch.WatcherSpec.Trait;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import java.util.List;

/** Builds the responses of watch streams as etcd does. */
final class WatchReplies {
    static final String COMPACTED = Refusals.COMPACTED.text();
    static final String EMPTY_RANGE = "mvcc: watcher range is empty";
    static final String DUPLICATE_ID = "mvcc: duplicate watch ID provided on the WatchStream";
    /** The watch id of a response that is about no watcher. */
    private static final long NO_WATCHER = -1;
    private final Proposals proposals;
    private final WatchCounts counts = new WatchCounts();

    WatchReplies(Proposals proposals) {
        this.proposals = proposals;
    }

    /** Counts of these replies. */
    WatchCounts counts() {
        return counts;
    }

    ResponseHeader header(long revision) {
        return proposals.header(revision);
    }

    WatchReply created(long id, long current) {
        return plain(id, Kind.CREATED, header(current));
    }

    WatchReply canceled(long id, long current) {
        return plain(id, Kind.CANCELED, header(current));
    }

    WatchReply refused(String reason, long current) {
        return new WatchReply(header(current), NO_WATCHER, Kind.REFUSED, 0, reason, List.of(), false);
    }

    /** As in etcd, the header of this answer has no revision, and there is no reason. */
    WatchReply compacted(long id, long compactRevision) {
        return new WatchReply(header(0), id, Kind.CANCELED, compactRevision, "", List.of(), false);
    }

    WatchReply progress(long id, long revision) {
        return plain(id, Kind.PROGRESS, header(revision));
    }

    /** The answer to a progress request is about all watchers of the stream. */
    WatchReply progressOfAll(long revision) {
        return progress(NO_WATCHER, revision);
    }

    WatchReply events(Watcher watcher, ResponseHeader header, List<ByteString> events) {
        return new WatchReply(header, watcher.spec().id(), Kind.EVENTS, 0, "", events, watcher.spec().has(Trait.FRAGMENT));
    }

    /** Events whose revision continues in the next reply. */
    WatchReply fragment(Watcher watcher, ResponseHeader header, List<ByteString> events) {
        return new WatchReply(header, watcher.spec().id(), Kind.EVENTS, 0, "", events, watcher.spec().has(Trait.FRAGMENT), true);
    }

    /** Sends events, and counts them. False if the stream cannot take them now. */
    boolean offer(Watcher watcher, WatchReply events) {
        if (!watcher.stream().offer(events)) {
            return false;
        }
        watcher.eventsSent();
        counts.sent(events.events().size());
        return true;
    }

    /** As {@link #offer(Watcher, WatchReply)}, for a sink that reads the store. */
    boolean offer(Watcher watcher, ResponseHeader header, StoredEvents events) {
        if (!watcher.stream().offer(events(watcher, header, List.of()), events)) {
            return false;
        }
        watcher.eventsSent();
        counts.sent(events.count());
        return true;
    }

    private static WatchReply plain(long id, Kind kind, ResponseHeader header) {
        return new WatchReply(header, id, kind, 0, "", List.of(), false);
    }
}
