package io.tenon.embedded;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * The server and the Java runtime, which come as archives within jars, so that the application sees none of their classes. Each is unpacked once, into a folder
 * of the user's cache that is named after its hash. Several JVMs may do so at once.
 */
final class UnpackedFiles {
    private static final String RESOURCES = "META-INF/tenon/";
    private static final int HASH_CHARS = 16;
    private static final Duration LONGEST_UNPACKING = Duration.ofMinutes(10);
    /** Guarded by the class. */
    private static Optional<Path> temporaryCache = Optional.empty();

    private UnpackedFiles() {
    }

    static Path server() throws IOException {
        return unpack("server").orElseThrow(() -> new IOException("tenon-embedded was repackaged without its files in " + RESOURCES));
    }

    /** Empty unless the application has the artifact {@code tenon-embedded-runtime} for this system. */
    static Optional<Path> runtime() throws IOException {
        return unpack("runtime-" + platform());
    }

    /** Such as {@code linux-x64}. */
    static String platform() {
        return System.getProperty("os.name").toLowerCase(Locale.ROOT) + "-" + System.getProperty("os.arch").replaceAll("amd64|x86_64", "x64");
    }

    /** The framework, the host, and the bundles of a node without its tools; always in one order, as the JVM's cache of classes needs. */
    static List<Path> classPath(Path server) throws IOException {
        return Files.readAllLines(server.resolve("files")).stream().filter(name -> name.endsWith(".jar") && name.split("/").length <= 3).map(server::resolve)
                .filter(jar -> !jar.getParent().endsWith("5-tools")).sorted().toList();
    }

    private static synchronized Optional<Path> unpack(String name) throws IOException {
        String hash;
        try (InputStream text = UnpackedFiles.class.getClassLoader().getResourceAsStream(RESOURCES + name + ".sha256")) {
            if (text == null) {
                return Optional.empty();
            }
            hash = new String(text.readNBytes(HASH_CHARS), StandardCharsets.US_ASCII);
        }
        Path folder = cache().resolve(name + "-" + hash);
        if (!isComplete(folder)) {
            deleteAbandonedParts(folder);
            Path part = Files.createTempDirectory(folder.getParent(), folder.getFileName() + ".part");
            try {
                extract(RESOURCES + name + ".zip", part);
                install(part, folder);
            } finally {
                delete(part);
            }
        }
        return Optional.of(folder);
    }

    /** Of JVMs that were killed while they unpacked. */
    private static void deleteAbandonedParts(Path folder) throws IOException {
        try (DirectoryStream<Path> parts = Files.newDirectoryStream(folder.getParent(), folder.getFileName() + ".part*")) {
            for (Path part : parts) {
                if (Files.getLastModifiedTime(part).toInstant().isBefore(Instant.now().minus(LONGEST_UNPACKING))) {
                    delete(part);
                }
            }
        } catch (NoSuchFileException removedByAnother) {
            // That JVM removes the rest, too.
        }
    }

    /** Programs that clean caches remove files by their age, and may leave the folder. */
    private static boolean isComplete(Path folder) throws IOException {
        Path list = folder.resolve("files");
        return Files.exists(list) && Files.readAllLines(list).stream().allMatch(name -> Files.exists(folder.resolve(name)));
    }

    private static void install(Path part, Path folder) throws IOException {
        if (Files.exists(folder) && !isComplete(folder)) {
            delete(folder);
        }
        try {
            Files.move(part, folder, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException failure) {
            // Another JVM may have been faster.
            if (!isComplete(folder)) {
                throw failure;
            }
        }
    }

    private static void extract(String resource, Path folder) throws IOException {
        InputStream bytes = UnpackedFiles.class.getClassLoader().getResourceAsStream(resource);
        if (bytes == null) {
            throw new IOException("the class path has no " + resource);
        }
        List<String> names = new ArrayList<>();
        try (ZipInputStream archive = new ZipInputStream(new BufferedInputStream(bytes))) {
            for (ZipEntry entry = archive.getNextEntry(); entry != null; entry = archive.getNextEntry()) {
                Path file = folder.resolve(entry.getName()).normalize();
                if (!entry.isDirectory() && file.startsWith(folder)) {
                    Files.createDirectories(file.getParent());
                    Files.copy(archive, file);
                    names.add(entry.getName());
                    // A zip file has no modes.
                    if (entry.getName().matches("bin/.*|lib/jspawnhelper") && !file.toFile().setExecutable(true)) {
                        throw new IOException("cannot make " + file + " executable");
                    }
                }
            }
        }
        Files.write(folder.resolve("files"), names);
    }

    /** A user without a home, as in some containers, gets a folder that lasts as long as this JVM. */
    private static Path cache() throws IOException {
        String given = System.getProperty("tenon.embedded.cache", "");
        if (!given.isEmpty()) {
            return Files.createDirectories(Path.of(given).toAbsolutePath()).toRealPath();
        }
        Path usual = Optional.ofNullable(System.getenv("XDG_CACHE_HOME")).map(Path::of).filter(Path::isAbsolute)
                .orElseGet(() -> Path.of(System.getProperty("user.home"), ".cache")).resolve("tenon");
        if (usual.isAbsolute() && (usual.toFile().mkdirs() || Files.isDirectory(usual)) && Files.isWritable(usual)) {
            return usual.toRealPath();
        }
        if (temporaryCache.isEmpty()) {
            Path made = Files.createTempDirectory("tenon-cache-").toRealPath();
            Runtime.getRuntime().addShutdownHook(new Thread(() -> deleteAtExit(made), "tenon-cache"));
            temporaryCache = Optional.of(made);
        }
        return temporaryCache.get();
    }

    /** True for files that no later JVM will find. */
    static synchronized boolean isTemporary(Path path) {
        return temporaryCache.filter(path::startsWith).isPresent();
    }

    private static void deleteAtExit(Path folder) {
        try {
            delete(folder);
        } catch (IOException failure) {
            System.err.println("Tenon cannot remove " + folder + ": " + failure);
        }
    }

    /** Removes a folder with all that is in it, if it exists. */
    static void delete(Path folder) throws IOException {
        if (Files.exists(folder)) {
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }

    /** The message of a file's failure is only its path. */
    static String reason(IOException failure) {
        return failure.getClass() == IOException.class ? failure.getMessage() : failure.toString();
    }
}
