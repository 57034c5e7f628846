package io.tenon.delete.limit;

import io.tenon.api.config.NameList;
import io.tenon.api.config.NodeConfig;
import io.tenon.spi.node.FlagCheck;
import java.util.List;

/** Refuses a mistyped {@code --tenon-protect}, which would match no key and so protect nothing (ADR 58). */
public final class ProtectFlagCheck implements FlagCheck {
    private static final String FLAG = "tenon-protect";

    @Override
    public void check(NodeConfig config) {
        prefixes(config);
    }

    static List<String> prefixes(NodeConfig config) {
        return NameList.prefixes(FLAG, config.text(FLAG));
    }
}
