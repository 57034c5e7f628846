package io.tenon.api.call;

import com.google.protobuf.ByteString;

/**
 * A key or a range that a call names. The bytes may be parts of the whole request, so a filter copies those that it keeps.
 *
 * @param rangeEnd   as in a request: empty for one key, and one zero byte for all keys from {@code key} on
 * @param valueBytes the size of the value of a put; otherwise 0
 */
public record KeyAccess(Use use, ByteString key, ByteString rangeEnd, int valueBytes, Branch branch) {

    /** What the call does with the keys. */
    public enum Use { READ, WATCH, COMPARE, PUT, DELETE }

    /** When the access is made. An operation of a nested transaction has the branch of the outermost one, and may not be made even then. */
    public enum Branch { ALWAYS, SUCCESS, FAILURE }

    /** An access outside of a transaction, without a value. */
    public static KeyAccess of(Use use, ByteString key, ByteString rangeEnd) {
        return new KeyAccess(use, key, rangeEnd, 0, Branch.ALWAYS);
    }
}
