package io.tenon.api.call;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.OptionalLong;

/**
 * One request of a client. A stream makes one call for each watcher that it creates, and for each renewal. A call has no values, passwords or tokens, so no
 * filter can disclose them. Immutable.
 *
 * @param operation     one of a fixed set of words of its edge, such as {@code Range}, {@code MemberAdd}, {@code v2 set} or {@code undo}
 * @param keys          in the order of the request; those of the v2 API are the paths of its own tree
 * @param subject       what else the request names, as {@code lease=1f} or {@code user=alice role=reader}; may be empty
 * @param arrivedNanos  by {@link System#nanoTime}, like the deadline
 * @param deadlineNanos when the client stops waiting; empty if it has not told
 */
public record ClientCall(Client client, Kind kind, String operation, List<KeyAccess> keys, String subject, int requestBytes, long arrivedNanos,
                         OptionalLong deadlineNanos) {

    /** The classes of calls that filters treat differently. */
    public enum Kind {
        /** Reads single keys, or one lease. */
        GET,
        /** Reads a range of keys, or all leases. The answer may have any length. */
        LIST,
        /** May put or delete keys. */
        WRITE,
        /** Creates a watcher, and ends when the watcher has been accepted. */
        WATCH,
        /** Grants or revokes a lease. */
        LEASE,
        /** Renews a lease. */
        RENEWAL,
        /** Checks a password. */
        LOGIN,
        /** Asks for health, status, alarms or members, and changes nothing. */
        PROBE,
        /** Reads or changes users and roles; changes members, alarms, the leader or the version; compacts, defragments or hashes the store. */
        ADMINISTRATION,
        /** Downloads the whole store. */
        SNAPSHOT,
        /** A command of the shell, or the same action in the console. */
        COMMAND
    }

    /** The same call, after its client was authenticated as this user. */
    public ClientCall withUser(String name) {
        return new ClientCall(client.withUser(name), kind, operation, keys, subject, requestBytes, arrivedNanos, deadlineNanos);
    }

    /** The same call with copies of its keys, so that keeping it does not keep the whole request in memory. */
    public ClientCall withCopiedKeys() {
        List<KeyAccess> copies = keys.stream()
                .map(access -> new KeyAccess(access.use(), copy(access.key()), copy(access.rangeEnd()), access.valueBytes(), access.branch())).toList();
        return new ClientCall(client, kind, operation, copies, subject, requestBytes, arrivedNanos, deadlineNanos);
    }

    private static ByteString copy(ByteString bytes) {
        return bytes.isEmpty() ? ByteString.EMPTY : ByteString.copyFrom(bytes.asReadOnlyByteBuffer());
    }
}
