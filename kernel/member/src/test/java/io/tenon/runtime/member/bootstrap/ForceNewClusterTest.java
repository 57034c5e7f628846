package io.tenon.runtime.member.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import com.google.protobuf.ByteString;
import io.tenon.api.config.Flags;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.HardState;
import io.tenon.spi.log.LogAppend;
import io.tenon.spi.log.LogException;
import io.tenon.spi.log.LogIdentity;
import io.tenon.spi.log.LogSession;
import io.tenon.wire.raftpb.ConfChange;
import io.tenon.wire.raftpb.ConfChangeSingle;
import io.tenon.wire.raftpb.ConfChangeType;
import io.tenon.wire.raftpb.ConfChangeV2;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What is appended to the log of the one member that is left. */
class ForceNewClusterTest {
    private static final long SELF = 1;
    private static final long OTHER = 2;
    private static final ConfState BOTH = new ConfState(List.of(SELF, OTHER), List.of(), List.of(), List.of(), false);
    private static final ConfState LEARNS = new ConfState(List.of(OTHER), List.of(SELF), List.of(), List.of(), false);

    private final List<Entry> entries = new ArrayList<>();

    private LogSession log() {
        return (LogSession) Proxy.newProxyInstance(LogSession.class.getClassLoader(), new Class<?>[] {LogSession.class}, (_, method, arguments) ->
                switch (method.getName()) {
                    case "identity" -> new LogIdentity(SELF, 7);
                    case "lastIndex" -> (long) entries.size();
                    // One at a time, as large entries come.
                    case "read" -> List.of(entries.get((int) (long) arguments[0] - 1));
                    case "append" -> append((LogAppend) arguments[0]);
                    default -> fail(method.getName() + " is not used here");
                });
    }

    private boolean append(LogAppend append) {
        entries.subList((int) append.entries().getFirst().index() - 1, entries.size()).clear();
        entries.addAll(append.entries());
        append.onDurable().run();
        return true;
    }

    private void logged(String text) {
        entries.add(new Entry(3, entries.size() + 1, EntryType.NORMAL, ByteString.copyFromUtf8(text)));
    }

    private void logged(ConfChangeType type, long member) {
        entries.add(new Entry(3, entries.size() + 1, EntryType.CONF_CHANGE,
                ConfChange.newBuilder().setId(9).setType(type).setNodeId(member).build().toByteString()));
    }

    private HardState begin(ConfState applied, long commit) throws LogException, StartRefusedException {
        return begin(applied, Set.of(), commit);
    }

    private HardState begin(ConfState applied, Set<Long> removed, long commit) throws LogException, StartRefusedException {
        return new ForceNewCluster(Flags.parse(Map.of("force-new-cluster", "true")), log()).begin(applied, removed, 1, new HardState(3, SELF, commit));
    }

    /** Describes an entry in one word. */
    private List<String> written() throws Exception {
        List<String> words = new ArrayList<>();
        for (Entry entry : entries) {
            assertEquals(words.size() + 1, entry.index());
            if (entry.type() == EntryType.NORMAL) {
                words.add(entry.data().toStringUtf8());
            } else if (entry.type() == EntryType.CONF_CHANGE_V2) {
                words.add("leaves joint configuration");
            } else {
                ConfChange change = ConfChange.parseFrom(entry.data());
                words.add(change.getType() + " " + change.getNodeId());
            }
        }
        return words;
    }

    @Test
    void uncommittedEntriesStayExceptConfChanges() throws Exception {
        logged("a");
        logged("b");
        logged("c");
        logged(ConfChangeType.ConfChangeRemoveNode, SELF);
        logged("d");
        assertEquals(new HardState(3, SELF, 6), begin(BOTH, 2));
        assertEquals(List.of("a", "b", "c", "", "d", "ConfChangeRemoveNode 2"), written());
    }

    /** The operator may have tried to remove the other member before. */
    @Test
    void uncommittedRemovalIsReplacedByCommittedOne() throws Exception {
        logged("a");
        logged(ConfChangeType.ConfChangeRemoveNode, OTHER);
        assertEquals(new HardState(3, SELF, 3), begin(BOTH, 1));
        assertEquals(List.of("a", "", "ConfChangeRemoveNode 2"), written());
    }

    @Test
    void learnerIsPromotedBeforeOthersAreRemoved() throws Exception {
        logged("a");
        assertEquals(new HardState(3, SELF, 3), begin(LEARNS, 1));
        assertEquals(List.of("a", "ConfChangeAddNode 1", "ConfChangeRemoveNode 2"), written());
    }

    /** Of members 1 to 3 the third is being removed, and the entry that ends this was not committed. */
    @Test
    void jointConfigurationIsLeftBeforeOthersAreRemoved() throws Exception {
        logged("a");
        entries.add(new Entry(3, 2, EntryType.CONF_CHANGE_V2, ByteString.EMPTY));
        ConfState joint = new ConfState(List.of(SELF, OTHER), List.of(), List.of(SELF, OTHER, 3L), List.of(), true);
        assertEquals(new HardState(3, SELF, 4), begin(joint, 1));
        assertEquals(List.of("a", "", "leaves joint configuration", "ConfChangeRemoveNode 2"), written());
    }

    @Test
    void committedJointChangeIsFollowed() throws Exception {
        logged("a");
        ConfChangeSingle removal = ConfChangeSingle.newBuilder().setType(ConfChangeType.ConfChangeRemoveNode).setNodeId(OTHER).build();
        ConfChangeSingle addition = ConfChangeSingle.newBuilder().setType(ConfChangeType.ConfChangeAddNode).setNodeId(3).build();
        entries.add(new Entry(3, 2, EntryType.CONF_CHANGE_V2, ConfChangeV2.newBuilder().addChanges(removal).addChanges(addition).build().toByteString()));
        begin(BOTH, 2);
        assertEquals(List.of("leaves joint configuration", "ConfChangeRemoveNode 3"), written().subList(2, 4));
    }

    @Test
    void appliedRemovalOfThisMemberIsRefused() {
        logged("a");
        String text = assertThrows(StartRefusedException.class, () -> begin(ConfState.ofVoters(List.of(OTHER)), Set.of(SELF), 1)).getMessage();
        assertTrue(text.contains("permanently removed") && text.contains("tenon util snapshot save FILE --data-dir default.etcd"), text);
        assertEquals(1, entries.size());
    }

    @Test
    void committedRemovalOfThisMemberIsRefused() {
        logged("a");
        logged(ConfChangeType.ConfChangeRemoveNode, SELF);
        assertThrows(StartRefusedException.class, () -> begin(BOTH, 2));
        assertEquals(2, entries.size());
    }

    @Test
    void memberWithoutEntriesIsRefused() {
        assertThrows(StartRefusedException.class, () -> begin(ConfState.EMPTY, 0));
        assertEquals(List.of(), entries);
    }

    @Test
    void soleMemberAppendsNothing() throws Exception {
        logged("a");
        logged(ConfChangeType.ConfChangeRemoveNode, OTHER);
        assertEquals(new HardState(3, SELF, 2), begin(BOTH, 2));
        assertEquals(2, entries.size());
    }
}
