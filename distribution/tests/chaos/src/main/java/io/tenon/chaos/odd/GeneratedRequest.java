package io.tenon.chaos.odd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.tenon.harness.TokenSigner;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A request, ready to be sent.
 *
 * @param ordinary the message from which the body was made
 * @param member   the index of the member that gets it
 */
record GeneratedRequest(RpcMethod method, Form form, Message ordinary, ByteString body, Sender sender, int member) {
    private static final int MAX_SHOWN_BYTES = 1_000;

    /** How the body is encoded, and whether it has an oddity. */
    enum Form {
        GRPC, ODD_GRPC, JSON, ODD_JSON;

        boolean isJson() {
            return this == JSON || this == ODD_JSON;
        }

        boolean isOdd() {
            return this == ODD_GRPC || this == ODD_JSON;
        }
    }

    /**
     * @param user     empty for a request without a token
     * @param revision the auth revision in the token
     */
    record Sender(String user, long revision) {
        static final Sender ROOT = new Sender("root", TokenSigner.FUTURE_REVISION);
        static final Sender ANONYMOUS = new Sender("", 0);
        private static final Map<Sender, String> TOKENS = new ConcurrentHashMap<>();

        String token() {
            return TOKENS.computeIfAbsent(this, _ -> TokenSigner.token(user, revision));
        }
    }

    /** One line. Of a long body, it has the beginning and the size. */
    @Override
    public String toString() {
        ByteString shown = body.substring(0, Math.min(body.size(), MAX_SHOWN_BYTES));
        String text = switch (form) {
            case GRPC -> "{" + TextFormat.printer().emittingSingleLine(true).printToString(ordinary).strip() + "}";
            case ODD_GRPC -> "hex " + HexFormat.of().formatHex(shown.toByteArray());
            case JSON, ODD_JSON -> "JSON " + TextFormat.escapeBytes(shown).replace("\\\"", "\"");
        };
        String by = sender.user().isEmpty() ? "" : " by " + sender.user() + (sender.revision() == TokenSigner.FUTURE_REVISION ? "" : " with an old token");
        return method.descriptor().getName() + by + " " + text + (shown.size() < body.size() ? " ... of " + body.size() + " bytes" : "");
    }
}
