package io.tenon.shell.command;

import io.tenon.api.call.ClientCall;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.List;
import java.util.stream.Stream;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Function;
import org.osgi.service.component.annotations.ComponentPropertyType;

/** A command of scope {@code tenon}: a component with a {@link Name}, which Gogo calls. Thread-safe. */
public abstract class Command implements Function {
    /** The variable of a session that has the {@link ClientCall} of its current line. Gogo lists no variable that begins with a dot. */
    public static final String CALL_VARIABLE = ".tenon.call";
    /** An option of every command: the answer is one line of JSON. */
    static final String JSON = "--json";
    /** An option of the commands that change the node: the change survives restarts. */
    static final String KEEP = "--keep";

    private final Help help;
    private final List<String> options;

    /** The name of a command, as the properties by which Gogo finds it. */
    @ComponentPropertyType
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.TYPE)
    public @interface Name {
        String PREFIX_ = "osgi.command.";

        String function();

        String scope() default "tenon";
    }

    /**
     * The help text of a command.
     *
     * @param summary half a line
     * @param usage   each form with what it does, a line each
     * @param example a command that works on any node
     */
    public record Help(String summary, List<String> usage, String example) {
    }

    /** The command has run, and has found something that a script must not overlook. The message is its whole answer. */
    static final class FailedCheck extends IllegalStateException {
        private static final long serialVersionUID = 1L;

        FailedCheck(String answer) {
            super(answer);
        }
    }

    /** @param options as {@link CommandArguments.Syntax} has them */
    protected Command(Help help, String... options) {
        this.help = help;
        this.options = List.of(options);
    }

    /** Without its scope. */
    String name() {
        return getClass().getAnnotation(Name.class).function();
    }

    final Help help() {
        return help;
    }

    final CommandArguments.Syntax syntax() {
        return new CommandArguments.Syntax(name(), options);
    }

    @Override
    public final Object execute(CommandSession session, List<Object> words) throws Exception {
        return run(CommandArguments.of(syntax(), words, session));
    }

    /** @return what the operator reads; the message of an exception is the answer, too */
    protected abstract String run(CommandArguments arguments) throws Exception;

    /**
     * Words that may come next.
     *
     * @param before the complete words after the command's name
     */
    public List<String> candidates(List<String> before) {
        return Stream.concat(options.stream().map(CommandArguments.Syntax::nameOf), Stream.of(JSON)).toList();
    }

    /** As {@link #candidates}, for a command that needs the beginning of the next word. */
    List<String> completions(List<String> before, String begun) {
        return candidates(before);
    }

    /** The words after the command's name, as an audit log may show them. */
    List<String> withoutSecrets(List<String> words) {
        return words;
    }
}
