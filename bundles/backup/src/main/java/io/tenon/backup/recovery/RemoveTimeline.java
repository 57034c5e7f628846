package io.tenon.backup.recovery;

import io.tenon.api.text.Sizes;
import io.tenon.backup.archive.BackupStore;
import io.tenon.backup.archive.Catalog;
import io.tenon.backup.archive.Progress;
import io.tenon.backup.archive.Recovery;
import io.tenon.backup.archive.Timeline;
import io.tenon.backup.archive.TimelineRemoval;
import io.tenon.spi.command.CommandArgument;
import io.tenon.spi.command.CommandCall;
import io.tenon.spi.command.CommandException;
import io.tenon.spi.command.OfflineCommand;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** {@code backup remove}: removes a timeline that is no longer needed. */
public final class RemoveTimeline implements OfflineCommand {
    /** A member may still use a younger timeline, and the restore that has ended it may turn out to be wrong. */
    private static final Duration MIN_AGE = Duration.ofDays(1);
    private static final CommandArgument YES = CommandArgument.toggle("--yes", "Remove it. Without this, the command only shows what it would remove.");
    private static final CommandArgument FORCE = CommandArgument.toggle("--force",
            "Also remove the newest timeline of a cluster, or one that was written within a day.");

    @Override
    public String name() {
        return "backup remove";
    }

    @Override
    public String summary() {
        return "Removes a timeline of a continuous backup. If it is interrupted, the same command continues.";
    }

    @Override
    public List<CommandArgument> arguments() {
        return OpenBackup.argumentsWith(YES, FORCE);
    }

    @Override
    public int run(CommandCall call) throws IOException {
        try (OpenBackup backup = new OpenBackup(call)) {
            Timeline timeline = backup.namedTimeline();
            TimelineRemoval removal = new TimelineRemoval(backup.store(), timeline.name(), new Progress(call::progress));
            TimelineRemoval.Content content = removal.content();
            call.out().println(backup.describe(Catalog.of(timeline)));
            List<String> objections = objections(backup.store(), timeline.name(), content, Instant.now());
            if (!objections.isEmpty() && !call.isOn(FORCE)) {
                throw new CommandException("the timeline " + timeline.name() + " is not removed: " + String.join("; and ", objections)
                        + ". If no member uses it and you do not need it, add --force");
            }
            objections.forEach(objection -> call.err().println("Warning: " + objection));
            if (!call.isOn(YES)) {
                call.out().printf(Locale.ROOT, "Would remove %,d objects, %s. Nothing was changed yet; add --yes.%n", content.objects(),
                        Sizes.format(content.sizeBytes()));
                return 0;
            }
            call.out().flush();
            long removed = removal.remove(content.sizeBytes());
            call.progress("");
            call.out().printf(Locale.ROOT, "Removed the timeline %s: %,d objects, %s%n", timeline.name(), removed, Sizes.format(content.sizeBytes()));
        }
        return 0;
    }

    /** An idle cluster writes nothing, so the age alone does not show that a timeline is out of use. */
    static List<String> objections(BackupStore store, Timeline.Name name, TimelineRemoval.Content content, Instant now) throws IOException {
        List<String> objections = new ArrayList<>();
        boolean isFollowed = false;
        for (Timeline.Name other : store.timelines()) {
            isFollowed = isFollowed || other.clusterId() == name.clusterId() && other.number() > name.number()
                    && !Catalog.of(store.open(other)).ranges().isEmpty();
        }
        if (!isFollowed) {
            objections.add("no later timeline of its cluster id has a recoverable state");
        }
        content.lastWritten().filter(time -> time.isAfter(now.minus(MIN_AGE)))
                .ifPresent(time -> objections.add("it was written within the last day, at " + Recovery.text(time)));
        return objections;
    }
}
