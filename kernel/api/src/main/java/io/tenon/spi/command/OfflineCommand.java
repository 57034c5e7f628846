package io.tenon.spi.command;

import java.io.IOException;
import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A command of {@code tenon util} (ADR 60). A jar names its classes in {@code META-INF/services/io.tenon.spi.command.OfflineCommand}. Each is public and has
 * a public constructor without parameters, which must do no work: the help makes an instance of every command.
 *
 * <p>The command runs on the main thread of a process of its own, which has no node, no framework and no slots. It sees its own jar, the contracts and the
 * libraries of the installation.
 */
@ConsumerType
public interface OfflineCommand {

    /**
     * The name, in lower-case letters, digits and hyphens. Two words, such as {@code backup list}, put the command into a group. A command whose name is
     * taken is left out with a warning.
     */
    String name();

    /** One sentence for the help. */
    String summary();

    /** The options and parameters, in the order of the help. {@code tenon util} checks the command line against them, and completes them in a shell. */
    default List<CommandArgument> arguments() {
        return List.of();
    }

    /** True for a command with a syntax of its own. It gets all {@link CommandCall#words()} unchecked, and has to answer {@code --help} itself. */
    default boolean readsOwnArguments() {
        return false;
    }

    /**
     * Runs the command. It may block, and the process ends when it returns.
     *
     * @return the exit code, 0 for success
     * @throws IOException is printed as {@code Error: } and the first line of its message, with the exit code 1; see also {@link CommandException}
     */
    int run(CommandCall call) throws IOException;
}
