package io.tenon.cli.process;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Remembers the identity, size and time of files, to find those that are changed, added or removed later. It follows links. Immutable. */
public final class FileStamps {
    /** Enough for {@code lib/native/amd64/FILE}; it also ends a cycle of links. */
    private static final int MAX_DEPTH = 3;

    private final List<Path> roots;
    private final Map<Path, Stamp> stamps;

    /** A package manager keeps the time of a file, and its size may stay the same, but the new file has another inode. */
    private record Stamp(Object inode, long sizeBytes, FileTime modified) {
    }

    /** @param roots files and folders, which need not exist */
    public FileStamps(List<Path> roots) {
        this.roots = List.copyOf(roots);
        stamps = new TreeMap<>();
        roots.forEach(root -> add(root, 0));
    }

    private void add(Path path, int depth) {
        try {
            BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
            if (attributes.isRegularFile() && Files.isReadable(path)) {
                stamps.put(path, new Stamp(attributes.fileKey(), attributes.size(), attributes.lastModifiedTime()));
            } else if (attributes.isDirectory() && depth < MAX_DEPTH) {
                try (DirectoryStream<Path> children = Files.newDirectoryStream(path)) {
                    children.forEach(child -> add(child, depth + 1));
                }
            }
        } catch (IOException | DirectoryIteratorException unreadable) {
            // A file that cannot be read has no stamp, so it differs from one that could be read.
            stamps.remove(path);
        }
    }

    /** One of the files that differ now. Blocks on the disk. */
    public Optional<Path> changed() {
        Map<Path, Stamp> now = new FileStamps(roots).stamps;
        return Stream.concat(stamps.keySet().stream(), now.keySet().stream()).filter(file -> !Objects.equals(stamps.get(file), now.get(file))).findFirst();
    }
}
