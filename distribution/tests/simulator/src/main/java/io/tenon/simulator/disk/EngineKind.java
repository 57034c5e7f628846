package io.tenon.simulator.disk;

/** The storage engine of simulated members. */
public enum EngineKind {
    /** Keeps exactly the promises of the contract. Fast. */
    STRICT,
    /** As {@link #STRICT}, with encryption at rest. Each process of a member has another key than the one before, or none. */
    ENCRYPTED,
    /** The default engine of a server, on disks whose power fails. Real files; about ten times slower. */
    MVSTORE
}
