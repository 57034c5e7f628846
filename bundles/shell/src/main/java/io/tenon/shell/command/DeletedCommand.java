package io.tenon.shell.command;

import com.google.protobuf.ByteString;
import io.tenon.api.Slot;
import io.tenon.api.history.DeletedGroup;
import io.tenon.api.history.KeyPattern;
import io.tenon.api.history.KeyRecovery;
import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;
import io.tenon.shell.text.Table;
import io.tenon.shell.text.Table.Column;
import io.tenon.shell.text.TimeFormat;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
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
    private static final int USUAL_LIMIT = 20;
    /** So many of the newest actions are listed, however small they are. */
    private static final int NEWEST_ACTIONS = 10;
    private static final Help HELP = new Help("keys that were deleted, and can come back", List.of(
            "deleted            " + USUAL_LIMIT + " deletions, newest first: the latest actions, and those with most keys; 'undelete N' restores one",
            "deleted PREFIX     those whose keys may begin with this; a folder may be *",
            "deleted WORD       those with this number, namespace or word in WHAT",
            "deleted --all      all of them",
            "Keys that ended with their lease are not listed."), "deleted");

    private final KeyRecovery recovery;

    @Activate
    public DeletedCommand(@Reference(target = Slot.TARGET) KeyRecovery recovery) {
        super(HELP, ALL);
        this.recovery = recovery;
    }

    @Override
    protected String run(CommandArguments arguments) {
        boolean all = arguments.flag(ALL);
        String filter = Stream.generate(arguments::next).takeWhile(Optional::isPresent).flatMap(Optional::stream).collect(Collectors.joining(" "));
        arguments.end();
        return arguments.answer(report(recovery, filter, all ? Integer.MAX_VALUE : USUAL_LIMIT));
    }

    static Report report(KeyRecovery recovery, String filter, int most) {
        List<DeletedGroup> found = recovery.deleted().stream().filter(group -> matches(group, filter)).toList();
        Set<Long> shown = Stream.concat(found.stream().filter(group -> !group.title().isEmpty()).limit(NEWEST_ACTIONS),
                        found.stream().sorted(Comparator.comparingLong(DeletedGroup::keys).reversed()))
                .map(DeletedGroup::number).distinct().limit(most).collect(Collectors.toSet());
        Instant now = Instant.now();
        Table table = new Table(new Column("n", "number"), new Column("when", "time"), new Column("ago", "agoSeconds"), Column.of("what"), Column.of("keys"),
                Column.of("prefix"), Column.forPrograms("namespace"), Column.of("by"), Column.forPrograms("request"), Column.of("values"),
                Column.forPrograms("first"), Column.forPrograms("last"), Column.forPrograms("recorded"));
        found.stream().filter(group -> shown.contains(group.number())).forEach(group -> table.row(Cell.number(group.number()),
                when(group, now), hasTime(group) ? TimeFormat.ago(group.time(), now) : Cell.none(), what(group), Cell.count(group.keys()), prefix(group),
                group.namespace().isEmpty() ? Cell.none() : namespace(group), name(group.user()), Cell.of(group.request()), Cell.of(group.values()),
                Cell.key(group.first()), Cell.key(group.last()), TimeFormat.when(group.time(), now)));
        Report report = new Report().table("deleted", table, "no deletion is recorded on this member");
        if (found.size() > shown.size()) {
            report.remark("the latest actions and those with most keys, " + shown.size() + " of " + found.size() + "; deleted --all shows the others, too");
        }
        return table.isEmpty() ? report : report.remark("restore with:  undelete N");
    }

    private static boolean matches(DeletedGroup group, String filter) {
        KeyPattern pattern = KeyPattern.parse(filter);
        ByteString start = pattern.parts().getFirst();
        boolean hasKeys = pattern.parts().size() == 1 ? group.prefix().startsWith(start) || start.startsWith(group.prefix())
                : pattern.matches(group.first()) || pattern.matches(group.last());
        return hasKeys || filter.equals(prefix(group).text()) || filter.equals(Long.toString(group.number())) || filter.equals(group.namespace())
                || group.title().toLowerCase(Locale.ROOT).contains(filter.toLowerCase(Locale.ROOT));
    }

    /** A deletion that was found or applied late may be much older than its record. */
    private static boolean hasTime(DeletedGroup group) {
        return group.request() != DeletedGroup.Request.UNKNOWN;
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
        return group.namespace().isEmpty() ? prefix : prefix.reads(RestoreCommand.namespacePattern(namespace(group).text()));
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
