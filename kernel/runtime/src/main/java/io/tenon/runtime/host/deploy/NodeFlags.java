package io.tenon.runtime.host.deploy;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.Flag;
import io.tenon.api.config.FlagTable;
import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.Secrets;
import io.tenon.runtime.plan.ChoiceStore;
import io.tenon.runtime.plan.Choices;
import java.io.IOException;
import java.util.AbstractMap;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's configuration, whose flags come and go with the bundles that declare them (ADR 59). A flag keeps its value as long as it exists. Changed by
 * the deploy thread; any thread reads the configuration.
 */
public final class NodeFlags {
    private static final Logger LOG = LoggerFactory.getLogger(NodeFlags.class);

    private final Function<String, Optional<String>> properties;
    private final Function<String, Map<String, String>> lateValues;
    private final List<BundleFlags> shipped;
    private final NodeConfig config;
    /** The configured values of the flags that have a kept value. */
    private final Map<String, String> overridden = new HashMap<>();
    /** The flags of bundles that were deployed after the start, and that the configuration sets. */
    private final Set<String> givenLate = new HashSet<>();
    private volatile State state;

    /**
     * The flags at one moment.
     *
     * @param deployed declarations that did not come with the installation, oldest first
     */
    record State(List<BundleFlags> deployed, Map<String, String> values) {
    }

    /**
     * @param properties of the framework, in which the launcher hands over the flags and their declarations
     * @param lateValues the launcher's function that finds values for new declarations
     */
    public NodeFlags(Function<String, Optional<String>> properties, Function<String, Map<String, String>> lateValues) throws IOException {
        this.properties = properties;
        this.lateValues = lateValues;
        // The host of an embedded server has declared them already.
        shipped = properties.apply("tenon.flags.shipped").map(DeclaredFlags::parse).orElseGet(() -> List.copyOf(DeclaredFlags.bundles()));
        List<BundleFlags> deployed = properties.apply("tenon.flags.deployed").map(DeclaredFlags::parse).orElse(List.of());
        DeclaredFlags.replace(withShipped(deployed));
        Map<String, String> given = new HashMap<>();
        Flags.names().forEach(name -> atStart(name).ifPresent(value -> given.put(name, value)));
        NodeConfig start = Flags.parse(given);
        state = new State(deployed, start.flags());
        keep(ChoiceStore.in(start.dataDirectory()).read());
        start = overridden.isEmpty() ? start : Flags.parse(state.values);
        config = new NodeConfig(start.name(), start.dataDirectory(), start.walDirectory(), start.urls(), start.bootstrap(), start.timing(), start.limits(),
                start.storage(), start.compaction(), start.leases(), start.watches(), start.compat(), new CurrentValues());
    }

    public NodeConfig config() {
        return config;
    }

    private Optional<String> atStart(String name) {
        return properties.apply(Flags.PROPERTY_PREFIX + name);
    }

    private List<BundleFlags> withShipped(List<BundleFlags> deployed) {
        return Stream.concat(shipped.stream(), deployed.stream()).toList();
    }

    /**
     * Adds the flags of a version that is about to be installed.
     *
     * @return the state to {@link #restore} if the version fails
     * @throws IllegalArgumentException a flag belongs to another bundle, or its value does not fit; nothing was changed
     */
    State declare(Optional<BundleFlags> version) {
        State before = state;
        if (version.isEmpty()) {
            return before;
        }
        List<BundleFlags> deployed = Stream.concat(before.deployed.stream().filter(other -> !other.equals(version.get())), version.stream()).toList();
        DeclaredFlags.replace(withShipped(deployed));
        try {
            state = new State(deployed, withValues(before.values, version.get(), deployed));
        } catch (IllegalArgumentException refused) {
            restore(before);
            throw refused;
        }
        warnOfDropped(before.deployed, version.get().bundle(), version.get().flags().stream().map(declared -> declared.flag().name()).toList());
        return before;
    }

    private Map<String, String> withValues(Map<String, String> before, BundleFlags version, List<BundleFlags> deployed) {
        Map<String, String> values = new LinkedHashMap<>(before);
        List<String> added = version.flags().stream().map(declared -> declared.flag().name()).filter(name -> !before.containsKey(name)).toList();
        Map<String, String> late = added.isEmpty() ? Map.of() : lateValues.apply(DeclaredFlags.format(withShipped(deployed)));
        added.forEach(name -> atStart(name).or(() -> Optional.ofNullable(late.get(name))).ifPresent(value -> values.put(name, value)));
        added.stream().filter(late::containsKey).forEach(givenLate::add);
        return Flags.parse(values).flags();
    }

    /** Removes the flags that only deployed versions of a bundle had. */
    void withdraw(String bundle) {
        List<BundleFlags> deployed = state.deployed.stream().filter(version -> !version.bundle().equals(bundle)).toList();
        warnOfDropped(state.deployed, bundle, List.of());
        Map<String, String> values = new LinkedHashMap<>(state.values);
        values.keySet().removeIf(name -> DeclaredFlags.owner(name).filter(bundle::equals).isPresent() && !isShipped(name));
        restore(new State(deployed, Collections.unmodifiableMap(values)));
    }

    void restore(State earlier) {
        state = earlier;
        DeclaredFlags.replace(withShipped(earlier.deployed));
    }

    /** The next start cannot name the bundle of such a flag any more. */
    private void warnOfDropped(List<BundleFlags> deployed, String bundle, List<String> kept) {
        deployed.stream().filter(version -> version.bundle().equals(bundle)).flatMap(version -> version.changed(config).stream()).distinct()
                .filter(name -> !kept.contains(name) && !isShipped(name))
                .forEach(name -> LOG.warn("a flag that is set has lost its bundle flag={} bundle={} hint=\"{}\"", name, bundle,
                        "remove the flag: on the command line it would end the next start"));
    }

    private boolean isShipped(String flag) {
        return shipped.stream().flatMap(version -> version.flags().stream()).anyMatch(declared -> declared.flag().name().equals(flag));
    }

    /**
     * Replaces the configured values with the kept ones, except where the flag was changed after the choice.
     *
     * @return the conflicts, by flag
     */
    Map<String, String> keep(Choices choices) {
        Map<String, String> values = new LinkedHashMap<>(state.values);
        overridden.forEach(values::replace);
        overridden.clear();
        Map<String, String> conflicts = new HashMap<>();
        for (Choices.Choice choice : choices.of(Choices.Kind.SETTING)) {
            String flag = choice.subject();
            try {
                String given = Optional.ofNullable(values.get(flag)).orElseThrow(() -> BadFlagException.refused("no bundle declares this flag"));
                Map<String, String> next = new LinkedHashMap<>(values);
                next.put(flag, choice.value());
                String kept = Flags.parse(next).flags().get(flag);
                if (!given.equals(kept) && !asBase(flag, given).equals(choice.fact(Choices.Fact.BASE))) {
                    throw BadFlagException.refused("the flags were changed later, to '" + Secrets.shown(flag, asBase(flag, given)) + "'");
                } else if (!given.equals(kept) && isSet(flag, given)) {
                    conflicts.put(flag, "a kept value overrides --" + flag + "=" + Secrets.shown(flag, given));
                }
                overridden.put(flag, values.put(flag, kept));
            } catch (BadFlagException refused) {
                conflicts.put(flag, "the kept value of --" + flag + " has no effect: " + refused.getMessage());
            }
        }
        state = new State(state.deployed, Collections.unmodifiableMap(values));
        return conflicts;
    }

    /** True if the flag has a kept value. */
    public boolean isKept(String flag) {
        return overridden.containsKey(flag);
    }

    /** The value of a flag without the kept choices. */
    String configured(String flag) {
        return asBase(flag, overridden.getOrDefault(flag, state.values.getOrDefault(flag, "")));
    }

    /** The names of the flags that the launcher has found set. */
    List<String> given() {
        return properties.apply("tenon.flags.given").filter(names -> !names.isEmpty()).map(names -> List.of(names.split(","))).orElse(List.of());
    }

    private boolean isSet(String flag, String value) {
        return given().contains(flag) || givenLate.contains(flag) || !value.equals(FlagTable.find(flag).map(Flag::defaultValue).orElse(""));
    }

    /** A flag that is set to its default differs from an absent one. A kept retention of one hour must not become one revision when the mode changes. */
    private String asBase(String flag, String value) {
        return (isSet(flag, value) ? value : "(not set)")
                + (flag.equals("auto-compaction-retention") ? " with --auto-compaction-mode=" + state.values.get("auto-compaction-mode") : "");
    }

    /** The values of the current state. */
    private final class CurrentValues extends AbstractMap<String, String> {

        @Override
        public Set<Entry<String, String>> entrySet() {
            return state.values.entrySet();
        }

        @Override
        public boolean containsKey(Object name) {
            return state.values.containsKey(name);
        }

        @Override
        public String get(Object name) {
            return state.values.get(name);
        }
    }
}
