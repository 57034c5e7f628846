package io.tenon.runtime.member.apply;

import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.LogMark;
import io.tenon.runtime.member.proposal.RequestCodec;
import io.tenon.spi.log.InspectedLog;
import io.tenon.spi.log.LogException;
import io.tenon.spi.log.LogSession;
import io.tenon.spi.state.ApplyContext;
import io.tenon.spi.state.SnapshotFollower;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replays the entries between a snapshot and the last applied one to machines that began with the snapshot's message. Reads from the disk. */
public record EntryReplay(List<SnapshotFollower> behind, Function<LogMark, ApplyContext> context) {
    private static final Logger LOG = LoggerFactory.getLogger(EntryReplay.class);
    private static final long MOST_BYTES_AT_ONCE = 4L << 20;

    /** @param applied the last entry that all other machines have */
    void show(LogSession log, long snapshotIndex, LogMark applied) {
        try {
            read(InspectedLog.of(log), snapshotIndex + 1, applied.index(), entry -> behind.forEach(machine -> show(machine, entry, applied)));
        } catch (LogException unreadable) {
            // This ends the start: without these entries the state would differ from that of the other members.
            throw new UncheckedIOException(unreadable);
        }
        behind.forEach(SnapshotFollower::caughtUp);
        LOG.info("replayed entries after a snapshot from={} to={}", snapshotIndex, applied.index());
    }

    /** Reads the entries from {@code first} to {@code last}, both included, in pages of a bounded size. */
    public static void read(InspectedLog log, long first, long last, Consumer<Entry> reader) throws LogException {
        for (long next = first; next <= last; ) {
            List<Entry> page = log.read(next, last + 1, MOST_BYTES_AT_ONCE);
            page.forEach(reader);
            next = page.getLast().index() + 1;
        }
    }

    private void show(SnapshotFollower machine, Entry entry, LogMark applied) {
        machine.onReplay(entry.index());
        if (entry.type() != EntryType.NORMAL) {
            machine.missed(context.apply(applied), ConfChangeParser.parse(entry));
        } else if (!entry.data().isEmpty()) {
            InternalRaftRequest request = RequestCodec.parse(entry.data());
            RequestCodec.kindOf(request).ifPresent(kind -> machine.missed(context.apply(applied), kind, request));
        }
    }
}
