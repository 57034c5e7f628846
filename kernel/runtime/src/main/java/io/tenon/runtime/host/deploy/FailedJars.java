package io.tenon.runtime.host.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tenon.api.deploy.DeployOutcome;
import io.tenon.api.deploy.FailedJarsFile;
import io.tenon.api.disk.DurableFiles;
import io.tenon.runtime.plan.BundleManifest;
import io.tenon.runtime.plan.Choices;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The jars that the plan leaves out, by digest. A jar that was rolled back is also left out by later starts, unless it has worked before: then the cause may
 * lie elsewhere. A jar is tried again when it is touched, or when a bundle arrives that it may have lacked. Used by the deploy thread.
 */
final class FailedJars {
    private static final Logger LOG = LoggerFactory.getLogger(FailedJars.class);
    /** Follows the digest in the line that names the service which a banned jar has lacked. */
    private static final String SERVICE_KEY = ":service";

    private final Path file;
    private final Map<String, ChangeResult> results = new TreeMap<>();
    /** The lines for later starts, by their first word, and what the file has of them. */
    private final Map<String, String> banned = new TreeMap<>();
    private Map<String, String> saved;

    FailedJars(Path file) {
        this.file = file;
        try {
            banned.putAll(FailedJarsFile.read(file));
        } catch (IOException unreadable) {
            LOG.warn("cannot read the list of failed jars, so they are tried again file=\"{}\" reason=\"{}\"", file, unreadable.getMessage());
        }
        saved = Map.copyOf(banned);
        banned.keySet().stream().filter(key -> !key.endsWith(SERVICE_KEY)).forEach(digest -> results.put(digest, ChangeResult.rolledBack(
                banned.containsKey(digest + SERVICE_KEY) ? new Cause.MissingService(banned.get(digest + SERVICE_KEY)) : Cause.Kind.OTHER,
                "is left out, because it failed before: " + banned.get(digest) + "; touch the file to try it again", Duration.ZERO)));
    }

    /** @param stored has the jars that have worked */
    void add(String digest, ChangeResult result, Choices stored) {
        results.put(digest, result);
        // Without the ban, the next start would end in the same way.
        if (result.outcome() instanceof DeployOutcome.RolledBack && (result.cause() == Cause.Kind.FORCES_RESTART || !stored.hasJar(digest))) {
            banned.put(digest, OneLine.of(result.text()));
            banned.remove(digest + SERVICE_KEY);
            if (result.cause() instanceof Cause.MissingService(String type)) {
                banned.put(digest + SERVICE_KEY, OneLine.of(type));
            }
        }
    }

    Optional<DeployOutcome> outcome(String digest) {
        return Optional.ofNullable(results.get(digest)).map(ChangeResult::outcome);
    }

    /** The reason for each jar whose result meets the condition, in a map that the caller may change. */
    Map<String, String> reasons(Predicate<ChangeResult> condition) {
        Map<String, String> reasons = new TreeMap<>();
        results.entrySet().stream().filter(jar -> condition.test(jar.getValue())).forEach(jar -> reasons.put(jar.getKey(), jar.getValue().text()));
        return reasons;
    }

    /** A bundle has come or gone. Trying a refused jar again disturbs nothing, but a rollback does, so that needs a reason. */
    void retryAfter(BundleManifest changed, List<String> digests) {
        Map<String, String> due = reasons(result -> result.isRefused()
                || result.cause() instanceof Cause.MissingService(String type) && changed.offers().contains(BundleManifest.SERVICE + type));
        forget(digest -> digests.contains(digest) && due.containsKey(digest));
    }

    void forget(Predicate<String> digests) {
        results.keySet().removeIf(digests);
        banned.keySet().removeIf(key -> digests.test(key.replace(SERVICE_KEY, "")));
    }

    void save() throws IOException {
        if (!banned.equals(saved) && banned.isEmpty()) {
            Files.deleteIfExists(file);
        } else if (!banned.equals(saved)) {
            DurableFiles.replace(file, String.join("", banned.keySet().stream().map(jar -> jar + " " + banned.get(jar) + "\n").toList()).getBytes(UTF_8));
        }
        saved = Map.copyOf(banned);
    }
}
