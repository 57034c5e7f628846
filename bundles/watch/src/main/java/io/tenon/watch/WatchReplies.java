package io.tenon.watch;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.proposal.Proposals;
import io.tenon.api.watch.WatchReply;
import io.tenon.api.watch.WatchReply.Kind;
import io.tenon.watch.WatcherSpec.Trait;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds the responses of watch streams as etcd does. */
final class WatchReplies {
    static final String COMPACTED = Refusals.COMPACTED.text();
    static final String EMPTY_RANGE = "mvcc: watcher range is empty";
    static final String DUPLICATE_ID = "mvcc: duplicate watch ID provided on the WatchStream";
    /** The watch id of a response that is about no watcher. */
    private static final long NO_WATCHER = -1;
    private static final Logger LOG = LoggerFactory.getLogger(WatchReplies.class);
    private final Proposals proposals;
    private final WatchCounts counts = new WatchCounts();
    /** Owned by the loop of the shard. */
    private long warnedRevision;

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

    /** Reports a revision as compacted, because clients answer that by reading their keys again and watching from there. */
    WatchReply tooLarge(long id, long revision) {
        counts.tooLarge();
        String reason = "etcdserver: the previous values of revision " + revision + " exceed " + (WatchLimits.MAX_PREVIOUS_BYTES >> 20)
                + " MiB; watch without prev_kv, or raise TENON_HEAP";
        if (revision > warnedRevision) {
            // etcd's clients show only that the revision is compacted.
            warnedRevision = revision;
            LOG.warn("watchers are cancelled reason=\"{}\"", reason);
        }
        return new WatchReply(header(0), id, Kind.CANCELED, revision + 1, reason, List.of(), false);
    }

    WatchReply progress(long id, long revision) {
        return plain(id, Kind.PROGRESS, header(revision));
    }

    /** The answer to a progress request is about all watchers of the stream. */
    WatchReply progressOfAll(long revision) {
        return progress(NO_WATCHER, revision);
    }

    /** Events that are sent at once. */
    WatchReply events(Watcher watcher, ResponseHeader header, List<ByteString> events) {
        counts.sent(events.size());
        WatcherSpec spec = watcher.spec();
        return new WatchReply(header, spec.id(), Kind.EVENTS, 0, "", events, spec.has(Trait.FRAGMENT));
    }

    private static WatchReply plain(long id, Kind kind, ResponseHeader header) {
        return new WatchReply(header, id, kind, 0, "", List.of(), false);
    }
}
