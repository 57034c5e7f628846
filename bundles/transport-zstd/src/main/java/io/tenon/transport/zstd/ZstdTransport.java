package io.tenon.transport.zstd;

import com.github.luben.zstd.util.Native;
import com.github.luben.zstd.util.ZstdVersion;
import io.tenon.api.Slot;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.SnapshotOutcome;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import io.tenon.http.PeerTimeouts;
import io.tenon.spi.transport.LocalMember;
import io.tenon.spi.transport.OutgoingSnapshot;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerBook;
import io.tenon.spi.transport.PeerStreams;
import io.tenon.spi.transport.PeerStreams.PeerStream;
import io.tenon.spi.transport.PeerTransport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reaches the members that run this bundle too, over compressed streams on their peer ports. The kernel gives the messages for all other members to
 * {@code transport-http}, and so it does with each message that {@link #trySend} returns. Thread-safe.
 */
@Component(service = {PeerTransport.class, MetricSource.class}, immediate = true)
public final class ZstdTransport implements PeerTransport, MetricSource {
    private static final int ORDER = 15;
    /** How long a stop waits for the members to confirm the messages on their way. It is reached only if a member hangs, or a link is congested. */
    static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(5);
    /** The same when the process stops. The member has no proposal on its way then, and the whole stop has less than two seconds. */
    private static final Duration EXIT_DRAIN_TIMEOUT = Duration.ofMillis(200);
    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(1);
    private static final Logger LOG = LoggerFactory.getLogger(ZstdTransport.class);

    private final long self;
    private final PeerBook book;
    private final PeerStreams streams;
    private final Duration timeout;
    private final SnapshotStreams snapshots = new SnapshotStreams();
    private final List<PeerBook.Registration> registrations = new ArrayList<>();
    /** Replaced under the lock of this object. */
    private volatile Map<Long, PeerLink> links = Map.of();
    /** Guarded by this object. */
    private boolean closed;

    @Activate
    public ZstdTransport(@Reference LocalMember self, @Reference NodeConfig config, @Reference(target = Slot.TARGET) PeerBook book,
                         @Reference PeerStreams streams) {
        loadLibrary();
        this(self, book, streams, PeerTimeouts.of(config.flags()).read());
    }

    /** @param timeout a lane is closed when its other end has been silent for this long */
    ZstdTransport(LocalMember self, PeerBook book, PeerStreams streams, Duration timeout) {
        this.self = self.memberId();
        this.book = book;
        this.streams = streams;
        this.timeout = timeout;
        synchronized (this) {
            // Before the first lane is opened: its member answers by opening its own lanes at once.
            for (Lane lane : Lane.values()) {
                registrations.add(streams.accept(lane.protocol(), stream -> accept(stream, link -> link.attach(lane, stream))));
            }
            registrations.add(streams.accept(WireFormat.SNAPSHOT_PROTOCOL, stream -> accept(stream, link -> snapshots.receive(stream, link.context()))));
            registrations.add(book.onChange(this::followBook));
            followBook();
        }
    }

    /** Loads the library through the framework. Its own loader would unpack it into the temp folder, which may be mounted noexec. */
    @SuppressWarnings("restricted") // The server runs with native access.
    private static void loadLibrary() {
        System.loadLibrary("zstd-jni-" + ZstdVersion.VERSION);
        Native.assumeLoaded();
    }

    /** Runs on the apply loop, so it waits for no thread. A member without a URL is not dialed. */
    private synchronized void followBook() {
        if (closed) {
            return;
        }
        Map<Long, PeerLink> before = new HashMap<>(links);
        Map<Long, PeerLink> next = new HashMap<>();
        for (PeerAddress member : book.page().members()) {
            if (member.id() != self && !member.urls().isEmpty()) {
                next.put(member.id(), Optional.ofNullable(before.remove(member.id()))
                        .orElseGet(() -> new PeerLink(new LinkContext(member.id(), streams, timeout, new LinkTraffic()))));
            }
        }
        links = Map.copyOf(next);
        before.values().forEach(PeerLink::close);
    }

    private synchronized void accept(PeerStream stream, Consumer<PeerLink> owner) {
        link(stream.member()).ifPresentOrElse(owner, stream::close);
    }

    private Optional<PeerLink> link(long member) {
        return Optional.ofNullable(links.get(member));
    }

    @Override
    public String name() {
        return "zstd";
    }

    @Override
    public int order() {
        return ORDER;
    }

    @Override
    public boolean isStandalone() {
        return false;
    }

    @Override
    public boolean reaches(long member) {
        return link(member).filter(PeerLink::isOpen).isPresent();
    }

    /** Only a member of Tenon has this bundle. The answer does not depend on the lanes, because they may close between two questions of the kernel. */
    @Override
    public boolean acceptsProposalTerms(long member) {
        return true;
    }

    @Override
    public OptionalLong connectedForNanos(long member) {
        return link(member).map(PeerLink::connectedForNanos).orElse(OptionalLong.empty());
    }

    @Override
    public List<Message> trySend(List<Message> messages) {
        Map<Long, PeerLink> now = links;
        List<Message> refused = new ArrayList<>();
        for (Message message : messages) {
            PeerLink link = now.get(message.to());
            switch (link == null ? LaneSender.Offer.REFUSED : link.offer(message)) {
                case TAKEN -> streams.countSent(message);
                case DROPPED -> streams.inbox().unreachable(message.to());
                case REFUSED -> refused.add(message);
            }
        }
        now.values().forEach(PeerLink::flush);
        return refused;
    }

    @Override
    public void send(List<Message> messages) {
        trySend(messages).forEach(message -> streams.inbox().unreachable(message.to()));
    }

    @Override
    public void sendSnapshot(OutgoingSnapshot snapshot) {
        Optional<PeerLink> link = link(snapshot.message().to());
        if (link.isEmpty() || !snapshots.send(snapshot, link.get().context())) {
            snapshot.ended(SnapshotOutcome.FAILED);
        }
    }

    @Override
    public void report(MetricSink sink) {
        links.values().forEach(link -> link.report(sink));
    }

    @Deactivate
    void deactivate(BundleContext bundles) {
        close(bundles.getBundle(Constants.SYSTEM_BUNDLE_ID).getState() == Bundle.STOPPING ? EXIT_DRAIN_TIMEOUT : DRAIN_TIMEOUT);
    }

    /** Ends all lanes in both directions, and waits until their messages are delivered or the timeout is over. Idempotent. */
    void close(Duration drainTimeout) {
        List<PeerLink> last;
        synchronized (this) {
            closed = true;
            last = List.copyOf(links.values());
            links = Map.of();
            registrations.forEach(PeerBook.Registration::close);
            registrations.clear();
        }
        last.forEach(PeerLink::drain);
        List<Thread> transfers = snapshots.close();
        List<Thread> lanes = last.stream().flatMap(PeerLink::threads).toList();
        if (!join(lanes, drainTimeout)) {
            LOG.info("not all members have confirmed the end of their streams timeout-ms={}", drainTimeout.toMillis());
        }
        last.forEach(PeerLink::close);
        if (!join(Stream.concat(lanes.stream(), transfers.stream()).toList(), JOIN_TIMEOUT)) {
            LOG.warn("a thread of the transport did not stop in time");
        }
    }

    /** False if one of them still runs after the timeout. */
    private static boolean join(List<Thread> threads, Duration timeout) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        try {
            for (Thread thread : threads) {
                if (!thread.join(Duration.ofNanos(deadlineNanos - System.nanoTime()))) {
                    return false;
                }
            }
            return true;
        } catch (InterruptedException hurry) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
