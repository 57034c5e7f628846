package io.tenon.transport.http;

import io.tenon.api.consensus.Message;
import io.tenon.tls.HostDialer;
import io.tenon.transport.http.client.PeerHttpConnection;
import io.tenon.transport.http.client.ResponseHead;
import io.tenon.transport.http.codec.FrameCodec;
import io.tenon.transport.http.codec.FrameInput;
import io.tenon.transport.http.codec.StreamType;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests a peer's messages, reconnecting whenever the stream ends, and puts them into the inbox. The thread that reads the socket also decodes and
 * delivers, so there is no handover between threads.
 */
final class IncomingStream {
    /** Two peers whose streams break at once would otherwise hasten each other without a pause. */
    private static final long MIN_REDIAL_MILLIS = 5;
    private static final int OK = 200;
    private static final int GONE = 410;
    private static final Logger LOG = LoggerFactory.getLogger(IncomingStream.class);

    private final StreamType type;
    private final PeerTarget from;
    private final PeerServices parts;
    private final Consumer<ResponseHead> onAnswer;
    private final String name;
    private final Thread reader;
    private final CountDownLatch closed = new CountDownLatch(1);
    /** Has a permit if the next attempt is due early. */
    private final Semaphore retry = new Semaphore(0);
    private volatile Optional<HostDialer> dialer = Optional.empty();
    private volatile OptionalLong upSinceNanos = OptionalLong.empty();
    /** The stream was up, and the peer's port has not refused a connection since. */
    private boolean lost;
    private volatile String lastFailure = "";

    /** @param onAnswer gets the head of the answer that begins a stream */
    IncomingStream(StreamType type, PeerTarget from, PeerServices parts, Consumer<ResponseHead> onAnswer) {
        this.type = type;
        this.from = from;
        this.parts = parts;
        this.onAnswer = onAnswer;
        name = type.segment() + "-" + from.hex();
        reader = Thread.ofPlatform().daemon().name("tenon-peer-from-" + name).unstarted(this::run);
    }

    void start() {
        reader.start();
    }

    /** When the stream came up, by {@link System#nanoTime}; empty if it is down. Thread-safe. */
    OptionalLong upSinceNanos() {
        return upSinceNanos;
    }

    /** Why the stream is down; empty if it is up. Thread-safe. */
    Optional<String> failure() {
        String reason = lastFailure;
        return upSinceNanos.isPresent() ? Optional.empty() : Optional.of(reason.isEmpty() ? "the name service or the peer has not answered yet" : reason);
    }

    private void run() {
        try {
            do {
                URI url = from.urls().pick();
                try {
                    receive(url);
                } catch (IOException failure) {
                    failed(url, failure);
                } catch (RuntimeException bug) {
                    // A bug in decoding or in the inbox: log it and reconnect.
                    LOG.error("cannot process a message from a peer stream={}", name, bug);
                } finally {
                    if (upSinceNanos.isPresent() && type == StreamType.MESSAGE) {
                        // Both streams end with the peer, but count as one disconnection.
                        from.traffic().disconnected();
                    }
                    upSinceNanos = OptionalLong.empty();
                }
            } while (awaitNextAttempt());
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        }
    }

    /** False if the stream is closed. */
    private boolean awaitNextAttempt() throws InterruptedException {
        long restMillis = parts.peerDialer().redialInterval().toMillis() - MIN_REDIAL_MILLIS;
        if (!closed.await(MIN_REDIAL_MILLIS, TimeUnit.MILLISECONDS) && retry.tryAcquire(restMillis, TimeUnit.MILLISECONDS)) {
            retry.drainPermits();
        }
        return !isClosed();
    }

    /** Shortens the wait for the next attempt, if the stream is down. Thread-safe. */
    void retrySoon() {
        if (upSinceNanos.isEmpty() && retry.availablePermits() == 0) {
            retry.release();
        }
    }

    private void failed(URI url, IOException failure) {
        from.urls().failed(url);
        from.traffic().receiveFailed();
        String event = lost ? "lost TCP streaming connection with remote peer" : "stream from peer is down";
        if (lost && failure instanceof ConnectException) {
            // Its process has ended, unless it only replaces its transport: then it is heard again soon.
            parts.inbox().unreachable(from.id());
            lost = false;
        }
        String reason = String.valueOf(failure.getMessage());
        if (!isClosed() && !reason.equals(lastFailure)) {
            lastFailure = reason;
            LOG.info("{} stream={} url={} reason=\"{}\"", event, name, url, reason);
        }
    }

    private boolean isClosed() {
        return closed.getCount() == 0;
    }

    private void receive(URI url) throws IOException {
        try (HostDialer dialled = parts.peerDialer().newDialer(url)) {
            dialer = Optional.of(dialled);
            if (isClosed()) {
                return;
            }
            try (PeerHttpConnection connection = parts.peerDialer().connect(dialled, url)) {
                connection.readLimit(parts.peerDialer().timeouts().read());
                connection.get(type.path(parts.identity().hex()), parts.identity().streamHeaders(from.id()));
                ResponseHead head = connection.readHead();
                if (head.status() != OK) {
                    refused(head, connection.text(head));
                } else if (!Identity.carriesStreams(head.header(PeerHeaders.SERVER_VERSION))) {
                    throw new IOException("the peer is of version " + head.header(PeerHeaders.SERVER_VERSION) + " and has no such stream");
                } else {
                    read(connection, head);
                }
            }
        }
    }

    private void refused(ResponseHead head, String text) throws IOException {
        boolean ours = head.header(PeerHeaders.CLUSTER_ID).equals(parts.identity().clusterHex());
        if (head.status() == GONE && ours && !isClosed()) {
            LOG.error("a peer says that this member was removed member={} peer={}", parts.identity().hex(), from.hex());
            parts.onGone().run();
        }
        throw new IOException(head.status() + " " + text);
    }

    private void read(PeerHttpConnection connection, ResponseHead head) throws IOException {
        onAnswer.accept(head);
        FrameCodec codec = FrameCodec.of(type, from.id(), parts.identity().id(), parts.identity().compat());
        FrameInput in = new FrameInput(connection.body(head), parts.memory().limitBytes());
        upSinceNanos = OptionalLong.of(System.nanoTime());
        lost = true;
        lastFailure = "";
        LOG.info("established TCP streaming connection with remote peer stream={}", name);
        while (!isClosed()) {
            long before = in.readBytes();
            Optional<Message> message = codec.decode(in);
            from.traffic().received(in.readBytes() - before);
            if (message.isPresent() && !isClosed()) {
                // The inbox may drop it: consensus repeats messages.
                parts.messageReceiver().deliver(message.get());
            }
        }
    }

    /** Reconnects, with the present URLs. Thread-safe. */
    void redial() {
        dialer.ifPresent(HostDialer::close);
    }

    /** Thread-safe and idempotent. */
    void close() {
        closed.countDown();
        retry.release();
        redial();
    }

    void join(Deadline deadline) {
        deadline.join(reader);
    }
}
