package io.tenon.api.call;

import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The slowest calls that clients have sent to this member in the last quarter of an hour. Provided by the bundle {@code top}, and reached through
 * {@link io.tenon.api.contract.Contracts}. Thread-safe.
 */
@ProviderType
public interface SlowCalls {

    /** The slowest reads and the slowest other calls together, slowest first; few. */
    List<SlowCall> slowest();

    /** Clears the list. */
    void forget();
}
