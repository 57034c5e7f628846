package io.tenon.rollout.code;

import io.tenon.api.deploy.BundleName;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import org.osgi.framework.Version;

/**
 * The files in an untrusted jar, which were unpacked once within limits. Only then may other code read that jar.
 *
 * @param digests SHA-256 by name, without directories
 */
record JarContent(SortedMap<String, String> digests, List<String> directories, Manifest manifest) {
    static final long MAX_JAR_BYTES = 64L << 20;
    static final long MAX_UNPACKED_BYTES = 256L << 20;
    /** The limit of the directory of entries, of the manifest and of each signature file, which the JDK holds in memory. */
    static final int MAX_METADATA_BYTES = 4 << 20;
    static final int MAX_ENTRIES = 20_000;
    /** The files of a signature, which cannot be signed themselves. */
    static final Pattern SIGNATURE_FILE = Pattern.compile("META-INF/[^/]+\\.(?:SF|RSA|DSA|EC)", Pattern.CASE_INSENSITIVE);
    /** A name and two digests for each entry. The JDK needs far more memory for a short header than the file does. */
    static final int MAX_HEADERS = 3 * MAX_ENTRIES;
    private static final Pattern HEADER = Pattern.compile(": ");
    /** The record "end of central directory" of the zip format, which a comment of up to 64 KiB may follow. */
    private static final int END_SIGNATURE = 0x06054b50;
    private static final int END_SEARCH_BYTES = 66 << 10;
    private static final int END_DIRECTORY_SIZE_OFFSET = 12;

    /** @throws IOException the jar is malformed or beyond a limit */
    static JarContent read(Path file) throws IOException {
        try (ZipFile jar = open(file)) {
            SortedMap<String, String> digests = new TreeMap<>();
            long unpackedBytes = 0;
            for (ZipEntry entry : jar.stream().toList()) {
                String name = entry.getName();
                unpackedBytes += Math.min(entry.getSize(), MAX_UNPACKED_BYTES + 1);
                if (unpackedBytes > MAX_UNPACKED_BYTES) {
                    throw new ZipException("it unpacks to more than " + mebibytes(MAX_UNPACKED_BYTES));
                } else if (entry.isDirectory() && entry.getSize() > 0) {
                    throw new ZipException("the directory " + name + " has content");
                }
                String digest = digestOf(jar, entry);
                if (name.equalsIgnoreCase(JarFile.MANIFEST_NAME) || SIGNATURE_FILE.matcher(name).matches()) {
                    metadataOf(jar, entry);
                }
                if (!entry.isDirectory() && digests.put(name, digest) != null) {
                    throw new ZipException("it has two entries named " + name);
                }
            }
            return new JarContent(digests, jar.stream().filter(ZipEntry::isDirectory).map(ZipEntry::getName).toList(), manifestOf(jar));
        } catch (IllegalArgumentException malformed) {
            throw new IOException(malformed.getMessage(), malformed);
        }
    }

    /** Reads only the manifest, which is empty if the jar has none. */
    static Manifest manifestOf(Path file) throws IOException {
        try (ZipFile jar = open(file)) {
            return manifestOf(jar);
        } catch (IllegalArgumentException malformed) {
            throw new IOException(malformed.getMessage(), malformed);
        }
    }

    private static ZipFile open(Path file) throws IOException {
        if (Files.size(file) > MAX_JAR_BYTES) {
            throw new ZipException("it is larger than " + mebibytes(MAX_JAR_BYTES));
        }
        requireSmallDirectory(file);
        ZipFile jar = new ZipFile(file.toFile());
        if (jar.size() > MAX_ENTRIES) {
            jar.close();
            throw new ZipException("it has more than " + MAX_ENTRIES + " entries");
        }
        return jar;
    }

    /** The JDK loads the whole directory when it opens a jar. Each record that it might take for the end is checked. */
    private static void requireSmallDirectory(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(Math.max(0, Files.size(file) - END_SEARCH_BYTES));
            ByteBuffer tail = ByteBuffer.wrap(in.readNBytes(END_SEARCH_BYTES)).order(ByteOrder.LITTLE_ENDIAN);
            for (int at = 0; at + END_DIRECTORY_SIZE_OFFSET + Integer.BYTES <= tail.limit(); at++) {
                if (tail.getInt(at) == END_SIGNATURE && Integer.toUnsignedLong(tail.getInt(at + END_DIRECTORY_SIZE_OFFSET)) > MAX_METADATA_BYTES) {
                    throw new ZipException("its directory of entries is larger than " + mebibytes(MAX_METADATA_BYTES));
                }
            }
        }
    }

    private static Manifest manifestOf(ZipFile jar) throws IOException {
        ZipEntry entry = jar.getEntry(JarFile.MANIFEST_NAME);
        return entry == null ? new Manifest() : new Manifest(new ByteArrayInputStream(metadataOf(jar, entry)));
    }

    private static byte[] metadataOf(ZipFile jar, ZipEntry entry) throws IOException {
        try (InputStream in = new LimitedStream(jar.getInputStream(entry), MAX_METADATA_BYTES,
                entry.getName() + " is larger than " + mebibytes(MAX_METADATA_BYTES))) {
            byte[] bytes = in.readAllBytes();
            if (HEADER.matcher(new String(bytes, StandardCharsets.ISO_8859_1)).results().count() > MAX_HEADERS) {
                throw new ZipException(entry.getName() + " has more than " + MAX_HEADERS + " headers");
            }
            return bytes;
        }
    }

    /** The size in the jar's directory is only a claim, so it limits the reading. */
    private static String digestOf(ZipFile jar, ZipEntry entry) throws IOException {
        try (InputStream in = new LimitedStream(jar.getInputStream(entry), entry.getSize(), entry.getName() + " is larger than its header says")) {
            return copy(in, OutputStream.nullOutputStream());
        }
    }

    static String digestOf(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return copy(in, OutputStream.nullOutputStream());
        }
    }

    static String digestOf(byte[] bytes) {
        return HexFormat.of().formatHex(sha256().digest(bytes));
    }

    /** Returns the SHA-256 of the copied bytes. */
    static String copy(InputStream in, OutputStream out) throws IOException {
        MessageDigest digest = sha256();
        in.transferTo(new DigestOutputStream(out, digest));
        return HexFormat.of().formatHex(digest.digest());
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every Java has SHA-256", impossible);
        }
    }

    static String mebibytes(long bytes) {
        return (bytes >> 20) + " MiB";
    }

    /** Without the name of the file, which no signature covers. Empty if the jar is no bundle. */
    static Optional<BundleName> nameOf(Manifest manifest) {
        Attributes headers = manifest.getMainAttributes();
        return Optional.of(BundleName.of(headers::getValue, "")).filter(name -> !name.symbolicName().isEmpty());
    }

    /** @throws IllegalArgumentException the version is malformed */
    static Version versionOf(Manifest manifest) {
        return Version.parseVersion(manifest.getMainAttributes().getValue("Bundle-Version"));
    }
}
