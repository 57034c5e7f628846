/** Saves, checks and restores snapshots, and copies a stopped member. */
package io.tenon.offline.snapshot;
