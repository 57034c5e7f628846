package io.tenon.spi.command;

import java.io.InputStream;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/** The arguments and streams of one run of an {@link OfflineCommand}. Used by the thread of that run. */
@ProviderType
public interface CommandCall {

    /**
     * The value of one of the command's {@link OfflineCommand#arguments()}. An option that is absent or empty has none.
     *
     * @throws IllegalArgumentException the command has not declared this argument
     */
    Optional<String> value(CommandArgument argument);

    /** True if an option without a value is given, and not as {@code --name=false}. */
    default boolean isOn(CommandArgument toggle) {
        return value(toggle).filter(Boolean::parseBoolean).isPresent();
    }

    /** The value of {@code --write-out}, an option of {@code tenon util} itself. It is not checked, because a command may ignore it. */
    default String outputFormat() {
        return "simple";
    }

    /** All words behind the name of a command that {@link OfflineCommand#readsOwnArguments() reads its own arguments}; none for other commands. */
    List<String> words();

    /** The standard input. */
    InputStream in();

    /** The standard output; flushed when the command ends. */
    PrintWriter out();

    /** The standard error; flushed when the command ends. */
    PrintWriter err();

    /** Shows what the command is doing in one line of a terminal, and nothing elsewhere. An empty text clears the line, as does the end of the command. */
    void progress(String work);

    /**
     * New instances of the classes that the installed and the deployed jars name in {@code META-INF/services} for a contract. A class that cannot be loaded is
     * left out with a warning.
     */
    <T> List<T> providers(Class<T> contract);
}
