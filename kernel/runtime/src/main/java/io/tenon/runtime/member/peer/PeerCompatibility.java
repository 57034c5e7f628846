package io.tenon.runtime.member.peer;

import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.runtime.member.proposal.ProposalPipeline.ProposalCheck;
import io.tenon.runtime.member.proposal.RequestCodec;
import io.tenon.spi.state.RequestKind;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerBook;
import io.tenon.spi.transport.PeerVersion;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;

/** Keeps entries away from members of etcd that cannot apply them (ADR 53). Thread-safe. */
public final class PeerCompatibility {
    private static final int TAG_TYPE_BITS = 3;

    private final PeerBook book;
    private final LongFunction<Optional<PeerVersion>> versions;

    /** @param versions the last known version of a member */
    public PeerCompatibility(PeerBook book, LongFunction<Optional<PeerVersion>> versions) {
        this.book = book;
        this.versions = versions;
    }

    /** This check, and then another one. */
    public ProposalCheck before(ProposalCheck other) {
        return (kind, request) -> {
            Optional<Refusal> refusal = check(kind, request);
            return refusal.isPresent() ? refusal : other.check(kind, request);
        };
    }

    /** Refuses a request that a member could not apply, before it is logged. */
    Optional<Refusal> check(RequestKind kind, InternalRaftRequest request) {
        return switch (kind) {
            case RANGE, PUT, DELETE_RANGE, TXN, COMPACTION, LEASE_GRANT, LEASE_REVOKE, LEASE_CHECKPOINT, ALARM -> Optional.empty();
            case AUTH, V2, CLUSTER_VERSION_SET, CLUSTER_MEMBER_ATTR_SET, DOWNGRADE_INFO_SET -> refusal(request);
        };
    }

    private Optional<Refusal> refusal(InternalRaftRequest request) {
        for (PeerAddress member : book.page().members()) {
            Optional<PeerVersion> unable = versions.apply(member.id()).filter(version -> !version.canApply(request));
            if (unable.isPresent()) {
                return Optional.of(Refusal.of(StatusCode.FAILED_PRECONDITION, "member " + Long.toHexString(member.id()) + " is " + unable.get()
                        + ", which cannot apply " + (request.hasV2() ? "requests of the v2 API" : "this request: upgrade it to 3.5")));
            }
        }
        return Optional.empty();
    }

    /** The last of these entries that the member cannot apply. The log has such entries from before its upgrade or its addition, and from other members. */
    static Optional<Entry> lastInapplicable(PeerVersion member, List<Entry> entries) {
        for (Entry entry : entries.reversed()) {
            if (entry.type() == EntryType.NORMAL && !entry.data().isEmpty() && !isOfAllVersions(entry) && !canApply(member, entry)) {
                return Optional.of(entry);
            }
        }
        return Optional.empty();
    }

    /** Recognizes requests about keys, leases and alarms by their first byte, so that they are not parsed once more. */
    private static boolean isOfAllVersions(Entry entry) {
        int field = entry.data().byteAt(0) >> TAG_TYPE_BITS;
        return field >= InternalRaftRequest.RANGE_FIELD_NUMBER && field <= InternalRaftRequest.LEASE_CHECKPOINT_FIELD_NUMBER;
    }

    private static boolean canApply(PeerVersion member, Entry entry) {
        try {
            return member.canApply(RequestCodec.parse(entry.data()));
        } catch (RequestCodec.UnreadableRequestException unreadable) {
            // A newer member may know the entry, and no snapshot could replace it: this member stops applying before it.
            return true;
        }
    }
}
