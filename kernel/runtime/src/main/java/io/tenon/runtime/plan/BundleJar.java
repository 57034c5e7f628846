package io.tenon.runtime.plan;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.BundleFlags;
import io.tenon.api.deploy.BundleName;
import io.tenon.api.deploy.PlannedBundle.JarSource;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import org.osgi.framework.Version;

/**
 * One version of a bundle on disk.
 *
 * @param file    the place that the operator knows
 * @param copy    the bytes that were checked, which the framework gets
 * @param digest  SHA-256 of the bytes, in hexadecimal; empty for a jar of the installation, of which only the manifest is read
 * @param guards  whether a class has a mandatory filter or a check of deletes or writes
 */
public record BundleJar(BundleManifest manifest, JarSource source, Path file, Path copy, String digest, Optional<BundleFlags> flags, boolean guards) {
    static final String CALL_FILTERS = BundleManifest.PACKAGE + "io.tenon.spi.call";
    /** The constants of a class are at its beginning. */
    private static final int MAX_SEARCHED_BYTES = 1 << 20;
    private static final Set<String> MANDATORY_METHODS = Set.of("isMandatory", "isStrict");
    /** The instructions {@code iconst_0} and {@code ireturn}. */
    private static final byte[] RETURN_FALSE = {0x03, (byte) 0xac};

    /** A jar of the installation. */
    public static BundleJar shipped(BundleManifest manifest, Path file) {
        return new BundleJar(manifest, JarSource.INSTALLATION, file, file, "", Optional.empty(),
                manifest.offers().contains(BundleManifest.SERVICE + "io.tenon.spi.kv.DeleteCheck")
                        || manifest.offers().contains(BundleManifest.SERVICE + "io.tenon.spi.kv.WriteCheck"));
    }

    /** Reads the manifest, and every entry once with its checksum, so that damage is found here and not when a class is needed. */
    public static BundleJar read(Path copy, String digest) throws InvalidJarException {
        try (JarFile jar = new JarFile(copy.toFile())) {
            BundleManifest manifest = BundleManifest.of(jar, "");
            boolean guards = false;
            boolean declaresFilter = false;
            boolean hasFilter = false;
            for (JarEntry entry : jar.stream().toList()) {
                // The names in the classes decide, because the answer is needed most for a bundle that does not start.
                String start = readThrough(jar, entry);
                guards |= entry.getName().endsWith(".class") && (start.contains("io/tenon/spi/call/") && mayBeMandatory(start)
                        || start.contains("io/tenon/spi/kv/DeleteCheck") || start.contains("io/tenon/spi/kv/WriteCheck"));
                declaresFilter |= entry.getName().endsWith(".xml") && (start.contains("spi.call.CallFilter") || start.contains("spi.kv.DeleteCheck")
                        || start.contains("spi.kv.WriteCheck"));
                hasFilter |= start.contains("io/tenon/spi/call/CallFilter");
            }
            // A filter whose class is missing may be a mandatory one.
            guards |= declaresFilter && !hasFilter;
            if (!manifest.header("Fragment-Host").isEmpty()) {
                throw InvalidJarException.of("is a fragment, which a running node cannot use");
            } else if (manifest.header("Bundle-SymbolicName").isEmpty()) {
                throw InvalidJarException.of("is not a bundle: its manifest has no Bundle-SymbolicName");
            }
            return new BundleJar(manifest, JarSource.FOLDER, copy, copy, digest, BundleFlags.read(manifest.name().text(), jar), guards);
        } catch (BadFlagException invalid) {
            throw InvalidJarException.of("has invalid flags: " + invalid.getMessage());
        } catch (IllegalArgumentException malformed) {
            throw InvalidJarException.of("is no bundle: " + malformed.getMessage());
        } catch (IOException | SecurityException damaged) {
            throw InvalidJarException.yet("waits: the jar is incomplete (" + damaged.getMessage() + ")");
        }
    }

    /** Returns false if the class leaves both methods of a filter at their defaults, or overrides them only with {@code return false}. */
    private static boolean mayBeMandatory(String classFile) {
        try {
            return MANDATORY_METHODS.stream().anyMatch(classFile::contains)
                    && ClassFile.of().parse(classFile.getBytes(StandardCharsets.ISO_8859_1)).methods().stream()
                    .filter(method -> MANDATORY_METHODS.contains(method.methodName().stringValue()))
                    .anyMatch(method -> method.findAttribute(Attributes.code()).filter(code -> Arrays.equals(code.codeArray(), RETURN_FALSE)).isEmpty());
        } catch (IllegalArgumentException unreadable) {
            return true;
        }
    }

    /** Returns the beginning of the entry, with one character for each byte. */
    private static String readThrough(JarFile jar, JarEntry entry) throws IOException {
        try (var content = new CheckedInputStream(jar.getInputStream(entry), new CRC32())) {
            String start = new String(content.readNBytes(MAX_SEARCHED_BYTES), StandardCharsets.ISO_8859_1);
            content.transferTo(OutputStream.nullOutputStream());
            if (entry.getCrc() != content.getChecksum().getValue()) {
                throw new IOException(entry.getName() + " is damaged");
            }
            return start;
        }
    }

    public static String digestOf(Path jar) throws IOException {
        try (var content = new DigestInputStream(Files.newInputStream(jar), MessageDigest.getInstance("SHA-256"))) {
            content.transferTo(OutputStream.nullOutputStream());
            return HexFormat.of().formatHex(content.getMessageDigest().digest());
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every Java has SHA-256", impossible);
        }
    }

    /** The same bytes from another place. */
    public BundleJar from(JarSource other, Path place) {
        return new BundleJar(manifest, other, place, copy, other == JarSource.INSTALLATION ? "" : digest, flags, guards);
    }

    public boolean isShipped() {
        return source == JarSource.INSTALLATION;
    }

    public BundleName name() {
        return manifest.name();
    }

    public Version version() {
        return manifest.version();
    }

    public String symbolicName() {
        return name().symbolicName();
    }

    /** For operators: name and version. */
    public String text() {
        return name().text() + " " + version();
    }
}
