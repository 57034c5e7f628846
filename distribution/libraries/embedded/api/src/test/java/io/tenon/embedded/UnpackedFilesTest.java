package io.tenon.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cache of the unpacked server, with an archive of three files whose content is their name. */
class UnpackedFilesTest {
    private static final List<String> NAMES = List.of("bin/java", "lib/a.jar", "lib/b.jar");

    @TempDir
    private Path cache;

    /** @param beforeArchive runs between the check of the folder and its repair */
    private Path unpack(Runnable beforeArchive) {
        try {
            var archive = new ByteArrayOutputStream();
            try (var zip = new ZipOutputStream(archive)) {
                for (String name : NAMES) {
                    zip.putNextEntry(new ZipEntry(name));
                    zip.write(name.getBytes(StandardCharsets.UTF_8));
                }
            }
            return UnpackedFiles.unpack(new ClassLoader() {
                @Override
                public InputStream getResourceAsStream(String name) {
                    if (name.endsWith(".zip")) {
                        beforeArchive.run();
                        return new ByteArrayInputStream(archive.toByteArray());
                    }
                    return new ByteArrayInputStream((name.endsWith(".files") ? "8 bin/java\n9 lib/a.jar\n9 lib/b.jar\n" : "0123456789abcdef0123")
                            .getBytes(StandardCharsets.UTF_8));
                }
            }, "server", cache);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private Path unpack() {
        return unpack(() -> { });
    }

    private static void assertComplete(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            assertEquals(NAMES, files.filter(Files::isRegularFile).map(file -> folder.relativize(file).toString()).sorted().toList());
        }
        for (String name : NAMES) {
            assertEquals(name, Files.readString(folder.resolve(name)));
        }
        assertTrue(Files.isExecutable(folder.resolve("bin/java")));
    }

    @Test
    void emptyMissingAndUnusableFilesAreWrittenAgain() throws IOException {
        Path folder = unpack();
        Files.write(folder.resolve("lib/a.jar"), new byte[0]);
        Files.delete(folder.resolve("lib/b.jar"));
        Files.setAttribute(folder.resolve("bin/java"), "unix:mode", 0600);
        assertComplete(unpack());
    }

    @Test
    void repairKeepsTheFilesOfAFasterRepair() throws IOException {
        Path folder = unpack();
        Files.delete(folder.resolve("lib/b.jar"));
        unpack(() -> {
            unpack();
            NAMES.forEach(name -> assertTrue(folder.resolve(name).toFile().setLastModified(1000)));
        });
        assertComplete(folder);
        NAMES.forEach(name -> assertEquals(1000, folder.resolve(name).toFile().lastModified(), name));
    }

    private void assertRefused(Path folder, String reason) {
        String message = assertThrows(IOException.class, () -> CacheFolder.ofThisUser(folder)).getMessage();
        assertTrue(message.contains(reason), message);
    }

    @Test
    void sharedCacheNeedsTheStickyBit() throws IOException {
        Path below = Files.createDirectory(cache.resolve("tenon"));
        Files.setAttribute(cache, "unix:mode", 01777);
        assertEquals(0700, (Integer) Files.getAttribute(CacheFolder.ofThisUser(cache), "unix:mode") & 0777);
        Files.setAttribute(cache, "unix:mode", 0777);
        assertRefused(cache, "other users may write");
        assertRefused(below, "other users may write");
    }

    @Test
    void folderOfTheUserIsPrivateAndNoLink() throws IOException {
        Path own = CacheFolder.ofThisUser(cache);
        Files.setAttribute(own, "unix:mode", 0770);
        assertRefused(cache, "is not a folder of this user");
        Files.delete(own);
        Files.createSymbolicLink(own, Files.createTempDirectory(cache, "other"));
        assertRefused(cache, "is not a folder of this user");
    }

    @Test
    void foldersOfAnotherUserAreRefused() throws IOException {
        assumeTrue(Files.getAttribute(cache, "unix:uid").equals(0), "only root can give a folder away");
        Files.setAttribute(CacheFolder.ofThisUser(cache), "unix:uid", 65534);
        assertRefused(cache, "is not a folder of this user");
        Files.setAttribute(cache, "unix:uid", 65534);
        assertRefused(cache, "belongs to another user");
    }
}
