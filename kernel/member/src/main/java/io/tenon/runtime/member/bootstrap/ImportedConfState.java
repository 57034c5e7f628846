package io.tenon.runtime.member.bootstrap;

import com.google.protobuf.ByteString;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.cluster.MemberJson;
import io.tenon.api.consensus.ConfChange;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Snapshot;
import io.tenon.runtime.member.apply.ConfChangeParser;
import io.tenon.runtime.member.apply.EntryReplay;
import io.tenon.spi.log.InspectedLog;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the configuration at the log position of a database that etcd left: that of the log's snapshot, with the later changes that took effect.
 *
 * <p>The log does not tell which changes were refused. etcd refuses to add a member whose id or URLs are in use, or one learner too many, and
 * every change of a removed or unknown member. The members in the database tell these cases apart, since it is of the same log position. But
 * the database is not always right about which members vote, so that is taken from the log.
 */
public final class ImportedConfState {
    private static final Logger LOG = LoggerFactory.getLogger(ImportedConfState.class);

    private final InspectedLog log;
    private final Set<Long> members;
    private final TreeSet<Long> voters = new TreeSet<>(Long::compareUnsigned);
    private final TreeSet<Long> learners = new TreeSet<>(Long::compareUnsigned);
    /** Members in the log's snapshot that were not removed since: the database must name these. */
    private final Set<Long> certain = new TreeSet<>();

    private ImportedConfState(InspectedLog log, Set<Long> members) {
        this.log = log;
        this.members = members;
    }

    /**
     * @param members ids of the members that the database names
     * @return no voters for a backup that "etcdutl backup" has made
     * @throws IOException the member cannot continue from this position; the message says why and what to do
     */
    public static ConfState configuration(InspectedLog log, LogMark database, Set<Long> members) throws IOException {
        refuseUnusable(log, database);
        return new ImportedConfState(log, members).at(database.index());
    }

    private static void refuseUnusable(InspectedLog log, LogMark database) throws IOException {
        Snapshot snapshot = log.recovery().snapshot();
        if (database.term() == 0) {
            throw new IOException("it does not say the term of its last entry, so it was written by an etcd before 3.5; start the member once "
                    + "with etcd 3.5");
        }
        if (database.index() < snapshot.index() || database.index() < log.recovery().firstIndex() - 1) {
            throw new IOException("it stands at index " + database.index() + ", but the log beside it begins behind a snapshot at "
                    + Math.max(snapshot.index(), log.recovery().firstIndex() - 1)
                    + "; remove the member and add it again (a learner with --learner), or restore it from a backup");
        }
        if (database.index() > log.recovery().lastIndex()) {
            throw new IOException("it stands at index " + database.index() + ", but the log beside it ends at " + log.recovery().lastIndex()
                    + "; give the --wal-dir that belongs to it, or restore the member from a backup");
        }
    }

    private ConfState at(long index) throws IOException {
        Snapshot snapshot = log.recovery().snapshot();
        voters.addAll(snapshot.confState().voters());
        learners.addAll(snapshot.confState().learners());
        certain.addAll(voters);
        certain.addAll(learners);
        EntryReplay.read(log, snapshot.index() + 1, index, entry -> {
            if (entry.type() != EntryType.NORMAL) {
                ConfChange change = ConfChangeParser.parse(entry);
                change.steps().forEach(step -> follow(step, change.context()));
            }
        });
        dropRefused();
        return new ConfState(List.copyOf(voters), List.copyOf(learners), List.of(), List.of(), false);
    }

    private void follow(ConfChange.Step step, ByteString context) {
        boolean known = voters.contains(step.nodeId()) || learners.contains(step.nodeId());
        switch (step.kind()) {
            case ADD_VOTER -> {
                // Only a known member can be promoted, and only an unknown one added.
                if (known == isPromotion(context)) {
                    learners.remove(step.nodeId());
                    voters.add(step.nodeId());
                }
            }
            case ADD_LEARNER -> {
                if (!known) {
                    learners.add(step.nodeId());
                }
            }
            case REMOVE -> {
                voters.remove(step.nodeId());
                learners.remove(step.nodeId());
                certain.remove(step.nodeId());
            }
            case UPDATE -> {
                // Only changes its addresses.
            }
        }
    }

    private static boolean isPromotion(ByteString context) {
        return !context.isEmpty() && MemberJson.read(context.toStringUtf8()).promotion();
    }

    private void dropRefused() throws IOException {
        TreeSet<Long> refused = new TreeSet<>(voters);
        refused.addAll(learners);
        refused.removeAll(members);
        for (long id : refused) {
            if (certain.contains(id)) {
                throw new IOException("it does not name member " + MemberIds.hex(id) + ", which the log beside it does; restore the member from a "
                        + "backup, or remove it and add it again (a learner with --learner)");
            }
            LOG.info("a member in the log was refused by the cluster, and does not count member={}", MemberIds.hex(id));
        }
        voters.removeAll(refused);
        learners.removeAll(refused);
        if (voters.isEmpty() && !log.isFromBackup()) {
            throw new IOException("no voter is left of those in the log beside it; give the --wal-dir that belongs to it, or restore the member "
                    + "from a backup. After a restore, the --wal-dir has to be empty");
        }
    }
}
