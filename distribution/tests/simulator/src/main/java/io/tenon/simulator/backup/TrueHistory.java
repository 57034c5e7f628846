package io.tenon.simulator.backup;

import com.google.protobuf.ByteString;
import io.tenon.api.backup.ChangeFeed.Row;
import io.tenon.api.consensus.LogMark;
import io.tenon.spi.storage.Bucket;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The committed log of one cluster, and its true state after each entry. It shares no code with the backup. A restored cluster has a history of its own, which
 * continues that of its parent at the recovered revision.
 */
final class TrueHistory {
    /** The entries before it add the members. */
    static final long FIRST_INDEX = 3;

    private final String name;
    private final Optional<Fork> fork;
    private final StoreRows firstRows;
    private final StoreRows rows;
    /** The first one has no rows: it stands for the state that the cluster begins with. */
    private final List<Committed> log = new ArrayList<>();
    private final NavigableMap<Long, List<Committed>> byRevision = new TreeMap<>();
    private long term = 1;
    private OptionalLong lostNanos = OptionalLong.empty();

    /** The state from which a cluster was restored. */
    record Fork(TrueHistory parent, long revision) {
    }

    /** The state after an entry. It is not changed. */
    record State(long revision, SortedMap<String, KeyValue> keys, String tables) {
    }

    /** @param atNanos the time of the commit */
    record Committed(LogMark mark, long atNanos, List<Row> rows, State state) {
    }

    TrueHistory(String name, Optional<Fork> fork, StoreRows firstRows, long nowNanos) {
        this.name = name;
        this.fork = fork;
        this.firstRows = firstRows;
        rows = firstRows.copy();
        SortedMap<String, KeyValue> keys = fork.map(from -> from.parent.at(from.revision).getFirst().state.keys).orElseGet(TreeMap::new);
        add(new Committed(new LogMark(term, FIRST_INDEX), nowNanos, List.of(), new State(rows.revision(), keys, rows.tables())));
    }

    private void add(Committed entry) {
        log.add(entry);
        byRevision.computeIfAbsent(entry.state.revision, _ -> new ArrayList<>()).add(entry);
    }

    /** @param keys after the entry */
    void commit(List<Row> written, SortedMap<String, KeyValue> keys, long nowNanos) {
        rows.apply(written);
        boolean hasRevision = written.stream().anyMatch(row -> row.bucket() == Bucket.KEY && row.value().isPresent());
        boolean changesTables = written.stream().anyMatch(row -> row.bucket() == Bucket.LEASE || row.bucket() == Bucket.AUTH_USERS);
        add(new Committed(new LogMark(term, lastIndex() + 1), nowNanos, written,
                new State(revision() + (hasRevision ? 1 : 0), keys, changesTables ? rows.tables() : last().state.tables)));
    }

    /** A new leader commits an empty entry. */
    void elect(long nowNanos) {
        term++;
        commit(List.of(), last().state.keys, nowNanos);
    }

    /** The cluster is gone for good. */
    void lose(long nowNanos) {
        lostNanos = OptionalLong.of(nowNanos);
    }

    String name() {
        return name;
    }

    Committed last() {
        return log.getLast();
    }

    long lastIndex() {
        return last().mark.index();
    }

    long revision() {
        return last().state.revision;
    }

    long firstRevision() {
        return byRevision.firstKey();
    }

    /** The highest revision that a client of this cluster, or of one that it was restored from, has seen. */
    long highestSeenRevision() {
        return Math.max(revision(), fork.map(from -> from.parent.highestSeenRevision()).orElse(0L));
    }

    Committed entry(long index) {
        return log.get((int) (index - FIRST_INDEX));
    }

    /** The payload of an entry. That of a request has the request's id, so it differs between two clusters even if they write the same rows. */
    ByteString data(Committed entry) {
        return entry.rows.isEmpty() ? ByteString.EMPTY : ByteString.copyFromUtf8(name + entry.mark.index());
    }

    /** The present rows; the caller does not change them. */
    StoreRows rows() {
        return rows;
    }

    StoreRows rowsAt(long index) {
        StoreRows then = firstRows.copy();
        log.subList(0, (int) (index - FIRST_INDEX) + 1).forEach(entry -> then.apply(entry.rows));
        return then;
    }

    /** The entries after which the cluster had this revision; they have the same keys. Empty if it never had that revision. */
    List<Committed> at(long revision) {
        return Stream.concat(fork.filter(from -> revision <= from.revision).stream().flatMap(from -> from.parent.at(revision).stream()),
                byRevision.getOrDefault(revision, List.of()).stream()).toList();
    }

    /** The time at which a revision was no longer the present one; empty if it still is. */
    OptionalLong supersededNanos(long revision) {
        if (fork.isPresent() && revision < fork.get().revision) {
            return fork.get().parent.supersededNanos(revision);
        }
        return Optional.ofNullable(byRevision.higherEntry(revision)).map(next -> OptionalLong.of(next.getValue().getFirst().atNanos)).orElse(lostNanos);
    }

    /** The revision that was the present one at a time; the first one for earlier times. */
    long revisionAt(long nanos) {
        return log.reversed().stream().filter(entry -> entry.atNanos <= nanos).findFirst().orElse(log.getFirst()).state.revision;
    }
}
