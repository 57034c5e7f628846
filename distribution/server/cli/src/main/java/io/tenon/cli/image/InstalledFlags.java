package io.tenon.cli.image;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.deploy.BundleName;
import io.tenon.runtime.plan.BundleJar;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.osgi.framework.Constants;
import org.osgi.framework.Version;

/** The flags that the jars of an installation declare (ADR 59). Not changed once it is made. */
public final class InstalledFlags {
    /** Has a copy of each shipped declaration, so that a flag can name its bundle after the jar was removed. */
    private static final String COPIES = "lib/flags";
    /** Libraries and the runtime have no flags, and are the largest jars. */
    private static final char FIRST_LEVEL = '3';

    private final List<BundleFlags> shipped = new ArrayList<>();
    private final List<BundleFlags> deployed = new ArrayList<>();
    /** The jar of the declaration that counts, by bundle. */
    private final Map<String, Path> jars = new HashMap<>();
    private final Map<String, Path> shippedJars;
    private final Set<String> deployedBundles = new HashSet<>();
    /** The names of the bundles below {@code bundles}, and of those that were removed from there. */
    private final Set<String> present = new HashSet<>();
    private final Set<String> missing = new HashSet<>();
    private final Map<Path, String> refused;
    private final Path home;
    private final InstalledJars installed;

    /** A jar of the folder that declares flags. */
    private record Deployed(Path jar, Version version, BundleFlags flags) {
    }

    /** @param failed the jars of the folder that the node leaves out */
    private InstalledFlags(Path home, InstalledJars installed, Set<Path> failed) throws IOException {
        this.home = home;
        this.installed = installed;
        refused = new TreeMap<>(installed.refused());
        for (Path jar : installed.shipped()) {
            present.add(BundleName.ofFile(jar.getFileName().toString()));
            if (jar.getParent().getFileName().toString().charAt(0) >= FIRST_LEVEL) {
                addShipped(jar, home);
            }
        }
        shippedJars = Map.copyOf(jars);
        addMissing(home);
        List<Deployed> versions = new ArrayList<>();
        installed.deployed().forEach(jar -> readDeployed(jar, versions).ifPresent(versions::add));
        addDeployed(versions, failed);
    }

    /**
     * Reads the declarations, and makes them the process's.
     *
     * @throws IOException a jar below {@code bundles} or its declaration cannot be used; the message names it
     */
    public static InstalledFlags declare(Path home) throws IOException {
        return new InstalledFlags(home, InstalledJars.of(home), Set.of()).declared();
    }

    /**
     * As {@link #declare(Path)}, for the start of a node. The flags of a jar in the folder stay valid if the plan leaves it out, but its defaults and its check
     * do not count.
     *
     * @param planned the jars of the plan, which may be in the data directory
     */
    public static InstalledFlags declare(Path home, List<BundleJar> planned) throws IOException {
        InstalledJars installed = InstalledJars.of(home);
        List<Path> used = planned.stream().filter(jar -> !jar.isShipped()).map(BundleJar::copy).toList();
        List<Path> unused = installed.deployed().stream().filter(jar -> !used.contains(jar)).toList();
        return new InstalledFlags(home, new InstalledJars(installed.shipped(), Stream.concat(used.stream(), unused.stream()).toList(), installed.refused()),
                Set.copyOf(unused)).declared();
    }

    private InstalledFlags declared() throws IOException {
        try {
            DeclaredFlags.replace(all());
        } catch (BadFlagException conflict) {
            throw new IOException(conflict.getMessage() + "; remove its jar from " + home.resolve("bundles"), conflict);
        }
        return this;
    }

    private List<BundleFlags> all() {
        return Stream.concat(shipped.stream(), deployed.stream()).toList();
    }

    private void addShipped(Path jar, Path home) throws IOException {
        String name = BundleName.ofFile(jar.getFileName().toString());
        try (JarFile file = new JarFile(jar.toFile(), false)) {
            Optional<BundleFlags> own = file.getEntry(BundleFlags.RESOURCE) == null ? Optional.empty() : BundleFlags.read(nameOf(jar, headersOf(file)), file);
            own.ifPresent(flags -> jars.put(flags.bundle(), jar));
            own.ifPresent(flags -> present.add(flags.bundle()));
            own.ifPresent(shipped::add);
        } catch (BadFlagException invalid) {
            throw new IOException(jar + ": " + invalid.getMessage(), invalid);
        } catch (IOException damaged) {
            // The framework reports this if the profile has the bundle.
            refused.put(jar, "cannot be read: " + damaged.getMessage());
            addCopy(home.resolve(COPIES).resolve("tenon-" + name));
        }
    }

    private void addMissing(Path home) throws IOException {
        for (Path folder : InstalledJars.children(home.resolve(COPIES))) {
            String name = BundleName.ofFile(folder.getFileName().toString());
            if (!present.contains(name)) {
                missing.add(name);
                addCopy(folder);
            }
        }
    }

    private void addCopy(Path folder) throws IOException {
        Path copy = folder.resolve(BundleFlags.RESOURCE);
        if (Files.exists(copy)) {
            try (InputStream content = Files.newInputStream(copy)) {
                shipped.add(BundleFlags.read(BundleName.ofFile(folder.getFileName().toString()), content));
            } catch (BadFlagException invalid) {
                throw new IOException(folder + ": " + invalid.getMessage(), invalid);
            }
        }
    }

    /** A jar of the folder never keeps the node from starting: the node refuses it later, for the same reason. */
    private Optional<Deployed> readDeployed(Path jar, List<Deployed> earlier) {
        try (JarFile file = new JarFile(jar.toFile(), false)) {
            Attributes headers = headersOf(file);
            Version version = Version.parseVersion(headers.getValue(Constants.BUNDLE_VERSION));
            String name = nameOf(jar, headers);
            Optional<BundleFlags> flags = BundleFlags.read(name, file);
            if (flags.isPresent()) {
                DeclaredFlags.requireCompatible(Stream.of(shipped.stream(), earlier.stream().map(Deployed::flags), flags.stream()).flatMap(all -> all).toList());
            }
            deployedBundles.add(name);
            return flags.map(declared -> new Deployed(jar, version, declared));
        } catch (IOException | IllegalArgumentException unusable) {
            refused.put(jar, "cannot be used: " + unusable.getMessage());
            return Optional.empty();
        }
    }

    /** The last declaration of a bundle counts, so the version that the node runs comes last: the newest that has not failed, or the installation's. */
    private void addDeployed(List<Deployed> byName, Set<Path> failed) {
        for (Deployed version : byName) {
            if (failed.contains(version.jar)) {
                deployed.add(version.flags);
                shipped.stream().filter(flags -> flags.bundle().equals(version.flags.bundle())).forEach(deployed::add);
            }
        }
        for (Deployed version : byName.reversed().stream().filter(each -> !failed.contains(each.jar)).sorted(Comparator.comparing(Deployed::version)).toList()) {
            deployed.add(version.flags);
            jars.put(version.flags.bundle(), version.jar);
        }
    }

    private static Attributes headersOf(JarFile file) throws IOException {
        return file.getManifest() == null ? new Attributes() : file.getManifest().getMainAttributes();
    }

    private static String nameOf(Path jar, Attributes headers) {
        return BundleName.of(headers::getValue, jar.toString()).text();
    }

    /** The declarations, and the names of the flags that are set, as properties for the framework. */
    public Map<String, String> properties(List<String> given) {
        return Map.of("tenon.flags.shipped", DeclaredFlags.format(shipped), "tenon.flags.deployed", DeclaredFlags.format(deployed),
                "tenon.flags.given", String.join(",", given));
    }

    /** The flags that were changed although their bundle does not run, each with the name of that bundle. */
    public static Map<String, String> withoutEffect(NodeConfig config, List<BundleName> running) {
        Map<String, String> flags = new TreeMap<>();
        for (BundleFlags declared : DeclaredFlags.bundles()) {
            declared.changed(config).stream().filter(_ -> running.stream().noneMatch(name -> name.isCalled(declared.bundle())))
                    .forEach(flag -> flags.put(flag, declared.bundle()));
        }
        return flags;
    }

    /**
     * Lets each bundle check its flags.
     *
     * @throws BadFlagException one refuses them, or is missing
     */
    public void check(NodeConfig config) throws IOException {
        DeclaredFlags.startedBundles(config).forEach((bundle, flag) -> {
            if (missing.contains(bundle) && !deployedBundles.contains(bundle)) {
                throw BadFlagException.refused("--" + flag + " needs the bundle " + bundle + ", whose jar is neither below bundles/ nor in deploy/");
            }
        });
        for (BundleFlags flags : DeclaredFlags.bundles()) {
            if (jars.containsKey(flags.bundle()) && flags.setting(BundleFlags.Setting.CHECK).isPresent() && !flags.changed(config).isEmpty()) {
                check(flags, jars.get(flags.bundle()), config);
            }
        }
    }

    /**
     * The check of a deployed jar may have a bug, or need classes that only another jar exports. The node runs it again, and rolls the jar back if it fails
     * there, too. The installation's version would run then, so its check decides here.
     */
    private void check(BundleFlags flags, Path jar, NodeConfig config) throws IOException {
        try (URLClassLoader classes = new BundleClassLoader(jar)) {
            flags.check(config, classes::loadClass);
        } catch (BadFlagException refusal) {
            if (refusal.getCause() == null || !installed.deployed().contains(jar)) {
                throw refusal;
            }
            for (BundleFlags fallback : shipped) {
                if (fallback.bundle().equals(flags.bundle()) && shippedJars.containsKey(flags.bundle())) {
                    check(fallback, shippedJars.get(flags.bundle()), config);
                }
            }
        }
    }

    /** A line for each jar that is not used, and so may be the reason why a flag is unknown. */
    public List<String> unusedJars() {
        return refused.entrySet().stream().map(jar -> "no flags are read from " + jar.getKey() + ", which " + jar.getValue()).toList();
    }
}
