package io.tenon.api.deploy;

import org.osgi.annotation.versioning.ProviderType;

/** Tells the update of a bundle from its stop, for a user of its services that must not go on without them. Provided by the kernel as a slot. */
@ProviderType
public interface Replacements {
    /** True from before the old version stops until the new one has passed its self-check or was rolled back. Thread-safe, and never blocks. */
    boolean isBeingReplaced(long bundleId);
}
