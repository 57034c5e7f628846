package io.tenon.sdk;

import io.tenon.sdk.check.CheckJarCommand;
import java.nio.file.AccessDeniedException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** {@code tenon bundle}. It ends with 2 for a wrong command line, and with 1 for a failure that the command does not handle. */
@Command(name = "tenon bundle", synopsisSubcommandLabel = "COMMAND", subcommands = {NewProjectCommand.class, CheckJarCommand.class},
        description = "Commands for authors of bundles; see docs/extending.md. To manage the bundles of a node, use \"bundles\" in tenon shell.")
public final class BundleTool {
    private static final int WIDTH = 100;

    @SuppressWarnings("UnusedVariable") // picocli reads it.
    @Option(names = {"-h", "--help"}, usageHelp = true, scope = ScopeType.INHERIT, description = "Show this help.")
    private boolean showsHelp;

    /** @param arguments as on the command line */
    public static void main(String[] arguments) {
        System.exit(new CommandLine(new BundleTool()).setUsageHelpWidth(WIDTH).setExpandAtFiles(false).setExecutionExceptionHandler((failure, line, _) -> {
            line.getErr().println("Error: " + failure.getMessage() + (failure instanceof AccessDeniedException ? ": permission denied" : ""));
            return 1;
        }).execute(arguments));
    }
}
