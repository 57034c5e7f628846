package io.tenon.shell.client;

import io.tenon.api.encryption.KeyRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;

/**
 * The file in which the prompt saves its commands. They name keys and values, and the home folder of a service's user is often the data directory or on its
 * disk. So the commands for an encrypted member are not saved.
 */
final class PromptHistory {
    private final Path file;
    private final Path keys;

    /** @param socket of the member's shell, in {@code member/tenon/shell} */
    PromptHistory(Path home, Path socket) {
        file = home.resolve(".tenon_history");
        keys = socket.toAbsolutePath().resolveSibling("..").resolve(KeyRecord.FILE).normalize();
    }

    /**
     * The file for the next command, which only this user can read. Empty if it cannot be written, or if the member is encrypted. In that case, earlier
     * commands are removed from the data directory.
     */
    Optional<Path> file() throws IOException {
        if (Files.exists(keys)) {
            if (Files.exists(file) && file.toRealPath().startsWith(keys.resolveSibling("../..").toRealPath())) {
                Files.deleteIfExists(file);
            }
            return Optional.empty();
        }
        try {
            if (!Files.exists(file)) {
                Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            }
            return Files.isWritable(file) ? Optional.of(file) : Optional.empty();
        } catch (IOException | UnsupportedOperationException readOnly) {
            return Optional.empty();
        }
    }
}
