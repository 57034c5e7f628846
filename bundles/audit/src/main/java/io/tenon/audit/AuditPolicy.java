package io.tenon.audit;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.StatusCode;
import io.tenon.api.call.Client;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.EndedCall;
import io.tenon.api.call.KeyAccess;
import io.tenon.api.config.NameList;
import io.tenon.api.kv.KeyPrefix;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/** Decides which calls are recorded, and which of them the strict mode refuses. Immutable. */
final class AuditPolicy {
    static final String READS_FLAG = "tenon-audit-reads";
    private static final Comparator<ByteString> KEY_ORDER = ByteString.unsignedLexicographicalComparator();
    /**
     * These errors deny access, although their status does not say so. A request without a token gets the first one. With the behaviour of etcd 3.5, the calls
     * of maintenance get those of the status Unknown.
     */
    private static final Set<Refusal> OTHER_DENIALS = Set.of(Refusals.USER_NAME_IS_EMPTY, Refusals.AUTHENTICATION_FAILED_INVALID_USER_ID_OR_PASSWORD,
            Refusals.REVISION_OF_AUTH_STORE_IS_OLD, Refusal.unknown("auth: user name is empty"), Refusal.unknown("auth: user not found"),
            Refusal.unknown("auth: invalid auth token"), Refusal.unknown("auth: permission denied"));
    /** An operator needs these calls to free a full disk. */
    private static final Set<String> REPAIRS = Set.of("Compact", "Defragment", "Alarm");
    /** The subject of the login that those calls need while authentication is on. */
    private static final String ROOT_LOGIN = "user=root";

    private final List<ByteString> readPrefixes;

    /** How a call has ended. */
    enum Result {
        OK,
        /** The client had no valid identity, or no permission. */
        DENIED,
        FAILED,
        /** The call has failed in a way that does not tell whether it took effect. */
        UNKNOWN
    }

    /** @param readPrefixes the value of {@code --tenon-audit-reads} */
    AuditPolicy(String readPrefixes) {
        this.readPrefixes = readPrefixes(readPrefixes);
    }

    /** Refuses a mistyped value, because nobody would notice that the reads are missing. */
    static List<ByteString> readPrefixes(String value) {
        return NameList.items(value).stream().map(item -> item.equals("*") ? "" : NameList.prefix(READS_FLAG, item)).map(ByteString::copyFromUtf8).toList();
    }

    static Result resultOf(EndedCall ended) {
        if (ended.outcome().refusal().isEmpty()) {
            return Result.OK;
        }
        Refusal refusal = ended.outcome().refusal().get();
        StatusCode code = refusal.code();
        if (code == StatusCode.PERMISSION_DENIED || code == StatusCode.UNAUTHENTICATED || OTHER_DENIALS.contains(refusal)) {
            return Result.DENIED;
        }
        boolean interrupted = code == StatusCode.UNAVAILABLE || code == StatusCode.CANCELLED || code == StatusCode.DEADLINE_EXCEEDED
                || code == StatusCode.INTERNAL;
        return interrupted ? Result.UNKNOWN : Result.FAILED;
    }

    /** True if the call is recorded whatever its result. Other calls are recorded only when they are denied. */
    boolean covers(ClientCall call) {
        return switch (call.kind()) {
            case WRITE, LEASE, LOGIN, ADMINISTRATION, SNAPSHOT, COMMAND -> true;
            case GET, LIST, WATCH -> readsAuditedKeys(call);
            case RENEWAL, PROBE -> false;
        };
    }

    /** True if the strict mode refuses the call while its record could not be written. */
    boolean requiresOutput(ClientCall call) {
        boolean repairs = call.kind() == ClientCall.Kind.ADMINISTRATION && REPAIRS.contains(call.operation());
        boolean logsInRoot = call.kind() == ClientCall.Kind.LOGIN && call.subject().equals(ROOT_LOGIN);
        return covers(call) && !repairs && !logsInRoot;
    }

    private boolean readsAuditedKeys(ClientCall call) {
        for (ByteString prefix : readPrefixes) {
            for (KeyAccess access : call.keys()) {
                // A path of the v2 API may be a directory above the prefix.
                if (overlaps(access, prefix) || (call.client().edge() == Client.Edge.V2 && prefix.startsWith(access.key()))) {
                    return true;
                }
            }
        }
        return false;
    }

    /** A range that begins outside of the prefix contains a key with it only if it contains the prefix itself, which is the first such key. */
    private static boolean overlaps(KeyAccess access, ByteString prefix) {
        if (access.key().startsWith(prefix)) {
            return true;
        }
        ByteString end = access.rangeEnd();
        return !end.isEmpty() && KEY_ORDER.compare(access.key(), prefix) < 0 && (end.equals(KeyPrefix.UNBOUNDED) || KEY_ORDER.compare(prefix, end) < 0);
    }
}
