package io.tenon.simulator.check;

import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.api.consensus.Snapshot;
import io.tenon.simulator.world.EventTrace;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;

/** Not an invariant, but a count of the events of a run: an event that never happens is not tested. */
public final class EventCounts implements Invariant {
    /** Names are made once: members send thousands of messages in a run. */
    private static final Map<MessageType, String> SENT = new EnumMap<>(MessageType.class);

    static {
        for (MessageType type : MessageType.values()) {
            SENT.put(type, "sent " + text(type));
        }
    }

    private final EventTrace trace;

    public EventCounts(EventTrace trace) {
        this.trace = trace;
    }

    @Override
    public void started(long member) {
        trace.count("process started");
    }

    @Override
    public void statusChanged(long member, ConsensusStatus before, ConsensusStatus now) {
        if (now.role() != before.role()) {
            trace.count("became " + text(now.role()));
        }
        if (!now.rules().equals(before.rules())) {
            trace.count("rules changed in " + text(before.role()));
        }
    }

    @Override
    public void sent(long member, Message message) {
        trace.count(SENT.get(message.type()));
    }

    @Override
    public void restored(long member, Snapshot snapshot) {
        trace.count("snapshot restored");
    }

    @Override
    public void configured(long member, long index, ConfState configuration) {
        trace.count(!configuration.votersOutgoing().isEmpty() ? "entered a joint configuration" : "configuration applied");
        if (!configuration.learnersNext().isEmpty()) {
            trace.count("configuration with voters that become learners");
        }
        trace.note(index, () -> "%x has at %d %s".formatted(member, index, configuration));
    }

    private static String text(Enum<?> name) {
        return name.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
