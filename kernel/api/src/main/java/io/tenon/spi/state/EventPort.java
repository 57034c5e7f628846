package io.tenon.spi.state;

import com.google.protobuf.ByteString;
import java.util.List;

/** Passes changes on to watchers. Called on the apply loop; returns at once and never throws. */
public interface EventPort extends RevisionConsumer {

    /** The changes of one revision, in order of their sub-revision. */
    void changed(long revision, List<Change> changes);

    /**
     * Called in the place of {@link #changed} for a revision whose changes are too many or too large for a list. They are read from
     * {@link io.tenon.api.kv.KeyHistory} once the revision is published.
     *
     * @param lowestKey  the lowest key that was changed
     * @param highestKey the highest key that was changed
     */
    void changedMany(long revision, ByteString lowestKey, ByteString highestKey);

    /** The revisions so far are visible to readers: watchers may get them. Called once after each batch of entries. */
    void published(long revision);
}
