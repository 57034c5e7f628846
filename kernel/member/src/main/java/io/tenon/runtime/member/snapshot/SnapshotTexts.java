package io.tenon.runtime.member.snapshot;

import com.google.protobuf.ByteString;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.v2.OmittedV2Keys;
import io.tenon.spi.state.V2Port;
import io.tenon.spi.transport.PeerVersion;
import java.util.Optional;

/**
 * Counts the texts of the snapshots that are being saved or sent. The state reserves the memory for only one text of the v2 tree, so a snapshot waits while
 * another has a large one. Owned by the apply loop.
 */
public final class SnapshotTexts {
    /** Texts of this size in all delay no snapshot. The minimum suffices for all transfers if the texts have only the membership. */
    public static final long MAX_FREE_BYTES = Math.max(1 << 20, HeapBudget.V2_STORE.bytes() / 16);
    /** The part of a message that is not the text of the tree. */
    private static final long MAX_MEMBERSHIP_BYTES = 1 << 20;
    /** The largest text of the tree that a member of Tenon with this heap accepts from a peer. */
    static final long MAX_PEER_BYTES = Math.clamp(HeapBudget.PEER_REQUESTS.bytes() - MAX_MEMBERSHIP_BYTES, OmittedV2Keys.MAX_COMPLETE_BYTES,
            (64L << 20) - MAX_MEMBERSHIP_BYTES);

    private long heldBytes;

    /** The keys of the v2 API in a message for another member. */
    enum V2Keys {
        INCLUDED,
        /** The member refuses them, or finds them in the rows. */
        LEFT_OUT,
        /** The member needs them, but their text does not fit into this heap. */
        TOO_LARGE;

        /** A member of Tenon gets no text that it would refuse. It has the keys in the rows, and saves a snapshot with them at once. */
        static V2Keys of(Optional<PeerVersion> receiver, V2Port tree) {
            if (receiver.filter(version -> version.program() == PeerVersion.Program.TENON).isPresent()) {
                return tree.fitsSnapshot() && tree.snapshotBytes() <= MAX_PEER_BYTES ? INCLUDED : LEFT_OUT;
            }
            if (!receiver.map(PeerVersion::hasV2Store).orElse(true)) {
                return LEFT_OUT;
            }
            return tree.fitsSnapshot() ? INCLUDED : TOO_LARGE;
        }
    }

    /** True if another text may be made now. */
    public boolean admitsAnother() {
        return heldBytes <= MAX_FREE_BYTES;
    }

    /** Counts a text until the result is run, which happens once. */
    public Runnable hold(ByteString text) {
        int sizeBytes = text.size();
        heldBytes += sizeBytes;
        return () -> heldBytes -= sizeBytes;
    }
}
