package io.tenon.chaos.history;

import java.util.List;
import java.util.Optional;

/**
 * All events of one watcher, from all members that it was connected to.
 *
 * @param key   the only one it watches, or all
 * @param first revision it wanted to begin with
 */
public record WatcherHistory(String watcher, Optional<String> key, long first, List<WatcherEvent> notes) {

    public boolean wants(String name) {
        return key.isEmpty() || key.get().equals(name);
    }
}
