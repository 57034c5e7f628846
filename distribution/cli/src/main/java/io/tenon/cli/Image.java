package io.tenon.cli;

import io.tenon.api.deploy.BundleName;
import io.tenon.cli.profile.BundleSelection;
import io.tenon.cli.profile.BundleSelection.ProfileException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The server image on disk: {@code bin conf deploy bundles lib}. Bundles lie in folders named after their start level, such as
 * {@code bundles/3-state}.
 */
record Image(Path home) {

    /** Bundles of one start level, in the order to install them. */
    record StartLevel(int number, List<Path> bundles) {
    }

    /** The image that {@code bin/tenon} has set. */
    static Image current() {
        return new Image(Path.of(System.getProperty("tenon.home", ".")).toAbsolutePath().normalize());
    }

    Path deployFolder() {
        return home.resolve("deploy");
    }

    Path configuration(String file) {
        return home.resolve("conf").resolve(file);
    }

    /**
     * The start levels with the bundles of a profile only.
     *
     * @param also bundles to add to the profile
     */
    List<StartLevel> startLevels(String profile, Set<String> also) throws IOException, ProfileException {
        List<StartLevel> all = startLevels();
        Set<Path> chosen = BundleSelection.of(configuration("profiles.conf"), profile, also, all.stream().flatMap(level -> level.bundles().stream()).toList());
        return all.stream().map(level -> new StartLevel(level.number(), level.bundles().stream().filter(chosen::contains)
                .sorted((one, other) -> Boolean.compare(isOtherEngine(one), isOtherEngine(other))).toList())).toList();
    }

    /** A member begins to start when its parts are there. The engines that most members do not use can start beside it. */
    private static boolean isOtherEngine(Path jar) {
        String name = BundleName.ofFile(jar.getFileName().toString());
        return name.startsWith("storage-") && !name.equals("storage-mvstore");
    }

    /** @throws IOException if there is no folder of bundles, or one whose name has no level */
    List<StartLevel> startLevels() throws IOException {
        var levels = new TreeMap<Integer, List<Path>>();
        for (Path folder : children(home.resolve("bundles"))) {
            String name = folder.getFileName().toString();
            if (!name.matches("[1-9]-.+")) {
                throw new IOException(folder + " has no start level in its name");
            }
            List<Path> jars = children(folder).stream().filter(file -> file.toString().endsWith(".jar")).toList();
            levels.computeIfAbsent(name.charAt(0) - '0', _ -> new ArrayList<>()).addAll(jars);
        }
        return levels.entrySet().stream().map(level -> new StartLevel(level.getKey(), level.getValue())).toList();
    }

    private static List<Path> children(Path folder) throws IOException {
        try (Stream<Path> children = Files.list(folder)) {
            return children.sorted().toList();
        }
    }
}
