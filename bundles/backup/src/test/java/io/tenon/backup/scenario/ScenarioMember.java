package io.tenon.backup.scenario;

import io.tenon.api.Reply;
import io.tenon.api.backup.ChangeFeed;
import io.tenon.api.cluster.NodeIdentity;
import io.tenon.backup.BackupMember;
import io.tenon.backup.archive.BackupFile;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;

/** One process of a member, which applies each entry of its cluster at once. It knows no entry from before its start, except for the last one's checksum. */
final class ScenarioMember implements BackupMember, ChangeFeed {
    private final ScenarioLog log;
    private final NodeIdentity node;
    private final LongSupplier trueMillis;
    private final LongUnaryOperator wallOf;
    private final long originIndex;
    private long startIndex;
    private long largeIndex;
    private Runnable beforeRead = () -> { };

    /** @param wallOf gives this member's clock at a true time */
    ScenarioMember(ScenarioLog log, NodeIdentity node, LongSupplier trueMillis, LongUnaryOperator wallOf) {
        this.log = log;
        this.node = node;
        this.trueMillis = trueMillis;
        this.wallOf = wallOf;
        originIndex = log.lastIndex();
        startIndex = originIndex;
    }

    ScenarioLog log() {
        return log;
    }

    /** The buffer has been too small for the waiting entries. */
    void overflow() {
        startIndex = log.lastIndex();
    }

    /** The last entry was too large for the buffer, so its row is only in the store. */
    void markLarge() {
        largeIndex = log.lastIndex();
    }

    /** Stands for other threads that run between the choice of the next upload and its read of the entries. */
    void beforeNextRead(Runnable others) {
        beforeRead = others;
    }

    private Position at(long index) {
        return new Position(index, 1, index, index == 1 ? 0 : Position.anchorOf(log.at(index).row().key(), log.at(index).row().value().orElseThrow()));
    }

    private Entry entry(long index) {
        long millis = wallOf.applyAsLong(log.at(index).trueMillis());
        return index == largeIndex ? new Entry(index, 1, index, millis, List.of(), 1) : new Entry(index, 1, index, millis, List.of(log.at(index).row()));
    }

    @Override
    public Optional<Backlog> backlog() {
        return Optional.of(new Backlog(node, at(startIndex), at(log.lastIndex()), 0, startIndex == log.lastIndex() ? 0 : entry(startIndex + 1).epochMillis(),
                false));
    }

    @Override
    public Optional<Position> position(long index) {
        return startIndex <= index && index <= log.lastIndex() ? Optional.of(at(index)) : Optional.empty();
    }

    @Override
    public OptionalInt checksum(long index) {
        return originIndex <= index && index <= log.lastIndex() ? OptionalInt.of(log.checksum(index)) : OptionalInt.empty();
    }

    @Override
    public Optional<List<Entry>> read(long afterIndex, long maxBytes) {
        Runnable others = beforeRead;
        beforeRead = () -> { };
        others.run();
        return afterIndex < startIndex ? Optional.empty() : Optional.of(LongStream.rangeClosed(afterIndex + 1, log.lastIndex()).mapToObj(this::entry).toList());
    }

    @Override
    public void release(long index) {
        startIndex = Math.clamp(index, startIndex, log.lastIndex());
    }

    @Override
    public Optional<StoreView> takeOrigin() {
        return Optional.empty();
    }

    @Override
    public void view(Reply<StoreView> reply) {
        reply.accept(view());
    }

    @Override
    public StoreView view() {
        return new StoreView(at(log.lastIndex()), wallOf.applyAsLong(trueMillis.getAsLong()), log.view());
    }

    @Override
    public ChangeFeed feed() {
        return this;
    }

    @Override
    public void catchUp() {
        // It is never behind.
    }

    @Override
    public void whenCurrent(Runnable action) {
        action.run();
    }

    @Override
    public Hashed hash(long seenIndex, BooleanSupplier isCancelled) {
        return new Hashed(new BackupFile.State(at(log.lastIndex()), wallOf.applyAsLong(trueMillis.getAsLong())), log.hash(log.lastIndex()));
    }

    @Override
    public long usableBytes() {
        return Long.MAX_VALUE;
    }
}
