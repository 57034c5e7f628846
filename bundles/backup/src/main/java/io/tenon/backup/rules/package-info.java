/**
 * The decisions of a continuous backup, as a state machine without I/O, threads or clock: see {@link io.tenon.backup.rules.BackupMachine} and ADR 51. One
 * thread at a time uses a machine and its parts.
 */
package io.tenon.backup.rules;
