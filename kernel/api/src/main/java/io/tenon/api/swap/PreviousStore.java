package io.tenon.api.swap;

import java.nio.file.Path;
import java.time.Duration;

/**
 * The store that a member keeps during the trial of an engine that Tenon does not ship. The trial ends at the first of its two limits.
 *
 * @param engine       id of the store's engine
 * @param folder       of the store
 * @param timeLeft     of the trial; a restart begins this time again
 * @param logBytesLeft by which the write-ahead log may still grow
 */
public record PreviousStore(String engine, Path folder, Duration timeLeft, long logBytesLeft) {
}
