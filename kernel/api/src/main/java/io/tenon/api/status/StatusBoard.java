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

    /**
     * All problems of this member: the kernel's, which include {@link #lacks}, and those of each {@link ProblemSource}. The member is healthy if the list is
     * empty. A source that throws is itself a problem. Thread-safe; it waits for no loop, but up to 3 s for an added bundle, so no loop may call it.
     */
    default List<Problem> problems() {
        return List.of();
    }

    /** The first attempts whose outcome is not known yet, from each {@link ProblemSource#pending}. It may take as long as {@link #problems}. */
    default List<String> pending() {
        return List.of();
    }
}
