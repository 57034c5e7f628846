package io.tenon.raft.core;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.ConfChange;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Lets one configuration change at a time into a leader's log, and only one that fits (thesis section 4.1): two that overlap could lead to
 * majorities that do not.
 */
final class ConfChangeGate {
    private final Member member;
    private final RaftLog log;
    /**
     * The newest configuration change may be at this index: while {@code applied} is below it, no other is accepted. Starts at the log's end,
     * because the entries of earlier leaders are not searched.
     */
    private long pendingIndex;
    /** The log's end when this leader was elected. */
    private final long inheritedIndex;

    ConfChangeGate(Member member) {
        this.member = member;
        log = member.log();
        inheritedIndex = log.lastIndex();
        pendingIndex = inheritedIndex;
    }

    /** True until the entries of earlier leaders are applied. */
    boolean awaitsInheritedEntries() {
        return log.applied() < inheritedIndex;
    }

    /** True if no configuration change can be pending. */
    boolean isOpen() {
        return log.applied() >= pendingIndex;
    }

    /** The entries to append: an empty one in the place of each configuration change that does not fit. */
    List<Entry> pass(List<Entry> drafts) {
        var passed = new ArrayList<Entry>(drafts.size());
        for (Entry draft : drafts) {
            passed.add(draft.type() == EntryType.NORMAL ? draft : pass(draft, log.lastIndex() + 1 + passed.size()));
        }
        return passed;
    }

    private Entry pass(Entry draft, long index) {
        Optional<String> complaint = complaint(draft);
        if (complaint.isPresent() && !member.options().has(RaftFeature.NO_CONF_CHANGE_VALIDATION)) {
            member.out().trace(new TraceEvent.ConfChangeIgnored(index, complaint.get()));
            return new Entry(0, 0, EntryType.NORMAL, ByteString.EMPTY);
        }
        pendingIndex = index;
        return draft;
    }

    private Optional<String> complaint(Entry draft) {
        try {
            return complaint(ConfChangeCodec.decode(draft.type(), draft.data()));
        } catch (IllegalArgumentException unreadable) {
            return Optional.of(unreadable.getMessage());
        }
    }

    private Optional<String> complaint(ConfChange change) {
        boolean joint = member.configuration().isJoint();
        boolean leaves = change.steps().isEmpty();
        if (!isOpen()) {
            return Optional.of("possible unapplied conf change at index " + pendingIndex + " (applied to " + log.applied() + ")");
        }
        if (joint && !leaves) {
            return Optional.of("must transition out of joint config first");
        }
        return !joint && leaves ? Optional.of("not in joint state; refusing empty conf change") : impossible(change);
    }

    /** Tries the change on the present configuration. Once logged, one that cannot be applied would stop every member at each start. */
    private Optional<String> impossible(ConfChange change) {
        try {
            ConfChanger.apply(member.configuration(), change);
            return Optional.empty();
        } catch (ConfChanger.ConfChangeException refused) {
            return Optional.of(refused.getMessage());
        }
    }
}
