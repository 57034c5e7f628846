package io.tenon.offline.added;

import io.tenon.api.deploy.BundleName;
import io.tenon.cli.image.InstalledJars;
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
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import org.osgi.framework.Constants;
import org.osgi.framework.Version;

/**
 * The bundles of an installation and of its folder {@code deploy}, as plain jars. Each has a class loader of its own, which stays open until the process ends.
 * Used by one thread.
 */
final class BundleJars {
    private final Consumer<String> warnings;
    private final Map<Path, ClassLoader> loaders = new HashMap<>();
    /** By symbolic name, in the order in which a node prefers them: the deployed ones, the newest first, and then the installation's. */
    private final Map<String, List<Path>> versions = new LinkedHashMap<>();

    private record Jar(Path file, String symbolicName, Version version) {
    }

    BundleJars(InstalledJars installed, Consumer<String> warnings) {
        this.warnings = warnings;
        installed.refused().forEach((jar, reason) -> warnings.accept(jar + " " + reason));
        List<Jar> shipped = read(installed.shipped());
        // The installation's bundles come first, so that another bundle cannot take the name of one of their commands.
        shipped.forEach(jar -> versions.put(jar.symbolicName, new ArrayList<>()));
        read(installed.deployed()).stream().sorted(Comparator.comparing(Jar::version).reversed())
                .forEach(jar -> versions.computeIfAbsent(jar.symbolicName, _ -> new ArrayList<>()).add(jar.file));
        shipped.forEach(jar -> versions.get(jar.symbolicName).add(jar.file));
    }

    private List<Jar> read(List<Path> files) {
        List<Jar> jars = new ArrayList<>();
        for (Path file : files) {
            try (JarFile jar = new JarFile(file.toFile(), false)) {
                Attributes headers = Optional.ofNullable(jar.getManifest()).map(Manifest::getMainAttributes).orElseGet(Attributes::new);
                jars.add(new Jar(file, BundleName.of(headers::getValue, file.toString()).symbolicName(),
                        Version.parseVersion(headers.getValue(Constants.BUNDLE_VERSION))));
            } catch (IOException | IllegalArgumentException unreadable) {
                warnings.accept(file + " is left out, because it cannot be read: " + unreadable.getMessage());
            }
        }
        return jars;
    }

    /**
     * The providers of a contract, from one version of each bundle: the first that has a usable one. So the commands of a recovery still work beside a broken
     * version, which a node would roll back, and beside one of an earlier release, which has none.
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
                return InstalledJars.loaderFor(jar);
            } catch (IOException noUrl) {
                throw new UncheckedIOException(noUrl);
            }
        });
    }
}
