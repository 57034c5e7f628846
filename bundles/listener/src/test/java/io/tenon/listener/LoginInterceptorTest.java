package io.tenon.listener;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.tenon.api.CallContext;
import io.tenon.api.Reply;
import io.tenon.api.auth.Admission;
import io.tenon.api.auth.Demand;
import io.tenon.api.auth.Gate;
import io.tenon.listener.login.LoginInterceptor;
import io.tenon.listener.login.RequiredLogin;
import org.junit.jupiter.api.Test;

class LoginInterceptorTest extends ClientPortsFixture {
    private static final Context.Key<String> TENANT = Context.key("tenant");

    private record Admitted(CallContext call) implements Admission {
        @Override
        public boolean holds() {
            return true;
        }
    }

    /** Authentication is on, and every client is a user. */
    private static final class AdmittingGate implements Gate {
        @Override
        public boolean isOpen() {
            return false;
        }

        @Override
        public void admit(Demand demand, CallContext call, Reply<Admission> reply) {
            reply.accept(new Admitted(call));
        }
    }

    private static final class TenantInterceptor implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            return Contexts.interceptCall(Context.current().withValue(TENANT, "shop"), call, headers, next);
        }
    }

    @Test
    void serviceRunsInTheContextOfItsCall() {
        ServerServiceDefinition guarded = ServerServiceDefinition.builder("test.Bytes").addMethod(BytesServiceClient.ECHO, (call, headers) -> {
            String seen = TENANT.get() + ", deadline " + (Context.current().getDeadline() != null);
            return ServerCalls.<byte[], byte[]>asyncUnaryCall((_, answer) -> {
                answer.onNext(seen.getBytes(UTF_8));
                answer.onCompleted();
            }).startCall(call, headers);
        }).build();
        ports.removeService(service);
        var login = new LoginInterceptor(new RequiredLogin(new AdmittingGate(), new Demand.User()));
        ports.addService(() -> ServerInterceptors.intercept(guarded, login, new TenantInterceptor()));
        assertEquals("shop, deadline true", new String(BytesServiceClient.echo(channel, new byte[1]), UTF_8));
    }
}
