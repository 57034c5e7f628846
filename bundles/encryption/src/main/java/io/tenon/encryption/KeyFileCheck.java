package io.tenon.encryption;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.encryption.KeyFlags;
import io.tenon.api.encryption.KeyRecord;
import io.tenon.spi.encryption.MasterKey;
import io.tenon.spi.node.FlagCheck;
import java.io.IOException;
import java.nio.file.Path;

/** Refuses a key file that cannot be read, so that a rollout stops before it changes any member. The kernel asks a provider of keys itself. */
public final class KeyFileCheck implements FlagCheck {

    @Override
    public void check(NodeConfig config) {
        String source = KeyFlags.source(config);
        if (source.isEmpty() || KeyFlags.scheme(source).isPresent()) {
            return;
        }
        try {
            MasterKey.read(Path.of(source));
        } catch (IOException unusable) {
            throw BadFlagException.refused(unusable.getMessage() + keysOfDirectory(config));
        }
    }

    private static String keysOfDirectory(NodeConfig config) {
        try {
            return KeyRecord.read(config.dataDirectory().resolve("member/tenon")).describe()
                    .map(keys -> "; the data directory is encrypted with " + keys + ", so put that file back, or give its new place in the flag").orElse("");
        } catch (IOException unreadable) {
            return "; " + unreadable.getMessage();
        }
    }
}
