package io.tenon.transport.http;

import io.tenon.api.NodeControl;
import io.tenon.api.Slot;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.api.consensus.SnapshotOutcome;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import io.tenon.api.request.RequestMemory;
import io.tenon.http.PeerTimeouts;
import io.tenon.spi.transport.LocalMember;
import io.tenon.spi.transport.OutgoingSnapshot;
import io.tenon.spi.transport.PeerBook;
import io.tenon.spi.transport.PeerEndpoint;
import io.tenon.spi.transport.PeerInbox;
import io.tenon.spi.transport.PeerStreams;
import io.tenon.spi.transport.PeerTransport;
import io.tenon.spi.transport.PeerVersion;
import io.tenon.transport.http.client.HttpCalls;
import io.tenon.transport.http.client.PeerDialer;
import io.tenon.transport.http.server.EndpointHandler;
import io.tenon.transport.http.server.PeerPort;
import io.tenon.transport.http.server.PeerPort.PeerPortException;
import io.tenon.transport.http.server.SocketChoice;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reaches members by etcd's protocol, and serves the peer port. Starts when this member's identity is known. A thread of its own opens the port,
 * follows the book of members and probes them.
 */
@Component(service = {PeerTransport.class, PeerStreams.class, MetricSource.class}, immediate = true)
public final class HttpTransport implements PeerTransport, PeerStreams, MetricSource, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HttpTransport.class);
    private static final int ORDER = 20;
    /** Entries in one message of a member, of Tenon or of etcd. */
    private static final long APPEND_BYTES = 1 << 20;
    private static final long ENTRY_OVERHEAD_BYTES = 512 << 10;
    private static final Duration STOP = Duration.ofSeconds(2);
    static final String REMOVED = "the member has been permanently removed from the cluster";

    private final EndpointHandler endpoints;
    private final PeerServices parts;
    private final PeerRegistry peerRegistry;
    private final NodeControl node;
    private final Prober prober;
    private final SnapshotUpload sender;
    private final SnapshotReceiver receiver;
    private final HttpStreams streams;
    private final PeerBook.Registration registration;
    private final ScheduledExecutorService keeper;
    private volatile Optional<PeerPort> port = Optional.empty();
    private final LongAdder sentAppends = new LongAdder();
    private volatile boolean closed;

    /** The services of the kernel for a transport. */
    record Kernel(LocalMember self, PeerInbox inbox, PeerBook book, NodeControl node, RequestMemory memory) {
    }

    @Activate
    public HttpTransport(@Reference LocalMember self, @Reference NodeConfig config, @Reference HttpCalls calls,
                         @Reference(target = Slot.TARGET) PeerInbox inbox, @Reference(target = Slot.TARGET) PeerBook book,
                         @Reference(target = Slot.TARGET) NodeControl node) {
        this(new Kernel(self, inbox, book, node, memory(config.limits())),
                new Identity(self, config.compat(), config.urls().initialAdvertisePeer().stream().map(URI::toString).collect(Collectors.joining(","))),
                new PeerDialer(calls.tls(), HttpCalls.connectLimit(config), PeerTimeouts.of(config.flags())), calls,
                new PeerPort.ListenUrls(config.urls().listenPeer(), SocketChoice.of(config.flags())));
    }

    HttpTransport(Kernel kernel, Identity identity, PeerDialer peerDialer, HttpCalls calls, PeerPort.ListenUrls listen) {
        node = kernel.node();
        endpoints = new EndpointHandler(kernel.memory());
        var messageReceiver = new PeerServices.MessageReceiver(identity, kernel.book(), kernel.inbox());
        parts = new PeerServices(identity, peerDialer, calls, messageReceiver, kernel.inbox(), kernel.memory(), () -> node.finish(REMOVED));
        peerRegistry = new PeerRegistry(parts, kernel.book());
        sender = new SnapshotUpload(parts);
        receiver = new SnapshotReceiver(parts, peerRegistry);
        streams = new HttpStreams(parts, peerRegistry, receiver);
        prober = new Prober(calls, peerRegistry);
        keeper = Executors.newSingleThreadScheduledExecutor(
                work -> Thread.ofPlatform().daemon().name("tenon-peer-keeper-" + identity.hex()).unstarted(work));
        keeper.execute(() -> openPort(listen));
        registration = kernel.book().onChange(this::bookChanged);
        peerRegistry.update();
        long probeMillis = Prober.INTERVAL.toMillis();
        keeper.scheduleWithFixedDelay(() -> guarded(prober::probe), probeMillis, probeMillis, TimeUnit.MILLISECONDS);
        keeper.scheduleWithFixedDelay(() -> guarded(sender::abortStalled), probeMillis, probeMillis, TimeUnit.MILLISECONDS);
    }

    /**
     * The memory for requests on the peer port, apart from that of clients. A message to this port is an append: entries of {@link #APPEND_BYTES}, or a single
     * one of any size that a member proposes. Where members have different limits, the heap's share may still have space for it.
     */
    static RequestMemory memory(NodeConfig.Limits limits) {
        long mostMessageBytes = APPEND_BYTES + limits.maxRequestBytes() + ENTRY_OVERHEAD_BYTES;
        return RequestMemory.of(HeapBudget.PEER_REQUESTS, mostMessageBytes);
    }

    /** Called on the apply loop. */
    private void bookChanged() {
        try {
            keeper.execute(() -> guarded(peerRegistry::update));
        } catch (RejectedExecutionException stopped) {
            LOG.debug("the transport has stopped", stopped);
        }
    }

    /** Keeps the schedule alive: an exception would end it. */
    private static void guarded(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException bug) {
            LOG.error("cannot update the peers", bug);
        }
    }

    private void openPort(PeerPort.ListenUrls listen) {
        try {
            PeerPort opened = PeerPort.open(listen, new RaftHandler(parts, peerRegistry, streams, endpoints), parts.peerDialer().tls(), parts.memory());
            port = Optional.of(opened);
            LOG.info("serving peer traffic member={} addresses={}", parts.identity().hex(), opened.places());
        } catch (PeerPortException e) {
            if (!closed) {
                node.fail(e.getMessage());
            }
        } catch (RuntimeException | Error e) {
            LOG.error("the peer port cannot be opened", e);
            node.fail("the peer port cannot be opened: " + e);
        }
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindEndpoint(PeerEndpoint endpoint) {
        endpoints.put(endpoint);
    }

    void unbindEndpoint(PeerEndpoint endpoint) {
        endpoints.remove(endpoint);
    }

    /** Runs an additional round of the prober, on its thread. */
    void probeNow() {
        keeper.execute(prober::probe);
    }

    /** Where the peer port listens; empty until it is open. */
    List<InetSocketAddress> addresses() {
        return port.map(PeerPort::addresses).orElse(List.of());
    }

    @Override
    public String name() {
        return "http";
    }

    @Override
    public int order() {
        return ORDER;
    }

    @Override
    public boolean reaches(long member) {
        return !closed && peerRegistry.find(member).isPresent();
    }

    /** Every version of Tenon announces itself by its form of snapshots, and drops a message of an earlier term, also a proposal. */
    @Override
    public boolean acceptsProposalTerms(long member) {
        return peerRegistry.find(member).filter(Peer::takesCanonicalSnapshots).isPresent();
    }

    @Override
    public boolean hasIdentified(long member) {
        return peerRegistry.find(member).filter(Peer::isIdentified).isPresent();
    }

    @Override
    public Optional<PeerVersion> version(long member) {
        return peerRegistry.find(member).flatMap(Peer::version);
    }

    /** True if streams to and from this member are up. */
    boolean isConnected(long member) {
        return !closed && peerRegistry.findMember(member).filter(Peer::isConnected).isPresent();
    }

    /** The traffic with this member; empty for an unknown one. */
    Optional<PeerTraffic> traffic(long member) {
        return peerRegistry.find(member).map(Peer::traffic);
    }

    @Override
    public void report(MetricSink sink) {
        String self = parts.identity().hex();
        List<Peer> others = peerRegistry.members();
        // As in etcd, the member counts itself, so that a cluster of one has the metric too.
        Stream.concat(Stream.of(self), others.stream().map(peer -> Identity.hex(peer.id()))).forEach(member ->
                sink.gauge("etcd_network_known_peers", "1 for each known member, this one included.", 1, "Local", self, "Remote", member));
        others.forEach(peer -> peer.report(sink, self));
        sink.counter("tenon_appends_sent_total", "Messages with log entries to other members.", sentAppends.sum());
        sink.counter("tenon_appends_received_total", "Messages with log entries from the leader.", parts.messageReceiver().receivedAppends().sum());
        parts.memory().report(sink, "tenon_peer_");
    }

    @Override
    public OptionalLong connectedForNanos(long member) {
        return peerRegistry.findMember(member).map(Peer::connectedForNanos).orElse(OptionalLong.empty());
    }

    @Override
    public void send(List<Message> messages) {
        Set<Long> lost = new TreeSet<>();
        Set<Peer> sent = new LinkedHashSet<>();
        for (Message message : messages) {
            Optional<Peer> to = closed ? Optional.empty() : peerRegistry.find(message.to());
            if (to.isEmpty() || !to.get().offer(message)) {
                lost.add(message.to());
            }
            to.ifPresent(sent::add);
            countSent(message);
        }
        sent.forEach(Peer::wake);
        lost.forEach(parts.inbox()::unreachable);
    }

    @Override
    public void sendSnapshot(OutgoingSnapshot snapshot) {
        sender.send(snapshot, closed ? Optional.empty() : peerRegistry.find(snapshot.message().to()));
    }

    @Override
    public PeerStream open(long member, String protocol) {
        return streams.open(member, protocol);
    }

    @Override
    public PeerBook.Registration accept(String protocol, Consumer<PeerStream> acceptor) {
        return streams.accept(protocol, acceptor);
    }

    @Override
    public PeerInbox inbox() {
        return streams.inbox();
    }

    @Override
    public void countSent(Message message) {
        if (message.type() == MessageType.APPEND) {
            sentAppends.increment();
        }
    }

    @Override
    public Consumer<SnapshotOutcome> countSnapshot(long member) {
        return streams.countSnapshot(member);
    }

    /** Closes all connections and joins the threads, in bounded time. Idempotent. */
    @Deactivate
    @Override
    public void close() {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
        }
        Deadline deadline = Deadline.in(STOP);
        registration.close();
        keeper.shutdown();
        try {
            // The port may be about to open.
            if (!keeper.awaitTermination(STOP.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("the peer port did not open or close in time member={}", parts.identity().hex());
            }
        } catch (InterruptedException hurry) {
            Thread.currentThread().interrupt();
        }
        port.ifPresent(PeerPort::close);
        peerRegistry.close(deadline);
        sender.close(deadline);
        receiver.close(deadline);
        LOG.info("stopped serving peer traffic member={}", parts.identity().hex());
    }
}
