package io.tenon.api.config;

import java.util.Optional;
import java.util.SortedMap;
import org.osgi.annotation.versioning.ProviderType;

/** The flags that have a {@link LiveFlag} now; {@code BundleChoices.set} changes any live flag. Provided by the kernel as a slot. Thread-safe. */
@ProviderType
public interface LiveFlags {

    /** Current values by name. */
    SortedMap<String, String> values();

    /** The value that was last {@linkplain #set set} since the node's start. A bundle reads it when it starts, so that its update keeps the value. */
    Optional<String> changed(String name);

    /**
     * Changes a value, and logs the change.
     *
     * @throws BadFlagException the flag cannot change while the node runs, or the value is invalid; nothing was changed
     */
    void set(String name, String value);
}
