package io.tenon.shell.command;

import io.tenon.api.call.ClientCall;
import io.tenon.api.deploy.BundleChoices.Origin;
import io.tenon.api.deploy.ChoiceStatus.Scope;
import io.tenon.api.text.Durations;
import io.tenon.api.text.Sizes;
import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;
import io.tenon.shell.text.TerminalText;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Process;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** The options and operands that picocli has found after a command's name. Each method removes what it returns; {@link #end} refuses the rest. One thread. */
public final class CommandArguments {
    private static final long MIB = 1L << 20;
    private static final long MOST_MIB = 1L << 30;
    private static final int MAX_PHRASE_WORDS = 12;
    private static final String CLEAR_SCREEN = "\033[H\033[2J";

    private final String command;
    private final Map<String, List<String>> options = new LinkedHashMap<>();
    private final List<String> left;
    private final boolean json;
    private final PrintStream console;
    private final Optional<CommandSession> session;
    private final Optional<ClientCall> call;
    private final List<String> warnings = new ArrayList<>();

    /**
     * The options of a command, beside {@link Command#JSON}.
     *
     * @param command its name, for complaints; without the scope if that is Tenon's
     * @param options each as a help shows it: {@code --yes} is a switch, {@code --limit N} takes one word, and {@code --at TIME...} takes several
     */
    record Syntax(String command, List<String> options) {

        /** Unknown options become operands, because a command of another bundle reads its own. No word names a file of arguments or ends the options. */
        private ParseResult parse(List<?> words) {
            CommandSpec spec = CommandSpec.create().addOption(OptionSpec.builder(Command.JSON).arity("0").build());
            for (String option : options) {
                String arity = option.endsWith("...") ? "1..*" : option.contains(" ") ? "1" : "0";
                spec.addOption(OptionSpec.builder(nameOf(option)).arity(arity).type(arity.equals("0") ? boolean.class : String[].class).build());
            }
            spec.parser().expandAtFiles(false).endOfOptionsDelimiter("\0").posixClusteredShortOptionsAllowed(false).unmatchedArgumentsAllowed(true);
            return new CommandLine(spec).parseArgs(words.stream().map(String::valueOf).toArray(String[]::new));
        }

        static String nameOf(String option) {
            return option.split(" ", 2)[0];
        }
    }

    CommandArguments(Syntax syntax, List<?> words, PrintStream console) {
        this(syntax, words, console, Optional.empty());
    }

    private CommandArguments(Syntax syntax, List<?> words, PrintStream console, Optional<CommandSession> session) {
        this.session = session;
        call = variable(Command.CALL_VARIABLE, ClientCall.class);
        command = syntax.command();
        this.console = console;
        try {
            ParseResult parsed = syntax.parse(words);
            left = new ArrayList<>(parsed.unmatched());
            for (OptionSpec option : parsed.matchedOptions()) {
                if (options.put(option.longestName(), option.originalStringValues()) != null && option.arity().max() > 1) {
                    throw complaint(option.longestName() + " is given twice");
                }
            }
        } catch (MissingParameterException missing) {
            throw complaint(((OptionSpec) missing.getMissing().getFirst()).longestName() + " needs a value");
        } catch (ParameterException wrong) {
            throw complaint(wrong.getMessage().replace(" (PARAM)", ""));
        }
        json = flag(Command.JSON);
    }

    static CommandArguments of(Syntax syntax, List<?> words, CommandSession session) {
        return new CommandArguments(syntax, words, session.getConsole(), Optional.of(session));
    }

    private <T> Optional<T> variable(String name, Class<T> type) {
        return session.map(its -> its.get(name)).filter(type::isInstance).map(type::cast);
    }

    /** The number of words that are not options. */
    static long countOperands(List<String> words) {
        return words.stream().filter(word -> !word.startsWith("-")).count();
    }

    /**
     * Returns if the command may make the change that this warning describes. A prompt asks the operator, and a script gets the warning.
     *
     * @param warning empty if the change is harmless
     * @throws IllegalStateException the operator has declined, or an earlier command of the script has failed
     */
    void confirm(String warning) throws InterruptedException {
        if (warning.isEmpty()) {
            return;
        }
        String text = TerminalText.line(warning);
        switch (variable(StopConsent.VARIABLE, StopConsent.class).orElse(_ -> StopConsent.Verdict.NOT_ASKED).ask(text)) {
            case CONFIRMED -> { }
            case NOT_ASKED -> progress("Warning: " + text);
            case DECLINED -> throw new IllegalStateException("nothing was changed");
            case SCRIPT_HAS_FAILED -> throw new IllegalStateException(command + " is refused, because an earlier command of this script has failed. " + text);
        }
        warnings.add(warning);
    }

    /** Shows warnings that need no consent. Programs get them in the answer. */
    void warn(List<String> lines) {
        lines.forEach(line -> progress("Warning: " + TerminalText.line(line)));
        warnings.addAll(lines);
    }

    /** See {@link StopConsent#keepConnection}. */
    void keepConnection() {
        variable(StopConsent.VARIABLE, StopConsent.class).ifPresent(StopConsent::keepConnection);
    }

    /** See {@link StopConsent#detach}. */
    void detach(String note) {
        variable(StopConsent.VARIABLE, StopConsent.class).ifPresent(consent -> consent.detach(note));
    }

    /** The words that are left, and {@link Command#JSON} if it was given. */
    List<String> all() {
        return json ? Stream.concat(left.stream(), Stream.of(Command.JSON)).toList() : List.copyOf(left);
    }

    /** Removes the option {@link Command#KEEP}. */
    Origin origin() {
        return new Origin(flag(Command.KEEP) ? Scope.KEPT : Scope.UNTIL_RESTART, call.map(line -> line.client().user()).orElse(""));
    }

    /** The line of this command, as the filters of calls see it. */
    Optional<ClientCall> call() {
        return call;
    }

    /** Removes this option, and returns whether it was there. */
    boolean flag(String name) {
        return options.remove(name) != null;
    }

    /** Removes this option and its value, and returns the value. */
    Optional<String> option(String name) {
        List<String> values = options(name);
        if (values.size() > 1) {
            throw complaint(name + " is given twice");
        }
        return values.stream().findFirst();
    }

    /** Like {@link #option}, for one that may be repeated. */
    List<String> options(String name) {
        return Objects.requireNonNullElse(options.remove(name), List.of());
    }

    /** Like {@link #option}, for a number of at least 1. */
    OptionalLong number(String name) {
        Optional<String> word = option(name);
        if (word.isEmpty()) {
            return OptionalLong.empty();
        }
        try {
            long number = Long.parseLong(word.get());
            if (number > 0) {
                return OptionalLong.of(number);
            }
        } catch (NumberFormatException noNumber) {
            throw complaint(name + " takes a number, not " + word.get());
        }
        throw complaint(name + " takes at least 1, not " + word.get());
    }

    /**
     * The option {@code --rate}, in bytes per second.
     *
     * @param disk  what a disk does, for the complaint about too many
     * @param usual without the option
     */
    long bytesPerSecond(String disk, long usual) {
        Optional<String> word = option("--rate");
        if (word.isEmpty()) {
            return usual;
        }
        long rate = Sizes.parseRate(word.get()).orElseThrow(() -> complaint("--rate takes a number of MiB, or a size such as 1GiB, not " + word.get()));
        if (rate < MIB) {
            throw complaint("--rate takes at least 1 MiB, not " + word.get());
        }
        if (rate > MOST_MIB * MIB) {
            throw complaint("no disk " + disk + " " + rate / MIB + " MiB in a second");
        }
        return rate;
    }

    /** Like {@link #option}, for a duration of at least a second. A number without a unit counts seconds. */
    Optional<Duration> duration(String name) {
        return option(name).map(word -> Durations.parse(word).or(() -> Durations.parse(word + "s").filter(_ -> word.matches("\\+?[0-9.]+")))
                .filter(duration -> duration.toSeconds() >= 1)
                .orElseThrow(() -> complaint(name + " takes a duration of at least 1s, such as 90s or 2m, not " + word + Durations.advice(word))));
    }

    /**
     * Like {@link #option}, for a value that may be several words, such as {@code 10 minutes ago}. Takes the longest run of words that is valid,
     * or else one word. The other words are operands.
     *
     * @param wordsToLeave how many words the command still needs after this option
     */
    Optional<String> phraseOption(String name, Predicate<String> isValid, int wordsToLeave) {
        List<String> words = options(name);
        int count = Math.min(MAX_PHRASE_WORDS, Math.min(words.size(), Math.max(1, words.size() + left.size() - wordsToLeave)));
        while (count > 1 && !isValid.test(String.join(" ", words.subList(0, count)))) {
            count--;
        }
        left.addAll(words.subList(count, words.size()));
        return words.isEmpty() ? Optional.empty() : Optional.of(String.join(" ", words.subList(0, count)));
    }

    /** Removes and returns the next word, unless it is an option. */
    Optional<String> next() {
        return left.isEmpty() || left.getFirst().startsWith("-") ? Optional.empty() : Optional.of(left.removeFirst());
    }

    /** Removes and returns all operands, and fails if an option is left. */
    List<String> rest() {
        List<String> words = Stream.generate(this::next).takeWhile(Optional::isPresent).flatMap(Optional::stream).toList();
        end();
        return words;
    }

    /** Fails if an argument was not used. */
    CommandArguments end() {
        left.addAll(options.keySet());
        if (!left.isEmpty()) {
            throw complaint("does not know " + String.join(" ", left));
        }
        return this;
    }

    /** The report as text, or as JSON with {@link Command#JSON}. */
    String answer(Report report) {
        if (!warnings.isEmpty()) {
            report.forPrograms("warnings", Cell.list(warnings));
        }
        return json ? report.json() : report.text();
    }

    /** Shows operators a line before the answer. */
    void progress(String line) {
        if (!json) {
            console.println(line);
            console.flush();
        }
    }

    /** Shows one report of a live view: people see it in the place of the one before, and programs get a line of JSON for each. */
    void redraw(Report report) {
        // Unlike progress, this is the command's output, which a pipe gets.
        PrintStream out = Optional.ofNullable(Process.Utils.current()).map(Process::out).orElse(console);
        out.println(json ? report.json() : CLEAR_SCREEN + report.text());
        out.flush();
    }

    boolean wantsJson() {
        return json;
    }

    /** An error of one line, which refers to the command's help. */
    IllegalArgumentException complaint(String what) {
        if (command.contains(":")) {
            return new UsageException(command + ": " + what + "; felix:help " + command + " tells more");
        }
        return new UsageException("tenon:" + command + ": " + what + "; help " + command + " tells more");
    }

    /** The caller has given wrong arguments. Any other {@link IllegalArgumentException} of a command is a bug. */
    static final class UsageException extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        UsageException(String message) {
            super(message);
        }
    }
}
