package io.tenon.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The entries that a leader keeps in memory show in whether it has to load them for a peer. */
class EntryCacheTest {
    private static final ByteString PAYLOAD = ByteString.copyFrom(new byte[100_000]);
    private static final int PROPOSALS = 40;

    private final List<RaftCore> members = LongStream.of(1, 2, 3).mapToObj(EntryCacheTest::member).toList();
    private final List<Outbox.Load> loads = new ArrayList<>();
    /** The entries that the second member gets while its state machine applies none; empty while it applies all. */
    private Optional<List<Entry>> unapplied = Optional.empty();

    private static RaftCore member(long id) {
        var limits = new CoreOptions.Limits(1 << 20, 512, 0, 1 << 20, Long.MAX_VALUE, 16 << 20, 0);
        return new RaftCore(new CoreOptions(id, 10, 1, id, limits, Set.of()),
                new InitialState(HardState.EMPTY, ConfState.ofVoters(List.of(1L, 2L, 3L)), 0, 1, LogMark.ZERO, List.of(), Snapshot.EMPTY, Set.of()));
    }

    /** Messages to members with a higher id than the given one are lost. */
    private void step(int id, Input input, int maxReachableId) {
        members.get(id - 1).step(input);
        while (members.stream().anyMatch(RaftCore::hasOutput)) {
            for (RaftCore member : members) {
                Outbox outbox = member.take();
                loads.addAll(outbox.loads());
                outbox.durable().ifPresent(member::step);
                if (member == members.get(1) && unapplied.isPresent()) {
                    unapplied.get().addAll(outbox.committed());
                } else {
                    outbox.committed().forEach(entry -> member.step(new Input.Applied(entry.index())));
                }
                Stream.concat(outbox.messages().stream(), outbox.whenDurable().stream()).filter(message -> message.to() <= maxReachableId)
                        .forEach(message -> members.get((int) message.to() - 1).step(new Input.Receive(message)));
            }
        }
    }

    @BeforeEach
    void leaveThirdMemberBehind() {
        step(1, new Input.Campaign(), 3);
        for (int i = 0; i < PROPOSALS; i++) {
            step(1, new Input.Propose(List.of(PAYLOAD)), 2);
        }
    }

    @Test
    void leaderKeepsEntriesThatPeerLacks() {
        step(1, new Input.Tick(), 3);
        assertEquals(List.of(), loads);
        assertEquals(1 + PROPOSALS, members.getLast().lastIndex());
    }

    /** Commits 20 MB, which is more than the cache, and returns the last index that the second member's state machine has got. */
    private long stallSecondMember() {
        unapplied = Optional.of(new ArrayList<>());
        for (int i = 0; i < 200; i++) {
            step(1, new Input.Propose(List.of(PAYLOAD)), 2);
        }
        return unapplied.orElseThrow().getLast().index();
    }

    @Test
    void backlogOfAStalledStateMachineIsLoadedAgain() {
        long handedOut = stallSecondMember();
        step(2, new Input.Applied(handedOut), 2);
        assertEquals(List.of(handedOut + 1), loads.stream().filter(load -> load.peer() == 0).map(Outbox.Load::fromIndex).toList());
    }

    @Test
    void memberWithABacklogOnDiskCampaigns() {
        stallSecondMember();
        long term = members.get(1).hardState().term();
        step(2, new Input.Campaign(), 2);
        assertEquals(term + 1, members.get(1).hardState().term());
    }

    @Test
    void formerFollowerLoadsOlderEntries() {
        step(2, new Input.Campaign(), 3);
        assertEquals(List.of(3L), loads.stream().map(Outbox.Load::peer).toList());
    }
}
