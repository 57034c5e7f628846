package io.tenon.shell.command;

import io.tenon.shell.text.Report;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The words after a command's name. Each method removes the words that it finds; {@link #end} refuses the rest. Used by one thread. */
public final class CommandArguments {
    private static final long MIB = 1L << 20;
    private static final long MOST_MIB = 1L << 30;

    private final String command;
    private final List<String> left;
    private final boolean json;
    private final PrintStream console;

    /** @param command its name without the scope, for complaints */
    CommandArguments(String command, List<?> words, PrintStream console) {
        this.command = command;
        this.console = console;
        left = new ArrayList<>(words.stream().map(String::valueOf).toList());
        json = flag(Command.JSON);
    }

    /** Removes this option, and returns whether it was there. */
    boolean flag(String name) {
        return left.remove(name);
    }

    /** Removes this option and its value, and returns the value. */
    Optional<String> option(String name) {
        int at = left.indexOf(name);
        if (at < 0) {
            return Optional.empty();
        }
        if (at + 1 == left.size()) {
            throw complaint(name + " needs a value");
        }
        left.remove(at);
        return Optional.of(left.remove(at));
    }

    /** Like {@link #option}, for one that may be repeated. */
    List<String> options(String name) {
        List<String> values = new ArrayList<>();
        for (Optional<String> value = option(name); value.isPresent(); value = option(name)) {
            values.add(value.get());
        }
        return values;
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
     * The option {@code --rate}, which is in MiB per second, as bytes.
     *
     * @param disk  what a disk does, for the complaint about too many
     * @param usual without the option
     */
    long bytesPerSecond(String disk, long usual) {
        OptionalLong rate = number("--rate");
        if (rate.orElse(1) > MOST_MIB) {
            throw complaint("no disk " + disk + " " + rate.getAsLong() + " MiB in a second");
        }
        return rate.isPresent() ? rate.getAsLong() * MIB : usual;
    }

    /** Removes and returns the next word, unless it is an option. */
    Optional<String> next() {
        return left.isEmpty() || left.getFirst().startsWith("-") ? Optional.empty() : Optional.of(left.removeFirst());
    }

    /** Fails if an argument was not used. */
    CommandArguments end() {
        if (!left.isEmpty()) {
            throw complaint("does not know " + String.join(" ", left));
        }
        return this;
    }

    /** The report as text, or as JSON with {@link Command#JSON}. */
    String answer(Report report) {
        return json ? report.json() : report.text();
    }

    /** Shows operators a line before the answer. */
    void progress(String line) {
        if (!json) {
            console.println(line);
            console.flush();
        }
    }

    boolean wantsJson() {
        return json;
    }

    /** An error of one line, which refers to the command's help. */
    IllegalArgumentException complaint(String what) {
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
