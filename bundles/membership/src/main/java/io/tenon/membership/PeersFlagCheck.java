package io.tenon.membership;

import io.tenon.api.config.NodeConfig;
import io.tenon.membership.rules.PeersChoice;
import io.tenon.spi.node.FlagCheck;

/** Refuses a list of peers that cannot be read, or that contradicts {@code --tenon-cluster-size}, and unusable flags of {@link FoundFrom}. */
public final class PeersFlagCheck implements FlagCheck {

    @Override
    public void check(NodeConfig config) {
        PeersChoice.of(config.flags());
        FoundFrom.of(config);
    }
}
