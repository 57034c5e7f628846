package io.tenon.runtime.member.peer;

import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.Message;
import io.tenon.runtime.member.proposal.RequestCodec;
import io.tenon.spi.state.RequestKind;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerBook;
import io.tenon.spi.transport.PeerVersion;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import java.util.Optional;
import java.util.function.LongFunction;

/**
 * Keeps entries away from members of etcd that cannot apply them (ADR 53). Thread-safe.
 *
 * @param versions the last known version of a member
 */
public record PeerCompatibility(long self, PeerBook book, LongFunction<Optional<PeerVersion>> versions) {
    private static final int TAG_TYPE_BITS = 3;

    /** Refuses a request that a member could not apply, before it is logged. */
    public Optional<Refusal> check(RequestKind kind, InternalRaftRequest request) {
        return switch (kind) {
            case RANGE, PUT, DELETE_RANGE, TXN, COMPACTION, LEASE_GRANT, LEASE_REVOKE, LEASE_CHECKPOINT, ALARM ->
                    request.getHeader().getUsernameBytes().isValidUtf8() ? Optional.empty() : refusal(request);
            case AUTH, V2, CLUSTER_VERSION_SET, CLUSTER_MEMBER_ATTR_SET, DOWNGRADE_INFO_SET -> refusal(request);
        };
    }

    private Optional<Refusal> refusal(InternalRaftRequest request) {
        for (PeerAddress member : book.page().members()) {
            Optional<PeerVersion> version = versions.apply(member.id());
            if (version.map(known -> !known.canApply(request)).orElseGet(() -> member.id() != self && !request.hasV2() && !PeerVersion.isUtf8(request))) {
                return Optional.of(Refusal.of(StatusCode.FAILED_PRECONDITION, "member " + Long.toHexString(member.id())
                        + version.map(known -> " is " + known).orElse(" has not connected yet, and may be etcd 3.7") + ", which cannot apply "
                        + (request.hasV2() ? "requests of the v2 API" : version.filter(PeerVersion::hasV2Store).isPresent() ? "this request: upgrade it to 3.5"
                        : "a request with a name that is not valid UTF-8: use another name")));
            }
        }
        return Optional.empty();
    }

    /**
     * The last entry of an append that the member must not get. The log has entries that etcd cannot apply from before its upgrade or its addition, and from
     * other members. A new member of Tenon could not know how former members of etcd have applied the log from its beginning (ADR 21).
     */
    static Optional<Entry> lastInapplicable(PeerVersion member, Message append) {
        if (member.appliesAllEntries()) {
            return member.program() == PeerVersion.Program.TENON && append.index() == 0 ? append.entries().stream().findFirst() : Optional.empty();
        }
        for (Entry entry : append.entries().reversed()) {
            if (entry.type() == EntryType.NORMAL && !entry.data().isEmpty() && !isOfAllVersions(entry) && !canApply(member, entry)) {
                return Optional.of(entry);
            }
        }
        return Optional.empty();
    }

    /** Recognizes requests about keys, leases and alarms by their first byte. Their user may have been checked before an upgrade of the member. */
    private static boolean isOfAllVersions(Entry entry) {
        int field = entry.data().byteAt(0) >> TAG_TYPE_BITS;
        return field >= InternalRaftRequest.RANGE_FIELD_NUMBER && field <= InternalRaftRequest.LEASE_CHECKPOINT_FIELD_NUMBER
                && RequestCodec.hasUtf8User(entry.data());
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
