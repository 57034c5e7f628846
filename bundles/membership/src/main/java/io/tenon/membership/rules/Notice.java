package io.tenon.membership.rules;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.MemberIds;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Why a process waits.
 *
 * @param needsOperator true if waiting alone will not help
 */
public record Notice(String text, boolean needsOperator) {
    static final Notice NONE = new Notice("", false);
    private static final Logger LOG = LoggerFactory.getLogger(Notice.class);
    private static final int MAX_CHARS = 2_000;

    /** The text has names and reasons that peers have sent, and stays one short line. */
    public Notice {
        text = oneLine(text);
    }

    static String oneLine(String text) {
        return text.substring(0, Math.min(text.length(), MAX_CHARS)).replaceAll("\\p{Cntrl}", " ").replace('"', '\'');
    }

    static Notice waiting(String text) {
        return new Notice(text, false);
    }

    static Notice forOperator(String text) {
        return new Notice(text, true);
    }

    /** The notice for a cluster whose voters with data are no majority, as far as applicants prove a loss; empty for any other cluster. */
    static Optional<Notice> ofLostQuorum(PeerState.InCluster cluster, Survey survey, PeerList list) {
        List<ClusterMember> voters = cluster.members().stream().filter(member -> !member.learner()).toList();
        ClusterView view = new ClusterView(cluster.clusterId(), cluster.members(), list, survey);
        List<String> lost = voters.stream().filter(view::isLost).map(ClusterMember::name).sorted().toList();
        if (lost.isEmpty() || voters.size() - lost.size() > voters.size() / 2) {
            return Optional.empty();
        }
        List<String> silent = voters.stream().filter(voter -> !view.isLost(voter) && view.answerOf(voter).isEmpty()).map(ClusterMember::name).sorted().toList();
        String newest = survey.running(cluster.clusterId()).stream().filter(state -> voters.stream().anyMatch(voter -> voter.id() == state.peer().id()))
                .max(Comparator.comparingLong(PeerState.Running::applied)).map(state -> state.peer().name()).orElse("");
        return Optional.of(forOperator("cluster " + MemberIds.hex(cluster.clusterId()) + " has no quorum, because " + lost.size() + " of its " + voters.size()
                + " voters have lost their data: " + String.join(", ", lost) + ". If their volumes still exist, attach them again. Otherwise "
                + "run \"tenon util recover\" with all disks and backups (docs/recovery.md), "
                + (!newest.isEmpty() && silent.isEmpty() ? "or accept that the last writes may be lost: create the empty file force-new-cluster in the data directory of " + newest
                + " alone, and restart that member" : "or start all other voters, so that this message can name the one to go on with; without an answer: "
                + silent)));
    }

    /** Logs a notice when it changes, and repeats it now and then, because a reader may see only the end of the log. Owned by the thread of the rules. */
    static final class Board {
        private static final long MIN_PAUSE_NANOS = Duration.ofSeconds(2).toNanos();
        private static final long REPEAT_NANOS = Duration.ofSeconds(30).toNanos();

        private final Surroundings.Scheduler thread;
        private volatile Notice current = NONE;
        private Notice logged = NONE;
        private long loggedNanos;

        Board(Surroundings.Scheduler thread) {
            this.thread = thread;
            loggedNanos = thread.nowNanos() - MIN_PAUSE_NANOS;
        }

        /** Thread-safe. */
        Notice current() {
            return current;
        }

        void post(Notice notice) {
            current = notice;
            if (notice.equals(NONE)) {
                logged = NONE;
            } else if (thread.nowNanos() - loggedNanos >= (notice.equals(logged) ? REPEAT_NANOS : MIN_PAUSE_NANOS)) {
                logged = notice;
                loggedNanos = thread.nowNanos();
                if (notice.needsOperator) {
                    LOG.warn("membership needs an operator reason=\"{}\"", notice.text);
                } else {
                    LOG.info("membership waits reason=\"{}\"", notice.text);
                }
            }
        }
    }
}
