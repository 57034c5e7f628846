package io.tenon.runtime.member.bootstrap;

import com.google.protobuf.ByteString;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.MemberJson;
import io.tenon.api.config.BirthChoice;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.ConfChange;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.HardState;
import io.tenon.runtime.member.apply.ConfChangeParser;
import io.tenon.runtime.member.apply.EntryReplay;
import io.tenon.spi.log.InspectedLog;
import io.tenon.spi.log.LogAppend;
import io.tenon.spi.log.LogException;
import io.tenon.spi.log.LogSession;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code --force-new-cluster}: makes a new cluster of this member alone from its data, because the others are lost. All of its log is
 * committed: the commit index is only known up to the last sync, and acknowledged writes may come after it. Only uncommitted changes of
 * members are dropped. Then the log gets the removal of every other member, committed. If the member is between two configurations, it
 * enters the newer one first.
 */
public record ForceNewCluster(NodeConfig config, LogSession log) {
    private static final Logger LOG = LoggerFactory.getLogger(ForceNewCluster.class);

    /** True when the flag is given. */
    public static boolean isAskedFor(NodeConfig config) {
        return BirthChoice.of(config.flags()).forceNewCluster();
    }

    /**
     * Blocks until all is in the log.
     *
     * @param applied  the configuration that the state machines have, at {@code appliedIndex}
     * @param before   the recovered hard state of the log
     * @param removed  the ids of the members that were removed up to that index
     * @return the hard state to start with
     * @throws StartRefusedException this member was removed, or has no data; nothing was written
     */
    public HardState begin(ConfState applied, Set<Long> removed, long appliedIndex, HardState before) throws LogException, StartRefusedException {
        if (log.lastIndex() == 0) {
            throw new StartRefusedException("--force-new-cluster needs the data of a member, but this one has joined and received none: "
                    + "use the flag on another member, or run \"tenon util recover\" (docs/recovery.md)");
        }
        Members members = new Members(applied, removed);
        EntryReplay.read(InspectedLog.of(log), appliedIndex + 1, before.commit(), members::follow);
        // A removed id cannot be added again, so the removal of the others would leave no voter.
        if (members.removed.contains(self())) {
            throw new StartRefusedException(new MembershipAdvice(config).removed(MembershipAdvice.REMOVED));
        }
        List<Entry> entries = changes(members, before);
        if (entries.isEmpty()) {
            LOG.info("this member is alone already, --force-new-cluster has nothing to do");
            return before;
        }
        LOG.warn("making a cluster of this member alone member={} removed={} after-index={} committed-index={}", Long.toHexString(self()),
                members.all.stream().filter(id -> id != self()).map(Long::toHexString).toList(), log.lastIndex(), before.commit());
        HardState after = new HardState(before.term(), before.vote(), log.lastIndex() + entries.size());
        entries.addAll(0, withoutChanges(before.commit() + 1));
        append(entries, after);
        return after;
    }

    /** The end of the log from the first change of members on, with each change replaced by an empty entry. */
    private List<Entry> withoutChanges(long first) throws LogException {
        List<Entry> rewritten = new ArrayList<>();
        EntryReplay.read(InspectedLog.of(log), first, log.lastIndex(), entry -> {
            if (entry.type() != EntryType.NORMAL) {
                rewritten.add(new Entry(entry.term(), entry.index(), EntryType.NORMAL, ByteString.EMPTY));
            } else if (!rewritten.isEmpty()) {
                rewritten.add(entry);
            }
        });
        return rewritten;
    }

    private long self() {
        return log.identity().memberId();
    }

    private List<Entry> changes(Members members, HardState before) {
        List<Entry> entries = new ArrayList<>();
        if (members.joint) {
            entries.add(new Entry(before.term(), log.lastIndex() + 1, EntryType.CONF_CHANGE_V2, ByteString.EMPTY));
            members.leaveJoint();
        }
        // First, because a voter must be left when the others are removed.
        if (!members.voters.contains(self())) {
            List<String> peerUrls = config.urls().initialAdvertisePeer().stream().map(URI::toString).toList();
            String context = members.all.contains(self()) ? MemberJson.writePromotion(self())
                    : MemberJson.write(ClusterMember.ofBootstrap(self(), config.name(), peerUrls));
            entries.add(entry(entries.size(), before, new ConfChange.Step(ConfChange.Kind.ADD_VOTER, self()), context));
        }
        for (long id : members.all) {
            if (id != self()) {
                entries.add(entry(entries.size(), before, new ConfChange.Step(ConfChange.Kind.REMOVE, id), ""));
            }
        }
        return entries;
    }

    private Entry entry(int place, HardState before, ConfChange.Step step, String context) {
        return new Entry(before.term(), log.lastIndex() + 1 + place, EntryType.CONF_CHANGE, ConfChangeParser.encode(0, step, context));
    }

    private void append(List<Entry> entries, HardState state) throws LogException {
        CompletableFuture<Void> durable = new CompletableFuture<>();
        if (!log.append(new LogAppend(entries, Optional.of(state), true, () -> durable.complete(null)))) {
            throw new LogException("the log does not take the first append after it was opened");
        }
        durable.join();
    }

    /** The members of the cluster after the last committed entry. */
    private static final class Members {
        private final TreeSet<Long> all = new TreeSet<>(Long::compareUnsigned);
        private final TreeSet<Long> voters = new TreeSet<>(Long::compareUnsigned);
        /** Members only until the joint configuration is left. */
        private final TreeSet<Long> outgoing = new TreeSet<>(Long::compareUnsigned);
        private final Set<Long> removed;
        private boolean joint;

        Members(ConfState applied, Set<Long> removedBefore) {
            removed = new TreeSet<>(removedBefore);
            voters.addAll(applied.voters());
            all.addAll(applied.voters());
            all.addAll(applied.learners());
            all.addAll(applied.learnersNext());
            outgoing.addAll(applied.votersOutgoing());
            outgoing.removeAll(all);
            all.addAll(outgoing);
            joint = !applied.votersOutgoing().isEmpty();
        }

        void follow(Entry entry) {
            if (entry.type() == EntryType.NORMAL) {
                return;
            }
            ConfChange change = ConfChangeParser.parse(entry);
            if (change.steps().isEmpty()) {
                leaveJoint();
            } else {
                joint = change.transition() != ConfChange.Transition.AUTO || change.steps().size() > 1;
                change.steps().forEach(this::follow);
            }
        }

        void leaveJoint() {
            joint = false;
            all.removeAll(outgoing);
            outgoing.clear();
        }

        private void follow(ConfChange.Step step) {
            switch (step.kind()) {
                case ADD_VOTER -> {
                    all.add(step.nodeId());
                    voters.add(step.nodeId());
                }
                case ADD_LEARNER -> all.add(step.nodeId());
                case REMOVE -> {
                    if (all.remove(step.nodeId())) {
                        removed.add(step.nodeId());
                    }
                    voters.remove(step.nodeId());
                }
                case UPDATE -> { }
            }
        }
    }
}
