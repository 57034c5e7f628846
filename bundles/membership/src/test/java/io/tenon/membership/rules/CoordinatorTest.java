package io.tenon.membership.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.membership.rules.PeerState.Generation;
import io.tenon.membership.rules.PeerState.LogEnd;
import io.tenon.membership.rules.PeerState.StopPhase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The cases that the simulator does not reach. A member or an applicant with the id N is called mN, and runs at http://mN:1. Member 1 leads. */
class CoordinatorTest {
    private static final long CLUSTER = 99;
    private static final long COMMIT = 5_000;
    private static final String TOKEN = "token";

    private final Coordinator coordinator = new Coordinator(new Surroundings.Settings("m1", List.of(url(1)), TOKEN, true, 1));
    private final Survey survey = new Survey(new TreeMap<>(), new TreeMap<>());
    private final List<ClusterMember> members = new ArrayList<>(List.of(voter(1), voter(2), voter(3)));
    private PeerList list = listOf(1, 2, 3);

    private static String url(long id) {
        return "http://m" + id + ":1";
    }

    private static PeerList listOf(long... ids) {
        return new PeerList(LongStream.of(ids).mapToObj(CoordinatorTest::url).toList(), "");
    }

    private static ClusterMember voter(long id) {
        return new ClusterMember(id, List.of(url(id)), false, "m" + id, List.of("http://client:1"));
    }

    private static ClusterMember learner(long id) {
        return new ClusterMember(id, List.of(url(id)), true, "m" + id, List.of("http://client:1"));
    }

    private void runs(long applied, long... ids) {
        LongStream.of(ids).forEach(id -> survey.answers().put(url(id),
                new PeerState.Running(new PeerState.Peer(id, "m" + id, List.of(url(id)), TOKEN, list, 0), CLUSTER, 1, applied, members, false,
                new LogEnd(0, 0), StopPhase.STAYING, List.of(), new Generation(0, 0))));
    }

    private void stops(long id, PeerState.StopPhase phase) {
        survey.answers().put(url(id), new PeerState.Running(new PeerState.Peer(id, "m" + id, List.of(url(id)), TOKEN, list, 0), CLUSTER, 1, COMMIT, members,
                false, new LogEnd(0, 0), phase, List.of(), new Generation(0, 0)));
    }

    private void applies(long at, String name, String token, long formerCluster) {
        survey.answers().put(url(at), new PeerState.Waiting(new PeerState.Peer(100 + at, name, List.of(url(at)), token, list, 0), formerCluster, true,
                "", PeerState.Witness.UNKNOWN));
    }

    private String decisionAt(Duration time) {
        ConsensusStatus leader = new ConsensusStatus(1, ConsensusStatus.Role.LEADER, 1, 2, COMMIT, COMMIT, false, Set.of(), 0);
        return coordinator.next(new ClusterView(CLUSTER, members, list, survey), leader, time.toNanos())
                .map(change -> change.kind() + " " + change.member().id()).orElse("nothing");
    }

    private String decisionAfterAnHour() {
        decisionAt(Duration.ZERO);
        return decisionAt(Duration.ofHours(1));
    }

    @Test
    void learnerIsPromotedOnlyWhenItHasCaughtUp() {
        list = listOf(1, 2, 3, 4);
        members.add(learner(4));
        runs(COMMIT, 1, 2, 3);
        runs(COMMIT - Coordinator.MAX_LAG_ENTRIES - 1, 4);
        assertEquals("nothing", decisionAfterAnHour());
        runs(COMMIT - Coordinator.MAX_LAG_ENTRIES, 4);
        assertEquals("PROMOTE 4", decisionAfterAnHour());
    }

    @Test
    void lostVoterStaysWhileTheOthersAreNoQuorum() {
        runs(COMMIT, 1);
        applies(3, "m3", TOKEN, 0);
        assertEquals("nothing", decisionAfterAnHour());
        runs(COMMIT, 2);
        assertEquals("REMOVE 3", decisionAfterAnHour());
    }

    @Test
    void applicantOfAnotherClusterChangesNothing() {
        runs(COMMIT, 1, 2);
        applies(3, "m3", "other", 0);
        assertEquals("nothing", decisionAfterAnHour());
        applies(3, "m3", TOKEN, CLUSTER + 1);
        assertEquals("nothing", decisionAfterAnHour());
    }

    @Test
    void applicantWaitsWhileASecondGroupCouldAddItToo() {
        list = listOf(1, 2, 3, 4, 5);
        runs(COMMIT, 1, 2, 3);
        applies(5, "m5", TOKEN, 0);
        PeerState.Peer other = new PeerState.Peer(4, "m4", List.of(url(4)), TOKEN, list, 0);
        survey.answers().put(url(4), new PeerState.Running(other, CLUSTER, 0, COMMIT, List.of(voter(4)), false,
                new LogEnd(0, 0), StopPhase.STAYING, List.of(), new Generation(0, 0)));
        assertEquals("nothing", decisionAfterAnHour());
        survey.answers().put(url(4), new PeerState.Running(other, CLUSTER, 6, COMMIT, List.of(voter(4), voter(6)), false,
                new LogEnd(0, 0), StopPhase.STAYING, List.of(), new Generation(0, 0)));
        assertEquals("nothing", decisionAfterAnHour());
        survey.answers().put(url(4), new PeerState.Running(other, CLUSTER, 0, COMMIT, List.of(voter(4), voter(6)), false,
                new LogEnd(0, 0), StopPhase.STAYING, List.of(), new Generation(0, 0)));
        assertEquals("ADD 105", decisionAfterAnHour());
    }

    @Test
    void applicantWithRestartingMembersNameWaits() {
        list = listOf(1, 2, 3, 4);
        runs(COMMIT, 1, 2);
        applies(4, "m3", TOKEN, 0);
        assertEquals("nothing", decisionAfterAnHour());
    }

    @Test
    void unlistedMemberOfEtcdStaysWhileItAnswers() {
        list = listOf(1, 2);
        runs(COMMIT, 1, 2);
        survey.answers().put(url(3), new PeerState.Unmanaged(CLUSTER, members));
        assertEquals("nothing", decisionAfterAnHour());
    }

    @Test
    void memberStaysWhileAnyPeersListHasIt() {
        runs(COMMIT, 2);
        list = listOf(1, 2);
        runs(COMMIT, 1);
        assertEquals("nothing", decisionAfterAnHour());
        runs(COMMIT, 2);
        assertEquals("nothing", decisionAt(Duration.ofHours(2)));
        assertEquals("REMOVE 3", decisionAt(Duration.ofHours(2).plus(Coordinator.UNLISTED_TIMEOUT)));
    }

    @Test
    void outdatedListOfAStoppingMemberKeepsNoMember() {
        stops(2, PeerState.StopPhase.WAITING);
        list = listOf(1, 2);
        runs(COMMIT, 1);
        assertEquals("REMOVE 3", decisionAfterAnHour());
    }

    @Test
    void unlistedLeaderRemovesWhileAllListedPeersWaitToStop() {
        members.add(voter(4));
        stops(2, PeerState.StopPhase.WAITING);
        stops(3, PeerState.StopPhase.WAITING);
        list = listOf(2);
        runs(COMMIT, 1);
        assertEquals("REMOVE 4", decisionAfterAnHour());
    }

    @Test
    void removalDoesNotCountOnAVoterThatIsLeaving() {
        list = listOf(1, 2);
        runs(COMMIT, 1, 3);
        stops(2, PeerState.StopPhase.CLAIMING);
        assertEquals("nothing", decisionAfterAnHour());
    }

    @Test
    void learnerThatIsStoppingIsNotPromoted() {
        list = listOf(1, 2, 3, 4);
        members.add(learner(4));
        runs(COMMIT, 1, 2, 3);
        stops(4, PeerState.StopPhase.CLAIMING);
        assertEquals("nothing", decisionAfterAnHour());
    }

    @Test
    void silentLearnerMakesWayForAnApplicant() {
        list = listOf(1, 2, 3, 4, 5);
        members.add(learner(4));
        runs(COMMIT, 1, 2, 3);
        applies(5, "m5", TOKEN, 0);
        assertEquals("nothing", decisionAt(Duration.ZERO));
        assertEquals("REMOVE 4", decisionAt(Coordinator.SILENT_LEARNER_TIMEOUT));
    }
}
