package io.tenon.shell.command;

import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import io.tenon.api.Slot;
import io.tenon.api.contract.Contracts;
import io.tenon.api.history.DeletedGroup;
import io.tenon.api.history.DeletedGroup.Burst;
import io.tenon.api.history.DeletedGroup.Undone;
import io.tenon.api.history.DeletionAuthors;
import io.tenon.api.history.DeletionAuthors.Clients;
import io.tenon.api.history.KeyRecovery;
import io.tenon.commands.KeyPattern;
import io.tenon.commands.KeyText;
import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;
import io.tenon.shell.text.Table;
import io.tenon.shell.text.Table.Column;
import io.tenon.shell.text.TimeFormat;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code tenon:deleted}: what was deleted, and can come back. */
@Component(service = Command.class, immediate = true)
@Command.Name(function = "deleted")
public final class DeletedCommand extends Command {
    private static final String ALL = "--all";
    private static final String SEVERAL = "several";
    private static final int USUAL_LIMIT = 20;
    /** So many of the newest actions are listed, however small they are. */
    private static final int NEWEST_ACTIONS = 10;
    private static final Pattern RANGE = Pattern.compile("([0-9]{1,18})-([0-9]{1,18})");
    private static final Help HELP = new Help("keys that were deleted, and can come back", List.of(
            "deleted            " + USUAL_LIMIT + " lines, newest first: the latest actions, and those with most keys; 'undo N' restores one",
            "deleted 4-157      opens a burst: the deletions with these numbers",
            "deleted PREFIX     those whose keys may begin with this; a folder may be *",
            "deleted WORD       those with this number, namespace or word in WHAT, or in their first or last key",
            "deleted --all      all of them, each on a line, and Kubernetes' routine cleanup",
            "Keys that ended with their lease are not listed."), "deleted");

    private final KeyRecovery recovery;

    @Activate
    public DeletedCommand(@Reference(target = Slot.TARGET) Contracts contracts) {
        super(HELP, ALL);
        recovery = contracts.slot(KeyRecovery.class);
    }

    @Override
    protected String run(CommandArguments arguments) throws InterruptedException {
        boolean all = arguments.flag(ALL);
        String filter = String.join(" ", arguments.rest());
        View view = all ? View.ALL : filter.isEmpty() && !arguments.wantsJson() ? View.BURSTS : View.DELETIONS;
        return answer(arguments, recovery, new Query(filter, all || RANGE.matcher(filter).matches() ? Integer.MAX_VALUE : USUAL_LIMIT, view));
    }

    /** The arguments of {@link #report}. */
    record Query(String filter, int maxLines, View view) {
    }

    /** Lists the deletions, and fails if the records may lack one after their beginning. */
    static String answer(CommandArguments arguments, KeyRecovery recovery, Query query) throws InterruptedException {
        Optional<String> lag = recovery.awaitDeletions();
        Report list = report(recovery, query.filter, query.maxLines, query.view);
        List<KeyRecovery.Gap> gaps = recovery.gaps();
        Optional<Long> beginning = gaps.stream().filter(KeyRecovery.Gap::isBeforeRecords).map(gap -> gap.last() + 1).findFirst();
        list.forPrograms("firstRevision", beginning.map(Cell::number).orElse(Cell.none()));
        beginning.ifPresent(revision -> list.remark("the records of this member begin at revision " + revision + "; an older member may list earlier deletions"));
        Stream<String> unseen = gaps.stream().filter(gap -> !gap.isBeforeRecords()).map(gap -> "this member has not seen the deletions in the revisions "
                + gap.first() + "-" + gap.last() + ", which were compacted while it was away or did not record; ask another member, or read the backup with "
                + "'undo --revisions " + gap.first() + "-" + gap.last() + "'");
        List<String> unknown = Stream.concat(lag.stream(), unseen).toList();
        list.forPrograms("unknown", Cell.list(unknown));
        unknown.forEach(sentence -> list.remark("INCOMPLETE: " + sentence));
        if (!unknown.isEmpty()) {
            throw new FailedCheck(arguments.answer(list));
        }
        return arguments.answer(list);
    }

    /** What gets a line. */
    enum View {
        /** A burst, or a deletion outside of one, but no routine cleanup. */
        BURSTS,
        /** Each deletion but routine cleanup. */
        DELETIONS,
        ALL
    }

    /** One deletion, or those of a burst; newest first. */
    private record Line(List<DeletedGroup> groups) {

        DeletedGroup oldest() {
            return groups.getLast();
        }

        long keys() {
            return groups.stream().mapToLong(DeletedGroup::keys).sum();
        }

        List<String> titles() {
            return groups.reversed().stream().map(DeletedGroup::title).filter(title -> !title.isEmpty()).toList();
        }

        /** Empty if the deletions differ in this. */
        <T> Optional<T> common(Function<DeletedGroup, T> field) {
            return Optional.of(field.apply(oldest())).filter(first -> groups.stream().map(field).allMatch(first::equals));
        }
    }

    static Report report(KeyRecovery recovery, String filter, int most, View view) throws InterruptedException {
        List<DeletedGroup> matching = recovery.deleted().stream().filter(group -> matches(group, filter)).toList();
        List<DeletedGroup> listed = matching.stream().filter(group -> view == View.ALL || !group.isRoutine() || hasNumber(group, filter)).toList();
        List<Line> found = listed.stream().collect(Collectors.groupingBy(group -> group.burst().filter(_ -> view == View.BURSTS).map(Burst::firstNumber)
                .orElse(group.number()), LinkedHashMap::new, Collectors.toList())).values().stream().map(Line::new).toList();
        Set<Long> shown = Stream.concat(found.stream().filter(line -> !line.titles().isEmpty()).limit(NEWEST_ACTIONS),
                        found.stream().sorted(Comparator.comparingLong(Line::keys).reversed()))
                .map(line -> line.oldest().number()).distinct().limit(most).collect(Collectors.toSet());
        List<Line> lines = found.stream().filter(line -> shown.contains(line.oldest().number())).toList();
        int hidden = matching.size() - listed.size();
        DeletionAuthors authors = recovery.deletedBy(lines.stream().flatMap(line -> line.groups.stream()).map(DeletedGroup::number).toList());
        Report report = new Report().table("deleted", table(lines, authors),
                hidden == 0 ? "no deletion is recorded on this member" : "only routine cleanup is recorded");
        addAuthorGaps(report, authors.gaps());
        if (found.size() > shown.size()) {
            report.remark("the latest actions and those with most keys, " + shown.size() + " of " + found.size() + "; deleted --all shows the others, too");
        }
        if (hidden > 0) {
            report.remark("routine cleanup is hidden (" + hidden + (hidden == 1 ? " line" : " lines") + "); deleted --all shows it");
        }
        lines.stream().filter(line -> line.groups.size() > 1).findFirst()
                .ifPresent(line -> report.remark("open a burst with:  deleted " + line.oldest().burst().orElseThrow().range()));
        return lines.isEmpty() ? report : report.remark("restore with:  undo N");
    }

    static void addAuthorGaps(Report report, List<String> gaps) {
        report.forPrograms("authorGaps", Cell.list(gaps));
        gaps.forEach(gap -> report.remark("some authors are not known: " + gap));
    }

    /** The Raft log has the user of each deletion. The audit logs also name clients without a user, and each of several. */
    static Cell by(List<DeletedGroup> groups, DeletionAuthors authors) {
        List<Clients> known = groups.stream().flatMap(group -> Stream.ofNullable(authors.byNumber().get(group.number()))).toList();
        String user = new Line(groups).common(DeletedGroup::user).orElse(SEVERAL);
        boolean isComplete = known.size() == groups.size() && known.stream().allMatch(Clients::isComplete);
        if (known.isEmpty() || !isComplete && !user.isEmpty()) {
            return name(user);
        }
        List<String> names = known.stream().flatMap(clients -> clients.names().stream()).distinct().sorted().toList();
        return name(names.size() >= DeletionAuthors.MAX_NAMES ? SEVERAL : String.join(", ", names) + (isComplete ? "" : " and unknown"));
    }

    private static Table table(List<Line> lines, DeletionAuthors authors) {
        Instant now = Instant.now();
        boolean hasUndone = lines.stream().anyMatch(line -> undone(line) != Undone.NO);
        Table table = new Table(new Column("n", "number"), new Column("when", "time"), new Column("ago", "agoSeconds"), Column.of("what"), Column.of("keys"),
                Column.of("prefix"), Column.forPrograms("namespace"), Column.of("by"), Column.forPrograms("request"), Column.of("values"),
                Column.forPrograms("first"), Column.forPrograms("last"), Column.forPrograms("recorded"), Column.forPrograms("routine"),
                Column.forPrograms("burst"), hasUndone ? Column.of("undone") : Column.forPrograms("undone"));
        for (Line line : lines) {
            DeletedGroup group = line.oldest();
            boolean isBurst = line.groups.size() > 1;
            Optional<String> range = group.burst().map(Burst::range);
            Cell number = Cell.number(group.number());
            table.row(isBurst ? number.reads(range.orElseThrow()) : number, when(group, now), ago(group, now),
                    isBurst ? Cell.of(line.groups.size() + " deletions" + line.titles().stream().findFirst().map(title -> ": " + title + ", ...").orElse(""))
                            : what(group),
                    Cell.count(line.keys()), prefix(line), group.namespace().isEmpty() ? Cell.none() : namespace(group),
                    by(line.groups, authors), Cell.of(group.request()),
                    line.common(DeletedGroup::values).map(Cell::of).orElseGet(() -> Cell.of(SEVERAL)), Cell.key(group.first()), Cell.key(group.last()),
                    TimeFormat.when(group.time(), now), new Cell("", new JsonPrimitive(group.isRoutine()), Cell.Side.LEFT), Cell.of(range),
                    Cell.of(undone(line)));
        }
        return table;
    }

    private static Undone undone(Line line) {
        return line.common(DeletedGroup::undone).orElse(Undone.PARTLY);
    }

    private static Cell prefix(Line line) {
        if (line.common(DeletedGroup::prefix).isPresent() && line.common(DeletedGroup::namespace).isPresent()) {
            return prefix(line.oldest());
        }
        ByteString common = line.oldest().prefix();
        for (DeletedGroup group : line.groups) {
            while (!common.isEmpty() && !(group.prefix().startsWith(common) && common.byteAt(common.size() - 1) == '/')) {
                common = common.substring(0, common.size() - 1);
            }
        }
        return Cell.typedKey(common);
    }

    private static boolean hasNumber(DeletedGroup group, String filter) {
        return filter.equals(Long.toString(group.number()));
    }

    private static boolean matches(DeletedGroup group, String filter) {
        Matcher range = RANGE.matcher(filter);
        if (range.matches()) {
            return Long.parseLong(range.group(1)) <= group.number() && group.number() <= Long.parseLong(range.group(2)) || filter.equals(group.namespace());
        }
        KeyPattern pattern = KeyPattern.parse(filter);
        ByteString start = pattern.parts().getFirst();
        boolean hasKeys = pattern.parts().size() == 1 ? group.prefix().startsWith(start) || start.startsWith(group.prefix())
                : pattern.matches(group.first()) || pattern.matches(group.last());
        boolean hasName = filter.matches("[^/]*[^/0-9][^/]*") && (KeyText.contains(group.first(), start) || KeyText.contains(group.last(), start));
        return hasKeys || hasName || filter.equals(prefix(group).text()) || hasNumber(group, filter) || filter.equals(group.namespace())
                || group.title().toLowerCase(Locale.ROOT).contains(filter.toLowerCase(Locale.ROOT));
    }

    /** A deletion that was found or applied late may be much older than its record. */
    private static boolean hasTime(DeletedGroup group) {
        return group.request() != DeletedGroup.Request.UNKNOWN;
    }

    /** A time is in the future if the clock has been set back since. */
    private static Cell ago(DeletedGroup group, Instant now) {
        return hasTime(group) && !group.time().isAfter(now) ? TimeFormat.ago(group.time(), now) : Cell.none();
    }

    private static Cell when(DeletedGroup group, Instant now) {
        Cell recorded = TimeFormat.when(group.time(), now);
        return hasTime(group) ? recorded : Cell.none().reads("before " + recorded.text());
    }

    private static Cell name(String name) {
        return name.isEmpty() ? Cell.none() : Cell.of(name);
    }

    private static Cell prefix(DeletedGroup group) {
        Cell prefix = Cell.typedKey(group.prefix());
        return group.namespace().isEmpty() ? prefix
                : prefix.reads(prefix.text().replaceFirst("/(namespaces|services)/(?='?$)", "/") + "*/" + namespace(group).text() + "/");
    }

    /** It is a part of keys, which may have any bytes. */
    private static Cell namespace(DeletedGroup group) {
        return Cell.typedKey(ByteString.copyFromUtf8(group.namespace()));
    }

    /** The action if it is known, and otherwise the request. Programs get only the action here. */
    private static Cell what(DeletedGroup group) {
        if (!group.title().isEmpty()) {
            return Cell.of(group.title());
        }
        if (group.isRoutine()) {
            return Cell.none().reads("routine cleanup");
        }
        String first = rest(group, group.first());
        String keys = ", " + first + " to " + rest(group, group.last());
        return Cell.none().reads(switch (group.request()) {
            case KEYS -> group.keys() == 1 ? "one key, " + first : "single keys";
            case RANGE -> "one range" + keys;
            case TRANSACTION -> "one transaction" + keys;
            case UNKNOWN -> "unknown";
        });
    }

    /** What follows the prefix. */
    private static String rest(DeletedGroup group, ByteString key) {
        return Cell.key(key.substring(Math.min(group.prefix().size(), key.size()))).text();
    }
}
