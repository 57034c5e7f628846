package io.tenon.runtime.member.apply;

import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.LogMark;
import io.tenon.runtime.member.proposal.RequestCodec;
import io.tenon.spi.log.LogException;
import io.tenon.spi.log.LogSession;
import io.tenon.spi.state.ApplyContext;
import io.tenon.spi.state.SnapshotFollower;
import io.tenon.spi.state.StateMachine;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replays the entries between a snapshot and the last applied one to machines that began with the snapshot's message. Reads from the disk. */
final class EntryReplay {
    private static final Logger LOG = LoggerFactory.getLogger(EntryReplay.class);
    private static final long MOST_BYTES_AT_ONCE = 4L << 20;

    private final List<SnapshotFollower> behind;
    private final Function<LogMark, ApplyContext> context;

    /** @param context makes the context of an entry */
    EntryReplay(List<StateMachine> machines, Function<LogMark, ApplyContext> context) {
        behind = machines.stream().filter(SnapshotFollower.class::isInstance).map(SnapshotFollower.class::cast).filter(SnapshotFollower::isBehind).toList();
        this.context = context;
    }

    boolean isWanted() {
        return !behind.isEmpty();
    }

    /** @param applied the last entry that all other machines have */
    void show(LogSession log, long snapshotIndex, LogMark applied) {
        long next = snapshotIndex + 1;
        while (next <= applied.index()) {
            List<Entry> entries = read(log, next, applied.index() + 1);
            entries.forEach(entry -> behind.forEach(machine -> show(machine, entry, applied)));
            next += entries.size();
        }
        behind.forEach(SnapshotFollower::caughtUp);
        LOG.info("replayed entries after a snapshot from={} to={}", snapshotIndex, applied.index());
    }

    /** A failure ends the start: without these entries the state would differ from that of the other members. */
    private static List<Entry> read(LogSession log, long from, long toExclusive) {
        try {
            return log.read(from, toExclusive, MOST_BYTES_AT_ONCE);
        } catch (LogException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private void show(SnapshotFollower machine, Entry entry, LogMark applied) {
        if (entry.type() != EntryType.NORMAL) {
            machine.missed(context.apply(applied), ConfChangeParser.parse(entry));
        } else if (!entry.data().isEmpty()) {
            InternalRaftRequest request = RequestCodec.parse(entry.data());
            RequestCodec.kindOf(request).ifPresent(kind -> machine.missed(context.apply(applied), kind, request));
        }
    }
}
