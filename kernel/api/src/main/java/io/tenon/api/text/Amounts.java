package io.tenon.api.text;

import java.math.BigDecimal;
import java.util.Locale;

/** The numbers and the spelling that the readers of durations, sizes and times share. */
public final class Amounts {
    /** Matches {@code 12}, {@code 1.5}, {@code .5} and {@code 1,250}, but no decimal comma such as {@code 1,5} or {@code 0,250}. */
    static final String NUMBER = "(?:[1-9][0-9]{0,2}(?:,[0-9]{3})+|[0-9]+)(?:\\.[0-9]*)?|\\.[0-9]+";
    /** Longer text is refused, because the cost of a decimal number grows with the square of its length. */
    public static final int MAX_TEXT_LENGTH = 256;
    private static final int MAX_LONG_DIGITS = 18;

    private Amounts() {
    }

    /** Returns the text in lower case, without surrounding white space, and with one space between two words. */
    public static String normalize(String text) {
        return String.join(" ", text.strip().split("\\s+")).toLowerCase(Locale.ROOT);
    }

    /** Multiplies a {@link #NUMBER} by a positive unit. The result is rounded down, and is at most {@code max}. */
    static long multiply(String number, long unit, long max) {
        String plain = number.replace(",", "");
        // Flags are read at each start, and BigDecimal is slow to load.
        if (plain.indexOf('.') < 0 && plain.length() <= MAX_LONG_DIGITS) {
            long whole = Long.parseLong(plain);
            return whole > max / unit ? max : whole * unit;
        }
        return new BigDecimal(plain).multiply(BigDecimal.valueOf(unit)).min(BigDecimal.valueOf(max)).longValue();
    }
}
