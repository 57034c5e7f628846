package io.tenon.spi.backup;

import com.google.protobuf.ByteString;
import java.util.Optional;

/** Gives the cluster's choices to the continuous backup and to scheduled snapshots (ADR 101). The bundle {@code rollout} registers it without a slot. */
public interface ChoiceSource {
    /**
     * The accepted choices, as {@link io.tenon.api.backup.SavedChoices#encode} writes them. The caller stores the bytes again whenever they change, and does
     * not interpret them. Called on any thread; never blocks.
     *
     * @return empty if the cluster has had no rollout, and until a member that starts has learned the choices
     */
    Optional<ByteString> document();
}
