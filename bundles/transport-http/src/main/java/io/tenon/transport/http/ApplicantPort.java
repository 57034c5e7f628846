package io.tenon.transport.http;

import io.tenon.api.NodeControl;
import io.tenon.api.Slot;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.request.RequestMemory;
import io.tenon.spi.discovery.Applicant;
import io.tenon.spi.transport.PeerEndpoint;
import io.tenon.transport.http.client.HttpCalls;
import io.tenon.transport.http.server.EndpointHandler;
import io.tenon.transport.http.server.PeerPort;
import io.tenon.transport.http.server.SocketChoice;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/**
 * Serves the peer port while this process waits for its place in a cluster (ADR 52). The kernel withdraws the {@link Applicant} before the member starts,
 * which closes this port, so {@link HttpTransport} finds the address free. The endpoint is optional, because a running member lacks nothing without it.
 */
@Component(service = {}, immediate = true)
public final class ApplicantPort {
    private final NodeConfig config;
    private final HttpCalls calls;
    private final NodeControl node;
    /** Guarded by this object. */
    private final Map<PeerEndpoint, PeerPort> open = new HashMap<>();

    @Activate
    public ApplicantPort(@Reference NodeConfig config, @Reference HttpCalls calls, @Reference(target = Slot.TARGET) NodeControl node) {
        this.config = config;
        this.calls = calls;
        this.node = node;
    }

    @Reference(target = "(" + Applicant.ENDPOINT + "=true)", cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    synchronized void bindEndpoint(PeerEndpoint endpoint) {
        RequestMemory memory = HttpTransport.memory(config.limits());
        EndpointHandler handler = new EndpointHandler(memory);
        handler.put(endpoint);
        handler.refuseRaft();
        try {
            open.put(endpoint, PeerPort.open(new PeerPort.ListenUrls(config.urls().listenPeer(), SocketChoice.of(config.flags())), handler, calls.tls(),
                    memory));
        } catch (PeerPort.PeerPortException refused) {
            node.fail(refused.getMessage());
        }
    }

    synchronized void unbindEndpoint(PeerEndpoint endpoint) {
        Optional.ofNullable(open.remove(endpoint)).ifPresent(PeerPort::close);
    }
}
