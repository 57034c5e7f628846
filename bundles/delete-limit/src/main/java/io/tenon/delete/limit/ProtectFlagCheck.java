package io.tenon.delete.limit;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.text.JsonStrings;
import io.tenon.spi.node.FlagCheck;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Refuses a mistyped {@code --tenon-protect}, which would match no key and so protect nothing (ADR 58). */
public final class ProtectFlagCheck implements FlagCheck {
    /** A line break or semicolon; quotes or a bracket around the list; a star at either end of a segment; a blank, unless it is within a segment of a path. */
    private static final Pattern MISTYPED = Pattern.compile("[\\p{Cntrl};]|^[\"'“‘\\[]|[\"'”’]$|\\*(/|$)|/\\*|^[^/].*\\h|/\\h|\\h/");

    @Override
    public void check(NodeConfig config) {
        Stream.of(config.text("tenon-protect").split(",")).map(String::strip).filter(MISTYPED.asPredicate()).findFirst().ifPresent(item -> {
            throw BadFlagException.refused("--tenon-protect takes prefixes with commas between them, and without quotes or stars, such as /app/,/jobs/; "
                    + "end a prefix before a blank or semicolon (found " + JsonStrings.LOG.quote(item) + ")");
        });
    }
}
