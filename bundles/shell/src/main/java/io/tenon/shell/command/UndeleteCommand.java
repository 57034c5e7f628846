package io.tenon.shell.command;

import io.tenon.api.Slot;
import io.tenon.api.contract.Contracts;
import io.tenon.api.history.KeyRecovery;
import io.tenon.api.history.RestoreRequest;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code tenon:undelete}: restores deleted keys. */
@Component(service = Command.class, immediate = true)
@Command.Name(function = "undelete")
public final class UndeleteCommand extends Command {
    static final int LISTED = 20;
    private static final Help HELP = new Help("restores deleted keys", RestoreRun.usage(
            "undelete          the same as 'deleted'",
            "undelete N        what would be restored; changes nothing",
            "undelete N --yes  restores the keys; those that were written since are not changed"), "undelete");

    private final KeyRecovery recovery;

    @Activate
    public UndeleteCommand(@Reference(target = Slot.TARGET) Contracts contracts) {
        super(HELP, RestoreRun.options());
        recovery = contracts.slot(KeyRecovery.class);
    }

    @Override
    protected String run(CommandArguments arguments) throws InterruptedException {
        RestoreRun restore = new RestoreRun(arguments);
        Optional<String> number = arguments.next();
        String all = (number.orElse("") + " " + String.join(" ", arguments.rest())).strip();
        if (!all.matches("\\d*") && Stream.of(all.split(" ", -1)).allMatch(UndoCommand::isRange)) {
            throw arguments.complaint("takes one line; 'undo " + all + "' restores several by one plan");
        }
        if (number.isEmpty()) {
            return DeletedCommand.answer(arguments, recovery, new DeletedCommand.Query("", LISTED, DeletedCommand.View.DELETIONS));
        }
        return restore.run(recovery, new RestoreRequest.Lines(List.of(number(arguments, all))), Optional.empty(), "undelete " + number.get());
    }

    private static long number(CommandArguments arguments, String word) {
        try {
            return Long.parseLong(word);
        } catch (NumberFormatException noNumber) {
            throw arguments.complaint("takes a number of the list that 'deleted' shows, not " + word);
        }
    }
}
