package io.tenon.offline.recover;

import io.tenon.spi.command.BackupReader;
import io.tenon.spi.command.BackupReader.Listing;
import io.tenon.spi.command.CommandCall;
import io.tenon.spi.command.CommandException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/**
 * Keeps a {@code --tenon-found-from} that was left in the flags from restoring its state a second time. The cluster that it made before has a timeline in the
 * member's backup, which begins at or after the revision of that state. The operator can give such a timeline up only by its name. Each recovery makes another
 * name, so that option does no harm if it is left in the flags too.
 */
final class LaterTimelines {
    @Option(names = "--own-backup", hidden = true)
    private Optional<String> url = Optional.empty();

    @Option(names = "--discard-timeline", hidden = true)
    private List<String> discarded = List.of();

    /** @throws IOException the backup has such a timeline, or cannot be listed */
    void requireNone(Source chosen, Optional<CommandCall> bundles) throws IOException {
        if (url.isEmpty()) {
            return;
        }
        List<String> later = after(chosen.revision(), chosen.reach().clusterId(), list(url.get(), bundles)).stream()
                .filter(name -> !discarded.contains(name)).toList();
        if (!later.isEmpty()) {
            throw new CommandException("the backup has later data than " + chosen.name() + " at revision " + chosen.revision() + ", so the source may be left "
                    + "from an earlier recovery.\nTo get the latest data, set --tenon-found-from=" + url.get() + " without --tenon-found-options.\n"
                    + "To give them up, add to --tenon-found-options: "
                    + later.stream().map(name -> "--discard-timeline=" + name).collect(Collectors.joining(",")));
        }
    }

    /** The backup may have been lost with the cluster, and the operator then suspects the source. So a failure names the flag and a way on. */
    static List<Listing> list(String url, Optional<CommandCall> bundles) throws CommandException {
        try {
            BackupReader reader = bundles.flatMap(call -> call.providers(BackupReader.class).stream().findFirst())
                    .orElseThrow(() -> new IOException("no bundle of this installation reads backups"));
            try (BackupReader.Backup backup = reader.open(url, Optional.empty(), bundles.orElseThrow())) {
                return backup.timelines();
            }
        } catch (IOException | UncheckedIOException failure) {
            throw new CommandException("the backup " + url + " may have later data than the source, and cannot be listed: " + Workspace.reason(failure)
                    + "\nIf that backup is lost, restart all peers with another --tenon-backup-url, or with none (Helm: backup.url; then delete the pods)");
        }
    }

    /** The timelines of other clusters that begin at or after a state, and go beyond it. No clock decides: the time of a snapshot may be that of a copy. */
    static List<String> after(long revision, OptionalLong clusterId, List<Listing> timelines) {
        return timelines.stream().filter(timeline -> !clusterId.equals(OptionalLong.of(timeline.clusterId())) && !timeline.ranges().isEmpty()
                && timeline.ranges().getFirst().first().revision() >= revision && timeline.ranges().getLast().last().revision() > revision)
                .map(Listing::name).toList();
    }
}
