package io.tenon.audit;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.NodeConfig;
import io.tenon.spi.node.FlagCheck;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/** Refuses flags with which no audit log could be written, before the node starts. */
public final class AuditFlagCheck implements FlagCheck {

    @Override
    public void check(NodeConfig config) {
        long maxBytes = config.number("tenon-audit-max-bytes");
        if (maxBytes < AuditFiles.MIN_TOTAL_BYTES) {
            throw BadFlagException.refused("--tenon-audit-max-bytes must be at least " + AuditFiles.MIN_TOTAL_BYTES + " (set to " + maxBytes + ")");
        }
        AuditPolicy.readPrefixes(config.text(AuditPolicy.READS_FLAG));
        if (!config.text("tenon-audit-dir").isEmpty()) {
            checkDirectory(config);
        }
    }

    private static void checkDirectory(NodeConfig config) {
        Path existing;
        try {
            existing = AuditFolder.of(config).path();
        } catch (InvalidPathException unusable) {
            throw BadFlagException.refused("--tenon-audit-dir is no path: " + unusable.getReason());
        }
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        if (!Files.isDirectory(existing) || !Files.isWritable(existing)) {
            throw BadFlagException.refused("--tenon-audit-dir: " + existing + " is no directory that this user can write to");
        }
    }
}
