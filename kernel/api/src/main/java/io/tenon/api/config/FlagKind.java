package io.tenon.api.config;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** The notation of a flag's value. */
public enum FlagKind {
    TEXT, BOOL, INT, UINT, UINT32, DURATION, URLS, COMMA_LIST,
    /** Value of {@code --initial-cluster-state}. */
    STATE,
    /** Value of {@code --discovery-fallback}. */
    FALLBACK,
    /** Value of {@code --proxy}. */
    PROXY,
    /** Value of {@code --v2-deprecation}. */
    PHASE;

    private static final Set<String> TRUE = Set.of("1", "t", "T", "true", "TRUE", "True");
    private static final Set<String> FALSE = Set.of("0", "f", "F", "false", "FALSE", "False");
    private static final BigInteger UINT64_MAX = BigInteger.ONE.shiftLeft(64).subtract(BigInteger.ONE);
    private static final BigInteger UINT32_MAX = BigInteger.ONE.shiftLeft(32).subtract(BigInteger.ONE);
    private static final BigInteger LONG_MIN = BigInteger.valueOf(Long.MIN_VALUE);
    private static final BigInteger LONG_MAX = BigInteger.valueOf(Long.MAX_VALUE);
    /** The lengths limit the size of the result. */
    private static final Pattern DECIMAL = Pattern.compile("[-+]?([0-9]{1,40}(\\.[0-9]{0,40})?|\\.[0-9]{1,40})([eE][-+]?[0-9]{1,2})?");

    /**
     * The value in etcd's notation. Programs that write configurations have others: Go's templates, and so Helm, write 8 GiB as
     * {@code 8.589934592e+09}, Python writes {@code True}, Ansible {@code yes}. A value that does not clearly mean one of etcd's stays as it is.
     */
    public String normalized(String value) {
        String text = value.strip();
        return switch (this) {
            case BOOL -> switch (text.toLowerCase(Locale.ROOT)) {
                case "yes", "on", "y", "true" -> "true";
                case "no", "off", "n", "false" -> "false";
                default -> text;
            };
            case INT, UINT, UINT32 -> wholeNumber(text);
            case DURATION -> text;
            case STATE, FALLBACK, PHASE -> text.toLowerCase(Locale.ROOT);
            case PROXY -> switch (text.toLowerCase(Locale.ROOT)) {
                case "no", "false" -> "off";
                case "yes", "true" -> "on";
                default -> text.toLowerCase(Locale.ROOT);
            };
            case TEXT, URLS, COMMA_LIST -> value;
        };
    }

    /** In digits, if the text is a whole number in any notation of Go, YAML or JSON; else as it is. */
    private static String wholeNumber(String text) {
        if (!text.isEmpty() && text.charAt(0) != '0' && text.chars().allMatch(each -> each >= '0' && each <= '9')) {
            // Nearly all are like this, and the JDK's decimals are slow to load.
            return text;
        }
        String number = text.replace("_", "");
        try {
            return integer(number).toString();
        } catch (Malformed decimal) {
            return DECIMAL.matcher(number).matches() ? withoutPoint(number).orElse(text) : text;
        }
    }

    private static Optional<String> withoutPoint(String number) {
        try {
            return Optional.of(new BigDecimal(number).toBigIntegerExact().toString());
        } catch (ArithmeticException hasFraction) {
            return Optional.empty();
        }
    }

    /**
     * Reads the value only to see whether it can be read.
     *
     * @throws Malformed with etcd's reason if it cannot
     */
    void check(String value) throws Malformed {
        switch (this) {
            case TEXT, COMMA_LIST -> { }
            case BOOL -> bool(value);
            case INT -> number(value, LONG_MIN, LONG_MAX);
            case UINT -> number(value, BigInteger.ZERO, UINT64_MAX);
            case UINT32 -> uint32(value);
            case DURATION -> GoDuration.parse(value);
            case URLS -> UrlList.parse(value);
            case STATE -> choice(value, Set.of("new", "existing"), "invalid value");
            case FALLBACK -> choice(value, Set.of("exit", "proxy"), "invalid value");
            case PROXY -> choice(value, Set.of("off", "readonly", "on"), "invalid value");
            case PHASE -> choice(value, Set.of("not-yet", "write-only", "write-only-skip-check", "write-only-drop-data", "gone"),
                    "invalid value \"" + value + "\"");
        }
    }

    private static void choice(String value, Set<String> words, String reason) throws Malformed {
        if (!words.contains(value)) {
            throw new Malformed(reason);
        }
    }

    /** A boolean of checked flags; false if it is missing. */
    public static boolean isOn(Map<String, String> flags, String name) {
        return TRUE.contains(flags.getOrDefault(name, ""));
    }

    static boolean bool(String value) throws Malformed {
        if (!TRUE.contains(value) && !FALSE.contains(value)) {
            throw new Malformed("parse error");
        }
        return TRUE.contains(value);
    }

    /** A number of any of the numeric kinds; larger ones than {@link Long#MAX_VALUE} become that. */
    static long number(String value) throws Malformed {
        return number(value, LONG_MIN, UINT64_MAX).min(LONG_MAX).longValue();
    }

    private static BigInteger number(String value, BigInteger min, BigInteger max) throws Malformed {
        BigInteger number = integer(value);
        if (min.signum() == 0 && value.startsWith("+")) {
            throw new Malformed("parse error");
        }
        if (number.compareTo(min) < 0 || number.compareTo(max) > 0) {
            throw new Malformed(min.signum() == 0 && number.signum() < 0 ? "parse error" : "value out of range");
        }
        return number;
    }

    /** etcd's own kind of flag: its errors are those of the function that it calls. */
    private static void uint32(String value) throws Malformed {
        try {
            number(value, BigInteger.ZERO, UINT32_MAX);
        } catch (Malformed e) {
            String reason = e.getMessage().equals("parse error") ? "invalid syntax" : e.getMessage();
            throw new Malformed("strconv.ParseUint: parsing \"" + value + "\": " + reason);
        }
    }

    /** Go's integers: 12, 0x0c, 0b1100, 0o14, 014, and underscores between digits. */
    private static BigInteger integer(String value) throws Malformed {
        String digits = value.startsWith("-") || value.startsWith("+") ? value.substring(1) : value;
        int radix = 10;
        if (digits.length() > 1 && digits.charAt(0) == '0') {
            radix = switch (Character.toLowerCase(digits.charAt(1))) {
                case 'x' -> 16;
                case 'b' -> 2;
                default -> 8;
            };
            digits = digits.substring(Character.isDigit(digits.charAt(1)) || digits.charAt(1) == '_' ? 1 : 2);
        }
        digits = digits.replaceAll("(?<=[0-9a-fA-F])_(?=[0-9a-fA-F])", "");
        if (digits.isEmpty() || !digits.chars().allMatch(HexFormat::isHexDigit)) {
            throw new Malformed("parse error");
        }
        try {
            var magnitude = new BigInteger(digits, radix);
            return value.startsWith("-") ? magnitude.negate() : magnitude;
        } catch (NumberFormatException e) {
            throw new Malformed("parse error");
        }
    }

    /** Why a value cannot be read; the caller knows which flag it was for. */
    public static final class Malformed extends Exception {
        Malformed(String reason) {
            super(reason);
        }
    }
}
