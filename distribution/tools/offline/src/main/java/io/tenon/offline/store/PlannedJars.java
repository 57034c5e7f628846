package io.tenon.offline.store;

import io.tenon.api.deploy.FailedJarsFile;
import io.tenon.api.deploy.FileMetadata;
import io.tenon.api.disk.DurableFiles;
import io.tenon.cli.image.InstalledJars;
import io.tenon.runtime.plan.BundleJar;
import io.tenon.runtime.plan.ChoiceStore;
import io.tenon.runtime.plan.Choices;
import io.tenon.runtime.plan.Installation;
import io.tenon.runtime.plan.InvalidJarException;
import io.tenon.runtime.plan.Inventory;
import io.tenon.runtime.plan.Plan;
import io.tenon.spi.storage.StorageEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.osgi.framework.Constants;

/**
 * The jars that the {@link Plan} of a start adds to the installation: those of the folder {@code deploy}, and the copies in a data directory. Reading them
 * runs none of their code.
 *
 * @param problems a sentence for each jar that is left out
 */
record PlannedJars(Path home, List<BundleJar> added, List<String> problems) {
    private static final String ENGINE_BUNDLE = "io.tenon.storage.";
    private static final String ROOT = "root";
    private static final int WRITABLE_FOR_OTHERS = 0b000_010_010;
    private static final int STICKY = 0b1_000_000_000;

    /** @param engine keeps its copy in the plan, also if MANIFEST is lost or names another one */
    static PlannedJars read(Path home, Optional<MemberFolder> member, String engine) throws IOException {
        List<String> problems = new ArrayList<>();
        Optional<MemberFolder> keeper = member.filter(folder -> hasChoices(folder, problems));
        InstalledJars installed = InstalledJars.of(home);
        installed.refused().forEach((jar, reason) -> problems.add(jar + " " + reason));
        if (!Files.isDirectory(home.resolve("bundles")) || keeper.isEmpty() && installed.deployed().isEmpty()) {
            return new PlannedJars(home, List.of(), problems);
        }
        // The inventory takes a data directory, but the folder of this member may have been renamed.
        Path alias = Files.createTempDirectory("tenon-jars");
        Path link = new MemberFolder(alias, Optional.empty()).engines();
        try {
            Files.createDirectory(link.getParent());
            Path real = keeper.isPresent() ? Files.createSymbolicLink(link, keeper.get().engines().toRealPath()).toRealPath() : link;
            List<BundleJar> added = select(home, alias, engine, problem -> problems.add(problem.replace(link.toString(), real.toString())));
            return new PlannedJars(home, added, problems.stream().distinct().toList());
        } finally {
            Files.deleteIfExists(link);
            DurableFiles.deleteTree(alias);
        }
    }

    /** Damaged choices must not prevent a recovery with the jars of the folder. */
    private static boolean hasChoices(MemberFolder member, List<String> problems) {
        try {
            return !ChoiceStore.ofMember(member.member()).read().all().isEmpty();
        } catch (IOException | IllegalArgumentException unreadable) {
            problems.add("the kept jars are not used: " + unreadable.getMessage());
            return false;
        }
    }

    private static List<BundleJar> select(Path home, Path directory, String engine, Consumer<String> problems) throws IOException {
        Map<String, Path> places = Map.of(Inventory.FOLDER_PROPERTY, InstalledJars.deployFolder(home),
                Inventory.SETTINGS_PROPERTY, home.resolve("conf/deploy.conf"));
        Inventory inventory = new Inventory(name -> Optional.of(places.get(name)), directory, InstalledJars.self(), file -> {
            Path jar = file.startsWith(directory) || InstalledJars.self().equals(ROOT) ? requireOwn(file.toRealPath()) : file;
            return BundleJar.read(jar, BundleJar.digestOf(jar));
        });
        Plan.Inputs inputs = inventory.inputs(Installation.read(home),
                new Inventory.Situation(inventory.saved(), Choices.NONE, failedJars(directory), Set.of(engine)));
        inventory.files().values().stream().flatMap(file -> file.refusal().stream())
                .forEach(refusal -> problems.accept(InstalledJars.deployFolder(home).resolve(refusal.name()) + " " + refusal.text()));
        inputs.failed().values().forEach(reason -> problems.accept("a jar is left out: " + reason));
        return Plan.jars(inputs).stream().filter(jar -> !jar.isShipped()).toList();
    }

    private static Map<String, String> failedJars(Path directory) {
        try {
            return FailedJarsFile.read(FailedJarsFile.in(directory));
        } catch (IOException unreadable) {
            // A server also tries all jars again.
            return Map.of();
        }
    }

    /**
     * Prevents privilege escalation. A server can write any jar into its data directory, so another user must not run it, even if {@code deploy.conf} names
     * the server's user. The folders above it count too, because their owners could exchange the jar after this check.
     */
    private static Path requireOwn(Path jar) throws IOException, InvalidJarException {
        String self = InstalledJars.self();
        Path path = jar.getRoot();
        for (Path name : jar) {
            path = path.resolve(name);
            String owner = FileMetadata.of(path).owner();
            if (!owner.equals(self) && !owner.equals(ROOT)) {
                throw InvalidJarException.of("is not run as " + self + ", because " + path + " belongs to " + owner + "; run this command as that user");
            }
            int mode = (Integer) Files.getAttribute(path, "unix:mode", LinkOption.NOFOLLOW_LINKS);
            // Other users accept this, as their servers do: Kubernetes makes a volume writable for the pod's group.
            if (self.equals(ROOT) && (mode & WRITABLE_FOR_OTHERS) != 0 && (mode & STICKY) == 0) {
                throw InvalidJarException.of("is not run as root, because others may write to " + path);
            }
        }
        return jar;
    }

    /** True if the folder or the member has another version of a shipped engine, whether or not the plan uses it. */
    static boolean offersPatch(Path home, Optional<MemberFolder> member, String engine) throws IOException {
        InstalledJars installed = InstalledJars.of(home);
        if (Stream.concat(installed.refused().keySet().stream(), installed.deployed().stream()).anyMatch(jar -> isOfEngine(jar, engine))) {
            return true;
        }
        return member.isPresent() && hasChoices(member.get(), new ArrayList<>()) && ChoiceStore.ofMember(member.get().member()).read().all().stream()
                .anyMatch(choice -> choice.kind() != Choices.Kind.STATE && choice.subject().equals(ENGINE_BUNDLE + engine));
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

    /** The bundles of other authors that can see the contract of engines. An activator does not declare its services. */
    List<BundleJar> possibleEngines() throws IOException {
        if (added.isEmpty()) {
            return added;
        }
        Installation installation = Installation.read(home);
        return added.stream().filter(jar -> installation.find(jar.symbolicName()).isEmpty())
                .filter(jar -> jar.manifest().header(Constants.IMPORT_PACKAGE).contains(StorageEngine.class.getPackageName())
                        || !jar.manifest().header(Constants.DYNAMICIMPORT_PACKAGE).isEmpty() || !jar.manifest().header(Constants.REQUIRE_BUNDLE).isEmpty())
                .toList();
    }
}
