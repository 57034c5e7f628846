package io.tenon.backup.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.backup.directory.DirectoryProvider;
import io.tenon.spi.backup.BackupTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Listings, and the golden backup of format 2. */
class CatalogTest {
    private static final Path GOLDEN = Path.of("src/test/resources/format-2");
    private static final Timeline.Name NAME = new Timeline.Name(1, 1, "");

    private final ModelCluster cluster = new ModelCluster(1, 1_800, 20);
    @TempDir
    private Path folder;

    private static BackupStore open(Path root) throws IOException {
        BackupTarget target = new DirectoryProvider().open(root.toAbsolutePath().toUri());
        return new BackupStore(() -> target, Optional.empty());
    }

    /** The golden backup was written by this method. */
    private void writeFormat2(BackupStore store, Path root) throws IOException {
        Timeline timeline = store.open(NAME);
        FileUpload upload = new FileUpload(timeline, index -> OptionalInt.of(0xcafe0000 + (int) index));
        store.announce(NAME);
        upload.base(cluster.draft(BackupFile.Kind.BASE, 5, 5), cluster.view(5), _ -> { });
        BackupFile head = upload.marker(cluster.draft(BackupFile.Kind.GAP, 10, 10), "the target was full");
        upload.base(cluster.draft(BackupFile.Kind.BASE, 10, 10), cluster.view(10), _ -> { });
        head = upload.changes(cluster.draft(BackupFile.Kind.CHANGES, 10, 20), head, cluster.entries(10, 20), 0);
        head = upload.changes(cluster.draft(BackupFile.Kind.CHANGES, 20, 30), head, cluster.entries(20, 30), 0);
        Files.write(root.resolve(timeline.fullName(head.name())), new byte[3]);
        DamageCheck check = new DamageCheck(timeline, new Progress(_ -> { }));
        check.checkAll(0);
        assertEquals(Set.of(), check.mark());
    }

    private static List<Path> files(Path root) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            return all.filter(Files::isRegularFile).map(root::relativize).sorted().toList();
        }
    }

    @Test
    void format2IsWrittenLikeItsGoldenFiles() throws IOException {
        try (BackupStore store = open(folder)) {
            writeFormat2(store, folder);
        }
        assertEquals(files(GOLDEN), files(folder));
        for (Path file : files(GOLDEN)) {
            assertEquals(-1, Files.mismatch(GOLDEN.resolve(file), folder.resolve(file)), file.toString());
        }
    }

    @Test
    void goldenFormat2HasChecksumsDamageAndASingleBase() throws IOException {
        try (BackupStore store = open(GOLDEN)) {
            Catalog catalog = Catalog.of(store.open(NAME));
            assertEquals(List.of(List.of(cluster.revision(5), cluster.revision(5)), List.of(cluster.revision(10), cluster.revision(20))),
                    catalog.ranges().stream().map(range -> List.of(range.first().revision(), range.last().revision())).toList());
            assertEquals(1, catalog.gaps().size());
            assertTrue(catalog.gaps().getFirst().reason().endsWith(".changes is damaged"));
            assertEquals(OptionalInt.of(0xcafe0014), catalog.timeline().checksum(catalog.inventory().oldest().getLast()));
            assertTrue(new Verification(catalog, folder, new Progress(_ -> { })).compare(cluster.draft(BackupFile.Kind.BASE, 15, 15).end(), cluster.hash(15)));
        }
    }

    /** Only the names matter. */
    private void touch(Timeline timeline, BackupFile file) throws IOException {
        Path path = folder.resolve(timeline.fullName(file.name()));
        Files.createDirectories(path.getParent());
        Files.createFile(path);
    }

    @Test
    void updateSkipsOldChangesAndSeesRemovalsAtBothEnds() throws IOException {
        try (BackupStore store = open(folder)) {
            Timeline timeline = store.open(NAME);
            for (long index = 1; index <= 1_800; index++) {
                touch(timeline, cluster.draft(BackupFile.Kind.CHANGES, index - 1, index));
            }
            for (long index : List.of(1L, 600L, 1_700L)) {
                touch(timeline, cluster.draft(BackupFile.Kind.BASE, index, index));
            }
            Inventory known = Catalog.of(timeline).inventory();
            new Retention(timeline).removeBefore(known.bases().get(1), List.of());
            timeline.delete(List.of(cluster.draft(BackupFile.Kind.CHANGES, 1_749, 1_750).name()));
            Inventory updated = Catalog.update(timeline, known, Set.of());
            assertEquals(Catalog.of(timeline).ranges(), updated.ranges());
            assertEquals(Catalog.of(timeline).gaps(), updated.gaps());
            assertEquals(List.of(2, 1), List.of(updated.ranges().size(), updated.gaps().size()));

            timeline.delete(List.of(cluster.draft(BackupFile.Kind.CHANGES, 999, 1_000).name()));
            assertEquals(updated.gaps(), Catalog.update(timeline, updated, Set.of()).gaps());
        }
    }
}
