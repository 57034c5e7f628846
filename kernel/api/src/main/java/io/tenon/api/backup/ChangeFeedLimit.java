package io.tenon.api.backup;

import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.BundleFlags.Setting;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.NodeConfig;
import java.util.Optional;

/**
 * The memory that a bundle asks for the {@link ChangeFeed}.
 *
 * @param flag  the name of the flag that sets it, for messages
 * @param bytes 0 for the kernel's default
 */
public record ChangeFeedLimit(String flag, long bytes) {

    /** Empty if no flag turns the feed on. */
    public static Optional<ChangeFeedLimit> of(NodeConfig config) {
        return DeclaredFlags.bundles().stream()
                .filter(bundle -> bundle.setting(Setting.CHANGE_FEED_WITH).filter(flag -> DeclaredFlags.isSet(config, flag)).isPresent())
                .findFirst().map(bundle -> of(bundle, config));
    }

    private static ChangeFeedLimit of(BundleFlags bundle, NodeConfig config) {
        String flag = bundle.setting(Setting.CHANGE_FEED_BYTES).orElse("");
        return new ChangeFeedLimit(flag, DeclaredFlags.isSet(config, flag) ? config.number(flag) : 0);
    }
}
