package io.tenon.shell.command;

import com.google.protobuf.ByteString;
import io.tenon.api.Slot;
import io.tenon.api.contract.Contracts;
import io.tenon.api.history.KeyRecovery;
import io.tenon.api.history.PurgeRequest;
import io.tenon.api.history.PurgeResult;
import io.tenon.api.history.PurgeResult.Remainder;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.commands.KeyPattern;
import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;
import io.tenon.shell.text.Table;
import io.tenon.shell.text.Table.Column;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code tenon:purge}: removes past values from the recycle bins and the records of deletions, and names the places in which they remain. */
@Component(service = Command.class, immediate = true)
@Command.Name(function = "purge")
public final class PurgeCommand extends Command {
    private static final String PREFIX = "--prefix";
    private static final String DELETION = "--deletion";
    private static final Help HELP = new Help("removes past values from the recycle bins of all members", List.of(
            "purge KEY               what would be removed: the saved values of this key, and its name in the records; changes nothing",
            "purge PREFIX --prefix   the same for all keys that begin with this",
            "purge --deletion N      the same for one line of 'deleted'",
            "purge ... --yes         does it; this cannot be undone",
            "Delete or overwrite the keys and compact first: the store itself is not changed.",
            "With --yes it fails while a member, a backup or a snapshot may still have the values, and names each."), "purge /any/key");

    private final KeyRecovery recovery;

    @Activate
    public PurgeCommand(@Reference(target = Slot.TARGET) Contracts contracts) {
        super(HELP, PREFIX, DELETION + " N", RestoreRun.YES);
        recovery = contracts.slot(KeyRecovery.class);
    }

    @Override
    protected String run(CommandArguments arguments) throws InterruptedException {
        Mode mode = arguments.flag(RestoreRun.YES) ? Mode.WRITE : Mode.DRY_RUN;
        PurgeResult result = recovery.purge(new PurgeRequest(target(arguments), mode), arguments::progress);
        String answer = arguments.answer(report(result, mode));
        if (mode == Mode.WRITE && !result.remaining().isEmpty()) {
            throw new FailedCheck(answer); // a script must not take the values for removed
        }
        return answer;
    }

    private static PurgeRequest.Target target(CommandArguments arguments) {
        boolean isPrefix = arguments.flag(PREFIX);
        OptionalLong number = arguments.number(DELETION);
        Optional<ByteString> key = arguments.next().map(KeyPattern::key);
        arguments.end();
        if (number.isPresent() == key.isPresent() || isPrefix && key.isEmpty()) {
            throw arguments.complaint("needs one of KEY, PREFIX " + PREFIX + " and " + DELETION + " N");
        }
        if (isPrefix && key.get().toStringUtf8().matches("/.+/\\*/[^/]+/")) {
            throw arguments.complaint("purges a namespace by the number that 'deleted' shows: " + DELETION + " N");
        }
        return number.isPresent() ? new PurgeRequest.Group(number.getAsLong())
                : isPrefix ? new PurgeRequest.Prefix(key.get()) : new PurgeRequest.Key(key.get());
    }

    static Report report(PurgeResult result, Mode mode) {
        Table remaining = new Table(Stream.of("member", "source", "reason", "remedy").map(Column::forPrograms).toArray(Column[]::new));
        result.remaining().forEach(one -> remaining.row(Cell.of(one.member()), Cell.of(one.source()), Cell.of(one.reason()), Cell.of(one.remedy())));
        Report report = new Report().forPrograms("mode", Cell.of(mode)).fact("values", Cell.count(result.values()))
                .fact("size", "bytes", Cell.bytes(result.bytes())).fact("records", Cell.count(result.records()))
                .fact("not compacted", Cell.count(result.notCompacted()))
                .forPrograms("compactRevision", result.notCompacted() == 0 ? Cell.none() : Cell.number(result.compactRevision()))
                .forPrograms("remaining", remaining);
        // All members have the same history, and often the same backup.
        result.remaining().stream().collect(Collectors.groupingBy(one -> one.reason() + "; " + one.remedy(), LinkedHashMap::new,
                        Collectors.mapping(Remainder::member, Collectors.joining(", "))))
                .forEach((sentence, members) -> report.remark("INCOMPLETE: member " + members + ": " + sentence));
        if (mode == Mode.DRY_RUN) {
            return report.remark("nothing was changed yet; run the same command with " + RestoreRun.YES);
        }
        return report.remark(result.remaining().isEmpty() ? "no member can restore these values any longer; existing keys keep their present values"
                : "the values are not gone yet; remove these causes, and repeat this command");
    }
}
