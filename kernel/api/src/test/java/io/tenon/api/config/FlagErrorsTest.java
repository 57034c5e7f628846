package io.tenon.api.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.tenon.api.config.Flag.Standing;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class FlagErrorsTest {

    @Test
    void unknownFlagIsRefused() {
        assertRefusal(2, "flag provided but not defined: -nope", "nope", "1");
    }

    @Test
    void unknownChoiceIsRefused() {
        assertRefusal(2, "invalid value \"x\" for flag -initial-cluster-state: invalid value", "initial-cluster-state", "x");
        assertRefusal(2, "invalid value \"x\" for flag -proxy: invalid value", "proxy", "x");
        assertRefusal(2, "invalid value \"x\" for flag -v2-deprecation: invalid value \"x\"", "v2-deprecation", "x");
    }

    @Test
    void unreadableValueIsRefused() {
        assertRefusal(2, "invalid value \"abc\" for flag -heartbeat-interval: parse error", "heartbeat-interval", "abc");
        assertRefusal(2, "invalid value \"-1\" for flag -heartbeat-interval: parse error", "heartbeat-interval", "-1");
        assertRefusal(2, "invalid value \"18446744073709551616\" for flag -snapshot-count: value out of range",
                "snapshot-count", "18446744073709551616");
        assertRefusal(2, "invalid value \"5\" for flag -grpc-keepalive-timeout: parse error", "grpc-keepalive-timeout", "5");
        assertRefusal(2, "invalid value \"x\" for flag -max-concurrent-streams: strconv.ParseUint: parsing \"x\": invalid syntax",
                "max-concurrent-streams", "x");
        assertRefusal(2, "invalid value \"maybe\" for flag -initial-cluster-state: invalid value", "initial-cluster-state", "maybe");
    }

    @Test
    void invalidUrlsAreRefused() {
        assertRefusal(2, "invalid value \"foo\" for flag -listen-client-urls: URL scheme must be http, https, unix, or unixs: foo",
                "listen-client-urls", "foo");
        assertRefusal(2, "invalid value \"http://a:1/x\" for flag -listen-peer-urls: URL must not contain a path: http://a:1/x",
                "listen-peer-urls", "http://a:1/x");
        assertRefusal(2, "invalid value \"http://127.0.0.1:abc\" for flag -listen-client-urls: "
                + "parse \"http://127.0.0.1:abc\": invalid port \":abc\" after host",
                "listen-client-urls", "http://127.0.0.1:abc");
        assertRefusal(2, "invalid value \"http://a\" for flag -advertise-client-urls: URL address does not have the form \"host:port\": http://a",
                "advertise-client-urls", "http://a");
    }

    @Test
    void addressWithoutScheme() {
        assertRefusal(2, "invalid value \"127.0.0.1:2379\" for flag -listen-client-urls: "
                + "parse \"127.0.0.1:2379\": first path segment in URL cannot contain colon", "listen-client-urls", "127.0.0.1:2379");
        assertRefusal(2, "invalid value \":2379\" for flag -listen-client-urls: parse \":2379\": missing protocol scheme", "listen-client-urls", ":2379");
    }

    @Test
    void listenUrlsNeedAnAddressOfThisMachine() {
        assertRefusal(1, "expected IP in URL for binding (http://foo.bar:41790)", "listen-peer-urls", "http://foo.bar:41790");
        assertRefusal(1, "expected IP in URL for binding (http://:2379)", "listen-client-urls", "http://:2379", "advertise-client-urls",
                "http://a:1");
    }

    @Test
    void listenUrlsNeedAdvertisedUrls() {
        assertRefusal(1, "--advertise-client-urls is required when --listen-client-urls is set explicitly", "listen-client-urls",
                "http://0.0.0.0:2379");
    }

    @Test
    void inconsistentTimeoutsAreRefused() {
        assertRefusal(1, "--election-timeout[100ms] should be at least as 5 times as --heartbeat-interval[100ms]", "election-timeout", "100");
        assertRefusal(1, "--election-timeout[50001ms] is too long, and should be set less than 50000ms", "election-timeout", "50001");
        assertRefusal(1, "--heartbeat-interval must be >0 (set to 0ms)", "heartbeat-interval", "0");
        assertRefusal(1, "--election-timeout must be >0 (set to 0ms)", "election-timeout", "0");
    }

    @Test
    void invalidCompactionSettingsAreRefused() {
        assertRefusal(1, "unknown auto-compaction-mode \"x\"", "auto-compaction-mode", "x");
        assertRefusal(1, "error parsing CompactionRetention: time: invalid duration \"x\"", "auto-compaction-retention", "x");
        assertRefusal(1, "error parsing CompactionRetention: time: invalid duration \"2562048h\"", "auto-compaction-retention", "2562048");
    }

    @Test
    void checkpointPersistenceNeedsCheckpoints() {
        assertRefusal(1, "setting experimental-enable-lease-checkpoint-persist requires experimental-enable-lease-checkpoint",
                "experimental-enable-lease-checkpoint-persist", "true");
    }

    @Test
    void certificatesThatAreNeverValid() {
        String message = "selfSignedCertValidity is invalid,it should be greater than 0 (--self-signed-cert-validity)";
        assertRefusal(1, message, "auto-tls", "true", "self-signed-cert-validity", "0");
        assertRefusal(1, message, "peer-auto-tls", "true", "self-signed-cert-validity", "0");
        Flags.parse(given("self-signed-cert-validity", "0"));
        Flags.parse(given("auto-tls", "true", "self-signed-cert-validity", "0", "cert-file", "c.pem", "key-file", "k.pem"));
    }

    @Test
    void clientPortsAreCheckedAfterOtherFlags() {
        assertRefusal(1, "setting experimental-enable-lease-checkpoint-persist requires experimental-enable-lease-checkpoint",
                "experimental-enable-lease-checkpoint-persist", "true", "listen-client-http-urls", "http://localhost:2379");
        assertRefusal(1, "unknown auto-compaction-mode \"x\"", "auto-compaction-mode", "x", "listen-client-http-urls", "http://localhost:2379");
    }

    @Test
    void compactHashCheckTimeMustBePositive() {
        assertRefusal(1, "--experimental-compact-hash-check-time must be >0 (set to 0s)", "experimental-compact-hash-check-time", "0");
    }

    @Test
    void invalidFeatureGatesAreRefused() {
        assertRefusal(1, "unrecognized feature gate: X", "tenon-compat", "3.6", "feature-gates", "X=true");
        assertRefusal(1, "--feature-gates=AllAlpha=true is not available in this version of Tenon: name each gate", "tenon-compat", "3.6",
                "feature-gates", "AllAlpha=true");
    }

    @Test
    void oldAndNewNameTogetherAreRefused() {
        assertRefusal(1, "cannot set --experimental-compaction-batch-limit and --compaction-batch-limit at the same time, "
                + "please use --compaction-batch-limit only", "tenon-compat", "3.6", "compaction-batch-limit", "1",
                "experimental-compaction-batch-limit", "1");
    }

    @Test
    void unsupportedSettingsAreRefusedInOneLine() {
        assertRefusal(1, "TLS key/cert (--cert-file, --key-file) must be provided for client url https://0.0.0.0:1 with HTTPS scheme", "listen-client-urls",
                "https://0.0.0.0:1", "advertise-client-urls", "https://0.0.0.0:1");
        assertRefusal(1, "client TLS key/cert (--cert-file, --key-file) must be provided for metrics secure url", "listen-metrics-urls", "https://0.0.0.0:1");
        assertRefusal(1, "cannot bind both --client-listen-urls and --client-listen-http-urls on the same url http://localhost:2379", "listen-client-http-urls",
                "http://localhost:2379");
        assertRefusal(2, "invalid value \"unix://\" for flag -listen-peer-urls: parse \"unix://\": Expected authority", "listen-peer-urls", "unix://");
        for (Compat compat : Compat.values()) {
            FlagTable.of(compat).values().stream().filter(flag -> flag.standing() == Standing.DEFAULT_ONLY).forEach(flag -> {
                String other = switch (flag.kind()) {
                    case BOOL -> flag.defaultValue().equals("true") ? "false" : "true";
                    case INT, UINT, UINT32 -> "77";
                    case DURATION -> "77s";
                    case TEXT, URLS, STATE, FALLBACK, PHASE, COMMA_LIST -> "else";
                    case PROXY -> "on";
                };
                var given = Map.of("tenon-compat", compat.minorVersion(), flag.name(), other);
                assertThrows(BadFlagException.class, () -> Flags.parse(given), flag.name());
            });
        }
    }

    @Test
    void invalidLogSettingsAreRefused() {
        assertRefusal(1, "unknown logger option \"capnslog\"", "logger", "capnslog");
        assertRefusal(1, "unrecognized level: \"loud\"", "log-level", "loud");
    }

    @Test
    void newMemberMustBeInTheInitialCluster() {
        assertBootstrap("couldn't find local name \"zz\" in the initial cluster configuration", "name", "zz", "initial-cluster",
                "a=http://127.0.0.1:2380");
        assertBootstrap("initial cluster a=http://a:1,default=http://a:1 has duplicate url", "initial-cluster",
                "default=http://a:1,a=http://a:1");
        assertBootstrap("--initial-cluster has default=http://a:1 but missing from --initial-advertise-peer-urls=http://localhost:2380 "
                + "(resolved urls: [\"http://localhost:2380\"] != [\"http://a:1\"])", "initial-cluster", "default=http://a:1");
        assertBootstrap("--initial-advertise-peer-urls has http://b:1 but missing from --initial-cluster=default=http://a:1",
                "initial-cluster", "default=http://a:1", "initial-advertise-peer-urls", "http://a:1,http://b:1");
    }

    @Test
    void hostNamesAreComparedByAddressForNewClustersOnly() {
        var differing = new HashMap<>(Map.of("initial-cluster", "default=http://127.0.0.1:2380"));
        BootstrapCheck.check(Flags.parse(differing), host -> host.equals("localhost") ? "127.0.0.1" : host);
        differing.put("initial-cluster-state", "existing");
        BootstrapCheck.check(Flags.parse(differing), UnaryOperator.identity());
    }

    private static void assertRefusal(int exitCode, String message, String... flags) {
        var refused = assertThrows(BadFlagException.class, () -> Flags.parse(given(flags)));
        assertEquals(message, refused.getMessage());
        assertEquals(exitCode, refused.exitCode());
    }

    private static void assertBootstrap(String message, String... flags) {
        var config = Flags.parse(given(flags));
        var refused = assertThrows(BadFlagException.class, () -> BootstrapCheck.check(config, UnaryOperator.identity()));
        assertEquals(message, refused.getMessage());
        assertEquals(1, refused.exitCode());
    }

    private static Map<String, String> given(String... flags) {
        var given = new HashMap<String, String>();
        for (int at = 0; at < flags.length; at += 2) {
            given.put(flags[at], flags[at + 1]);
        }
        return given;
    }
}
