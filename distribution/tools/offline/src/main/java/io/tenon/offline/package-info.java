/** {@code tenon util}: snapshots, and data directories of stopped members. */
package io.tenon.offline;
