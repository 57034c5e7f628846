package io.tenon.bench;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;

/** A command that runs one load and reports. */
abstract class LoadCommand implements Callable<Integer> {
    @Mixin
    LoadOptions options;
    private UnaryOperator<Load> around = UnaryOperator.identity();

    /** Name of the load in the report. */
    abstract String name();

    /** Runs the load to its end. */
    abstract LoadResult run(Connections connections) throws Exception;

    @Override
    public Integer call() throws Exception {
        LoadResult result = measure();
        if (options.json) {
            result.printJson(System.out, name());
        } else {
            result.print(System.out, name());
        }
        return result.requests() > 0 && result.histogram().getTotalCount() > 0 ? 0 : 1;
    }

    /** Parses a load as on the command line. */
    static LoadCommand parse(List<String> words) {
        CommandLine.ParseResult parsed = new CommandLine(new Bench()).parseArgs(words.toArray(String[]::new));
        return (LoadCommand) parsed.subcommand().commandSpec().userObject();
    }

    /** Connects, runs, disconnects. */
    LoadResult measure() throws Exception {
        options.check();
        try (Connections connections = new Connections(options)) {
            return run(connections);
        }
    }

    /** The same with a load that looks on. */
    LoadResult measure(UnaryOperator<Load> around) throws Exception {
        this.around = around;
        return measure();
    }

    /** Runs a load whose clients start a request when the last one is done. */
    final LoadResult repeat(Load load) throws Exception {
        return new LoadRun(options, around.apply(load)).go();
    }
}
