package io.tenon.transport.http.client;

import io.tenon.api.cluster.JsonFields;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.UrlAddress;
import io.tenon.spi.transport.ClusterLookup;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.spi.transport.PeerVersion;
import io.tenon.tls.DnsResolver;
import io.tenon.tls.HostDialer;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;

/**
 * Finds the members and the version of a cluster for the launcher. All peer ports are asked for the version at once, and the first voter decides, so a silent
 * peer causes no delay. A learner does not count: it may lag for any length of time, and report a version from before a downgrade. Thread-safe.
 */
public final class HttpClusterLookup implements ClusterLookup {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);
    private static final int OK = 200;

    private final Duration timeout;
    private final Duration readTimeout;

    public HttpClusterLookup() {
        this(TIMEOUT, READ_TIMEOUT);
    }

    /** The first timeout limits the whole question, and the second one each read from a peer. */
    public HttpClusterLookup(Duration timeout, Duration readTimeout) {
        this.timeout = timeout;
        this.readTimeout = readTimeout;
    }

    @Override
    public NodeConfig withMembers(NodeConfig config) {
        return SrvDiscovery.isAskedFor(config) ? new SrvDiscovery(DnsResolver.forStart(), UrlAddress::lookUp).discover(config) : config;
    }

    @Override
    public String clusterVersion(NodeConfig config) throws IOException {
        List<URI> others = config.bootstrap().initialCluster().entrySet().stream().filter(member -> !member.getKey().equals(config.name()))
                .flatMap(member -> member.getValue().stream()).toList();
        if (others.isEmpty()) {
            throw new IOException("--initial-cluster names no other member");
        }
        try (Round round = new Round(new PeerDialer(HttpCalls.tlsOfPeers(config), HttpCalls.connectLimit(config)))) {
            return round.firstVersion(others);
        }
    }

    /** The calls of one question, with a thread for each address. Closing aborts those that still wait. */
    private final class Round implements AutoCloseable {
        private final PeerDialer dialer;
        private final ExecutorService threads = Executors.newThreadPerTaskExecutor(Thread.ofPlatform().daemon().name("tenon-peer-version").factory());
        private final Queue<HostDialer> dialled = new ConcurrentLinkedQueue<>();
        private final Queue<String> failures = new ConcurrentLinkedQueue<>();

        Round(PeerDialer dialer) {
            this.dialer = dialer;
        }

        String firstVersion(List<URI> bases) throws IOException {
            try {
                return threads.invokeAny(bases.stream().<Callable<String>>map(base -> () -> versionAt(base)).toList(), timeout.toNanos(), TimeUnit.NANOSECONDS);
            } catch (ExecutionException allFailed) {
                throw new IOException(String.join("; ", failures), allFailed);
            } catch (TimeoutException late) {
                failures.add("no voter has answered within " + timeout.toSeconds() + " s");
                throw new IOException(String.join("; ", failures), late);
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted");
            }
        }

        private String versionAt(URI base) throws IOException {
            try {
                if (!isVoter(base)) {
                    throw new IOException("not a voter");
                }
                String version = JsonFields.parse(get(base, "/version")).text("etcdcluster");
                if (PeerVersion.read(PeerVersion.Program.ETCD, version).isEmpty()) {
                    throw new IOException("the cluster's version is " + version);
                }
                return version;
            } catch (IOException | RuntimeException failure) {
                failures.add(base + ": " + failure);
                throw failure;
            }
        }

        private boolean isVoter(URI base) throws IOException {
            List<String> voters = JsonFields.parse("{\"members\":" + get(base, "/members") + "}").objects("members").stream()
                    .filter(member -> !member.flag("isLearner")).flatMap(member -> member.texts("peerURLs").stream()).toList();
            return voters.contains(base.toString()) || voters.stream().map(url -> resolved(URI.create(UrlAddress.withBareIpv4(url))))
                    .anyMatch(resolved(base)::equals);
        }

        private static String resolved(URI url) {
            return UrlAddress.resolved(url, UrlAddress::lookUp);
        }

        /** etcd closes a connection whose TLS handshake is slow, as the first one of a JVM on a busy machine is. The second handshake is faster. */
        private String get(URI base, String path) throws IOException {
            try {
                return getOnce(base, path);
            } catch (ConnectException notRunning) {
                throw notRunning;
            } catch (SocketException | SSLException | EOFException closed) {
                failures.add(base + ": " + closed);
                return getOnce(base, path);
            }
        }

        private String getOnce(URI base, String path) throws IOException {
            try (HostDialer host = dialer.newDialer(base)) {
                dialled.add(host);
                if (threads.isShutdown()) {
                    throw new IOException("the answer is no longer needed");
                }
                PeerHttpConnection connection = dialer.connect(host, base);
                connection.readLimit(readTimeout);
                PeerAnswer answer = connection.exchange(PeerRequest.get(path));
                if (answer.status() != OK) {
                    throw new IOException(path + " has status " + answer.status());
                }
                return answer.body().toStringUtf8();
            }
        }

        @Override
        public void close() {
            threads.shutdownNow();
            dialled.forEach(HostDialer::close);
        }
    }
}
