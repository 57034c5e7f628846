package io.tenon.chaos.history;

import java.util.Optional;

/** An event of a watcher, in the order of arrival. */
public sealed interface WatcherEvent {

    /** @param row empty when the key was deleted */
    record Change(long seenNanos, long revision, String key, Optional<KeyState> row) implements WatcherEvent {
    }

    /** All changes up to this revision have been sent before. */
    record Progress(long revision) implements WatcherEvent {
    }

    /** The server has compacted the changes before this revision; the watcher continued from there. */
    record Compacted(long revision) implements WatcherEvent {
    }
}
