package io.tenon.wal;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.loop.Loop;
import io.tenon.api.loop.LoopHandle;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.loop.LoopRole;
import io.tenon.spi.log.LogAppend;
import io.tenon.spi.log.LogBeginning;
import io.tenon.spi.log.LogException;
import io.tenon.spi.log.LogIdentity;
import io.tenon.spi.log.LogLocation;
import io.tenon.spi.log.LogSession;
import io.tenon.spi.state.Handover;
import io.tenon.testkit.ManualLoopHost;
import io.tenon.wal.disk.WalDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/** A log on some disk whose loop is stepped by hand and whose background work is done on the spot. */
final class WalHarness {
    static final LogIdentity IDENTITY = new LogIdentity(0x8e9e05c52164694dL, 0xcdf818194e3a8c32L);
    static final long ALL_BYTES = Long.MAX_VALUE;

    final WalDisk disk;
    final LogLocation location;
    final ManualLoopHost loops = new ManualLoopHost();
    final WalStore store;
    /** For a session whose calls wait for its loop. */
    final LoopHost host = new SteppingHost();
    private final List<Long> durable = new ArrayList<>();
    private boolean stepsOnWake;

    WalHarness(WalDisk disk, Path directory, long segmentBytes) {
        this(disk, new LogLocation(directory.resolve("member/wal"), directory.resolve("member/snap"), segmentBytes, true, new LogLocation.Retention(2, 1)));
    }

    WalHarness(WalDisk disk, LogLocation location) {
        this.disk = disk;
        this.location = location;
        store = new WalStore(disk, DirectExecutor::new);
    }

    /** The same files with other keys. */
    WalHarness with(Keyring keys) {
        return new WalHarness(disk, location.with(keys));
    }

    WalSession.Resources resources() {
        return new WalSession.Resources(new DirectExecutor(), loops, new WalCounts());
    }

    LogSession create() throws LogException {
        return store.create(location, LogBeginning.empty(IDENTITY), host);
    }

    /** A new log with ten entries, nine of them committed. */
    LogSession createWithTen() throws LogException {
        LogSession log = create();
        write(log, entries(1, 1, 11));
        write(log, new HardState(1, 2, 9));
        return log;
    }

    LogSession open() throws LogException {
        return store.open(location, host);
    }

    /** Closes a log and opens it again. */
    LogSession reopen(LogSession log) throws LogException {
        log.close();
        return open();
    }

    /** Continues with the state of a log, or reads it when it hands nothing over. */
    LogSession takeOver(LogSession log) throws LogException {
        Optional<Handover> state = log.handOver();
        Optional<LogSession> next = state.isPresent() ? store.takeOver(location, state.get(), host) : Optional.empty();
        return next.isPresent() ? next.get() : open();
    }

    /** Queues entries; nothing is written before the loop is stepped. */
    void queue(LogSession log, Entry... entries) {
        queue(log, Optional.empty(), entries);
    }

    void queue(LogSession log, Optional<HardState> state, Entry... entries) {
        long last = entries.length == 0 ? 0 : entries[entries.length - 1].index();
        boolean taken = log.append(new LogAppend(List.of(entries), state, true, () -> durable.add(last)));
        if (!taken) {
            throw new AssertionError("the queue is full");
        }
    }

    void write(LogSession log, Entry... entries) {
        queue(log, entries);
        loops.stepUntilIdle();
    }

    void write(LogSession log, HardState state) {
        queue(log, Optional.of(state));
        loops.stepUntilIdle();
    }

    void save(LogSession log, Snapshot snapshot) throws LogException {
        boolean[] done = {false};
        log.saveSnapshot(snapshot, () -> done[0] = true);
        loops.stepUntilIdle();
        if (!done[0]) {
            throw new AssertionError("the snapshot's record did not become durable");
        }
    }

    long beginSegment(LogSession log) throws LogException {
        stepsOnWake = true;
        try {
            return log.beginSegment();
        } finally {
            stepsOnWake = false;
        }
    }

    void removeBefore(LogSession log, long index) throws LogException {
        stepsOnWake = true;
        try {
            log.removeBefore(index);
        } finally {
            stepsOnWake = false;
        }
    }

    /** Last indexes of the appends that were called back, in that order. */
    List<Long> durable() {
        return durable;
    }

    Path segment(long sequence, long index) {
        return location.walDirectory().resolve("%016x-%016x.wal".formatted(sequence, index));
    }

    List<Path> segments() throws IOException {
        return disk.names(location.walDirectory()).stream().filter(name -> name.endsWith(".wal")).map(location.walDirectory()::resolve).toList();
    }

    static Entry entry(long term, long index, String data) {
        return new Entry(term, index, EntryType.NORMAL, ByteString.copyFromUtf8(data));
    }

    /** Entries {@code [from, to)} of a term, each with data of its own. */
    static Entry[] entries(long term, long from, long to) {
        return LongStream.range(from, to).mapToObj(index -> entry(term, index, "value " + index + " of term " + term)).toArray(Entry[]::new);
    }

    static Snapshot snapshot(long index, long term) {
        return new Snapshot(index, term, ConfState.ofVoters(List.of(IDENTITY.memberId())), ByteString.copyFromUtf8("{\"at\":" + index + "}"));
    }

    static List<Entry> readAll(LogSession log) throws LogException {
        return log.read(log.firstIndex(), log.lastIndex() + 1, ALL_BYTES);
    }

    /** Steps the loops on the thread of a call that would wait for them, so that every run has the same order of operations. */
    private final class SteppingHost implements LoopHost {
        @Override
        public LoopHandle attach(LoopRole role, String name, Loop loop) {
            LoopHandle handle = loops.attach(role, name, loop);
            return new LoopHandle() {
                @Override
                public void wake() {
                    handle.wake();
                    if (stepsOnWake) {
                        loops.stepUntilIdle();
                    }
                }

                @Override
                public void close() {
                    handle.close();
                }
            };
        }

        @Override
        public long nowNanos() {
            return loops.nowNanos();
        }

        @Override
        public void runBlocking(String name, Runnable work) {
            loops.runBlocking(name, work);
        }
    }

    /** Runs work where it is given. */
    static final class DirectExecutor implements BackgroundExecutor {
        @Override
        public void execute(Runnable work) {
            work.run();
        }

        @Override
        public void close() {
            // has no thread
        }
    }
}
