package io.tenon.shell.command;

import io.tenon.shell.text.Table;
import io.tenon.shell.text.TerminalText;
import java.lang.reflect.InvocationTargetException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A command of another bundle that behaves like the shell's own. That bundle imports nothing of the shell or of Gogo, so it also runs without them. Its service
 * has the properties {@code tenon.command.name}, {@code .summary}, {@code .usage} and {@code .example}, and these public methods, which are found by name:
 *
 * <ul>
 *   <li>{@code String run(List<String> words, String user, Consumer<String> progress, Consumer<String> detach)} returns the answer. Lines with tabs are
 *       aligned as a table. An {@link IllegalArgumentException} is a mistake in the words; the message of an {@link IllegalStateException} is the answer of a
 *       command that has failed. For {@code detach}, see {@link StopConsent#detach}
 *   <li>{@code List<String> candidates(List<String> before)} completes a line. A candidate such as {@code *.jar} stands for the files with that ending
 *   <li>{@code List<String> withoutSecrets(List<String> words)} returns the words as an audit log may show them
 * </ul>
 */
public final class AddedCommand extends Command {
    private static final String PREFIX = "tenon.command.";
    static final String NAME = PREFIX + "name";
    private static final Logger LOG = LoggerFactory.getLogger(AddedCommand.class);

    private final Object service;
    private final String name;

    public AddedCommand(Object service, Map<String, ?> properties) {
        super(new Help(text(properties.get(PREFIX + "summary")), lines(properties.get(PREFIX + "usage")), text(properties.get(PREFIX + "example"))));
        this.service = service;
        name = text(properties.get(NAME));
    }

    private static List<String> lines(Object property) {
        return property instanceof String[] several ? List.of(several) : Stream.ofNullable(property).map(String::valueOf).toList();
    }

    private static String text(Object property) {
        return String.join(" ", lines(property));
    }

    @Override
    String name() {
        return name;
    }

    @Override
    protected String run(CommandArguments arguments) throws Exception {
        UnaryOperator<String> shown = arguments.wantsJson() ? TerminalText::json : Table::alignTabs;
        Consumer<String> progress = text -> arguments.progress(Table.alignTabs(text));
        Consumer<String> detach = note -> arguments.detach(TerminalText.line(note));
        String user = arguments.call().map(call -> call.client().user()).orElse("");
        try {
            return shown.apply(String.valueOf(service.getClass().getMethod("run", List.class, String.class, Consumer.class, Consumer.class)
                    .invoke(service, arguments.all(), user, progress, detach)));
        } catch (InvocationTargetException thrown) {
            throw switch (thrown.getCause()) {
                case IllegalArgumentException usage -> arguments.complaint(TerminalText.line(String.valueOf(usage.getMessage())));
                case IllegalStateException failed -> new IllegalStateException(shown.apply(String.valueOf(failed.getMessage())), failed);
                case Exception other -> other;
                default -> thrown;
            };
        }
    }

    @Override
    List<String> completions(List<String> before, String begun) {
        return ask("candidates", before).stream()
                .flatMap(word -> word.startsWith("*.") ? JarArgument.complete(begun, word.substring(1)).stream() : Stream.of(word)).toList();
    }

    @Override
    List<String> withoutSecrets(List<String> words) {
        return ask("withoutSecrets", words);
    }

    /** A fault of the other bundle must not end the session, so it leaves the result empty. */
    private List<String> ask(String method, List<String> words) {
        try {
            return ((List<?>) service.getClass().getMethod(method, List.class).invoke(service, words)).stream().map(String::valueOf).toList();
        } catch (ReflectiveOperationException | RuntimeException failure) {
            LOG.warn("a command of another bundle has failed command={} method={}", name, method, failure);
            return List.of();
        }
    }
}
