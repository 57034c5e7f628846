package io.tenon.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.wire.authpb.Role;
import io.tenon.wire.authpb.User;
import io.tenon.wire.authpb.UserAddOptions;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Rows of buckets {@code auth}, {@code authUsers} and {@code authRoles}, as etcd stores them: users and roles are protobuf messages under their names. */
final class AuthRow {
    static final byte[] ENABLED_KEY = utf8("authEnabled");
    static final byte[] REVISION_KEY = utf8("authRevision");
    private static final ByteString NO_PASSWORD = UserAddOptions.newBuilder().setNoPassword(true).build().toByteString();

    private AuthRow() {
    }

    static byte[] enabled(boolean now) {
        return new byte[] {(byte) (now ? 1 : 0)};
    }

    static byte[] revision(long revision) {
        return ByteBuffer.allocate(Long.BYTES).putLong(revision).array();
    }

    static boolean readEnabled(byte[] value) {
        return value.length == 1 && value[0] == 1;
    }

    /** @throws EngineCorruptException the row cannot be read */
    static long readRevision(byte[] value) {
        if (value.length != Long.BYTES) {
            throw corrupt("authRevision");
        }
        return ByteBuffer.wrap(value).getLong();
    }

    /** @throws EngineCorruptException the row cannot be read */
    static User readUser(byte[] key, byte[] value) {
        try {
            User user = parseUser(value);
            if (user.getName().equals(ByteString.copyFrom(key))) {
                return user;
            }
        } catch (InvalidProtocolBufferException e) {
            throw new EngineCorruptException("row of a user cannot be read", e);
        }
        throw corrupt("authUsers/" + text(key));
    }

    /**
     * etcd stores the unknown fields of a client's options, behind the one known field. Java refuses some of them, and takes others for that field. These are
     * dropped, as they are from a log entry.
     */
    private static User parseUser(byte[] value) throws InvalidProtocolBufferException {
        UnknownFieldSet fields = UnknownFieldSet.parseFrom(value);
        List<ByteString> stored = fields.getField(User.OPTIONS_FIELD_NUMBER).getLengthDelimitedList();
        if (stored.isEmpty()) {
            return User.parseFrom(value);
        }
        User.Builder user = User.parseFrom(fields.toBuilder().clearField(User.OPTIONS_FIELD_NUMBER).build().toByteString()).toBuilder();
        UserAddOptions known = UserAddOptions.newBuilder().setNoPassword(stored.getLast().startsWith(NO_PASSWORD)).build();
        try {
            UserAddOptions all = UserAddOptions.parseFrom(stored.getLast());
            return user.setOptions(all.getNoPassword() == known.getNoPassword() ? all : known).build();
        } catch (InvalidProtocolBufferException oddField) {
            return user.setOptions(known).build();
        }
    }

    /** @throws EngineCorruptException the row cannot be read */
    static Role readRole(byte[] key, byte[] value) {
        try {
            Role role = Role.parseFrom(value);
            if (role.getName().equals(ByteString.copyFrom(key))) {
                return role;
            }
        } catch (InvalidProtocolBufferException e) {
            throw new EngineCorruptException("row of a role cannot be read", e);
        }
        throw corrupt("authRoles/" + text(key));
    }

    private static EngineCorruptException corrupt(String row) {
        return new EngineCorruptException("row " + row + " cannot be read");
    }

    private static String text(byte[] key) {
        return new String(key, StandardCharsets.UTF_8);
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
