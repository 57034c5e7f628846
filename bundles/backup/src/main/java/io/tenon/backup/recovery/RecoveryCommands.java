package io.tenon.backup.recovery;

import com.google.protobuf.ByteString;
import io.tenon.api.backup.ChoiceFiles;
import io.tenon.api.maintenance.SnapshotTrailer;
import io.tenon.api.text.Sizes;
import io.tenon.backup.archive.BackupFile;
import io.tenon.backup.archive.Catalog;
import io.tenon.backup.archive.ChoiceObjects;
import io.tenon.backup.archive.Progress;
import io.tenon.backup.archive.RecoveredState;
import io.tenon.backup.archive.Recovery;
import io.tenon.backup.archive.RecoveryPoint;
import io.tenon.backup.archive.Timeline;
import io.tenon.backup.archive.Verification;
import io.tenon.commands.OutputFile;
import io.tenon.commands.Times;
import io.tenon.spi.command.CommandArgument;
import io.tenon.spi.command.CommandCall;
import io.tenon.spi.command.CommandException;
import io.tenon.spi.command.OfflineCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The commands below {@code tenon util backup} that read a continuous backup. None of them changes it. */
public final class RecoveryCommands {

    private RecoveryCommands() {
    }

    /** {@code backup list}. */
    public static final class ListTimelines implements OfflineCommand {
        @Override
        public String name() {
            return "backup list";
        }

        @Override
        public String summary() {
            return "Lists the timelines of a continuous backup, and what can be recovered from each.";
        }

        @Override
        public List<CommandArgument> arguments() {
            return OpenBackup.argumentsWith();
        }

        @Override
        public int run(CommandCall call) throws IOException {
            boolean isJson = call.outputFormat().equals("json");
            if (!isJson && !call.outputFormat().equals("simple")) {
                throw CommandException.unsupported("unsupported output format; backup list writes simple or json");
            }
            try (OpenBackup backup = new OpenBackup(call)) {
                List<String> texts = new ArrayList<>();
                for (Timeline timeline : backup.timelines()) {
                    Catalog catalog = Catalog.of(timeline);
                    texts.add(isJson ? OpenBackup.json(catalog) : backup.describe(catalog));
                }
                call.out().println(isJson ? "{\"timelines\":[" + String.join(",", texts) + "]}" : String.join("\n", texts));
            }
            return 0;
        }
    }

    /** {@code backup restore}. */
    public static final class RestorePoint implements OfflineCommand {
        private static final CommandArgument OUTPUT = new CommandArgument(List.of("-o", "--output"), "FILE", "The snapshot to write; it must not exist.", true);
        private static final CommandArgument AT = CommandArgument.option("--at", "TIME", "The time to recover: " + Times.EXAMPLES
                + ". Without an offset it is local time (default: the newest state).");
        private static final CommandArgument REVISION = CommandArgument.option("--revision", "N", "The revision to recover, in the place of --at.");
        /** Only a time with milliseconds is looked up among those of "backup list", because that lists all objects. */
        private static final Pattern MILLISECONDS = Pattern.compile(":\\d\\d\\.\\d");
        /** The value of {@code --bump-revision} that the manual gives. */
        private static final long USUAL_BUMP = 1_000_000_000;

        @Override
        public String name() {
            return "backup restore";
        }

        @Override
        public String summary() {
            return "Recovers a state from a continuous backup, as a snapshot that Tenon and etcd can restore.";
        }

        @Override
        public List<CommandArgument> arguments() {
            return OpenBackup.argumentsWith(OUTPUT, AT, REVISION);
        }

        private static RecoveryPoint revision(String number) throws CommandException {
            try {
                return new RecoveryPoint.Revision(Long.parseLong(number));
            } catch (NumberFormatException malformed) {
                throw new CommandException("invalid argument \"" + number + "\" for \"--revision\" flag: it must be an integer");
            }
        }

        private static RecoveryPoint point(Optional<String> time, Optional<String> revision) throws CommandException {
            if (time.isPresent() && revision.isPresent()) {
                throw CommandException.badArguments("give --at or --revision, not both");
            }
            if (time.isEmpty()) {
                return revision.isPresent() ? revision(revision.get()) : new RecoveryPoint.Newest();
            }
            return new RecoveryPoint.Time(Times.parse(time.get(), ZonedDateTime.now(ZoneId.systemDefault()))
                    .orElseThrow(() -> CommandException.badArguments("--at does not know the time " + time.get() + Times.advice(time.get()))));
        }

        private static OpenBackup.Choice choose(CommandCall call, OpenBackup backup, RecoveryPoint point) throws IOException {
            if (point instanceof RecoveryPoint.Time(Instant at)) {
                Optional<OpenBackup.Choice> listed = MILLISECONDS.matcher(call.value(AT).orElseThrow()).find() ? backup.listedAt(at) : Optional.empty();
                if (listed.isPresent()) {
                    return listed.get();
                }
                // A wrong time zone would otherwise recover the accident, too.
                Instant now = Instant.now();
                if (at.isAfter(now)) {
                    throw CommandException.badArguments("--at " + Recovery.text(at) + " is in the future; it is now " + Recovery.text(now));
                }
            }
            return new OpenBackup.Choice(backup.timelineOf(point), point);
        }

        /** The advice names the timeline, because a time selects one and a revision does not. */
        private static void requireKnownTime(RecoveredState state, Timeline timeline) throws CommandException {
            if (!state.timeDoubts().isEmpty()) {
                throw new CommandException("the state at that time is not known: " + String.join("; ", state.timeDoubts())
                        + ". To take the last state that is dated before that time, use --revision " + state.point().revision()
                        + " --timeline " + timeline.name() + " instead of --at");
            }
        }

        /** After an earlier restore with a raised revision, the usual amount would give its revisions again. */
        private static void warnOfLaterRevisions(CommandCall call, long recovered, long highest) {
            if (highest - recovered > USUAL_BUMP / 2) {
                call.err().println("Warning: a timeline of this backup has reached revision " + highest + ". If clients have seen that, restore with "
                        + "--bump-revision " + (highest - recovered + USUAL_BUMP) + " --mark-compacted");
            }
        }

        /** The snapshot is in its place by now, and is useful without the choices. */
        private static void saveChoices(ChoiceObjects objects, RecoveryPoint limit, Path snapshot, CommandCall call) throws IOException {
            Optional<ByteString> document = Optional.empty();
            try {
                document = objects.last(point -> limit.includes(0, point.revision(), point.time().toEpochMilli()));
            } catch (IOException unreadable) {
                call.err().println("Warning: the snapshot lacks the cluster's choices: " + unreadable.getMessage());
            }
            ChoiceFiles.write(ChoiceFiles.beside(snapshot), document);
        }

        @Override
        public int run(CommandCall call) throws IOException {
            RecoveryPoint asked = point(call.value(AT), call.value(REVISION));
            Path output = Path.of(call.value(OUTPUT).orElseThrow());
            try (OpenBackup backup = new OpenBackup(call); OutputFile snapshot = OutputFile.at(output)) {
                OpenBackup.Choice choice = choose(call, backup, asked);
                Timeline timeline = choice.timeline();
                RecoveryPoint point = choice.point();
                long highestRevision = backup.highestRevision();
                Recovery recovery = new Recovery(timeline, output.toAbsolutePath().getParent(), new Progress(call::progress));
                try (RecoveredState state = recovery.stateAt(point, ByteString.EMPTY)) {
                    requireKnownTime(state, timeline);
                    SnapshotTrailer.write(state::writeDatabase, snapshot.stream());
                    snapshot.finish();
                    saveChoices(new ChoiceObjects(timeline), asked, output, call);
                    call.progress("");
                    Stream.concat(state.warnings().stream(), state.tablesWarning().stream())
                            .forEach(warning -> call.err().println("Warning: " + warning));
                    if (point instanceof RecoveryPoint.Time && state.isNewest()) {
                        call.err().println("Warning: the backup ends before that time; either nothing was written since, or it was not "
                                + "uploaded");
                    }
                    warnOfLaterRevisions(call, state.point().revision(), highestRevision);
                    call.out().printf(Locale.ROOT, "Recovered %s of timeline %s: %,d keys, %s%nSnapshot saved at %s%n",
                            Recovery.text(state.point()), timeline.name(), state.keyCount(), Sizes.format(Files.size(output)), output);
                }
            }
            return 0;
        }
    }

    /** {@code backup verify}. */
    public static final class VerifyTimeline implements OfflineCommand {
        private static final String DEFAULT_TEMP = System.getProperty("java.io.tmpdir");
        private static final CommandArgument TEMP = CommandArgument.option("--temp-dir", "DIR",
                "For an index of 60 bytes for each key and change (default: " + DEFAULT_TEMP + ").");

        @Override
        public String name() {
            return "backup verify";
        }

        @Override
        public String summary() {
            return "Checks every object of a continuous backup, recovers the last state whose hash a member has recorded, and compares the two.";
        }

        @Override
        public List<CommandArgument> arguments() {
            return OpenBackup.argumentsWith(TEMP);
        }

        @Override
        public int run(CommandCall call) throws IOException {
            Path temp = Path.of(call.value(TEMP).orElse(DEFAULT_TEMP));
            try (OpenBackup backup = new OpenBackup(call)) {
                Catalog catalog = Catalog.of(backup.timelineOf(new RecoveryPoint.Newest()));
                Verification verification = new Verification(catalog, temp, new Progress(call::progress));
                long objects = verification.checkObjects();
                verification.checkHoles();
                Optional<BackupFile> hash = catalog.hashes().isEmpty() ? Optional.empty() : Optional.of(catalog.hashes().getLast());
                if (hash.isPresent()) {
                    verification.compare(hash.get());
                }
                call.progress("");
                PrintWriter out = call.out();
                out.println(backup.describe(catalog));
                if (!verification.faults().isEmpty() || catalog.ranges().isEmpty()) {
                    throw new CommandException("the verification has failed:\n"
                            + (verification.faults().isEmpty() ? "no complete base is in bases/" : String.join("\n", verification.faults())));
                }
                out.printf(Locale.ROOT, "All %,d objects are intact. %s%n", objects, hash.map(file -> "The state recovered at " + Recovery.text(file.point())
                        + " has the hash that the member recorded.").orElse("No hash was compared, because no member has recorded one."));
            }
            return 0;
        }
    }
}
