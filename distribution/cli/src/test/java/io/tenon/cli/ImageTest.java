package io.tenon.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.tenon.cli.profile.BundleSelection.ProfileException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImageTest {

    @TempDir
    Path home;

    private void image(String... files) throws IOException {
        for (String jar : files) {
            Path file = home.resolve("bundles").resolve(jar);
            Files.createDirectories(file.getParent());
            Files.createFile(file);
        }
    }

    private static List<String> text(List<Image.StartLevel> levels) {
        return levels.stream().map(level -> level.number() + ": " + level.bundles().stream().map(Path::getFileName).toList()).toList();
    }

    @Test
    void startLevelComesFromTheFolderName() throws IOException {
        image("3-state/b.jar", "3-state/a.jar", "3-state/notes.txt", "1-libraries/z.jar", "3-more/c.jar");
        assertEquals(List.of("1: [z.jar]", "3: [c.jar, a.jar, b.jar]"), text(new Image(home).startLevels()));
    }

    @Test
    void rarelyUsedEnginesStartLast() throws IOException, ProfileException {
        image("3-state/tenon-storage-bolt-1.0.0.jar", "3-state/tenon-storage-mvstore-1.0.0.jar", "3-state/tenon-wal-1.0.0.jar");
        assertEquals(List.of("3: [tenon-storage-mvstore-1.0.0.jar, tenon-wal-1.0.0.jar, tenon-storage-bolt-1.0.0.jar]"),
                text(new Image(home).startLevels("full", Set.of())));
    }

    @Test
    void folderWithoutALevelIsRefused() throws IOException {
        Files.createDirectories(home.resolve("bundles/state"));
        assertThrows(IOException.class, () -> new Image(home).startLevels());
    }
}
