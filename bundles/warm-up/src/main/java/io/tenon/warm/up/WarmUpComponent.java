package io.tenon.warm.up;

import com.google.protobuf.Empty;
import io.tenon.api.ClientAddresses;
import io.tenon.api.Slot;
import io.tenon.api.auth.Gate;
import io.tenon.api.config.ClientPortChoice;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.status.Lack;
import io.tenon.api.status.NodeStatus;
import io.tenon.api.status.StatusBoard;
import io.tenon.grpc.port.WarmUp;
import io.tenon.spi.transport.LocalMember;
import io.tenon.spi.transport.PeerBook;
import io.tenon.warm.up.WarmUpRules.End;
import io.tenon.warm.up.WarmUpRules.Sample;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Hashtable;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warms up a voter that restarts in a busy cluster (ADR 49). A cluster is busy if its log grows. That also proves that another member serves clients, so no
 * peer has to be asked. {@link #run} is called by the thread that opens the client ports.
 */
@Component(service = WarmUp.class, immediate = true)
public final class WarmUpComponent implements WarmUp {
    private static final Logger LOG = LoggerFactory.getLogger(WarmUpComponent.class);
    /** A member that has missed fewer entries opens its ports without any wait. */
    private static final long MIN_MISSED_ENTRIES = 50;
    /** The missed entries may be old. So a warm-up begins only if a few more arrive within a short time. */
    private static final long MIN_NEW_ENTRIES = 5;
    private static final Duration NEW_ENTRIES_TIMEOUT = Duration.ofMillis(250);
    /** After so many missed entries the wait is longer: a member that has just caught up with them may see no commit for some heartbeats. */
    private static final long MANY_MISSED_ENTRIES = 500;
    private static final Duration LONG_NEW_ENTRIES_TIMEOUT = Duration.ofSeconds(1);
    private static final long POLL_MILLIS = 5;
    /** So long may a member take to catch up, before the JVM compiles as usual again. */
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(1);
    private static final int MAX_HANDSHAKES = 24;
    private static final int CALLS_PER_HANDSHAKE = 25;
    private static final int MAX_READS_OF_A_CHECK = 20;
    /** Each sample reads a file for each thread. */
    private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final BundleContext bundles;
    private final StatusBoard board;
    private final PeerBook peers;
    private final WarmUpCalls.Keyspace keyspace;
    private final Duration timeout;
    private final int maxHandshakes;
    /** What the member had applied before it joined its cluster; 0 at a first start. */
    private final long indexAtStart;
    private final CompilerMode compilerMode;
    private final AtomicReference<Optional<ServiceRegistration<Lack>>> shown = new AtomicReference<>(Optional.empty());
    /** True once this process has served or warmed up, or this bundle stops. */
    private volatile boolean obsolete;

    /** @param member is registered after the store has been opened, and before consensus starts */
    @Activate
    public WarmUpComponent(BundleContext bundles, @Reference NodeConfig config, @Reference LocalMember member,
                           @Reference(target = Slot.TARGET) StatusBoard board, @Reference(target = Slot.TARGET) PeerBook peers,
                           @Reference(target = Slot.TARGET) KeyValues values, @Reference(target = Slot.TARGET) KeyHistory history,
                           @Reference(target = Slot.TARGET) Gate gate) {
        this.bundles = bundles;
        this.board = board;
        this.peers = peers;
        keyspace = new WarmUpCalls.Keyspace(values, history, gate);
        timeout = config.duration("tenon-warm-up-timeout");
        maxHandshakes = config.urls().listenClient().stream().anyMatch(ClientPortChoice::isEncrypted) ? MAX_HANDSHAKES : 0;
        indexAtStart = board.read().running().map(NodeStatus.Running::appliedIndex).orElse(0L);
        compilerMode = new CompilerMode(bundles.getDataFile("compiler-directive.json").toPath(), this::hasPeers, this::leads,
                CATCH_UP_TIMEOUT.plus(timeout));
    }

    /** Whether the cluster is busy is not known yet. If consensus already runs, this is an update of the bundle, which leaves the compilers alone. */
    @Activate
    void start() {
        if (timeout.isPositive() && indexAtStart > 0 && consensus().isEmpty()) {
            compilerMode.begin();
        }
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindClientAddresses(ClientAddresses addresses) {
        obsolete = true;
        compilerMode.end();
    }

    @SuppressWarnings("unused") // Declarative Services calls it.
    void unbindClientAddresses(ClientAddresses addresses) {
        // An update of the client ports leaves the rest of the code compiled, and their clients are waiting.
    }

    @Deactivate
    void stop() throws InterruptedException {
        obsolete = true;
        compilerMode.end();
        withdraw();
        compilerMode.awaitEnd();
    }

    /** The framework unregisters the services of a bundle that has stopped, and then refuses to do so again. */
    private void withdraw() {
        shown.getAndSet(Optional.empty()).ifPresent(ServiceRegistration::unregister);
    }

    @Override
    public void run(Port port) throws IOException, InterruptedException {
        if (obsolete) {
            return;
        }
        Optional<String> skipped = reasonToSkip(port);
        if (skipped.isPresent()) {
            compilerMode.end();
            LOG.info("the warm-up is skipped reason=\"{}\"", skipped.get());
            return;
        }
        long beginNanos = System.nanoTime();
        LOG.info("the cluster is busy, so the client ports open after a warm-up timeout-ms={}", timeout.toMillis());
        Lack lack = new Lack("compiled code", "the client ports",
                "the member has restarted in a busy cluster, and warms up for at most " + Math.ceilDiv(timeout.toMillis(), 1_000) + " s");
        shown.set(Optional.of(bundles.registerService(Lack.class, lack, new Hashtable<>())));
        try {
            WarmUpRules rules = new WarmUpRules(new Sample(beginNanos, commitIndex(), 0, 0, compilerNanos()), timeout);
            try (GrpcConnection connection = connect(port, rules)) {
                logEnd(send(connection, rules, port), connection.answers(), beginNanos);
            } catch (SocketTimeoutException late) {
                logEnd(End.TIMEOUT, 0, beginNanos);
            }
        } finally {
            obsolete = true;
            compilerMode.end();
            withdraw();
        }
    }

    private static void logEnd(End end, long calls, long beginNanos) {
        LOG.info("the warm-up has ended reason=\"{}\" calls={} took-ms={}", end.text(), calls, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNanos));
    }

    private static GrpcConnection connect(Port port, WarmUpRules rules) throws IOException {
        return new GrpcConnection(port.connect(rules.remaining(System.nanoTime())));
    }

    private Optional<String> reasonToSkip(Port port) throws InterruptedException {
        if (!timeout.isPositive()) {
            return Optional.of("--tenon-warm-up-timeout is 0");
        }
        if (indexAtStart == 0) {
            return Optional.of("this is the member's first start");
        }
        if (!hasPeers() || consensus().filter(status -> !status.learner()).isEmpty()) {
            return Optional.of("the member is a learner, or the only member");
        }
        long missedCount = commitIndex() - indexAtStart;
        if (missedCount < MIN_MISSED_ENTRIES) {
            return Optional.of("the member has missed fewer than " + MIN_MISSED_ENTRIES + " entries");
        }
        boolean grows = logGrows(port, missedCount < MANY_MISSED_ENTRIES ? NEW_ENTRIES_TIMEOUT : LONG_NEW_ENTRIES_TIMEOUT);
        if (isStopping(port)) {
            return Optional.of(End.CLOSING.text());
        }
        return grows ? Optional.empty() : Optional.of("the cluster is not busy now");
    }

    private boolean isStopping(Port port) {
        return obsolete || port.isClosing();
    }

    private boolean logGrows(Port port, Duration wait) throws InterruptedException {
        long neededIndex = commitIndex() + MIN_NEW_ENTRIES;
        long deadlineNanos = System.nanoTime() + wait.toNanos();
        while (commitIndex() < neededIndex && System.nanoTime() - deadlineNanos < 0 && !isStopping(port)) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        return commitIndex() >= neededIndex;
    }

    private End send(GrpcConnection connection, WarmUpRules rules, Port port) throws IOException {
        WarmUpCalls calls = new WarmUpCalls(connection, keyspace);
        calls.begin();
        long sampledNanos = System.nanoTime();
        int handshakes = 0;
        while (!isStopping(port)) {
            calls.step();
            if (handshakes < Math.min(maxHandshakes, connection.answers() / CALLS_PER_HANDSHAKE)) {
                handshakes++;
                try {
                    shakeHands(port, rules);
                } catch (SocketTimeoutException late) {
                    return End.TIMEOUT;
                }
            }
            if (System.nanoTime() - sampledNanos >= SAMPLE_NANOS) {
                sampledNanos = System.nanoTime();
                Optional<End> end = rules.next(new Sample(sampledNanos, commitIndex(), connection.answers(), connection.refusals(), compilerNanos()));
                if (end.isPresent()) {
                    return end.get();
                }
            }
        }
        return End.CLOSING;
    }

    /** An API server opens a connection for each resource, all at the same moment. */
    private static void shakeHands(Port port, WarmUpRules rules) throws IOException {
        try (GrpcConnection connection = connect(port, rules)) {
            connection.call("/grpc.health.v1.Health/Check", Empty.getDefaultInstance(), _ -> { });
            // The answer shows that the server has checked the certificate. It would log a connection that ends earlier.
            for (int reads = 0; connection.openCalls() > 0 && reads < MAX_READS_OF_A_CHECK; reads++) {
                connection.exchange();
            }
        }
    }

    private static long compilerNanos() {
        return CompilerTime.busyNanos(Path.of("/proc/self/task"));
    }

    private Optional<ConsensusStatus> consensus() {
        return board.read().running().flatMap(NodeStatus.Running::consensus);
    }

    private boolean hasPeers() {
        return peers.page().members().size() > 1;
    }

    private boolean leads() {
        return consensus().filter(status -> status.leader() == status.id()).isPresent();
    }

    private long commitIndex() {
        return consensus().map(ConsensusStatus::commit).orElse(0L);
    }
}
