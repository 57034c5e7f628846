package io.tenon.shell.command;

import static io.tenon.shell.command.ValueOrigins.quoted;

import io.tenon.api.Slot;
import io.tenon.api.config.Flag;
import io.tenon.api.config.FlagTable;
import io.tenon.api.config.LiveFlags;
import io.tenon.api.config.LogLevels;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.Secrets;
import io.tenon.api.deploy.BundleChoices;
import io.tenon.api.deploy.BundleChoices.Origin;
import io.tenon.api.deploy.ChoiceEffect;
import io.tenon.api.deploy.DeployOutcome;
import io.tenon.api.deploy.PlannedBundle.RunState;
import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;
import io.tenon.shell.text.Table;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code tenon:config}: the flags in force, and those that may change while the node runs. */
@Component(service = Command.class, immediate = true)
@Command.Name(function = "config")
public final class ConfigCommand extends Command {
    private static final String ALL = "--all";
    private static final String LOG_LEVEL = "log-level";
    private static final Help HELP = new Help("the flags in force; sets those that may change live", List.of(
            "config                    flags that differ from their default, the log level, the retention and the limits",
            "config --all              every flag, and whether it is live: it can change while the node runs",
            "config NAME               the value of a flag or the state of a bundle, where it comes from, and what it overrides",
            "config set FLAG VALUE     changes a live flag of this member until its next start; the others are read only at start",
            "config set FLAG=VALUE...  changes several flags together; if a bundle fails with them, all go back",
            "config set ... --keep     keeps the values across restarts, until the flags themselves are changed"),
            "config set quota-backend-bytes 8GiB --keep");

    private final ValueOrigins origins;
    private final NodeConfig config;
    private final LiveFlags live;
    private final LogLevels log;
    private final BundleChoices choices;

    @Activate
    public ConfigCommand(BundleContext bundles, @Reference NodeConfig config, @Reference(target = Slot.TARGET) LiveFlags live,
                         @Reference(target = Slot.TARGET) LogLevels log, @Reference(target = Slot.TARGET) BundleChoices choices) {
        super(HELP, ALL, KEEP);
        origins = new ValueOrigins(bundles, choices);
        this.config = config;
        this.live = live;
        this.log = log;
        this.choices = choices;
    }

    @Override
    public List<String> candidates(List<String> before) {
        return switch (before.size()) {
            case 0 -> Stream.concat(Stream.of("set", ALL, JSON), config.flags().keySet().stream()).toList();
            case 1 -> before.getFirst().equals("set") ? liveNames() : List.of(JSON);
            default -> List.of(KEEP, JSON);
        };
    }

    @Override
    protected String run(CommandArguments arguments) {
        boolean all = arguments.flag(ALL);
        Origin origin = arguments.origin();
        Optional<String> form = arguments.next();
        if (!form.equals(Optional.of("set")) && origin.isKept()) {
            throw arguments.complaint(KEEP + " belongs to config set");
        }
        if (form.isEmpty()) {
            return arguments.end().answer(show(all));
        }
        if (!form.get().equals("set")) {
            return arguments.end().answer(explain(arguments, form.get().replaceFirst("^--", "")));
        }
        Map<String, String> asked = assignments(arguments);
        arguments.end();
        return set(arguments, asked, origin);
    }

    private Report explain(CommandArguments arguments, String name) {
        return Optional.ofNullable(values().get(name)).map(value -> origins.ofFlag(name, value)).or(() -> origins.bundle(name).map(origins::ofBundle))
                .orElseThrow(() -> arguments.complaint("does not know " + name.split("=", 2)[0] + ", which is neither a flag nor a bundle"));
    }

    private Map<String, String> assignments(CommandArguments arguments) {
        Map<String, String> asked = new LinkedHashMap<>();
        String first = arguments.next().orElseThrow(() -> arguments.complaint("set which flag?"));
        if (!first.contains("=")) {
            String name = known(arguments, first);
            return Map.of(name, arguments.next().orElseThrow(() -> arguments.complaint("set " + name + " to what?")));
        }
        for (Optional<String> word = Optional.of(first); word.isPresent(); word = arguments.next()) {
            String[] parts = word.get().split("=", 2);
            if (parts.length < 2 || asked.put(known(arguments, parts[0]), parts[1]) != null) {
                throw arguments.complaint("set takes FLAG VALUE, or FLAG=VALUE once for each flag");
            }
        }
        return Collections.unmodifiableMap(asked);
    }

    /** The newest name of a flag that can change. */
    private String known(CommandArguments arguments, String word) {
        String given = word.replaceFirst("^--", "");
        String name = Optional.of(given.replaceFirst("^experimental-", "")).filter(_ -> FlagTable.find(given).isPresent()).filter(FlagTable::isLive)
                .orElse(given);
        if (!liveNames().contains(name)) {
            throw arguments.complaint(FlagTable.find(name).isEmpty() ? "there is no flag " + name
                    : "--" + name + " is read only at start; 'config --all' shows which flags are live");
        }
        return name;
    }

    private String set(CommandArguments arguments, Map<String, String> asked, Origin origin) {
        boolean isOffered = asked.size() == 1 && asked.keySet().stream().noneMatch(FlagTable::isLive);
        ChoiceEffect effect = isOffered ? new ChoiceEffect(asked, List.of(), List.of(), List.of(), Map.of()) : choices.checkSettings(asked);
        if (!effect.refusals().isEmpty()) {
            throw new IllegalStateException(String.join("; ", effect.refusals()));
        }
        if (isOffered) {
            asked.forEach((name, value) -> setOffered(name, value, origin));
        } else {
            require(choices.set(effect.values(), origin));
        }
        Report report = new Report();
        SortedMap<String, String> now = values();
        effect.values().forEach((name, value) -> report.fact(name, asked.size() == 1 ? "value" : name, Cell.of(Secrets.shown(name, now.get(name)))));
        List<String> restarts = effect.steps().stream().filter(step -> step.action() != ChoiceEffect.Action.SET).map(ChoiceEffect.Step::name).toList();
        effect.steps().stream().filter(step -> step.action() != ChoiceEffect.Action.SET).forEach(step -> report.remark("This " + step.text() + "."));
        effect.notes().forEach(note -> report.remark("Note: " + note + "."));
        report.forPrograms("restarted", Cell.of(String.join(",", restarts))).forPrograms("notes", Cell.of(String.join("; ", effect.notes())));
        Permanence permanence = origin.isKept() ? Permanence.KEPT
                : effect.values().entrySet().stream().allMatch(flag -> origins.lasts(flag.getKey(), flag.getValue())) ? Permanence.AS_CONFIGURED
                : Permanence.TEMPORARY;
        return arguments.wantsJson() ? arguments.answer(permanence.addTo(report)) : permanence.addTo(report.text());
    }

    /** For a {@code LiveFlag} of a bundle that has not declared that flag. */
    private void setOffered(String name, String value, Origin origin) {
        String before = live.values().get(name);
        live.set(name, value);
        if (origin.isKept()) {
            DeployOutcome outcome = choices.keepSetting(name, value, origin.author());
            if (!outcome.isDone()) {
                live.set(name, before);
            }
            require(outcome);
        }
    }

    private static void require(DeployOutcome outcome) {
        if (!outcome.isDone()) {
            throw new IllegalStateException(outcome.text());
        }
    }

    private List<String> liveNames() {
        return Stream.concat(config.flags().keySet().stream().filter(FlagTable::isLive), live.values().keySet().stream()).distinct().sorted().toList();
    }

    /** The values in force. The command {@code log} changes the level without the flag. */
    private SortedMap<String, String> values() {
        SortedMap<String, String> values = new TreeMap<>(config.flags());
        values.putAll(live.values());
        values.replaceAll((flag, value) -> origins.switchedBy(flag).map(bundle -> String.valueOf(bundle.now().state() == RunState.RUNNING)).orElse(value));
        values.put(LOG_LEVEL, log.levels().getOrDefault(LogLevels.ROOT, ""));
        return values;
    }

    private Report show(boolean all) {
        Map<String, Flag> table = FlagTable.of(config.compat());
        List<String> changing = liveNames();
        Set<String> offered = live.values().keySet();
        Table shown = Table.of("flag", "value", "default", "changes");
        values().forEach((name, value) -> {
            String usual = Optional.ofNullable(table.get(name)).map(Flag::defaultValue).orElse("");
            boolean changes = changing.contains(name);
            if (all || offered.contains(name) || name.equals(LOG_LEVEL) || !value.equals(usual)) {
                shown.row(Cell.of(name), quoted(Secrets.shown(name, value)), quoted(usual), Cell.of(changes ? "live" : "at start"));
            }
        });
        return new Report().table("flags", shown, "every flag has its default");
    }
}
