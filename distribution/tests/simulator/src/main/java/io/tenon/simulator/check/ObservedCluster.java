package io.tenon.simulator.check;

import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.Snapshot;
import io.tenon.spi.log.LogAppend;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The state of all members together, as only the simulator can see it, and the invariants that it has to keep. */
public final class ObservedCluster implements Invariant {
    private final Map<Long, MemberState> members = new TreeMap<>();
    /** The one that was asked for last: most events in a row are of one member. */
    private MemberState latest = new MemberState();
    private long latestId;
    private final List<Committed> committed = new ArrayList<>();
    private final List<Invariant> invariants = new ArrayList<>(List.of(this));

    /** An entry, and the term of the member that committed it first. */
    public record Committed(Entry entry, long inTerm) {
    }

    /** One member. */
    public static final class MemberState {
        /** The log as its consensus knows it. */
        LogModel log = new LogModel();
        /** The part that survives the end of the process. */
        LogModel durable = new LogModel();
        HardState durableState = HardState.EMPTY;
        Optional<ConsensusStatus> status = Optional.empty();
        ConfState configuration = ConfState.EMPTY;
        ConfState configurationBefore = ConfState.EMPTY;

        public LogModel log() {
            return log;
        }

        public LogModel durable() {
            return durable;
        }

        public HardState durableState() {
            return durableState;
        }

        /** Empty while it is down. */
        public Optional<ConsensusStatus> status() {
            return status;
        }

        public ConfState configuration() {
            return configuration;
        }
    }

    public void add(Invariant invariant) {
        invariants.add(invariant);
    }

    /** Passes an event to this object, and then to all invariants in their order. */
    public void tell(Consumer<Invariant> event) {
        invariants.forEach(event);
    }

    public MemberState member(long id) {
        if (id != latestId) {
            latest = members.computeIfAbsent(id, unknown -> new MemberState());
            latestId = id;
        }
        return latest;
    }

    public Map<Long, MemberState> members() {
        return members;
    }

    /** Highest index that was ever committed. */
    public long lastCommitted() {
        return committed.size();
    }

    public Committed committedAt(long index) {
        return committed.get((int) index - 1);
    }

    /** A process found this in its log. */
    public void recovered(long id, LogModel log, HardState state, ConfState configuration) {
        MemberState member = member(id);
        member.log = log;
        member.durable = log.copy();
        member.durableState = state;
        member.configuration = configuration;
        member.configurationBefore = configuration;
    }

    @Override
    public void ended(long id) {
        member(id).status = Optional.empty();
    }

    @Override
    public void accepted(long id, LogAppend append) {
        append.entries().forEach(member(id).log::put);
    }

    @Override
    public void durable(long id, LogAppend append) {
        MemberState member = member(id);
        append.entries().forEach(member.durable::put);
        append.hardState().filter(state -> append.mustSync() || !append.entries().isEmpty()).ifPresent(state -> member.durableState = state);
    }

    @Override
    public void restored(long id, Snapshot snapshot) {
        member(id).log.restore(snapshot.index(), snapshot.term());
        member(id).durable.restore(snapshot.index(), snapshot.term());
    }

    @Override
    public void statusChanged(long id, ConsensusStatus before, ConsensusStatus now) {
        member(id).status = Optional.of(now);
    }

    @Override
    public void resumed(long id, long index, ConfState configuration) {
        MemberState member = member(id);
        member.configuration = configuration;
        member.configurationBefore = configuration;
    }

    @Override
    public void configured(long id, long index, ConfState configuration) {
        MemberState member = member(id);
        member.configurationBefore = member.configuration;
        member.configuration = configuration;
    }

    /** Notes entries that a member committed; they are then committed for all. */
    @Override
    public void committed(long id, List<Entry> entries) {
        for (Entry entry : entries) {
            if (entry.index() == lastCommitted() + 1) {
                committed.add(new Committed(entry, member(id).status.map(ConsensusStatus::term).orElse(entry.term())));
            } else if (entry.index() > lastCommitted()) {
                throw new Violation("Cluster", "member %x commits %d, but no member committed %d".formatted(id, entry.index(), lastCommitted() + 1));
            }
        }
    }

    @Override
    public String name() {
        return "Cluster";
    }
}
