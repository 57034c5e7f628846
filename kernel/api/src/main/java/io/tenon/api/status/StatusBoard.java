package io.tenon.api.status;

import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/** Status of the node. Provided by the kernel as a slot. */
@ProviderType
public interface StatusBoard {

    /** The current status. Does volatile reads only, so it answers even when a loop is stuck. Thread-safe. */
    NodeStatus read();

    /** The missing parts of the node; empty when it is complete. Thread-safe. */
    default List<Lack> lacks() {
        return List.of();
    }

    /** Conditions that need the operator soon, although nothing is missing. Each is one or more sentences. Thread-safe. */
    default List<String> warnings() {
        return List.of();
    }
}
