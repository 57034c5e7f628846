package io.tenon.runtime.plan;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.jar.JarFile;

/**
 * The bundles that came with the server. They lie in folders that are named after their start level, such as {@code bundles/3-state}.
 *
 * @param jars   in the order in which they start
 * @param levels by symbolic name
 */
public record Installation(List<BundleJar> jars, Map<String, Integer> levels, Profiles profiles) {
    /** Libraries and the kernel have the levels up to this one. They are never replaced, except in the installation itself. */
    public static final int KERNEL_LEVEL = 2;
    /** Levels above this one are tools, which start after the member has begun to serve. */
    public static final int NODE_LEVEL = 4;
    static final String ENGINE_PREFIX = "storage-";

    /** @throws IOException there is no folder of bundles, the name of one has no level, or the profiles have a mistake */
    public static Installation read(Path home) throws IOException {
        List<BundleJar> jars = new ArrayList<>();
        Map<String, Integer> levels = new HashMap<>();
        for (Path folder : children(home.resolve("bundles"))) {
            String name = folder.getFileName().toString();
            if (!name.matches("[1-9]-.+")) {
                throw new IOException(folder + " has no start level in its name");
            }
            for (Path jar : children(folder).stream().filter(file -> file.toString().endsWith(".jar")).toList()) {
                jars.add(BundleJar.shipped(manifestOf(jar), jar));
                levels.putIfAbsent(jars.getLast().symbolicName(), name.charAt(0) - '0');
            }
        }
        // A member begins to start when its parts are there. The engines that most members do not use can start beside it.
        jars.sort(Comparator.comparing((BundleJar jar) -> levels.get(jar.symbolicName()))
                .thenComparing(jar -> jar.name().jar().startsWith(ENGINE_PREFIX) && !jar.name().jar().equals("storage-mvstore")));
        return new Installation(jars, levels, Profiles.read(home.resolve("conf/profiles.conf")));
    }

    private static BundleManifest manifestOf(Path file) {
        try (JarFile jar = new JarFile(file.toFile(), false)) {
            return BundleManifest.of(jar, file.toString());
        } catch (IOException | IllegalArgumentException damaged) {
            // The framework reports this if the plan has the bundle.
            return BundleManifest.of(Map.of(), file.toString());
        }
    }

    /** The entries of a folder, by name. */
    public static List<Path> children(Path folder) throws IOException {
        try (var children = Files.list(folder)) {
            return children.sorted().toList();
        }
    }

    public Optional<BundleJar> find(String symbolicName) {
        return jars.stream().filter(jar -> jar.symbolicName().equals(symbolicName)).findFirst();
    }

    /** As {@link BundleManifest#misfit}; empty for a bundle that the installation does not have. */
    public Optional<String> misfit(BundleManifest jar) {
        return find(jar.name().symbolicName()).flatMap(shipped -> jar.misfit(shipped.manifest()));
    }

    public boolean isKernelOrLibrary(String symbolicName) {
        return levels.getOrDefault(symbolicName, NODE_LEVEL) <= KERNEL_LEVEL;
    }
}
