package io.tenon.shell.command;

import io.tenon.api.Slot;
import io.tenon.api.contract.Contracts;
import io.tenon.api.history.DeletedGroup;
import io.tenon.api.history.KeyRecovery;
import io.tenon.api.history.RestoreRequest;
import io.tenon.api.history.RestoreRequest.Revisions;
import io.tenon.commands.KeyPattern;
import io.tenon.commands.Times;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code tenon:undo}: undoes the deletions and changes of a span of time, or several recorded deletions, by one plan. */
@Component(service = Command.class, immediate = true)
@Command.Name(function = "undo")
public final class UndoCommand extends Command {
    static final String REVISIONS = "--revisions";
    private static final String SINCE = "--since";
    private static final String UNTIL = "--until";
    private static final String NAMESPACE = "--namespace";
    private static final String KIND = "--kind";
    private static final String RELEASE = "--release";
    private static final String PREFIX = "--prefix";
    private static final String BY = "--by";
    private static final Pattern RANGE = Pattern.compile("(\\d{1,18})(?:-(\\d{1,18}))?");
    private static final Help HELP = new Help("undoes the deletions and changes of an accident", RestoreRun.undoUsage(
            "undo                              the same as 'deleted'",
            "undo --since TIME [--until TIME]  what would be undone of that span; later changes and new keys stay",
            "undo --revisions FIRST-LAST       the same by revisions, as the preview prints it; LAST may be 'now'",
            "undo 4 5 7-20                     the same for lines of 'deleted'",
            "undo ... --yes                    does it, and fails if a key from before the span is not as it was; users and roles are not restored",
            "    TIME             " + Times.EXAMPLES + "; in the node's time zone",
            "  --delete-created   also deletes the keys that were created in the span, except objects of Kubernetes that could take data with them",
            "  --by CLIENT        takes only the changes of this client in a span, by the audit log; 'deleted' and 'history' name clients",
            "  --namespace NAME, --kind KIND, --release [NAMESPACE/]NAME, --prefix PREFIX",
            "                     takes only these objects or keys; each may be repeated. A cluster's --etcd-prefix and a slash take that cluster"), "undo");

    private final KeyRecovery recovery;

    @Activate
    public UndoCommand(@Reference(target = Slot.TARGET) Contracts contracts) {
        super(HELP, RestoreRun.undoOptions(SINCE + " TIME...", UNTIL + " TIME...", REVISIONS + " FIRST-LAST", NAMESPACE + " NAME", KIND + " KIND",
                RELEASE + " NAME", PREFIX + " PREFIX", BY + " CLIENT", RestoreRun.DELETE_CREATED));
        recovery = contracts.slot(KeyRecovery.class);
    }

    @Override
    protected String run(CommandArguments arguments) throws InterruptedException {
        RestoreRun run = new RestoreRun(arguments);
        var filter = new RestoreRequest.Filter(run.repeatedOptions(NAMESPACE), run.repeatedOptions(KIND), run.repeatedOptions(RELEASE),
                run.repeatedOptions(PREFIX).stream().map(KeyPattern::key).toList(), run.takeClient(BY));
        ZonedDateTime now = ZonedDateTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.SECONDS);
        Optional<Instant> since = time(arguments, SINCE, now);
        Optional<Instant> until = time(arguments, UNTIL, now);
        Optional<String> revisions = arguments.option(REVISIONS);
        String lines = String.join(" ", arguments.rest());
        if (filter.client().isPresent() && since.isEmpty() && revisions.isEmpty()) {
            throw arguments.complaint(BY + " needs " + SINCE + " TIME or " + REVISIONS + " FIRST-LAST");
        }
        if (since.isEmpty() && until.isEmpty() && revisions.isEmpty() && lines.isEmpty() && filter.equals(RestoreRequest.Filter.ALL) && !run.writes()) {
            return DeletedCommand.answer(arguments, recovery, new DeletedCommand.Query("", UndeleteCommand.LISTED, DeletedCommand.View.DELETIONS));
        }
        if ((since.isPresent() ? 1 : 0) + (revisions.isPresent() ? 1 : 0) + (lines.isEmpty() ? 0 : 1) != 1 || until.isPresent() && since.isEmpty()) {
            throw arguments.complaint("needs one of " + SINCE + " TIME [" + UNTIL + " TIME], " + REVISIONS + " FIRST-LAST and numbers that 'deleted' shows");
        }
        RestoreRequest.Target target = since.isPresent() ? new RestoreRequest.Span(since.get(), until)
                : revisions.isPresent() ? revisions(arguments, revisions.get()) : lines(arguments, lines);
        return run.undo(recovery, target, filter, "undo " + lines);
    }

    private static Optional<Instant> time(CommandArguments arguments, String option, ZonedDateTime now) {
        return arguments.phraseOption(option, phrase -> Times.parse(phrase, now).isPresent(), 0).map(word -> RestoreCommand.time(arguments, word, now));
    }

    /** Whether a word is a number or a range of numbers. */
    static boolean isRange(String word) {
        return RANGE.matcher(word).matches();
    }

    private static Revisions revisions(CommandArguments arguments, String word) {
        return word.matches("\\d{1,18}-now") ? new Revisions(Long.parseLong(word.replace("-now", "")), Long.MAX_VALUE) : range(arguments, word);
    }

    private static Revisions range(CommandArguments arguments, String word) {
        return Optional.of(RANGE.matcher(word)).filter(Matcher::matches)
                .map(found -> new Revisions(Long.parseLong(found.group(1)), Long.parseLong(found.group(found.group(2) == null ? 1 : 2))))
                .filter(range -> range.first() <= range.last())
                .orElseThrow(() -> arguments.complaint("takes a number or an ascending range such as 7-20, not " + word));
    }

    /** A range has the lines that {@code deleted} shows for it: those that are recorded, without routine cleanup. */
    private RestoreRequest.Lines lines(CommandArguments arguments, String words) throws InterruptedException {
        List<DeletedGroup> recorded = List.of();
        if (words.contains("-")) {
            // The undo itself warns or refuses if this member is behind.
            recovery.awaitDeletions();
            recorded = recovery.deleted();
        }
        Set<Long> numbers = new TreeSet<>();
        for (String word : words.split(" ", -1)) {
            Revisions range = range(arguments, word);
            List<Long> chosen = !word.contains("-") ? List.of(range.first()) : recorded.stream().filter(line -> !line.isRoutine()).map(DeletedGroup::number)
                    .filter(number -> number >= range.first() && number <= range.last()).toList();
            if (chosen.isEmpty()) {
                throw arguments.complaint("'deleted' has no line in the range " + word);
            }
            numbers.addAll(chosen);
        }
        return new RestoreRequest.Lines(List.copyOf(numbers));
    }
}
