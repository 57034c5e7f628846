package io.tenon.shell.command;

import com.google.protobuf.ByteString;
import io.tenon.api.call.ClientCall;
import io.tenon.api.history.KeyRecovery;
import io.tenon.api.history.RestoreCounts;
import io.tenon.api.history.RestoreItem;
import io.tenon.api.history.RestoreItem.Outcome;
import io.tenon.api.history.RestoreListener;
import io.tenon.api.history.RestoreOptions;
import io.tenon.api.history.RestoreOptions.Handling;
import io.tenon.api.history.RestoreOptions.Leased;
import io.tenon.api.history.RestoreOrigin;
import io.tenon.api.history.RestoreRequest;
import io.tenon.api.history.RestoreRequest.Leaseless;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.api.history.RestoreResult;
import io.tenon.commands.KeyPattern;
import io.tenon.commands.KeySelection;
import io.tenon.commands.RestoreListing;
import io.tenon.shell.text.AmountFormat;
import io.tenon.shell.text.Cell;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What {@code undo}, {@code undelete} and {@code restore} have in common: their options and the progress. Used once, by one thread. */
final class RestoreRun implements RestoreListener {
    static final String YES = "--yes";
    static final String WITHOUT_LEASE = "--without-lease";
    static final String LIST = "--list";
    static final String PAGE = "--page";
    static final String INEXACT = "--inexact";
    static final String DELETE_CREATED = "--delete-created";
    private static final String FORCE_LEASED = "--force-leased";
    private static final String INTO = "--into";
    private static final String LIMIT = "--limit";
    private static final String SHOW = "--show";
    private static final String ONLY = "--only";
    private static final String EXCEPT = "--except";
    private static final String KEY = "--key";
    private static final String RAW = "--raw";
    private static final String WAIT = "--wait";
    private static final String NO_WAIT = "--no-wait";
    private static final String CONTINUES = "If it is interrupted, the same command continues.";
    private static final int PREVIEW_ITEMS = 20;
    private static final int PAGE_ITEMS = 1_000;
    private static final int MAX_DIFFS = 200;
    private static final long USUAL_WATCH_SECONDS = 30;
    private static final long MAX_WATCH_SECONDS = 3_600;

    private final CommandArguments arguments;
    private final Mode mode;
    private final Leaseless leaseless;
    private final Leased leased;
    private final Handling handling;
    private final RestoreRequest.Created created;
    private final Optional<KeySelection> selection;
    private final Duration watch;
    private final Optional<ByteString> into;
    private final OptionalLong inexactRevision;
    /** Whether the operator has asked for the list. Otherwise a dry run shows its beginning. */
    private final boolean isListed;
    private final long page;
    private final long offset;
    private final RestoreListing listing;
    private final RestoreFindings findings;
    /** The options that decide what is written, as they are typed again. */
    private final List<String> repeated = new ArrayList<>();
    private final long startNanos = System.nanoTime();
    private final Optional<String> singleKey;
    /** Set when the watch begins. */
    private Optional<Duration> took = Optional.empty();
    private Optional<RestoreOrigin> origin = Optional.empty();

    /** Takes its options from the arguments. */
    RestoreRun(CommandArguments arguments) {
        this.arguments = arguments;
        mode = arguments.flag(YES) ? Mode.WRITE : Mode.DRY_RUN;
        into = arguments.option(INTO).map(KeyPattern::key);
        into.ifPresent(prefix -> repeated.add(INTO + " " + (prefix.isEmpty() ? "\"\"" : KeyPattern.word(prefix))));
        inexactRevision = arguments.number(INEXACT);
        List<String> only = repeatedOptions(ONLY);
        List<String> except = repeatedOptions(EXCEPT);
        List<String> keys = repeatedOptions(KEY);
        selection = KeySelection.of(only, except, keys);
        singleKey = keys.size() == 1 && only.isEmpty() ? Optional.of(keys.getFirst()) : Optional.empty();
        leaseless = repeatedFlag(WITHOUT_LEASE) ? Leaseless.RESTORE_WITHOUT_LEASE : Leaseless.LEAVE_OUT;
        leased = repeatedFlag(FORCE_LEASED) ? Leased.FORCE : Leased.LEAVE;
        handling = repeatedFlag(RAW) ? Handling.RAW : Handling.INTERPRETED;
        created = repeatedFlag(DELETE_CREATED) ? RestoreRequest.Created.DELETE : RestoreRequest.Created.KEEP;
        long seconds = Math.min(arguments.duration(WAIT).map(Duration::toSeconds).orElse(USUAL_WATCH_SECONDS), MAX_WATCH_SECONDS);
        watch = Duration.ofSeconds(arguments.flag(NO_WAIT) ? 0 : seconds);
        OptionalLong limit = arguments.number(LIMIT);
        OptionalLong number = arguments.number(PAGE);
        List<Outcome> shown = arguments.options(SHOW).stream().map(this::outcome).toList();
        boolean listsAll = arguments.flag(LIST) || limit.isPresent() || number.isPresent();
        isListed = listsAll || !shown.isEmpty();
        if (limit.orElse(0) > RestoreListing.MAX_ITEMS || number.orElse(0) > Integer.MAX_VALUE) {
            throw arguments.complaint("a page has at most " + RestoreListing.MAX_ITEMS + " keys, and there are at most " + Integer.MAX_VALUE + " pages");
        }
        int size = (int) limit.orElse(isListed ? PAGE_ITEMS : PREVIEW_ITEMS);
        page = number.orElse(1);
        offset = (page - 1) * size;
        listing = new RestoreListing(item -> shown.isEmpty() ? listsAll || item.outcome() != Outcome.UNCHANGED && (!item.isRoutine() || arguments.wantsJson())
                : shown.contains(item.outcome()), offset, size);
        findings = new RestoreFindings(shown.contains(Outcome.OVERWRITE) ? MAX_DIFFS : PREVIEW_ITEMS);
    }

    /** The key, if the options choose exactly one. */
    Optional<String> singleKey() {
        return singleKey;
    }

    /** The options of both commands, and more. */
    static String[] options(String... more) {
        return Stream.concat(Stream.of(more), Stream.of(YES, WITHOUT_LEASE, FORCE_LEASED, LIST, PAGE + " N", LIMIT + " N", SHOW + " OUTCOME", ONLY + " WORD",
                EXCEPT + " WORD", KEY + " KEY", RAW, WAIT + " DURATION", NO_WAIT, INTO + " PREFIX", INEXACT + " N")).toArray(String[]::new);
    }

    /** The help of a command, with that of the common options. */
    static List<String> usage(String... own) {
        return Stream.concat(Stream.of(own), Stream.of(
                "  --list             lists every key with its outcome, " + PAGE_ITEMS + " on a page; --page N and --limit N choose another page or size",
                "  --show OUTCOME     lists only those: create, overwrite, unchanged, skip, conflict",
                "  --only WORD        restores only a prefix or a kind of Kubernetes, such as Secret; --except WORD leaves one out",
                "  --key KEY          restores only this key. These three options may be repeated",
                "  --into PREFIX      copies the keys: they begin with this prefix instead, and keys that exist there are not changed",
                "  --inexact N        allows the older snapshot of revision N, which the preview offers if no source has the exact state",
                "  --without-lease    also keys whose lease has ended, without it",
                "  --force-leased     also keys of living leases. This takes a lock from its holder, or gives it to a client that has released it",
                "  --wait DURATION    watches restored Kubernetes objects so long, not " + USUAL_WATCH_SECONDS + " s; --no-wait does not watch",
                "  --raw              writes the last values of Kubernetes objects unchanged and unchecked",
                "With --yes, it fails unless all keys are known to be as asked.",
                CONTINUES)).toList();
    }

    /** As {@link #options}, without those that an undo lacks. */
    static String[] undoOptions(String... more) {
        return Stream.of(options(more)).filter(option -> !option.startsWith(INTO)).toArray(String[]::new);
    }

    /** As {@link #usage}, without the options that an undo lacks. */
    static List<String> undoUsage(String... own) {
        return usage(own).stream().filter(line -> !line.startsWith("  " + INTO))
                .map(line -> line.equals(CONTINUES) ? "If it is interrupted, the command that the preview prints continues; a relative TIME moves." : line)
                .toList();
    }

    /** Takes the values of an option that the command of the preview has to repeat. */
    List<String> repeatedOptions(String name) {
        List<String> values = arguments.options(name);
        values.forEach(value -> repeated.add(name + " " + (value.isEmpty() ? "\"\"" : KeyPattern.quoted(value))));
        return values;
    }

    /** Takes the option that limits an undo to one client. Its name is typed like a key, so that it may have any characters. */
    Optional<String> takeClient(String option) {
        List<String> names = repeatedOptions(option);
        if (names.size() > 1) {
            throw arguments.complaint(option + " takes one client");
        }
        return names.stream().findFirst().map(name -> KeyPattern.key(name).toStringUtf8());
    }

    private boolean repeatedFlag(String name) {
        return arguments.flag(name) && repeated.add(name);
    }

    private Outcome outcome(String word) {
        return Arrays.stream(Outcome.values()).filter(outcome -> Cell.of(outcome).text().equals(word)).findFirst()
                .orElseThrow(() -> arguments.complaint(SHOW + " takes create, overwrite, unchanged, skip or conflict, not " + word));
    }

    boolean writes() {
        return mode == Mode.WRITE;
    }

    /** @param command what the operator typed, without these options */
    String run(KeyRecovery recovery, RestoreRequest.Target target, Optional<String> namespace, String command) throws InterruptedException {
        if (into.isPresent() && namespace.isPresent()) {
            throw arguments.complaint(INTO + " needs a prefix, not a namespace");
        }
        return answer(restore(recovery, target, RestoreRequest.Filter.ALL, namespace), command);
    }

    /** @param command what the operator typed, without the options; a span is repeated by its revisions */
    String undo(KeyRecovery recovery, RestoreRequest.Target target, RestoreRequest.Filter filter, String command) throws InterruptedException {
        RestoreResult result = restore(recovery, target, filter, Optional.empty());
        return answer(result, result.revisions().map(span -> "undo " + UndoCommand.REVISIONS + " " + span.first() + "-" + span.last()).orElse(command));
    }

    private RestoreResult restore(KeyRecovery recovery, RestoreRequest.Target target, RestoreRequest.Filter filter, Optional<String> namespace)
            throws InterruptedException {
        RestoreOptions options = new RestoreOptions(namespace, selection.map(RestoreOptions.Selection.class::cast), handling, watch, into, inexactRevision,
                leased);
        if (selection.isPresent() && mode == Mode.WRITE) {
            // A mistyped word must be found before anything is written.
            recovery.restore(new RestoreRequest(target, filter, Mode.DRY_RUN, leaseless, created), options,
                    soFar -> arguments.progress(AmountFormat.count(soFar.total()) + " keys read"));
            refuseUnmatched();
        }
        return recovery.restore(new RestoreRequest(target, filter, mode, leaseless, created), options, this);
    }

    /** Decides the exit code of all three commands. A preview succeeds whatever it shows. */
    private String answer(RestoreResult result, String command) {
        refuseUnmatched();
        var times = new RestoreAnswer.Times(took.orElseGet(this::elapsed), took.map(_ -> watch));
        RestoreAnswer answer = new RestoreAnswer(new RestoreAnswer.Kind(mode, leaseless), result, listing, times, origin, findings);
        String text = arguments.wantsJson() ? answer.json() : answer.text(isListed ? Optional.of(new RestoreAnswer.Page(page, offset)) : Optional.empty(),
                Stream.concat(Stream.of(command), repeated.stream()).collect(Collectors.joining(" ")));
        if (mode == Mode.WRITE && !result.isComplete()) {
            throw new Command.FailedCheck(text);
        }
        return text;
    }

    private void refuseUnmatched() {
        List<String> words = selection.map(KeySelection::unmatched).orElse(List.of());
        if (!words.isEmpty()) {
            throw arguments.complaint("no key of this restore matches " + String.join(" or ", words) + "; " + LIST + " alone shows their kinds and names");
        }
    }

    private Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    @Override
    public Optional<ClientCall> command() {
        return arguments.call();
    }

    @Override
    public void onProgress(RestoreCounts soFar) {
        arguments.progress(AmountFormat.count(soFar.total()) + " keys read, " + AmountFormat.count(soFar.restored())
                + (mode == Mode.WRITE ? " restored" : " to restore"));
    }

    @Override
    public void onReading(String progress) {
        arguments.progress(progress);
    }

    @Override
    public void onOrigin(RestoreOrigin found) {
        origin = Optional.of(found);
    }

    @Override
    public void onItem(RestoreItem item) {
        findings.count(item);
        if (writes() && item.outcome() == Outcome.CONFLICT && item.kind().equals("Namespace")) {
            // Its advice may save volumes, and cannot wait until the command ends.
            arguments.progress(KeyPattern.word(item.key()) + ": " + item.reason());
        }
        listing.add(item);
    }

    @Override
    public void onRisk(String sentence) {
        findings.addRisk(sentence);
    }

    @Override
    public void onOverwrite(RestoreItem item, Supplier<List<String>> diff) {
        findings.addDiff(item, diff);
    }

    @Override
    public void onDifference(RestoreItem item) {
        findings.countDifference(item);
        listing.add(item);
    }

    @Override
    public void onNote(String sentence) {
        listing.note(sentence);
    }

    @Override
    public void onWatch(RestoreCounts written, Duration time) {
        took = Optional.of(elapsed());
        listing.beginWatch();
        arguments.progress("all is written; watching for " + time.toSeconds() + " s whether an object is deleted or changed again");
    }
}
