package io.tenon.chaos.comparison;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.MethodDescriptor.MethodType;
import java.util.Set;

/**
 * A request.
 *
 * @param method such as {@code KV/Put}, or with the package of its service where that is another than etcdserverpb
 */
public record MethodCall(String method, Message message) {
    private static final Set<String> TALKS = Set.of("Watch/Watch", "Lease/LeaseKeepAlive");
    private static final int SHOWN_BYTES = 2_000;
    private static final Set<String> TELLS = Set.of("Maintenance/Snapshot", "v3electionpb.Election/Observe");

    public MethodType type() {
        if (TALKS.contains(method)) {
            return MethodType.BIDI_STREAMING;
        }
        return TELLS.contains(method) ? MethodType.SERVER_STREAMING : MethodType.UNARY;
    }

    @Override
    public String toString() {
        if (message.getSerializedSize() > SHOWN_BYTES) {
            return method + " with " + message.getSerializedSize() + " bytes";
        }
        return method + " {" + TextFormat.printer().emittingSingleLine(true).printToString(message).strip() + "}";
    }
}
