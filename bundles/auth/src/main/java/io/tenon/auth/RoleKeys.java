package io.tenon.auth;

import io.tenon.auth.AuthData.RangePermissions;
import io.tenon.wire.authpb.Permission;
import io.tenon.wire.authpb.Role;

/** A role with the intervals of its keys. They are computed on first use, and all users and views share them until the role changes. Thread-safe. */
final class RoleKeys {
    /** The lists for reading and for writing. */
    private static final int LISTS_BYTES = 256;
    /** An interval with the objects of its end, and its places in the lists. */
    private static final int INTERVAL_BYTES = 96;
    /** The end of a single key is a copy if it is shorter than this. */
    private static final int MAX_COPIED_BYTES = 128;

    private final Role role;
    /** Null until it is needed. Two threads may both compute it. */
    private volatile RangePermissions permissions;

    RoleKeys(Role role) {
        this.role = role;
    }

    Role role() {
        return role;
    }

    /** The heap that the intervals take once they are computed. */
    long sizeBytes() {
        long count = role.getKeyPermissionCount();
        return LISTS_BYTES + INTERVAL_BYTES * count + Math.min(role.getSerializedSize(), MAX_COPIED_BYTES * count);
    }

    RangePermissions permissions() {
        if (permissions == null) {
            KeyIntervals.Builder read = new KeyIntervals.Builder();
            KeyIntervals.Builder write = new KeyIntervals.Builder();
            role.getKeyPermissionList().forEach(permission -> add(permission, read, write));
            permissions = new RangePermissions(read.build(), write.build());
        }
        return permissions;
    }

    private static void add(Permission permission, KeyIntervals.Builder read, KeyIntervals.Builder write) {
        KeyIntervals.Interval interval = KeyIntervals.interval(permission.getKey(), permission.getRangeEnd());
        switch (permission.getPermType()) {
            case READ -> read.add(interval);
            case WRITE -> write.add(interval);
            case READWRITE -> {
                read.add(interval);
                write.add(interval);
            }
            case UNRECOGNIZED -> {
                // Grants nothing, as in etcd.
            }
        }
    }
}
