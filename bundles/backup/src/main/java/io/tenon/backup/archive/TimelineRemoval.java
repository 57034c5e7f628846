package io.tenon.backup.archive;

import io.tenon.spi.backup.BackupTarget;
import io.tenon.spi.backup.BackupTarget.StoredObject;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Removes a whole timeline. Its bases go first, because nothing is recoverable without one, and the object that lists it goes last. So an interrupted removal
 * leaves a timeline that offers only states which it still has, and another removal finishes it. Needs no key. Used by one thread; blocks.
 */
public final class TimelineRemoval {
    /** A timeline that has new objects after each of these passes is in use. */
    private static final int MAX_PASSES = 5;

    private final BackupStore store;
    private final Timeline timeline;
    private final Progress progress;
    private final List<String> batch = new ArrayList<>();
    private long removed;

    /**
     * All objects in the folder of a timeline.
     *
     * @param lastWritten by the clock of the target or of a member, whichever is later; empty if that is unknown
     */
    public record Content(long objects, long sizeBytes, Optional<Instant> lastWritten) {

        private Content with(StoredObject object) {
            Optional<Instant> named = BackupFile.parse(object.name(), 0).or(() -> BackupFile.ofPart(object.name().substring(object.name().indexOf('/') + 1)))
                    .map(file -> file.point().time());
            return new Content(objects + 1, sizeBytes + object.sizeBytes(),
                    Stream.of(lastWritten, object.modified(), named).flatMap(Optional::stream).max(Instant::compareTo));
        }
    }

    public TimelineRemoval(BackupStore store, Timeline.Name name, Progress progress) {
        this.store = store;
        this.progress = progress;
        timeline = store.open(name);
    }

    /** Lists what {@link #remove} would remove. */
    public Content content() throws IOException {
        Content[] content = {new Content(0, 0, Optional.empty())};
        store.list(timeline.fullName(""), timeline.fullName(""), object -> {
            content[0] = content[0].with(object);
            return true;
        });
        return content[0];
    }

    /**
     * Returns the number of objects that it has removed from the folder.
     *
     * @param expectedBytes for the progress
     */
    public long remove(long expectedBytes) throws IOException {
        progress.begin("removing", expectedBytes);
        for (int pass = 0; pass < MAX_PASSES; pass++) {
            long before = removed;
            removeFolder(BackupFile.BASES);
            removeFolder("");
            if (removed == before) {
                removeFromList();
                return removed;
            }
        }
        throw new IOException("the timeline " + timeline.name() + " still has objects: a member writes to it, or the target does not remove them");
    }

    /** Notices about the timeline are beside the object that lists it, and have its name with an ending. */
    private void removeFromList() throws IOException {
        String listed = BackupStore.TIMELINES + timeline.name();
        store.list(BackupStore.TIMELINES, listed + ".", object -> object.name().startsWith(listed + ".") && delete(object.name()));
        delete(listed);
    }

    private boolean delete(String name) throws IOException {
        return BackupStore.await(store.begin(target -> {
            target.delete(name);
            return true;
        }));
    }

    private void removeFolder(String folder) throws IOException {
        store.list(timeline.fullName(folder), timeline.fullName(folder), object -> {
            batch.add(object.name().substring(timeline.fullName("").length()));
            progress.advance(object.sizeBytes());
            if (batch.size() == BackupTarget.MAX_LISTED) {
                flush();
            }
            return true;
        });
        flush();
    }

    private void flush() throws IOException {
        timeline.delete(batch);
        removed += batch.size();
        batch.clear();
    }
}
