package io.tenon.transport.local;

import com.google.protobuf.UnsafeByteOperations;
import io.tenon.api.Slot;
import io.tenon.api.config.Compat;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.SnapshotOutcome;
import io.tenon.spi.transport.LocalMember;
import io.tenon.spi.transport.MalformedMessageException;
import io.tenon.spi.transport.OutgoingSnapshot;
import io.tenon.spi.transport.PeerInbox;
import io.tenon.spi.transport.PeerMessages;
import io.tenon.spi.transport.PeerTransport;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reaches the members of the same network in this JVM. Messages travel encoded, as they would over a wire, because class spaces differ. One
 * thread puts arriving messages into the inbox; each snapshot has a thread at either end.
 */
@Component(name = LocalTransport.COMPONENT, service = PeerTransport.class, immediate = true, enabled = false)
public final class LocalTransport implements PeerTransport, AutoCloseable {
    static final String COMPONENT = "io.tenon.transport.local";
    private static final Logger LOG = LoggerFactory.getLogger(LocalTransport.class);
    private static final int ORDER = 10;
    /** Messages of one sender before it is the next one's turn. */
    private static final int SHARE = 64;
    /** How long a stop waits for the inbox to give the thread back. */
    private static final long STOP_MILLIS = TimeUnit.SECONDS.toMillis(2);

    private final LocalMember self;
    private final PeerInbox inbox;
    private final Compat compat;
    private final Mailbox mailbox = Mailbox.create();
    private final MailboxRegistry mailboxRegistry;
    private final SnapshotTransfers snapshotTransfers;
    private final Thread receiver;
    /** Members that were logged as unreachable. */
    private final Set<Long> lostSight = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    @Activate
    public LocalTransport(BundleContext bundles, @Reference LocalMember self, @Reference(target = Slot.TARGET) PeerInbox inbox,
                          @Reference NodeConfig config) {
        this(LocalTransportEnabler.network(bundles).orElseThrow(), self, inbox, config.compat());
    }

    /**
     * Joins the network.
     *
     * @throws IllegalStateException another member with this id is in it
     */
    LocalTransport(String network, LocalMember self, PeerInbox inbox, Compat compat) {
        this.self = self;
        this.inbox = inbox;
        this.compat = compat;
        snapshotTransfers = new SnapshotTransfers(Long.toHexString(self.memberId()), inbox);
        mailboxRegistry = new MailboxRegistry(network, self);
        mailboxRegistry.join(mailbox);
        receiver = Thread.ofPlatform().daemon().name("tenon-local-" + Long.toHexString(self.memberId())).start(this::receive);
        LOG.info("joined the local network member={} network={}", Long.toHexString(self.memberId()), network);
    }

    @Override
    public String name() {
        return "local";
    }

    @Override
    public int order() {
        return ORDER;
    }

    @Override
    public boolean reaches(long member) {
        return find(member).isPresent();
    }

    @Override
    public boolean acceptsProposalTerms(long member) {
        return true;
    }

    private Optional<Mailbox> find(long member) {
        return closed ? Optional.empty() : mailboxRegistry.find(member);
    }

    @Override
    public void send(List<Message> messages) {
        Set<Long> lost = new TreeSet<>();
        for (Message message : messages) {
            Optional<Mailbox> to = find(message.to());
            if (to.isEmpty() || !to.get().put(self.memberId(), PeerMessages.encode(message, compat))) {
                lost.add(message.to());
            } else if (!lostSight.isEmpty() && lostSight.remove(message.to())) {
                LOG.info("member is reachable again member={} to={}", Long.toHexString(self.memberId()), Long.toHexString(message.to()));
            }
        }
        lost.forEach(this::unreachable);
    }

    private void unreachable(long member) {
        if (lostSight.add(member)) {
            LOG.info("member is unreachable, messages are dropped member={} to={}", Long.toHexString(self.memberId()), Long.toHexString(member));
        }
        inbox.unreachable(member);
    }

    @Override
    public void sendSnapshot(OutgoingSnapshot snapshot) {
        snapshotTransfers.send(snapshot, SnapshotPipe.of(PeerMessages.encode(snapshot.message(), compat)), find(snapshot.message().to()));
    }

    private void receive() {
        Consumer<byte[]> onMessage = this::bring;
        Consumer<SnapshotPipe> onOffer = snapshotTransfers::receive;
        while (mailbox.isOpen()) {
            mailbox.take(SHARE, onMessage, onOffer);
        }
    }

    /** The inbox may drop a message: consensus repeats it. */
    private void bring(byte[] encoded) {
        try {
            inbox.receive(PeerMessages.decode(UnsafeByteOperations.unsafeWrap(encoded)));
        } catch (MalformedMessageException malformed) {
            LOG.error("malformed message dropped member={} reason=\"{}\"", Long.toHexString(self.memberId()),
                    malformed.getMessage());
        }
    }

    /** Leaves the network: from now on this member cannot be reached, and messages in flight are lost. Idempotent. */
    @Deactivate
    @Override
    public void close() {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
        }
        mailboxRegistry.leave();
        mailbox.close().forEach(pipe -> pipe.end(false));
        snapshotTransfers.close(STOP_MILLIS);
        try {
            if (Thread.currentThread() != receiver && !receiver.join(java.time.Duration.ofMillis(STOP_MILLIS))) {
                LOG.warn("the receiving thread did not stop member={}", Long.toHexString(self.memberId()));
            }
        } catch (InterruptedException hurry) {
            Thread.currentThread().interrupt();
        }
        LOG.info("left the local network member={}", Long.toHexString(self.memberId()));
    }

    /** The snapshots that this member sends and receives, each on a thread of its own. Thread-safe. */
    private static final class SnapshotTransfers {
        /** Limit at once, in both directions together: as many as etcd sends. */
        static final int MOST_UNDER_WAY = 16;

        private final String member;
        private final PeerInbox inbox;
        private final Map<SnapshotPipe, Thread> underWay = new ConcurrentHashMap<>();
        private volatile boolean closed;

        SnapshotTransfers(String member, PeerInbox inbox) {
            this.member = member;
            this.inbox = inbox;
        }

        void send(OutgoingSnapshot snapshot, SnapshotPipe pipe, Optional<Mailbox> to) {
            boolean offered = to.isPresent() && start(pipe, "send", () -> stream(snapshot, pipe, to.get()));
            if (!offered) {
                snapshot.ended(SnapshotOutcome.FAILED);
            }
        }

        private void stream(OutgoingSnapshot snapshot, SnapshotPipe pipe, Mailbox to) {
            boolean delivered = false;
            try {
                if (!to.offer(pipe)) {
                    throw new IOException("the member has left, or too many snapshots wait for it");
                }
                snapshot.writeTo(pipe.output());
                delivered = pipe.finish();
            } catch (IOException | RuntimeException failure) {
                LOG.warn("snapshot was not delivered member={} to={} reason=\"{}\"", member, Long.toHexString(snapshot.message().to()),
                        failure.getMessage());
            } finally {
                pipe.end(delivered);
                snapshot.ended(delivered ? SnapshotOutcome.DELIVERED : SnapshotOutcome.FAILED);
            }
        }

        void receive(SnapshotPipe pipe) {
            if (!start(pipe, "receive", () -> bring(pipe))) {
                pipe.end(false);
            }
        }

        private void bring(SnapshotPipe pipe) {
            boolean taken = false;
            try (InputStream export = pipe.input()) {
                inbox.receiveSnapshot(PeerMessages.decode(UnsafeByteOperations.unsafeWrap(pipe.message())), export);
                taken = true;
            } catch (IOException | RuntimeException failure) {
                LOG.warn("snapshot was not received member={} reason=\"{}\"", member, failure.getMessage());
            } finally {
                pipe.end(taken);
            }
        }

        private boolean start(SnapshotPipe pipe, String direction, Runnable work) {
            Thread thread = Thread.ofPlatform().daemon().name("tenon-local-" + direction + "-" + member).unstarted(() -> {
                try {
                    work.run();
                } finally {
                    underWay.remove(pipe);
                }
            });
            synchronized (this) {
                if (closed || underWay.size() >= MOST_UNDER_WAY) {
                    return false;
                }
                underWay.put(pipe, thread);
                thread.start();
            }
            return true;
        }

        /** Aborts all of them and waits for their threads; a thread that hangs on a disk is left to end by itself. */
        void close(long mostMillis) {
            synchronized (this) {
                closed = true;
            }
            underWay.keySet().forEach(pipe -> pipe.end(false));
            long until = System.nanoTime() + Duration.ofMillis(mostMillis).toNanos();
            for (Thread thread : underWay.values()) {
                try {
                    if (!thread.join(Duration.ofNanos(Math.max(1, until - System.nanoTime())))) {
                        LOG.warn("a thread that transfers a snapshot did not stop thread={}", thread.getName());
                    }
                } catch (InterruptedException hurry) {
                    Thread.currentThread().interrupt();
                    return;
                }
            }
        }
    }
}
