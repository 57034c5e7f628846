package io.tenon.audit;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.text.JsonStrings;
import io.tenon.spi.node.FlagCheck;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Refuses flags with which no audit log could be written, before the node starts. */
public final class AuditFlagCheck implements FlagCheck {
    /** A line break or semicolon; quotes or a bracket around the list; a star at either end of a segment; a blank, unless it is within a segment of a path. */
    private static final Pattern MISTYPED = Pattern.compile("[\\p{Cntrl};]|^[\"'“‘\\[]|[\"'”’]$|.\\*$|\\*/|/\\*|^[^/].*\\h|/\\h|\\h/");

    @Override
    public void check(NodeConfig config) {
        long maxBytes = config.number("tenon-audit-max-bytes");
        if (maxBytes < AuditFiles.MIN_TOTAL_BYTES) {
            throw BadFlagException.refused("--tenon-audit-max-bytes must be at least " + AuditFiles.MIN_TOTAL_BYTES + " (set to " + maxBytes + ")");
        }
        // As a prefix, such an item would match no key, and nobody would notice that the reads are missing.
        Stream.of(config.text("tenon-audit-reads").split(",")).map(String::strip).filter(MISTYPED.asPredicate()).findFirst().ifPresent(item -> {
            throw BadFlagException.refused("--tenon-audit-reads takes prefixes, and no patterns: write /secrets/ instead of /secrets/*, without quotes, "
                    + "and with commas between them; end a prefix before a blank or semicolon (found " + JsonStrings.LOG.quote(item) + ")");
        });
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
