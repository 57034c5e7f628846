package io.tenon.embedded;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;

/** The folder for unpacked files. They are run as code, so no other user may be able to change or replace it (CWE-379). Thread-safe. */
final class CacheFolder {
    private static final int WRITABLE_BY_GROUP_OR_OTHERS = 0022;
    private static final int ANY_RIGHT_OF_GROUP_OR_OTHERS = 0077;
    /** In a folder with this bit, such as {@code /tmp}, users cannot rename or remove the entries of others. */
    private static final int STICKY = 01000;
    /** Guarded by the class. */
    private static Optional<Path> temporary = Optional.empty();

    private CacheFolder() {
    }

    /** Without a safe cache, as for a user without a home, the folder lasts as long as this JVM. */
    static synchronized Path find() throws IOException {
        String given = System.getProperty("tenon.embedded.cache", "");
        Path cache = !given.isEmpty() ? Files.createDirectories(Path.of(given).toAbsolutePath())
                : Optional.ofNullable(System.getenv("XDG_CACHE_HOME")).map(Path::of).filter(Path::isAbsolute)
                        .orElseGet(() -> Path.of(System.getProperty("user.home"), ".cache")).resolve("tenon");
        try {
            if (cache.isAbsolute() && (cache.toFile().mkdirs() || Files.isDirectory(cache)) && (!given.isEmpty() || Files.isWritable(cache))) {
                return ofThisUser(cache);
            }
        } catch (IOException refused) {
            if (temporary.isEmpty()) {
                new ServerLog().accept("WARN", "the cache " + cache + " is not used, so each JVM unpacks the server again: " + UnpackedFiles.reason(refused)
                        + ". The system property tenon.embedded.cache names another folder");
            }
        }
        if (temporary.isEmpty()) {
            Path made = Files.createTempDirectory("tenon-cache-").toRealPath();
            Runtime.getRuntime().addShutdownHook(new Thread(() -> deleteAtExit(made), "tenon-cache"));
            temporary = Optional.of(made);
        }
        return temporary.get();
    }

    /**
     * Makes or finds the private folder of this user in a cache that several users may share.
     *
     * @throws IOException another user could change it, or it cannot be made
     */
    static Path ofThisUser(Path cache) throws IOException {
        Path real = cache.toRealPath();
        if (!real.getFileSystem().supportedFileAttributeViews().contains("unix")) {
            return real;
        }
        int user = userId();
        for (Path above = real; above != null; above = above.getParent()) {
            int owner = attribute(above, "uid");
            int mode = attribute(above, "mode");
            if (owner != user && owner != 0) {
                throw new IOException(above + " belongs to another user");
            }
            if ((mode & WRITABLE_BY_GROUP_OR_OTHERS) != 0 && (mode & STICKY) == 0 && !isOnlySharedWithOwnGroup(above)) {
                throw new IOException("other users may write " + above);
            }
        }
        Path own = Files.createDirectories(real.resolve("user-" + Integer.toUnsignedString(user)),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        if (Files.isSymbolicLink(own) || attribute(own, "uid") != user || (attribute(own, "mode") & ANY_RIGHT_OF_GROUP_OR_OTHERS) != 0) {
            throw new IOException(own + " is not a folder of this user with the mode 700");
        }
        return own;
    }

    /** Many systems give each user a group of the same name, and the umask 002. */
    private static boolean isOnlySharedWithOwnGroup(Path folder) throws IOException {
        PosixFileAttributes attributes = Files.readAttributes(folder, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        return !attributes.permissions().contains(PosixFilePermission.OTHERS_WRITE) && attributes.group().getName().equals(System.getProperty("user.name"));
    }

    /** The owner of a new file; a user of a container may have no name. */
    private static int userId() throws IOException {
        Path probe = Files.createTempFile("tenon-owner-", "");
        try {
            return attribute(probe, "uid");
        } finally {
            Files.delete(probe);
        }
    }

    private static int attribute(Path path, String name) throws IOException {
        return (Integer) Files.getAttribute(path, "unix:" + name, LinkOption.NOFOLLOW_LINKS);
    }

    /** True for files that no later JVM will find. */
    static synchronized boolean isTemporary(Path path) {
        return temporary.filter(path::startsWith).isPresent();
    }

    private static void deleteAtExit(Path folder) {
        try {
            UnpackedFiles.delete(folder);
        } catch (IOException failure) {
            System.err.println("Tenon cannot remove " + folder + ": " + failure);
        }
    }
}
