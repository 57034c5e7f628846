package io.tenon.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.tenon.api.auth.Auth;
import io.tenon.spi.storage.Bucket;
import io.tenon.wire.authpb.Role;
import io.tenon.wire.authpb.User;
import io.tenon.wire.authpb.UserAddOptions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * Users and roles at one index, and the permissions that follow from them. Owned by the apply loop, except {@link #enabled()} and
 * {@link #revision()}, which any thread may call: with auth off, a request costs no more than these.
 */
final class AuthState implements AuthData {
    static final ByteString ROOT = ByteString.copyFromUtf8("root");
    private static final Comparator<ByteString> IN_BYTE_ORDER = ByteString.unsignedLexicographicalComparator();
    /** The revision of a store that was never changed. */
    private static final long FIRST_REVISION = 1;
    /** The objects of a user or a role, with its places in this state and in the published view. */
    private static final int ENTRY_BYTES = 256;
    /** The objects of one role of a user, or of one permission of a role. */
    private static final int GRANT_BYTES = 112;
    /** The objects of a row that waits for the engine. */
    private static final int ROW_BYTES = 100;

    private final TreeMap<ByteString, User> users = new TreeMap<>(IN_BYTE_ORDER);
    private final TreeMap<ByteString, RoleKeys> roles = new TreeMap<>(IN_BYTE_ORDER);
    /** Cleared at every change. */
    private final PermissionCache access = new PermissionCache();
    private volatile boolean enabled;
    private volatile long revision = FIRST_REVISION;
    private long heapBytes;
    private long reservedHeapBytes;

    /** A stored row. */
    record Row(Bucket bucket, byte[] key, byte[] value) {
    }

    void clear() {
        dropUsersAndRoles();
        enabled = false;
        revision = FIRST_REVISION;
    }

    void dropUsersAndRoles() {
        users.clear();
        roles.clear();
        access.clear();
        heapBytes = 0;
        reservedHeapBytes = 0;
    }

    void load(Row row) {
        switch (row.bucket) {
            case AUTH -> loadSetting(row);
            case AUTH_USERS -> put(AuthRow.readUser(row.key, row.value));
            case AUTH_ROLES -> put(AuthRow.readRole(row.key, row.value));
            case ALARM, CLUSTER, KEY, LEASE, MEMBERS, MEMBERS_REMOVED, META, TENON, TENON_V2 ->
                    throw new IllegalStateException("row of bucket " + row.bucket);
        }
    }

    private void loadSetting(Row row) {
        if (Arrays.equals(row.key, AuthRow.ENABLED_KEY)) {
            enabled = AuthRow.readEnabled(row.value);
        } else if (Arrays.equals(row.key, AuthRow.REVISION_KEY)) {
            revision = AuthRow.readRevision(row.value);
        }
    }

    /** All rows that {@link #load} needs to rebuild this state. */
    List<Row> rows() {
        List<Row> rows = new ArrayList<>();
        rows.add(new Row(Bucket.AUTH, AuthRow.ENABLED_KEY, AuthRow.enabled(enabled)));
        rows.add(new Row(Bucket.AUTH, AuthRow.REVISION_KEY, AuthRow.revision(revision)));
        users.forEach((name, user) -> rows.add(new Row(Bucket.AUTH_USERS, name.toByteArray(), user.toByteArray())));
        roles.forEach((name, keys) -> rows.add(new Row(Bucket.AUTH_ROLES, name.toByteArray(), keys.role().toByteArray())));
        return rows;
    }

    /** Of all rows, in their order. Unknown fields of a user's options do not count: a snapshot of etcd may have some that its log entry loses here. */
    Auth.AuthDigest digest() {
        CRC32C hash = new CRC32C();
        hash.update(AuthRow.ENABLED_KEY);
        hash.update(AuthRow.enabled(enabled));
        hash.update(AuthRow.REVISION_KEY);
        hash.update(AuthRow.revision(revision));
        // One row at a time is in memory.
        users.forEach((name, user) -> update(hash, name, withKnownOptions(user)));
        roles.forEach((name, keys) -> update(hash, name, keys.role()));
        return new Auth.AuthDigest(revision, hash.getValue());
    }

    private static void update(CRC32C hash, ByteString name, MessageLite value) {
        hash.update(name.toByteArray());
        hash.update(value.toByteArray());
    }

    private static User withKnownOptions(User user) {
        UserAddOptions known = UserAddOptions.newBuilder().setNoPassword(user.getOptions().getNoPassword()).build();
        return user.hasOptions() ? user.toBuilder().setOptions(known).build() : user;
    }

    boolean enabled() {
        return enabled;
    }

    @Override
    public long revision() {
        return revision;
    }

    void enabled(boolean now) {
        enabled = now;
        access.clear();
    }

    void revision(long now) {
        revision = now;
        access.clear();
    }

    @Override
    public Optional<User> user(ByteString name) {
        return Optional.ofNullable(users.get(name));
    }

    @Override
    public Optional<RoleKeys> keysOfRole(ByteString name) {
        return Optional.ofNullable(roles.get(name));
    }

    void put(User user) {
        count(users.put(user.getName(), user), -1);
        count(user, 1);
    }

    void put(Role role) {
        RoleKeys keys = new RoleKeys(role);
        heapBytes += bytesOf(keys) - bytesOf(roles.put(role.getName(), keys));
    }

    void removeUser(ByteString name) {
        count(users.remove(name), -1);
    }

    void removeRole(ByteString name) {
        heapBytes -= bytesOf(roles.remove(name));
    }

    /** The heap that users and roles take. */
    long heapBytes() {
        return heapBytes;
    }

    /** The rows of all users with a role, because the deletion of a role writes the rows of its users in one entry. */
    long reservedHeapBytes() {
        return reservedHeapBytes;
    }

    /** @param user null for none */
    private void count(User user, int sign) {
        if (user != null) {
            heapBytes += sign * (ENTRY_BYTES + user.getSerializedSize() + (long) GRANT_BYTES * user.getRolesCount());
            reservedHeapBytes += user.getRolesCount() == 0 ? 0 : sign * ((long) ROW_BYTES + user.getName().size() + user.getSerializedSize());
        }
    }

    /** @param keys null for none */
    private static long bytesOf(RoleKeys keys) {
        return keys == null ? 0 : ENTRY_BYTES + keys.role().getSerializedSize() + (long) GRANT_BYTES * keys.role().getKeyPermissionCount() + keys.sizeBytes();
    }

    /** In byte order. */
    List<ByteString> userNames() {
        return List.copyOf(users.keySet());
    }

    /** In byte order. */
    List<ByteString> roleNames() {
        return List.copyOf(roles.keySet());
    }

    @Override
    public RangePermissions access(User user) {
        return access.of(user, this);
    }

    /** The current state, for other threads. */
    AuthView view() {
        return enabled ? AuthView.on(revision, users, roles) : AuthView.off(revision);
    }
}
