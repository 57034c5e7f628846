package io.tenon.backup.archive;

import com.google.protobuf.ByteString;
import io.tenon.api.history.KeyVersion;
import io.tenon.spi.history.HistoryArchive;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The history of a cluster across its recoveries: its own timeline, and before that the timeline from which it was recovered, up to the {@link BranchPoint}.
 * Used for one command, by one thread; blocks.
 */
public final class Lineage {
    private static final Logger LOG = LoggerFactory.getLogger(Lineage.class);
    /** Each candidate for the parent costs the download of two bases. */
    private static final int MAX_CANDIDATES = 8;
    private static final String BY_SNAPSHOT = ". If 'tenon util backup list' shows a timeline with that time, 'tenon util backup restore' writes a "
            + "snapshot of it for 'restore --from'";

    private final Context context;
    private final Timeline timeline;
    private final Recovery own;
    private final Optional<BackupFile> firstBase;

    /** @param branches the results of earlier searches, by the later timeline */
    public record Context(BackupStore store, Path scratch, Progress progress, Map<Timeline.Name, Searched> branches) {

        Recovery recovery(Timeline timeline) {
            return new Recovery(timeline, scratch, progress);
        }
    }

    /** The result of a search. Unless it has failed, it holds while the target has the same timelines, and the later one has the same first base. */
    public record Searched(BackupFile firstBase, List<Timeline.Name> timelines, Optional<BranchPoint> branch, Optional<String> failure) {
    }

    public Lineage(Context context, Timeline.Name name) throws IOException {
        this.context = context;
        timeline = context.store.open(name);
        own = context.recovery(timeline);
        firstBase = timeline.files(BackupFile.BASES).stream().findFirst();
    }

    /** As {@link Recovery#deleted}. */
    public RecoveredState deleted(HistoryArchive.Deletion deletion) throws IOException {
        Optional<BranchPoint> branch = branchFor(new RecoveryPoint.Revision(deletion.firstRevision() - 1))
                .filter(found -> deletion.lastRevision() <= found.revision());
        return branch.isEmpty() ? own.deleted(deletion) : parent(branch.get()).deleted(new HistoryArchive.Deletion(deletion.firstRevision(),
                deletion.lastRevision(), Math.min(deletion.endRevision(), branch.get().revision()), deletion.members()));
    }

    /** As {@link Recovery#stateAt}. The states of an earlier timeline after the branch are refused: they may be those of another cluster. */
    public RecoveredState stateAt(RecoveryPoint point, ByteString prefix) throws IOException {
        Optional<BranchPoint> branch = branchFor(point);
        if (branch.isEmpty()) {
            return own.stateAt(point, prefix);
        }
        RecoveredState state = parent(branch.get()).stateAt(point, prefix);
        if (state.point().revision() > branch.get().revision()) {
            state.close();
            throw new IOException("this cluster was recovered to revision " + branch.get().revision() + ", which is before that time" + BY_SNAPSHOT);
        }
        if (point instanceof RecoveryPoint.Time && state.point().revision() == branch.get().revision() && branch.get().hasLaterWrites()) {
            state.doubtTime(List.of("the times of the writes between revision " + branch.get().revision() + " and "
                    + Recovery.text(firstBase.orElseThrow().point()) + " are unknown"));
        }
        return state;
    }

    /** See {@link HistoryArchive#replay}. */
    public void replay(long firstRevision, long lastRevision, HistoryArchive.Rows rows) throws IOException {
        Optional<BranchPoint> branch = branchFor(new RecoveryPoint.Revision(firstRevision - 1));
        if (branch.isEmpty()) {
            own.replay(firstRevision, lastRevision, rows);
            return;
        }
        long branchRevision = branch.get().revision();
        parent(branch.get()).replay(firstRevision, Math.min(lastRevision, branchRevision), rows);
        if (lastRevision > branchRevision) {
            long baseRevision = firstBase.orElseThrow().revision();
            own.visit(baseRevision + 1, Math.max(baseRevision, lastRevision), row -> {
                if (row.revision() > branchRevision && row.revision() <= lastRevision) {
                    Recovery.pass(row, rows);
                }
            });
        }
    }

    /** See {@link HistoryArchive#versions}. */
    public List<KeyVersion> versions(ByteString key, int maxVersions) throws IOException {
        Recovery.Versions found = new Recovery.Versions(maxVersions);
        addVersions(key, Long.MAX_VALUE, found);
        return found.list();
    }

    private void addVersions(ByteString key, long lastRevision, Recovery.Versions found) throws IOException {
        own.addVersions(key, lastRevision, found);
        Optional<BranchPoint> branch = found.isFull() || firstBase.isEmpty() ? Optional.empty() : search().branch;
        if (branch.isPresent()) {
            parent(branch.get()).addVersions(key, Math.min(lastRevision, branch.get().revision()), found);
        }
    }

    /** See {@link HistoryArchive#search}. */
    public HistoryArchive.Search searchVersions(Predicate<ByteString> keys, Predicate<KeyValue> versions) throws IOException {
        HistoryArchive.Search ofOwn = own.search(keys, versions);
        if (ofOwn.isFound() || firstBase.isEmpty()) {
            return ofOwn;
        }
        Optional<BranchPoint> branch = readableSearch().branch;
        return new HistoryArchive.Search(branch.isPresent() && parent(branch.get()).searchVersions(keys, versions).isFound(), ofOwn.lastRevision());
    }

    private Lineage parent(BranchPoint branch) throws IOException {
        return new Lineage(context, branch.parent());
    }

    /** Empty if only this timeline can have the point. */
    private Optional<BranchPoint> branchFor(RecoveryPoint point) throws IOException {
        if (firstBase.isEmpty() || point.includes(firstBase.get())
                || point instanceof RecoveryPoint.Time(Instant time) && !Catalog.basesUntil(timeline.files(BackupFile.BASES), time).isEmpty()) {
            return Optional.empty();
        }
        Searched searched = readableSearch();
        if (searched.branch.isEmpty() && searched.timelines.size() > 1) {
            throw new IOException("the backup begins later, at " + Recovery.text(firstBase.get().point())
                    + ". No other timeline is known to lead to this cluster's state" + BY_SNAPSHOT);
        }
        return searched.branch.filter(branch -> !(point instanceof RecoveryPoint.Revision(long revision) && revision > branch.revision()));
    }

    private Searched readableSearch() throws IOException {
        Searched searched = search();
        if (searched.failure.isPresent()) {
            throw new IOException("an earlier timeline may have that time, but cannot be read: " + searched.failure.get());
        }
        return searched;
    }

    private Searched search() throws IOException {
        BackupFile base = firstBase.orElseThrow();
        List<Timeline.Name> timelines = context.store.timelines();
        Searched searched = context.branches.get(timeline.name());
        if (searched == null || searched.failure.isPresent() || !searched.firstBase.equals(base) || !searched.timelines.equals(timelines)) {
            searched = findBranch(base, timelines);
            context.branches.put(timeline.name(), searched);
        }
        return searched;
    }

    /** A parent begins at a lower revision, so no timeline is its own ancestor. A candidate that cannot be read matters only if no other one fits. */
    private Searched findBranch(BackupFile base, List<Timeline.Name> timelines) throws IOException {
        Map<Timeline.Name, Long> startMillis = new HashMap<>();
        for (Timeline.Name name : timelines) {
            if (name.keyId().equals(context.store.keyId())) {
                context.store.open(name).files(BackupFile.BASES).stream().findFirst()
                        .filter(first -> first.revision() < base.revision() && first.epochMillis() <= base.epochMillis())
                        .ifPresent(first -> startMillis.put(name, first.epochMillis()));
            }
        }
        Optional<String> failure = Optional.empty();
        for (Timeline.Name name : timelines.stream().filter(startMillis::containsKey).sorted(Comparator.comparing(startMillis::get, Comparator.reverseOrder()))
                .limit(MAX_CANDIDATES).toList()) {
            Timeline candidate = context.store.open(name);
            try {
                Optional<BranchPoint> branch = BranchPoint.find(own, base.revision(), context.recovery(candidate), Catalog.of(candidate));
                if (branch.isPresent()) {
                    return new Searched(base, timelines, branch, Optional.empty());
                }
            } catch (InterruptedIOException cancelled) {
                throw cancelled;
            } catch (IOException unreadable) {
                LOG.warn("an earlier timeline cannot be read timeline={} cause={}", name, unreadable.getMessage());
                failure = Optional.of(name + ": " + unreadable.getMessage());
            }
        }
        return new Searched(base, timelines, Optional.empty(), failure);
    }
}
