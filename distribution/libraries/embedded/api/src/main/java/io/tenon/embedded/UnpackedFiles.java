package io.tenon.embedded;

import java.io.BufferedInputStream;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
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
    private static final String PART_PREFIX = "unpacking-";
    private static final ClassLoader LOADER = UnpackedFiles.class.getClassLoader();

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
        return sizes(LOADER, "server").keySet().stream().filter(name -> name.endsWith(".jar") && name.split("/").length <= 3).map(server::resolve)
                .filter(jar -> !jar.getParent().endsWith("5-tools")).sorted().toList();
    }

    private static synchronized Optional<Path> unpack(String name) throws IOException {
        return LOADER.getResource(RESOURCES + name + ".sha256") == null ? Optional.empty() : Optional.of(unpack(LOADER, name, CacheFolder.find()));
    }

    /**
     * Writes the files of an archive that are missing or damaged: programs that clean caches remove single files. Each file gets its name by an atomic rename,
     * and no other file is removed, so JVMs that unpack at once, or already run from the folder, need no lock.
     */
    static Path unpack(ClassLoader jar, String name, Path cache) throws IOException {
        Path folder;
        try (InputStream hash = open(jar, name + ".sha256")) {
            folder = cache.resolve(name + "-" + new String(hash.readNBytes(HASH_CHARS), StandardCharsets.US_ASCII));
        }
        Map<String, Long> missing = sizes(jar, name);
        missing.entrySet().removeIf(file -> isIntact(folder, file.getKey(), file.getValue()));
        if (missing.isEmpty()) {
            return folder;
        }
        deleteAbandonedParts(Files.createDirectories(folder));
        try (ZipInputStream archive = new ZipInputStream(new BufferedInputStream(open(jar, name + ".zip")))) {
            for (ZipEntry entry = archive.getNextEntry(); entry != null; entry = archive.getNextEntry()) {
                Long sizeBytes = missing.remove(entry.getName());
                // Another JVM may have been faster.
                if (sizeBytes != null && !isIntact(folder, entry.getName(), sizeBytes)) {
                    install(archive, folder, entry.getName());
                }
            }
        }
        if (!missing.isEmpty()) {
            throw new IOException(RESOURCES + name + ".zip lacks " + missing.keySet());
        }
        return folder;
    }

    private static InputStream open(ClassLoader jar, String resource) throws IOException {
        InputStream bytes = jar.getResourceAsStream(RESOURCES + resource);
        if (bytes == null) {
            throw new IOException("the class path has no " + RESOURCES + resource);
        }
        return bytes;
    }

    /** The size of each file of an archive by its name, from the list that the script {@code pack} puts beside the archive. */
    private static Map<String, Long> sizes(ClassLoader jar, String name) throws IOException {
        try (InputStream list = open(jar, name + ".files")) {
            return new String(list.readAllBytes(), StandardCharsets.UTF_8).lines().map(line -> line.split(" ", 2))
                    .collect(Collectors.toMap(words -> words[1], words -> Long.valueOf(words[0]), (first, second) -> first, TreeMap::new));
        }
    }

    private static boolean isIntact(Path folder, String name, long sizeBytes) {
        File file = folder.resolve(name).toFile();
        return file.isFile() && file.length() == sizeBytes && (!isProgram(name) || file.canExecute());
    }

    /** A zip file has no modes. */
    private static boolean isProgram(String name) {
        return name.startsWith("bin/") || name.equals("lib/jspawnhelper");
    }

    private static void install(InputStream content, Path folder, String name) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        Path part = Files.createTempFile(folder, PART_PREFIX, "");
        try {
            try (OutputStream out = Files.newOutputStream(part)) {
                content.transferTo(out);
            }
            if (isProgram(name) && !part.toFile().setExecutable(true)) {
                throw new IOException("cannot make " + file + " executable");
            }
            syncAndRename(part, file);
        } finally {
            Files.deleteIfExists(part);
        }
    }

    /** After a crash of the machine the file is complete or absent. The folder needs no sync, since an absent file is written again. */
    static void syncAndRename(Path part, Path file) throws IOException {
        // The JVM makes its file of classes read-only. Unlike a channel, a stream also serves an interrupted thread.
        try (FileInputStream written = new FileInputStream(part.toFile())) {
            written.getFD().sync();
        }
        Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Of JVMs that were killed while they unpacked. */
    private static void deleteAbandonedParts(Path folder) throws IOException {
        try (DirectoryStream<Path> parts = Files.newDirectoryStream(folder, PART_PREFIX + "*")) {
            for (Path part : parts) {
                if (Files.getLastModifiedTime(part).toInstant().isBefore(Instant.now().minus(LONGEST_UNPACKING))) {
                    Files.deleteIfExists(part);
                }
            }
        } catch (NoSuchFileException renamedByAnother) {
            // That JVM has looked at the rest, too.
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
