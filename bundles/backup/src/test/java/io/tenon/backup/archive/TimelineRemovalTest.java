package io.tenon.backup.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.backup.BackupStatus;
import io.tenon.backup.directory.DirectoryProvider;
import io.tenon.spi.backup.BackupTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TimelineRemovalTest {
    @TempDir
    private Path folder;

    /** Fails after some removals. They take turns, so none is still running when a failure is seen. */
    private record FailingTarget(BackupTarget real, AtomicInteger removalsLeft) implements BackupTarget {
        @Override
        public void put(String name, byte[] content) throws IOException {
            real.put(name, content);
        }

        @Override
        public byte[] get(String name, int maxBytes) throws IOException {
            return real.get(name, maxBytes);
        }

        @Override
        public List<StoredObject> list(String folder, String after) throws IOException {
            return real.list(folder, after);
        }

        @Override
        public synchronized void delete(String name) throws IOException {
            if (removalsLeft.getAndDecrement() <= 0) {
                throw new IOException("the connection is lost");
            }
            real.delete(name);
        }

        @Override
        public void close() throws IOException {
            real.close();
        }
    }

    /** The first removal of each attempt succeeds, so the test sees every intermediate state. */
    @Test
    void interruptedRemovalOffersOnlyWhatItHasAndContinues() throws IOException {
        ModelCluster cluster = new ModelCluster(2, 60, 150_000);
        try (ModelBackup backup = new ModelBackup(cluster, folder, Optional.empty())) {
            backup.marker(BackupFile.Kind.START, 1);
            backup.base(1);
            backup.changes(1, 10);
            backup.changes(10, 60);
            assertTrue(backup.base(55).size().parts() > 0);
            backup.hash(60);
            Timeline.Name name = backup.timeline().name();
            Files.writeString(folder.resolve("timelines/" + name + ".notice"), "text");
            // Its name begins like that of the removed one.
            Path other = Files.writeString(Files.createDirectories(folder.resolve(name + "0/bases")).resolve("other"), "text");
            while (files().size() > 2) {
                assertThrows(IOException.class, () -> remove(name, 1));
                assertTrue(Files.exists(folder.resolve("timelines/" + name)));
                for (BackupStatus.Range range : Catalog.of(backup.timeline()).ranges()) {
                    assertEquals(cluster.revision(60), range.last().revision());
                    backup.recovery().stateAt(new RecoveryPoint.Revision(range.first().revision()), ByteString.EMPTY).close();
                    backup.assertRecovers(60);
                }
            }
            remove(name, 1);
            assertEquals(List.of(other), files());
        }
    }

    private void remove(Timeline.Name name, int maxRemovals) throws IOException {
        BackupTarget target = new FailingTarget(new DirectoryProvider().open(folder.toUri()), new AtomicInteger(maxRemovals));
        try (BackupStore store = new BackupStore(() -> target, Optional.empty())) {
            new TimelineRemoval(store, name, new Progress(_ -> { })).remove(0);
        }
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }
}
