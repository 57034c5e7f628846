package io.tenon.backup.archive;

import io.tenon.spi.backup.BackupTarget;
import io.tenon.spi.backup.BackupTarget.StoredObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.LoggerFactory;

/** Reads files, and marks the damaged ones in the target, so that every member and every listing knows them. Used once, by one thread; blocks. */
public final class DamageCheck {
    private static final int MAX_MARKS = 1_000;

    private final Timeline timeline;
    private final Progress progress;
    private final Map<BackupFile, String> faults = new LinkedHashMap<>();
    /** A week may have millions of objects, so only some of their names are in the heap. */
    private final List<BackupFile> batch = new ArrayList<>();
    private boolean hasReadAll = true;

    public DamageCheck(Timeline timeline, Progress progress) {
        this.timeline = timeline;
        this.progress = progress;
    }

    /** The {@link BackupFile#damageMark}s in the target. */
    static Set<String> marks(Timeline timeline) throws IOException {
        Set<String> marks = new TreeSet<>();
        timeline.objects(BackupFile.DAMAGED, mark -> marks.add(mark) && marks.size() < MAX_MARKS);
        return marks;
    }

    /** A sentence for each damaged file. */
    public List<String> faults() {
        return List.copyOf(faults.values());
    }

    /** Reads one base. False if it is damaged, or no longer in the target, which is no fault. */
    public boolean checkBase(BackupFile base) throws IOException {
        progress.begin("checking the oldest base that stays", base.size().totalBytes());
        add(base);
        readBatch();
        return hasReadAll;
    }

    /** Reads the changes that end after an index. */
    public void checkChangesAfter(long index, long expectedBytes) throws IOException {
        progress.begin("checking the new changes", expectedBytes);
        timeline.changesAfter(index, this::add);
        readBatch();
    }

    /** Reads all files, and removes the marks of those that are intact again or gone. */
    public void checkAll(long expectedBytes) throws IOException {
        Set<String> outdated = marks(timeline);
        progress.begin("checking every object", expectedBytes);
        for (String folder : List.of(BackupFile.BASES, BackupFile.HASHES)) {
            for (BackupFile file : timeline.files(folder)) {
                add(file);
            }
        }
        timeline.changesAfter(-1, this::add);
        readBatch();
        faults.keySet().forEach(file -> outdated.remove(file.damageMark()));
        timeline.delete(List.copyOf(outdated));
    }

    private boolean add(BackupFile file) throws IOException {
        batch.add(file);
        if (batch.size() == BackupTarget.MAX_LISTED || file.size().parts() > 0) {
            readBatch();
        }
        return true;
    }

    private void readBatch() throws IOException {
        List<StoredObject> objects = batch.stream().flatMap(file -> file.objects().stream()).toList();
        try (ObjectReader reader = new ObjectReader(timeline, objects, new Progress(_ -> { }), "")) {
            for (BackupFile file : batch) {
                for (StoredObject object : file.objects()) {
                    try {
                        reader.next();
                    } catch (BadObjectException damage) {
                        hasReadAll = false;
                        addFault(file, damage);
                    }
                    progress.advance(object.sizeBytes());
                }
            }
        }
        batch.clear();
    }

    /** Another member may have removed the file since it was listed. */
    private void addFault(BackupFile file, BadObjectException damage) throws IOException {
        if (faults.size() < MAX_MARKS && !faults.containsKey(file) && timeline.has(file)) {
            faults.put(file, damage.getMessage());
        }
    }

    /** Marks the damaged files, and returns the marks that the target has not taken. */
    public Set<String> mark() {
        Set<String> unmarked = new TreeSet<>();
        faults.keySet().forEach(file -> unmarked.add(file.damageMark()));
        try {
            for (String mark : List.copyOf(unmarked)) {
                BackupStore.await(timeline.using(Timeline.Space.RESERVE).put(mark, new byte[0]));
                unmarked.remove(mark);
            }
        } catch (IOException failure) {
            LoggerFactory.getLogger(DamageCheck.class).warn("only this member knows of the damage in the backup error=\"{}\"", FailureText.of(failure));
        }
        return unmarked;
    }
}
