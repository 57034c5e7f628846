package io.tenon.shell.command;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.felix.service.command.CommandSession;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;

/** The registered commands, for {@code help} and for completion. Thread-safe. */
public final class CommandRegistry {
    static final String SCOPE = "tenon:";
    /** Gogo's variable with the names of all commands, each with its scope. */
    private static final String COMMANDS = ".commands";

    private final Supplier<List<Command>> commands;

    /** @param commands returns the commands that are registered now */
    public CommandRegistry(Supplier<List<Command>> commands) {
        this.commands = commands;
    }

    /** The commands in the service registry. They are looked up on each call: {@code help} is one of them and cannot wait for all. */
    public static CommandRegistry of(BundleContext bundles) {
        return new CommandRegistry(() -> {
            try {
                return bundles.getServiceReferences(Command.class, null).stream()
                        .map(reference -> Optional.ofNullable(bundles.getService(reference))).flatMap(Optional::stream).toList();
            } catch (InvalidSyntaxException bug) {
                throw new IllegalStateException(bug);
            }
        });
    }

    Stream<Command> all() {
        return commands.get().stream();
    }

    /** Finds a command by its name, with or without the scope. */
    Optional<Command> command(String name) {
        String plain = name.startsWith(SCOPE) ? name.substring(SCOPE.length()) : name;
        return all().filter(command -> command.name().equals(plain)).findFirst();
    }

    /**
     * Completes a command line.
     *
     * @param line up to the cursor
     * @return complete words that may replace the last one, which may be empty; in alphabetical order
     */
    public List<String> completions(String line, CommandSession session) {
        // Behind a pipe or a semicolon another command begins.
        String command = line.substring(Math.max(line.lastIndexOf('|'), line.lastIndexOf(';')) + 1).stripLeading();
        List<String> words = new ArrayList<>(Arrays.asList(command.split("\\s+", -1)));
        String begun = words.removeLast();
        Stream<String> candidates = words.isEmpty() ? names(session) : candidates(words.removeFirst(), words, begun).filter(word -> !words.contains(word));
        return candidates.filter(word -> word.startsWith(begun)).sorted().distinct().toList();
    }

    private Stream<String> candidates(String command, List<String> words, String begun) {
        long operands = CommandArguments.countOperands(words);
        String plain = command.replaceFirst("^(felix|tenon):", "");
        boolean takesJar = plain.equals("install") || (plain.equals("update") && operands == 1) || (command.equals("felix:start") && begun.contains("/"));
        if (takesJar && !begun.startsWith("-")) {
            return JarArgument.complete(begun).stream();
        }
        if (command(command).isPresent()) {
            return command(command).stream().flatMap(known -> known.completions(words, begun).stream());
        }
        // Felix's commands take the same names of bundles as Tenon's.
        return switch (plain) {
            case "start" -> candidatesOf("start", List.of());
            case "lb", "list", "headers", "which", "stop", "update", "uninstall", "refresh", "resolve", "bundlelevel" -> candidatesOf("stop", List.of());
            case "inspect" -> operands == 0 ? Stream.of("capability", "requirement")
                    : operands == 1 ? Stream.of("service", "osgi.wiring.package") : candidatesOf("stop", List.of());
            default -> Stream.empty();
        };
    }

    private Stream<String> candidatesOf(String command, List<String> words) {
        return command(command).stream().flatMap(known -> known.candidates(words).stream());
    }

    /** The names of all commands, each with its scope and without it. */
    static Stream<String> names(CommandSession session) {
        return session.get(COMMANDS) instanceof Collection<?> all
                ? all.stream().map(String::valueOf).flatMap(name -> Stream.of(name, name.substring(name.indexOf(':') + 1))) : Stream.empty();
    }
}
