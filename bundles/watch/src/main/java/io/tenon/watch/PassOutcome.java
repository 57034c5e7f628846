package io.tenon.watch;

import com.google.protobuf.ByteString;
import io.tenon.api.watch.StoredEvents;
import java.util.List;
import java.util.Optional;

/**
 * The result of a pass for its late watchers.
 *
 * @param current         the newest revision when it was read
 * @param firstReadable   watchers whose cursor is below it are cancelled as compacted
 * @param compactRevision the revision that these watchers are told; above {@code firstReadable} while a compaction waits
 */
record PassOutcome(List<Found> members, long current, long firstReadable, long compactRevision) {

    /**
     * @param events       the next events of the watcher
     * @param stored       those that follow them in {@code nextRevision}, if they were too many for memory
     * @param nextRevision where the watcher continues once it has got {@code events}
     */
    record Found(Watcher watcher, List<ByteString> events, Optional<StoredEvents> stored, long nextRevision) {
        private static final long LOST = -1;

        /** A compaction has removed the next events while the pass was reading them. */
        static Found lost(Watcher watcher) {
            return new Found(watcher, List.of(), Optional.empty(), LOST);
        }

        boolean isLost() {
            return nextRevision == LOST;
        }
    }
}
