package io.tenon.shell.command;

import io.tenon.api.Slot;
import io.tenon.api.config.LogLevels;
import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;
import io.tenon.shell.text.Table;
import io.tenon.shell.text.TerminalText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code tenon:log}: the levels of the log, and its newest lines. */
@Component(service = Command.class, immediate = true)
@Command.Name(function = "log")
public final class LogCommand extends Command {
    private static final List<String> LEVELS = List.of("debug", "info", "warn", "error");
    private static final String TAIL = "tail";
    private static final int DEFAULT_TAIL_LINES = 50;
    private static final Help HELP = new Help("levels of the log, and its newest lines", List.of(
            "log                 the levels that are set",
            "log LEVEL           sets the level of everything: debug, info, warn or error",
            "log LEVEL BUNDLE    sets that of a bundle, such as raft, or of a logger; inherit lets it follow the others again",
            "log tail [LINES]    the newest lines of the log, by default 50",
            "Levels last until the node's next start."), "log debug raft");

    private final BundleArgument bundles;
    private final LogLevels log;

    @Activate
    public LogCommand(BundleContext bundles, @Reference(target = Slot.TARGET) LogLevels log) {
        super(HELP);
        this.bundles = new BundleArgument(bundles);
        this.log = log;
    }

    @Override
    public List<String> candidates(List<String> before) {
        return before.contains(TAIL) ? super.candidates(before) : switch (before.size()) {
            case 0 -> Stream.concat(LEVELS.stream(), Stream.of(TAIL)).toList();
            case 1 -> Stream.concat(bundles.byLogger().values().stream(), log.levels().keySet().stream()).toList();
            default -> List.of();
        };
    }

    @Override
    protected String run(CommandArguments arguments) {
        Optional<String> level = arguments.next();
        if (level.equals(Optional.of(TAIL))) {
            return tail(arguments);
        }
        Optional<String> logger = arguments.next().map(word -> bundles.find(arguments, word).map(BundleInfo::logger).orElse(word));
        arguments.end();
        Map<String, String> levels = level.isPresent() ? log.set(logger.orElse(LogLevels.ROOT), level.get()) : log.levels();
        Table table = Table.of("logger", "level");
        // The root logger comes first: the others inherit its level.
        table.row(Cell.of(LogLevels.ROOT), Cell.of(levels.getOrDefault(LogLevels.ROOT, "")));
        Map<String, String> names = bundles.byLogger();
        levels.entrySet().stream().filter(one -> !one.getKey().equals(LogLevels.ROOT))
                .forEach(one -> table.row(Cell.of(one.getKey()).reads(names.getOrDefault(one.getKey(), one.getKey())), Cell.of(one.getValue())));
        return arguments.answer(new Report().table("levels", table, ""));
    }

    private String tail(CommandArguments arguments) {
        String count = arguments.next().orElse(String.valueOf(DEFAULT_TAIL_LINES));
        arguments.end();
        if (!count.matches("[1-9][0-9]{0,8}")) {
            throw arguments.complaint("tail takes a number of lines, not " + count);
        }
        List<String> all = log.tail();
        List<String> lines = all.subList(Math.max(0, all.size() - Integer.parseInt(count)), all.size());
        if (arguments.wantsJson()) {
            return arguments.answer(new Report().forPrograms("lines", Cell.list(lines)));
        }
        return lines.isEmpty() ? "no line was logged, or the node has not set up the log of this process"
                : lines.stream().map(line -> TerminalText.line(line.replace('\t', ' '))).collect(Collectors.joining("\n"));
    }
}
