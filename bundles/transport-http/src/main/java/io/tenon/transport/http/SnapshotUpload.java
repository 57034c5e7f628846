package io.tenon.transport.http;

import io.tenon.api.consensus.SnapshotOutcome;
import io.tenon.spi.transport.OutgoingSnapshot;
import io.tenon.spi.transport.PeerMessages;
import io.tenon.tls.HostDialer;
import io.tenon.transport.http.client.PeerHttpConnection;
import io.tenon.transport.http.client.PeerHttpConnection.ChunkedOutput;
import io.tenon.transport.http.client.ResponseHead;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends snapshots, each over a connection and on a thread of its own. */
final class SnapshotUpload {
    static final String PATH = "/raft/snapshot";
    /** Limit at once, as in etcd. */
    static final int MOST_UNDER_WAY = 16;
    /** Sending is aborted when the receiver has taken no byte for this long. */
    static final Duration STALL_LIMIT = Duration.ofSeconds(120);
    /** The receiver may need this long to make the snapshot durable. */
    private static final Duration SAVE_LIMIT = Duration.ofSeconds(600);
    /** A receiver of etcd's database imports it after its last byte. It gets this multiple of the time of the upload for that. */
    private static final int IMPORT_TIME_FACTOR = 10;
    private static final int TAKEN = 204;
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotUpload.class);

    private final PeerServices parts;
    private final SnapshotWorkers workers = new SnapshotWorkers("tenon-snapshot-to-peer", MOST_UNDER_WAY);
    private final Set<Transfer> underWay = ConcurrentHashMap.newKeySet();

    SnapshotUpload(PeerServices parts) {
        this.parts = parts;
    }

    /** One snapshot in flight. */
    private static final class Transfer {
        private final URI url;
        private final HostDialer dialer;
        /** When the last bytes were handed over; no longer changes while it waits for the answer. */
        private volatile long progressNanos = System.nanoTime();
        private volatile boolean writing = true;

        Transfer(URI url, HostDialer dialer) {
            this.url = url;
            this.dialer = dialer;
        }

        void progressed() {
            progressNanos = System.nanoTime();
        }

        boolean isStalled(long nowNanos) {
            return writing && nowNanos - progressNanos > STALL_LIMIT.toNanos();
        }

        void abort() {
            dialer.close();
        }
    }

    /** Returns at once. */
    void send(OutgoingSnapshot snapshot, Optional<Peer> to) {
        if (to.isEmpty() || !begin(snapshot, to.get())) {
            snapshot.ended(SnapshotOutcome.FAILED);
        }
    }

    private boolean begin(OutgoingSnapshot snapshot, Peer to) {
        URI url = to.urls().pick();
        Transfer transfer = new Transfer(url, parts.peerDialer().newDialer(url));
        return workers.start(() -> send(snapshot, to, transfer), transfer::abort);
    }

    private void send(OutgoingSnapshot snapshot, Peer to, Transfer transfer) {
        boolean delivered = false;
        String peer = Identity.hex(to.id());
        long sinceNanos = to.traffic().sentSnapshots().begin();
        LOG.info("sending snapshot to={} index={}", peer, snapshot.message().snapshot().index());
        try {
            transmit(snapshot, to, transfer);
            delivered = true;
            to.traffic().sentSnapshots().succeeded(sinceNanos);
            LOG.info("snapshot delivered to={} index={}", peer, snapshot.message().snapshot().index());
        } catch (IOException | RuntimeException failure) {
            to.traffic().sentSnapshots().fail();
            LOG.warn("snapshot was not delivered to={} index={} reason=\"{}\"", peer, snapshot.message().snapshot().index(),
                    failure.getMessage());
        } finally {
            transfer.abort();
            snapshot.ended(delivered ? SnapshotOutcome.DELIVERED : SnapshotOutcome.FAILED);
        }
    }

    private void transmit(OutgoingSnapshot snapshot, Peer to, Transfer transfer) throws IOException {
        var headers = parts.identity().requestHeaders();
        headers.put("Content-Type", "application/octet-stream");
        boolean canonical = to.takesCanonicalSnapshots();
        if (canonical) {
            headers.put(PeerHeaders.TENON_FORM, PeerHeaders.CANONICAL);
        } else {
            // Before the connection is opened, because nothing is sent meanwhile.
            snapshot.prepareDatabase();
        }
        transfer.progressed();
        long startNanos = System.nanoTime();
        underWay.add(transfer);
        try (PeerHttpConnection connection = parts.peerDialer().connect(transfer.dialer, transfer.url)) {
            ChunkedOutput body = connection.post(PATH, headers, transfer::progressed);
            var message = PeerMessages.toWire(snapshot.message(), parts.identity().compat());
            body.write(ByteBuffer.allocate(Long.BYTES).putLong(message.getSerializedSize()).array());
            message.writeTo(body);
            if (canonical) {
                snapshot.writeTo(body);
            } else {
                snapshot.writeDatabaseTo(body);
            }
            body.finish();
            transfer.writing = false;
            connection.readLimit(SAVE_LIMIT.plusNanos(canonical ? 0 : IMPORT_TIME_FACTOR * (System.nanoTime() - startNanos)));
            ResponseHead head = connection.readHead();
            if (head.status() != TAKEN) {
                throw new IOException(head.status() + " " + connection.text(head));
            }
        } catch (IOException | RuntimeException failure) {
            to.urls().failed(transfer.url);
            throw failure;
        } finally {
            underWay.remove(transfer);
        }
    }

    /** Aborts snapshots whose receiver takes no data. Called regularly. */
    void abortStalled() {
        long now = System.nanoTime();
        for (Transfer transfer : underWay) {
            if (transfer.isStalled(now)) {
                LOG.warn("sending a snapshot was aborted: the receiver takes no data");
                transfer.abort();
            }
        }
    }

    void close(Deadline deadline) {
        workers.close(deadline);
    }
}
