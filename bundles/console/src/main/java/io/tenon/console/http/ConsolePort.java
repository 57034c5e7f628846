package io.tenon.console.http;

import io.tenon.api.call.ClientCalls;
import io.tenon.api.request.RequestMemory;
import io.tenon.http.JettySetup;
import io.tenon.tls.Tls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An open port of the console, with threads of its own: its requests block, and must not take the threads of clients. Thread-safe. */
public final class ConsolePort implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ConsolePort.class);
    private static final int FEWEST_THREADS = 2;
    private static final int STOP_MILLIS = 200;

    private final Server server = JettySetup.newServer("tenon-console", PortLimits.MAX_THREADS, FEWEST_THREADS);
    private final ServerConnector connector;
    private final CountDownLatch closed = new CountDownLatch(1);

    /** Whether requests may change anything. */
    public enum Mode { READ_ONLY, READ_WRITE }

    /** What every port serves. */
    public record Site(WebFiles files, List<Route> routes) {
    }

    /** @param callers from the token of a request to its sender */
    public record Rules(Function<String, Caller> callers, Mode mode, RequestMemory memory, ClientCalls calls) {
    }

    /** @throws IOException the address cannot be used */
    public ConsolePort(InetSocketAddress address, Optional<Tls> tls, Site site, Rules rules) throws IOException {
        ((QueuedThreadPool) server.getThreadPool()).setStopTimeout(STOP_MILLIS);
        connector = new ServerConnector(server, 0, 1, protocols(tls));
        connector.setHost(address.getHostString());
        connector.setPort(address.getPort());
        server.addConnector(connector);
        server.addBean(new NetworkConnectionLimit(PortLimits.MAX_CONNECTIONS, connector));
        var limits = new PortLimits();
        connector.addBean(limits);
        server.setHandler(new ConsoleHandler(site, rules, limits));
        try {
            server.start();
        } catch (Exception failure) {
            close();
            Throwable cause = Optional.ofNullable(failure.getCause()).orElse(failure);
            throw new IOException("cannot listen on " + address.getHostString() + ":" + address.getPort() + ": " + cause.getMessage(), failure);
        }
    }

    private static ConnectionFactory[] protocols(Optional<Tls> tls) {
        HttpConfiguration configuration = JettySetup.configuration();
        var http = new HttpConnectionFactory(configuration);
        if (tls.isEmpty()) {
            return new ConnectionFactory[] {http};
        }
        var customizer = new SecureRequestCustomizer();
        customizer.setSniHostCheck(true);
        configuration.addCustomizer(customizer);
        var secure = new SslContextFactory.Server() {
            @Override
            public void customize(SSLEngine engine) {
                engine.setSSLParameters(tls.get().serverParameters());
            }
        };
        secure.setSslContext(tls.get().serverContext().orElseThrow());
        return new ConnectionFactory[] {new SslConnectionFactory(secure, http.getProtocol()), http};
    }

    public int number() {
        return connector.getLocalPort();
    }

    /** Blocks until another thread closes the port. */
    public void awaitClosed() throws InterruptedException {
        closed.await();
    }

    /** Interrupts the requests that are running. Idempotent. */
    @Override
    public void close() {
        try {
            server.stop();
        } catch (Exception failure) {
            LOG.warn("a port of the console does not close in order reason=\"{}\"", failure.toString());
        }
        closed.countDown();
    }
}
