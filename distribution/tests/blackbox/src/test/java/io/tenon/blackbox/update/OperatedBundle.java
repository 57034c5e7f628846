package io.tenon.blackbox.update;

import java.util.Locale;

/** The bundles that a generated operator changes: one or two of each kind that a node treats differently. */
enum OperatedBundle {
    LEASE("lease", "io.tenon.lease", "LeaseMachine"),
    WAL("wal", "io.tenon.wal", "WalStore"),
    MVSTORE("storage-mvstore", "io.tenon.storage.mvstore", "MvStoreEngine"),
    ROCKSDB("storage-rocksdb", "io.tenon.storage.rocksdb", "RocksEngine"),
    V2("api-v2", "io.tenon.edge.v2", "AuthHandler"),
    DELETE_LIMIT("delete-limit", "io.tenon.delete.limit", "DeleteLimitCheck"),
    TOP("top", "io.tenon.top", "TopComponent"),
    CHECK_QUORUM("raft-checkquorum", "io.tenon.raft.checkquorum", "CheckQuorum"),
    /** The engine of the template. */
    EXAMPLE("com.example.storage", "com.example.storage", "ExampleEngine"),
    /** A third party's mandatory filter. */
    RULES("com.example.rules", "com.example.rules", "HouseRules"),
    FELIX_LOG("org.apache.felix.log", "org.apache.felix.log", "Activator");

    /** The name that operators use. */
    final String shortName;
    final String symbolicName;
    /** A class without which the bundle cannot work. */
    final String mainClass;

    OperatedBundle(String shortName, String symbolicName, String mainClass) {
        this.shortName = shortName;
        this.symbolicName = symbolicName;
        this.mainClass = mainClass;
    }

    boolean isShipped() {
        return symbolicName.startsWith("io.tenon.");
    }

    boolean isEngine() {
        return symbolicName.contains(".storage");
    }

    String engineName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
