package io.tenon.spi.command;

import java.util.List;

/**
 * An option or a parameter of an {@link OfflineCommand}.
 *
 * @param names of an option, such as {@code -o} and {@code --output}; none for a parameter
 * @param label stands for the value in the help, such as {@code FILE}; empty for an option without a value
 */
public record CommandArgument(List<String> names, String label, String help, boolean isRequired) {

    /** Copies the names. */
    public CommandArgument {
        names = List.copyOf(names);
    }

    /** A required word that is no option. Parameters are given in the order of their declaration. */
    public static CommandArgument parameter(String label, String help) {
        return new CommandArgument(List.of(), label, help, true);
    }

    /** An option with a value, which may be left out. */
    public static CommandArgument option(String name, String label, String help) {
        return new CommandArgument(List.of(name), label, help, false);
    }

    /** An option without a value; {@link CommandCall#isOn} reads it. */
    public static CommandArgument toggle(String name, String help) {
        return option(name, "", help);
    }
}
