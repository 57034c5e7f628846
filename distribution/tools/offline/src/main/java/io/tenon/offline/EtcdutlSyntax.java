package io.tenon.offline;

import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * Reads a command line by the rules of etcdutl, and rewrites it for picocli: first the command, then its options as {@code --name=value}, then its
 * parameters. The rules hold for every option that a command declares:
 *
 * <ul>
 * <li>An option may stand before, between or behind the words of the command.
 * <li>The word behind an option is its value, whatever it looks like. A boolean option takes a value only behind an equals sign.
 * <li>The last of several values counts, but each must be valid.
 * <li>An empty value turns an {@link Optional} option off, as when a script expands an unset variable.
 * <li>Booleans and integers have Go's notation.
 * </ul>
 */
final class EtcdutlSyntax {
    /** Replaces {@code --} for picocli, which would not take that word as the value of an option. No argument of a process contains this character. */
    private static final String END_OF_OPTIONS = "\0";
    private static final Set<String> TRUE = Set.of("1", "t", "T", "true", "True", "TRUE");
    private static final Set<String> FALSE = Set.of("0", "f", "F", "false", "False", "FALSE");
    private static final Pattern INTEGER = Pattern.compile("[+-]?(0x[_0-9a-f]*[0-9a-f]|0b[_01]*[01]|0o?[_0-7]*[0-7]|0|[1-9]([_0-9]*[0-9])?)");
    /** All other integers are unsigned in etcdutl. */
    private static final Set<String> SIGNED_OPTIONS = Set.of("--rev");
    /** Commands of etcdutl that have no parameters and run despite them, as in {@code backup --with-v3 true}. */
    private static final Set<String> COMMANDS_IGNORING_PARAMETERS = Set.of("backup", "defrag", "version");

    private final CommandLine command;
    private final Deque<String> remaining;
    private final List<OptionValue> options = new ArrayList<>();
    private final List<String> parameters = new ArrayList<>();

    private record OptionValue(OptionSpec option, String value) {
    }

    private EtcdutlSyntax(CommandLine command, List<String> words) {
        this.command = command;
        this.remaining = new ArrayDeque<>(words);
    }

    /** A parser of these rules for an object with picocli's annotations. */
    static CommandLine parserOf(Object root) {
        return new CommandLine(root) {
            @Override
            public ParseResult parseArgs(String... arguments) {
                return super.parseArgs(rewrite(this, List.of(arguments)).toArray(String[]::new));
            }
        };
    }

    /** Makes picocli read what {@link #parserOf} has rewritten, in all commands that the parser has now. */
    static CommandLine configure(CommandLine parser) {
        return parser.setEndOfOptionsDelimiter(END_OF_OPTIONS).setExpandAtFiles(false).setAllowOptionsAsOptionParameters(true)
                .setAllowSubcommandsAsOptionParameters(true);
    }

    /** The command that a line names; none if the parser does not know one of its words. */
    static Optional<CommandLine> commandOf(CommandLine root, List<String> arguments) {
        try {
            return Optional.of(select(root, arguments).command());
        } catch (CommandLine.UnmatchedArgumentException unknown) {
            return Optional.empty();
        }
    }

    /** A command, the words of its name, and all other words. */
    private record Selection(CommandLine command, List<String> name, List<String> others) {
    }

    private static List<String> rewrite(CommandLine root, List<String> arguments) {
        Selection selection = select(root, arguments);
        List<String> rewritten = new ArrayList<>(selection.name());
        rewritten.addAll(new EtcdutlSyntax(selection.command(), selection.others()).optionsAndParameters());
        return rewritten;
    }

    private static Selection select(CommandLine root, List<String> arguments) {
        List<String> rewritten = new ArrayList<>();
        List<String> others = new ArrayList<>();
        Deque<String> rest = new ArrayDeque<>(arguments);
        CommandLine command = root;
        while (!command.getSubcommands().isEmpty() && !rest.isEmpty() && !rest.getFirst().equals("--")) {
            String word = rest.removeFirst();
            if (command.getSubcommands().containsKey(word)) {
                command = command.getSubcommands().get(word);
                rewritten.add(word);
            } else if (isOption(word)) {
                others.add(word);
                if (takesValue(command, word) && !rest.isEmpty()) {
                    others.add(rest.removeFirst());
                }
            } else if (!others.isEmpty() && rest.stream().anyMatch(command.getSubcommands()::containsKey)) {
                // The word may be the value of a misspelled option, which the error should name.
                others.add(word);
            } else if (ignoresParameters(command) && arguments.stream().anyMatch(one -> one.startsWith("--data-dir"))) {
                others.add(word);
            } else {
                throw new CommandLine.UnmatchedArgumentException(command, List.of(word));
            }
        }
        others.addAll(rest);
        return new Selection(command, rewritten, others);
    }

    private static boolean ignoresParameters(CommandLine command) {
        return COMMANDS_IGNORING_PARAMETERS.contains(command.getCommandName()) && command.getParent().getParent() == null;
    }

    private static boolean isOption(String word) {
        return word.length() > 1 && word.startsWith("-");
    }

    /** The command is not known yet, so any command below this one may declare the option. */
    private static boolean takesValue(CommandLine command, String name) {
        OptionSpec option = command.getCommandSpec().optionsMap().get(name);
        return option != null ? !option.typeInfo().isBoolean() : command.getSubcommands().values().stream().anyMatch(below -> takesValue(below, name));
    }

    private List<String> optionsAndParameters() {
        while (!remaining.isEmpty()) {
            String word = remaining.removeFirst();
            if (word.equals("--")) {
                parameters.addAll(remaining);
                remaining.clear();
            } else if (!isOption(word)) {
                parameters.add(word);
            } else if (word.startsWith("--")) {
                int end = word.contains("=") ? word.indexOf('=') : word.length();
                readOption(word.substring(0, end), word.substring(end));
            } else {
                readOption(word.substring(0, 2), word.substring(2));
            }
        }
        if (!parameters.isEmpty() && ignoresParameters(command)) {
            command.getErr().println("Warning: " + command.getCommandName() + " takes no arguments and ignores " + parameters);
            parameters.clear();
        }
        List<String> words = new ArrayList<>();
        options.forEach(given -> words.add(given.option().longestName() + "=" + given.value()));
        words.add(END_OF_OPTIONS);
        words.addAll(parameters);
        return words;
    }

    /** @param attached the rest of the word: nothing, {@code =value}, or behind a short option its value or more short options */
    private void readOption(String name, String attached) {
        OptionSpec option = command.getCommandSpec().optionsMap().get(name);
        if (option == null) {
            throw new ParameterException(command, "Unknown option: '" + name + "'");
        }
        if (attached.startsWith("=")) {
            set(option, attached.substring(1));
        } else if (option.typeInfo().isBoolean()) {
            set(option, "true");
            if (!attached.isEmpty()) {
                remaining.addFirst("-" + attached);
            }
        } else if (attached.isEmpty() && remaining.isEmpty()) {
            throw new ParameterException(command, "flag needs an argument: " + name);
        } else {
            set(option, attached.isEmpty() ? remaining.removeFirst() : attached);
        }
    }

    private void set(OptionSpec option, String text) {
        if (!option.isMultiValue()) {
            options.removeIf(earlier -> earlier.option().equals(option));
        }
        boolean isOff = option.typeInfo().isOptional() ? text.isEmpty() : (option.usageHelp() || option.versionHelp()) && FALSE.contains(text);
        if (isOff) {
            return;
        }
        if (option.typeInfo().isBoolean()) {
            if (!TRUE.contains(text) && !FALSE.contains(text)) {
                throw invalid(option, text, "true or false");
            }
            options.add(new OptionValue(option, Boolean.toString(TRUE.contains(text))));
        } else {
            options.add(new OptionValue(option, option.type() == long.class ? decimal(option, text) : text));
        }
    }

    /** Go reads the prefixes {@code 0x}, {@code 0b}, {@code 0o} and {@code 0} (octal), and single underscores between digits. */
    private String decimal(OptionSpec option, String text) {
        String number = text.toLowerCase(Locale.ROOT);
        boolean isSigned = SIGNED_OPTIONS.contains(option.longestName());
        String digits = (isSigned ? number.replaceFirst("^[+-]", "") : number).replace("_", "");
        if (!INTEGER.matcher(number).matches() || number.contains("__") || !Character.isDigit(digits.charAt(0))) {
            throw invalid(option, text, isSigned ? "an integer" : "an integer without a sign");
        }
        int radix = digits.startsWith("0x") ? 16 : digits.startsWith("0b") ? 2 : digits.startsWith("0") ? 8 : 10;
        BigInteger value = new BigInteger(digits.replaceFirst("^0[xbo]", ""), radix);
        if (value.bitLength() >= Long.SIZE) {
            throw invalid(option, text, "an integer up to " + Long.MAX_VALUE);
        }
        return (number.startsWith("-") ? value.negate() : value).toString();
    }

    private ParameterException invalid(OptionSpec option, String text, String expected) {
        return new ParameterException(command, "invalid argument \"" + text + "\" for \"" + option.longestName() + "\" flag: it must be " + expected);
    }
}
