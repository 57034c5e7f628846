package io.tenon.runtime.host.deploy;

import io.tenon.api.deploy.FileMetadata;
import io.tenon.api.disk.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Copies of jars in a private folder of the server, named after their content. A jar is checked and installed from its copy, so it cannot
 * change between the two, and the previous version is still there for a rollback. Used by one thread.
 */
final class JarStore {
    private static final String SUFFIX = ".jar";
    private final Path folder;

    /** @param folder in the framework's own storage; made here */
    JarStore(Path folder) throws IOException {
        this.folder = Files.createDirectories(folder);
    }

    /** The user that runs this server. */
    String self() throws IOException {
        return Files.getOwner(folder).getName();
    }

    /**
     * Copies a trusted file.
     *
     * @param seen the metadata that was checked; the copy is valid only if it has not changed since
     * @throws InvalidJarException it changed meanwhile, or is not a bundle
     */
    BundleJar take(Path file, FileMetadata seen) throws IOException, InvalidJarException {
        BundleJar copy = copy(file);
        FileMetadata now = FileMetadata.of(file);
        if (!now.equals(seen) || Files.size(copy.copy()) != seen.sizeBytes()) {
            throw InvalidJarException.yet("waits: it changes while it is read");
        }
        return copy;
    }

    /** Copies a file that needs no check: part of the image, or named by an operator. Links are followed. */
    BundleJar takeTrusted(Path file) throws IOException, InvalidJarException {
        return copy(file.toRealPath());
    }

    /**
     * Copies a file of the image and leaves reading it, which takes far longer, to {@link #takeTrusted}.
     *
     * @param number the same for the same bundle
     */
    Path copyUnread(Path file, long number) throws IOException {
        return Files.copy(file.toRealPath(), folder.resolve("image-" + number + SUFFIX), StandardCopyOption.REPLACE_EXISTING);
    }

    private BundleJar copy(Path file) throws IOException, InvalidJarException {
        MessageDigest digest = sha256();
        Path arriving = folder.resolve("arriving");
        try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS);
             OutputStream out = new DigestOutputStream(Files.newOutputStream(arriving, StandardOpenOption.CREATE, StandardOpenOption.WRITE,
                     StandardOpenOption.TRUNCATE_EXISTING), digest)) {
            in.transferTo(out);
        }
        String name = HexFormat.of().formatHex(digest.digest());
        Path copy = folder.resolve(name + SUFFIX);
        DurableFiles.renameUnsynced(arriving, copy);
        return BundleJar.read(copy, name);
    }

    /** Removes all copies but these. */
    void retain(Set<Path> needed) throws IOException {
        try (Stream<Path> all = Files.list(folder)) {
            for (Path copy : all.filter(copy -> !needed.contains(copy)).toList()) {
                Files.delete(copy);
            }
        }
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every Java has SHA-256", impossible);
        }
    }
}
