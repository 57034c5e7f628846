package io.tenon.shell.output;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.function.LongSupplier;
import org.apache.felix.gogo.runtime.Closure;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Converter;
import org.apache.felix.service.command.Function;
import org.apache.felix.service.command.Process;

/**
 * Gives the client, a pipe and a file the same output of a command: what it prints, and then its result.
 *
 * <p>Gogo alone does not. It empties a file before the command runs, and never writes the result to it. Into a pipe, it also writes the {@code true} that
 * {@code grep} returns. So {@link OutputSyntax} turns pipes and redirections into calls of the functions of this class. Thread-safe.
 */
public final class CommandOutput {
    /** Takes the commands before a pipe, as a closure. */
    static final String TO_PIPE = ".tenon.pipe";
    /** Each takes a path, and the commands as a closure. */
    static final String TO_FILE = ".tenon.write";
    static final String TO_END_OF_FILE = ".tenon.append";

    private final LongSupplier failures;

    /** @param failures counts the failures in the session that Gogo may not throw: those before a pipe, and interrupts */
    public CommandOutput(LongSupplier failures) {
        this.failures = failures;
    }

    /** Defines the functions that {@link #execute} needs. */
    public void prepare(CommandSession session) {
        session.put(TO_PIPE, (Function) CommandOutput::toPipe);
        session.put(TO_FILE, (Function) (its, words) -> toFile(its, words, OutputFile.Mode.REPLACE));
        session.put(TO_END_OF_FILE, (Function) (its, words) -> toFile(its, words, OutputFile.Mode.APPEND));
    }

    /** Runs a line, and returns the result of its last command, which is null if there is none or it went to a file. */
    public static Object execute(CommandSession session, String line) throws Exception {
        return session.execute(OutputSyntax.rewrite(line));
    }

    /** The lines for a result. A boolean has none: {@code grep} and similar commands return whether they found anything, which sets the exit code. */
    public static String text(CommandSession session, Object result) {
        String text = result == null || result instanceof Boolean ? "" : session.format(result, Converter.INSPECT).toString();
        return text.isBlank() ? "" : text + "\n";
    }

    private static Object toPipe(CommandSession session, List<Object> words) throws Exception {
        // Without arguments of its own, a closure sees those of the enclosing one, such as $it.
        Object result = ((Closure) words.getFirst()).execute(session, null);
        Process.Utils.current().out().print(text(session, result));
        return null;
    }

    private Object toFile(CommandSession session, List<Object> words, OutputFile.Mode mode) throws Exception {
        String name = fileName(words.subList(0, words.size() - 1));
        PrintStream screen = Process.Utils.current().err();
        long failuresBefore = failures.getAsLong();
        try (OutputFile file = OutputFile.open(session.currentDir().resolve(name), mode)) {
            Object result;
            try {
                result = ((Closure) words.getLast()).execute(session, null, file.channel());
            } catch (Exception failure) {
                file.showOn(screen);
                throw failure;
            }
            file.channel().write(ByteBuffer.wrap(text(session, result).getBytes(StandardCharsets.UTF_8)));
            if (Boolean.FALSE.equals(result) || failures.getAsLong() != failuresBefore) {
                file.showOn(screen);
                screen.println(name + " is unchanged, because a command has failed or found nothing");
                return false;
            }
            file.commit();
            return null;
        }
    }

    /** @param words the expansion of the word after the operator */
    private static String fileName(List<Object> words) throws IOException {
        Collection<?> names = words.size() == 1 && words.getFirst() instanceof Collection<?> matches ? matches : words;
        Object name = names.size() == 1 ? names.iterator().next() : null;
        if (name == null || name.toString().isEmpty()) {
            throw new IOException("the word after > has to name one file");
        }
        return name.toString();
    }
}
