package io.tenon.api.backup;

import com.google.protobuf.ByteString;
import io.tenon.api.disk.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;

/** The files that have {@link SavedChoices}. A parameter {@code member} is that folder of a data directory. Reads and writes block on the disk. */
public final class ChoiceFiles {
    /** The name of {@link #restored}. A member does not serve while the folder of a bundle that does not run has such a file. */
    public static final String RESTORED_NAME = "RESTORED";

    private ChoiceFiles() {
    }

    /** The choices at the time of a snapshot. */
    public static Path beside(Path snapshot) {
        return snapshot.resolveSibling(snapshot.getFileName() + ".choices");
    }

    /** The newest choices, if they have changed since the newest scheduled snapshot. */
    public static Path laterBeside(Path snapshot) {
        return snapshot.resolveSibling(snapshot.getFileName() + ".later.choices");
    }

    /** The member's newest document, for a recovery from its data directory. */
    public static Path current(Path member) {
        return member.resolve("tenon/rollout/SAVED");
    }

    /** The choices that a recovery has given to a member. The member deletes the file when it has adopted them, and does not serve before. */
    public static Path restored(Path member) {
        return member.resolve("tenon/rollout").resolve(RESTORED_NAME);
    }

    /** Empty if there is no such file. A file above {@link SavedChoices#MAX_BYTES} is cut, and so reads as damaged. */
    public static Optional<ByteString> read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return Optional.of(ByteString.copyFrom(in.readNBytes(SavedChoices.MAX_BYTES)));
        } catch (NoSuchFileException absent) {
            return Optional.empty();
        }
    }

    /** Replaces a file that only its owner can read, or deletes it if there is no document. A replacement is durable on return. */
    public static void write(Path file, Optional<ByteString> document) throws IOException {
        if (document.isPresent()) {
            DurableFiles.replace(file, document.get().toByteArray(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        } else {
            Files.deleteIfExists(file);
        }
    }
}
