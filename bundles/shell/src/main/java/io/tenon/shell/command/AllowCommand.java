package io.tenon.shell.command;

import io.tenon.api.Slot;
import io.tenon.api.contract.Contracts;
import io.tenon.api.kv.DeleteLimit;
import io.tenon.api.text.Durations;
import io.tenon.shell.text.AmountFormat;
import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code tenon:allow}: the limit on deletes, and its suspension. */
@Component(service = Command.class, immediate = true)
@Command.Name(function = "allow")
public final class AllowCommand extends Command {
    private static final String DELETES = "deletes";
    private static final String NO_LONGER = "off";
    private static final String MOST_KEYS = "keys in one request";
    private static final Cell ANY_NUMBER = Cell.none().reads("any number");
    private static final String NO_LIMIT = "This member has no limit on deletes: start it with --tenon-delete-limit or --tenon-protect,\n"
            + "or put the bundle delete-limit into the folder deploy.";
    private static final Help HELP = new Help("the limit on deletes; suspends it for a while", List.of(
            "allow                 how many keys a request may delete at this member, and which prefixes are protected",
            "allow deletes TIME    suspends both for this time, such as 30s, 5m or 1h30m; at most 24h",
            "allow deletes off     ends a suspension at once"), "allow");

    private final Contracts contracts;
    private final DeleteLimit limit;

    @Activate
    public AllowCommand(@Reference(target = Slot.TARGET) Contracts contracts) {
        super(HELP);
        this.contracts = contracts;
        limit = contracts.slot(DeleteLimit.class);
    }

    @Override
    public List<String> candidates(List<String> before) {
        return switch (before.size()) {
            case 0 -> List.of(DELETES, JSON);
            case 1 -> before.getFirst().equals(DELETES) ? List.of("5m", NO_LONGER) : List.of();
            default -> List.of(JSON);
        };
    }

    @Override
    protected String run(CommandArguments arguments) {
        Optional<String> what = arguments.next();
        Optional<Duration> time = Optional.empty();
        if (what.isPresent()) {
            if (!what.get().equals(DELETES)) {
                throw arguments.complaint("does not know " + what.get());
            }
            time = Optional.of(time(arguments, String.join(" ", arguments.rest())));
        }
        arguments.end();
        if (contracts.awaitProvider(DeleteLimit.class)) {
            time.ifPresent(limit::allow);
            return arguments.answer(report(limit.state()));
        }
        if (time.isPresent()) {
            throw new IllegalStateException(NO_LIMIT);
        }
        return arguments.answer(new Report().fact(MOST_KEYS, "mostKeys", ANY_NUMBER).remark(NO_LIMIT));
    }

    private static Duration time(CommandArguments arguments, String word) {
        if (word.equals(NO_LONGER)) {
            return Duration.ZERO;
        }
        Duration duration = Durations.parse(word).filter(time -> !time.isNegative())
                .orElseThrow(() -> arguments.complaint("deletes for how long? Such as 5m" + Durations.advice(word)));
        if (duration.compareTo(DeleteLimit.LONGEST) > 0) {
            throw arguments.complaint("deletes can be allowed for at most " + DeleteLimit.LONGEST.toHours() + "h");
        }
        return duration;
    }

    private static Report report(DeleteLimit.State state) {
        Cell most = state.mostKeys().isPresent() ? Cell.count(state.mostKeys().getAsLong()) : ANY_NUMBER;
        long seconds = state.allowedFor().toSeconds();
        return new Report().fact(MOST_KEYS, "mostKeys", most)
                .fact("protected prefixes", "protected", Cell.list(state.prefixes()))
                .fact("in force", "allowedSeconds", Cell.number(seconds).reads(
                        state.allowedFor().isZero() ? "yes" : "no, suspended for another " + AmountFormat.seconds(state.allowedFor())))
                .fact("refused requests", "refused", Cell.count(state.refused()));
    }
}
