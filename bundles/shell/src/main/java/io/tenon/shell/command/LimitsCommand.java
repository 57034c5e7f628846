package io.tenon.shell.command;

import io.tenon.api.Slot;
import io.tenon.api.call.ClientLimits;
import io.tenon.api.contract.Contracts;
import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;
import io.tenon.shell.text.Table;
import io.tenon.shell.text.Table.Column;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongFunction;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code tenon:limits}: the rate limits and quotas of this member, and how much of them is used. */
@Component(service = Command.class, immediate = true)
@Command.Name(function = "limits")
public final class LimitsCommand extends Command {
    private static final Cell UNLIMITED = Cell.none().reads("unlimited");
    private static final Cell COUNTING = Cell.none().reads("counting");
    private static final Help HELP = new Help("rate limits of clients, and quotas of prefixes with their usage", List.of(
            "limits                the limits of this member, and the calls that they have delayed or refused;",
            "                      config set changes tenon-rate-limits, tenon-quotas and tenon-limits-mode"), "limits");

    private final Contracts contracts;
    private final ClientLimits limits;

    @Activate
    public LimitsCommand(@Reference(target = Slot.TARGET) Contracts contracts) {
        super(HELP);
        this.contracts = contracts;
        limits = contracts.slot(ClientLimits.class);
    }

    @Override
    protected String run(CommandArguments arguments) {
        arguments.end();
        if (!contracts.awaitProvider(ClientLimits.class)) {
            return arguments.answer(report(Cell.none(), List.of(), List.of())
                    .remark("The bundle fairness does not run. 'start fairness' starts it if it is stopped; otherwise name it in the node's profile."));
        }
        ClientLimits.Mode mode = limits.mode();
        Report report = report(Cell.of(mode), limits.rates(), limits.quotas());
        return arguments.answer(switch (mode) {
            case ENFORCE -> report;
            case REPORT -> report.remark("Calls beyond a limit are counted, and pass. To enforce the limits: config set tenon-limits-mode enforce");
        });
    }

    private static Report report(Cell mode, List<ClientLimits.Rate> rates, List<ClientLimits.Quota> quotas) {
        Table clients = new Table(Column.of("client"), new Column("calls/s", "callsPerSecond"), new Column("bytes/s", "bytesPerSecond"),
                Column.of("delayed"), Column.of("refused"), Column.of("waiting"));
        for (ClientLimits.Rate rate : rates) {
            clients.row(Cell.of(rate.client()), cell(rate.callsPerSecond(), Cell::count, UNLIMITED), cell(rate.bytesPerSecond(), Cell::bytes, UNLIMITED),
                    Cell.count(rate.delayed()), Cell.count(rate.refused()), Cell.count(rate.waiting()));
        }
        Table prefixes = Table.of("prefix", "keys", "max keys", "bytes", "max bytes", "exceeded");
        for (ClientLimits.Quota quota : quotas) {
            prefixes.row(Cell.of(quota.prefix()), cell(quota.keys(), Cell::count, COUNTING), cell(quota.maxKeys(), Cell::count, UNLIMITED),
                    cell(quota.bytes(), Cell::bytes, COUNTING), cell(quota.maxBytes(), Cell::bytes, UNLIMITED), Cell.count(quota.exceeded()));
        }
        return new Report().fact("mode", mode).table("rates", clients, "no rate limits").table("quotas", prefixes, "no quotas");
    }

    private static Cell cell(OptionalLong amount, LongFunction<Cell> format, Cell otherwise) {
        return amount.isPresent() ? format.apply(amount.getAsLong()) : otherwise;
    }
}
