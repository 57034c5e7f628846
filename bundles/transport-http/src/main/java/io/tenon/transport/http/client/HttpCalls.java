package io.tenon.transport.http.client;

import io.tenon.api.NodeControl;
import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.UrlAddress;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.tls.Tls;
import io.tenon.tls.TlsFlags;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Small requests to peer ports, over connections that stay open. Thread-safe. */
@Component(service = {PeerCalls.class, HttpCalls.class}, immediate = true)
public final class HttpCalls implements PeerCalls, AutoCloseable {
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);
    private static final Logger LOG = LoggerFactory.getLogger(HttpCalls.class);

    private final Tls tls;
    /** Each queue limits its threads. */
    private final ExecutorService threads = new ThreadPoolExecutor(0, Integer.MAX_VALUE, IDLE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS,
            new SynchronousQueue<>(), Thread.ofPlatform().daemon().name("tenon-peer-calls-", 1).factory());
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().name("tenon-peer-calls").factory());
    private final CallQueue.Services services;
    /** Guarded by this object. */
    private final Map<URI, CallQueue> queues = new HashMap<>();

    @Activate
    public HttpCalls(@Reference NodeConfig config, @Reference(target = Slot.TARGET) NodeControl node) {
        this(tls(config, node), connectLimit(config));
    }

    /** Not a public constructor: Declarative Services tries each one with two parameters, in any order, and logs an error for the wrong one. */
    public static HttpCalls of(Tls tls, Duration connectLimit) {
        return new HttpCalls(tls, connectLimit);
    }

    private HttpCalls(Tls tls, Duration connectLimit) {
        this.tls = tls;
        services = new CallQueue.Services(new PeerDialer(tls, connectLimit), threads, timer);
    }

    /** Stops the node if its TLS settings cannot be used. */
    private static Tls tls(NodeConfig config, NodeControl node) {
        try {
            TlsFlags flags = new TlsFlags(config.flags(), config.dataDirectory());
            Tls tls = tlsOfPeers(config);
            if (config.urls().listenPeer().stream().anyMatch(url -> "https".equals(url.getScheme()))) {
                flags.sharedAuthority().ifPresent(authority -> LOG.warn("clients and members share the certificate authority \"{}\": any client's certificate "
                        + "may act as a member, so rollouts are refused; set --peer-cert-allowed-cn or --peer-cert-allowed-hostname", authority));
            }
            return tls;
        } catch (IOException e) {
            node.fail(e.getMessage());
            return Tls.none();
        }
    }

    static Tls tlsOfPeers(NodeConfig config) throws IOException {
        return Tls.of(new TlsFlags(config.flags(), config.dataDirectory())
                .ofPeers(config.urls().listenPeer().stream().map(UrlAddress::host).map(host -> host.isEmpty() ? "localhost" : host).distinct().toList()));
    }

    /** The TLS settings of connections to and from peers. */
    public Tls tls() {
        return tls;
    }

    /** etcd's limit for connecting: a second and an election timeout. */
    public static Duration connectLimit(NodeConfig config) {
        return Duration.ofSeconds(1).plus(config.timing().election());
    }

    @Override
    public void call(URI base, PeerRequest request, Duration limit, Reply<PeerAnswer> reply) {
        Runnable outcome;
        synchronized (this) {
            if (!queues.containsKey(base)) {
                queues.values().removeIf(CallQueue::isUnused);
            }
            outcome = queues.computeIfAbsent(base, _ -> new CallQueue(base, services)).call(request, limit, reply);
        }
        outcome.run();
    }

    /** Runs short work that leads to a call. After the end it runs on the calling thread, and the call is refused. */
    public void execute(Runnable work) {
        try {
            threads.execute(work);
        } catch (RejectedExecutionException stopped) {
            work.run();
        }
    }

    /** Refuses the calls in flight and joins the threads, except one that waits for the name service. Idempotent. */
    @Deactivate
    @Override
    public void close() {
        List<CallQueue> open;
        synchronized (this) {
            threads.shutdown();
            open = List.copyOf(queues.values());
        }
        open.forEach(CallQueue::close);
        // Only now, because an open queue relies on its timer.
        timer.shutdownNow();
        threads.shutdownNow();
        try {
            if (!threads.awaitTermination(STOP_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
                LOG.warn("calls to peers did not end in time");
            }
        } catch (InterruptedException hurry) {
            Thread.currentThread().interrupt();
        }
    }
}
