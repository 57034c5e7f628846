package io.tenon.runtime.member.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.tenon.api.consensus.ConfChange;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.wire.raftpb.ConfChangeType;
import io.tenon.wire.raftpb.ConfChangeV2;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and writes configuration changes in log entries. An unreadable change, which crashes every etcd, has no effect here. */
public final class ConfChangeParser {
    private static final Logger LOG = LoggerFactory.getLogger(ConfChangeParser.class);
    private static final ConfChange NOTHING =
            new ConfChange(true, 0, ConfChange.Transition.AUTO, List.of(new ConfChange.Step(ConfChange.Kind.UPDATE, 0)), ByteString.EMPTY);

    private ConfChangeParser() {
    }

    public static ConfChange parse(Entry entry) {
        try {
            return entry.type() == EntryType.CONF_CHANGE ? parseV1(entry) : parseV2(entry);
        } catch (InvalidProtocolBufferException bad) {
            LOG.error("configuration change without effect, because it is not readable index={} error=\"{}\"", entry.index(), bad.getMessage());
            return NOTHING;
        }
    }

    private static ConfChange parseV1(Entry entry) throws InvalidProtocolBufferException {
        io.tenon.wire.raftpb.ConfChange change = io.tenon.wire.raftpb.ConfChange.parseFrom(entry.data());
        if (change.getUnknownFields().hasField(io.tenon.wire.raftpb.ConfChange.TYPE_FIELD_NUMBER)) {
            // An unknown kind of change; the parser would take it for the first kind.
            return NOTHING;
        }
        ConfChange.Step step = step(change.getType(), change.getNodeId());
        return new ConfChange(true, change.getId(), ConfChange.Transition.AUTO, List.of(step), change.getContext());
    }

    private static ConfChange parseV2(Entry entry) throws InvalidProtocolBufferException {
        ConfChangeV2 change = ConfChangeV2.parseFrom(entry.data());
        List<ConfChange.Step> steps = change.getChangesList().stream().map(one -> step(one.getType(), one.getNodeId())).toList();
        return new ConfChange(false, 0, ConfChange.Transition.values()[change.getTransition().getNumber()], steps, change.getContext());
    }

    private static ConfChange.Step step(ConfChangeType type, long member) {
        return new ConfChange.Step(ConfChange.Kind.values()[type.getNumber()], member);
    }

    /** The payload of a change, with the id of its request or 0. etcd writes the first three fields even when they are zero. */
    public static ByteString encode(long id, ConfChange.Step step, String context) {
        var change = io.tenon.wire.raftpb.ConfChange.newBuilder().setId(id).setType(ConfChangeType.forNumber(step.kind().ordinal()))
                .setNodeId(step.nodeId());
        if (!context.isEmpty()) {
            change.setContext(ByteString.copyFromUtf8(context));
        }
        return change.build().toByteString();
    }
}
