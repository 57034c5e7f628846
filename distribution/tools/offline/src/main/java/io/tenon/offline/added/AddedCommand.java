package io.tenon.offline.added;

import io.tenon.spi.command.CommandArgument;
import io.tenon.spi.command.CommandException;
import io.tenon.spi.command.OfflineCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** A command of a jar, with its declarations, which are read and checked once. */
final class AddedCommand {
    /** Names end up in the scripts of the completion, so they have no other characters. */
    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]*( [a-z][a-z0-9-]*)?");
    private static final Pattern OPTION = Pattern.compile("-[a-zA-Z]|--[a-z0-9][a-z0-9-]*");

    private final Path jar;
    private final OfflineCommand command;
    private final List<String> name;
    private final String summary;
    private final boolean readsOwnArguments;
    private final List<CommandArgument> arguments;

    /** Makes the call of one run. */
    interface Calls {
        AddedCall with(Map<CommandArgument, Optional<String>> values, List<String> words);
    }

    /** @throws IllegalArgumentException a name is malformed; the code of the jar may throw anything else */
    AddedCommand(Path jar, OfflineCommand command) {
        this.jar = jar;
        this.command = command;
        name = List.of(checked(NAME, command.name(), "one or two words of lower-case letters, digits and hyphens").split(" "));
        summary = command.summary().strip().replaceAll("\\s+", " ");
        readsOwnArguments = command.readsOwnArguments();
        arguments = List.copyOf(command.arguments());
        arguments.forEach(argument -> argument.names().forEach(option -> checked(OPTION, option, "an option such as -o or --output")));
    }

    private static String checked(Pattern form, String name, String expected) {
        if (!form.matcher(name).matches()) {
            throw new IllegalArgumentException("the name \"" + name + "\" is not " + expected);
        }
        return name;
    }

    Path jar() {
        return jar;
    }

    /** One or two words. */
    List<String> name() {
        return name;
    }

    List<String> optionNames() {
        return arguments.stream().flatMap(argument -> argument.names().stream()).toList();
    }

    /** The words behind the name, if the command line begins with it and the command reads them itself. */
    Optional<List<String>> ownWords(List<String> line) {
        boolean isNamed = readsOwnArguments && line.size() >= name.size() && line.subList(0, name.size()).equals(name);
        return isNamed ? Optional.of(line.subList(name.size(), line.size())) : Optional.empty();
    }

    /** The command as picocli parses, explains and runs it. */
    CommandSpec spec(Calls calls) {
        Map<CommandArgument, ArgSpec> specs = new LinkedHashMap<>();
        CommandSpec spec = CommandSpec.wrapWithoutInspection((Callable<Integer>) () -> {
            if (readsOwnArguments) {
                throw CommandException.badArguments("the options of " + String.join(" ", name) + " have to follow its name");
            }
            Map<CommandArgument, Optional<String>> values = new LinkedHashMap<>();
            specs.forEach((argument, parsed) -> values.put(argument, parsed.originalStringValues().stream().findFirst()));
            return run(calls.with(values, List.of()));
        }).name(name.getLast());
        spec.usageMessage().description(literal(summary)).sortOptions(false);
        if (readsOwnArguments) {
            spec.usageMessage().customSynopsis("tenon util " + String.join(" ", name) + " ARGUMENTS").footer("With --help, the command lists its arguments.");
        }
        for (CommandArgument argument : arguments) {
            specs.put(argument, specOf(argument, spec.positionalParameters().size()));
            spec.add(specs.get(argument));
        }
        return spec;
    }

    private static ArgSpec specOf(CommandArgument argument, int position) {
        String help = literal(argument.help());
        if (argument.names().isEmpty()) {
            return PositionalParamSpec.builder().index(Integer.toString(position)).arity(argument.isRequired() ? "1" : "0..1").required(argument.isRequired())
                    .type(String.class).paramLabel(argument.label()).description(help).build();
        }
        OptionSpec.Builder option = OptionSpec.builder(argument.names().toArray(String[]::new)).required(argument.isRequired()).description(help);
        // EtcdutlSyntax drops an empty value of an Optional.
        return (argument.label().isEmpty() ? option.type(boolean.class) : option.type(Optional.class).auxiliaryTypes(String.class).paramLabel(argument.label()))
                .build();
    }

    /** Picocli reads a description as a format string with variables. */
    private static String literal(String text) {
        return text.replace("%", "%%").replace("${", "$${");
    }

    int run(AddedCall call) throws IOException {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        // Libraries inside the jar look for their own services there.
        thread.setContextClassLoader(command.getClass().getClassLoader());
        try (call) {
            return command.run(call);
        } catch (LinkageError unfit) {
            throw new CommandException(String.join(" ", name) + " of " + jar + " cannot run in this installation: " + JarServices.reason(unfit));
        } finally {
            thread.setContextClassLoader(before);
        }
    }
}
