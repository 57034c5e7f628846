package io.tenon.shell.command;

import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import io.tenon.api.Slot;
import io.tenon.api.call.Client;
import io.tenon.api.call.SlowCall;
import io.tenon.api.call.SlowCalls;
import io.tenon.api.contract.Contracts;
import io.tenon.api.proposal.SlowRequest;
import io.tenon.api.proposal.SlowRequests;
import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;
import io.tenon.shell.text.Table;
import io.tenon.shell.text.Table.Column;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code tenon:slow}: the slowest recent requests, and where their time went. */
@Component(service = Command.class, immediate = true)
@Command.Name(function = "slow")
public final class SlowCommand extends Command {
    private static final String FORGET = "--forget";
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss.SSS", Locale.ROOT).withZone(ZoneId.systemDefault());
    private static final Help HELP = new Help("the slowest requests, and where their time went", List.of(
            "slow             requests that this member logged, then calls of clients with their addresses; slowest first",
            "slow --forget    shows them and begins a new list",
            "ring: until consensus took it; commit: until a quorum had it on disk; apply: until it was applied;",
            "answer: until readers could see it and the answer was sent; queued: delayed by a limit or a fair queue"), "slow");

    private static final String NO_CALLS = "Reads and addresses are recorded only while the bundle top runs and --tenon-top is true.";
    private static final int MAX_CLIENT_COLUMNS = 24;

    private final SlowRequests slow;
    private final Contracts contracts;
    private final SlowCalls calls;

    @Activate
    public SlowCommand(@Reference(target = Slot.TARGET) SlowRequests slow, @Reference(target = Slot.TARGET) Contracts contracts) {
        super(HELP, FORGET);
        this.slow = slow;
        this.contracts = contracts;
        calls = contracts.slot(SlowCalls.class);
    }

    @Override
    protected String run(CommandArguments arguments) {
        boolean forget = arguments.flag(FORGET);
        arguments.end();
        Table table = new Table(Column.of("time"), Column.of("request"), Column.of("key"), Column.of("bytes"), new Column("total", "totalMillis"),
                new Column("ring", "ringMillis"), new Column("commit", "commitMillis"), new Column("apply", "applyMillis"),
                new Column("answer", "answerMillis"), Column.of("user"), Column.of("outcome"));
        slow.slowest().forEach(one -> row(table, one));
        boolean hasCalls = contracts.awaitProvider(SlowCalls.class);
        Report report = new Report().table("slow", table, "no request was logged in the last " + slow.window().toMinutes() + " minutes")
                .table("calls", callTable(hasCalls ? calls.slowest() : List.of()), hasCalls ? "no client has called in that time" : NO_CALLS)
                .forPrograms("callsRecorded", new Cell("", new JsonPrimitive(hasCalls), Cell.Side.LEFT));
        if (forget) {
            slow.forget();
            if (hasCalls) {
                calls.forget();
            }
        }
        return arguments.answer(report);
    }

    private static Table callTable(List<SlowCall> slowest) {
        Table table = new Table(Column.of("time"), Column.of("call"), Column.forPrograms("kind"), Column.of("key"), Column.forPrograms("requestBytes"),
                new Column("answer", "responseBytes"), new Column("total", "totalMillis"), new Column("queued", "queuedMillis"), Column.of("client"),
                Column.of("address"), Column.forPrograms("edge"), Column.of("error"));
        for (SlowCall one : slowest) {
            table.row(time(one.endedAt()), Cell.of(one.operation()), Cell.of(one.kind()), key(one.key()), Cell.count(one.requestBytes()),
                    Cell.bytes(one.responseBytes()), Cell.millis(one.total()), Cell.millis(one.queued()), name(one.client()),
                    Cell.of(one.client().address()), Cell.of(one.client().edge()),
                    one.refusal().map(text -> Cell.of(text).reads(text.replaceFirst("^etcdserver: ", "").replace('\n', ' '))).orElseGet(Cell::none));
        }
        return table;
    }

    private static Cell name(Client client) {
        String name = client.name();
        return client.isNamed() ? Cell.of(name).reads(name.length() <= MAX_CLIENT_COLUMNS ? name : name.substring(0, MAX_CLIENT_COLUMNS - 3) + "...")
                : Cell.none();
    }

    private static Cell time(Instant at) {
        return Cell.of(at.toString()).reads(TIME.format(at));
    }

    private static Cell key(ByteString key) {
        return key.isEmpty() ? Cell.none() : Cell.key(key);
    }

    private static void row(Table table, SlowRequest one) {
        table.row(time(one.answeredAt()), Cell.of(one.kind()), key(one.key()), Cell.count(one.bytes()), Cell.millis(one.parts().total()),
                Cell.millis(one.parts().ring()), Cell.millis(one.parts().commit()), Cell.millis(one.parts().apply()), Cell.millis(one.parts().answer()),
                one.user().isEmpty() ? Cell.none() : Cell.of(one.user()), Cell.of(one.outcome()));
    }
}
