package io.tenon.offline.recovery;

import com.google.protobuf.ByteString;
import io.tenon.api.text.Times;
import io.tenon.backup.archive.BackupFile;
import io.tenon.backup.archive.Catalog;
import io.tenon.backup.archive.Progress;
import io.tenon.backup.archive.RecoveredState;
import io.tenon.backup.archive.Recovery;
import io.tenon.backup.archive.RecoveryPoint;
import io.tenon.backup.archive.Timeline;
import io.tenon.backup.archive.Verification;
import io.tenon.offline.command.OutputFormat;
import io.tenon.offline.command.ProgressLine;
import io.tenon.offline.snapshot.SnapshotWriter;
import io.tenon.spi.command.CommandException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The commands below {@code tenon util backup} that read a continuous backup. None of them changes it. */
public final class RecoveryCommands {

    private RecoveryCommands() {
    }

    @Command(name = "list", description = "Lists the timelines of a continuous backup, and what can be recovered from each.")
    public static final class ListTimelines implements Callable<Integer> {
        @Spec
        private CommandSpec command;

        @Mixin
        private OpenBackup.Options options;

        @Override
        public Integer call() throws IOException {
            try (OpenBackup backup = new OpenBackup(options)) {
                for (Timeline timeline : backup.timelines()) {
                    command.commandLine().getOut().println(backup.describe(Catalog.of(timeline)));
                }
            }
            return 0;
        }
    }

    @Command(name = "restore", sortOptions = false, description = "Recovers a state from a continuous backup, as a snapshot that Tenon and etcd can restore.")
    public static final class RestorePoint implements Callable<Integer> {
        @Spec
        private CommandSpec command;

        @Option(names = {"-o", "--output"}, required = true, paramLabel = "FILE", description = "The snapshot to write; it must not exist.")
        private Path output;

        @Option(names = "--at", paramLabel = "TIME", description = "The time to recover: " + Times.EXAMPLES
                + ". Without an offset it is local time (default: the newest state).")
        private Optional<String> time = Optional.empty();

        @Option(names = "--revision", paramLabel = "N", description = "The revision to recover, in the place of --at.")
        private Optional<Long> revision = Optional.empty();

        @Mixin
        private OpenBackup.Options options;

        private RecoveryPoint point() throws CommandException {
            if (time.isPresent() && revision.isPresent()) {
                throw CommandException.badArguments("give --at or --revision, not both");
            }
            if (time.isEmpty()) {
                return revision.<RecoveryPoint>map(RecoveryPoint.Revision::new).orElseGet(RecoveryPoint.Newest::new);
            }
            ZonedDateTime now = ZonedDateTime.now(ZoneId.systemDefault());
            Instant at = Times.parse(time.get(), now)
                    .orElseThrow(() -> CommandException.badArguments("--at does not know the time " + time.get() + "; a time is " + Times.EXAMPLES));
            // A wrong time zone would otherwise recover the accident, too.
            if (at.isAfter(now.toInstant())) {
                throw CommandException.badArguments("--at " + Recovery.text(at) + " is in the future; it is now " + Recovery.text(now.toInstant()));
            }
            return new RecoveryPoint.Time(at);
        }

        @Override
        public Integer call() throws IOException {
            RecoveryPoint point = point();
            ProgressLine line = ProgressLine.onTerminal();
            try (OpenBackup backup = new OpenBackup(options); SnapshotWriter snapshot = SnapshotWriter.at(output)) {
                Timeline timeline = backup.timelineOf(point);
                Recovery recovery = new Recovery(timeline, output.toAbsolutePath().getParent(), new Progress(line::begin));
                try (RecoveredState state = recovery.stateAt(point, ByteString.EMPTY)) {
                    snapshot.database(state::writeDatabase);
                    line.end();
                    Stream.concat(state.warnings().stream(), state.tablesWarning().stream())
                            .forEach(warning -> command.commandLine().getErr().println("Warning: " + warning));
                    if (point instanceof RecoveryPoint.Time && state.isNewest()) {
                        command.commandLine().getErr().println("Warning: the backup ends before that time; either nothing was written since, or it was not "
                                + "uploaded");
                    }
                    command.commandLine().getOut().printf(Locale.ROOT, "Recovered %s of timeline %s: %,d keys, %s%nSnapshot saved at %s%n",
                            Recovery.text(state.point()), timeline.name(), state.keyCount(), OutputFormat.SizeFormat.text(Files.size(output)), output);
                }
            } finally {
                line.end();
            }
            return 0;
        }
    }

    @Command(name = "verify", description = "Checks every object of a continuous backup, recovers the last state whose hash a member has recorded, and "
            + "compares the two.")
    public static final class VerifyTimeline implements Callable<Integer> {
        @Spec
        private CommandSpec command;

        @Mixin
        private OpenBackup.Options options;

        @Option(names = "--temp-dir", paramLabel = "DIR", defaultValue = "${sys:java.io.tmpdir}",
                description = "For an index of 60 bytes for each key and change (default: ${DEFAULT-VALUE}).")
        private Path temp;

        @Override
        public Integer call() throws IOException {
            ProgressLine line = ProgressLine.onTerminal();
            try (OpenBackup backup = new OpenBackup(options)) {
                Catalog catalog = Catalog.of(backup.timelineOf(new RecoveryPoint.Newest()));
                Verification verification = new Verification(catalog, temp, new Progress(line::begin));
                long objects = verification.checkObjects();
                verification.checkHoles();
                Optional<BackupFile> hash = catalog.hashes().isEmpty() ? Optional.empty() : Optional.of(catalog.hashes().getLast());
                if (hash.isPresent()) {
                    verification.compare(hash.get());
                }
                line.end();
                PrintWriter out = command.commandLine().getOut();
                out.println(backup.describe(catalog));
                if (!verification.faults().isEmpty() || catalog.ranges().isEmpty()) {
                    throw new CommandException("the verification has failed:\n"
                            + (verification.faults().isEmpty() ? "no complete base is in bases/" : String.join("\n", verification.faults())));
                }
                out.printf(Locale.ROOT, "All %,d objects are intact. %s%n", objects, hash.map(file -> "The state recovered at " + Recovery.text(file.point())
                        + " has the hash that the member recorded.").orElse("No hash was compared, because no member has recorded one."));
            } finally {
                line.end();
            }
            return 0;
        }
    }
}
