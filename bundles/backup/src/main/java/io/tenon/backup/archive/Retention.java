package io.tenon.backup.archive;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Removes the files of a timeline that no point after a time needs. A crash between any two removals leaves those points recoverable. One thread; blocks. */
public final class Retention {
    /** Names in the heap at a time. */
    private static final int MAX_BATCH = 1_000;

    private final Catalog catalog;
    private final Timeline timeline;
    private final Progress progress;
    private final List<String> batch = new ArrayList<>();
    private long removed;

    /** @param catalog is outdated afterwards, if something was removed */
    public Retention(Catalog catalog, Progress progress) {
        this.catalog = catalog;
        this.progress = progress;
        timeline = catalog.timeline();
    }

    /** Keeps the newest intact base up to a time and all that follows it. Returns the number of removed objects. */
    public long keepFrom(Instant time) throws IOException {
        List<BackupFile> old = Catalog.basesUntil(catalog.bases(), time);
        for (int at = old.size() - 1; at > 0; at--) {
            if (isIntact(old.get(at))) {
                removeBefore(old.get(at));
                break;
            }
        }
        return removed;
    }

    /** A damaged base is replaced by an older one in a recovery, so the older one is still needed. */
    private boolean isIntact(BackupFile base) throws IOException {
        try (ObjectReader reader = new ObjectReader(timeline, base.objects(), progress, "checking the oldest base that stays")) {
            while (reader.hasNext()) {
                reader.next();
            }
            return true;
        } catch (BadObjectException damage) {
            LoggerFactory.getLogger(Retention.class).warn("older bases are kept, because a later one is damaged error=\"{}\"", damage.getMessage());
            return false;
        }
    }

    private void removeBefore(BackupFile kept) throws IOException {
        // In this order no listed base lacks its parts or its changes.
        List<BackupFile> old = Stream.concat(catalog.hashes().stream().filter(hash -> hash.index() < kept.index()),
                catalog.bases().stream().takeWhile(base -> !base.equals(kept))).toList();
        for (BackupFile file : old) {
            remove(file.name());
        }
        flush();
        for (BackupFile file : old) {
            removeParts(file);
        }
        // The last file up to the base stays: in an idle cluster it is the head, by which members recognize the timeline.
        Deque<BackupFile> last = new ArrayDeque<>();
        timeline.changesAfter(-1, file -> {
            if (file.index() <= kept.index()) {
                if (!last.isEmpty()) {
                    remove(last.getFirst().name());
                    removeParts(last.remove());
                }
                last.add(file);
            }
            return file.index() <= kept.index();
        });
        flush();
    }

    private void removeParts(BackupFile file) throws IOException {
        for (int number = 0; number < file.size().parts(); number++) {
            remove(file.partName(number));
        }
    }

    /**
     * Removes the parts that a failed upload or removal has left, and returns the number of all removed objects.
     *
     * @param before later parts stay, because another member may still be uploading their file
     */
    public long removeOrphans(Instant before) throws IOException {
        Map<String, Boolean> isComplete = new HashMap<>();
        timeline.parts(part -> {
            Optional<BackupFile> owner = BackupFile.ofPart(part).filter(file -> file.point().time().isBefore(before));
            if (owner.isPresent()) {
                if (!isComplete.containsKey(owner.get().name())) {
                    // Parts of one file are listed together.
                    isComplete.clear();
                    isComplete.put(owner.get().name(), exists(owner.get()));
                }
                if (!isComplete.get(owner.get().name())) {
                    remove(part);
                }
            }
            return true;
        });
        flush();
        return removed;
    }

    private boolean exists(BackupFile owner) throws IOException {
        List<BackupFile> candidates = new ArrayList<>();
        if (owner.kind() == BackupFile.Kind.BASE) {
            candidates.addAll(timeline.files(BackupFile.BASES));
        } else {
            timeline.changesAfter(owner.index() - 1, file -> file.index() == owner.index() && candidates.add(file));
        }
        return candidates.stream().anyMatch(file -> file.sized(owner.size()).equals(owner));
    }

    private void remove(String object) throws IOException {
        batch.add(object);
        if (batch.size() == MAX_BATCH) {
            flush();
        }
    }

    private void flush() throws IOException {
        timeline.delete(batch);
        removed += batch.size();
        batch.clear();
    }
}
