package io.tenon.listener;

import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.grpc.port.KeptPorts;
import io.tenon.listener.grpc.CallCounts;
import io.tenon.listener.grpc.ServiceRegistry;
import io.tenon.listener.http.HttpHandlers;
import io.tenon.listener.http.HttpSettings;
import io.tenon.listener.port.ListenAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/** Settings of client ports for tests: without encryption, open to all hosts and web pages. */
final class TestSettings {
    static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    static final HttpSettings HTTP = new HttpSettings(HttpSettings.IDLE_TIMEOUT, Set.of("*"), Set.of("*"));
    static final NodeConfig.Limits LIMITS = Flags.parse(Map.of()).limits();
    /** A timeout that no test reaches, however slow the machine is. */
    static final Duration NEVER = Duration.ofHours(1);

    private TestSettings() {
    }

    static PortSettings at(SocketAddress address, int eventLoopThreads) {
        return new PortSettings(List.of(ListenAddress.clear(address)), LIMITS, eventLoopThreads, NEVER, HTTP);
    }

    /** Calls of a removed service wait in this registry until the test adds a successor. */
    static ServiceRegistry registry() {
        return new ServiceRegistry(NEVER, CallCounts.Detail.BASIC);
    }

    static ClientPorts.Parts parts(HttpHandlers http, KeptPorts sockets, ClientPorts.Timing timing) {
        return new ClientPorts.Parts(registry(), http, sockets, Optional.empty(), timing);
    }

    /** With this timing, the ports give up a call only by the given clock. */
    static ClientPorts.Timing timing(LongSupplier clockNanos) {
        return new ClientPorts.Timing(clockNanos, NEVER, NEVER);
    }

    /** Sends the request's body back. */
    static final class EchoHandler extends Handler.Abstract {

        @Override
        public boolean handle(Request request, Response response, Callback callback) throws Exception {
            byte[] body = Content.Source.asInputStream(request).readAllBytes();
            response.write(true, ByteBuffer.wrap(body), callback);
            return true;
        }
    }
}
