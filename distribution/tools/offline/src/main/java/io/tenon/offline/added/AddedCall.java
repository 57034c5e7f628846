package io.tenon.offline.added;

import io.tenon.offline.command.ProgressLine;
import io.tenon.spi.command.CommandArgument;
import io.tenon.spi.command.CommandCall;
import java.io.InputStream;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** One run of an added command. Closing it clears the progress line and flushes the streams. */
final class AddedCall implements CommandCall, AutoCloseable {
    /** Among the values, stands for the option of the root command. */
    static final CommandArgument WRITE_OUT = CommandArgument.option("--write-out", "FORMAT", "");

    private final Map<CommandArgument, Optional<String>> values;
    private final List<String> words;
    private final AddedCommands.Streams streams;
    private final Supplier<BundleJars> bundles;
    private Optional<ProgressLine> line = Optional.empty();

    AddedCall(Map<CommandArgument, Optional<String>> values, List<String> words, AddedCommands.Streams streams, Supplier<BundleJars> bundles) {
        this.values = Map.copyOf(values);
        this.words = List.copyOf(words);
        this.streams = streams;
        this.bundles = bundles;
    }

    @Override
    public Optional<String> value(CommandArgument argument) {
        if (!values.containsKey(argument)) {
            throw new IllegalArgumentException("the command has not declared the argument " + (argument.names().isEmpty() ? argument.label() : argument.names()));
        }
        return values.get(argument);
    }

    @Override
    public String outputFormat() {
        return values.getOrDefault(WRITE_OUT, Optional.empty()).orElseGet(CommandCall.super::outputFormat);
    }

    @Override
    public List<String> words() {
        return words;
    }

    @Override
    public InputStream in() {
        return streams.in();
    }

    @Override
    public PrintWriter out() {
        return streams.out();
    }

    @Override
    public PrintWriter err() {
        return streams.err();
    }

    @Override
    public void progress(String work) {
        if (work.isEmpty()) {
            line.ifPresent(ProgressLine::end);
        } else {
            line = line.or(() -> Optional.of(ProgressLine.onTerminal()));
            line.orElseThrow().begin(work);
        }
    }

    @Override
    public <T> List<T> providers(Class<T> contract) {
        return bundles.get().load(contract).stream().map(JarServices.Provided::instance).toList();
    }

    @Override
    public void close() {
        progress("");
        streams.out().flush();
        streams.err().flush();
    }
}
