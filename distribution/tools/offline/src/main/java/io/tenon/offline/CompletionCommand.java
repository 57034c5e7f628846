package io.tenon.offline;

import io.tenon.offline.command.CommandGroup;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.stream.Collectors;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Spec;

@Command(name = "completion", description = "Prints a script that completes commands and options in a shell.")
final class CompletionCommand extends CommandGroup {
    private static final String PROGRAM = "tenon";

    @Spec
    private CommandSpec command;

    @Command(name = "bash", description = "For bash: source <(tenon util completion bash)")
    void bash() {
        out().println(AutoComplete.bash(PROGRAM, program()));
    }

    @Command(name = "zsh", description = "For zsh: source <(tenon util completion zsh)")
    void zsh() {
        // The script turns on zsh's support for completions of bash.
        out().println(AutoComplete.bash(PROGRAM, program()));
    }

    @Command(name = "fish", description = "For fish: tenon util completion fish | source")
    void fish() {
        out().println("complete -c " + PROGRAM + " -n __fish_use_subcommand -a util -d 'Works on snapshots and stopped members'");
        describe(command.root(), "__fish_seen_subcommand_from util");
    }

    /** One line for each command and option, under the condition that the words before it are there. */
    private void describe(CommandSpec spec, String condition) {
        String below = spec.subcommands().isEmpty() ? "" : "; and not __fish_seen_subcommand_from " + String.join(" ", spec.subcommands().keySet());
        for (CommandLine each : spec.subcommands().values()) {
            CommandSpec next = each.getCommandSpec();
            out().println(line(condition + below) + " -f -a " + next.name() + " -d " + quoted(String.join(" ", next.usageMessage().description())));
            describe(next, condition + "; and __fish_seen_subcommand_from " + next.name());
        }
        for (OptionSpec option : spec.options()) {
            String names = Arrays.stream(option.names()).map(name -> name.startsWith("--") ? "-l " + name.substring(2) : "-s " + name.substring(1))
                    .collect(Collectors.joining(" "));
            out().println(line(condition + below) + " " + names + (option.arity().max() > 0 ? " -r" : "") + " -d "
                    + quoted(String.join(" ", option.description())));
        }
    }

    private static String line(String condition) {
        return "complete -c " + PROGRAM + " -n " + quoted(condition);
    }

    private static String quoted(String text) {
        return "'" + text.replace("%%", "%").replace("\\", "\\\\").replace("'", "\\'") + "'";
    }

    /** {@code util} is the first word behind the program's name. */
    private CommandLine program() {
        CommandLine program = new CommandLine(CommandSpec.create().name(PROGRAM));
        return program.addSubcommand("util", command.root().commandLine());
    }

    private PrintWriter out() {
        return command.commandLine().getOut();
    }
}
