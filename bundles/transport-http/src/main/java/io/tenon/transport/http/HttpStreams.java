package io.tenon.transport.http;

import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.SnapshotOutcome;
import io.tenon.api.status.BundleFaults;
import io.tenon.spi.transport.PeerBook;
import io.tenon.spi.transport.PeerInbox;
import io.tenon.spi.transport.PeerStreams.PeerStream;
import io.tenon.tls.HostDialer;
import io.tenon.transport.http.client.PeerHttpConnection;
import io.tenon.transport.http.client.ResponseHead;
import io.tenon.transport.http.server.UpgradedConnection;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.HttpStream;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The byte streams of other bundles. A stream begins as a request with the headers of a Raft stream, and becomes a plain connection by an HTTP upgrade
 * (RFC 9110, section 7.8). etcd does not know the path, and answers 404. Thread-safe.
 */
final class HttpStreams {
    /** The name of the protocol follows. */
    static final String PREFIX = "/raft/upgrade/";
    private static final Pattern PROTOCOL = Pattern.compile("[a-z0-9-]+");
    private static final Logger LOG = LoggerFactory.getLogger(HttpStreams.class);

    private final PeerServices parts;
    private final PeerRegistry peerRegistry;
    private final SnapshotReceiver snapshots;
    private final Map<String, Consumer<PeerStream>> acceptors = new ConcurrentHashMap<>();
    private final PeerInbox inbox = new CheckedInbox();

    HttpStreams(PeerServices parts, PeerRegistry peerRegistry, SnapshotReceiver snapshots) {
        this.parts = parts;
        this.peerRegistry = peerRegistry;
        this.snapshots = snapshots;
    }

    private static String checked(String protocol) {
        if (!PROTOCOL.matcher(protocol).matches()) {
            throw new IllegalArgumentException("the name of a protocol has only lower-case letters, digits and -: " + protocol);
        }
        return protocol;
    }

    PeerStream open(long member, String protocol) {
        return new OpenedStream(member, checked(protocol));
    }

    PeerBook.Registration accept(String protocol, Consumer<PeerStream> acceptor) {
        if (acceptors.putIfAbsent(checked(protocol), acceptor) != null) {
            throw new IllegalStateException("the protocol " + protocol + " has an acceptor already");
        }
        return () -> acceptors.remove(protocol, acceptor);
    }

    boolean accepts(String protocol) {
        return acceptors.containsKey(protocol);
    }

    /** Answers a request that has passed all checks. */
    void upgrade(Peer from, Request request, Response response, Callback callback) {
        String protocol = Request.getPathInContext(request).substring(PREFIX.length());
        request.setAttribute(HttpStream.UPGRADE_CONNECTION_ATTRIBUTE, new UpgradedConnection(request, connection -> handOver(from, protocol, connection)));
        response.setStatus(HttpStatus.SWITCHING_PROTOCOLS_101);
        response.getHeaders().put(HttpHeader.CONNECTION, "Upgrade");
        response.getHeaders().put(HttpHeader.UPGRADE, protocol);
        response.write(true, ByteBuffer.allocate(0), callback);
    }

    private void handOver(Peer from, String protocol, UpgradedConnection connection) {
        PeerStream stream = new AcceptedStream(from, connection);
        Consumer<PeerStream> acceptor = acceptors.get(protocol);
        if (acceptor == null || !from.track(stream)) {
            stream.close();
            return;
        }
        try {
            acceptor.accept(stream);
        } catch (RuntimeException | Error failure) {
            stream.close();
            if (!BundleFaults.report(BundleFaults.Kind.EXCEPTION, acceptor, failure)) {
                LOG.warn("the acceptor of a stream has failed protocol={}", protocol, failure);
            }
        }
    }

    SnapshotReceiver snapshots() {
        return snapshots;
    }

    PeerInbox inbox() {
        return inbox;
    }

    Consumer<SnapshotOutcome> countSnapshot(long member) {
        PeerTraffic.SnapshotCounts counts = peerRegistry.find(member).map(peer -> peer.traffic().sentSnapshots()).orElseGet(PeerTraffic.SnapshotCounts::new);
        long sinceNanos = counts.begin();
        return outcome -> {
            switch (outcome) {
                case DELIVERED -> counts.succeeded(sinceNanos);
                case FAILED -> counts.fail();
            }
        };
    }

    private record AcceptedStream(Peer peer, UpgradedConnection connection) implements PeerStream {

        @Override
        public long member() {
            return peer.id();
        }

        @Override
        public InputStream input(Duration timeout) {
            return new CountedInput(connection.input(timeout), peer.traffic());
        }

        @Override
        public CompletableFuture<Void> write(ByteBuffer bytes) {
            peer.traffic().sent(bytes.remaining());
            return connection.write(bytes);
        }

        @Override
        public void close() {
            connection.close();
            peer.forget(this);
        }
    }

    /** A stream that this member dials. */
    final class OpenedStream implements PeerStream {
        private final long member;
        private final String protocol;
        private final Optional<Peer> peer;
        private final Optional<URI> url;
        private final Optional<HostDialer> dialer;
        private volatile Optional<PeerHttpConnection> connection = Optional.empty();

        OpenedStream(long member, String protocol) {
            this.member = member;
            this.protocol = protocol;
            peer = peerRegistry.findMember(member);
            url = peer.map(known -> known.urls().pick());
            dialer = url.map(parts.peerDialer()::newDialer);
        }

        @Override
        public long member() {
            return member;
        }

        /** A failure does not choose another URL: the streams of Raft do that, and a refusal says nothing about the URL. */
        @Override
        public InputStream input(Duration timeout) throws IOException {
            if (peer.isEmpty() || !peer.get().track(this)) {
                throw new IOException(Identity.hex(member) + " is not a member");
            }
            try {
                PeerHttpConnection opened = parts.peerDialer().connect(dialer.orElseThrow(), url.orElseThrow());
                opened.readLimit(parts.peerDialer().timeouts().read());
                ResponseHead head = opened.upgrade(PREFIX + protocol, protocol, parts.identity().streamHeaders(member));
                if (head.status() != HttpStatus.SWITCHING_PROTOCOLS_101) {
                    String answer = head.status() + " " + opened.text(head);
                    // A status of 500 or more is no refusal: a proxy answers so while it cannot reach the member.
                    throw HttpStatus.isServerError(head.status()) ? new IOException(answer) : new ProtocolException(answer);
                }
                opened.readLimit(timeout);
                connection = Optional.of(opened);
                return new CountedInput(opened.body(head), peer.get().traffic());
            } catch (IOException | RuntimeException failure) {
                close();
                throw failure;
            }
        }

        @Override
        public CompletableFuture<Void> write(ByteBuffer bytes) {
            try {
                int sizeBytes = bytes.remaining();
                connection.orElseThrow(() -> new IOException("the stream is not connected")).write(bytes);
                peer.orElseThrow().traffic().sent(sizeBytes);
                return CompletableFuture.completedFuture(null);
            } catch (IOException failure) {
                return CompletableFuture.failedFuture(failure);
            }
        }

        /** Closes the socket below TLS, whose own close would wait for a blocked write. */
        @Override
        public void close() {
            dialer.ifPresent(HostDialer::close);
            peer.ifPresent(known -> known.forget(this));
        }
    }

    private static final class CountedInput extends InputStream {
        private final InputStream in;
        private final PeerTraffic traffic;

        CountedInput(InputStream in, PeerTraffic traffic) {
            this.in = in;
            this.traffic = traffic;
        }

        @Override
        public int read() throws IOException {
            int one = in.read();
            traffic.received(one < 0 ? 0 : 1);
            return one;
        }

        @Override
        public int read(byte[] into, int from, int length) throws IOException {
            int count = in.read(into, from, length);
            traffic.received(Math.max(0, count));
            return count;
        }
    }

    /** Checks and counts the messages of another transport like those of this one. */
    private final class CheckedInbox implements PeerInbox {

        @Override
        public boolean receive(Message message) {
            return parts.messageReceiver().deliver(message);
        }

        @Override
        public void receiveSnapshot(Message message, InputStream export) throws IOException {
            snapshots.save(message, export, SnapshotReceiver.Form.CANONICAL);
        }

        @Override
        public void receiveDatabase(Message message, InputStream database) throws IOException {
            snapshots.save(message, database, SnapshotReceiver.Form.DATABASE);
        }

        @Override
        public void unreachable(long member) {
            peerRegistry.find(member).ifPresent(peer -> peer.traffic().sendFailed());
            parts.inbox().unreachable(member);
        }
    }
}
