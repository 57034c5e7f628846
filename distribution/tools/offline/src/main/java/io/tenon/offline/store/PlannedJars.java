package io.tenon.offline.store;

import io.tenon.api.deploy.FailedJarsFile;
import io.tenon.api.deploy.FileMetadata;
import io.tenon.cli.image.InstalledJars;
import io.tenon.runtime.plan.BundleJar;
import io.tenon.runtime.plan.ChoiceStore;
import io.tenon.runtime.plan.Choices;
import io.tenon.runtime.plan.Installation;
import io.tenon.runtime.plan.InvalidJarException;
import io.tenon.runtime.plan.Inventory;
import io.tenon.runtime.plan.Plan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.osgi.framework.Constants;

/**
 * The jars that the {@link Plan} of a start takes from the folder {@code deploy}. The jars in a data directory are only named: a copy of that directory may
 * come from a compromised host, and its owner does not show that. Reading the jars runs none of their code.
 *
 * @param problems a sentence for each jar of the folder that is left out
 * @param keptOnly a sentence for each bundle of which only the data directory has the member's jar, by symbolic name
 */
record PlannedJars(Path home, List<BundleJar> added, List<String> problems, Map<String, String> keptOnly) {
    private static final String ENGINE_BUNDLE = "io.tenon.storage.";
    private static final Set<Choices.Kind> KINDS_WITH_JAR = Set.of(Choices.Kind.UPDATE, Choices.Kind.DEPLOYED, Choices.Kind.PROVIDER);
    private static final String ROOT = "root";
    private static final int WRITABLE_FOR_OTHERS = 0b000_010_010;
    private static final int STICKY = 0b1_000_000_000;

    static PlannedJars read(Path home, Optional<MemberFolder> member) throws IOException {
        List<String> problems = new ArrayList<>();
        InstalledJars installed = InstalledJars.of(home);
        installed.refused().forEach((jar, reason) -> problems.add(jar + " " + reason));
        List<BundleJar> added = !Files.isDirectory(home.resolve("bundles")) || installed.deployed().isEmpty() ? List.of()
                : select(home, member.map(PlannedJars::failedJars).orElse(Map.of()), problems::add);
        Map<String, String> keptOnly = member.map(folder -> keptOnly(folder, added, problems)).orElse(Map.of());
        return new PlannedJars(home, added, problems.stream().distinct().toList(), keptOnly);
    }

    /** Damaged choices must not prevent a recovery with the jars of the folder. */
    private static Map<String, String> keptOnly(MemberFolder member, List<BundleJar> added, List<String> problems) {
        ChoiceStore store = ChoiceStore.ofMember(member.member());
        Map<String, String> sentences = new TreeMap<>();
        try {
            store.read().all().stream().filter(choice -> KINDS_WITH_JAR.contains(choice.kind()))
                    .filter(choice -> added.stream().noneMatch(jar -> jar.digest().equals(choice.value())))
                    .forEach(choice -> sentences.putIfAbsent(choice.subject(), "the member's jar of " + choice.subject()
                            + " is not run from the data directory; if you trust that directory, deploy " + store.jar(choice.value())));
        } catch (IOException | IllegalArgumentException unreadable) {
            problems.add("the member's own jars are unknown: " + unreadable.getMessage());
        }
        return sentences;
    }

    private static List<BundleJar> select(Path home, Map<String, String> failed, Consumer<String> problems) throws IOException {
        Map<String, Path> places = Map.of(Inventory.FOLDER_PROPERTY, InstalledJars.deployFolder(home),
                Inventory.SETTINGS_PROPERTY, home.resolve("conf/deploy.conf"));
        Path emptyDirectory = Files.createTempDirectory("tenon-jars");
        try {
            Inventory inventory = new Inventory(name -> Optional.of(places.get(name)), emptyDirectory, InstalledJars.self(), file -> {
                Path jar = InstalledJars.self().equals(ROOT) ? requireOfRoot(file.toRealPath()) : file;
                return BundleJar.read(jar, BundleJar.digestOf(jar));
            });
            Plan.Inputs inputs = inventory.inputs(Installation.read(home), new Inventory.Situation(Choices.NONE, Choices.NONE, failed, Set.of()));
            inventory.files().values().stream().flatMap(file -> file.refusal().stream())
                    .forEach(refusal -> problems.accept(InstalledJars.deployFolder(home).resolve(refusal.name()) + " " + refusal.text()));
            failed.values().forEach(reason -> problems.accept("a jar is left out: " + reason));
            return Plan.jars(inputs).stream().filter(jar -> !jar.isShipped()).toList();
        } finally {
            Files.delete(emptyDirectory);
        }
    }

    private static Map<String, String> failedJars(MemberFolder member) {
        try {
            // The folder of this member may have been renamed.
            return FailedJarsFile.read(member.engines().resolve(FailedJarsFile.in(member.root()).getFileName()));
        } catch (IOException unreadable) {
            // A server also tries all jars again.
            return Map.of();
        }
    }

    /**
     * Prevents privilege escalation: root must not run a jar that a server can write, even if {@code deploy.conf} names the server's user. The folders above it
     * count too, because their owners could exchange the jar after this check.
     */
    private static Path requireOfRoot(Path jar) throws IOException, InvalidJarException {
        Path path = jar.getRoot();
        for (Path name : jar) {
            path = path.resolve(name);
            String owner = FileMetadata.of(path).owner();
            if (!owner.equals(ROOT)) {
                throw InvalidJarException.of("is not run as root, because " + path + " belongs to " + owner + "; run this command as that user");
            }
            int mode = (Integer) Files.getAttribute(path, "unix:mode", LinkOption.NOFOLLOW_LINKS);
            if ((mode & WRITABLE_FOR_OTHERS) != 0 && (mode & STICKY) == 0) {
                throw InvalidJarException.of("is not run as root, because others may write to " + path);
            }
        }
        return jar;
    }

    /** True if the folder or the member has another version of a shipped engine, whether or not the plan uses it. */
    boolean offersPatch(String engine) throws IOException {
        InstalledJars installed = InstalledJars.of(home);
        return keptOnly.containsKey(ENGINE_BUNDLE + engine)
                || Stream.concat(installed.refused().keySet().stream(), installed.deployed().stream()).anyMatch(jar -> isOfEngine(jar, engine));
    }

    /** The name of the file decides if its manifest cannot be read. */
    private static boolean isOfEngine(Path file, String engine) {
        // Opening a named pipe would block.
        if (!Files.isRegularFile(file)) {
            return false;
        }
        try (JarFile jar = new JarFile(file.toFile(), false)) {
            return Optional.ofNullable(jar.getManifest()).map(manifest -> manifest.getMainAttributes().getValue(Constants.BUNDLE_SYMBOLICNAME))
                    .filter(name -> name.split(";", -1)[0].strip().equals(ENGINE_BUNDLE + engine)).isPresent();
        } catch (IOException unreadable) {
            return file.getFileName().toString().contains(engine);
        }
    }

    /** The added version of a shipped engine, if there is one. */
    List<BundleJar> replacing(String engine) {
        return added.stream().filter(jar -> jar.symbolicName().equals(ENGINE_BUNDLE + engine)).toList();
    }

    /** True if the bundle has a component with this service. */
    static boolean provides(BundleJar jar, Class<?> contract) {
        return Pattern.compile("\\b" + Pattern.quote(contract.getName()) + "\\b").matcher(jar.manifest().header(Constants.PROVIDE_CAPABILITY)).find();
    }

    /** The bundles of other authors that can see a contract. An activator does not declare its services. */
    List<BundleJar> possibleProviders(Class<?> contract) throws IOException {
        if (added.isEmpty()) {
            return added;
        }
        Installation installation = Installation.read(home);
        return added.stream().filter(jar -> installation.find(jar.symbolicName()).isEmpty())
                .filter(jar -> jar.manifest().header(Constants.IMPORT_PACKAGE).contains(contract.getPackageName())
                        || !jar.manifest().header(Constants.DYNAMICIMPORT_PACKAGE).isEmpty() || !jar.manifest().header(Constants.REQUIRE_BUNDLE).isEmpty())
                .toList();
    }
}
