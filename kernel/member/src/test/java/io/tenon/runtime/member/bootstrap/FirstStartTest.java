package io.tenon.runtime.member.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.api.config.Flags;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.HardState;
import io.tenon.runtime.member.peer.PeerAddresses;
import io.tenon.spi.log.LogBeginning;
import io.tenon.spi.log.LogIdentity;
import io.tenon.spi.state.NewerClusterException;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerRequest;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The first log entries of a new member, and what it asks others first. Ids and bodies are those of a recorded cluster of etcd members. */
final class FirstStartTest {
    private static final String M0 = "http://127.0.0.1:41820";
    private static final String M1 = "http://127.0.0.1:41821";
    private static final String M2 = "http://127.0.0.1:41822";
    private static final String THREE = "m0=" + M0 + ",m1=" + M1 + ",m2=" + M2;
    private static final String OTHERS = "{\"id\":5249817134729398576,\"peerURLs\":[\"" + M1 + "\"],\"name\":\"m1\",\"clientURLs\":[\"http://c1:1\"]},"
            + "{\"id\":15458292590237145789,\"peerURLs\":[\"" + M2 + "\"],\"name\":\"m2\",\"clientURLs\":[\"http://c2:1\"]}";
    private static final String MEMBERS = "[" + OTHERS + ",{\"id\":17819641999820805434,\"peerURLs\":[\"" + M0 + "\"]}]\n";
    private static final String OWN_ID = "17819641999820805434";
    private static final String PUBLISHED = ",\"name\":\"m0\",\"clientURLs\":[\"http://c0:1\"]";
    private static final String VERSION = "{\"etcdserver\":\"3.5.30\",\"etcdcluster\":\"3.5.0\"}";

    private final ScriptedPeerCalls calls = new ScriptedPeerCalls();
    private final PeerAddresses peerAddresses = new PeerAddresses();

    private FirstStart start(Map<String, String> more) {
        Map<String, String> flags = new HashMap<>(Map.of("name", "m0", "initial-cluster", THREE, "initial-cluster-token", "tok-1",
                "initial-advertise-peer-urls", M0));
        flags.putAll(more);
        return new FirstStart(() -> Flags.parse(flags), () -> Optional.of(calls), peerAddresses);
    }

    private LogBeginning decide(Map<String, String> more) throws StartRefusedException {
        return start(more).decide();
    }

    private LogBeginning join(Map<String, String> more) throws StartRefusedException {
        Map<String, String> flags = new HashMap<>(Map.of("initial-cluster-state", "existing"));
        flags.putAll(more);
        return decide(flags);
    }

    @Test
    void newClusterLogsMembersInOrderOfId() throws StartRefusedException {
        LogBeginning beginning = decide(Map.of());
        assertEquals("f74c15fc7ff3553a", Long.toHexString(beginning.identity().memberId()));
        assertEquals("a223a46688bd050b", Long.toHexString(beginning.identity().clusterId()));
        assertEquals(new HardState(1, 0, 3), beginning.hardState());
        assertEquals(List.of(1L, 2L, 3L), beginning.entries().stream().map(Entry::index).toList());
        assertTrue(beginning.entries().getFirst().data().toStringUtf8().contains("\"name\":\"m1\""));
    }

    @Test
    void newClusterStartsWithoutAnswerOfOthers() throws StartRefusedException {
        decide(Map.of());
        assertEquals(List.of(M1 + "/members", M2 + "/members"), calls.asked);
    }

    @Test
    void publishedMemberIsNotBootstrappedAgain() {
        calls.answering(M2 + "/members", "[" + OTHERS + ",{\"id\":17819641999820805434,\"peerURLs\":[\"" + M0
                + "\"],\"name\":\"m0\",\"clientURLs\":[\"http://c0:1\"]}]");
        var refused = assertThrows(StartRefusedException.class, () -> decide(Map.of()));
        assertTrue(refused.getMessage().startsWith("member f74c15fc7ff3553a has already been bootstrapped"), refused.getMessage());
    }

    /** The other members, and one at the URL of this member. */
    private static String membersWith(String id, String fields) {
        return "[" + OTHERS + ",{\"id\":" + id + ",\"peerURLs\":[\"" + M0 + "\"]" + fields + "}]";
    }

    private String refusal(Map<String, String> more) {
        return assertThrows(StartRefusedException.class, () -> decide(more)).getMessage();
    }

    @ParameterizedTest
    @ValueSource(strings = {"new", "existing"})
    void lostDataIsRefusedAlthoughOnePeerIsStale(String state) {
        calls.answering(M1 + "/members", MEMBERS).answering(M2 + "/members", membersWith(OWN_ID, PUBLISHED)).answering(M1 + "/version", VERSION);
        String text = refusal(Map.of("initial-cluster-state", state, "wal-dir", "/logs"));
        assertTrue(text.startsWith("member f74c15fc7ff3553a has already been bootstrapped, but /logs has no log"), text);
        assertTrue(text.contains("etcdctl member remove f74c15fc7ff3553a; etcdctl member add m0 --peer-urls " + M0 + "; move m0.etcd and /logs away"), text);
        assertEquals(List.of(), inBook());
    }

    @Test
    void learnerThatLostItsDataIsAddedAgainAsLearner() {
        calls.answering(M1 + "/members", membersWith(OWN_ID, ",\"isLearner\":true" + PUBLISHED));
        String text = refusal(Map.of("initial-cluster-state", "existing"));
        assertTrue(text.contains("etcdctl member add m0 --learner --peer-urls"), text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"new", "existing"})
    void rejoinFlagAllowsStartUnderOldId(String state) throws StartRefusedException {
        calls.answering(M1 + "/members", membersWith(OWN_ID, PUBLISHED)).answering(M1 + "/version", VERSION);
        assertEquals(0xf74c15fc7ff3553aL, decide(Map.of("initial-cluster-state", state, "tenon-unsafe-rejoin", "true")).identity().memberId());
    }

    @Test
    void replacementJoinsAlthoughStalePeerListsOldId() throws StartRefusedException {
        calls.answering(M1 + "/members", membersWith(OWN_ID, PUBLISHED)).answering(M2 + "/members", membersWith("77", "")).answering(M1 + "/version", VERSION);
        assertEquals(77, join(Map.of()).identity().memberId());
    }

    @Test
    void memberJoinsAlthoughStalePeerLacksIt() throws StartRefusedException {
        calls.answering(M1 + "/members", "[" + OTHERS + "]").answering(M2 + "/members", membersWith("77", "")).answering(M1 + "/version", VERSION);
        assertEquals(77, join(Map.of()).identity().memberId());
    }

    @Test
    void firstMemberThatNeverRanMayJoin() throws StartRefusedException {
        calls.answering(M1 + "/members", membersWith(OWN_ID, ",\"name\":\"m0\"")).answering(M1 + "/version", VERSION);
        assertEquals(0xf74c15fc7ff3553aL, join(Map.of()).identity().memberId());
    }

    @Test
    void removedMemberIsNotBootstrappedAgain() {
        calls.answering(M1 + "/members", "[" + OTHERS + "]");
        String text = refusal(Map.of());
        assertTrue(text.contains("permanently removed from the cluster. Add it again: etcdctl member add m0"), text);
    }

    @Test
    void replacementThatLostItsDataIsNotBootstrapped() {
        calls.answering(M1 + "/members", membersWith("77", PUBLISHED));
        String text = refusal(Map.of());
        assertTrue(text.contains("etcdctl member remove 4d;"), text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"tok-1", "other"})
    void addedMemberWithStateNewIsRefused(String token) {
        calls.answering(M1 + "/members", membersWith("77", ""));
        String text = refusal(Map.of("initial-cluster-token", token));
        assertTrue(text.endsWith("has added this member as 4d, but --initial-cluster-state is new: start with --initial-cluster-state existing"), text);
    }

    @Test
    void newClusterStartsBesideMembersOfOldOne() throws StartRefusedException {
        calls.answering(M1 + "/members", membersWith(OWN_ID, PUBLISHED));
        assertEquals(3, decide(Map.of("initial-cluster-token", "other")).entries().size());
    }

    @Test
    void newClusterStartsWhilePeerAppliesFirstEntries() throws StartRefusedException {
        calls.answering(M1 + "/members", "[{\"id\":5249817134729398576,\"peerURLs\":[\"" + M1 + "\"],\"name\":\"m1\"}]");
        assertEquals(3, decide(Map.of()).entries().size());
    }

    @Test
    void unpublishedMemberMayBootstrap() throws StartRefusedException {
        calls.answering(M1 + "/members", MEMBERS);
        assertEquals(3, decide(Map.of()).entries().size());
    }

    @Test
    void joiningMemberLearnsItsIdFromOthers() throws StartRefusedException {
        calls.failing(M1 + "/members", 500).answering(M2 + "/members", MEMBERS).answering(M1 + "/version", VERSION);
        LogBeginning beginning = join(Map.of());
        assertEquals("f74c15fc7ff3553a", Long.toHexString(beginning.identity().memberId()));
        assertEquals("a223a46688bd050b", Long.toHexString(beginning.identity().clusterId()));
        assertEquals(List.of(), beginning.entries());
        assertEquals(List.of("48db18de8b4e0930", "d686e33593235abd", "f74c15fc7ff3553a"), inBook());
    }

    private List<String> inBook() {
        return peerAddresses.page().members().stream().map(PeerAddress::id).map(Long::toHexString).sorted().toList();
    }

    private void resume(String state) {
        start(Map.of("initial-cluster-state", state)).resume(new LogIdentity(0xf74c15fc7ff3553aL, 0xa223a46688bd050bL));
    }

    @Test
    void joinedMemberWithEmptyLogAsksForMembersAgain() {
        calls.answering(M1 + "/members", "[" + OTHERS + "]").answering(M2 + "/members", MEMBERS);
        resume("existing");
        assertEquals(List.of("48db18de8b4e0930", "d686e33593235abd", "f74c15fc7ff3553a"), inBook());
    }

    @Test
    void joinedMemberResumesWithoutAnswer() {
        resume("existing");
        assertEquals(List.of(M1 + "/members", M2 + "/members"), calls.asked);
        assertEquals(List.of(), inBook());
    }

    @Test
    void answerOfOtherClusterIsIgnored() {
        calls.answering(M2 + "/members", MEMBERS);
        start(Map.of("initial-cluster-state", "existing")).resume(new LogIdentity(0xf74c15fc7ff3553aL, 5));
        assertEquals(List.of(), inBook());
    }

    @Test
    void restartOfBootstrappedMemberAsksNoPeer() {
        resume("new");
        assertEquals(List.of(), calls.asked);
    }

    @Test
    void peerUrlsAreComparedByIpAddress() throws StartRefusedException {
        calls.answering("http://localhost:41821/members", MEMBERS).answering(M1 + "/version", VERSION);
        LogBeginning beginning = join(Map.of("initial-cluster", "m0=" + M0 + ",m1=http://localhost:41821,m2=" + M2));
        assertEquals("f74c15fc7ff3553a", Long.toHexString(beginning.identity().memberId()));
    }

    @Test
    void joinWithoutAnswerIsRefused() {
        calls.failing(M1 + "/members", 500).answering(M2 + "/members", "no JSON");
        String text = assertThrows(StartRefusedException.class, () -> join(Map.of())).getMessage();
        assertTrue(text.startsWith("cannot fetch cluster info from peer urls: could not retrieve cluster information from the given URLs"), text);
    }

    @Test
    void joinWithTooFewMembersInFlagsIsRefused() {
        calls.answering(M1 + "/members", MEMBERS);
        String text = assertThrows(StartRefusedException.class, () -> join(Map.of("initial-cluster", "m0=" + M0 + ",m1=" + M1))).getMessage();
        assertTrue(text.startsWith("error validating peerURLs {ClusterID:a223a46688bd050b Members:[&{ID:48db18de8b4e0930 "), text);
        assertTrue(text.contains("member count is unequal; add this member with \"etcdctl member add\""), text);
    }

    @Test
    void joinWithOtherPeerUrlsInFlagsIsRefused() {
        calls.answering(M1 + "/members", MEMBERS);
        String text = assertThrows(StartRefusedException.class, () -> join(Map.of("initial-cluster", "m0=http://127.0.0.1:9,m1=" + M1 + ",m2=" + M2)))
                .getMessage();
        assertTrue(text.startsWith("error validating peerURLs") && text.contains("m0"), text);
    }

    @Test
    void joinOfNewerClusterIsRefused() {
        calls.answering(M1 + "/members", MEMBERS).answering(M1 + "/version", VERSION)
                .answering(M2 + "/version", "{\"etcdserver\":\"3.6.1\",\"etcdcluster\":\"3.6.0\"}").answering(M2 + "/downgrade/enabled", "false");
        StartRefusedException refused = assertThrows(StartRefusedException.class, () -> join(Map.of()));
        assertTrue(refused.getMessage().startsWith("incompatible with current running cluster"), refused.getMessage());
        assertEquals("3.6.0", assertInstanceOf(NewerClusterException.class, refused.getCause()).clusterVersion());
    }

    @Test
    void joinDuringDowngradeOfClusterIsAllowed() throws StartRefusedException {
        calls.answering(M1 + "/members", MEMBERS).answering(M1 + "/version", "{\"etcdserver\":\"3.6.1\",\"etcdcluster\":\"3.6.0\"}")
                .answering(M1 + "/downgrade/enabled", "true").answering(M2 + "/downgrade/enabled", "true");
        assertEquals(List.of(), join(Map.of()).entries());
        calls.answering(M2 + "/downgrade/enabled", "false");
        assertThrows(StartRefusedException.class, () -> join(Map.of()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"new", "existing"})
    void stopDuringFirstStartRefusesToDecide(String state) {
        FirstStart start = start(Map.of("initial-cluster-state", state));
        calls.silent(start::giveUp);
        assertThrows(StartRefusedException.class, start::decide);
    }

    @Test
    void stopEndsWaitOfResume() {
        FirstStart start = start(Map.of("initial-cluster-state", "existing"));
        calls.silent(start::giveUp);
        start.resume(new LogIdentity(0xf74c15fc7ff3553aL, 0xa223a46688bd050bL));
        assertEquals(List.of(), inBook());
    }

    @Test
    void joinWithoutClusterVersionIsRefused() {
        calls.answering(M1 + "/members", MEMBERS);
        assertThrows(StartRefusedException.class, () -> join(Map.of()));
        calls.answering(M1 + "/version", "{\"etcdserver\":\"x\",\"etcdcluster\":\"strange\"}");
        assertThrows(StartRefusedException.class, () -> join(Map.of()));
    }

    /** On a busy machine, the TLS handshake of the first request may exceed its time. */
    @Test
    void joinAsksForVersionAgainIfNoPeerAnswers() throws StartRefusedException {
        calls.answering(M1 + "/members", MEMBERS).answering(M1 + "/version", VERSION).failingOnce.add(M1 + "/version");
        assertEquals("f74c15fc7ff3553a", Long.toHexString(join(Map.of()).identity().memberId()));
    }

    @Test
    void joinAsksForMembersAgainIfNoPeerAnswers() throws StartRefusedException {
        calls.answering(M1 + "/members", MEMBERS).answering(M1 + "/version", VERSION).failingOnce.add(M1 + "/members");
        assertEquals("f74c15fc7ff3553a", Long.toHexString(join(Map.of()).identity().memberId()));
    }

    @Test
    void joinBesideStoppedPeerAsksOnce() throws StartRefusedException {
        calls.answering(M1 + "/members", MEMBERS).answering(M1 + "/version", VERSION);
        join(Map.of());
        assertEquals(List.of(M1 + "/members", M2 + "/members", M1 + "/version", M2 + "/version"), calls.asked);
    }

    @Test
    void joinEndsAfterThreeAttemptsWithTheirCauses() {
        calls.failing(M1 + "/members", 503);
        String text = refusal(Map.of("initial-cluster-state", "existing"));
        assertTrue(text.contains(M1 + "/members: status 503; connection refused; check that"), text);
        assertEquals(6, calls.asked.size());
    }

    @Test
    void stopEndsTheAttemptsOfJoin() {
        FirstStart start = start(Map.of("initial-cluster-state", "existing"));
        calls.silent(start::giveUp);
        assertThrows(StartRefusedException.class, start::decide);
        assertEquals(2, calls.asked.size());
    }

    /** The same members, of which m1 is a learner. */
    private static String withLearner(String members) {
        return members.replace("\"name\":\"m1\"", "\"isLearner\":true,\"name\":\"m1\"");
    }

    @Test
    void staleLearnerDoesNotChooseTheId() throws StartRefusedException {
        calls.answering(M1 + "/members", withLearner(membersWith("66", ""))).answering(M2 + "/members", withLearner(membersWith("77", "")))
                .answering(M2 + "/version", VERSION);
        assertEquals(77, join(Map.of()).identity().memberId());
    }

    @Test
    void joinAsksAgainIfOnlyLearnerAnswers() throws StartRefusedException {
        calls.answering(M1 + "/members", withLearner("[" + OTHERS + "]")).answering(M2 + "/members", withLearner(membersWith("77", "")))
                .answering(M2 + "/version", VERSION).failingOnce.add(M2 + "/members");
        assertEquals(77, join(Map.of()).identity().memberId());
    }

    @Test
    void staleLearnerDoesNotChooseTheVersion() throws StartRefusedException {
        calls.answering(M2 + "/members", withLearner(MEMBERS)).answering(M2 + "/version", VERSION).answering(M1 + "/version", VERSION.replace("3.5", "3.6"));
        assertEquals(List.of(), join(Map.of()).entries());
    }

    /** Peer ports that answer what a test says; the others are down. */
    private static final class ScriptedPeerCalls implements PeerCalls {
        private final Map<String, PeerAnswer> answers = new HashMap<>();
        final List<String> asked = new ArrayList<>();
        final List<String> failingOnce = new ArrayList<>();
        private Optional<Runnable> unanswered = Optional.empty();

        ScriptedPeerCalls answering(String address, String body) {
            answers.put(address, new PeerAnswer(200, Map.of("X-Etcd-Cluster-Id", "a223a46688bd050b"), ByteString.copyFromUtf8(body)));
            return this;
        }

        ScriptedPeerCalls failing(String address, int status) {
            answers.put(address, PeerAnswer.text(status, "no"));
            return this;
        }

        /** No peer answers from now on; {@code instead} runs in the place of an answer. */
        ScriptedPeerCalls silent(Runnable instead) {
            unanswered = Optional.of(instead);
            return this;
        }

        @Override
        public void call(URI base, PeerRequest request, Duration limit, Reply<PeerAnswer> reply) {
            String address = base + request.path();
            asked.add(address);
            if (unanswered.isPresent()) {
                unanswered.get().run();
            } else if (answers.containsKey(address) && !failingOnce.remove(address)) {
                reply.accept(answers.get(address));
            } else {
                reply.refuse(Refusal.unknown("connection refused"));
            }
        }
    }
}
