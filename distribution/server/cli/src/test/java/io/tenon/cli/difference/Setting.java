package io.tenon.cli.difference;

import io.tenon.api.config.FileKey;
import io.tenon.api.config.Flag;
import io.tenon.api.config.FlagKind;
import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A flag and the value that it is meant to have.
 *
 * @param value in the notation of the command line
 */
record Setting(Flag flag, String value) {
    private static final Map<String, BigInteger> NANOS = Map.of("ns", BigInteger.ONE, "us", BigInteger.valueOf(1_000), "µs", BigInteger.valueOf(1_000), "ms",
            BigInteger.valueOf(1_000_000), "s", BigInteger.valueOf(1_000_000_000), "m", BigInteger.valueOf(60_000_000_000L), "h",
            BigInteger.valueOf(3_600_000_000_000L));
    private static final Pattern PART = Pattern.compile("([0-9]+)(?:\\.([0-9]+))?(ns|us|µs|ms|s|m|h)");
    /** Values of texts. Those of other flags are numbers, booleans or durations. Hosts and ports are this machine's, and nothing connects to them. */
    private static final Map<String, List<String>> TEXTS = Map.ofEntries(
            Map.entry("name", List.of("m1", "0123", "3.10", "yes", "node 1", "null", "1_000", "züri")),
            Map.entry("data-dir", List.of("data", "./data", "0123", "a b")),
            Map.entry("wal-dir", List.of("wal", "no")),
            Map.entry("initial-cluster-token", List.of("etcd-cluster", "0123", "on", "a: b", "#1", "1:30", "-", "t")),
            Map.entry("initial-cluster-state", List.of("new", "existing")),
            Map.entry("auto-compaction-retention", List.of("0", "1", "72", "72h", "30m", "1000000")),
            Map.entry("auto-compaction-mode", List.of("periodic", "revision", "bogus")),
            Map.entry("listen-metrics-urls", List.of("http://127.0.0.1:0", "")),
            Map.entry("listen-client-http-urls", List.of("http://127.0.0.1:0", "")),
            Map.entry("listen-client-urls", List.of("http://127.0.0.1:0", "http://127.0.0.1:0,http://[::1]:0", "http://127.0.0.1")),
            Map.entry("listen-peer-urls", List.of("http://127.0.0.1:0", "http://localhost:0", "127.0.0.1:0", "http://127.0.0.1:0/a")),
            Map.entry("advertise-client-urls", List.of("http://127.0.0.1:1", "http://127.0.0.1:3,http://127.0.0.1:1", "ftp://127.0.0.1:1")),
            Map.entry("cors", List.of("*", "http://127.0.0.1:1,http://127.0.0.1:3", "")),
            Map.entry("host-whitelist", List.of("*", "a.example,b.example", "a", "")),
            Map.entry("log-outputs", List.of("stderr", "default", "stderr,stdout")),
            Map.entry("log-level", List.of("info", "debug", "")),
            Map.entry("logger", List.of("zap", "bogus")),
            Map.entry("metrics", List.of("basic", "extensive", "")),
            Map.entry("backend-bbolt-freelist-type", List.of("map", "array")),
            Map.entry("cipher-suites",
            List.of("TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256", "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384")),
            Map.entry("tls-min-version", List.of("TLS1.2", "TLS1.3", "1.2")),
            Map.entry("tls-max-version", List.of("TLS1.3", "", "TLS9")),
            Map.entry("peer-cert-allowed-cn", List.of("m1", "m1,m2", "007")),
            Map.entry("peer-cert-allowed-hostname", List.of("a.example", "a,b")),
            Map.entry("client-cert-allowed-hostname", List.of("a.example", "a,b")),
            Map.entry("discovery-fallback", List.of("exit", "proxy", "bogus")),
            Map.entry("proxy", List.of("off", "bogus")),
            Map.entry("v2-deprecation", List.of("not-yet", "")),
            Map.entry("auth-token", List.of("simple")),
            Map.entry("discovery-srv-name", List.of("x", "")));

    /** A value that makes sense for the flag, or seldom one that does not. */
    static Setting random(Flag flag, Random random) {
        List<String> texts = TEXTS.getOrDefault(flag.name(), List.of());
        if (!texts.isEmpty()) {
            return new Setting(flag, texts.get(random.nextInt(texts.size())));
        }
        return new Setting(flag, switch (flag.kind()) {
            case BOOL -> Boolean.toString(random.nextBoolean());
            case INT, UINT, UINT32 -> number(flag, random);
            case DURATION -> List.of(1L, 1_500_000L, 5_000_000_000L, 600_000_000_000L, 7_200_000_000_000L).get(random.nextInt(5)) + "ns";
            case TEXT, URLS, COMMA_LIST, STATE, FALLBACK, PROXY, PHASE -> flag.defaultValue();
        });
    }

    private static String number(Flag flag, Random random) {
        return switch (flag.name()) {
            case "heartbeat-interval" -> List.of("50", "100", "200", "0", "300").get(random.nextInt(5));
            case "election-timeout" -> List.of("1000", "1500", "50000", "60000").get(random.nextInt(4));
            default -> switch (random.nextInt(8)) {
                case 0 -> "0";
                case 1 -> "-1";
                case 2 -> "1048576";
                case 3 -> "10000000";
                case 4 -> Long.toString(8L << 30);
                case 5 -> "4294967295";
                case 6 -> "1." + (1 + random.nextInt(9));
                default -> Long.toString(random.nextLong(1L << random.nextInt(1, 50)));
            };
        };
    }

    String variable() {
        return "ETCD_" + flag.name().toUpperCase(Locale.ROOT).replace('-', '_');
    }

    FileKey key() {
        return FileKey.of(flag.name());
    }

    boolean isList() {
        return List.of("log-outputs", "cipher-suites", "peer-cert-allowed-cn", "peer-cert-allowed-hostname", "client-cert-allowed-hostname")
                .contains(flag.name());
    }

    /** A value in one notation, whichever it was written in. */
    static String plain(FlagKind kind, String value) {
        return switch (kind) {
            case BOOL -> Boolean.toString(List.of("1", "t", "true").contains(value.toLowerCase(Locale.ROOT)));
            case INT, UINT, UINT32 -> number(value.replace("_", "")).toString();
            case DURATION -> nanos(value).toString();
            case TEXT, URLS, COMMA_LIST, STATE, FALLBACK, PROXY, PHASE -> value.replaceAll(", +", ",");
        };
    }

    private static BigInteger number(String value) {
        String digits = value.toLowerCase(Locale.ROOT);
        if (digits.matches("0[xbo]?[0-9a-f]+")) {
            int radix = switch (digits.charAt(1)) {
                case 'x' -> 16;
                case 'b' -> 2;
                default -> 8;
            };
            return new BigInteger(digits.replaceFirst("^0[xbo]?", ""), radix);
        }
        return new BigInteger(digits);
    }

    static BigInteger nanos(String duration) {
        BigInteger nanos = BigInteger.ZERO;
        for (Matcher part = PART.matcher(duration); part.find(); ) {
            BigInteger unit = NANOS.get(part.group(3));
            nanos = nanos.add(new BigInteger(part.group(1)).multiply(unit));
            if (part.group(2) != null) {
                nanos = nanos.add(new BigInteger(part.group(2)).multiply(unit).divide(BigInteger.TEN.pow(part.group(2).length())));
            }
        }
        return duration.startsWith("-") ? nanos.negate() : nanos;
    }
}
