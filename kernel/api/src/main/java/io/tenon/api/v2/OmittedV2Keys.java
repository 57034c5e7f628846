package io.tenon.api.v2;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;

/**
 * The marker of a snapshot's message that lacks keys of the v2 API. It is a file in the cluster's part of the tree, so etcd ignores it, and copies it into the
 * snapshots that it makes from the incomplete tree. Format: {@code docs/formats/v2-tree.md}.
 */
public final class OmittedV2Keys {
    /** The path of the marker. */
    public static final String PATH = "/0/tenon_keys_omitted";
    /** A member of Tenon always gets a text up to this size, and always saves it. */
    public static final long MAX_COMPLETE_BYTES = 1 << 20;
    /** No name or value contains this, because their quotes are escaped. Its first byte occurs only once. */
    private static final byte[] NODE_START = ("{\"Path\":\"" + PATH + "\"").getBytes(StandardCharsets.US_ASCII);
    /** The first character of a path, after its slash. The text has the nodes in the order of their names, so the search ends at {@code /1}. */
    private static final int SPACE_OFFSET = "{\"Path\":\"/".length();

    private OmittedV2Keys() {
    }

    /** True if a message of Tenon or etcd has the marker. Any thread may call it; the message is not copied. */
    public static boolean isMarkedIn(ByteString message) {
        int matched = 0;
        for (ByteString.ByteIterator bytes = message.iterator(); matched < NODE_START.length && bytes.hasNext(); ) {
            byte next = bytes.nextByte();
            if (matched == SPACE_OFFSET && next == '1') {
                return false;
            }
            matched = next == NODE_START[matched] ? matched + 1 : next == NODE_START[0] ? 1 : 0;
        }
        return matched == NODE_START.length;
    }
}
