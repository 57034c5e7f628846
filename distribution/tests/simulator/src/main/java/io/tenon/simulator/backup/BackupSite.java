package io.tenon.simulator.backup;

/** What all clusters of a run share: the target, and the checks that watch its requests. */
record BackupSite(BackupWorld world, SimulatedTarget target, BackupReader reader, RetentionIsSafe retention, NoPlainText plainText) {
}
