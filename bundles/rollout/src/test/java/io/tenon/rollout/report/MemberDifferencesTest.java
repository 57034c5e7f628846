package io.tenon.rollout.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import io.tenon.api.metrics.MetricSink;
import io.tenon.rollout.record.ChangeRequest;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.PeerView.Presence;
import io.tenon.rollout.record.TrialReport.Phase;
import io.tenon.rollout.report.MemberDifferences.SubjectDifference;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MemberDifferencesTest {
    private static final ChoiceSubject LEVEL = ChoiceSubject.setting("log-level");
    private static final ChoiceSubject PRIORITY = ChoiceSubject.setting("tenon-leader-priority");

    private final FakeRollouts cluster = new FakeRollouts();

    private List<String> texts() {
        return MemberDifferences.of(cluster.view()).stream().map(SubjectDifference::text).toList();
    }

    private List<String> deviating() {
        return MemberDifferences.of(cluster.view()).stream().flatMap(difference -> difference.deviating().stream()).toList();
    }

    @Test
    void normalClusterHasNoDifference() {
        cluster.setValues(LEVEL, "info", "info", "info");
        cluster.setValues(PRIORITY, "100", "50", "0");
        cluster.setValues(ChoiceSubject.setting("initial-cluster-state"), "new", "new", "existing");
        cluster.setValues(ChoiceSubject.state("audit"), "stopped", "-", "-");
        assertEquals(List.of(), texts());
    }

    @Test
    void withoutAChoiceTheMinorityDeviates() {
        cluster.setValues(ChoiceSubject.ENGINE, "rocksdb", "mvstore", "rocksdb");
        assertEquals(List.of("storage engine: rocksdb on m1, m3; mvstore on m2"), texts());
        assertEquals(List.of("m2"), deviating());
        cluster.setPresence("m3", Presence.ABSENT, "does not answer");
        assertEquals(List.of("m1", "m2"), deviating());
    }

    @Test
    void equalMembersDifferFromTheChoice() {
        cluster.setValues(PRIORITY, "5", "5", "5");
        cluster.choose(PRIORITY, "", "7");
        assertEquals(List.of("--tenon-leader-priority: the choice is 7; 5 on m1, m2, m3"), texts());
    }

    @Test
    void exceptionCoversOnlyItsOwnValue() {
        cluster.setValues(LEVEL, "info", "debug", "info");
        cluster.choose(LEVEL, "m2", "debug");
        assertEquals(List.of(), texts());
        cluster.setValues(LEVEL, "info", "info", "info");
        assertEquals(List.of("m2"), deviating());
    }

    @Test
    void exceptionOfTheEngineCoversItsBundle() {
        cluster.choose(ChoiceSubject.ENGINE, "m3", "bolt");
        cluster.setValues(ChoiceSubject.ENGINE, "mvstore", "mvstore", "bolt");
        cluster.setValues(ChoiceSubject.state("storage-bolt"), "stopped", "stopped", "running");
        assertEquals(List.of(), texts());
    }

    @Test
    void missingJarAndBundleAreValues() {
        cluster.setValues(ChoiceSubject.jar("mvcc"), "-", "0.3.1 sha256:" + "ab".repeat(32), "-");
        cluster.setValues(ChoiceSubject.state("api-v2"), "running", "-", "running");
        assertEquals(List.of("jar of mvcc: no added jar on m1, m3; 0.3.1 (abababab) on m2", "bundle api-v2: running on m1, m3; stopped on m2"), texts());
    }

    @Test
    void problemIsADifferenceDespiteEqualValues() {
        cluster.setValues(LEVEL, "info", "info", "info");
        cluster.setProblem("m3", LEVEL, "the disk is full");
        assertEquals(List.of("--log-level: info on m1, m2, m3; m3 has not adopted its choice: the disk is full"), texts());
    }

    @Test
    void memberOnTrialIsLeftOut() {
        cluster.setValues(LEVEL, "info", "debug", "info");
        cluster.plan(new ChangeRequest("id", "me", "rollout set", 1, List.of(), Optional.empty(), List.of(), 0, false));
        cluster.trial("m2", Phase.OBSERVING, "");
        assertEquals(List.of(), texts());
    }

    @Test
    void upgradeSupersedesAPatchRelease() {
        cluster.choose(ChoiceSubject.RELEASE, "", "0.3.1");
        cluster.setValues(ChoiceSubject.RELEASE, "0.4.0", "0.4.0", "0.4.0");
        assertEquals(List.of(), texts());
        cluster.setValues(ChoiceSubject.RELEASE, "0.3.1", "0.4.0", "0.4.0");
        assertEquals(List.of("m1"), deviating());
    }

    @Test
    void memberWithoutPeerTlsIsComparedAndEtcdIsNot() {
        cluster.setValues(ChoiceSubject.state("api-v2"), "running", "stopped", "running");
        cluster.setPresence("m2", Presence.REFUSING, "is not verified");
        cluster.setPresence("m3", Presence.FOREIGN, "runs etcd");
        assertEquals(List.of("bundle api-v2: running on m1; stopped on m2"), texts());
    }

    @Test
    void metricsAndPageShowTheDifference() {
        cluster.setValues(LEVEL, "info", "debug", "info");
        Map<Object, Object> gauges = new HashMap<>();
        new RolloutMetrics(cluster).report((MetricSink) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {MetricSink.class},
                (_, _, arguments) -> gauges.put(arguments[0], arguments[2].toString())));
        assertEquals(Map.of("tenon_rollout_differences", "1", "tenon_rollout_running", "0", "tenon_rollout_last_number", "0",
                "tenon_rollout_last_failed", "0"), gauges);
        JsonObject status = new Gson().toJsonTree(new RolloutPage(cluster).data(Map.of())).getAsJsonObject().getAsJsonObject("status");
        assertEquals("[\"m2\"]", status.getAsJsonArray("differences").get(0).getAsJsonObject().get("deviating").toString());
    }
}
