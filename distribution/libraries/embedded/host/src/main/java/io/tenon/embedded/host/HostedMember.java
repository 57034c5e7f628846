package io.tenon.embedded.host;

import io.tenon.api.ClientAddresses;
import io.tenon.api.Slot;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.deploy.BundleName;
import io.tenon.api.disk.DurableFiles;
import io.tenon.api.loop.ExpiryClock;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.status.NodeStatus;
import io.tenon.api.status.StatusBoard;
import io.tenon.classpath.ClassPathConnector;
import io.tenon.launcher.framework.NodeFramework;
import io.tenon.spi.transport.LocalMember;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerInbox;
import io.tenon.spi.transport.PeerTransport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.osgi.framework.AllServiceListener;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceEvent;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.startlevel.FrameworkStartLevel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One member of an embedded cluster: a framework with the bundles of a server, which share their classes with those of other members. The cluster starts,
 * stops and kills it, one command at a time; all else is thread-safe.
 */
final class HostedMember {
    private static final Logger LOG = LoggerFactory.getLogger(HostedMember.class);
    private static final Duration STOP_LIMIT = Duration.ofSeconds(30);

    private final int number;
    private final NodeConfig config;
    private final ClientPort port;
    private final MemberLog log;
    private volatile Optional<Framework> framework = Optional.empty();
    /** False from the first instant of a kill, while the framework still stops. */
    private volatile boolean running;
    /** True during an orderly stop, in which clients and peers still hear from the member. */
    private volatile boolean stopsInOrder;
    private volatile long id;
    private volatile Optional<PeerInbox> inbox = Optional.empty();
    private volatile long diskDelayNanos;
    private int launches;
    private long launchedNanos;

    /**
     * What the members of a cluster share.
     *
     * @param home       the unpacked server
     * @param scratch    a temporary folder
     * @param topLevel   the highest start level of the bundles that run
     */
    record Surroundings(Path home, BundleDeclarations declarations, Path scratch, int topLevel, ControlledClock clock, ElectionClock elections,
                        MemberNetwork network) {
        /** Has the added jars; it exists only if there are some. */
        Path deployFolder() {
            return scratch.resolve("deploy");
        }
    }

    HostedMember(int number, NodeConfig config, ClientPort port) {
        this.number = number;
        this.config = config;
        this.port = port;
        log = new MemberLog(config.name());
        port.serve(this::address);
    }

    int number() {
        return number;
    }

    NodeConfig config() {
        return config;
    }

    MemberLog log() {
        return log;
    }

    URI peerUrl() {
        return config.urls().initialAdvertisePeer().getFirst();
    }

    /** 0 until its log was opened for the first time. */
    long id() {
        return id;
    }

    Optional<PeerInbox> inbox() {
        return inbox;
    }

    boolean isRunning() {
        return running && !hasEndedByItself();
    }

    /** True after a fatal error, or after it was removed from its cluster. */
    boolean hasEndedByItself() {
        return running && !stopsInOrder && framework.filter(now -> now.getState() == Bundle.STOPPING || now.getState() == Bundle.RESOLVED).isPresent();
    }

    /** Where it serves clients; empty until it is ready. */
    Optional<InetSocketAddress> address() {
        return find(ClientAddresses.class).map(open -> open.addresses().getFirst());
    }

    Optional<NodeStatus.Running> status() {
        return find(StatusBoard.class).flatMap(board -> board.read().running());
    }

    Optional<ConsensusStatus> consensus() {
        return status().flatMap(NodeStatus.Running::consensus);
    }

    void delayDisk(Duration delay) {
        diskDelayNanos = delay.toNanos();
    }

    /** True if it was started again within this time. */
    boolean wasRestartedWithin(Duration time) {
        return launches > 1 && System.nanoTime() - launchedNanos < time.toNanos();
    }

    Duration diskDelay() {
        return Duration.ofNanos(diskDelayNanos);
    }

    /** The kernel's slot for a contract, or else any provider; empty while the member does not run. */
    <T> Optional<T> find(Class<T> contract) {
        return Stream.concat(services(contract, "(" + Slot.PROPERTY + "=true)").stream(), all(contract).stream()).findFirst();
    }

    <T> T require(Class<T> contract) {
        return find(contract).orElseThrow(() -> new IllegalStateException("member " + number + " does not run"));
    }

    <T> List<T> all(Class<T> contract) {
        return services(contract, "(objectClass=*)");
    }

    private <T> List<T> services(Class<T> contract, String filter) {
        Optional<BundleContext> context = framework.filter(_ -> running).map(Framework::getBundleContext);
        try {
            ServiceReference<?>[] found = context.isPresent() ? context.get().getAllServiceReferences(contract.getName(), filter) : null;
            return found == null ? List.of() : Stream.of(found).map(context.get()::getService).filter(Objects::nonNull).map(contract::cast).toList();
        } catch (IllegalStateException stopped) {
            return List.of();
        } catch (InvalidSyntaxException bug) {
            throw new IllegalArgumentException(filter, bug);
        }
    }

    /** Runs work on a thread of this member that no loop uses, or on this one if the member has stopped. */
    void onOwnThread(Runnable work) {
        try {
            find(LoopHost.class).ifPresentOrElse(threads -> threads.runBlocking("peer-call", work), work);
        } catch (RejectedExecutionException stopped) {
            work.run();
        }
    }

    /** Starts the bundles, and does not wait until the member serves. */
    void launch(Surroundings around) throws IOException, BundleException {
        launches++;
        launchedNanos = System.nanoTime();
        ForwardingLog.MEMBER.set(log);
        try {
            List<Path> jars = jars(around);
            // Tools replace System.out and have other state in their classes, so these are not on the class path.
            var connector = new ClassPathConnector(new HashSet<>(jars.stream().filter(jar -> level(jar) <= NodeFramework.NODE_LEVEL).toList()));
            Path cache = around.scratch.resolve("felix-" + number);
            DurableFiles.deleteTree(cache);
            Map<String, String> properties = new HashMap<>(Map.of("tenon.listener.threads", "1", "gosh.args", "--nointeractive --noshutdown"));
            if (Files.exists(around.deployFolder())) {
                properties.put("tenon.deploy.folder", around.deployFolder().toString());
            }
            Framework made = new NodeFramework(connector, () -> false).create(config, properties, cache);
            framework = Optional.of(made);
            running = true;
            register(made.getBundleContext(), around);
            for (Path jar : jars) {
                made.adapt(FrameworkStartLevel.class).setInitialBundleStartLevel(Math.min(level(jar), NodeFramework.NODE_LEVEL));
                made.getBundleContext().installBundle(connector.location(jar)).start();
            }
            made.start();
        } finally {
            ForwardingLog.MEMBER.remove();
        }
    }

    private List<Path> jars(Surroundings around) throws IOException {
        Set<String> asked = DeclaredFlags.neededBundles(config);
        try (Stream<Path> files = Files.walk(around.home.resolve("bundles"), 2)) {
            return files.filter(file -> file.toString().endsWith(".jar")).sorted().filter(jar -> {
                String name = BundleName.ofFile(jar.getFileName().toString());
                return name.startsWith("storage-") ? name.equals("storage-" + config.storage().engine()) || around.topLevel > NodeFramework.NODE_LEVEL
                        : around.declarations.isOnDemand(jar) ? asked.contains(name) : level(jar) <= around.topLevel;
            }).toList();
        }
    }

    private static int level(Path jar) {
        return jar.getParent().getFileName().toString().charAt(0) - '0';
    }

    private void register(BundleContext context, Surroundings around) {
        context.addFrameworkListener(event -> {
            if (event.getType() == FrameworkEvent.ERROR && running) {
                LOG.error("the bundle {} failed", event.getBundle().getSymbolicName(), event.getThrowable());
            }
        });
        context.registerService(ExpiryClock.class, around.clock, new Hashtable<>());
        UnaryOperator<LoopHost> loops = threads -> new MemberLoops(threads, around.elections, () -> diskDelayNanos);
        context.registerService(UnaryOperator.class, loops, new Hashtable<>(Map.of("tenon.embedded.loops", true)));
        context.registerService(new String[] {PeerTransport.class.getName(), PeerCalls.class.getName()}, around.network.new Link(this), new Hashtable<>());
        context.addServiceListener((AllServiceListener) event -> {
            if (event.getType() == ServiceEvent.REGISTERED
                    && List.of((String[]) event.getServiceReference().getProperty("objectClass")).contains(LocalMember.class.getName())) {
                id = ((LocalMember) context.getService(event.getServiceReference())).memberId();
                inbox = find(PeerInbox.class);
            }
        });
    }

    /** From this instant on, neither clients nor peers hear from the member. */
    void cutOff() {
        running = false;
        inbox = Optional.empty();
        port.resetConnections();
    }

    /** The framework stops in order, but unheard: its files are those of a process that was cut off, and killed a moment later. */
    void kill() throws BundleException, InterruptedException {
        cutOff();
        stopFramework();
    }

    /**
     * Stops as a server does at SIGTERM: the member keeps its links while it hands leadership over and answers open calls. It closes its connections itself,
     * since a reset could discard its last answers.
     */
    void stop() throws BundleException, InterruptedException {
        stopsInOrder = true;
        try {
            stopFramework();
        } finally {
            running = false;
            inbox = Optional.empty();
            stopsInOrder = false;
        }
    }

    private void stopFramework() throws BundleException, InterruptedException {
        if (framework.isPresent()) {
            ForwardingLog.MEMBER.set(log);
            framework.get().stop();
            ForwardingLog.MEMBER.remove();
            if (framework.get().waitForStop(STOP_LIMIT.toMillis()).getType() == FrameworkEvent.WAIT_TIMEDOUT) {
                throw new IllegalStateException("member " + number + " did not stop within " + STOP_LIMIT.toSeconds() + " s");
            }
            framework = Optional.empty();
        }
    }
}
