package io.tenon.backup.archive;

import com.google.protobuf.ByteString;
import io.tenon.api.backup.ChangeFeed.Position;
import io.tenon.spi.backup.BackupTarget;
import io.tenon.spi.backup.BackupTarget.StoredObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Collects the faults of a timeline. A failure of the target is no fault of the backup, and is thrown. Used once, by one thread; blocks. */
public final class Verification {
    private static final int MAX_FAULTS = 100;

    private final Catalog catalog;
    private final Timeline timeline;
    private final Path scratch;
    private final Progress progress;
    private final Set<String> faults = new LinkedHashSet<>();
    /** A week may have millions of objects, so only some of their names are in the heap. */
    private final List<StoredObject> batch = new ArrayList<>();
    private long checked;

    /** @param scratch as for a {@link Recovery} */
    public Verification(Catalog catalog, Path scratch, Progress progress) {
        this.catalog = catalog;
        this.scratch = scratch;
        this.progress = progress;
        timeline = catalog.timeline();
    }

    /** A sentence for each, at most {@value #MAX_FAULTS}. */
    public List<String> faults() {
        return List.copyOf(faults);
    }

    private void add(String fault) {
        if (faults.size() < MAX_FAULTS && faults.stream().noneMatch(fault::startsWith)) {
            faults.add(fault);
        }
    }

    /** Finds the changes that are missing after the first base. A recorded gap is no fault, nor is an old base that is kept without its changes. */
    public void checkHoles() throws IOException {
        long oldestChangesIndex = ChainFinder.oldestChangesIndex(timeline);
        long firstIndex = catalog.bases().stream().mapToLong(BackupFile::index).filter(index -> index >= oldestChangesIndex).findFirst().orElse(0);
        for (Catalog.Run run : catalog.allRuns().stream().skip(1).limit(MAX_FAULTS).toList()) {
            if (!Catalog.isMarker(run.first()) && run.first().fromIndex() > firstIndex) {
                try {
                    add(Catalog.holeBefore(timeline, run.first()).getMessage());
                } catch (BadObjectException damage) {
                    add(damage.getMessage());
                }
            }
        }
    }

    /** Reads every object, and returns their number. */
    public long checkObjects() throws IOException {
        progress.begin("checking every object", catalog.sizeBytes());
        for (BackupFile file : Stream.concat(catalog.bases().stream(), catalog.hashes().stream()).toList()) {
            check(file);
        }
        timeline.changesAfter(-1, this::check);
        checkBatch();
        return checked;
    }

    private boolean check(BackupFile file) throws IOException {
        for (StoredObject object : file.objects()) {
            batch.add(object);
            if (batch.size() == BackupTarget.MAX_LISTED) {
                checkBatch();
            }
        }
        return true;
    }

    private void checkBatch() throws IOException {
        try (ObjectReader reader = new ObjectReader(timeline, batch, new Progress(_ -> { }), "")) {
            for (StoredObject object : batch) {
                try {
                    reader.next();
                } catch (BadObjectException damage) {
                    add(damage.getMessage());
                }
                progress.advance(object.sizeBytes());
            }
        }
        checked += batch.size();
        batch.clear();
    }

    /** As {@link #compare(Position, StateHash)}, with the hash in a file. */
    public boolean compare(BackupFile recorded) throws IOException {
        try {
            return compare(recorded.end(), StateHash.read(timeline, recorded));
        } catch (BadObjectException damage) {
            add(damage.getMessage());
            return false;
        }
    }

    /** Recovers the state at a position, and compares it with a member's hash. True if that has found no fault. */
    public boolean compare(Position position, StateHash expected) throws IOException {
        RecoveryPoint point = new RecoveryPoint.Entry(position.index(), position.revision());
        try (RecoveredState state = new Recovery(timeline, scratch, progress).stateAt(point, ByteString.EMPTY)) {
            state.warnings().forEach(this::add);
            StateHash found = state.hash();
            String at = " recovered at revision " + position.revision() + " differ from those of the member";
            if (found.keys() != expected.keys() || found.keysDigest() != expected.keysDigest()) {
                add("the " + found.keys() + " keys" + at + ", which had " + expected.keys());
                return false;
            }
            if (found.tablesDigest() != expected.tablesDigest() && state.tablesWarning().isEmpty()) {
                add("the leases, users or roles" + at);
                return false;
            }
            return state.warnings().isEmpty();
        } catch (BadObjectException | Recovery.UnreachableException damage) {
            add(damage.getMessage());
            return false;
        }
    }
}
