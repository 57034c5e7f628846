package io.tenon.watch;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.watch.StoredEvents;
import io.tenon.watch.PassOutcome.Found;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Serves watchers whose next events an earlier {@link HistoryPass} has left in the store. It reads the next part of them for a sink that does not read the
 * store itself. Created on the loop, and run on a worker.
 */
final class StoredPass {
    private final HistoryAccess past;
    private final List<Member> members;
    private long heldBytes;

    /** A watcher as it was when the pass began. */
    private record Member(Watcher watcher, StoredEvents stored, boolean readsStore) {
    }

    StoredPass(HistoryAccess past, List<Watcher> watchers) {
        this.past = past;
        members = watchers.stream().map(watcher -> new Member(watcher, watcher.stored().orElseThrow(), watcher.stream().readsStore())).toList();
    }

    PassOutcome read() {
        long retainedRevision = past.history().retainedRevision();
        List<Found> found = new ArrayList<>();
        for (Member member : members) {
            long revision = member.stored.from().revision();
            if (revision < retainedRevision || member.readsStore || heldBytes >= WatchLimits.MOST_PASS_BYTES) {
                found.add(new Found(member.watcher, List.of(), Optional.of(member.stored), revision));
            } else {
                found.add(readPart(member));
            }
        }
        return new PassOutcome(found, past.history().revision(), retainedRevision, past.history().compactRevision());
    }

    private Found readPart(Member member) {
        long revision = member.stored.from().revision();
        StoredEvents.Reader reader = member.stored.read(past.history());
        List<ByteString> events = new ArrayList<>();
        long bytes = 0;
        try {
            while (reader.hasNext() && bytes < past.maxEventBytes()) {
                events.add(reader.next());
                bytes += WatchLimits.EVENT_OVERHEAD_BYTES + events.getLast().size();
            }
        } catch (RefusedException refused) {
            if (!refused.refusal().equals(Refusals.COMPACTED)) {
                throw refused;
            }
            return Found.lost(member.watcher);
        }
        heldBytes += bytes;
        return new Found(member.watcher, events, reader.rest(), reader.hasNext() ? revision : revision + 1);
    }
}
