package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.api.memory.HeapAccount;
import io.tenon.bolt.BoltFile;
import io.tenon.history.DeletedGroups.Group;
import io.tenon.spi.storage.RowKeys;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Finds the values before a recorded deletion in a snapshot that still has its revisions. Used once, by one thread; blocks on the disk. */
final class SnapshotDeletion implements BackupKeys.RowChoice {
    private final GroupIndex index;
    private final Group group;
    private final Set<ByteString> deletedAgain = new HashSet<>();

    SnapshotDeletion(GroupIndex index, Group group) {
        this.index = index;
        this.group = group;
    }

    @Override
    public Map<ByteString, byte[]> rows(BoltFile file) throws IOException {
        Map<ByteString, Long> deletions = lastDeletions(file);
        Map<ByteString, byte[]> rows = new HashMap<>();
        file.scan(BackupKeys.BUCKET, new byte[0], new byte[0], (row, value) -> {
            ByteString key = BackupKeys.parse(value).getKey();
            Long deletion = deletions.get(key);
            if (deletion != null && RowKeys.isTombstone(row) && RowKeys.uncheckedMain(row) > deletion) {
                deletedAgain.add(key);
            } else if (deletion != null && !RowKeys.isTombstone(row) && RowKeys.uncheckedMain(row) < deletion) {
                rows.put(key, row);
            }
            return true;
        });
        return rows;
    }

    /** For each key, the last revision in which the group has it. */
    private Map<ByteString, Long> lastDeletions(BoltFile file) throws IOException {
        Map<ByteString, Long> deletions = new HashMap<>();
        long[] heapBytes = {0};
        file.scan(BackupKeys.BUCKET, RowKeys.first(group.firstRevision()), RowKeys.first(group.lastRevision() + 1), (row, value) -> {
            if (RowKeys.isTombstone(row)) {
                ByteString key = BackupKeys.parse(value).getKey();
                if (index.contains(group, RowKeys.uncheckedMain(row), key) && deletions.put(key, RowKeys.uncheckedMain(row)) == null) {
                    heapBytes[0] += 2 * BackupKeys.heapBytes(key);
                }
            }
            return heapBytes[0] <= HeapAccount.taskBytes() / BackupKeys.TASK_PARTS;
        });
        if (heapBytes[0] > HeapAccount.taskBytes() / BackupKeys.TASK_PARTS) {
            throw Refusal.of(StatusCode.RESOURCE_EXHAUSTED, "deletion " + group.number() + " has too many keys for the heap; 'restore PREFIX --revision "
                    + (group.firstRevision() - 1) + "' takes a part of them").asException();
        }
        return deletions;
    }

    /** After {@link #rows}: whether the snapshot has a later deletion of the key. */
    boolean isDeletedAgain(ByteString key) {
        return deletedAgain.contains(key);
    }
}
