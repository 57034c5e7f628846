package io.tenon.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.config.Compat;
import io.tenon.api.proposal.Proposals;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.etcdserverpb.DowngradeRequest;
import io.tenon.wire.etcdserverpb.DowngradeRequest.DowngradeAction;
import io.tenon.wire.etcdserverpb.DowngradeResponse;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DowngradeCallsTest {
    /** A member that has lost its quorum: no call gets an answer. */
    private static final Proposals ALONE = (Proposals) Proxy.newProxyInstance(Proposals.class.getClassLoader(), new Class<?>[] {Proposals.class},
            (proxy, method, arguments) -> null);

    private final DowngradeCalls calls = new DowngradeCalls(ALONE, ClusterFixture.config(Compat.V3_5), () -> Membership.NONE, () -> 1);

    private RecordedReply<DowngradeResponse> call(DowngradeAction action, String version) {
        return RecordedReply.of(reply -> calls.call(DowngradeRequest.newBuilder().setAction(action).setVersion(version).build(), reply));
    }

    @Test
    void invalidVersionIsRefusedWithoutQuorum() {
        assertEquals(Refusals.WRONG_DOWNGRADE_TARGET_VERSION_FORMAT, call(DowngradeAction.VALIDATE, "x").refusal());
        assertEquals(Refusals.WRONG_DOWNGRADE_TARGET_VERSION_FORMAT, call(DowngradeAction.ENABLE, "").refusal());
        assertFalse(call(DowngradeAction.VALIDATE, "3.4").done(), "whether the cluster can go there is for a quorum to say");
    }

    /** The answers of single members of etcd 3.5.16, 3.6.14, 3.7.1 and 3.8.0-alpha.0. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            3.5, CANCEL,   '',      etcdserver: no inflight downgrade job
            3.5, VALIDATE, 3.4,     3.5.0
            3.6, CANCEL,   '',      3.6
            3.6, VALIDATE, 3.5.7,   3.6
            3.6, ENABLE,   3.5,     3.6
            3.7, CANCEL,   '',      3.7
            3.7, VALIDATE, v3.6,    etcdserver: wrong downgrade target version format
            3.7, VALIDATE, 3.6-rc1, etcdserver: wrong downgrade target version format
            3.8, VALIDATE, v3.7,    3.8
            3.8, VALIDATE, 3.7-rc1, 3.8
            3.8, VALIDATE, 3,       etcdserver: invalid downgrade target version
            """)
    void answerIsThatOfTheVersionOfEtcd(String own, DowngradeAction action, String version, String expected) {
        ClusterFixture fixture = ClusterFixture.bootstrapped(Compat.ofMinor(own).orElseThrow());
        fixture.apply(new ClusterEntry.Version(ClusterVersion.of(own + ".0")));
        List<String> answers = new ArrayList<>();
        fixture.machine.downgrade(DowngradeRequest.newBuilder().setAction(action).setVersion(version).build(), ClusterFixture.CALL,
                Reply.of(answer -> answers.add(answer.getVersion()), refusal -> answers.add(refusal.text())));
        assertEquals(List.of(expected), answers);
    }
}
