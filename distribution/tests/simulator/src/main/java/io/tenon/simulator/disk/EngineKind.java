package io.tenon.simulator.disk;

/** The storage engine of simulated members. */
public enum EngineKind {
    /** Keeps exactly the promises of the contract. Fast. */
    STRICT,
    /** The default engine of a server, on disks whose power fails. Real files; about ten times slower. */
    MVSTORE
}
