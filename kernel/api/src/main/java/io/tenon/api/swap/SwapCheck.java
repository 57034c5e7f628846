package io.tenon.api.swap;

import java.time.Duration;

/**
 * The cost of a swap.
 *
 * @param from            id of the engine that serves
 * @param rows            that would be copied
 * @param neededBytes     additional disk space
 * @param freeBytes       on the disk of the data directory
 * @param neededHeapBytes an estimate for the rows; 0 unless the new engine keeps them in the heap
 * @param freeHeapBytes   that the state may take in addition before the member raises NOSPACE
 * @param shortest        shortest time of the copy, at the plan's rate
 */
public record SwapCheck(String from, String to, long rows, long neededBytes, long freeBytes, long neededHeapBytes, long freeHeapBytes, Duration shortest) {
}
