package io.tenon.console;

import io.tenon.api.config.NodeConfig;
import io.tenon.console.http.ConsoleChoice;
import io.tenon.spi.node.FlagCheck;

/** Refuses a port that would carry passwords without TLS, before the node starts. */
public final class ConsoleFlagCheck implements FlagCheck {

    @Override
    public void check(NodeConfig config) {
        ConsoleChoice.of(config.flags());
    }
}
