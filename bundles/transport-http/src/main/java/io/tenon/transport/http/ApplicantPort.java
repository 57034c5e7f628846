package io.tenon.transport.http;

import io.tenon.api.NodeControl;
import io.tenon.api.Slot;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.SocketChoice;
import io.tenon.api.request.RequestMemory;
import io.tenon.spi.discovery.Applicant;
import io.tenon.spi.transport.PeerEndpoint;
import io.tenon.transport.http.client.HttpCalls;
import io.tenon.transport.http.server.EndpointHandler;
import io.tenon.transport.http.server.PeerPort;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/**
 * Serves the peer port while this process waits for its place in a cluster (ADR 52). The kernel withdraws the {@link Applicant} before the member starts,
 * which closes this port, so {@link HttpTransport} finds the address free.
 */
@Component(service = {}, immediate = true)
public final class ApplicantPort {
    private final Optional<PeerPort> port;

    @Activate
    public ApplicantPort(@Reference(target = "(" + Applicant.ENDPOINT + "=true)") PeerEndpoint endpoint, @Reference NodeConfig config,
                         @Reference HttpCalls calls, @Reference(target = Slot.TARGET) NodeControl node) {
        RequestMemory memory = HttpTransport.memory(config.limits());
        EndpointHandler handler = new EndpointHandler(memory);
        handler.put(endpoint);
        handler.refuseRaft();
        Optional<PeerPort> opened = Optional.empty();
        try {
            opened = Optional.of(PeerPort.open(new PeerPort.ListenUrls(config.urls().listenPeer(), SocketChoice.of(config.flags())), handler, calls.tls(),
                    memory));
        } catch (PeerPort.PeerPortException refused) {
            node.fail(refused.getMessage());
        }
        port = opened;
    }

    @Deactivate
    void close() {
        port.ifPresent(PeerPort::close);
    }
}
