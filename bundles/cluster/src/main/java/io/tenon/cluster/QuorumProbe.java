package io.tenon.cluster;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.proposal.Precondition;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerRequest;
import java.net.URI;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Asks voters whether they run, before a change of members is proposed again. The strict check trusts connections, and the connection to a member that hangs or
 * is cut off stays open for seconds. A change is lost because its leader has failed, so at that moment the strict check is most likely to be wrong (ADR 46).
 * Thread-safe.
 *
 * @param timeout of each call
 */
record QuorumProbe(PeerCalls calls, Duration timeout) {
    private static final int OK = 200;

    /**
     * Holds as soon as enough voters have answered, and refuses when all calls have ended without that.
     *
     * @param quorum the number of voters that has to run; at least 1
     * @param voters those to ask; {@code self} counts without a call
     */
    Precondition requiring(int quorum, List<ClusterMember> voters, long self) {
        return (holds, refuse) -> ask(voters, self, new Round(quorum, holds, refuse));
    }

    private void ask(List<ClusterMember> voters, long self, Round round) {
        for (ClusterMember voter : voters) {
            if (voter.id() == self) {
                round.runs(self);
                continue;
            }
            for (URI url : MemberUrls.callable(voter)) {
                round.begins();
                calls.call(url, PeerRequest.get(ClusterEndpoint.MEMBERS), timeout, Reply.of(answer -> {
                    if (answer.status() == OK) {
                        round.runs(voter.id());
                    }
                    round.ends();
                }, _ -> round.ends()));
            }
        }
        round.ends();
    }

    private static final class Round {
        private final int quorum;
        private final Runnable holds;
        private final Consumer<Refusal> refuse;
        private final Set<Long> running = new HashSet<>();
        /** The calls without a result, and one more until all have begun. */
        private int open = 1;

        Round(int quorum, Runnable holds, Consumer<Refusal> refuse) {
            this.quorum = quorum;
            this.holds = holds;
            this.refuse = refuse;
        }

        synchronized void begins() {
            open++;
        }

        synchronized void runs(long voter) {
            if (running.add(voter) && running.size() == quorum) {
                holds.run();
            }
        }

        synchronized void ends() {
            if (--open == 0 && running.size() < quorum) {
                refuse.accept(Refusals.UNHEALTHY_CLUSTER);
            }
        }
    }
}
