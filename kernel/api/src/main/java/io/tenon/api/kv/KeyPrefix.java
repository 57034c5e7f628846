package io.tenon.api.kv;

import com.google.protobuf.ByteString;

/** The range of all keys with a prefix, as etcd's clients compute it. */
public final class KeyPrefix {
    /** The first key, and as the end of a range no end at all. */
    public static final ByteString UNBOUNDED = ByteString.copyFrom(new byte[1]);

    private KeyPrefix() {
    }

    /** The first key with this prefix: a request must not have an empty key. */
    public static ByteString first(ByteString prefix) {
        return prefix.isEmpty() ? UNBOUNDED : prefix;
    }

    /** The first key behind all keys with this prefix; {@link #UNBOUNDED} if there is none. */
    public static ByteString end(ByteString prefix) {
        byte[] end = prefix.toByteArray();
        for (int at = end.length - 1; at >= 0; at--) {
            if (end[at] != (byte) 0xff) {
                end[at]++;
                return ByteString.copyFrom(end, 0, at + 1);
            }
        }
        return UNBOUNDED;
    }
}
