package io.tenon.offline.recover;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.encryption.EncryptableFile;
import io.tenon.commands.Times;
import io.tenon.offline.choices.ChoiceOptions;
import io.tenon.offline.choices.KeptChoicesCommand;
import io.tenon.offline.choices.RestoredChoices;
import io.tenon.offline.choices.SourceChoices;
import io.tenon.offline.command.OutputFormat;
import io.tenon.offline.recover.Decision.Chosen;
import io.tenon.offline.recover.Destination.Plan;
import io.tenon.offline.store.GivenKeys;
import io.tenon.offline.store.KeyOptions;
import io.tenon.offline.store.MemberKeys;
import io.tenon.spi.command.BackupReader.Limit;
import io.tenon.spi.command.CommandCall;
import io.tenon.spi.command.CommandException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Reads the sources ({@link Survey}), chooses a state ({@link Histories}, {@link Decision}), and makes a cluster of it ({@link Destination}). See ADR 65. */
@Command(name = "recover", sortOptions = false, footer = "%nThe procedures are in docs/recovery.md.",
        description = "Makes a lost cluster again from the newest state among its backups, snapshots and data directories. Without --data-dir, --data-dirs or "
                + "--output, it only shows what each source has. No source is changed.")
public final class RecoverCommand implements Callable<Integer> {
    @Spec
    private CommandSpec command;

    @Parameters(paramLabel = "SOURCE", arity = "0..*", description = "The URL or directory of a continuous backup, a snapshot, a folder of snapshots, or the "
            + "data directory of a stopped member of Tenon or etcd, even a damaged one.")
    private List<String> given = List.of();

    @Mixin
    private Destination destination;

    @Mixin(name = ChoiceOptions.MIXIN)
    private ChoiceOptions choiceOptions;

    @Mixin
    private KeyOptions.ForNewMember keyOptions;

    @Option(names = "--dry-run", description = "Only look, even with --data-dir, --data-dirs or --output.")
    private boolean onlyLooks;

    @Option(names = "--at", paramLabel = "TIME", description = "Take the newest state up to this time: " + Times.EXAMPLES
            + ". Without an offset it is local time.")
    private Optional<String> time = Optional.empty();

    @Option(names = "--revision", paramLabel = "N", description = "Take the newest state up to this revision.")
    private Optional<Long> revision = Optional.empty();

    @Option(names = "--key-file", paramLabel = "FILE", description = "The key of an encrypted backup, and of encrypted snapshots.")
    private Optional<Path> keyFile = Optional.empty();

    @Option(names = "--timeline", paramLabel = "NAME", description = "Read only this timeline of the backup, and take the newest state of its history.")
    private Optional<String> timeline = Optional.empty();

    @Option(names = "--from", paramLabel = "NAME", description = "Take the state of this timeline, snapshot or directory, as the output names it.")
    private Optional<String> from = Optional.empty();

    @Option(names = "--skip-unreadable", description = "Go on although a source that may be newer cannot be read.")
    private boolean skipsUnreadable;

    @Option(names = "--bump-revision", paramLabel = "N", defaultValue = "1000000000", description = "Raise the revision by this much beyond the highest one of "
            + "any source, and mark it as compacted; 0 keeps the revision and the history (default: ${DEFAULT-VALUE}).")
    private long bump;

    @Option(names = "--source-wal-dir", paramLabel = "SOURCE=DIR", description = "The --wal-dir of a data directory among the sources; may be repeated.")
    private Map<Path, Path> logs = new LinkedHashMap<>();

    @Option(names = "--temp-dir", paramLabel = "DIR", description = "For a copy of each timeline and data directory (default: beside the result).")
    private Optional<Path> temp = Optional.empty();

    /** For a node with {@code --tenon-found-from}. Its end of the pipe is closed however the node ends, so the command never outlives it. */
    @Option(names = "--end-with-input", hidden = true)
    private boolean endsWithInput;

    @Mixin
    private LaterTimelines laterTimelines;

    private Optional<CommandCall> bundles = Optional.empty();

    /** Lets the command read continuous backups, for which it needs a bundle. */
    public void useBundles(CommandCall call) {
        bundles = Optional.of(call);
    }

    @Override
    public Integer call() throws IOException {
        if (endsWithInput) {
            Thread.ofPlatform().daemon().name("tenon-input").start(RecoverCommand::haltAtEndOfInput);
        }
        Report report = new Report(command.commandLine().getOut(), OutputFormat.chosen(command));
        try {
            Optional<Path> kept = destination.keptDirectory();
            if (kept.isPresent()) {
                report.kept(kept.get());
            } else {
                recover(report);
            }
            return 0;
        } catch (IOException | RuntimeException failure) {
            report.failed(Workspace.reason(failure));
            throw failure;
        } finally {
            report.finish();
        }
    }

    /** The node's next start deletes the unfinished files. */
    private static void haltAtEndOfInput() {
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        } finally {
            Runtime.getRuntime().halt(1);
        }
    }

    private void recover(Report report) throws IOException {
        if (given.isEmpty() || given.contains("")) {
            throw CommandException.badArguments("recover needs at least one SOURCE, and none may be empty (see tenon util recover --help)");
        }
        Survey survey = new Survey(given, new Survey.Request(limit(), keyFile, timeline, logs), bundles);
        destination.check(survey);
        if (temp.isPresent()) {
            Destination.requireOutside(temp.get(), survey);
        }
        // The choices in an encrypted backup may ask for encrypted members, and are known only after its state was written.
        GivenKeys keys = keyFile.isPresent() ? keyOptions.read().withSealedTemporaryFiles() : keyOptions.read();
        boolean writes = destination.isGiven() && !onlyLooks;
        try (Destination target = destination) {
            Path beside = writes ? target.claim() : Path.of(System.getProperty("java.io.tmpdir"));
            try (Workspace workspace = new Workspace(temp.orElse(beside), keys, command.commandLine().getErr())) {
                List<Source> sources = survey.read(workspace);
                Chosen chosen = choose(sources, workspace, report);
                laterTimelines.requireNone(chosen.source(), bundles);
                long raised = RaisedState.revisionAfter(chosen.source(), sources, bump);
                report.chosen(chosen, raised);
                Plan plan = target.plan(chosen.source().usable().contents().members());
                report.plan(plan);
                RestoredChoices choices = selectChoices(origins(survey, chosen), plan, sources);
                report.choices(choices);
                if (writes) {
                    Map<String, MemberKeys> memberKeys = keysOf(plan, chosen.source(), choices, keys);
                    memberKeys.values().forEach(workspace::protectFor);
                    Optional<String> clusterId = target.write(plan, raise(chosen, raised, workspace), new Destination.Choices(choices,
                            choiceOptions.fingerprint(), memberKeys), workspace);
                    workspace.progress().end();
                    report.keys(memberKeys, choices);
                    if (!keys.isEmpty() || keyFile.isPresent()) {
                        report.plainResults(plan, memberKeys);
                    }
                    report.written(plan, clusterId, choices);
                    survey.memberFolders().forEach(member -> KeptChoicesCommand.warnIfLeftBehind(member, command.commandLine().getErr()));
                } else {
                    report.onlyLooked();
                }
            }
        } catch (BadFlagException unfit) {
            throw CommandException.badArguments("the members of the new cluster are unusable: " + unfit.getMessage());
        }
    }

    private static Map<String, MemberKeys> keysOf(Plan plan, Source source, RestoredChoices choices, GivenKeys given) throws IOException {
        Map<String, MemberKeys> keys = new LinkedHashMap<>();
        for (String name : plan.directories().keySet()) {
            keys.put(name, given.forNewMember(choices.keySourceOf(name)));
            if (source.kind() == Source.Kind.SNAPSHOT && EncryptableFile.keyIdOf(Path.of(source.name())).isPresent()) {
                given.requireProtection(keys.get(name));
            }
        }
        return keys;
    }

    /**
     * An idle cluster may have had rollouts, so another source with the same revision may have later choices than the source of the data. One with a lower
     * revision may be from before a restore, which keeps the ids and counts the rollouts from 1 again.
     */
    private List<SourceChoices> origins(Survey survey, Chosen chosen) {
        List<SourceChoices> origins = new ArrayList<>();
        long leastRevision = 0;
        for (Source source : Stream.concat(Stream.of(chosen.source()),
                chosen.history().stream().filter(other -> from.isEmpty() && other.hasIdsOf(chosen.source()))).toList()) {
            SourceChoices origin = source.revision() < leastRevision ? survey.choicesOf(source).onlyJars() : survey.choicesOf(source);
            leastRevision = origin.choices().isPresent() ? source.revision() : leastRevision;
            origins.add(origin);
        }
        return origins;
    }

    private RestoredChoices selectChoices(List<SourceChoices> origins, Plan plan, List<Source> sources) throws IOException {
        List<String> peerUrls = plan.members().values().stream().flatMap(List::stream).toList();
        if (onlyLooks || plan.directories().isEmpty()) {
            return choiceOptions.select(origins, peerUrls);
        }
        return choiceOptions.selectForMembers(origins, peerUrls, sources.stream().filter(source -> source.reach().clusterId().isPresent()
                && source.kind() == Source.Kind.BACKUP).collect(Collectors.toMap(Source::name, source -> source.reach().revision(), Math::max)));
    }

    private Chosen choose(List<Source> sources, Workspace workspace, Report report) throws IOException {
        workspace.progress().begin("comparing the sources");
        List<List<Source>> histories = Histories.of(sources, Overlap::of);
        workspace.progress().end();
        report.sources(sources, histories);
        return switch (Decision.of(sources, histories, new Decision.Wishes(from, timeline, skipsUnreadable))) {
            case Chosen chosen -> chosen;
            case Decision.Ambiguous(int historyCount, List<Source> candidates) -> throw new CommandException("the sources are of " + historyCount
                    + " clusters, or from before and after a restore, so their revisions cannot be compared. Add the option for the one that you want:"
                    + candidates.stream().map(source -> "\n  " + Decision.offer(source) + "   keys: " + keyCount(source)).collect(Collectors.joining()));
            case Decision.Refused(String reason) -> throw new CommandException(reason);
        };
    }

    /** A damaged source must not hide the other options. */
    private static String keyCount(Source source) {
        try {
            return String.valueOf(Contents.countKeys(source.usable().file()));
        } catch (IOException damaged) {
            return "unreadable";
        }
    }

    /** The next best state is only offered: the other members may not meet this failure, and have to take the same one. */
    private static RaisedState raise(Chosen chosen, long raised, Workspace workspace) throws CommandException {
        try {
            return RaisedState.write(chosen.source(), raised, workspace);
        } catch (IOException failure) {
            throw new CommandException(chosen.source().name() + " cannot be copied: " + workspace.withOwnNames(Workspace.reason(failure))
                    + chosen.history().stream().findFirst().map(next -> ". The next best state is " + Decision.offer(next)).orElse(""));
        }
    }

    private Limit limit() throws CommandException {
        if (time.isPresent() && revision.isPresent()) {
            throw CommandException.badArguments("give --at or --revision, not both");
        }
        if (revision.filter(number -> number < 1).isPresent()) {
            throw CommandException.badArguments("--revision must be 1 or more");
        }
        if (time.isEmpty()) {
            return new Limit(Optional.empty(), revision.map(OptionalLong::of).orElse(OptionalLong.empty()));
        }
        ZonedDateTime now = ZonedDateTime.now(ZoneId.systemDefault());
        Instant at = Times.parse(time.get(), now)
                .orElseThrow(() -> CommandException.badArguments("--at does not know the time " + time.get() + Times.advice(time.get())));
        // A wrong time zone would otherwise recover the accident, too.
        if (at.isAfter(now.toInstant())) {
            throw CommandException.badArguments("--at " + Report.time(at) + " is in the future; it is now " + Report.time(now.toInstant()));
        }
        return new Limit(Optional.of(at), OptionalLong.empty());
    }
}
