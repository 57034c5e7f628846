package io.tenon.spi.state;

import com.google.protobuf.ByteString;
import java.util.SortedMap;

/**
 * The tree of the v2 API for other state machines. What etcd keeps of the cluster in that tree, below {@code /0}, is not in it: it belongs to
 * the membership, but every change of it counts in the tree's index.
 */
public interface V2Port {

    /** The tree's index: the number of its changes, those below {@code /0} included. */
    long index();

    /** The membership changed what etcd keeps below {@code /0}, with this many changes of the tree. Called on the apply loop, within an entry. */
    void mirrored(ApplyContext context, int changes);

    /**
     * The tree's part of a snapshot's message: the JSON of each node below the root, by its name, {@code /0} left out. The state reserves the memory for one
     * such text, which is in chunks and must not be copied. Empty unless {@link #fitsSnapshot}. Called on the apply loop.
     */
    SortedMap<String, ByteString> snapshotNodes();

    /** An upper bound for the size of {@link #snapshotNodes}. Called on the apply loop. */
    long snapshotBytes();

    /** False if the text of the tree is too large for this heap. Called on the apply loop. */
    boolean fitsSnapshot();

    /** True if {@link #snapshotNodes} has all keys, also those with long paths. Called on the apply loop. */
    boolean isSnapshotComplete();
}
