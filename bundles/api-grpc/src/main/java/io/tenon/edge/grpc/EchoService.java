package io.tenon.edge.grpc;

import com.google.protobuf.Empty;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.tenon.edge.grpc.call.CallServices;
import io.tenon.edge.grpc.call.Demands;
import io.tenon.edge.grpc.call.ServiceBuilder;
import io.tenon.edge.grpc.call.UnaryMethod;
import java.util.Hashtable;
import java.util.Map;
import java.util.Optional;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/** {@code tenon.Echo}: an empty answer, to measure the fixed cost of a call. Off unless a property enables it. */
@Component(service = {}, immediate = true)
public final class EchoService implements BindableService {
    /** Framework property that switches the service on. */
    static final String ENABLED = "tenon.echo";

    private final CallServices calls;
    private final Optional<ServiceRegistration<BindableService>> registration;

    @Activate
    public EchoService(BundleContext context, @Reference CallServices calls) {
        this.calls = calls;
        this.registration = Boolean.parseBoolean(context.getProperty(ENABLED))
                ? Optional.of(context.registerService(BindableService.class, this, new Hashtable<>(Map.of("tenon.public", true))))
                : Optional.empty();
    }

    @Override
    public ServerServiceDefinition bindService() {
        return definition(calls);
    }

    static ServerServiceDefinition definition(CallServices calls) {
        return new ServiceBuilder(calls, "tenon.Echo")
                .unary(UnaryMethod.of("Echo", Empty.parser(), Demands.NOTHING, (request, context, reply) -> reply.accept(Empty.getDefaultInstance())))
                .build();
    }

    @Deactivate
    void stop() {
        registration.ifPresent(ServiceRegistration::unregister);
    }
}
