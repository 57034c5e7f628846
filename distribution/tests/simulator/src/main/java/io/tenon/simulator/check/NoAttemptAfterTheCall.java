package io.tenon.simulator.check;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.tenon.api.consensus.EntryType;
import io.tenon.simulator.world.EventSchedule;
import io.tenon.simulator.world.EventTrace;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import java.util.HashMap;
import java.util.Map;

/**
 * No member logs or forwards a request after its client has given up, or has got a refusal. Such a write could overwrite a later, acknowledged one; that is
 * linearizable, so no other check objects. It follows puts, transactions and grants, whose values or ids are unique. Source: ADR 46.
 */
public final class NoAttemptAfterTheCall implements Invariant {
    private final EventSchedule schedule;
    private final EventTrace trace;
    /** When the call of each request ends, or has ended. */
    private final Map<MessageLite, Long> endNanos = new HashMap<>();

    public NoAttemptAfterTheCall(EventSchedule schedule, EventTrace trace) {
        this.schedule = schedule;
        this.trace = trace;
    }

    /** The call of this request ends at this time, unless an earlier one is known. */
    public void ends(MessageLite request, long atNanos) {
        endNanos.merge(request, atNanos, Math::min);
    }

    @Override
    public void proposed(long member, EntryType type, ByteString data) {
        if (type != EntryType.NORMAL) {
            return;
        }
        Long ended = endNanos.get(requestOf(data));
        if (ended != null && schedule.nowNanos() >= ended) {
            throw violated("member %x proposes a request at %.3f s, whose call has ended at %.3f s".formatted(member, schedule.nowNanos() / 1e9, ended / 1e9));
        }
        if (ended != null) {
            trace.count("attempt for a client with a deadline");
        }
    }

    /** The client's request in an entry. An entry in the form of v2 is none, and may not parse. */
    private static MessageLite requestOf(ByteString data) {
        InternalRaftRequest entry;
        try {
            entry = InternalRaftRequest.parseFrom(data);
        } catch (InvalidProtocolBufferException ofV2) {
            return InternalRaftRequest.getDefaultInstance();
        }
        if (entry.hasPut()) {
            return entry.getPut();
        }
        if (entry.hasTxn()) {
            return entry.getTxn();
        }
        return entry.hasLeaseGrant() ? entry.getLeaseGrant() : entry;
    }
}
