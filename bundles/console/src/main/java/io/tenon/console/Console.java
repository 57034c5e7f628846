package io.tenon.console;

import io.tenon.api.config.UrlAddress;
import io.tenon.api.metrics.MetricSource;
import io.tenon.api.status.BundleFaults;
import io.tenon.console.http.Caller;
import io.tenon.console.http.Caller.User.Anonymous;
import io.tenon.console.http.ConsoleChoice;
import io.tenon.console.http.ConsolePort;
import io.tenon.console.http.ConsolePort.Mode;
import io.tenon.console.http.Logins;
import io.tenon.console.http.WebFiles;
import io.tenon.console.node.MetricHistory;
import io.tenon.spi.console.PageSource;
import io.tenon.tls.Tls;
import io.tenon.tls.TlsFlags;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.felix.service.command.CommandSession;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the ports of the console: that of {@code --tenon-console-url}, and one for each running {@code bin/tenon console}. Without a port it only samples the
 * metrics of the charts. Thread-safe.
 */
@Component(service = Console.class, immediate = true, property = {"osgi.command.scope=console", "osgi.command.function=open"})
public final class Console {
    private static final Logger LOG = LoggerFactory.getLogger(Console.class);

    private final NodeServices node;
    private final List<MetricSource> metricSources = new CopyOnWriteArrayList<>();
    private final List<PageSource> pages = new CopyOnWriteArrayList<>();
    private final MetricHistory metrics = new MetricHistory(() -> metricSources, InstantSource.system());
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().name("tenon-console-charts").factory());
    private final Logins logins = new Logins();
    private final List<ConsolePort> ports = new ArrayList<>();
    /** Made for the first port. */
    private Optional<ConsolePort.Site> site = Optional.empty();

    @Activate
    public Console(@Reference NodeServices node) {
        this.node = node;
        ConsoleChoice.of(node.config.flags()).ifPresent(choice -> timer.execute(() -> openForUsers(choice)));
        long period = MetricHistory.PERIOD.toMillis();
        timer.scheduleWithFixedDelay(metrics::sample, period, period, TimeUnit.MILLISECONDS);
    }

    /** Those of the bundle {@code metrics} would load the JVM's management classes into every node, and no chart needs them. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC, target = "(!(component.name=io.tenon.metrics.*))")
    void bindMetrics(MetricSource source, ServiceReference<MetricSource> reference) {
        // The charts show only Tenon's metrics, and the source of an added bundle might block.
        if (Optional.ofNullable(reference.getBundle()).filter(bundle -> !BundleFaults.isAdded(bundle.getLocation())).isPresent()) {
            metricSources.add(source);
        }
    }

    void unbindMetrics(MetricSource source) {
        metricSources.remove(source);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindPage(PageSource page) {
        if (page.name().matches("[a-z0-9-]+")) {
            pages.add(page);
        } else {
            LOG.warn("a page is left out of the console: its name may only have a-z, 0-9 and - name=\"{}\"", page.name());
        }
    }

    void unbindPage(PageSource page) {
        pages.remove(page);
    }

    private void openForUsers(ConsoleChoice choice) {
        try {
            Optional<Tls> tls = choice.certificate().isPresent() ? Optional.of(tls(choice.certificate().get())) : Optional.empty();
            // The flags of the client ports can change while this port stays open.
            Supplier<Anonymous> anonymous = () -> choice.anonymous(node.config.flags(), node.config.dataDirectory());
            listen(UrlAddress.of(choice.url()).orElseThrow().resolve(), tls,
                    token -> new Caller.User(node.gate, anonymous.get(), logins.etcdToken(token)), Mode.READ_WRITE);
            LOG.info("serving the console url={}", choice.url());
            if (node.gate.isOpen()) {
                LOG.warn(anonymous.get() == Anonymous.ADMITTED
                        ? "authentication is off, so every user of this machine can read and write keys in the console url={}"
                        : "the console refuses all requests until authentication is enabled url={}", choice.url());
            }
        } catch (IOException | RuntimeException failure) {
            LOG.error("the console cannot be served url={} reason=\"{}\"", choice.url(), failure.getMessage());
        }
    }

    /** With the versions and ciphers of the client port, but without its demand for certificates, which browsers do not have. */
    private Tls tls(ConsoleChoice.Certificate certificate) throws IOException {
        Map<String, String> flags = new HashMap<>(node.config.flags());
        flags.keySet().retainAll(List.of("tls-min-version", "tls-max-version", "cipher-suites"));
        flags.put("cert-file", certificate.file().toString());
        flags.put("key-file", certificate.key().toString());
        return Tls.of(new TlsFlags(flags, node.config.dataDirectory()).ofClients(List.of()));
    }

    /**
     * The command {@code console:open PORT MODE}, which {@code bin/tenon console} sends through the shell's socket. Prints the address with a new token, and
     * serves it until the command is interrupted or this bundle stops.
     *
     * @param port on the loopback address; 0 for any
     * @param mode the name of a {@link Mode}
     */
    public void open(CommandSession session, int port, String mode) throws IOException, InterruptedException {
        String secret = Logins.newToken();
        ConsolePort opened = listen(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port), Optional.empty(),
                token -> new Caller.Owner(node.gate, node.proposals, secret, token), Mode.valueOf(mode));
        int number = opened.number();
        try {
            LOG.info("opened the console for the node's owner port={} mode={}", number, mode);
            PrintStream out = session.getConsole();
            out.println("http://127.0.0.1:" + number + "/#t=" + secret);
            out.flush();
            opened.awaitClosed();
        } finally {
            close(opened);
            LOG.info("closed the console for the node's owner port={}", number);
        }
    }

    private synchronized ConsolePort listen(InetSocketAddress address, Optional<Tls> tls, Function<String, Caller> callers, Mode mode) throws IOException {
        if (timer.isShutdown()) {
            throw new IOException("the bundle console stops");
        }
        if (site.isEmpty()) {
            site = Optional.of(new ConsolePort.Site(new WebFiles(() -> pages), new ConsoleApi(node, metrics, () -> pages, logins).routes()));
        }
        var port = new ConsolePort(address, tls, site.get(), new ConsolePort.Rules(callers, mode, node.memory, node.calls));
        ports.add(port);
        return port;
    }

    private synchronized void close(ConsolePort port) {
        ports.remove(port);
        port.close();
    }

    @Deactivate
    synchronized void stop() {
        timer.shutdownNow();
        List.copyOf(ports).forEach(this::close);
    }
}
