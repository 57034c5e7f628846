package io.tenon.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.history.DeletedGroup.Request;
import io.tenon.history.DeletedGroups.Group;
import io.tenon.spi.history.HistoryKeeper;
import io.tenon.spi.history.HistoryKeeper.Deletion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeletedGroupsTest {
    private final DeletedGroups groups = new DeletedGroups(List.of(), 1);
    private long revision = 10;

    private Group deleteKey(long seconds, String key) {
        ByteString bytes = ByteString.copyFromUtf8(key);
        return groups.add(seconds, new Deletion(revision++, 1, bytes, bytes, HistoryKeeper.Request.KEY, "root"), Request.RANGE);
    }

    private Group deleteRange(long seconds, String first, String last, long keys) {
        Deletion deletion = new Deletion(revision++, keys, ByteString.copyFromUtf8(first), ByteString.copyFromUtf8(last), HistoryKeeper.Request.RANGE, "");
        return groups.add(seconds, deletion, Request.RANGE);
    }

    private List<String> shown() {
        return groups.all().stream().map(group -> group.number() + " " + group.prefix().toStringUtf8() + " " + group.keys()).toList();
    }

    @Test
    void singleKeysOfOneFolderAndMinuteAreOneGroup() {
        deleteKey(100, "/app/a");
        deleteKey(110, "/other/x");
        deleteKey(159, "/app/b");
        deleteKey(160, "/app/c");
        assertEquals(List.of("1 /app/ 2", "2 /other/ 1", "3 /app/ 1"), shown());
    }

    @Test
    void deletionAfterAClockStepBackIsTheNewestLine() {
        deleteKey(4_000, "/app/a");
        deleteKey(400, "/app/b");
        assertEquals(List.of(400L, 4_000L), groups.all().stream().sorted(DeletedGroups.NEWEST_FIRST).map(Group::seconds).toList());
    }

    @Test
    void rangeIsAGroupOfItsOwn() {
        deleteKey(100, "/app/a");
        deleteRange(101, "/app/b", "/app/d", 3);
        deleteKey(102, "/app/e");
        deleteRange(103, "/app/x", "/b", 7);
        assertEquals(List.of("1 /app/ 2", "2 /app/ 3", "3 / 7"), shown());
        GroupIndex index = new GroupIndex(groups.all(), _ -> true);
        assertEquals(List.of(1L, 2L, 1L, 3L), LongStream.rangeClosed(10, 13).mapToObj(of -> index.find(of, ByteString.copyFromUtf8("/app/c")))
                .map(group -> group.orElseThrow().number()).toList());
    }

    @Test
    void kubernetesNamespaceIsOneGroup() {
        deleteKey(100, "/registry/pods/shop/web-1");
        deleteKey(100, "/registry/secrets/shop/token");
        deleteKey(101, "/registry/pods/other/db-0");
        deleteKey(102, "/registry/example.com/widgets/shop/w");
        Group all = deleteKey(103, "/registry/namespaces/shop");
        deleteKey(103, "/registry/clusterroles/admin");
        assertEquals(List.of("1 /registry/ 4", "2 /registry/pods/other/ 1", "3 /registry/clusterroles/ 1"), shown());
        assertTrue(all.hasKey(ByteString.copyFromUtf8("/registry/configmaps/shop/c")));
        assertEquals("shop", all.family().toStringUtf8());
    }

    @Test
    void manySmallGroupsDoNotDisplaceALargeOne() {
        deleteRange(0, "/big/a", "/big/z", 5000);
        for (int folder = 0; folder < DeletedGroups.MOST_GROUPS + 10; folder++) {
            deleteKey(folder, "/" + folder + "/key");
        }
        assertTrue(groups.all().size() <= DeletedGroups.MOST_GROUPS);
        assertEquals("1 /big/ 5000", shown().getFirst());
    }

    @Test
    void groupsAndTheirNumbersSurviveARestart(@TempDir Path folder) throws IOException {
        try (GroupFile file = GroupFile.open(folder, new Keyring())) {
            ByteString key = ByteString.copyFrom(new byte[] {'/', 0, (byte) 0xff});
            file.save(file.groups().add(5, new Deletion(7, 1, key, key, HistoryKeeper.Request.KEY, "ann"), Request.RANGE));
            file.save(file.groups().add(6, new Deletion(8, 1, key, key, HistoryKeeper.Request.KEY, "ann"), Request.RANGE));
            file.save(file.groups().add(9, new Deletion(9, 4, key, key, HistoryKeeper.Request.TRANSACTION, ""), Request.TRANSACTION));
            file.flush(file.groups());
            try (GroupFile again = GroupFile.open(folder, new Keyring())) {
                assertEquals(file.groups().all(), again.groups().all());
                again.groups().removeAll(again.groups().all());
                again.flush(again.groups());
            }
        }
        try (GroupFile last = GroupFile.open(folder, new Keyring())) {
            assertEquals(3, last.groups().nextNumber());
        }
    }

    @Test
    void deletionThatIsFoundLateExtendsItsGroupBackwards() {
        revision = 20;
        deleteKey(100, "/app/new");
        revision = 15;
        Group group = deleteKey(100, "/app/missed");
        assertEquals(List.of(2L, 15L, 20L), List.of(group.keys(), group.firstRevision(), group.lastRevision()));
    }

    @Test
    void openGroupsOfOneSecondAreLimited() {
        for (int folder = 0; folder < 2 * DeletedGroups.MOST_GROUPS; folder++) {
            deleteKey(100, "/" + folder + "/key");
        }
        assertTrue(groups.openGroups() <= DeletedGroups.MOST_GROUPS, () -> groups.openGroups() + " are open");
        assertEquals(2, deleteKey(100, "/" + (2 * DeletedGroups.MOST_GROUPS - 1) + "/other").keys());
    }
}
