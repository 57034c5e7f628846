package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.history.RestoreRequest.Revisions;
import io.tenon.api.kv.KeyHistory;
import io.tenon.history.DeletedGroups.Group;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Collects the keys of several recorded deletions in one pass over each source. Used once, by one thread; blocks. */
final class LineReader implements ArchivedSpan.Writes {
    private final RecorderThread.Opened records;
    private final KeyHistory history;
    private final GroupIndex index;
    private final Map<Long, Group> lines = new TreeMap<>();
    private final UndoFilter filter;
    private final KeyTraces traces;
    private final Revisions revisions;
    /** By the number of the line. */
    private final Map<Long, Long> foundKeys = new HashMap<>();

    LineReader(RecorderThread.Opened records, List<Group> groups, UndoFilter filter, KeyTraces traces) {
        this.records = records;
        this.filter = filter;
        this.traces = traces;
        history = records.recorder().earlier().interpretation().history();
        index = records.recorder().index();
        groups.forEach(group -> lines.put(group.number(), group));
        revisions = new Revisions(groups.stream().mapToLong(Group::firstRevision).min().orElseThrow(),
                groups.stream().mapToLong(Group::lastRevision).max().orElseThrow());
    }

    /** From the first deletion to the last one. */
    Revisions revisions() {
        return revisions;
    }

    private Optional<Group> lineOf(long revision, ByteString key) {
        return index.find(revision, key).filter(group -> lines.containsKey(group.number()));
    }

    @Override
    public boolean takesPut(ByteString key) {
        return false;
    }

    @Override
    public boolean takesDeletion(long revision, ByteString key) {
        return filter.mayMatch(key) && lineOf(revision, key).isPresent();
    }

    void readFromMember() throws IOException {
        foundKeys.clear();
        try (DeletedValues values = new DeletedValues(history, records.bin(), revisions.first(), history.revision())) {
            values.forEachRemaining(deleted -> {
                KeyValue version = DeletionRecorder.keyValue(deleted);
                long revision = deleted.place().revision();
                lineOf(revision, version.getKey()).ifPresent(line -> foundKeys.merge(line.number(), 1L, Long::sum));
                if (takesDeletion(revision, version.getKey())) {
                    traces.add(version, revision).deleteAt(revision);
                } else {
                    traces.noteOtherDeletion(version.getKey(), revision);
                }
            });
        }
        records.recorder().visitLeased(revisions.first(), traces::noteOtherDeletion);
    }

    /** The lines of which the member lacks values. The bin gives up objects that would not be restored without a gap. */
    List<Group> incomplete() {
        long compacted = history.deletedFrom() - 1;
        return lines.values().stream().filter(line -> missingKeys(line) > 0 && line.firstRevision() <= compacted
                && !records.bin().gaps(line.firstRevision(), Math.min(compacted, line.lastRevision())).isEmpty()).toList();
    }

    long missingKeys(Group line) {
        return line.keys() - foundKeys.getOrDefault(line.number(), 0L);
    }

    /** The revisions that another source needs to have for some {@link #incomplete} lines. */
    Revisions lacking(List<Group> incomplete) {
        return new Revisions(incomplete.stream().mapToLong(Group::firstRevision).min().orElseThrow(),
                Math.min(history.deletedFrom() - 1, incomplete.stream().mapToLong(Group::lastRevision).max().orElseThrow()));
    }

    /** Adds the values that the member lacks. */
    void readFrom(SourceChain.Replay source, Revisions lacking) throws IOException {
        new ArchivedSpan(traces, lacking, filter::phase).read(source, this, lacking.last());
        readFromMember(); // for the later deletions of the added keys
    }
}
