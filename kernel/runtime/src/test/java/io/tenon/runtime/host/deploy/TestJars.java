package io.tenon.runtime.host.deploy;

import io.tenon.runtime.plan.BundleJar;
import io.tenon.runtime.plan.InvalidJarException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.LocalDateTime;
import java.util.Map;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/** Makes bundles. */
final class TestJars {

    private TestJars() {
    }

    /** Headers of a bundle. */
    static Map<String, String> headers(String symbolicName, String version) {
        return new TreeMap<>(Map.of("Bundle-ManifestVersion", "2", "Bundle-SymbolicName", symbolicName, "Bundle-Version", version));
    }

    /** A bundle of these headers with an activator of the tests in it. */
    static Map<String, String> headers(String symbolicName, String version, Class<?> activator) {
        Map<String, String> headers = headers(symbolicName, version);
        headers.put("Bundle-Activator", activator.getName());
        headers.put("Import-Package", "org.osgi.framework");
        return headers;
    }

    static byte[] bytes(Map<String, String> headers, Class<?>... classes) {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        headers.forEach((name, value) -> manifest.getMainAttributes().putValue(name, value));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JarOutputStream jar = new JarOutputStream(bytes)) {
            jar.putNextEntry(entry(JarFile.MANIFEST_NAME));
            manifest.write(jar);
            for (Class<?> one : classes) {
                String name = one.getName().replace('.', '/') + ".class";
                jar.putNextEntry(entry(name));
                try (InputStream content = one.getClassLoader().getResourceAsStream(name)) {
                    content.transferTo(jar);
                }
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return bytes.toByteArray();
    }

    /** The time is fixed, because tests expect that the same bundle has the same digest. */
    private static JarEntry entry(String name) {
        JarEntry entry = new JarEntry(name);
        entry.setTimeLocal(LocalDateTime.of(2000, 1, 1, 0, 0));
        return entry;
    }

    /** Writes a file that only its owner can write to, whatever the umask. */
    static Path write(Path file, byte[] bytes) {
        try {
            Files.write(file, bytes);
            return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    static BundleJar read(Path file) {
        try {
            return BundleJar.read(file, Integer.toHexString(java.util.Arrays.hashCode(Files.readAllBytes(file))));
        } catch (IOException | InvalidJarException failure) {
            throw new IllegalStateException(failure);
        }
    }
}
