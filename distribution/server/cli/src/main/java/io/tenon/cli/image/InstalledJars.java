package io.tenon.cli.image;

import io.tenon.api.deploy.DeploySettings;
import io.tenon.api.deploy.FileMetadata;
import io.tenon.api.deploy.TrustPolicy;
import io.tenon.runtime.plan.Installation;
import io.tenon.runtime.plan.Inventory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The jars of an installation, and those of its folder {@code deploy}.
 *
 * @param shipped  below {@code bundles}, by start level and name
 * @param deployed the jars of the folder that {@code conf/deploy.conf} trusts, by name
 * @param refused  the other jars of the folder, each with a reason that follows its name in a sentence
 */
public record InstalledJars(List<Path> shipped, List<Path> deployed, Map<Path, String> refused) {
    /** A system property that names another folder, so that nodes of one installation may have folders of their own. */
    public static final String DEPLOY_FOLDER = Inventory.FOLDER_PROPERTY;

    /** Lists the files, and opens no jar. */
    public static InstalledJars of(Path home) throws IOException {
        List<Path> shipped = new ArrayList<>();
        for (Path level : children(home.resolve("bundles"))) {
            shipped.addAll(jarsIn(level));
        }
        Path folder = deployFolder(home);
        Map<Path, String> refused = new TreeMap<>();
        List<Path> deployed = new ArrayList<>();
        // The node reports a folder that it cannot read.
        for (Path jar : Files.isReadable(folder) ? jarsIn(folder) : List.<Path>of()) {
            complaint(home, jar).ifPresentOrElse(reason -> refused.put(jar, reason), () -> deployed.add(jar));
        }
        return new InstalledJars(List.copyOf(shipped), List.copyOf(deployed), refused);
    }

    public static Path deployFolder(Path home) {
        return Path.of(System.getProperty(DEPLOY_FOLDER, home.resolve("deploy").toString()));
    }

    private static Optional<String> complaint(Path home, Path jar) {
        try {
            Path file = home.resolve("conf/deploy.conf");
            DeploySettings settings = Files.exists(file) ? DeploySettings.read(file) : DeploySettings.DEFAULT;
            if (!settings.watches()) {
                return Optional.of("is not used: " + file + " turns the folder off");
            }
            TrustPolicy policy = settings.policy(self());
            FileMetadata metadata = FileMetadata.of(jar);
            return policy.complaintAboutFolder(FileMetadata.of(jar.toAbsolutePath().getParent().toRealPath()))
                    .map(reason -> "is in a folder that " + reason).or(() -> policy.complaintAboutFile(metadata));
        } catch (IOException unreadable) {
            return Optional.of("cannot be checked: " + unreadable.getMessage());
        }
    }

    /** A user without a name, as in many containers, owns files under its number. */
    public static String self() throws IOException {
        String name = System.getProperty("user.name");
        return name.equals("?") ? Files.getOwner(Path.of("/proc/self")).getName() : name;
    }

    private static List<Path> jarsIn(Path folder) throws IOException {
        return children(folder).stream().filter(file -> file.toString().endsWith(".jar")).toList();
    }

    static List<Path> children(Path folder) throws IOException {
        return Files.isDirectory(folder) ? Installation.children(folder) : List.of();
    }
}
