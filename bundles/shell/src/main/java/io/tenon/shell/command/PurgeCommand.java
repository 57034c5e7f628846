package io.tenon.shell.command;

import com.google.protobuf.ByteString;
import io.tenon.api.Slot;
import io.tenon.api.contract.Contracts;
import io.tenon.api.history.KeyRecovery;
import io.tenon.api.history.PurgeRequest;
import io.tenon.api.history.PurgeResult;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.api.swap.EngineSwaps;
import io.tenon.commands.KeyPattern;
import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code tenon:purge}: removes deleted keys from the recycle bin and from the records of deletions. */
@Component(service = Command.class, immediate = true)
@Command.Name(function = "purge")
public final class PurgeCommand extends Command {
    private static final String PREFIX = "--prefix";
    private static final String DELETION = "--deletion";
    private static final Help HELP = new Help("removes deleted keys from this member's recycle bin", List.of(
            "purge KEY               what would be removed: the saved values of this key, and its name in the records; changes nothing",
            "purge PREFIX --prefix   the same for all keys that begin with this",
            "purge --deletion N      the same for one line of 'deleted'",
            "purge ... --yes         does it; this cannot be undone",
            "Delete the keys and compact first: existing keys and the history since the last compaction are not changed.",
            "Each member has a bin of its own."), "purge /any/key");

    private final KeyRecovery recovery;
    private final EngineSwaps swaps;

    @Activate
    public PurgeCommand(@Reference(target = Slot.TARGET) Contracts contracts, @Reference(target = Slot.TARGET) EngineSwaps swaps) {
        super(HELP, PREFIX, DELETION + " N", RestoreRun.YES);
        recovery = contracts.slot(KeyRecovery.class);
        this.swaps = swaps;
    }

    @Override
    protected String run(CommandArguments arguments) throws InterruptedException {
        Mode mode = arguments.flag(RestoreRun.YES) ? Mode.WRITE : Mode.DRY_RUN;
        PurgeResult result = recovery.purge(new PurgeRequest(target(arguments), mode));
        String answer = arguments.answer(report(result, mode));
        if (mode == Mode.WRITE && (result.notCompacted() > 0 || swaps.previous().isPresent())) {
            throw new IllegalStateException(answer); // a script must not take the values for removed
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

    private Report report(PurgeResult result, Mode mode) {
        Report report = new Report().forPrograms("mode", Cell.of(mode)).fact("values", Cell.count(result.values()))
                .fact("size", "bytes", Cell.bytes(result.bytes())).fact("records", Cell.count(result.records()))
                .fact("not compacted", Cell.count(result.notCompacted()))
                .forPrograms("compactRevision", result.notCompacted() == 0 ? Cell.none() : Cell.number(result.compactRevision()));
        if (result.values() + result.records() == 0) {
            report.remark("the recycle bin and the records of this member have nothing to purge");
        } else {
            report.remark(mode == Mode.WRITE ? "purged on this member; each other member has a bin of its own"
                    : "nothing was changed yet; run the same command with " + RestoreRun.YES);
        }
        if (result.notCompacted() > 0) {
            report.remark("values that are not compacted stay, and the next compaction saves them in the bin; purge again after:  etcdctl compact --physical "
                    + result.compactRevision());
        }
        swaps.previous().ifPresent(store -> report.forPrograms("previousFolder", Cell.of(store.folder().toString()))
                .remark("the previous store in " + store.folder() + " and the log since the swap keep these values; purge again after 'storage accept'"));
        if (recovery.hasBackup()) {
            report.remark("the continuous backup keeps these values, and 'history' and 'undelete' read them there");
        }
        return report;
    }
}
