package io.tenon.edge.grpc;

import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.edge.grpc.call.CallServices;
import io.tenon.edge.grpc.call.Demands;
import io.tenon.edge.grpc.call.EventLoopQueue;
import io.tenon.edge.grpc.call.RequestParser;
import io.tenon.edge.grpc.call.ResponseWriter;
import io.tenon.edge.grpc.call.ServiceBuilder;
import io.tenon.edge.grpc.call.UnaryMethod;
import io.tenon.wire.health.HealthCheckRequest;
import io.tenon.wire.health.HealthCheckResponse;
import io.tenon.wire.health.HealthCheckResponse.ServingStatus;
import io.tenon.wire.health.HealthListRequest;
import io.tenon.wire.health.HealthListResponse;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Consumer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * {@code grpc.health.v1.Health}: the server as a whole is serving whenever its ports are open, except during a defragmentation that pauses it. Other names
 * are unknown.
 */
@Component(service = BindableService.class, property = "tenon.public=true")
public final class HealthService implements BindableService {
    private static final Refusal UNKNOWN_SERVICE = Refusal.of(StatusCode.NOT_FOUND, "unknown service");

    private final CallServices calls;

    @Activate
    public HealthService(@Reference CallServices calls) {
        this.calls = calls;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceBuilder(calls, "grpc.health.v1.Health")
                .unary(UnaryMethod.of("Check", HealthCheckRequest.parser(), Demands.NOTHING, this::check))
                .unary(UnaryMethod.of("List", HealthListRequest.parser(), Demands.NOTHING, this::list))
                .serverStream("Watch", this::watch)
                .build();
    }

    private void check(HealthCheckRequest request, CallContext context, Reply<HealthCheckResponse> reply) {
        if (request.getService().isEmpty()) {
            reply.accept(response(calls.serving().status()));
        } else {
            reply.refuse(UNKNOWN_SERVICE);
        }
    }

    private void list(HealthListRequest request, CallContext context, Reply<HealthListResponse> reply) {
        reply.accept(HealthListResponse.newBuilder().putStatuses("", response(calls.serving().status())).build());
    }

    private static HealthCheckResponse response(ServingStatus status) {
        return HealthCheckResponse.newBuilder().setStatus(status).build();
    }

    private ServerCall.Listener<InputStream> watch(ServerCall<InputStream, ResponseWriter> call, Metadata headers) {
        call.request(1);
        EventLoopQueue loopQueue = calls.loopQueue();
        return new ServerCall.Listener<>() {
            private final Consumer<ServingStatus> tell = status -> loopQueue.execute(() -> send(status));
            private boolean ended;

            @Override
            public void onMessage(InputStream bytes) {
                try {
                    boolean whole = RequestParser.parse(HealthCheckRequest.parser(), bytes, calls, calls.config().compat()).getService().isEmpty();
                    call.sendHeaders(new Metadata());
                    if (whole) {
                        calls.serving().watch(tell);
                    } else {
                        send(ServingStatus.SERVICE_UNKNOWN);
                    }
                } catch (IOException e) {
                    call.close(Status.INTERNAL.withDescription("grpc: failed to unmarshal the received message: " + e.getMessage()),
                            new Metadata());
                } catch (RefusedException e) {
                    call.close(calls.status(e.refusal()), new Metadata());
                }
            }

            private void send(ServingStatus status) {
                if (!ended) {
                    // Changes are rare, so unread ones cost little memory.
                    call.sendMessage(ResponseWriter.of(response(status)));
                }
            }

            @Override
            public void onCancel() {
                ended = true;
                calls.serving().forget(tell);
            }
        };
    }
}
