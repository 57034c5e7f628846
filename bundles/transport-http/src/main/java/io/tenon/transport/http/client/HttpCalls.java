package io.tenon.transport.http.client;

import com.google.protobuf.UnsafeByteOperations;
import io.tenon.api.NodeControl;
import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.StatusCode;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.SocketFile;
import io.tenon.api.config.UrlAddress;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.tls.HostDialer;
import io.tenon.tls.Tls;
import io.tenon.tls.TlsFlags;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.security.Security;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Small requests to peer ports. The JDK's client is created when a request first needs it. */
@Component(service = {PeerCalls.class, HttpCalls.class}, immediate = true)
public final class HttpCalls implements PeerCalls, AutoCloseable {
    /** The longest answer that is read. */
    static final int MOST_ANSWER_BYTES = 64 << 20;
    private static final int NO_CONTENT = 204;
    private static final int THREADS = 2;
    /** Far more than the paths of all peers of a cluster. */
    private static final int MAX_ANSWERED_URLS = 1024;
    private static final Duration BODY_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration IDLE = Duration.ofSeconds(30);
    private static final Duration STOP = Duration.ofSeconds(2);
    private static final String STOPPED = "the transport is stopped";
    private static final String LOOKUP = "the name service does not answer";
    private static final Logger LOG = LoggerFactory.getLogger(HttpCalls.class);

    private final Tls tls;
    private final Duration connectLimit;
    private final ThreadPoolExecutor executor;
    private final HostResolver hostResolver = new HostResolver();
    private final Set<String> answeredUrls = ConcurrentHashMap.newKeySet();
    private Optional<HttpClient> client = Optional.empty();
    private boolean closed;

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
        this.connectLimit = connectLimit;
        AtomicInteger number = new AtomicInteger();
        // After the end, work runs on the submitting thread: the JDK's client has to be able to finish its calls.
        executor = new ThreadPoolExecutor(THREADS, THREADS, IDLE.toMillis(), TimeUnit.MILLISECONDS, new LinkedBlockingQueue<>(),
                work -> Thread.ofPlatform().daemon().name("tenon-peer-calls-" + number.incrementAndGet()).unstarted(work),
                (work, _) -> work.run());
        executor.allowCoreThreadTimeOut(true);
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
        call(new Call(base, request, this::send, reply), limit);
    }

    /** As {@link #call}, over a connection of its own and without the JDK's client. */
    public void callDirectly(URI base, PeerRequest request, Duration limit, Reply<PeerAnswer> reply) {
        call(new Call(base, request, this::direct, reply), limit);
    }

    private interface Sender {
        CompletableFuture<PeerAnswer> send(URI base, PeerRequest request, Duration limit);
    }

    private record Call(URI base, PeerRequest request, Sender sender, Reply<PeerAnswer> reply) {

        void send(Duration limit) {
            try {
                sender.send(base, request, limit).whenComplete((answer, failure) -> {
                    if (failure == null) {
                        reply.accept(answer);
                    } else {
                        fail(failure);
                    }
                });
            } catch (UncheckedIOException | IllegalArgumentException | IllegalStateException no) {
                fail(no);
            }
        }

        void fail(Throwable failure) {
            reply.refuse(refusal(base, request, failure));
        }
    }

    private void call(Call call, Duration limit) {
        Optional<UrlAddress> address = UrlAddress.of(call.base);
        boolean isFile = SocketFile.of(call.base).isPresent();
        if (address.isEmpty() && !isFile || isClosed()) {
            call.fail(new IOException(isClosed() ? STOPPED : "no host and port"));
        } else if (isFile || hostResolver.isKnown(address.get().host())) {
            call.send(limit);
        } else {
            long begunNanos = System.nanoTime();
            hostResolver.find(address.get().host()).orTimeout(limit.toNanos(), TimeUnit.NANOSECONDS).whenComplete((_, failure) -> {
                Duration left = limit.minusNanos(System.nanoTime() - begunNanos);
                if (failure == null && left.isPositive()) {
                    call.send(left);
                } else {
                    call.fail(failure == null ? new TimeoutException(LOOKUP) : failure);
                }
            });
        }
    }

    private CompletableFuture<PeerAnswer> send(URI base, PeerRequest request, Duration limit) {
        return isDirect(base, request) ? direct(base, request, limit) : pooled(base, request, limit);
    }

    private CompletableFuture<PeerAnswer> pooled(URI base, PeerRequest request, Duration limit) {
        var exchange = client().sendAsync(build(base, request, limit), BodyHandlers.limiting(BodyHandlers.ofByteArray(), MOST_ANSWER_BYTES));
        // The timeout of the request ends with the head of the answer, and a peer may vanish within the body.
        return exchange.thenApply(HttpCalls::answer).orTimeout(limit.plus(BODY_TIMEOUT).toNanos(), TimeUnit.NANOSECONDS)
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        // The next call needs a new handshake, which may take longer than the JDK's client allows.
                        answeredUrls.remove(base + request.path());
                    }
                    if (!exchange.isDone()) {
                        exchange.cancel(true);
                    }
                });
    }

    /**
     * True if a request does without the JDK's client. That client refuses host names with an underscore, and takes longer to load than a member needs to
     * start; so rare requests, which every starting member makes, do not use it. It has no socket files either, and dials only the first
     * address of a name.
     *
     * <p>That client also counts the TLS handshake in its time to connect, which a new JVM on a busy machine exceeds. So a GET uses the client, whose
     * connections save further handshakes, only when its URL has answered the last call.
     */
    private boolean isDirect(URI base, PeerRequest request) {
        return base.getHost() == null || SocketFile.of(base).isPresent() || UrlAddress.of(base).filter(hostResolver::prefersFirst).isEmpty()
                || request.method().equals("GET") && request.body().isEmpty()
                && ("http".equals(base.getScheme()) || !answeredUrls.contains(base + request.path()));
    }

    private void markAnswered(String url) {
        if (answeredUrls.size() >= MAX_ANSWERED_URLS) {
            answeredUrls.clear();
        }
        answeredUrls.add(url);
    }

    private CompletableFuture<PeerAnswer> direct(URI base, PeerRequest request, Duration limit) {
        PeerDialer peerDialer = new PeerDialer(tls, connectLimit);
        HostDialer dialer = peerDialer.newDialer(base);
        var answer = new CompletableFuture<PeerAnswer>();
        try {
            hostResolver.execute(() -> {
                try {
                    PeerAnswer given = ask(peerDialer.connect(dialer, base), request, limit);
                    markAnswered(base + request.path());
                    answer.complete(given);
                } catch (IOException | RuntimeException failure) {
                    answer.completeExceptionally(failure);
                }
            });
        } catch (RejectedExecutionException full) {
            answer.completeExceptionally(new IOException("too many calls are in flight", full));
        }
        return answer.orTimeout(limit.toNanos(), TimeUnit.NANOSECONDS).whenComplete((_, _) -> dialer.close());
    }

    private static HttpRequest build(URI base, PeerRequest request, Duration limit) {
        String query = request.query().isEmpty() ? "" : "?" + request.query();
        URI url = URI.create(base.getScheme() + "://" + base.getRawAuthority() + request.path() + query);
        byte[] body = request.body().toByteArray();
        boolean bare = body.length == 0 && !"POST".equals(request.method());
        HttpRequest.Builder builder = HttpRequest.newBuilder(url).timeout(limit).version(HttpClient.Version.HTTP_1_1)
                .method(request.method(), bare ? HttpRequest.BodyPublishers.noBody() : HttpRequest.BodyPublishers.ofByteArray(body));
        request.headers().forEach(builder::header);
        return builder.build();
    }

    private static PeerAnswer answer(HttpResponse<byte[]> answer) {
        var headers = new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER);
        answer.headers().map().forEach((name, values) -> headers.putIfAbsent(name, values.getFirst()));
        return new PeerAnswer(answer.statusCode(), headers, UnsafeByteOperations.unsafeWrap(answer.body()));
    }

    private static Refusal refusal(URI base, PeerRequest request, Throwable failure) {
        Throwable cause = failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        String message = cause.getMessage() == null ? "" : ": " + cause.getMessage();
        String why = cause instanceof UnknownHostException ? "no such host" + message
                : message.isEmpty() ? cause.getClass().getSimpleName() : cause.getMessage();
        return Refusal.of(StatusCode.UNAVAILABLE, request.method() + " " + base + request.path() + ": " + why);
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    private synchronized HttpClient client() {
        if (closed) {
            throw new IllegalStateException(STOPPED);
        }
        if (client.isEmpty()) {
            HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
                    .followRedirects(HttpClient.Redirect.NEVER).connectTimeout(connectLimit).executor(executor).proxy(HttpClient.Builder.NO_PROXY)
                    .sslContext(tls.clientContext()).sslParameters(tls.clientParameters());
            client = Optional.of(builder.build());
        }
        return client.get();
    }

    /** Runs short work that leads to a call. Thread-safe. */
    public void execute(Runnable work) {
        executor.execute(work);
    }

    /** Refuses the calls in flight and joins the threads. Idempotent. */
    @Deactivate
    @Override
    public void close() {
        Optional<HttpClient> last;
        synchronized (this) {
            closed = true;
            last = client;
            client = Optional.empty();
        }
        hostResolver.close();
        try {
            if (last.isPresent()) {
                last.get().shutdownNow();
                if (!last.get().awaitTermination(STOP)) {
                    LOG.warn("calls to peers did not end in time");
                }
            }
            executor.shutdown();
            if (!executor.awaitTermination(STOP.toMillis(), TimeUnit.MILLISECONDS)) {
                executor.shutdownNow();
            }
        } catch (InterruptedException hurry) {
            executor.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }

    /** Sends a small request over a connection of its own. Blocks until there is an answer; closing the socket aborts it. */
    static PeerAnswer ask(PeerHttpConnection connection, PeerRequest request, Duration limit) throws IOException {
        SequencedMap<String, String> headers = new LinkedHashMap<>(request.headers());
        headers.put("Connection", "close");
        String path = request.query().isEmpty() ? request.path() : request.path() + "?" + request.query();
        try (connection) {
            connection.readLimit(limit);
            if (request.method().equals("GET")) {
                connection.get(path, headers, request.body());
            } else {
                PeerHttpConnection.ChunkedOutput body = connection.post(path, headers, () -> { });
                request.body().writeTo(body);
                body.finish();
            }
            ResponseHead head = connection.readHead();
            // Such an answer has neither a body nor a length, and etcd closes the connection only seconds later.
            String length = head.status() == NO_CONTENT ? "0" : head.header("Content-Length");
            int most = length.matches("[0-9]{1,8}") ? Integer.parseInt(length) : MOST_ANSWER_BYTES;
            byte[] body = connection.body(head).readNBytes(Math.min(most, MOST_ANSWER_BYTES));
            if (!length.isEmpty() && body.length < most) {
                throw new EOFException("the connection was closed within an answer");
            }
            Map<String, String> answered = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            answered.putAll(head.headers());
            return new PeerAnswer(head.status(), answered, UnsafeByteOperations.unsafeWrap(body));
        }
    }

    /**
     * Resolves the host names of peers, on threads of its own and once at a time for each name: looking up the name of a machine that has failed may take many
     * seconds, and then only calls to that name wait. The Java runtime caches the answer, so the call that follows does not wait.
     * Thread-safe.
     */
    private static final class HostResolver implements AutoCloseable {
        /** Names that are resolved at once, and other work of these threads; the members of a cluster are few. */
        private static final int MOST_THREADS = 64;
        /** Resolved names; more than a cluster has. */
        private static final int MOST_FOUND = 1024;
        private static final long IDLE_SECONDS = 30;
        /** Two thirds of the time for which the Java runtime remembers an address: 30 seconds, unless {@code bin/tenon} has shortened it. */
        private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(Optional.ofNullable(Security.getProperty("networkaddress.cache.ttl"))
                .or(() -> Optional.ofNullable(System.getProperty("sun.net.inetaddr.ttl")))
                .filter(seconds -> seconds.matches("[0-9]{1,6}")).map(Long::parseLong).orElse(30L)) * 2 / 3;

        private record Found(List<InetAddress> addresses, long atNanos) {
        }

        private final Map<String, Found> found = new ConcurrentHashMap<>();
        private final Map<String, CompletableFuture<Void>> underWay = new ConcurrentHashMap<>();
        private final ThreadPoolExecutor threads = new ThreadPoolExecutor(0, MOST_THREADS, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(),
                work -> Thread.ofPlatform().daemon().name("tenon-peer-lookup").unstarted(work));

        /** True if this host was resolved lately. */
        boolean isKnown(String host) {
            Found last = found.get(host);
            return last != null && System.nanoTime() - last.atNanos < FRESH_NANOS;
        }

        /** True if the host is resolved, and a client that dials only its first address will do. */
        boolean prefersFirst(UrlAddress address) {
            Found last = found.get(address.host());
            return last != null && HostDialer.prefersFirst(address.host(), last.addresses, address.port());
        }

        /** Completes when the host is resolved, on a thread of this object; fails with an IOException if it has no address. */
        CompletableFuture<Void> find(String host) {
            var mine = new CompletableFuture<Void>();
            CompletableFuture<Void> before = underWay.putIfAbsent(host, mine);
            if (before != null) {
                return before.copy();
            }
            try {
                threads.execute(() -> look(host, mine));
            } catch (RejectedExecutionException full) {
                underWay.remove(host, mine);
                mine.completeExceptionally(new IOException("too many names are looked up", full));
            }
            return mine.copy();
        }

        private void look(String host, CompletableFuture<Void> result) {
            try {
                remember(host, List.of(InetAddress.getAllByName(host)));
                underWay.remove(host, result);
                result.complete(null);
            } catch (UnknownHostException | RuntimeException unknown) {
                underWay.remove(host, result);
                result.completeExceptionally(unknown);
            }
        }

        private void remember(String host, List<InetAddress> addresses) {
            if (found.size() >= MOST_FOUND) {
                found.clear();
            }
            found.put(host, new Found(addresses, System.nanoTime()));
        }

        /** Runs a call that blocks. */
        void execute(Runnable work) {
            threads.execute(work);
        }

        /** Pending calls fail; a lookup itself cannot be interrupted, and its thread ends after it. */
        @Override
        public void close() {
            threads.shutdownNow();
            underWay.values().forEach(one -> one.completeExceptionally(new IOException("the transport is stopped")));
        }
    }
}
