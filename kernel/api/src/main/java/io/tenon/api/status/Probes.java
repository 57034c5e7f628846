package io.tenon.api.status;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ProviderType;

/** Runs the checks of the HTTP probes within the process, for the trial of a rollout. The listener registers it without a slot. Thread-safe. */
@ProviderType
public interface Probes {
    /** The paths of the probes. */
    List<String> PATHS = List.of("/livez", "/readyz", "/health");

    /**
     * The reason why a request without parameters would fail; empty if it would get 200. The result may complete on a loop, so its dependents must not block.
     *
     * @param path one of {@link #PATHS}
     */
    CompletionStage<Optional<String>> failure(String path);
}
