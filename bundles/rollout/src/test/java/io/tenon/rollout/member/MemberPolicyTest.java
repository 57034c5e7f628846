package io.tenon.rollout.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.Flags;
import io.tenon.api.deploy.BundleName;
import io.tenon.rollout.peer.RolloutFlagCheck;
import io.tenon.rollout.record.ChoiceSubject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberPolicyTest {
    private static final MemberPolicy OPEN = new MemberPolicy(Set.of(), true);
    private static final Optional<String> JAR = Optional.of("1.0.0 sha256:" + "0".repeat(64));

    @ParameterizedTest
    @ValueSource(strings = {"cert-file", "peer-trusted-ca-file", "client-cert-auth", "cipher-suites", "tls-min-version", "cors", "host-whitelist", "auth-token",
        "bcrypt-cost", "log-outputs", "tenon-audit-dir", "peer-key-file", "tenon-backup-allow-plain", "tenon-require-auth", "tenon-rollout",
        "tenon-rollout-locked", "tenon-rollout-signers-file", "unsafe-no-fsync", "name", "listen-client-urls", "initial-cluster-state", "discovery-password",
        "enable-pprof", "example-api-key"})
    void secretsPathsAndTrustNeverTravel(String flag) {
        assertFalse(OPEN.refusal(ChoiceSubject.setting(flag), Optional.of("hunter2")).orElseThrow().contains("hunter2"));
        assertTrue(OPEN.refusal(ChoiceSubject.setting(flag), Optional.empty()).isPresent());
        assertFalse(TravelRules.isCompared(flag, "hunter2"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"quota-backend-bytes", "auto-compaction-retention", "snapshot-count", "max-request-bytes", "log-level", "tenon-audit", "tenon-protect",
        "tenon-backup-url", "tenon-backup-keep", "enable-distributed-tracing", "tenon-leader-priority", "tenon-backup-key-file"})
    void ordinarySettingsTravel(String flag) {
        assertEquals(Optional.empty(), OPEN.refusal(ChoiceSubject.setting(flag), Optional.of("1")));
    }

    @Test
    void urlWithCredentialsDoesNotTravel() {
        assertFalse(TravelRules.refusal("tenon-backup-url", "s3://key:hunter2@bucket/prefix").orElseThrow().contains("hunter2"));
    }

    @Test
    void lockOfAFlagAlsoHoldsItsBundle() {
        // This bundle's own flags are the only declared ones on the class path.
        MemberPolicy policy = new MemberPolicy(Set.of("tenon-rollout-signers-file"), true);
        assertTrue(policy.refusal(ChoiceSubject.jar("rollout"), JAR).orElseThrow().contains("is locked"));
        assertEquals(Optional.empty(), policy.refusal(ChoiceSubject.jar("lease"), JAR));
    }

    @Test
    void locksNameFlagsBundlesAndTheEngine() {
        MemberPolicy policy = new MemberPolicy(Set.of("log-level", "api-v2", "storage"), true);
        assertTrue(policy.refusal(ChoiceSubject.setting("log-level"), Optional.empty()).isPresent());
        assertTrue(policy.refusal(ChoiceSubject.state("api-v2"), Optional.of(ChoiceSubject.RUNNING)).isPresent());
        assertTrue(policy.refusal(ChoiceSubject.ENGINE, Optional.of("rocksdb")).isPresent());
        assertTrue(policy.refusal(ChoiceSubject.jar("storage-mvstore"), JAR).isPresent());
        assertEquals(Optional.empty(), policy.refusal(ChoiceSubject.setting("log-format"), Optional.of("json")));
    }

    @Test
    void memberWithoutSignersTakesNoJar() {
        MemberPolicy policy = new MemberPolicy(Set.of(), false);
        assertTrue(policy.refusal(ChoiceSubject.jar("lease"), JAR).orElseThrow().contains("--tenon-rollout-signers-file"));
        assertEquals(Optional.empty(), policy.refusal(ChoiceSubject.jar("lease"), Optional.empty()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"listener", "api-grpc", "transport-http", "shell", "rollout"})
    void bundlesThatAllNeedAreNotStopped(String bundle) {
        assertTrue(OPEN.refusal(ChoiceSubject.state(bundle), Optional.of(ChoiceSubject.STOPPED)).isPresent());
        assertEquals(Optional.empty(), OPEN.refusal(ChoiceSubject.state(bundle), Optional.of(ChoiceSubject.RUNNING)));
    }

    @Test
    void mistypedListOfLocksIsRefused() {
        assertEquals(Set.of("log-level", "audit"), MemberPolicy.locks(Flags.parse(Map.of("tenon-rollout-locked", "--log-level, audit"))));
        assertThrows(BadFlagException.class, () -> new RolloutFlagCheck().check(Flags.parse(Map.of("tenon-rollout-locked", "log-level audit"))));
    }

    private static Optional<String> refusalOfLocks(String words) {
        return new MemberPolicy(MemberPolicy.locks(Flags.parse(Map.of("tenon-rollout-locked", words))), true)
                .refusalOfLocks(Set.of("log-level", "tenon-protect"), List.of(new BundleName("api-v2", "io.tenon.edge.v2", "api-v2")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"log-levle", "protect", "io.tenon.edge.v2", "engine", "notes"})
    void lockThatLocksNothingIsRefused(String word) {
        assertTrue(refusalOfLocks("log-level," + word).orElseThrow().contains("write future:" + word));
    }

    @Test
    void lockOfAFutureBundleIsAcceptedAndHolds() {
        assertEquals(Optional.empty(), refusalOfLocks("--log-level,api-v2,api,storage,future:notes"));
        assertTrue(new MemberPolicy(Set.of("future:notes"), true).refusal(ChoiceSubject.jar("notes"), JAR).isPresent());
    }
}
