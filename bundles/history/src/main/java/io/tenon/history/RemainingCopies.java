package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.RefusedException;
import io.tenon.api.config.ManagedDirectory;
import io.tenon.api.history.PurgeResult.Remainder;
import io.tenon.api.history.PurgeResult.Source;
import io.tenon.history.ScheduledSnapshots.Saved;
import io.tenon.spi.history.HistoryArchive;
import io.tenon.spi.history.HistoryKeeper;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Searches the places of one member that a purge cannot change for the purged values. A place that cannot be read counts as having them. Used once, by one
 * thread; blocks, and may read the whole backup.
 */
final class RemainingCopies {
    private static final String NEW_BACKUP = "give the members a new --tenon-backup-url and delete the old backup, or wait until --tenon-backup-keep has "
            + "passed after its next full copy";

    private final String member;
    private final BackupKeys.Access access;
    private final PurgeTarget target;
    private final Interpretation interpretation;
    private final Consumer<String> progress;
    private final List<Remainder> found = new ArrayList<>();

    RemainingCopies(ClusterPurge.Member member, PurgeTarget target, Interpretation interpretation, Consumer<String> progress) {
        this.member = member.name();
        access = member.access();
        this.target = target;
        this.interpretation = interpretation;
        this.progress = progress;
    }

    List<Remainder> found() {
        return List.copyOf(found);
    }

    void add(Source source, String reason, String remedy) {
        found.add(new Remainder(member, source, reason, remedy));
    }

    private boolean isPurged(KeyValue version) {
        return target.mayHave(version, interpretation.now().get(version.getKey()));
    }

    void searchBackup(HistoryArchive archive) throws InterruptedException {
        // The store was searched from this revision on. The backup may still be about to upload an earlier one.
        long compacted = interpretation.history().compactRevision();
        try {
            HistoryArchive.Search search = archive.search(target::mayHave, this::isPurged, progress);
            if (search.isFound()) {
                add(Source.BACKUP, "the continuous backup has such values", NEW_BACKUP);
            } else if (search.lastRevision() < compacted) {
                add(Source.BACKUP, "the continuous backup has not reached revision " + compacted + ", so it may still get such values",
                        "wait until 'backup' shows that revision");
            }
        } catch (IOException | UncheckedIOException unreadable) {
            checkInterrupt();
            add(Source.BACKUP, "the continuous backup cannot be searched (" + unreadable.getMessage() + ")", "remove the cause that 'backup' shows");
        }
    }

    void searchSnapshots(ScheduledSnapshots.Listing listing) throws InterruptedException {
        listing.failures().forEach(failure -> add(Source.SNAPSHOT, failure, "repair or remove it"));
        List<Path> files = new ArrayList<>();
        for (Saved saved : listing.newestFirst()) {
            progress.accept("searching " + saved.file());
            try {
                if (hasPurged(saved)) {
                    files.add(saved.file());
                }
            } catch (IOException | RefusedException unreadable) {
                checkInterrupt();
                add(Source.SNAPSHOT, "the snapshot " + saved.file() + " cannot be searched (" + unreadable.getMessage() + ")", "repair or remove it");
            }
        }
        if (files.size() == 1) {
            add(Source.SNAPSHOT, "the scheduled snapshot " + files.getFirst() + " has such values", "save a new one with 'backup save', and remove that file");
        } else if (!files.isEmpty()) {
            add(Source.SNAPSHOT, files.size() + " scheduled snapshots have such values, from " + files.getLast() + " to " + files.getFirst(),
                    "save a new one with 'backup save', and remove these two files and those between them");
        }
    }

    /**
     * Searches the files with the member's name that are in no listing: the schedule is off, the member has no record of them, or they are still being written.
     *
     * @param listed the snapshots that were searched
     */
    void searchUnlisted(Path folder, List<Saved> listed) throws InterruptedException {
        Set<Path> searched = listed.stream().map(saved -> saved.file().normalize()).collect(Collectors.toSet());
        try {
            // In this order, because a file is renamed when it is complete.
            for (Path part : snapshotsIn(folder, ".db.part")) {
                add(Source.SNAPSHOT, "the unfinished snapshot " + part + " may get such values", "wait until it is complete, or remove it if it does not grow");
            }
            for (Path file : snapshotsIn(folder, ".db")) {
                if (!searched.contains(file)) {
                    searchDatabase(file, Source.SNAPSHOT, "remove that file, or move it away if it is of another cluster");
                }
            }
        } catch (IOException | UncheckedIOException unreadable) {
            checkInterrupt();
            add(Source.SNAPSHOT, "the folder " + folder + " cannot be searched (" + unreadable + ")", "repair or remove it");
        }
    }

    /** The bundle {@code backup}, which gives the files these names, does not run without its flags. */
    private List<Path> snapshotsIn(Path folder, String ending) throws IOException {
        if (Files.notExists(folder)) {
            return List.of();
        }
        Pattern name = Pattern.compile(Pattern.quote(URLEncoder.encode(member, StandardCharsets.UTF_8)) + "-[0-9]{8}T[0-9]{6}Z" + Pattern.quote(ending));
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> name.matcher(file.getFileName().toString()).matches()).sorted().toList();
        }
    }

    private boolean hasPurged(Saved saved) throws IOException {
        // A snapshot that was compacted after a deletion has none of its values.
        if (target instanceof PurgeTarget.Line line && saved.isOwn() && saved.firstRevision() >= line.lastRevision()) {
            return false;
        }
        return hasPurged(saved.file(), saved.lastRevision());
    }

    private boolean hasPurged(Path database, long lastRevision) throws IOException {
        boolean[] isFound = {false};
        BackupKeys.replay(database, access, lastRevision, new HistoryArchive.Rows() {
            @Override
            public void onPut(long revision, ByteString key, Supplier<KeyValue> version) {
                isFound[0] = isFound[0] || target.mayHave(key) && isPurged(version.get());
            }

            @Override
            public void onDeletion(long revision, ByteString key) {
                // A tombstone has no value.
            }
        });
        return isFound[0];
    }

    /** Such a folder may have the store of any engine, so it counts without being read. */
    void listDisplaced(Path dataDirectory) throws IOException {
        Path folder = dataDirectory.resolve(HistoryKeeper.FOLDER).getParent();
        try (DirectoryStream<Path> stores = Files.newDirectoryStream(folder, HistoryKeeper.DISPLACED_PREFIX + "*")) {
            stores.forEach(this::addDisplaced);
        }
        new ManagedDirectory(dataDirectory).removedData().ifPresent(this::addDisplaced);
    }

    private void addDisplaced(Path folder) {
        add(Source.DISPLACED, "the earlier store and recycle bin in " + folder + " may have such values", "remove that folder");
    }

    /** The first start on a directory of etcd, or on a restored one, keeps the original database. {@code recover} and {@code restore --from} read it. */
    void searchImported(Path dataDirectory) throws IOException, InterruptedException {
        Path folder = dataDirectory.resolve("member/snap");
        if (Files.notExists(folder)) {
            return;
        }
        try (DirectoryStream<Path> databases = Files.newDirectoryStream(folder, "*.imported")) {
            for (Path database : databases) {
                searchDatabase(database, Source.DISPLACED, "remove that file");
            }
        }
    }

    private void searchDatabase(Path database, Source source, String remedy) throws InterruptedException {
        progress.accept("searching " + database);
        String name = (source == Source.SNAPSHOT ? "the snapshot " : "the earlier database ") + database;
        try {
            if (hasPurged(database, Long.MAX_VALUE)) {
                add(source, name + " has such values", remedy);
            }
        } catch (IOException | RefusedException unreadable) {
            checkInterrupt();
            add(source, name + " cannot be searched (" + unreadable.getMessage() + ")", remedy);
        }
    }

    private static void checkInterrupt() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }
}
