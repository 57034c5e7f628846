package io.tenon.shell.command;

import io.tenon.api.Slot;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.Flag;
import io.tenon.api.config.FlagTable;
import io.tenon.api.config.LiveFlags;
import io.tenon.api.config.LogLevels;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.Secrets;
import io.tenon.api.deploy.BundleChoices;
import io.tenon.api.deploy.BundleChoices.Lifetime;
import io.tenon.api.deploy.DeployOutcome;
import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;
import io.tenon.shell.text.Table;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code tenon:config}: the flags in force, and those that may change while the node runs. */
@Component(service = {Command.class, ConfigCommand.class}, immediate = true)
@Command.Name(function = "config")
public final class ConfigCommand extends Command {
    private static final String ALL = "--all";
    private static final String LOG_LEVEL = "log-level";
    private static final Help HELP = new Help("the flags in force; sets those that may change live", List.of(
            "config                    flags that differ from their default, and those that may change while the node runs",
            "config --all              every flag",
            "config set FLAG VALUE     changes such a flag until the node's next start; the others are read only at start",
            "config set ... --keep     keeps the value across restarts, until the flag itself is changed"),
            "config set log-level debug");

    private final BundleContext bundles;
    private final NodeConfig config;
    private final LiveFlags live;
    private final LogLevels log;
    private final BundleChoices choices;

    @Activate
    public ConfigCommand(BundleContext bundles, @Reference NodeConfig config, @Reference(target = Slot.TARGET) LiveFlags live,
                         @Reference(target = Slot.TARGET) LogLevels log, @Reference(target = Slot.TARGET) BundleChoices choices) {
        super(HELP);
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
            case 1 -> before.getFirst().equals("set") ? List.copyOf(values().keySet()) : List.of(JSON);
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
        String name = arguments.next().orElseThrow(() -> arguments.complaint("set which flag?")).replaceFirst("^--", "");
        String value = arguments.next().orElseThrow(() -> arguments.complaint("set " + name + " to what?"));
        arguments.end();
        String before = liveValue(arguments, name);
        set(name, value);
        String now = values().getOrDefault(name, value);
        Permanence permanence = List.of(value, now).contains(configured(name)) ? Permanence.AS_CONFIGURED : Permanence.TEMPORARY;
        if (lifetime == Lifetime.KEPT) {
            DeployOutcome outcome = choices.keepSetting(name, value);
            if (!outcome.isDone()) {
                set(name, before);
                throw new IllegalStateException(outcome.text());
            }
            permanence = Permanence.KEPT;
        }
        Report report = new Report().fact(name, "value", Cell.of(now));
        return arguments.wantsJson() ? arguments.answer(permanence.addTo(report)) : permanence.addTo(report.text());
    }

    /** Gives a live flag the value that a start would give it. Does nothing for any other name. */
    void restore(String name) {
        if (values().containsKey(name)) {
            set(name, configured(name));
        }
    }

    private String configured(String name) {
        return Optional.ofNullable(config.flags().get(name)).or(() -> FlagTable.find(name).map(Flag::defaultValue)).orElse("");
    }

    private void set(String name, String value) {
        if (name.equals(LOG_LEVEL)) {
            log.set(LogLevels.ROOT, value);
        } else {
            live.set(name, value);
        }
    }

    /** Fails for a flag that cannot change while the node runs. */
    private String liveValue(CommandArguments arguments, String name) {
        SortedMap<String, String> values = values();
        if (values.containsKey(name)) {
            return values.get(name);
        }
        if (FlagTable.find(name).isEmpty()) {
            throw arguments.complaint("there is no flag " + name);
        }
        DeclaredFlags.owner(name).ifPresent(owner -> requireRunning(arguments, name, owner));
        throw arguments.complaint("--" + name + " is read only at start; these change while the node runs: " + String.join(", ", values.keySet()));
    }

    /** Only a running bundle tells which of its flags may change. */
    private void requireRunning(CommandArguments arguments, String flag, String owner) {
        List<Bundle> installed = new BundleNames(bundles).called(owner);
        if (installed.stream().noneMatch(bundle -> bundle.getState() == Bundle.ACTIVE)) {
            throw arguments.complaint("--" + flag + " belongs to the bundle " + owner + ", which "
                    + (installed.isEmpty() ? "the node's profile and flags leave out" : "is stopped") + "; 'start " + owner + "' starts it");
        }
    }

    /** The current values of the flags that may change while the node runs. */
    private SortedMap<String, String> values() {
        SortedMap<String, String> values = new TreeMap<>(live.values());
        values.put(LOG_LEVEL, log.levels().getOrDefault(LogLevels.ROOT, ""));
        return values;
    }

    private Report show(boolean all) {
        Map<String, Flag> table = FlagTable.of(config.compat());
        SortedMap<String, String> now = values();
        SortedMap<String, String> every = new TreeMap<>(config.flags());
        every.putAll(now);
        Table shown = Table.of("flag", "value", "default", "changes");
        every.forEach((name, value) -> {
            String usual = Optional.ofNullable(table.get(name)).map(Flag::defaultValue).orElse("");
            boolean changes = now.containsKey(name);
            if (all || changes || !value.equals(usual)) {
                shown.row(Cell.of(name), quoted(Secrets.shown(name, value)), quoted(usual), Cell.of(changes ? "live" : "at start"));
            }
        });
        return new Report().table("flags", shown, "every flag has its default");
    }

    private static Cell quoted(String value) {
        return value.isEmpty() ? Cell.of("").reads("''") : Cell.of(value);
    }
}
