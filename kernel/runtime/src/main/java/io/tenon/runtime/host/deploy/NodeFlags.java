package io.tenon.runtime.host.deploy;

import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.FlagTable;
import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.request.RequestMemory;
import io.tenon.runtime.plan.ChoiceState;
import io.tenon.runtime.plan.ChoiceStore;
import io.tenon.runtime.plan.Choices;
import io.tenon.runtime.plan.ChosenFlags;
import io.tenon.runtime.plan.RankedChoice;
import java.io.IOException;
import java.util.AbstractMap;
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
 * The node's configuration, whose flags come and go with the bundles that declare them (ADR 59). The operator's choices override the configured
 * values. Changed by the deploy thread; any thread reads the configuration.
 */
public final class NodeFlags {
    private static final Logger LOG = LoggerFactory.getLogger(NodeFlags.class);

    private final Function<String, Optional<String>> properties;
    private final Function<String, Map<String, String>> lateValues;
    private final List<BundleFlags> shipped;
    private final NodeConfig config;
    /** The flags of bundles that were deployed after the start, and that the configuration sets. */
    private final Set<String> givenLate = new HashSet<>();
    /** The memory for requests, which the start has sized by its largest request. */
    final long requestMemoryBytes;
    private State state;
    private Choices stored;
    private Choices temporary = Choices.NONE;
    private ChosenFlags.Result now;
    /** The flags of the next start. */
    private volatile ChosenFlags.Result lasting;
    private volatile NodeConfig inForce;

    /**
     * The configured flags at one moment.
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
        stored = ChoiceStore.in(start.dataDirectory()).read();
        restore(new State(deployed, start.flags()));
        requestMemoryBytes = RequestMemory.ofHeap(inForce.limits()).limitBytes();
        config = new NodeConfig(start.name(), start.dataDirectory(), start.walDirectory(), start.urls(), start.bootstrap(), start.timing(), start.limits(),
                start.storage(), start.compaction(), start.leases(), start.watches(), start.compat(), new CurrentValues());
    }

    public NodeConfig config() {
        return config;
    }

    /** The values of this moment, which stay as they are. */
    NodeConfig inForce() {
        return inForce;
    }

    /** The choices of settings at this moment. */
    List<RankedChoice> choices() {
        return now.choices();
    }

    ChosenFlags.Result lasting() {
        return lasting;
    }

    /** Why the member must not restart by itself (ADR 53): a temporary protection or a raised quota would end. Called on any thread. */
    Optional<String> restartRefusal() {
        return FlagChanger.differences(lasting.config().flags(), inForce.flags()).stream().filter(flag -> flag.equals("quota-backend-bytes")
                || DeclaredFlags.has(flag, BundleFlags.Trait.PROTECTS)).findFirst().map(flag -> "the value of --" + flag + " is not kept");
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
            restore(new State(deployed, withValues(before.values, version.get(), deployed)));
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
        DeclaredFlags.replace(withShipped(deployed));
        // The installation's version may give a flag another type.
        values.entrySet().removeIf(flag -> FlagTable.find(flag.getKey()).flatMap(known -> known.complaint(flag.getValue())).isPresent());
        restore(new State(deployed, Flags.parse(values).flags()));
    }

    void restore(State earlier) {
        state = earlier;
        DeclaredFlags.replace(withShipped(earlier.deployed));
        resolve();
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

    /** Puts the settings of these choices in force. This tells no reader. */
    void use(Choices kept, Choices untilRestart) {
        if (!kept.equals(stored) || !untilRestart.equals(temporary)) {
            stored = kept;
            temporary = untilRestart;
            resolve();
        }
    }

    private void resolve() {
        lasting = chosen().with(stored);
        now = temporary.of(Choices.Kind.SETTING).isEmpty() ? lasting : chosen().with(new ChoiceState(stored, temporary).inForce());
        inForce = now.config();
    }

    ChosenFlags chosen() {
        return new ChosenFlags(state.values, Stream.concat(given().stream(), givenLate.stream()).toList());
    }

    /** The names of the flags that the launcher has found set. */
    List<String> given() {
        return properties.apply("tenon.flags.given").filter(names -> !names.isEmpty()).map(names -> List.of(names.split(","))).orElse(List.of());
    }

    /** The values in force. */
    private final class CurrentValues extends AbstractMap<String, String> implements NodeConfig.Changing {

        @Override
        public NodeConfig inForce() {
            return inForce;
        }

        @Override
        public Set<Entry<String, String>> entrySet() {
            return inForce.flags().entrySet();
        }

        @Override
        public boolean containsKey(Object name) {
            return inForce.flags().containsKey(name);
        }

        @Override
        public String get(Object name) {
            return inForce.flags().get(name);
        }
    }
}
