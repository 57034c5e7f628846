package io.tenon.api.history;

import io.tenon.commands.Times;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.Optional;

/** Reads the times that operators give to a restore. Released bundles call this class; new code calls {@link Times}. */
public final class PastTimes {
    /** For messages and help texts. */
    public static final String EXAMPLES = Times.EXAMPLES;

    private PastTimes() {
    }

    /** See {@link Times#parse}. */
    public static Optional<Instant> parse(String text, ZonedDateTime now) {
        return Times.parse(text, now);
    }
}
