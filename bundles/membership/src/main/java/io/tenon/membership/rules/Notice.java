package io.tenon.membership.rules;

import io.tenon.api.config.ManagedDirectory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Why a process waits.
 *
 * @param advice what a person has to do; empty if waiting is enough
 */
public record Notice(String text, Optional<Advice> advice) {
    /** The file in a member's data directory that has the names or URLs of the peers whose data the operator has given up. */
    public static final String EXCLUDE_FILE = ManagedDirectory.EXCLUDE_FILE;
    static final Notice NONE = waiting("");
    private static final Logger LOG = LoggerFactory.getLogger(Notice.class);
    private static final int MAX_CHARS = 2_000;

    /** The text has names and reasons that peers have sent, and stays one short line. */
    public Notice {
        text = oneLine(text);
    }

    /** An action of the operator. The printed words are made from it, so that the simulator can do exactly what a person reads. */
    public sealed interface Advice {

        /** An imperative sentence, without a final period. */
        String text();

        /** Makes a cluster of the named member alone. Writes that were only on lost or excluded disks are lost. */
        record Force(String name) implements Advice {
            @Override
            public String text() {
                return "If the missing volumes still exist, attach them again. Otherwise run 'tenon util recover' with all disks and backups "
                        + "(docs/recovery.md), or accept that the last writes may be lost: create the empty file force-new-cluster in the data directory of "
                        + name + " alone, and restart that member";
            }
        }

        /** Starts the silent peers, given by name or URL. Those that are gone for good are written to {@link #EXCLUDE_FILE} of the member {@code at}. */
        record StartOrExclude(List<String> peers, String at) implements Advice {
            @Override
            public String text() {
                return "Start these peers, or scale up again: " + String.join(" ", peers) + ". If some are gone for good, accept that writes which only they "
                        + "have are lost: write them, as they are spelled here, to the file " + EXCLUDE_FILE + " in the data directory of " + at;
            }
        }

        /** Starts the silent peers, given by name or URL. */
        record Start(List<String> peers) implements Advice {
            @Override
            public String text() {
                return "Start these peers, or scale up again: " + String.join(" ", peers);
            }
        }

        /** Gives up the data of the named processes, which then join as new members. */
        record EmptyDisks(List<String> names) implements Advice {
            @Override
            public String text() {
                return "Stop " + String.join(", ", names) + ", move the folder 'member' out of the data directory, and start again; writes that only "
                        + "this folder has are lost, unless you recover from it (docs/recovery.md)";
            }
        }

        /** Deletes a file or folder, given relative to the data directory, of each named process. */
        record DeleteRecord(List<String> names, String file) implements Advice {
            @Override
            public String text() {
                return "Delete " + file + " in the data directory of " + String.join(", ", names) + ", and restart there";
            }
        }

        /**
         * Brings the members of the earlier cluster back. If none has data, it removes the evidence of that cluster, so that the peers found one again.
         *
         * @param witnesses   the processes that have the file {@link ClusterEvidence#SIGHTING_FILE}
         * @param foundedFile empty if none exists
         * @param backupUrl   empty if the target has no cluster
         * @param source      the {@code --tenon-found-from} of this process; empty if it has none
         */
        record FoundAgain(List<String> witnesses, String foundedFile, String backupUrl, String source) implements Advice {
            @Override
            public String text() {
                String sightings = witnesses.isEmpty() ? "" : ", delete the file " + ClusterEvidence.SIGHTING_FILE + " in the data directory of "
                        + String.join(", ", witnesses);
                String file = foundedFile.isEmpty() ? "" : ", delete " + foundedFile + " (Helm: the ConfigMap NAME-state)";
                String deletions = sightings + file;
                String warning = "If a member still has its data, list it in --tenon-peers and start it. Go on only if none has, or two clusters will run. ";
                if (!source.isEmpty()) {
                    return warning + "To restore " + source + ", check that all peers have this --tenon-found-from, and then" + deletions.replaceFirst(",", "")
                            + ". To begin empty and lose all keys, restart all peers without that flag, and follow their logs";
                }
                return warning + "To restore, restart all peers with --tenon-found-from " + (backupUrl.isEmpty() ? "BACKUP" : backupUrl)
                        + " (Helm: restore.from; then delete the pods)"
                        + (deletions.isEmpty() ? "" : ", and only then" + deletions.substring(1)) + ". To begin empty and lose all keys" + deletions
                        + (backupUrl.isEmpty() ? "" : ", restart all peers with another --tenon-backup-url");
            }
        }

        /**
         * Makes a cluster with another id from the copy of one process. The other copies are emptied, and join it.
         *
         * @param copy      the flags of that process
         * @param directory its data directory
         */
        record SeparateCopies(Surroundings.Settings copy, String directory) implements Advice {
            @Override
            public String text() {
                return "To make a separate cluster of the copies, stop them all, and rename the folder 'member' to 'member.copy' in each data directory. "
                        + "Then run this command for one of them alone, and start them all (docs/backup.md): tenon util recover "
                        + word(directory + "/member.copy") + " --data-dir " + word(directory) + " --alone --copy --name " + word(copy.name())
                        + " --initial-advertise-peer-urls " + word(String.join(",", copy.peerUrls())) + " --initial-cluster-token " + word(copy.token());
            }

            /** One word for a shell. */
            private static String word(String text) {
                return text.matches("[\\w@%+=:,./-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
            }
        }

        /** An action that needs a person's knowledge, such as the correction of a flag. */
        record Manual(String text) implements Advice {
        }
    }

    /** True if waiting alone will not help. */
    public boolean needsOperator() {
        return advice.isPresent();
    }

    static String oneLine(String text) {
        return text.substring(0, Math.min(text.length(), MAX_CHARS)).replaceAll("\\p{Cntrl}", " ").replace('"', '\'');
    }

    static Notice waiting(String text) {
        return new Notice(text, Optional.empty());
    }

    /** A notice whose text has both the reason and an action that needs a person's knowledge. */
    static Notice forOperator(String text) {
        return new Notice(text, Optional.of(new Advice.Manual(oneLine(text))));
    }

    /** A long reason is cut, so that the action is still printed. */
    static Notice forOperator(String reason, Advice advice) {
        return new Notice(reason.substring(0, Math.min(reason.length(), MAX_CHARS / 2)) + ". " + advice.text(), Optional.of(advice));
    }

    /** The notice of an applicant for a cluster that cannot elect a leader any more; empty for any other cluster. The survey has the given answer. */
    static Optional<Notice> ofLostQuorum(PeerState.Running member, Survey survey, PeerList list) {
        return new Survivors(new ClusterView(member.clusterId(), member.members(), list, survey)).lostQuorum();
    }

    /** Logs a notice when it changes, and repeats it now and then, because a reader may see only the end of the log. Owned by the thread of the rules. */
    static final class Board {
        /** No restart, change of the list or delay of DNS explains a longer wait. */
        static final Duration WAIT_TIMEOUT = Duration.ofMinutes(5);
        private static final long MIN_PAUSE_NANOS = Duration.ofSeconds(2).toNanos();
        private static final long REPEAT_NANOS = Duration.ofSeconds(30).toNanos();

        private final Surroundings.Scheduler thread;
        private volatile Notice current = NONE;
        private Notice logged = NONE;
        private long loggedNanos;
        private Optional<Long> waitsSinceNanos = Optional.empty();

        Board(Surroundings.Scheduler thread) {
            this.thread = thread;
            loggedNanos = thread.nowNanos() - MIN_PAUSE_NANOS;
        }

        /** Thread-safe. */
        Notice current() {
            return current;
        }

        /** A process that has waited for {@link #WAIT_TIMEOUT}, for whatever reasons, needs an operator. */
        void post(Notice notice) {
            long nowNanos = thread.nowNanos();
            waitsSinceNanos = notice.equals(NONE) || notice.needsOperator() ? Optional.empty() : waitsSinceNanos.or(() -> Optional.of(nowNanos));
            boolean overdue = waitsSinceNanos.filter(since -> nowNanos - since >= WAIT_TIMEOUT.toNanos()).isPresent();
            show(overdue ? forOperator(notice.text, new Advice.Manual("Find the cause: this process has waited for more than " + WAIT_TIMEOUT.toMinutes()
                    + " minutes")) : notice);
        }

        /** Posts the notice of work that may take any time, such as a restore. */
        void postProgress(Notice notice) {
            waitsSinceNanos = Optional.empty();
            show(notice);
        }

        private void show(Notice notice) {
            current = notice;
            if (notice.equals(NONE)) {
                logged = NONE;
            } else if (thread.nowNanos() - loggedNanos >= (notice.equals(logged) ? REPEAT_NANOS : MIN_PAUSE_NANOS)) {
                logged = notice;
                loggedNanos = thread.nowNanos();
                if (notice.needsOperator()) {
                    LOG.warn("membership needs an operator reason=\"{}\"", notice.text);
                } else {
                    LOG.info("membership waits reason=\"{}\"", notice.text);
                }
            }
        }
    }
}
