/** Scheduled snapshots: {@link io.tenon.backup.SnapshotSchedule} decides when, and {@link io.tenon.backup.SnapshotFolder} owns the files. */
package io.tenon.backup;
