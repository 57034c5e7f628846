package io.tenon.offline.added;

import io.tenon.cli.image.BundleClassLoader;
import io.tenon.cli.image.InstalledJars;
import io.tenon.runtime.plan.BundleManifest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.jar.JarFile;

/**
 * The bundles of an installation and of its folder {@code deploy}, as plain jars. Each has a class loader of its own, which stays open until the process ends.
 * Used by one thread.
 */
final class BundleJars {
    private final Consumer<String> warnings;
    private final Map<Path, ClassLoader> loaders = new HashMap<>();
    /** By symbolic name, in the order in which a node prefers them: the deployed ones, the newest first, and then the installation's. */
    private final Map<String, List<Path>> versions = new LinkedHashMap<>();

    private record Jar(Path file, BundleManifest manifest) {

        String symbolicName() {
            return manifest.name().symbolicName();
        }
    }

    BundleJars(InstalledJars installed, Consumer<String> warnings) {
        this.warnings = warnings;
        installed.refused().forEach((jar, reason) -> warnings.accept(jar + " " + reason));
        List<Jar> shipped = read(installed.shipped());
        // The installation's bundles come first, so that another bundle cannot take the name of one of their commands.
        shipped.forEach(jar -> versions.put(jar.symbolicName(), new ArrayList<>()));
        read(installed.deployed()).stream().filter(jar -> fits(jar, shipped)).sorted(Comparator.comparing((Jar jar) -> jar.manifest.version()).reversed())
                .forEach(jar -> versions.computeIfAbsent(jar.symbolicName(), _ -> new ArrayList<>()).add(jar.file));
        shipped.forEach(jar -> versions.get(jar.symbolicName()).add(jar.file));
    }

    private boolean fits(Jar jar, List<Jar> shipped) {
        Optional<String> misfit = shipped.stream().filter(own -> own.symbolicName().equals(jar.symbolicName())).findFirst()
                .flatMap(own -> jar.manifest.misfit(own.manifest));
        misfit.ifPresent(reason -> warnings.accept(jar.file + " " + reason));
        return misfit.isEmpty();
    }

    private List<Jar> read(List<Path> files) {
        List<Jar> jars = new ArrayList<>();
        for (Path file : files) {
            try (JarFile jar = new JarFile(file.toFile(), false)) {
                jars.add(new Jar(file, BundleManifest.of(jar, file.toString())));
            } catch (IOException | IllegalArgumentException unreadable) {
                warnings.accept(file + " is left out, because it cannot be read: " + unreadable.getMessage());
            }
        }
        return jars;
    }

    /**
     * The providers of a contract, from one version of each bundle: the first that has a usable one. So the commands of a recovery still work beside a broken
     * version, which a node would roll back.
     */
    <T> List<JarServices.Provided<T>> load(Class<T> contract) {
        List<JarServices.Provided<T>> found = new ArrayList<>();
        for (List<Path> jars : versions.values()) {
            jars.stream().map(jar -> new JarServices(List.of(jar), this::loader, warnings).load(contract)).filter(provided -> !provided.isEmpty()).findFirst()
                    .ifPresent(found::addAll);
        }
        return found;
    }

    private ClassLoader loader(Path jar) {
        return loaders.computeIfAbsent(jar, _ -> {
            try {
                return new BundleClassLoader(jar);
            } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
            }
        });
    }
}
