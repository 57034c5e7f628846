package io.tenon.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.history.DeletedGroup.Burst;
import io.tenon.api.history.DeletedGroup.Request;
import io.tenon.api.history.DeletedGroup.Undone;
import io.tenon.api.history.RestoreItem;
import io.tenon.api.history.RestoreItem.Outcome;
import io.tenon.history.DeletedGroups.Group;
import io.tenon.history.DeletedGroups.Marks;
import io.tenon.spi.history.HistoryKeeper;
import io.tenon.spi.history.HistoryKeeper.Deletion;
import io.tenon.spi.history.KeyInterpreter.Action;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Routine cleanup, bursts, and the marks of deletions that were undone. */
class GroupMarksTest {
    @TempDir
    private Path folder;
    private final DeletedGroups groups = new DeletedGroups(List.of(), 1);
    private long revision;

    private static ByteString key(String path) {
        return ByteString.copyFromUtf8("/registry/" + path);
    }

    private Deletion deletion(String path) {
        return new Deletion(++revision, 1, key(path), key(path), HistoryKeeper.Request.KEY, "");
    }

    private Group action(long seconds, String path) {
        return groups.add(seconds, deletion(path), Request.KEYS, new Action(path, path, "shop"));
    }

    private static List<Marks> marks(List<Group> all) {
        return all.stream().map(Group::marks).toList();
    }

    @Test
    void routineGroupHidesNoOtherKey() {
        groups.addRoutine(0, deletion("pods/shop/a"), Request.KEYS);
        groups.add(1, deletion("secrets/shop/b"), Request.KEYS);
        groups.addRoutine(2, deletion("pods/shop/c"), Request.KEYS);
        assertEquals(List.of(Marks.ROUTINE, Marks.NONE), marks(groups.all()));
    }

    @Test
    void largeRoutineGroupsDisplaceNoOtherOne() {
        Group real = groups.add(0, deletion("secrets/shop/db"), Request.KEYS);
        for (int minute = 1; minute <= DeletedGroups.MOST_GROUPS; minute++) {
            for (int pod = 0; pod < 100; pod++) {
                groups.addRoutine(60L * minute, deletion("pods/ci/a"), Request.KEYS);
            }
        }
        assertEquals(real, groups.all().getFirst());
    }

    @Test
    void pauseOrPlainKeyEndsABurstButCleanupDoesNot() {
        action(100, "secrets/shop/a");
        groups.addRoutine(101, deletion("pods/ci/a"), Request.KEYS);
        Group overflow = groups.add(110, deletion("secrets/shop/b"), Request.KEYS);
        action(165, "secrets/shop/c");
        action(176, "secrets/shop/d");
        action(176, "secrets/shop/e");
        groups.add(176, new Deletion(++revision, 9, key("a"), key("z"), HistoryKeeper.Request.RANGE, ""), Request.RANGE);
        action(176, "secrets/shop/f");
        Map<Long, Burst> bursts = Bursts.find(groups.all(), group -> group.equals(overflow) ? 160 : group.seconds(), _ -> Optional.empty());
        assertEquals("[1, 3, 4] 1-4", new TreeSet<>(bursts.keySet()) + " " + bursts.get(3L).range());
    }

    @Test
    void groupIsUndoneOnlyIfAllItsKeysAreBack() {
        List<String> names = List.of("whole", "conflict", "filtered", "gone-again");
        for (String name : names) {
            groups.add(0, deletion("secrets/" + name + "/a"), Request.KEYS);
            groups.add(0, deletion("pods/" + name + "/b"), Request.KEYS);
        }
        UndoneLines lines = new UndoneLines(new GroupIndex(groups.all(), _ -> true), _ -> { });
        for (int at = 0; at < names.size(); at++) {
            lines.expect(2L * at + 1, key("secrets/" + names.get(at) + "/a"));
            lines.expect(2L * at + 2, key("pods/" + names.get(at) + "/b"));
            lines.onItem(new RestoreItem(key("secrets/" + names.get(at) + "/a"), "Secret", Outcome.CREATE, ""));
        }
        lines.onItem(new RestoreItem(key("pods/whole/b"), "Pod", Outcome.SKIP, ""));
        lines.onItem(new RestoreItem(key("pods/conflict/b"), "Pod", Outcome.CONFLICT, ""));
        lines.onItem(new RestoreItem(key("secrets/gone-again/a"), "Secret", Outcome.DELETED_AGAIN, ""));
        assertEquals(List.of("whole YES", "conflict PARTLY", "filtered PARTLY"), lines.undone(group -> group.number() == 2).stream()
                .map(mark -> mark.group().family().toStringUtf8() + " " + mark.undone()).toList());
    }

    @Test
    void undoneGroupThatGrowsIsPartlyUndone() throws IOException {
        try (RecordedMember member = new RecordedMember(folder)) {
            member.delete("value", "/grows-later/a");
            member.delete("value", "/grows-meanwhile/a");
            member.delete("value", "/whole/a");
            List<Group> restored = member.open.recorder().groups();
            member.delete("value", "/grows-meanwhile/b");
            member.open.recorder().mark(restored.stream().map(group -> new UndoneLines.Mark(group, Undone.YES)).toList());
            member.open.recorder().mark(List.of(new UndoneLines.Mark(restored.getLast(), Undone.PARTLY)));
            member.delete("value", "/grows-later/b");
            member.restart();
            member.restart();
            assertEquals(List.of(Undone.PARTLY, Undone.PARTLY, Undone.YES), marks(member.open.recorder().groups()).stream().map(Marks::undone).toList());
        }
    }

    @Test
    void marksOfFormatThreeAreRead() throws IOException {
        try (InputStream golden = GroupMarksTest.class.getResourceAsStream("/format-3-marks/deletions")) {
            Files.copy(golden, folder.resolve("deletions"));
        }
        try (GroupFile file = GroupFile.open(folder, new Keyring())) {
            assertEquals(List.of(Marks.ROUTINE, new Marks(false, Undone.PARTLY, false), new Marks(false, Undone.YES, false), Marks.NONE),
                    marks(file.groups().all()));
            assertTrue(file.groups().nextNumber() == 5 && file.groups().all().getFirst().first().equals(key("pods/n1/a")));
        }
    }
}
