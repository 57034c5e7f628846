package io.tenon.api.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.Flag.Standing;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A node accepts the flags of every etcd version, whichever it follows. */
class FlagsOfAllVersionsTest {
    private static final List<String> VERSIONS = List.of("3.5", "3.6", "3.7", "3.8");

    private static NodeConfig parse(String version, String flag, String value) {
        return Flags.parse(new HashMap<>(Map.of("tenon-compat", version, flag, value)));
    }

    private static String refusal(Map<String, String> given) {
        return assertThrows(BadFlagException.class, () -> {
            new GivenFlags(given, Flags.compat(given)).check();
            Flags.parse(given);
        }, given::toString).getMessage();
    }

    private static List<String> notices(Compat compat, String flag, String value) {
        return new GivenFlags(Map.of(flag, value), compat).notices().stream().map(notice -> notice.text() + ": " + notice.use()).toList();
    }

    @Test
    void oldAndNewNameMeanTheSameInAllVersions() {
        for (String version : VERSIONS) {
            for (String name : List.of("compaction-batch-limit", "experimental-compaction-batch-limit")) {
                assertEquals(7, parse(version, name, "7").compaction().batchLimit(), version + name);
            }
            for (String[] check : new String[][] {{"feature-gates", "InitialCorruptCheck=true"}, {"experimental-initial-corrupt-check", "true"}}) {
                assertEquals(new CorruptionChecks(true, Duration.ZERO, Duration.ZERO), CorruptionChecks.of(parse(version, check[0], check[1]).flags()));
            }
            assertEquals(3, parse(version, "max-learners", "3").number("max-learners"));
        }
    }

    private static List<String> gatesThatAreOn(String version, String flag, String value) {
        NodeConfig config = parse(version, flag, value);
        return FeatureGate.of(config.compat(), config.flags()).stream().filter(FeatureGate::enabled).map(FeatureGate::name).toList();
    }

    @Test
    void featureGateIsSetByItsNameOrItsOldFlag() {
        assertEquals(List.of(), gatesThatAreOn("3.5", "experimental-initial-corrupt-check", "true"), "there are none in 3.5");
        assertEquals(List.of("TxnModeWriteWithSharedBuffer"), gatesThatAreOn("3.6", "name", "a"));
        assertEquals(List.of("InitialCorruptCheck", "TxnModeWriteWithSharedBuffer"), gatesThatAreOn("3.6", "experimental-initial-corrupt-check", "true"));
        assertEquals(List.of("CompactHashCheck", "FastLeaseKeepAlive", "TxnModeWriteWithSharedBuffer"),
                gatesThatAreOn("3.7", "feature-gates", "CompactHashCheck=true"));
    }

    @Test
    void oldAndNewNameTogetherAreRefusedInAllVersions() {
        for (String version : VERSIONS) {
            assertEquals("cannot set --experimental-corrupt-check-time and --corrupt-check-time at the same time, please use --corrupt-check-time only",
                    refusal(Map.of("tenon-compat", version, "corrupt-check-time", "1h", "experimental-corrupt-check-time", "1h")));
            assertEquals("cannot set --experimental-initial-corrupt-check and --feature-gates=InitialCorruptCheck=(bool) at the same time, please use "
                    + "--feature-gates=InitialCorruptCheck=(bool) only", refusal(Map.of("tenon-compat", version, "feature-gates", "InitialCorruptCheck=true",
                    "experimental-initial-corrupt-check", "true")));
        }
    }

    @Test
    void refusedFlagsNameTheAlternative() {
        for (Compat compat : Compat.values()) {
            for (Flag flag : FlagTable.of(compat).values()) {
                assertEquals(flag.standing() == Standing.DEFAULT_ONLY, !flag.wayOut().isEmpty(), flag.name());
                assertTrue(flag.standing() != Standing.DEFAULT_ONLY || flag.kind() == FlagKind.TEXT || flag.kind() == FlagKind.PROXY, "compared as text");
            }
        }
        assertEquals("--proxy=on is not available in this version of Tenon (only the default, off): the v2 proxy ended with etcd 3.5; give clients the members' URLs, "
                + "or put a TCP proxy before them", refusal(Map.of("tenon-compat", "3.6", "proxy", "on")));
    }

    @Test
    void refusalHidesThePasswordOfAUrl() {
        String refusal = refusal(Map.of("discovery-proxy", "http://user:sesame@127.0.0.1:3128"));
        assertTrue(refusal.startsWith("--discovery-proxy=******** is not available"), refusal);
    }

    @Test
    void deprecatedNamesAreNoticed() {
        assertEquals(List.of(), notices(Compat.V3_5, "experimental-memory-mlock", "true"));
        assertEquals(List.of("--experimental-memory-mlock is deprecated in v3.6 and will be decommissioned in v3.7. Use '--memory-mlock' instead.: "
                + "--memory-mlock"), notices(Compat.V3_6, "experimental-memory-mlock", "true"));
        assertEquals(List.of("--experimental-compact-hash-check-enabled is deprecated in v3.6 and will be decommissioned in v3.7. "
                + "Use '--feature-gates=CompactHashCheck=true' instead.: --feature-gates=CompactHashCheck=true"),
                notices(Compat.V3_7, "experimental-compact-hash-check-enabled", "true"));
        assertEquals(List.of(), notices(Compat.V3_5, "memory-mlock", "true"));
        assertEquals(List.of("flag was removed from etcd 3.6 and can be left out: "), notices(Compat.V3_6, "experimental-enable-v2v3", ""));
        assertEquals(List.of(), notices(Compat.V3_5, "experimental-enable-v2v3", ""));
        assertEquals(List.of("flag has no effect in Tenon: "), notices(Compat.V3_5, "proxy-read-timeout", "5"));
        assertEquals(List.of(), notices(Compat.V3_5, "proxy-read-timeout", "0"));
        assertEquals(List.of("flag has no effect in Tenon: "), notices(Compat.V3_5, "v2-deprecation", "gone"));
        assertEquals(List.of("flag is no longer supported and is ignored: "), notices(Compat.V3_7, "snapshot", "5"));
    }

    @Test
    void flagsWithoutReplacementGetTheWarningsOfEtcd() {
        assertEquals(List.of(), notices(Compat.V3_5, "max-snapshots", "5"));
        assertEquals(List.of("--max-snapshots is deprecated in 3.6 and will be decommissioned in 3.8.: "), notices(Compat.V3_7, "max-snapshots", "5"));
        assertEquals(List.of("--v2-deprecation is deprecated and scheduled for removal in v3.8. The default value is enforced, ignoring user input.: "),
                notices(Compat.V3_6, "v2-deprecation", "write-only"));
        assertEquals(List.of("Flag `enable-v2` is deprecated and will get removed in etcd 3.6.: "), notices(Compat.V3_5, "enable-v2", "true"));
        assertEquals(List.of(), notices(Compat.V3_5, "enable-v2", "false"));
    }

    @Test
    void flagsThatEtcd38RemovedStillWorkWithANotice() {
        assertEquals(List.of("flag was removed from etcd 3.8 and can be left out: "), notices(Compat.V3_8, "max-snapshots", "2"));
        assertEquals(List.of("flag was removed from etcd 3.8 and can be left out: "), notices(Compat.V3_8, "v2-deprecation", "write-only"));
        assertEquals("2", parse("3.8", "max-snapshots", "2").flags().get("max-snapshots"));
    }

    @Test
    void gateThatOnlyAffectsLatencyIsIgnoredWithAWarning() {
        String gates = "PriorityRequest=true,FastLeaseKeepAlive=false";
        assertEquals(gatesThatAreOn("3.7", "feature-gates", ""), gatesThatAreOn("3.7", "feature-gates", gates));
        assertEquals(List.of("feature gate FastLeaseKeepAlive has no effect in Tenon: the leader always answers for a lease that it knows without waiting: ",
                "feature gate PriorityRequest has no effect in Tenon: no request goes before others: "), notices(Compat.V3_7, "feature-gates", gates));
        assertEquals(List.of(), notices(Compat.V3_7, "feature-gates", "FastLeaseKeepAlive=true"));
    }

    @Test
    void everyFlagTakesItsDefaultInEveryVersion() {
        for (Compat compat : Compat.values()) {
            for (Flag flag : FlagTable.of(compat).values()) {
                if (flag.standing() != Standing.COMMAND && !flag.name().equals("tenon-compat") && !flag.name().startsWith("listen-client-urls")) {
                    assertTrue(parse(compat.minorVersion(), flag.name(), flag.defaultValue()).name().length() > 0, flag.name());
                }
            }
        }
    }

    @Test
    void invisibleCharacterInAValueIsNamed() {
        String prefix = "the value of --data-dir has the invisible character ";
        Map.of("/data\r", "CARRIAGE RETURN (CR) at its end", "/data ", "SPACE at its end", " /data", "SPACE at its start", "/my\u00a0data", "NO-BREAK SPACE",
                "/a,\u200b/b", "ZERO WIDTH SPACE")
                .forEach((value, name) -> assertEquals(List.of(prefix + name + ": "), notices(Compat.V3_5, "data-dir", value)));
        assertEquals(List.of(), notices(Compat.V3_5, "data-dir", "/my däta"));
        assertEquals(List.of(), notices(Compat.V3_5, "cors", "a,\r\n b\n"));
    }
}
