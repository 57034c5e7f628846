package io.tenon.offline.choices;

import com.google.protobuf.ByteString;
import io.tenon.api.backup.ChoiceFiles;
import io.tenon.api.backup.SavedChoices;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The cluster's choices in one source of a recovery.
 *
 * @param name    of the source
 * @param failure why its choices are unusable, as the rest of a sentence about them
 * @param member  the folder {@code member} of a data directory, which may have the chosen jars
 */
public record SourceChoices(String name, Optional<SavedChoices> choices, Optional<String> failure, Optional<Path> member) {
    /** Reads the document of a source; empty if it has none. */
    @FunctionalInterface
    public interface Reading {
        Optional<ByteString> document() throws IOException;
    }

    /** Reads at once. */
    public static SourceChoices of(String name, Reading reading) {
        return read(name, reading, Optional.empty());
    }

    /** The choices at the time of a snapshot. */
    public static SourceChoices atSnapshot(Path snapshot) {
        return of(snapshot.toString(), () -> ChoiceFiles.read(ChoiceFiles.beside(snapshot)));
    }

    /** The newest choices beside a snapshot. */
    public static SourceChoices ofSnapshot(Path snapshot) {
        Path later = ChoiceFiles.laterBeside(snapshot);
        return Files.exists(later) ? of(snapshot.toString(), () -> ChoiceFiles.read(later)) : atSnapshot(snapshot);
    }

    /** A member that was recovered, and has not started since, has only the restored choices. */
    public static SourceChoices ofMember(String name, Path member) {
        Path file = Files.exists(ChoiceFiles.current(member)) ? ChoiceFiles.current(member) : ChoiceFiles.restored(member);
        return read(name, () -> ChoiceFiles.read(file), Optional.of(member));
    }

    /** For a source whose choices are outdated. */
    public SourceChoices onlyJars() {
        return new SourceChoices(name, Optional.empty(), Optional.empty(), member);
    }

    private static SourceChoices read(String name, Reading reading, Optional<Path> member) {
        Optional<ByteString> document;
        try {
            document = reading.document();
        } catch (IOException unreadable) {
            return new SourceChoices(name, Optional.empty(), Optional.of("cannot be read (" + unreadable + ")"), member);
        }
        try {
            return new SourceChoices(name, document.isEmpty() ? Optional.empty() : Optional.of(SavedChoices.decode(document.get())), Optional.empty(), member);
        } catch (IOException damaged) {
            return new SourceChoices(name, Optional.empty(), Optional.of(damaged.getMessage()), member);
        }
    }
}
