package io.tenon.offline.store;

import io.tenon.api.config.BadFlagException;
import io.tenon.cli.image.InstalledJars;
import io.tenon.runtime.plan.BundleJar;
import io.tenon.spi.command.CommandException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.storage.bolt.BoltEngine;
import io.tenon.storage.memory.MemoryEngine;
import io.tenon.storage.mvstore.MvStoreEngine;
import io.tenon.storage.rocksdb.RocksEngine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.osgi.framework.BundleException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the storage engine that a server of this installation would use. */
public final class Engines {
    /** A small cache: a whole store is read or written once, and a larger one would not help. */
    public static final EngineOptions OPTIONS = new EngineOptions(32L << 20, true);
    private static final Logger LOG = LoggerFactory.getLogger(Engines.class);

    private Engines() {
    }

    /** An engine of the installation or of its folder {@code deploy}, for a new data directory. */
    public static StorageEngine of(String id) throws CommandException {
        return find(id, Optional.empty());
    }

    /** As {@link #of(String)}, but without the jars that have failed in this member. A message names the jars that only its data directory has. */
    public static StorageEngine of(String id, MemberFolder member) throws CommandException {
        return find(id, Optional.of(member));
    }

    /** False for an engine of an added jar, whose files and failures are unknown here. */
    public static boolean isShipped(StorageEngine engine) {
        return engine.getClass().getClassLoader() == Engines.class.getClassLoader();
    }

    /** True if the installation has an engine with this id, although an added jar may have another version of it. */
    public static boolean isShippedId(String id) {
        return shipped(id).isPresent();
    }

    private static StorageEngine find(String id, Optional<MemberFolder> member) throws CommandException {
        Path home = Path.of(System.getProperty("tenon.home", "."));
        Optional<StorageEngine> shipped = shipped(id);
        List<String> problems = new ArrayList<>();
        try {
            PlannedJars jars = PlannedJars.read(home, member);
            // Only another version of its own bundle replaces a shipped engine.
            List<BundleJar> candidates = shipped.isPresent() ? jars.replacing(id) : jars.possibleProviders(StorageEngine.class);
            Optional<StorageEngine> added = candidates.isEmpty() ? Optional.empty() : EngineFramework.of(jars)
                    .find(new EngineFramework.Wanted<>(StorageEngine.class, "engine", StorageEngine::id, id), candidates, problems::add);
            if (added.isPresent()) {
                candidates.stream().map(BundleJar::symbolicName).filter(jars.keptOnly()::containsKey).forEach(bundle ->
                        LOG.warn("the deployed version of the storage engine {} is used; {}", id, printable(jars.keptOnly().get(bundle))));
                return added.get();
            }
            if (shipped.isEmpty() || jars.offersPatch(id)) {
                problems.addAll(jars.problems());
                problems.addAll(jars.keptOnly().values());
            }
        } catch (IOException | BundleException | BadFlagException unusable) {
            problems.add("the added jars cannot be used: " + unusable.getMessage());
        }
        String reasons = problems.stream().map(problem -> "; " + problem).collect(Collectors.joining());
        if (shipped.isPresent() && !problems.isEmpty()) {
            LOG.warn("the installation's version of the storage engine {} is used{}", id, printable(reasons));
        }
        return shipped.orElseThrow(() -> new CommandException(printable("the storage engine " + id + " is missing: put its jar into "
                + InstalledJars.deployFolder(home) + " (the installation has bolt, memory, mvstore and rocksdb)" + reasons)));
    }

    /** Names and reasons come from files of others, so their control characters must not reach the terminal. */
    static String printable(String text) {
        return text.replaceAll("\\p{Cc}", "?");
    }

    private static Optional<StorageEngine> shipped(String id) {
        return switch (id) {
            case "bolt" -> Optional.of(new BoltEngine());
            case "memory" -> Optional.of(new MemoryEngine());
            case "mvstore" -> Optional.of(new MvStoreEngine());
            case "rocksdb" -> Optional.of(new RocksEngine());
            default -> Optional.empty();
        };
    }
}
