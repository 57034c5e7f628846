package io.tenon.embedded.host;

import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.deploy.BundleName;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/** The flags that the server's bundles declare. They are read from the jars, because those of the tools are not on the class path. Thread-safe. */
final class BundleDeclarations {
    private final Map<Path, BundleFlags> byJar = new LinkedHashMap<>();
    /** Those of the bundles that clusters have added, by name. They stay, because all clusters of a process share one table of flags. */
    private final Map<String, BundleFlags> added = new LinkedHashMap<>();

    private BundleDeclarations(Path home) throws IOException {
        try (Stream<Path> files = Files.walk(home.resolve("bundles"), 2)) {
            for (Path jar : files.filter(file -> file.getFileName().toString().matches("tenon-.*\\.jar")).sorted().toList()) {
                try (ZipFile content = new ZipFile(jar.toFile())) {
                    BundleFlags.read(BundleName.ofFile(jar.getFileName().toString()), content).ifPresent(declared -> byJar.put(jar, declared));
                }
            }
        }
    }

    /** Reads them, and makes them flags of this process. */
    static BundleDeclarations declare(Path home) {
        try {
            BundleDeclarations declarations = new BundleDeclarations(home);
            DeclaredFlags.replace(List.copyOf(declarations.byJar.values()));
            return declarations;
        } catch (IOException unreadable) {
            throw new UncheckedIOException("cannot read the bundles in " + home, unreadable);
        }
    }

    /**
     * Makes the flags of added jars flags of this process too.
     *
     * @throws IllegalArgumentException a jar cannot be read, or declares a flag of another bundle
     */
    synchronized void add(List<Path> jars) {
        for (Path jar : jars) {
            Map<String, BundleFlags> next = new LinkedHashMap<>(added);
            try (JarFile content = new JarFile(jar.toFile())) {
                Attributes headers = content.getManifest() == null ? new Attributes() : content.getManifest().getMainAttributes();
                BundleFlags.read(BundleName.of(headers::getValue, jar.toString()).text(), content).ifPresent(flags -> next.put(flags.bundle(), flags));
            } catch (NoSuchFileException missing) {
                throw new IllegalArgumentException("there is no bundle " + jar + "; a test of a project's own jar has to run after the jar is packed", missing);
            } catch (IOException unreadable) {
                throw new IllegalArgumentException(jar + " cannot be read as a jar: " + unreadable.getMessage(), unreadable);
            }
            DeclaredFlags.replace(Stream.concat(byJar.values().stream(), next.values().stream()).toList());
            added.putAll(next);
        }
    }

    /** True if the bundle of this jar runs only when a flag asks for it. That includes the v2 API, which would cost each test its start time. */
    boolean isOnDemand(Path jar) {
        return byJar.containsKey(jar) && (byJar.get(jar).isOnDemand() || byJar.get(jar).bundle().equals("api-v2"));
    }

    /** @throws io.tenon.api.config.BadFlagException a bundle refuses the values of its flags */
    void check(NodeConfig config) {
        byJar.forEach((jar, declared) -> {
            try (URLClassLoader classes = new URLClassLoader(new URL[] {jar.toUri().toURL()}, getClass().getClassLoader())) {
                declared.check(config, classes::loadClass);
            } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
            }
        });
    }
}
