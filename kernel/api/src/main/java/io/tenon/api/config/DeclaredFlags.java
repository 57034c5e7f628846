package io.tenon.api.config;

import io.tenon.api.config.BundleFlags.Declared;
import io.tenon.api.config.BundleFlags.Setting;
import io.tenon.api.config.BundleFlags.Trait;
import io.tenon.api.deploy.BundleName;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The flags that bundles have declared, which {@link FlagTable} lists after its own. The table belongs to the process, as its command line does. A server
 * fills it from its installation and changes it when a bundle is deployed; in tools and tests it has the declarations on the class path. Bundles only read
 * it. Thread-safe.
 */
public final class DeclaredFlags {
    private static final String SEPARATOR = "\0";
    /** A value stays secret after its bundle is removed, because the command line still has it. */
    private static final Set<String> SECRET_NAMES = ConcurrentHashMap.newKeySet();

    private static volatile Optional<Table> table = Optional.empty();

    private record Table(Map<String, BundleFlags> bundles, Map<String, Declared> flags, Map<String, String> owners, List<BundleFlags> versions) {
    }

    private DeclaredFlags() {
    }

    /**
     * Replaces all declarations. For the kernel.
     *
     * @param versions may have several versions of one bundle: the last one counts, and flags that only an earlier one has stay valid
     * @throws BadFlagException a bundle declares a flag of etcd or of another bundle; nothing was changed
     */
    public static void replace(List<BundleFlags> versions) {
        table = Optional.of(tableOf(versions));
    }

    /**
     * Checks what {@link #replace} would check.
     *
     * @throws BadFlagException a bundle declares a flag of etcd or of another bundle
     */
    public static void requireCompatible(List<BundleFlags> versions) {
        tableOf(versions);
    }

    private static Table tableOf(List<BundleFlags> versions) {
        Table made = new Table(new TreeMap<>(), new LinkedHashMap<>(), new LinkedHashMap<>(), List.copyOf(versions));
        for (BundleFlags version : versions) {
            made.bundles.put(version.bundle(), version);
            for (Declared declared : version.flags()) {
                String name = declared.flag().name();
                String owner = made.owners.putIfAbsent(name, version.bundle());
                if (FlagTable.isBuiltIn(name) || (owner != null && !owner.equals(version.bundle()))) {
                    throw BadFlagException.refused("the bundle " + version.bundle() + " declares --" + name + ", which is a flag of "
                            + (owner == null ? "the server" : "the bundle " + owner));
                }
                made.flags.merge(name, declared, DeclaredFlags::keepingAuth);
                if (declared.traits().contains(Trait.SECRET)) {
                    SECRET_NAMES.add(name);
                }
            }
        }
        return made;
    }

    /** A later version cannot take back that a flag enables authentication, or the node would accept the flag and serve without it. */
    private static Declared keepingAuth(Declared earlier, Declared later) {
        Stream<Trait> kept = earlier.traits().stream().filter(trait -> trait == Trait.ENABLES_AUTH);
        return new Declared(later.flag(), Stream.concat(kept, later.traits().stream()).collect(Collectors.toUnmodifiableSet()));
    }

    private static Table table() {
        Optional<Table> known = table;
        return known.isPresent() ? known.get() : ClassPathTable.TABLE;
    }

    /** The version that counts of each bundle, by name. */
    public static Collection<BundleFlags> bundles() {
        return Collections.unmodifiableCollection(table().bundles.values());
    }

    /** The bundle that declares a flag; empty for the server's own flags. */
    public static Optional<String> owner(String flag) {
        return Optional.ofNullable(table().owners.get(flag));
    }

    /** True if any version of a bundle has the flag in this list. A deployed version may lack the line, and read the flag nevertheless. */
    public static boolean isListed(Setting list, String flag) {
        return table().versions.stream().anyMatch(version -> version.listed(list).contains(flag));
    }

    /** The bundle for which a flag is the {@linkplain Setting#SWITCH switch}. */
    public static Optional<String> switchedBy(String flag) {
        return table().versions.stream().filter(version -> flag.equals(version.settings().get(Setting.SWITCH))).map(BundleFlags::bundle).findFirst();
    }

    /** True if the flag belongs to this bundle, or any version of the bundle says that it reads the flag. */
    public static boolean reads(String bundle, String flag) {
        return bundle.equals(table().owners.get(flag)) || table().versions.stream().filter(version -> version.bundle().equals(bundle))
                .anyMatch(version -> version.listed(Setting.FOLLOWS).contains(flag) || version.listed(Setting.RESTARTS_WITH).contains(flag));
    }

    /** True if a bundle declares this flag with this trait. */
    public static boolean has(String flag, Trait trait) {
        Declared declared = table().flags.get(flag);
        return trait == Trait.SECRET ? SECRET_NAMES.contains(flag) : declared != null && declared.traits().contains(trait);
    }

    /** The names of the declared flags with this trait. */
    public static List<String> with(Trait trait) {
        return table().flags.keySet().stream().filter(flag -> has(flag, trait)).toList();
    }

    static Collection<Declared> flags() {
        return table().flags.values();
    }

    static Optional<Flag> find(String name) {
        return Optional.ofNullable(table().flags.get(name)).map(Declared::flag);
    }

    /** True if a flag exists and is neither empty, false nor zero. */
    public static boolean isSet(NodeConfig config, String flag) {
        if (!config.flags().containsKey(flag)) {
            return false;
        }
        return switch (FlagTable.find(flag).map(Flag::kind).orElse(FlagKind.TEXT)) {
            case BOOL -> config.isOn(flag);
            case INT, UINT, UINT32 -> config.number(flag) != 0;
            case DURATION -> config.duration(flag).isPositive();
            case TEXT, URLS, COMMA_LIST, STATE, FALLBACK, PROXY, PHASE -> !config.flags().get(flag).isBlank();
        };
    }

    /** The names of the bundles that run whatever the profile has: those of {@code --tenon-bundles}, and those that flags start. */
    public static Set<String> neededBundles(NodeConfig config) {
        Set<String> bundles = new HashSet<>(startedBundles(config).keySet());
        Stream.of(config.text("tenon-bundles").split(",", -1)).map(String::strip).filter(name -> !name.isEmpty()).forEach(bundles::add);
        return bundles;
    }

    /** The names of the bundles that the flags start, each with the flag that asks for it. */
    public static Map<String, String> startedBundles(NodeConfig config) {
        Map<String, String> started = new TreeMap<>();
        for (BundleFlags each : bundles()) {
            each.startedBy(config).ifPresent(flag -> {
                started.put(each.bundle(), flag);
                each.needs().forEach(needed -> started.putIfAbsent(needed, flag));
            });
        }
        return started;
    }

    /** Declarations as one text, for a framework property: the launcher and the bundles may have classes of their own. */
    public static String format(Collection<BundleFlags> versions) {
        return versions.stream().map(version -> version.bundle() + SEPARATOR + version.text()).collect(Collectors.joining(SEPARATOR));
    }

    /** The opposite of {@link #format}. */
    public static List<BundleFlags> parse(String formatted) {
        String[] parts = formatted.split(SEPARATOR, -1);
        List<BundleFlags> versions = new ArrayList<>();
        for (int at = 0; at + 1 < parts.length; at += 2) {
            versions.add(BundleFlags.parse(parts[at], parts[at + 1]));
        }
        return versions;
    }

    /** Read at its first use, which a server never makes. */
    private static final class ClassPathTable {
        static final Table TABLE = tableOf(read());

        private static List<BundleFlags> read() {
            List<BundleFlags> found = new ArrayList<>();
            try {
                for (URL resource : Collections.list(DeclaredFlags.class.getClassLoader().getResources(BundleFlags.RESOURCE))) {
                    try (InputStream content = resource.openStream()) {
                        found.add(BundleFlags.read(bundleOf(resource), content));
                    }
                }
            } catch (IOException unreadable) {
                throw new UncheckedIOException("cannot read " + BundleFlags.RESOURCE + " on the class path", unreadable);
            }
            found.sort(Comparator.comparing(BundleFlags::bundle));
            return found;
        }

        /** The name of the jar, or of the Maven module whose classes are not packed yet. */
        private static String bundleOf(URL resource) {
            String path = resource.getPath();
            String root = path.substring(0, path.lastIndexOf(BundleFlags.RESOURCE)).replaceFirst("(!|/target/(test-)?classes)?/$", "");
            return BundleName.ofFile(root.substring(root.lastIndexOf('/') + 1));
        }
    }
}
