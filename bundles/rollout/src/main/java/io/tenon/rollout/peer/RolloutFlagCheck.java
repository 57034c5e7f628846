package io.tenon.rollout.peer;

import io.tenon.api.config.NodeConfig;
import io.tenon.rollout.member.MemberPolicy;
import io.tenon.spi.node.FlagCheck;

/** Refuses an unknown value of {@code --tenon-rollout}, and a mistyped list of locks, before the node starts. */
public final class RolloutFlagCheck implements FlagCheck {

    @Override
    public void check(NodeConfig config) {
        PeerTrust.of(config);
        MemberPolicy.locks(config);
    }
}
