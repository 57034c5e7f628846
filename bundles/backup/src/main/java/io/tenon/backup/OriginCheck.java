package io.tenon.backup;

import io.tenon.backup.archive.BackupFile;
import io.tenon.backup.archive.BackupStore;
import io.tenon.backup.archive.Timeline;
import io.tenon.spi.command.BackupReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Keeps a recovered member out of the target of a restored choice, if it is a copy (ADR 101): the recovery has said so, or the original cluster has
 * written there since. The check ends when it has passed once. Thread-safe; blocks on the target.
 */
final class OriginCheck {
    private static final String NAME = Path.of(BackupReader.ORIGIN_FILE).getFileName().toString();

    private final BackupFlags flags;
    private volatile boolean hasPassed;

    OriginCheck(BackupFlags flags) {
        this.flags = flags;
    }

    /** Returns the store if the member may use it. */
    BackupStore require(BackupStore store) throws IOException {
        List<String> lines = hasPassed ? List.of() : flags.memory().read(NAME).orElse("").lines().toList();
        if (!lines.isEmpty() && lines.getFirst().equals(flags.settings().url().toASCIIString())) {
            Path file = flags.memory().folder().resolve(NAME);
            if (lines.contains("copy")) {
                throw new IOException("this cluster was recovered as a copy of the one that owns this target. Give it its own target with "
                        + "'rollout set tenon-backup-url=URL'. If it replaces the original, delete " + file + " on each member");
            }
            for (String line : lines.subList(1, lines.size())) {
                String[] fields = line.split(" ", -1);
                Optional<Timeline.Name> name = Timeline.Name.parse(fields[0]).filter(_ -> fields.length == 2 && fields[1].matches("\\d{1,18}"));
                Timeline timeline = store.open(name.orElseThrow(() -> new IOException(file + " is damaged; delete it, unless this cluster is a copy")));
                if (timeline.head().map(BackupFile::revision).orElse(0L) > Long.parseLong(fields[1])) {
                    throw new IOException("the timeline " + timeline.name() + " has grown since the recovery, so this cluster is taken for a copy of one that "
                            + "still runs. Give it its own target with 'rollout set tenon-backup-url=URL'. If the original has ended, delete " + file
                            + " on each member");
                }
            }
            Files.deleteIfExists(file);
        }
        hasPassed = true;
        return store;
    }
}
