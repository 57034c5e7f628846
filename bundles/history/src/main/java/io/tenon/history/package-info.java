/** Records what was deleted and when revisions were made, saves values of deleted keys before a compaction removes them, and restores keys. */
package io.tenon.history;
