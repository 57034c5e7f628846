package io.tenon.cli.difference;

import io.tenon.api.config.FlagKind;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/** Values as programs and people write them into YAML files and variables. */
final class Spelling {
    private static final List<FlagKind> NUMBERS = List.of(FlagKind.INT, FlagKind.UINT, FlagKind.UINT32);
    private static final Set<String> COMMA_SEPARATED = Set.of("cors", "host-whitelist", "listen-metrics-urls", "listen-client-http-urls");
    private static final String PLAIN = "[A-Za-z0-9./][-A-Za-z0-9_./+]*(:[-A-Za-z0-9_./+]+)*";

    private final Random random;

    Spelling(Random random) {
        this.random = random;
    }

    private String one(List<String> of) {
        return of.get(random.nextInt(of.size()));
    }

    /** The type that etcd wants for each key. */
    static String natural(Setting setting) {
        if (setting.isList()) {
            return Arrays.stream(setting.value().split(",")).map(Spelling::doubleQuoted).collect(Collectors.joining(", ", "[", "]"));
        }
        return switch (setting.flag().kind()) {
            case BOOL, INT, UINT, UINT32 -> setting.value();
            case DURATION -> setting.value().replace("ns", "");
            case TEXT, URLS, COMMA_LIST, STATE, FALLBACK, PROXY, PHASE -> doubleQuoted(setting.value());
        };
    }

    /** In YAML, after the key and its colon. */
    String inFile(Setting setting) {
        if (setting.flag().kind() == FlagKind.BOOL) {
            return one(setting.value().equals("true") ? List.of("true", "True", "TRUE", "yes", "Yes", "on", "On", "y", "'true'", "\"yes\"", "!!bool true")
                    : List.of("false", "False", "FALSE", "no", "No", "off", "Off", "n", "'false'", "\"no\"", "!!bool false"));
        }
        if (setting.flag().kind() == FlagKind.DURATION) {
            String nanos = setting.value().replace("ns", "");
            return random.nextBoolean() ? number(nanos) : quoted(duration(nanos));
        }
        if (NUMBERS.contains(setting.flag().kind())) {
            return number(setting.value());
        }
        if (setting.isList() || setting.flag().kind() == FlagKind.URLS || COMMA_SEPARATED.contains(setting.flag().name())) {
            return list(setting.value());
        }
        return text(setting.value());
    }

    /** As a variable of the environment has it after a shell, systemd or Docker has read its file. */
    String inVariable(Setting setting) {
        String value = setting.value();
        return switch (setting.flag().kind()) {
            case BOOL -> one(value.equals("true") ? List.of("true", "True", "1", "yes", "on", "\"true\"")
                    : List.of("false", "False", "0", "no", "off", "'false'"));
            case DURATION -> one(List.of(duration(value.replace("ns", "")), value, "'" + value + "'"));
            case INT, UINT, UINT32 -> one(List.of(value, value, goFloat(value), "\"" + value + "\""));
            case TEXT, URLS, COMMA_LIST, STATE, FALLBACK, PROXY, PHASE -> value;
        };
    }

    private String number(String digits) {
        if (!digits.matches("[0-9]+")) {
            return quoted(digits);
        }
        long value = Long.parseLong(digits);
        return one(List.of(digits, digits, goFloat(digits), "'" + digits + "'", "\"" + goFloat(digits) + "\"", digits + ".0", "+" + digits,
                "0x" + Long.toHexString(value), "0o" + Long.toOctalString(value), "0" + Long.toOctalString(value),
                digits.replaceAll("(?<=[0-9])(?=([0-9]{3})+$)", "_"),
                "!!int " + digits));
    }

    /** As Go's templates, and so Helm, print a number that was read from YAML or JSON. */
    static String goFloat(String digits) {
        if (!digits.matches("[0-9]{7,}")) {
            return digits;
        }
        BigDecimal value = new BigDecimal(digits).stripTrailingZeros();
        String unscaled = value.unscaledValue().toString();
        int exponent = unscaled.length() - 1 - value.scale();
        String fraction = unscaled.substring(1);
        return unscaled.charAt(0) + (fraction.isEmpty() ? "" : "." + fraction) + "e+" + (exponent < 10 ? "0" : "") + exponent;
    }

    private String duration(String nanos) {
        long value = Long.parseLong(nanos);
        return value % 1_000_000_000 == 0 ? one(List.of(value / 1_000_000_000 + "s", value / 1_000_000 + "ms", value / 1_000_000_000 + ".0s")) : value + "ns";
    }

    private String list(String value) {
        List<String> items = List.of(value.split(","));
        return switch (random.nextInt(5)) {
            case 0 -> items.stream().map(Spelling::doubleQuoted).collect(Collectors.joining(",", "[", "]"));
            case 1 -> items.stream().map(item -> "\n  - " + doubleQuoted(item)).collect(Collectors.joining());
            case 2 -> items.stream().map(item -> "\n    -   '" + item + "'").collect(Collectors.joining());
            case 3 -> "'" + String.join(", ", items) + "'";
            default -> doubleQuoted(value);
        };
    }

    private String text(String value) {
        var forms = new ArrayList<>(List.of(doubleQuoted(value), "'" + value + "'", "!!str " + doubleQuoted(value)));
        if (value.matches(PLAIN) && !value.equals("null")) {
            forms.add(value);
            forms.add(">-\n    " + value);
        }
        return one(forms);
    }

    private String quoted(String text) {
        return one(List.of(text, "'" + text + "'", doubleQuoted(text)));
    }

    static String doubleQuoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
