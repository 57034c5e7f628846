package io.tenon.shell.command;

import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;
import io.tenon.shell.text.Table;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

/** {@code tenon:help}: all commands, with an example of each. */
@Component(service = Command.class, immediate = true)
@Command.Name(function = "help")
public final class HelpCommand extends Command {
    private static final Help HELP = new Help("all commands, with an example of each", List.of(
            "help            all commands of Tenon",
            "help COMMAND    every form of one command; felix:help COMMAND describes one of Gogo's"), "help storage");

    private final CommandRegistry commandRegistry;

    @Activate
    public HelpCommand(BundleContext bundles) {
        super(HELP);
        commandRegistry = CommandRegistry.of(bundles);
    }

    @Override
    public List<String> candidates(List<String> before) {
        return commandRegistry.all().map(Command::name).sorted().toList();
    }

    @Override
    protected String run(CommandArguments arguments) {
        Optional<String> name = arguments.next();
        arguments.end();
        if (name.isEmpty()) {
            return arguments.answer(overview());
        }
        Optional<Command> command = commandRegistry.command(name.get());
        if (command.isPresent()) {
            return arguments.answer(whole(command.get()));
        }
        // felix:help is not called from here: a command within a command has streams of its own, whose output is lost.
        throw arguments.complaint("Tenon has no command " + name.get() + "; felix:help " + name.get() + " shows whether Gogo has one");
    }

    private Report overview() {
        Table table = Table.of("command", "what it does", "example");
        commandRegistry.all().sorted(Comparator.comparing(Command::name)).forEach(
                command -> table.row(Cell.of(command.name()), Cell.of(command.help().summary()), Cell.of(command.help().example())));
        return new Report().table("commands", table, "").remark(
                "help COMMAND shows every form of a command. All take --json. Their full names begin with " + CommandRegistry.SCOPE
                        + ".\nCommands of Felix and Gogo (lb, headers, install, grep, head, each, ...): felix:help");
    }

    private static Report whole(Command command) {
        Help help = command.help();
        return new Report().fact(CommandRegistry.SCOPE + command.name(), "command", Cell.of(command.name()).reads(help.summary()))
                .fact("usage", Cell.list(help.usage()).reads(String.join("\n", help.usage())))
                .fact("example", Cell.of(help.example()));
    }
}
