package io.tenon.runtime.member.seat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.consensus.Snapshot;
import io.tenon.api.loop.LoopHost;
import io.tenon.runtime.member.leader.LeadershipHandover.Reason;
import io.tenon.spi.consensus.ConsensusProvider;
import io.tenon.spi.consensus.MessageSink.Forwarding;
import io.tenon.spi.election.ElectionOption;
import io.tenon.spi.election.ElectionRule;
import io.tenon.spi.log.InspectedLog;
import io.tenon.spi.log.LogBeginning;
import io.tenon.spi.log.LogException;
import io.tenon.spi.log.LogIdentity;
import io.tenon.spi.log.LogLocation;
import io.tenon.spi.log.LogSession;
import io.tenon.spi.log.LogStore;
import io.tenon.spi.state.Handover;
import io.tenon.spi.transport.PeerTransport;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Consensus, the log below it and the election options above it. */
class ConsensusSeatTest {
    private static final Duration WARM = Duration.ofHours(1);
    private static final Duration COLD = Duration.ofSeconds(5);

    @TempDir
    Path folder;

    private FakeMember member;

    @BeforeEach
    void start() throws Exception {
        member = new FakeMember(folder);
    }

    private RecordedReply<Object> propose() {
        RecordedReply<Object> reply = new RecordedReply<>();
        member.parts.pipeline().propose(InternalRaftRequest.newBuilder().setCompaction(CompactionRequest.newBuilder().setRevision(1)).build(), reply);
        return reply;
    }

    @Test
    void proposalsWaitForNextConsensus() throws Exception {
        member.withdraw(member.consensus);
        assertEquals(Set.of("the log or consensus"), member.missing());
        RecordedReply<Object> reply = propose();
        assertEquals(List.of(), member.proposed);
        member.deploy(member.consensus("next"));
        assertEquals(1, member.proposed.size());
        assertFalse(reply.done());
        assertEquals(List.of("raft closed", "log closed", "log opened", "next started with []", "next hears of leader 2"), member.happened);
    }

    @Test
    void consensusRestartsOnceLogAndProviderAreThere() throws Exception {
        member.withdraw(member.log);
        member.withdraw(member.consensus);
        member.deploy(member.consensus("next"));
        assertEquals(List.of("raft closed", "log closed"), member.happened);
        member.deploy(member.log("other log"));
        assertEquals(List.of("raft closed", "log closed", "other log opened", "next started with []", "next hears of leader 2"), member.happened);
        assertEquals(Set.of(), member.missing());
    }

    /** Votes and entries are needed, whatever else is stopped. */
    @Test
    void consensusRestartsWithoutClusterMachine() throws Exception {
        member.apply(5);
        member.withdraw(member.machine("cluster"));
        member.withdraw(member.consensus);
        member.deploy(member.consensus("next"));
        assertEquals(Set.of("state machine cluster"), member.missing());
    }

    @Test
    void failedConsensusStartClosesTheLog() throws Exception {
        member.withdraw(member.consensus);
        member.happened.clear();
        ConsensusProvider broken = start -> {
            throw new IllegalStateException("broken");
        };
        assertThrows(IllegalStateException.class, () -> member.deploy(broken));
        member.withdraw(broken);
        member.deploy(member.consensus("next"));
        assertEquals(List.of("log opened", "log closed", "log opened", "next started with []", "next hears of leader 2"), member.happened);
    }

    /** The log's state is kept while either bundle is away. */
    @Test
    void nextLogContinuesWithStateOfLast() throws Exception {
        member.withdraw(member.log);
        member.deploy(new HandingLog("first", member.log("first"), member.happened));
        member.happened.clear();
        member.withdraw(member.consensus);
        LogStore first = member.all(LogStore.class).getFirst();
        member.withdraw(first);
        member.deploy(member.consensus("next"));
        member.deploy(new HandingLog("second", member.log("second"), member.happened));
        assertEquals(List.of("raft closed", "first closed", "state of first is taken over", "second opened", "next started with []", "next hears of leader 2"),
                member.happened);
    }

    @Test
    void logIsReadAfterFailedStart() throws Exception {
        member.withdraw(member.log);
        member.deploy(new HandingLog("log", member.log("log"), member.happened));
        member.withdraw(member.consensus);
        member.happened.clear();
        ConsensusProvider broken = _ -> {
            throw new IllegalStateException("broken");
        };
        assertThrows(IllegalStateException.class, () -> member.deploy(broken));
        member.withdraw(broken);
        member.deploy(member.consensus("next"));
        assertEquals(List.of("state of log is taken over", "log opened", "log closed", "log opened", "next started with []", "next hears of leader 2"),
                member.happened);
    }

    @Test
    void formerLeaderTakesLeadershipBack() throws Exception {
        member.lead(WARM, COLD);
        member.withdraw(member.consensus);
        member.deploy(member.consensus("next"));
        assertEquals(List.of("raft hands over to 2", "raft closed", "log closed", "log opened", "next started with []", "next hears of leader 2"),
                member.happened);
        member.happened.clear();
        assertTrue(member.until(() -> !member.happened.isEmpty(), Duration.ofSeconds(5)));
        assertEquals(List.of("next asks for leadership of 1"), member.happened);
    }

    @Test
    void leadershipIsNotTakenFromAnotherSuccessor() throws Exception {
        member.lead(WARM, COLD);
        member.withdraw(member.consensus);
        member.deploy(member.consensus("next"));
        member.leader = 3;
        member.happened.clear();
        member.pause(Duration.ofSeconds(5));
        assertEquals(List.of(), member.happened);
    }

    @Test
    void memberThatHasJustStartedIsNotTheSuccessor() throws Exception {
        member.lead(COLD, WARM);
        member.withdraw(member.consensus);
        assertEquals("raft hands over to 3", member.happened.getFirst());
    }

    @Test
    void candidateFinishesItsElectionBeforeItLeaves() {
        member.lead(WARM, COLD);
        member.campaignFor(Duration.ofMillis(200));
        assertTrue(member.leadership.leave(Reason.UPDATE));
        assertEquals(List.of("raft hands over to 2"), member.happened);
    }

    @Test
    void nextTransportRepeatsTheLastHeartbeat() throws Exception {
        member.lead(WARM, COLD);
        member.leader = 2;
        PeerTransport transport = member.transports.inOrder().getFirst();
        member.withdraw(transport);
        member.transports.add(transport);
        member.deploy(transport);
        assertEquals(List.of("raft hears of leader 2"), member.happened);
    }

    @Test
    void proposalsWaitUntilTheLeaderIsIdentified() throws Exception {
        member.lead(WARM, COLD);
        member.deploy(member.transports.inOrder().getFirst());
        member.disconnected.add(2L);
        assertEquals(Forwarding.UNREACHABLE, member.parts.messageRouter().forwardingTo(2));
        member.disconnected.clear();
        assertEquals(Forwarding.WITH_TERM, member.parts.messageRouter().forwardingTo(2));
    }

    @Test
    void nextVoterIsTriedAfterAFailedTransfer() {
        member.lead(WARM, COLD);
        member.unresponsive.add(2L);
        assertTrue(member.leadership.leave(Reason.UPDATE));
        assertEquals(List.of("raft hands over to 2", "raft hands over to 3"), member.happened);
    }

    @Test
    void leavingFailsIfNoVoterTakesOver() {
        member.lead(WARM, COLD);
        member.unresponsive.addAll(List.of(2L, 3L));
        assertFalse(member.leadership.leave(Reason.UPDATE));
        assertEquals("raft gives the transfer up", member.happened.getLast());
    }

    /** The member may have the only log that can win the election, so it must not wait for that election. */
    @Test
    void requestOutlivesTheWaitForAFailedSuccessor() {
        member.lead(WARM, COLD);
        member.neverElected.add(2L);
        RecordedReply<Object> reply = propose();
        member.pause(Duration.ofSeconds(1));
        assertTrue(member.leadership.leave(Reason.UPDATE));
        assertFalse(reply.done());
    }

    @Test
    void transportLeavesAtOnceIfTheLeaderIsGone() throws Exception {
        member.lead(WARM, COLD);
        member.leader = 2;
        member.disconnected.add(2L);
        RecordedReply<Object> reply = propose();
        member.withdraw(member.transports.inOrder().getFirst());
        assertFalse(reply.done(), "the request waits for the next leader");
    }

    @Test
    void transportWaitsForArrivalNotForALostProposal() throws Exception {
        member.lead(WARM, COLD);
        member.leader = 2;
        RecordedReply<Object> reply = propose();
        member.withdraw(member.transports.inOrder().getFirst());
        assertEquals(1, member.readRequests, "the leader has confirmed the arrival");
        assertFalse(reply.done(), "all other requests would have waited until this one timed out");
    }

    @Test
    void leavingMemberDoesNotAskForLeadership() throws Exception {
        member.lead(WARM, COLD);
        member.withdraw(member.consensus);
        member.deploy(member.consensus("next"));
        member.happened.clear();
        member.leadership.leave(Reason.TRANSPORT);
        member.pause(Duration.ofSeconds(5));
        assertEquals(List.of(), member.happened);
        member.leadership.stay(Reason.TRANSPORT);
        member.pause(Duration.ofSeconds(5));
        assertEquals(List.of("next asks for leadership of 1"), member.happened);
    }

    /** After so long, another member may lead in a later term. */
    @Test
    void leaderIsForgottenAfterAnElectionTimeout() throws Exception {
        member.withdraw(member.consensus);
        member.pause(Duration.ofSeconds(2));
        member.deploy(member.consensus("next"));
        assertEquals(List.of("raft closed", "log closed", "log opened", "next started with []"), member.happened);
    }

    /** A log that hands its state to the next session. */
    private record HandingLog(String name, LogStore log, List<String> happened) implements LogStore {

        @Override
        public Optional<LogIdentity> identify(LogLocation location) throws LogException {
            return log.identify(location);
        }

        @Override
        public LogSession create(LogLocation location, LogBeginning beginning, LoopHost loops) throws LogException {
            return handing(log.create(location, beginning, loops));
        }

        @Override
        public LogSession open(LogLocation location, LoopHost loops) throws LogException {
            return handing(log.open(location, loops));
        }

        @Override
        public Optional<LogSession> takeOver(LogLocation location, Handover state, LoopHost loops) throws LogException {
            happened.add("state of " + state.content() + " is taken over");
            return Optional.of(open(location, loops));
        }

        private LogSession handing(LogSession session) {
            return (LogSession) Proxy.newProxyInstance(LogSession.class.getClassLoader(), new Class<?>[] {LogSession.class}, (_, method, arguments) -> {
                if (!method.getName().equals("handOver")) {
                    return method.invoke(session, arguments);
                }
                session.close();
                return Optional.of(new Handover("log", 1, name));
            });
        }

        @Override
        public LogSession createRestored(LogLocation location, LogBeginning beginning, Snapshot snapshot, LoopHost loops) {
            throw new UnsupportedOperationException();
        }

        @Override
        public InspectedLog inspect(LogLocation location, LoopHost loops) throws LogException {
            return InspectedLog.of(open(location, loops));
        }
    }

    @Test
    void consensusUsesRulesOfDeployedOptions() throws Exception {
        ElectionOption option = (ElectionOption) FakeMember.proxy((_, method, _) -> switch (method.getName()) {
            case "name" -> "poll";
            case "documentation" -> "polls";
            default -> Set.of(ElectionRule.POLL_BEFORE_CAMPAIGN);
        }, ElectionOption.class);
        member.options.add(option);
        member.deploy(option);
        member.withdraw(member.consensus);
        member.deploy(member.consensus("next"));
        member.withdraw(option);
        assertEquals(List.of("raft goes by [POLL_BEFORE_CAMPAIGN]", "raft closed", "log closed", "log opened", "next started with [POLL_BEFORE_CAMPAIGN]",
                "next hears of leader 2", "next goes by []"), member.happened);
    }
}
