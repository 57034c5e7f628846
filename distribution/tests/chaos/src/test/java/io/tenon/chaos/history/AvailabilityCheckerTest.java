package io.tenon.chaos.history;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.tenon.servers.BalancedChannel.FailedCall;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The member "killed" is killed at second 100, and a member of etcd loses leadership at second 200. */
class AvailabilityCheckerTest {
    private final AvailabilityChecker checker = new AvailabilityChecker(Set.of("etcd"), List.of(new AvailabilityChecker.Kill("killed", at(100), at(100))),
            List.of(new AvailabilityChecker.EtcdLeaderLoss(at(200), at(200))));

    private static long at(int second) {
        return TimeUnit.SECONDS.toNanos(second);
    }

    private boolean mayFail(String method, String endpoint, int fromSecond, int toSecond) {
        return checker.allowance(new FailedCall(method, Optional.of(endpoint), at(fromSecond), at(toSecond), Status.UNAVAILABLE)).isPresent();
    }

    @Test
    void killAllowsFailuresOnlyAtTheKilledMember() {
        assertTrue(mayFail("Put", "killed", 99, 100));
        assertFalse(mayFail("Put", "survivor", 99, 106));
    }

    @Test
    void killedMemberMustAnswerAtOtherTimes() {
        assertFalse(mayFail("Put", "killed", 90, 97));
        assertFalse(mayFail("Put", "killed", 104, 111));
    }

    @Test
    void memberOfEtcdMayAlwaysFail() {
        assertTrue(mayFail("Range", "etcd", 10, 17));
    }

    @Test
    void lostLeaderOfEtcdAllowsOnlyWritesToFail() {
        assertTrue(mayFail("Txn", "survivor", 201, 208));
        assertFalse(mayFail("Range", "survivor", 201, 208));
        assertFalse(mayFail("Txn", "survivor", 204, 211));
    }

    @Test
    void callThatReachedNoMemberMustNotFail() {
        assertFalse(checker.allowance(new FailedCall("Put", Optional.empty(), at(99), at(114), Status.DEADLINE_EXCEEDED)).isPresent());
    }
}
