package io.tenon.chaos.odd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.tenon.harness.EtcdVersion;
import io.tenon.wire.authpb.Permission;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmType;
import io.tenon.wire.etcdserverpb.AuthRoleAddRequest;
import io.tenon.wire.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.MemberUpdateRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.util.List;
import java.util.stream.Stream;

/** Recognizes the requests that end members of etcd, or give them different data, in a cluster without Tenon. Only members of Tenon get them. */
final class EtcdFaults {
    private static final int MAX_NAME_BYTES = 32_768;
    private static final ByteString FROM_KEY = ByteString.copyFrom(new byte[1]);

    private EtcdFaults() {
    }

    /** True if the request harms this version, whichever user sends it. */
    static boolean harms(Message request, EtcdVersion version) {
        return switch (request) {
            case RangeRequest range -> hasUnknownTarget(range);
            case TxnRequest transaction -> harms(transaction, version);
            case AlarmRequest alarm -> alarm.getAction() == AlarmRequest.AlarmAction.UNRECOGNIZED || alarm.getAlarm() == AlarmType.UNRECOGNIZED;
            case AuthRoleAddRequest role -> role.getNameBytes().size() > MAX_NAME_BYTES;
            case AuthUserAddRequest user -> user.getNameBytes().size() > MAX_NAME_BYTES;
            // The next downgrade ends the members.
            case AuthRoleGrantPermissionRequest grant -> version.atLeast(EtcdVersion.V3_6) && grant.getPerm().getPermType() == Permission.Type.UNRECOGNIZED;
            // Its URLs are not validated, and the members that dial an invalid one end.
            case MemberUpdateRequest _ -> true;
            default -> false;
        };
    }

    private static boolean harms(TxnRequest transaction, EtcdVersion version) {
        List<RequestOp> all = atAnyDepth(transaction).toList();
        // The check for duplicate keys takes the end \0 literally. A put after such a deletion ends the members, at once or after a compaction.
        boolean putBesideOpenDeletion = all.stream().anyMatch(RequestOp::hasRequestPut)
                && all.stream().anyMatch(operation -> operation.getRequestDeleteRange().getRangeEnd().equals(FROM_KEY));
        return putBesideOpenDeletion || all.stream().anyMatch(operation -> hasUnknownTarget(operation.getRequestRange()))
                || skippedRanges(transaction, version).anyMatch(range -> range.getRevision() != 0);
    }

    /** True if the request gives members different data when its user may not read one of its ranges. */
    static boolean harmsIfDenied(Message request, EtcdVersion version) {
        return request instanceof TxnRequest transaction && skippedRanges(transaction, version).findAny().isPresent();
    }

    /** Up to 3.6, only the member whose client waits checks the outermost ranges of a logged transaction. */
    private static Stream<RangeRequest> skippedRanges(TxnRequest transaction, EtcdVersion version) {
        return version.atLeast(EtcdVersion.V3_7) || outermost(transaction).allMatch(RequestOp::hasRequestRange) ? Stream.empty()
                : outermost(transaction).filter(RequestOp::hasRequestRange).map(RequestOp::getRequestRange);
    }

    /** True if it has a part for which old patch releases check no permissions; see {@link io.tenon.chaos.member.EtcdFix#WHOLE_TRANSACTIONS_CHECKED}. */
    static boolean hasUncheckedPart(Message request) {
        return request instanceof TxnRequest transaction && outermost(transaction)
                .anyMatch(operation -> operation.hasRequestTxn() || operation.getRequestPut().getPrevKv() || operation.getRequestPut().getLease() != 0);
    }

    private static boolean hasUnknownTarget(RangeRequest range) {
        return range.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED;
    }

    private static Stream<RequestOp> outermost(TxnRequest transaction) {
        return Stream.concat(transaction.getSuccessList().stream(), transaction.getFailureList().stream());
    }

    private static Stream<RequestOp> atAnyDepth(TxnRequest transaction) {
        return outermost(transaction).flatMap(operation -> Stream.concat(Stream.of(operation), atAnyDepth(operation.getRequestTxn())));
    }
}
