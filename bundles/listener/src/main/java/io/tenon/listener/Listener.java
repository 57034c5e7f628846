package io.tenon.listener;

import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.tenon.api.ClientAddresses;
import io.tenon.api.NodeControl;
import io.tenon.api.Slot;
import io.tenon.api.auth.Demand;
import io.tenon.api.auth.Gate;
import io.tenon.api.cluster.NodeIdentity;
import io.tenon.api.config.ClientPortChoice;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.UrlAddress;
import io.tenon.api.deploy.BundleName;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import io.tenon.api.request.RequestMemory;
import io.tenon.api.status.BundleFaults;
import io.tenon.grpc.call.NodeCalls;
import io.tenon.grpc.port.KeptPorts;
import io.tenon.grpc.port.WarmUp;
import io.tenon.listener.added.AddedService;
import io.tenon.listener.added.ApiLimits;
import io.tenon.listener.grpc.CallCounts;
import io.tenon.listener.grpc.ServiceRegistry;
import io.tenon.listener.grpc.WaitingCalls;
import io.tenon.listener.http.AddedHandler;
import io.tenon.listener.http.GuardedHandler;
import io.tenon.listener.http.HttpApiHandler;
import io.tenon.listener.http.HttpHandlers;
import io.tenon.listener.http.HttpSettings;
import io.tenon.listener.login.LoginInterceptor;
import io.tenon.listener.login.RequiredLogin;
import io.tenon.listener.port.ClientPortException;
import io.tenon.listener.port.ClientTls;
import io.tenon.listener.port.ListenAddress;
import io.tenon.listener.port.ListenAddress.Encryption;
import io.tenon.listener.probe.HealthChecks;
import io.tenon.spi.http.HttpApi;
import io.tenon.spi.node.ClientDrain;
import io.tenon.tls.Tls;
import io.tenon.tls.TlsFlags;
import java.io.IOException;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.eclipse.jetty.server.Handler;
import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.hooks.bundle.EventHook;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The client ports as a component. A thread prepares them while the node boots. It opens them when the kernel publishes this node's identity, after the node
 * has applied its committed entries, and after the {@link WarmUp}. The ports of {@code --listen-metrics-urls} do not wait for that.
 * The sockets belong to the library and stay when this component goes.
 */
@Component(service = {}, immediate = true)
// The constructor registers this service. The declaration tells the plan of bundles that the APIs need the listener.
@Capability(namespace = "osgi.service", effective = "active", attribute = "objectClass:List<String>=io.tenon.grpc.call.NodeCalls")
public final class Listener {
    /** Framework property: number of event-loop threads. */
    static final String THREADS = "tenon.listener.threads";
    /** Service property of an HTTP handler: an exact path, or a prefix that ends in a slash and a star. */
    static final String HTTP_PATH = "tenon.http.path";
    /** Time for the bundles with HTTP handlers to start, before the ports for probes open on a node that is not ready. */
    private static final long PROBES_DELAY_MILLIS = 1000;
    private static final Logger LOG = LoggerFactory.getLogger(Listener.class);

    private final BundleContext context;
    private final NodeConfig config;
    private final NodeControl node;
    private final KeptPorts sockets;
    private final Gate gate;
    private final RequestMemory requests;
    private final ServiceRegistry services;
    private final HttpHandlers http;
    private final HealthChecks health;
    private final ApiLimits apiLimits;
    private final Map<ServiceReference<?>, Supplier<Handler>> handlers = new ConcurrentHashMap<>();
    private final CountDownLatch served = new CountDownLatch(1);
    private final Thread opener;
    private final ServiceRegistration<NodeCalls> calls;
    private final ServiceRegistration<MetricSource> metrics;
    private final ServiceRegistration<ClientDrain> drain;
    private final ServiceRegistration<EventHook> bundleEvents;
    private volatile boolean stopping;
    private volatile Optional<WarmUp> warmUp = Optional.empty();
    /** Written only by the opener thread; null before the ports exist, when no client can call. */
    private volatile ClientPorts ports;
    /** Written only by the opener thread. */
    private volatile Optional<ServiceRegistration<ClientAddresses>> serving = Optional.empty();

    @Activate
    public Listener(BundleContext context, @Reference NodeConfig config, @Reference(target = Slot.TARGET) NodeControl node,
                    @Reference KeptPorts sockets, @Reference(target = Slot.TARGET) RequestMemory requests, @Reference(target = Slot.TARGET) Gate gate,
                    @Reference HealthChecks health) {
        this.context = context;
        this.gate = gate;
        this.sockets = sockets;
        this.requests = requests;
        this.config = config;
        this.node = node;
        this.http = new HttpHandlers(HttpSettings.of(config), requests);
        this.health = health;
        health.addTo(http);
        this.apiLimits = new ApiLimits(() -> config.limits().maxRequestBytes(), requests);
        this.services = new ServiceRegistry(WaitingCalls.LONGEST_WAIT,
                "extensive".equals(config.flags().get("metrics")) ? CallCounts.Detail.EXTENSIVE : CallCounts.Detail.BASIC);
        this.metrics = context.registerService(MetricSource.class, this::report, new Hashtable<>());
        this.calls = context.registerService(NodeCalls.class, services, new Hashtable<>());
        this.bundleEvents = context.registerService(EventHook.class, (event, _) -> beforeBundleListeners(event), new Hashtable<>());
        this.opener = Thread.ofPlatform().name("tenon-client-open").daemon().unstarted(this::open);
        this.drain = context.registerService(ClientDrain.class, keepWaiting -> endServing(open -> open.drain(keepWaiting)), new Hashtable<>());
    }

    @Activate
    void start() {
        opener.start();
    }

    private void open() {
        try {
            PortSettings settings = PortSettings.of(config, threads());
            ports = new ClientPorts(settings, new ClientPorts.Parts(services, http, sockets, tls(settings)), requests);
            if (!served.await(PROBES_DELAY_MILLIS, TimeUnit.MILLISECONDS)) {
                // The node may be waiting for a quorum. Liveness probes and scrapes are answered meanwhile, as in etcd.
                openProbes();
                served.await();
            }
            warmUp.ifPresent(present -> warmUp(present, settings));
            if (!stopping) {
                ports.open();
                health.onServing();
                serving = Optional.of(context.registerService(ClientAddresses.class, new ClientAddresses(ports.addresses()), new Hashtable<>()));
                LOG.info("ready to serve client requests");
                settings.listen().forEach(Listener::logServing);
            }
        } catch (ClientPortException | IOException e) {
            node.fail(e.getMessage());
        } catch (RuntimeException | Error e) {
            LOG.error("the client ports cannot be opened", e);
            node.fail("the client ports cannot be opened: " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void openProbes() throws ClientPortException {
        health.onWaiting();
        ports.openProbes();
    }

    /** A failure only makes the first requests slow, so the ports open after it, too. */
    private void warmUp(WarmUp present, PortSettings settings) {
        try (var port = new PrivatePort(new PrivatePort.Shared(settings, services, requests), context.getDataFile("").toPath(), () -> stopping,
                this::beginWarmUp)) {
            present.run(port);
        } catch (IOException | RuntimeException | LinkageError failure) {
            LOG.warn("the warm-up has failed, so the first requests may be slow error=\"{}\"", failure.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void beginWarmUp() {
        try {
            openProbes();
            ports.reserve();
        } catch (ClientPortException e) {
            node.fail(e.getMessage());
        }
    }

    private void report(MetricSink sink) {
        services.report(sink);
        sink.counter("tenon_http_api_refused_total", "Requests that were refused because an added HTTP path or gRPC service had too many open ones.",
                apiLimits.refused().sum());
        Optional.ofNullable(ports).ifPresent(open -> open.report(sink));
    }

    private Optional<ClientTls> tls(PortSettings settings) throws IOException {
        if (settings.listen().stream().allMatch(served -> served.encryption() == Encryption.CLEAR)) {
            return Optional.empty();
        }
        // The hosts in the certificate, if this node generates it.
        ClientPortChoice urls = ClientPortChoice.of(config.flags());
        List<String> hosts = Stream.of(urls.all(), urls.http(), urls.metrics()).flatMap(List::stream).map(UrlAddress::host)
                .map(host -> host.isEmpty() ? "localhost" : host).distinct().toList();
        var flags = new TlsFlags(config.flags(), config.dataDirectory());
        return Optional.of(ClientTls.of(Tls.of(flags.ofClients(hosts)), flags.logsClientsIn()));
    }

    private static void logServing(ListenAddress served) {
        String address = ListenAddress.text(served.address());
        String traffic = switch (served.services()) {
            case ALL -> "grpc+http";
            case GRPC -> "grpc";
            case HTTP -> "http";
            case PROBES -> "metrics";
        };
        if (served.encryption() != Encryption.TLS) {
            LOG.atInfo().addKeyValue("traffic", traffic).addKeyValue("address", address)
                    .log("serving client traffic insecurely; this is strongly discouraged!");
        }
        if (served.encryption() != Encryption.CLEAR) {
            LOG.atInfo().addKeyValue("traffic", traffic).addKeyValue("address", address).log("serving client traffic securely");
        }
    }

    private int threads() {
        String given = context.getProperty(THREADS);
        return given == null ? PortSettings.defaultThreads(Runtime.getRuntime().availableProcessors()) : Integer.parseInt(given);
    }

    /** Called when the node has booted, and all other components that need its identity have started. */
    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC, target = "(!(tenon.clients.wait=true))")
    void bindIdentity(NodeIdentity identity) {
        served.countDown();
    }

    /** Ports that are open stay open: the identity of a serving node does not change. */
    void unbindIdentity(NodeIdentity identity) {
        LOG.debug("identity withdrawn");
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindWarmUp(WarmUp service) {
        warmUp = Optional.of(service);
    }

    void unbindWarmUp(WarmUp service) {
        warmUp = warmUp.filter(present -> !present.equals(service));
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindService(BindableService service, ServiceReference<BindableService> reference) {
        services.addService(service, guarded(service, service.bindService(), reference));
    }

    void unbindService(BindableService service) {
        removeSource(service);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindDefinition(ServerServiceDefinition definition, ServiceReference<ServerServiceDefinition> reference) {
        services.addService(definition, guarded(definition, definition, reference));
    }

    private ServerServiceDefinition guarded(Object source, ServerServiceDefinition definition, ServiceReference<?> reference) {
        ServerServiceDefinition service = isAdded(reference) ? new AddedService(source, services, apiLimits).wrap(definition) : definition;
        return login(reference).map(login -> ServerInterceptors.intercept(service, new LoginInterceptor(login))).orElse(service);
    }

    private static boolean isAdded(ServiceReference<?> reference) {
        return Optional.ofNullable(reference.getBundle()).map(Bundle::getLocation).filter(BundleFaults::isAdded).isPresent();
    }

    /** Empty for a service that is declared public. */
    private Optional<RequiredLogin> login(ServiceReference<?> reference) {
        if (Boolean.parseBoolean(String.valueOf(reference.getProperty(RequiredLogin.PUBLIC)))) {
            return Optional.empty();
        }
        Bundle bundle = Objects.requireNonNull(reference.getBundle(), "the service is no longer registered");
        RequiredLogin login = RequiredLogin.of(gate, bundle);
        if (login.demand() instanceof Demand.Admin) {
            LOG.info("a bundle reads keys without Gate, so it serves only the role root while authentication is on bundle={}", name(bundle));
        }
        return Optional.of(login);
    }

    void unbindDefinition(ServerServiceDefinition definition) {
        removeSource(definition);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindInterceptor(ServerInterceptor interceptor) {
        services.addInterceptor(interceptor);
    }

    void unbindInterceptor(ServerInterceptor interceptor) {
        services.removeInterceptor(interceptor);
    }

    private void removeSource(Object source) {
        ClientPorts now = ports;
        if (now != null) {
            now.removeService(source);
        } else {
            services.removeService(source, ClientPorts.STOPPED, () -> { });
        }
    }

    /** Keep only the reference, so that neither the handler nor Jetty is created before the first request. */
    @Reference(service = Handler.class, target = "(" + HTTP_PATH + "=*)", cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC)
    void bindHandler(ServiceReference<Handler> reference) {
        Supplier<Handler> source = () -> context.getService(reference);
        addPaths(reference, isAdded(reference) ? new AddedHandler(source, apiLimits) : source);
    }

    void unbindHandler(ServiceReference<Handler> reference) {
        removePaths(reference);
    }

    @Reference(service = HttpApi.class, target = "(" + HTTP_PATH + "=*)", cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindApi(ServiceReference<HttpApi> reference) {
        String bundle = Optional.ofNullable(reference.getBundle()).map(Listener::name).orElse("unknown");
        addPaths(reference, () -> HttpApiHandler.of(Objects.requireNonNull(context.getService(reference), "the API of " + bundle + " cannot be activated"),
                services, apiLimits, bundle));
    }

    void unbindApi(ServiceReference<HttpApi> reference) {
        removePaths(reference);
    }

    private static String name(Bundle bundle) {
        return BundleName.of(bundle.getHeaders("")::get, bundle.getLocation()).text();
    }

    private void addPaths(ServiceReference<?> reference, Supplier<Handler> source) {
        Supplier<Handler> guarded = login(reference).<Supplier<Handler>>map(login -> new GuardedHandler(source, login)).orElse(source);
        handlers.put(reference, guarded);
        paths(reference).forEach(path -> http.addHandler(path, guarded));
    }

    /**
     * Answers the open requests of an added bundle before it loses any service. Otherwise a write of its API could wait for the next version of its own check,
     * while the update waits for that write.
     */
    private void beforeBundleListeners(BundleEvent event) {
        if (event.getType() == BundleEvent.STOPPING && BundleFaults.isAdded(event.getBundle().getLocation())) {
            handlers.keySet().stream().filter(reference -> event.getBundle().equals(reference.getBundle())).forEach(this::removeHandler);
        }
    }

    private void removeHandler(ServiceReference<?> reference) {
        Optional.ofNullable(handlers.remove(reference)).ifPresent(http::removeHandler);
    }

    private void removePaths(ServiceReference<?> reference) {
        removeHandler(reference);
        context.ungetService(reference);
    }

    private static List<String> paths(ServiceReference<?> reference) {
        Object property = reference.getProperty(HTTP_PATH);
        return property instanceof String[] several ? List.of(several) : List.of(String.valueOf(property));
    }

    /** If only this bundle stops, its next version will probably take over the sockets. */
    @Deactivate
    void stop() {
        drain.unregister();
        bundleEvents.unregister();
        endServing(context.getBundle(Constants.SYSTEM_BUNDLE_ID).getState() == Bundle.STOPPING ? ClientPorts::close : ClientPorts::leave);
        // Last: handlers and services use it for calls within the process.
        calls.unregister();
        metrics.unregister();
    }

    /** Only the first call has an effect; a later one waits for it. */
    private synchronized void endServing(Consumer<ClientPorts> end) {
        if (stopping) {
            return;
        }
        stopping = true;
        served.countDown();
        try {
            opener.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        if (ports != null) {
            serving.ifPresent(ServiceRegistration::unregister);
            end.accept(ports);
        }
    }
}
