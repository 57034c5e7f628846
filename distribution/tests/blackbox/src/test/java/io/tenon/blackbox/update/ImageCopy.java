package io.tenon.blackbox.update;

import io.tenon.harness.ServerKind;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/** An image with its own deploy folder and configuration; all other files are those of the image under test. */
record ImageCopy(Path home) {
    /** Limit for a line of a manifest. */
    private static final int MOST_OF_A_LINE = 70;

    static ImageCopy in(Path folder) throws IOException {
        Path image = ServerKind.image();
        Path home = Files.createDirectories(folder.resolve("image"));
        for (String shared : new String[] {"bundles", "lib", "aot"}) {
            Files.createSymbolicLink(home.resolve(shared), image.resolve(shared));
        }
        for (String own : new String[] {"bin", "conf", "deploy"}) {
            Path copy = Files.createDirectory(home.resolve(own), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-xr-x")));
            try (Stream<Path> files = Files.list(image.resolve(own))) {
                for (Path file : files.toList()) {
                    Files.copy(file, copy.resolve(file.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
                }
            }
        }
        return new ImageCopy(home);
    }

    /** As {@link #in}, for a node that takes a new jar sooner than by default. */
    static ImageCopy withShortPoll(Path folder) throws IOException {
        ImageCopy image = in(folder);
        Path settings = image.conf("deploy.conf");
        Files.writeString(settings, Files.readString(settings).replaceFirst("(?m)^poll = .*", "poll = 100ms"));
        return image;
    }

    Path conf(String name) {
        return home.resolve("conf").resolve(name);
    }

    Path deployed(String name) {
        return home.resolve("deploy").resolve(name);
    }

    /** Removes bundles, each by its source folder or its own name; the image under test keeps them. */
    void leaveOut(String... names) throws IOException {
        Path bundles = home.resolve("bundles");
        Files.delete(bundles);
        try (Stream<Path> files = Files.walk(ServerKind.image().resolve("bundles"))) {
            for (Path jar : files.filter(file -> file.toString().endsWith(".jar") && Stream.of(names).noneMatch(name -> isOf(file, name))).toList()) {
                Path floor = Files.createDirectories(bundles.resolve(jar.getParent().getFileName()));
                Files.createSymbolicLink(floor.resolve(jar.getFileName()), jar);
            }
        }
    }

    /** Replaces a bundle of the installation, as an upgrade does; the image under test keeps its own. */
    void upgrade(String name, byte[] jar) throws IOException {
        Path bundles = home.resolve("bundles");
        if (Files.isSymbolicLink(bundles)) {
            leaveOut();
        }
        try (Stream<Path> files = Files.walk(bundles)) {
            Path link = files.filter(file -> isOf(file, name)).findFirst().orElseThrow();
            Files.delete(link);
            Files.write(link, jar);
        }
    }

    private static boolean isOf(Path jar, String name) {
        String file = jar.getFileName().toString();
        return file.startsWith("tenon-" + name + "-0") || file.startsWith(name + "-");
    }

    /** The bytes of a jar of the image, by its source folder. */
    static byte[] jar(String name) {
        try (Stream<Path> files = Files.walk(ServerKind.image().resolve("bundles"))) {
            Path jar = files.filter(file -> isOf(file, name)).findFirst().orElseThrow();
            return Files.readAllBytes(jar);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** The engine of the template. */
    static byte[] template() {
        try {
            return Files.readAllBytes(Path.of(System.getProperty("tenon.template", "../../template/target/storage-example-1.0.0.jar")));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Moves a jar into the folder in one step, as mv does. */
    void deploy(String name, byte[] jar) throws IOException {
        Path arriving = Files.write(home.resolve(name + ".arriving"), jar);
        Files.setPosixFilePermissions(arriving, PosixFilePermissions.fromString("rw-r--r--"));
        Files.move(arriving, deployed(name), StandardCopyOption.ATOMIC_MOVE);
    }

    /** A jar with another manifest. */
    static byte[] withManifest(byte[] jar, UnaryOperator<String> change) {
        return changed(jar, (name, content) -> name.equals("META-INF/MANIFEST.MF")
                // In a manifest, long lines continue after a newline and a space.
                ? folded(change.apply(new String(content, StandardCharsets.UTF_8).replace("\r\n", "\n").replace("\n ", ""))).getBytes(StandardCharsets.UTF_8)
                : content);
    }

    private static String folded(String manifest) {
        StringBuilder text = new StringBuilder();
        for (String line : manifest.split("\n", -1)) {
            String rest = line;
            for (; rest.length() > MOST_OF_A_LINE; rest = " " + rest.substring(MOST_OF_A_LINE)) {
                text.append(rest, 0, MOST_OF_A_LINE).append('\n');
            }
            text.append(rest).append('\n');
        }
        return text.toString();
    }

    /** Returns the same bundle with another version. */
    static byte[] version(byte[] jar, String version) {
        return withManifest(jar, text -> text.replaceFirst("Bundle-Version: .*", "Bundle-Version: " + version));
    }

    /** Returns a broken version: without the classes whose names contain this. */
    static byte[] without(byte[] jar, String classes) {
        byte[] broken = changed(jar, (name, content) -> name.contains(classes) ? new byte[0] : content);
        if (Arrays.equals(broken, changed(jar, (_, content) -> content))) {
            throw new AssertionError("there is no " + classes);
        }
        return broken;
    }

    /** Returns a jar that also has the classes of another one. */
    static byte[] withClassesOf(byte[] jar, byte[] other) {
        Map<String, byte[]> classes = new TreeMap<>();
        changed(other, (name, content) -> name.endsWith(".class") ? classes.computeIfAbsent(name, _ -> content) : content);
        return changed(jar, (_, content) -> content, classes);
    }

    /** @param change of the content of an entry with its name; without content the entry is left out */
    private static byte[] changed(byte[] jar, BiFunction<String, byte[], byte[]> change) {
        return changed(jar, change, Map.of());
    }

    private static byte[] changed(byte[] jar, BiFunction<String, byte[], byte[]> change, Map<String, byte[]> added) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            Path file = Files.write(Files.createTempFile("tenon", ".jar"), jar);
            try (ZipFile from = new ZipFile(file.toFile()); ZipOutputStream to = new ZipOutputStream(bytes)) {
                to.setLevel(Deflater.NO_COMPRESSION);
                for (ZipEntry entry : from.stream().toList()) {
                    byte[] content = change.apply(entry.getName(), from.getInputStream(entry).readAllBytes());
                    if (content.length > 0 || entry.isDirectory()) {
                        // With the current time, the same change would give another digest two seconds later.
                        ZipEntry copy = new ZipEntry(entry.getName());
                        copy.setTime(entry.getTime());
                        to.putNextEntry(copy);
                        to.write(content);
                    }
                }
                for (Map.Entry<String, byte[]> addition : added.entrySet()) {
                    ZipEntry entry = new ZipEntry(addition.getKey());
                    entry.setTime(0);
                    to.putNextEntry(entry);
                    to.write(addition.getValue());
                }
            } finally {
                Files.delete(file);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return bytes.toByteArray();
    }
}
