package io.tenon.offline.store;

import io.tenon.api.config.BadFlagException;
import io.tenon.cli.image.InstalledJars;
import io.tenon.encryption.GcmEncryption;
import io.tenon.runtime.plan.BundleJar;
import io.tenon.spi.command.CommandException;
import io.tenon.spi.encryption.Encryption;
import io.tenon.spi.encryption.KeyProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.osgi.framework.BundleException;

/** Finds the cipher and the providers of keys that a server of this installation would use, as {@link Engines} finds an engine. */
public final class KeyBundles {
    private static final String SHIPPED_BUNDLE = "io.tenon.encryption";

    private KeyBundles() {
    }

    static Encryption cipher() throws IOException {
        return installedCipher().orElseThrow(() -> new CommandException("a key needs the bundle encryption, which this installation lacks"));
    }

    /** That of an added jar, or else the installation's, which may have been removed. */
    static Optional<Encryption> installedCipher() throws IOException {
        PlannedJars jars = PlannedJars.read(home(), Optional.empty());
        List<BundleJar> candidates = jars.added().stream().filter(jar -> jar.symbolicName().equals(SHIPPED_BUNDLE) || PlannedJars.provides(jar, Encryption.class))
                .toList();
        if (!candidates.isEmpty()) {
            return Optional.of(find(jars, new EngineFramework.Wanted<>(Encryption.class, "cipher", _ -> "", ""), candidates, "the added cipher is not usable"));
        }
        try {
            return Optional.of(new GcmEncryption());
        } catch (NoClassDefFoundError removed) {
            return Optional.empty();
        }
    }

    public static KeyProvider provider(String scheme) throws IOException {
        PlannedJars jars = PlannedJars.read(home(), Optional.empty());
        return find(jars, new EngineFramework.Wanted<>(KeyProvider.class, "provider of keys", KeyProvider::scheme, scheme), jars.possibleProviders(KeyProvider.class),
                "the provider of the keys " + scheme + ":NAME is missing: put its jar into " + InstalledJars.deployFolder(home()));
    }

    private static <T> T find(PlannedJars jars, EngineFramework.Wanted<T> wanted, List<BundleJar> candidates, String missing) throws IOException {
        List<String> problems = new ArrayList<>(jars.problems());
        Optional<T> found;
        try {
            found = candidates.isEmpty() ? Optional.empty() : EngineFramework.of(jars).find(wanted, candidates, problems::add);
        } catch (BundleException | BadFlagException unusable) {
            throw new IOException("the added jars cannot be used: " + unusable.getMessage(), unusable);
        }
        return found.orElseThrow(() -> new CommandException(Engines.printable(missing + problems.stream().map(problem -> "; " + problem).collect(Collectors.joining()))));
    }

    private static Path home() {
        return Path.of(System.getProperty("tenon.home", "."));
    }
}
