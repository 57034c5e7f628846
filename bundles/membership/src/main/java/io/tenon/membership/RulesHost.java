package io.tenon.membership;

import io.tenon.api.config.NodeConfig;
import io.tenon.membership.rules.PeerList;
import io.tenon.membership.rules.PeersChoice;
import io.tenon.membership.rules.Surroundings;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.tls.DnsResolver;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives the rules their thread, and keeps the list of peers current on another one, because DNS may take long. Thread-safe. */
final class RulesHost implements Surroundings.Scheduler, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RulesHost.class);
    private static final long LOOKUP_PAUSE_MILLIS = 1_000;
    private static final long STOP_TIMEOUT_MILLIS = 1_000;
    /** All components of this bundle share it. An update of the bundle changes it, as a restart does. */
    private static final long INCARNATION = new SecureRandom().nextLong(1, Long.MAX_VALUE);

    private final ScheduledExecutorService rules = thread("tenon-membership");
    private final ScheduledExecutorService lookups = thread("tenon-membership-list");
    private final Surroundings surroundings;
    private volatile boolean failed;
    private volatile PeerList list = new PeerList(List.of(), "it has not been read yet");

    RulesHost(NodeConfig config, PeersChoice choice, PeerCalls calls) {
        surroundings = new Surroundings(Surroundings.Settings.of(config), () -> list, calls, this, INCARNATION);
        PeerLookup lookup = new PeerLookup(choice, DnsResolver.SYSTEM_SERVERS);
        if (choice.source() instanceof PeersChoice.Listed) {
            list = lookup.read();
        } else {
            repeat(() -> update(lookup.read()));
        }
    }

    /** Runs work that may block about once a second. */
    void repeat(Runnable work) {
        lookups.scheduleWithFixedDelay(() -> guarded(work), 0, LOOKUP_PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Runs work that may block once, unless the rounds have ended. */
    void runBlocking(Runnable work) {
        try {
            lookups.execute(() -> guarded(work));
        } catch (RejectedExecutionException stopped) {
            LOG.debug("work came after the end of the rounds", stopped);
        }
    }

    /** True after a bug has ended the rounds. */
    boolean hasFailed() {
        return failed;
    }

    private static ScheduledExecutorService thread(String name) {
        return Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().name(name).factory());
    }

    private void update(PeerList next) {
        if (!next.urls().equals(list.urls())) {
            LOG.info("read the list of peers peers={}", next.urls());
        }
        list = next;
    }

    Surroundings surroundings() {
        return surroundings;
    }

    @Override
    public long nowNanos() {
        return System.nanoTime();
    }

    @Override
    public void schedule(Duration delay, Runnable work) {
        try {
            rules.schedule(() -> guarded(work), delay.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException stopped) {
            LOG.debug("an answer came after the end of the rounds", stopped);
        }
    }

    /** The member serves on without its rounds; a restart of the bundle begins them again. */
    private void guarded(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | Error bug) {
            failed = true;
            LOG.error("a round of managed membership failed; restart the bundle membership", bug);
        }
    }

    /** A lookup cannot be interrupted; its thread ends after it. */
    @Override
    public void close() {
        lookups.shutdownNow();
        rules.shutdownNow();
        try {
            if (!rules.awaitTermination(STOP_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)) {
                LOG.warn("the thread of managed membership does not end");
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
