/** {@code tenon util recover}: makes a new cluster from the newest state among backups, snapshots and data directories (ADR 65). */
package io.tenon.offline.recover;
