package io.tenon.simulator.member;

import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.loop.LoopHost;
import io.tenon.simulator.check.LogModel;
import io.tenon.simulator.check.ObservedCluster;
import io.tenon.simulator.world.EventTrace;
import io.tenon.spi.log.InspectedLog;
import io.tenon.spi.log.LogAppend;
import io.tenon.spi.log.LogBeginning;
import io.tenon.spi.log.LogException;
import io.tenon.spi.log.LogIdentity;
import io.tenon.spi.log.LogLocation;
import io.tenon.spi.log.LogRecovery;
import io.tenon.spi.log.LogSession;
import io.tenon.spi.log.LogStore;
import io.tenon.spi.state.Handover;
import java.util.Optional;

/** The real log, in small segments; a witness sees what it accepts and what it reports as durable. */
final class ObservedLog implements LogStore {
    private static final LogLocation.Retention FEW = new LogLocation.Retention(2, 1);

    private final LogStore log;
    private final ObservedCluster cluster;
    private final EventTrace trace;
    private final long segmentBytes;

    ObservedLog(LogStore log, SimulationContext context, long segmentBytes) {
        this.log = log;
        cluster = context.cluster();
        trace = context.trace();
        this.segmentBytes = segmentBytes;
    }

    private LogLocation small(LogLocation location) {
        return new LogLocation(location.walDirectory(), location.snapshotDirectory(), segmentBytes, true, FEW, location.keys());
    }

    @Override
    public boolean supportsEncryption() {
        return log.supportsEncryption();
    }

    @Override
    public Optional<LogIdentity> identify(LogLocation location) throws LogException {
        return log.identify(small(location));
    }

    @Override
    public LogSession create(LogLocation location, LogBeginning beginning, LoopHost loops) throws LogException {
        return observed(log.create(small(location), beginning, loops));
    }

    @Override
    public LogSession open(LogLocation location, LoopHost loops) throws LogException {
        return observed(log.open(small(location), loops));
    }

    @Override
    public InspectedLog inspect(LogLocation location, LoopHost loops) throws LogException {
        return Interception.of(InspectedLog.class, log.inspect(small(location), loops),
                (method, _, target) -> method.equals("open") ? observed((LogSession) target.call()) : target.call());
    }

    @Override
    public Optional<LogSession> takeOver(LogLocation location, Handover state, LoopHost loops) throws LogException {
        Optional<LogSession> session = log.takeOver(small(location), state, loops);
        trace.count(session.isPresent() ? "log taken over" : "log read again after a handover");
        return session.isPresent() ? Optional.of(observed(session.get())) : Optional.empty();
    }

    private LogSession observed(LogSession session) throws LogException {
        LogRecovery found = session.recovery();
        if (found.repaired() > 0) {
            trace.count("torn end of a log repaired");
        }
        if (!found.snapshot().isEmpty()) {
            trace.count("process started from a snapshot");
        }
        LogModel model = new LogModel();
        if (found.snapshot().index() >= found.firstIndex() - 1 && !found.snapshot().isEmpty() && found.lastIndex() < found.firstIndex()) {
            model.restore(found.snapshot().index(), found.snapshot().term());
        } else if (found.firstIndex() > 1) {
            restoreBefore(model, found);
        }
        long next = model.last() + 1;
        while (next <= found.lastIndex()) {
            for (Entry entry : session.read(next, found.lastIndex() + 1, 1 << 20)) {
                model.put(entry);
                next = entry.index() + 1;
            }
        }
        long member = session.identity().memberId();
        cluster.recovered(member, model, found.hardState(), ConfState.EMPTY);
        cluster.tell(each -> each.started(member));
        return observed(session, member);
    }

    /** The log has more than the entries behind its snapshot; earlier ones are only known by the snapshot. */
    private static void restoreBefore(LogModel model, LogRecovery found) {
        long before = found.firstIndex() - 1;
        model.restore(before, before == found.snapshot().index() ? found.snapshot().term() : 0);
    }

    private LogSession observed(LogSession session, long member) {
        return Interception.of(LogSession.class, session, (method, arguments, target) -> {
            if (!method.equals("append")) {
                return target.call();
            }
            LogAppend append = (LogAppend) arguments[0];
            arguments[0] = new LogAppend(append.entries(), append.hardState(), append.mustSync(), () -> {
                cluster.tell(each -> each.durable(member, append));
                append.onDurable().run();
            });
            Object accepted = target.call();
            if (accepted.equals(true)) {
                cluster.tell(each -> each.accepted(member, append));
            }
            return accepted;
        });
    }

    @Override
    public LogSession createRestored(LogLocation location, LogBeginning beginning, Snapshot snapshot, LoopHost loops) {
        throw new UnsupportedOperationException();
    }
}
