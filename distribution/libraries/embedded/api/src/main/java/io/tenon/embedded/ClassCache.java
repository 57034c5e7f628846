package io.tenon.embedded;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * The classes that an earlier process of the server has loaded, which halve the time of a start. Such a file fits one JVM only, so it cannot come with this
 * jar: the first process on a machine writes it when it ends. The system property {@code tenon.embedded.aot=false} does without.
 */
final class ClassCache {
    private static final Duration WRITING_TIME = Duration.ofSeconds(10);

    private final Path file;
    /** Several JVMs may write at once, so each has a file of its own, which gets the name of the cache when it is complete. */
    private final Path part;
    private final boolean exists;
    private final boolean wanted = !"false".equalsIgnoreCase(System.getProperty("tenon.embedded.aot"));

    /** How the process has ended. */
    enum Exit { ORDERLY, FAILED }

    /** @param options of the JVM, on which the content depends */
    ClassCache(Path javaHome, Path server, List<Path> jars, List<String> options) throws IOException {
        Path modules = javaHome.resolve("lib").resolve("modules");
        // The JVM ignores the file if the jars have other times, as after a copy or a repair of the folder.
        int key = Objects.hash(javaHome.toString(), Files.size(modules), Files.getLastModifiedTime(modules).toMillis(), options,
                jars.stream().map(jar -> TimeUnit.MILLISECONDS.toSeconds(jar.toFile().lastModified())).toList());
        file = server.resolve("classes-" + Integer.toHexString(key) + ".jsa");
        part = server.resolve(file.getFileName() + "." + ProcessHandle.current().pid() + "-" + Long.toHexString(System.nanoTime()) + ".part");
        adoptAbandoned();
        exists = Files.exists(file);
    }

    /** An application that ends without closing its cluster leaves the file of its process under the first name. */
    private void adoptAbandoned() throws IOException {
        try (DirectoryStream<Path> parts = Files.newDirectoryStream(file.getParent(), file.getFileName() + ".*.part")) {
            for (Path other : parts) {
                if (Files.getLastModifiedTime(other).toInstant().isAfter(Instant.now().minus(WRITING_TIME))) {
                    continue;
                }
                if (Files.notExists(file) && isComplete(other)) {
                    UnpackedFiles.syncAndRename(other, file);
                } else {
                    Files.delete(other);
                }
            }
        } catch (NoSuchFileException adoptedByAnother) {
            // The next start looks at the rest.
        }
    }

    /** The JVM writes the header last. */
    private static boolean isComplete(Path classes) throws IOException {
        try (InputStream bytes = Files.newInputStream(classes)) {
            return bytes.read() > 0;
        }
    }

    List<String> options() {
        if (!wanted) {
            return List.of();
        }
        if (exists) {
            return List.of("-XX:SharedArchiveFile=" + file);
        }
        return Files.isWritable(file.getParent()) && !CacheFolder.isTemporary(file) ? List.of("-XX:ArchiveClassesAtExit=" + part) : List.of();
    }

    void afterExit(Exit exit) throws IOException {
        if (exit == Exit.ORDERLY && Files.exists(part)) {
            UnpackedFiles.syncAndRename(part, file);
        }
        Files.deleteIfExists(part);
    }
}
