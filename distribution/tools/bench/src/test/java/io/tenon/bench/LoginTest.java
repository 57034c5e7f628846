package io.tenon.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.tenon.servers.RawMethods;
import io.tenon.wire.etcdserverpb.AuthenticateResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LoginTest {
    private static final MethodDescriptor<byte[], byte[]> PUT = RawMethods.of(MethodDescriptor.MethodType.UNARY, "etcdserverpb.KV/Put");

    /** Answers at once, and accepts its newest token alone. */
    private static final class TokenServer extends Channel {
        private int token;

        @Override
        public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
            return new ClientCall<>() {
                @Override
                @SuppressWarnings("unchecked")
                public void start(Listener<A> listener, Metadata headers) {
                    boolean logsIn = method.getBareMethodName().equals("Authenticate");
                    token += logsIn ? 1 : 0;
                    String valid = "token " + token;
                    boolean accepted = logsIn || valid.equals(headers.get(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER)));
                    listener.onMessage((A) AuthenticateResponse.newBuilder().setToken(valid).build().toByteArray());
                    listener.onClose(accepted ? Status.OK : Status.UNAUTHENTICATED, new Metadata());
                }

                @Override
                public void request(int messages) {
                }

                @Override
                public void cancel(String message, Throwable cause) {
                }

                @Override
                public void halfClose() {
                }

                @Override
                public void sendMessage(Q message) {
                }
            };
        }

        @Override
        public String authority() {
            return "localhost";
        }
    }

    @Test
    void expiredTokenCostsOneCallAndIsReplaced() {
        var server = new TokenServer();
        var login = new Login("root:secret", Optional.empty());
        Channel channel = ClientInterceptors.intercept(server, login);
        login.begin(channel).join();
        List<Status.Code> codes = new ArrayList<>();
        Runnable put = () -> Connections.call(channel, PUT, new byte[0], (status, _) -> codes.add(status.getCode()));
        put.run();
        server.token++;
        put.run();
        put.run();
        assertEquals(List.of(Status.Code.OK, Status.Code.UNAUTHENTICATED, Status.Code.OK), codes);
    }
}
