package io.tenon.embedded;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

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
    ClassCache(Path javaHome, Path server, List<String> options) throws IOException {
        Path modules = javaHome.resolve("lib").resolve("modules");
        int key = Objects.hash(javaHome.toString(), Files.size(modules), Files.getLastModifiedTime(modules).toMillis(), options);
        file = server.resolve("classes-" + Integer.toHexString(key) + ".jsa");
        part = server.resolve(file.getFileName() + "." + ProcessHandle.current().pid() + "-" + Long.toHexString(System.nanoTime()) + ".part");
        adoptAbandoned();
        exists = Files.exists(file);
    }

    /** An application that ends without closing its cluster leaves the file of its process under the first name. The JVM ignores an incomplete one. */
    private void adoptAbandoned() throws IOException {
        try (DirectoryStream<Path> parts = Files.newDirectoryStream(file.getParent(), file.getFileName() + ".*.part")) {
            for (Path other : parts) {
                if (Files.getLastModifiedTime(other).toInstant().isBefore(Instant.now().minus(WRITING_TIME))) {
                    Files.move(other, file, StandardCopyOption.ATOMIC_MOVE);
                }
            }
        } catch (NoSuchFileException adoptedByAnother) {
            // The next start looks at the rest.
        }
    }

    List<String> options() {
        if (!wanted) {
            return List.of();
        }
        if (exists) {
            return List.of("-XX:SharedArchiveFile=" + file);
        }
        return Files.isWritable(file.getParent()) && !UnpackedFiles.isTemporary(file) ? List.of("-XX:ArchiveClassesAtExit=" + part) : List.of();
    }

    void afterExit(Exit exit) throws IOException {
        if (exit == Exit.ORDERLY && Files.exists(part)) {
            Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
        }
        Files.deleteIfExists(part);
    }
}
