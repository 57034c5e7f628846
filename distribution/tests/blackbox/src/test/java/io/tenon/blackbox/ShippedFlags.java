package io.tenon.blackbox;

import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.deploy.BundleName;
import io.tenon.harness.ServerKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/** The flags that the bundles of the built server declare, for tests that do the launcher's work themselves. */
public final class ShippedFlags {

    private ShippedFlags() {
    }

    public static List<BundleFlags> read() {
        List<BundleFlags> declared = new ArrayList<>();
        for (Path jar : jars()) {
            try (ZipFile zip = new ZipFile(jar.toFile())) {
                BundleFlags.read(nameOf(jar), zip).ifPresent(declared::add);
            } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
            }
        }
        return declared;
    }

    /** Runs the checks of the declared flags, each with the classes of its bundle. */
    public static void check(NodeConfig config) {
        for (BundleFlags declared : DeclaredFlags.bundles().stream().filter(bundle -> !bundle.changed(config).isEmpty()).toList()) {
            Path jar = jars().stream().filter(one -> nameOf(one).equals(declared.bundle())).findFirst().orElseThrow();
            try (URLClassLoader classes = new URLClassLoader(new URL[] {jar.toUri().toURL()}, ShippedFlags.class.getClassLoader())) {
                declared.check(config, classes::loadClass);
            } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
            }
        }
    }

    private static String nameOf(Path jar) {
        return BundleName.ofFile(jar.getFileName().toString());
    }

    private static List<Path> jars() {
        try (Stream<Path> files = Files.walk(ServerKind.image().resolve("bundles"), 2)) {
            return files.filter(file -> file.toString().endsWith(".jar")).sorted().toList();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
