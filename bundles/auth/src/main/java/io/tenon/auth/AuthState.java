package io.tenon.auth;

import com.google.protobuf.ByteString;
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

    private final TreeMap<ByteString, User> users = new TreeMap<>(IN_BYTE_ORDER);
    private final TreeMap<ByteString, Role> roles = new TreeMap<>(IN_BYTE_ORDER);
    /** Cleared at every change. */
    private final PermissionCache access = new PermissionCache();
    private volatile boolean enabled;
    private volatile long revision = FIRST_REVISION;
    private long heapBytes;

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
        roles.forEach((name, role) -> rows.add(new Row(Bucket.AUTH_ROLES, name.toByteArray(), role.toByteArray())));
        return rows;
    }

    /** Of all rows, in their order. Unknown fields of a user's options do not count: a snapshot of etcd may have some that its log entry loses here. */
    Auth.AuthDigest digest() {
        CRC32C hash = new CRC32C();
        for (Row row : rows()) {
            hash.update(row.key);
            hash.update(row.bucket == Bucket.AUTH_USERS ? withKnownOptions(users.get(ByteString.copyFrom(row.key))).toByteArray() : row.value);
        }
        return new Auth.AuthDigest(revision, hash.getValue());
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
    public Optional<Role> role(ByteString name) {
        return Optional.ofNullable(roles.get(name));
    }

    void put(User user) {
        heapBytes += bytesOf(user) - bytesOf(users.put(user.getName(), user));
    }

    void put(Role role) {
        heapBytes += bytesOf(role) - bytesOf(roles.put(role.getName(), role));
    }

    void removeUser(ByteString name) {
        heapBytes -= bytesOf(users.remove(name));
    }

    void removeRole(ByteString name) {
        heapBytes -= bytesOf(roles.remove(name));
    }

    /** The heap that users and roles take. */
    long heapBytes() {
        return heapBytes;
    }

    /** @param user null for none */
    private static long bytesOf(User user) {
        return user == null ? 0 : ENTRY_BYTES + user.getSerializedSize() + (long) GRANT_BYTES * user.getRolesCount();
    }

    /** @param role null for none */
    private static long bytesOf(Role role) {
        return role == null ? 0 : ENTRY_BYTES + role.getSerializedSize() + (long) GRANT_BYTES * role.getKeyPermissionCount();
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
