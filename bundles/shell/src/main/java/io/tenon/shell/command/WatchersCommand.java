package io.tenon.shell.command;

import com.google.protobuf.ByteString;
import io.tenon.api.ReplyFuture;
import io.tenon.api.Slot;
import io.tenon.api.watch.WatcherList;
import io.tenon.api.watch.WatchersNow;
import io.tenon.shell.text.AmountFormat;
import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;
import io.tenon.shell.text.Table;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code tenon:watchers}: watchers, and how far behind each is. */
@Component(service = Command.class, immediate = true)
@Command.Name(function = "watchers")
public final class WatchersCommand extends Command {
    private static final String LIMIT = "--limit";
    private static final int USUAL_LIMIT = 50;
    private static final Help HELP = new Help("watchers, and how far behind each is", List.of(
            "watchers             how many there are; stream, id, keys, state and lag of the first " + USUAL_LIMIT,
            "watchers --limit N   the same of the first N",
            "state: synced, waiting (for a revision to come), catching up (reads the past), client slow (does not read its answers)",
            "behind: revisions that the watcher has not been sent yet"), "watchers --limit 10");
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final WatcherList watchers;

    @Activate
    public WatchersCommand(@Reference(target = Slot.TARGET) WatcherList watchers) {
        super(HELP, LIMIT + " N");
        this.watchers = watchers;
    }

    @Override
    protected String run(CommandArguments arguments) throws InterruptedException {
        int limit = Math.clamp(arguments.number(LIMIT).orElse(USUAL_LIMIT), 1, Integer.MAX_VALUE);
        arguments.end();
        WatchersNow now = ReplyFuture.of(reply -> watchers.watchers(limit, reply));
        Table table = Table.of("stream", "id", "key", "up to", "state", "next revision", "behind");
        now.first().forEach(one -> table.row(Cell.number(one.stream()), Cell.number(one.id()), Cell.key(one.key()), end(one),
                Cell.of(one.state()), Cell.number(one.nextRevision()),
                Cell.count(Math.max(0, now.revision() + 1 - one.nextRevision()))));
        Report report = new Report().fact("watchers", "total", Cell.count(now.watchers())).fact("streams", Cell.count(now.streams()))
                .fact("revision", Cell.number(now.revision())).table("watchers", table, "");
        boolean cut = now.watchers() > now.first().size();
        return arguments.answer(cut ? report.remark("the first " + now.first().size() + " of " + AmountFormat.count(now.watchers()) + "; --limit N shows more")
                : report);
    }

    private static Cell end(WatchersNow.One one) {
        if (one.rangeEnd().isEmpty()) {
            return Cell.none().reads("(one key)");
        }
        Cell end = Cell.key(one.rangeEnd());
        return one.rangeEnd().equals(ZERO) ? end.reads("(the last key)") : end;
    }
}
