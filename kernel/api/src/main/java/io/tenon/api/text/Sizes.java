package io.tenon.api.text;

import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the sizes of Tenon's own flags and commands: {@code 1048576}, {@code 64MiB}, {@code 5.3 GiB}, {@code 64Mi}, {@code 64m} or {@code 25 kB},
 * in any case. Only kB, MB, GB and so on are powers of 1000. See docs/reference/units.md and ADR 62. Any thread may call it.
 */
public final class Sizes {
    /** Examples for messages and help texts. */
    public static final String EXAMPLES = "1048576, 64MiB or 1.5GB";

    private static final String PREFIXES = "kmgtpe";
    private static final Pattern SIZE = Pattern.compile("(" + Amounts.NUMBER + ") ?(?:(b|bytes?)|([" + PREFIXES + "])(b|ib|i)?)?");
    private static final String[] UNITS = {"B", "kB", "MB", "GB", "TB", "PB", "EB"};
    private static final int STEP = 1000;
    private static final int WITHOUT_FRACTION = 10;

    private Sizes() {
    }

    /**
     * Reads a size. A number without a unit counts bytes.
     *
     * @return the bytes, rounded down, from 0 to {@link Long#MAX_VALUE}, which also stands for larger sizes; empty if the text is no size
     */
    public static OptionalLong parse(String text) {
        return parse(text, 1);
    }

    /** Reads bytes per second: a size that may end in {@code /s}. A number without a unit counts MiB. */
    public static OptionalLong parseRate(String text) {
        return parse(text.strip().replaceFirst("(?i)/s$", ""), 1L << 20);
    }

    /**
     * As {@link #parse(String)}, for an option whose plain number counts a larger unit, such as MiB.
     *
     * @param defaultUnitBytes the unit of a number without one; at least 1
     */
    public static OptionalLong parse(String text, long defaultUnitBytes) {
        if (defaultUnitBytes < 1) {
            throw new IllegalArgumentException("the default unit must be at least 1 byte, not " + defaultUnitBytes);
        }
        if (text.length() > Amounts.MAX_TEXT_LENGTH) {
            return OptionalLong.empty();
        }
        Matcher size = SIZE.matcher(Amounts.normalize(text));
        if (!size.matches()) {
            return OptionalLong.empty();
        }
        long unitBytes = size.group(2) != null ? 1 : defaultUnitBytes;
        if (size.group(3) != null) {
            unitBytes = Math.powExact("b".equals(size.group(4)) ? 1000L : 1024L, PREFIXES.indexOf(size.group(3)) + 1);
        }
        // A fraction of bytes, such as 1.5, is a size whose unit was forgotten.
        boolean fractionOfBytes = unitBytes == 1 && size.group(1).contains(".");
        return fractionOfBytes ? OptionalLong.empty() : OptionalLong.of(Amounts.multiply(size.group(1), unitBytes, Long.MAX_VALUE));
    }

    /** A size as etcd's tools print it: 25 kB, 1.2 GB. */
    public static String format(long bytes) {
        if (bytes < WITHOUT_FRACTION) {
            return bytes + " B";
        }
        int unit = 0;
        double power = 1;
        while (bytes / power >= STEP && unit + 1 < UNITS.length) {
            power *= STEP;
            unit++;
        }
        double value = Math.floor(bytes / power * 10 + 0.5) / 10;
        // A half is rounded to the even number, as in Go.
        return value < WITHOUT_FRACTION ? String.format(Locale.ROOT, "%.1f %s", value, UNITS[unit]) : (long) Math.rint(value) + " " + UNITS[unit];
    }
}
