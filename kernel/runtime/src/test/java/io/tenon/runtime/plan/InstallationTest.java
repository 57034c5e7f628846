package io.tenon.runtime.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InstallationTest {

    @TempDir
    Path home;

    private void image(String... files) throws IOException {
        for (String jar : files) {
            Path file = home.resolve("bundles").resolve(jar);
            Files.createDirectories(file.getParent());
            Files.createFile(file);
        }
    }

    private List<String> read() throws IOException {
        Installation read = Installation.read(home);
        return read.jars().stream().map(jar -> read.levels().get(jar.symbolicName()) + " " + jar.name().text()).toList();
    }

    @Test
    void startLevelComesFromTheFolderName() throws IOException {
        image("3-state/b.jar", "3-state/a.jar", "3-state/notes.txt", "1-libraries/z.jar", "3-more/c.jar");
        assertEquals(List.of("1 z", "3 c", "3 a", "3 b"), read());
    }

    @Test
    void rarelyUsedEnginesStartLast() throws IOException {
        image("3-state/tenon-storage-bolt-1.0.0.jar", "3-state/tenon-storage-mvstore-1.0.0.jar", "3-state/tenon-wal-1.0.0.jar");
        assertEquals(List.of("3 storage-mvstore", "3 wal", "3 storage-bolt"), read());
    }

    @Test
    void folderWithoutALevelIsRefused() throws IOException {
        Files.createDirectories(home.resolve("bundles/state"));
        assertThrows(IOException.class, this::read);
    }
}
