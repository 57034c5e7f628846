package io.tenon.auth;

import com.google.protobuf.ByteString;
import io.tenon.api.memory.HeapBudget;
import io.tenon.auth.AuthData.RangePermissions;
import io.tenon.wire.authpb.Role;
import io.tenon.wire.authpb.User;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The keys that users may read and write, computed on first use. Users with the same roles share an entry. Each entry repeats the permissions of its roles,
 * so all entries could take far more heap than the state. The cache is therefore cleared when it is full. Thread-safe.
 */
final class PermissionCache {
    static final long MAX_BYTES = HeapBudget.STATE.bytes() / 64;
    /** An entry without permissions, with its maps of empty trees. */
    private static final int ENTRY_BYTES = 600;
    /** An interval with its nodes in two trees, for reading and for writing. Its keys are copied at most twice. */
    private static final int PERMISSION_BYTES = 320;

    private final Map<List<ByteString>, RangePermissions> byRoles = new ConcurrentHashMap<>();
    /** The size of the cache, or a little more while several threads add. */
    private final AtomicLong sizeBytes = new AtomicLong();

    RangePermissions of(User user, AuthData data) {
        RangePermissions known = byRoles.get(user.getRolesList());
        if (known != null) {
            return known;
        }
        RangePermissions computed = RangePermissions.of(user, data);
        long bytes = ENTRY_BYTES + user.getRolesList().stream().map(data::role).flatMap(Optional::stream).mapToLong(PermissionCache::bytesOf).sum();
        if (sizeBytes.addAndGet(bytes) > MAX_BYTES) {
            byRoles.clear();
            sizeBytes.set(bytes);
        }
        byRoles.put(user.getRolesList(), computed);
        return computed;
    }

    private static long bytesOf(Role role) {
        return (long) PERMISSION_BYTES * role.getKeyPermissionCount() + 2L * role.getSerializedSize();
    }

    void clear() {
        byRoles.clear();
        sizeBytes.set(0);
    }
}
