package io.tenon.testkit.disk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The files and directories that a power failure has left. Paths are relative to the root.
 *
 * @param files the content of each file, with one character for each byte
 */
public record DiskState(Set<String> directories, Map<String, String> files) {

    /** The content of a file; empty if it is absent. */
    public Optional<String> file(String path) {
        return Optional.ofNullable(files.get(path));
    }

    /** Writes this state into a new directory below the given one, and returns the new directory. */
    public Path writeBelow(Path parent) throws IOException {
        Path root = Files.createTempDirectory(parent, "state");
        for (String directory : directories) {
            Files.createDirectories(root.resolve(directory));
        }
        for (Map.Entry<String, String> file : files.entrySet()) {
            Files.writeString(root.resolve(file.getKey()), file.getValue(), StandardCharsets.ISO_8859_1);
        }
        return root;
    }
}
