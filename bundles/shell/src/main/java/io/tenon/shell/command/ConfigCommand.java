package io.tenon.shell.command;

import io.tenon.api.Slot;
import io.tenon.api.config.Flag;
import io.tenon.api.config.FlagTable;
import io.tenon.api.config.Flags;
import io.tenon.api.config.LiveFlags;
import io.tenon.api.config.LogLevels;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.Secrets;
import io.tenon.api.deploy.BundleChoices;
import io.tenon.api.deploy.BundleChoices.Lifetime;
import io.tenon.api.deploy.BundleChoices.SettingsEffect;
import io.tenon.api.deploy.DeployOutcome;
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
            "config set FLAG VALUE     changes a live flag of this member until its next start; the others are read only at start",
            "config set FLAG=VALUE...  changes several flags together; if a bundle fails with them, all go back",
            "config set ... --keep     keeps the values across restarts, until the flags themselves are changed"),
            "config set quota-backend-bytes 8GiB --keep");

    private final BundleContext bundles;
    private final NodeConfig config;
    private final LiveFlags live;
    private final LogLevels log;
    private final BundleChoices choices;

    @Activate
    public ConfigCommand(BundleContext bundles, @Reference NodeConfig config, @Reference(target = Slot.TARGET) LiveFlags live,
                         @Reference(target = Slot.TARGET) LogLevels log, @Reference(target = Slot.TARGET) BundleChoices choices) {
        super(HELP, ALL, KEEP);
        this.bundles = bundles;
        this.config = config;
        this.live = live;
        this.log = log;
        this.choices = choices;
    }

    @Override
    public List<String> candidates(List<String> before) {
        return switch (before.size()) {
            case 0 -> List.of("set", ALL, JSON);
            case 1 -> before.getFirst().equals("set") ? liveNames() : List.of(JSON);
            default -> List.of(KEEP, JSON);
        };
    }

    @Override
    protected String run(CommandArguments arguments) {
        boolean all = arguments.flag(ALL);
        Lifetime lifetime = arguments.lifetime();
        Optional<String> form = arguments.next();
        if (form.isEmpty() && lifetime == Lifetime.KEPT) {
            throw arguments.complaint(KEEP + " belongs to config set");
        }
        if (form.isEmpty()) {
            return arguments.end().answer(show(all));
        }
        if (!form.get().equals("set")) {
            throw arguments.complaint("does not know " + form.get());
        }
        Map<String, String> asked = assignments(arguments);
        arguments.end();
        return set(arguments, asked, lifetime);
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

    private String set(CommandArguments arguments, Map<String, String> asked, Lifetime lifetime) {
        boolean isOffered = asked.size() == 1 && asked.keySet().stream().noneMatch(FlagTable::isLive);
        SettingsEffect effect = isOffered ? new SettingsEffect(asked, List.of(), List.of(), Map.of()) : choices.checkSettings(asked);
        if (!effect.unprotected().isEmpty()) {
            throw new IllegalStateException(String.join("; ", effect.unprotected().values()));
        }
        List<String> overrides = effect.values().entrySet().stream()
                .flatMap(flag -> CommandRegistry.of(bundles).overrides("setting/" + flag.getKey(), flag.getValue()).stream()).toList();
        if (isOffered) {
            asked.forEach((name, value) -> setOffered(name, value, lifetime));
        } else {
            require(choices.set(effect.values(), lifetime));
        }
        Report report = new Report();
        SortedMap<String, String> now = values();
        effect.values().forEach((name, value) -> report.fact(name, asked.size() == 1 ? "value" : name, Cell.of(Secrets.shown(name, now.get(name)))));
        if (!effect.restarts().isEmpty()) {
            report.remark("Started, stopped or restarted for this: " + String.join(", ", effect.restarts()) + ".");
        }
        effect.notes().forEach(note -> report.remark("Note: " + note + "."));
        report.forPrograms("restarted", Cell.of(String.join(",", effect.restarts()))).forPrograms("notes", Cell.of(String.join("; ", effect.notes())));
        Permanence own = lifetime == Lifetime.KEPT ? Permanence.KEPT
                : effect.values().entrySet().stream().allMatch(flag -> flag.getValue().equals(atNextStart(flag.getKey()))) ? Permanence.AS_CONFIGURED
                : Permanence.TEMPORARY;
        Permanence permanence = own.unlessOverridden(overrides, arguments);
        return arguments.wantsJson() ? arguments.answer(permanence.addTo(report)) : permanence.addTo(report.text());
    }

    /** For a {@code LiveFlag} of a bundle that has not declared that flag. */
    private void setOffered(String name, String value, Lifetime lifetime) {
        String before = live.values().get(name);
        live.set(name, value);
        if (lifetime == Lifetime.KEPT) {
            DeployOutcome outcome = choices.keepSetting(name, value);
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

    private String atNextStart(String name) {
        return choices.kept().stream().filter(kept -> kept.name().equals(name) && !kept.note().contains("has no effect"))
                .map(kept -> kept.choice().replaceFirst("^set ", "")).findFirst()
                .or(() -> Optional.ofNullable(bundles.getProperty(Flags.PROPERTY_PREFIX + name)))
                .or(() -> FlagTable.find(name).map(Flag::defaultValue)).orElse("");
    }

    private List<String> liveNames() {
        return Stream.concat(config.flags().keySet().stream().filter(FlagTable::isLive), live.values().keySet().stream()).distinct().sorted().toList();
    }

    /** The values in force. The command {@code log} changes the level without the flag. */
    private SortedMap<String, String> values() {
        SortedMap<String, String> values = new TreeMap<>(config.flags());
        values.putAll(live.values());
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

    private static Cell quoted(String value) {
        return value.isEmpty() ? Cell.of("").reads("''") : Cell.of(value);
    }
}
