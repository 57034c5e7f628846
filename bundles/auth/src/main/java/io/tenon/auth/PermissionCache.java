package io.tenon.auth;

import com.google.protobuf.ByteString;
import io.tenon.api.memory.HeapBudget;
import io.tenon.auth.AuthData.RangePermissions;
import io.tenon.wire.authpb.User;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * The keys that users may read and write, and the trees for their empty ranges, each computed on first use. Users with the same roles share an entry. An entry
 * only refers to the intervals of a large role, so it is small and quickly computed again. The oldest entries leave a full cache. Thread-safe.
 */
final class PermissionCache {
    /** For the entries, and again for the trees. */
    static final long MAX_BYTES = HeapBudget.STATE.bytes() / 64;

    private final BoundedMap<List<ByteString>, RangePermissions> byRoles = new BoundedMap<>();
    private final BoundedMap<TreeKey, PermissionTree> trees = new BoundedMap<>();

    private record TreeKey(KeyIntervals intervals, PermissionTree.Order order) {
    }

    RangePermissions of(User user, AuthData data) {
        return byRoles.get(user.getRolesList(), () -> compute(user, data), keys -> keys.read().sizeBytes() + keys.write().sizeBytes());
    }

    private RangePermissions compute(User user, AuthData data) {
        List<RangePermissions> roles = user.getRolesList().stream().map(data::keysOfRole).flatMap(Optional::stream).map(RoleKeys::permissions).toList();
        return new RangePermissions(KeyIntervals.union(roles.stream().map(RangePermissions::read).toList(), this::tree),
                KeyIntervals.union(roles.stream().map(RangePermissions::write).toList(), this::tree));
    }

    private PermissionTree tree(KeyIntervals intervals, PermissionTree.Order order) {
        return trees.get(new TreeKey(intervals, order), () -> intervals.newTree(order), tree -> intervals.sizeBytes() + tree.sizeBytes());
    }

    void clear() {
        byRoles.clear();
        trees.clear();
    }

    /** Keeps its newest entry even if that is larger than the limit. A hit takes no lock. */
    private static final class BoundedMap<K, V> {
        private final Map<K, V> values = new ConcurrentHashMap<>();
        /** Oldest first. Guarded by this, as is the size. */
        private final Queue<Added<K>> added = new ArrayDeque<>();
        private long sizeBytes;

        private record Added<K>(K key, long sizeBytes) {
        }

        V get(K key, Supplier<V> compute, ToLongFunction<V> sizeOf) {
            V value = values.get(key);
            if (value == null) {
                value = compute.get();
                add(key, value, sizeOf.applyAsLong(value));
            }
            return value;
        }

        private synchronized void add(K key, V value, long valueBytes) {
            if (values.putIfAbsent(key, value) == null) {
                added.add(new Added<>(key, valueBytes));
                sizeBytes += valueBytes;
            }
            while (sizeBytes > MAX_BYTES && added.size() > 1) {
                Added<K> oldest = added.remove();
                values.remove(oldest.key);
                sizeBytes -= oldest.sizeBytes;
            }
        }

        synchronized void clear() {
            values.clear();
            added.clear();
            sizeBytes = 0;
        }
    }
}
