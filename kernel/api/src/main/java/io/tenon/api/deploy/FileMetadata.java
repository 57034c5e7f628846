package io.tenon.api.deploy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;

/**
 * Metadata of a file, links not followed. If it is equal at two times, the file has not changed between them: writing, renaming, and changing
 * its owner or permissions update the change time (ctime), which cannot be set.
 *
 * @param key of device and inode
 */
public record FileMetadata(Object key, Kind kind, long sizeBytes, FileTime modified, FileTime changed, String owner, Set<PosixFilePermission> permissions) {

    /** Type of the file. */
    public enum Kind { FILE, FOLDER, LINK, OTHER }

    /** Reads the metadata from the disk. */
    public static FileMetadata of(Path path) throws IOException {
        PosixFileAttributes read = Files.readAttributes(path, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        FileTime changed = (FileTime) Files.getAttribute(path, "unix:ctime", LinkOption.NOFOLLOW_LINKS);
        Object key = read.fileKey();
        return new FileMetadata(key == null ? path : key, kind(read), read.size(), read.lastModifiedTime(), changed, read.owner().getName(),
                Set.copyOf(read.permissions()));
    }

    private static Kind kind(PosixFileAttributes read) {
        if (read.isSymbolicLink()) {
            return Kind.LINK;
        }
        if (read.isDirectory()) {
            return Kind.FOLDER;
        }
        return read.isRegularFile() ? Kind.FILE : Kind.OTHER;
    }
}
