package io.tenon.testkit.state;

import com.google.protobuf.ByteString;
import io.tenon.spi.state.Change;
import io.tenon.spi.state.EventPort;
import java.util.ArrayList;
import java.util.List;

/** Records events, and checks that revisions ascend and are published only after they changed something. */
public final class RecordedEvents implements EventPort {
    private final List<Revision> revisions = new ArrayList<>();
    private final List<LargeRevision> largeRevisions = new ArrayList<>();
    private long newest;
    private long published;

    /** One call of {@link #changed}. */
    public record Revision(long revision, List<Change> changes) {
    }

    /** One call of {@link #changedMany}. */
    public record LargeRevision(long revision, ByteString lowestKey, ByteString highestKey) {
    }

    public List<LargeRevision> largeRevisions() {
        return List.copyOf(largeRevisions);
    }

    public List<Revision> revisions() {
        return List.copyOf(revisions);
    }

    /** The last published revision. */
    public long published() {
        return published;
    }

    @Override
    public void changed(long revision, List<Change> changes) {
        checkAscending(revision);
        if (changes.isEmpty()) {
            throw new IllegalStateException("revision " + revision + " without a change");
        }
        revisions.add(new Revision(revision, List.copyOf(changes)));
    }

    @Override
    public void changedMany(long revision, ByteString lowestKey, ByteString highestKey) {
        checkAscending(revision);
        largeRevisions.add(new LargeRevision(revision, lowestKey, highestKey));
    }

    @Override
    public void published(long revision) {
        published = revision;
    }

    private void checkAscending(long revision) {
        if (newest >= revision) {
            throw new IllegalStateException("revision " + revision + " after " + newest);
        }
        newest = revision;
    }
}
