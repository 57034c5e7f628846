package io.tenon.audit;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.encryption.KeyFlags;
import io.tenon.spi.node.FlagCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/** Refuses flags with which no audit log could be written, before the node starts. */
public final class AuditFlagCheck implements FlagCheck {
    /** The log is meant for other programs, so it is never sealed. */
    static final String NOT_ENCRYPTED = "the audit log has the names of keys and users and is not encrypted, so it cannot be in an encrypted data directory";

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
        boolean isOn = config.isOn("tenon-audit") || config.isOn("tenon-audit-strict") || !config.text("tenon-audit-dir").isEmpty()
                || !config.text(AuditPolicy.READS_FLAG).isEmpty();
        if (isOn && !KeyFlags.source(config).isEmpty()) {
            checkOutsideOfData(config);
        }
    }

    private static void checkOutsideOfData(NodeConfig config) {
        try {
            if (AuditFolder.of(config).isIn(config.dataDirectory())) {
                throw BadFlagException.refused(NOT_ENCRYPTED + "; set --tenon-audit-dir to a directory outside of it");
            }
        } catch (IOException unreadable) {
            throw BadFlagException.refused("--tenon-audit-dir cannot be examined: " + unreadable);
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
