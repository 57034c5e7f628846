package io.tenon.cli;

import io.tenon.api.config.ClientPortChoice;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.SocketFile;
import io.tenon.cli.process.Signals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends the process if its stop hangs, so that a failed node does not stay half alive; or restarts it, if it stops in order to restart. Thread-safe. */
final class StopWatchdog {
    private static final Logger LOG = LoggerFactory.getLogger(StopWatchdog.class);
    private static final Duration POLL = Duration.ofMillis(50);
    /** The disk or the output of the log may be the reason why the stop hangs. */
    private static final Duration LAST_STEPS_TIMEOUT = Duration.ofSeconds(2);
    /** Long, because the usual cause of a slow stop is a starved machine. */
    private static final Duration RESTART_TIMEOUT = Duration.ofSeconds(30);

    private final StopTimer timer;
    private final NodeConfig config;
    private final AtomicBoolean started = new AtomicBoolean();
    private volatile boolean served;

    StopWatchdog(StopTimer timer, NodeConfig config) {
        this.timer = timer;
        this.config = config;
    }

    /** The node has opened its ports, so the socket files of its URLs are its own. */
    void served() {
        served = true;
    }

    /** A stop begins now. Only the first call has an effect. */
    void start() {
        if (started.getAndSet(true)) {
            return;
        }
        long begunNanos = System.nanoTime();
        Instant begun = Instant.now();
        Thread.ofPlatform().daemon().name("tenon-watchdog").start(() -> {
            try {
                while (!timer.isExpired(begunNanos, ServerMain.STOP_MAX)) {
                    Thread.sleep(POLL);
                }
                Duration timeout = ServerMain.isRestarting() ? RESTART_TIMEOUT : LAST_STEPS_TIMEOUT;
                Thread.ofPlatform().daemon().name("tenon-last-steps").start(() -> takeLastSteps(begun)).join(timeout);
                // Where the process does not restart itself, the exit code asks a service manager for that.
                Signals.halt(Integer.getInteger(ServerMain.EXIT_CODE, ServerMain.isRestarting() ? 1 : 0));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private void takeLastSteps(Instant begun) {
        LOG.warn("the stop has timed out, so the process does not wait for it timeout={}s", ServerMain.STOP_MAX.toSeconds());
        removeSocketFiles(begun);
        try {
            // For the data a restart is a crash, as the halt would be.
            ServerMain.prepareNextStart(config, true);
            ServerMain.nextVersion().ifPresent(ServerMain::restartWith);
        } catch (IOException failure) {
            LOG.error("cannot prepare the next start reason=\"{}\"", failure.getMessage());
        }
    }

    /**
     * Removes the socket files of ports that an unfinished stop has not closed.
     *
     * @param begun of the stop; a newer file is of another process
     */
    void removeSocketFiles(Instant begun) {
        if (served) {
            ClientPortChoice clients = ClientPortChoice.of(config.flags());
            Stream.of(clients.all(), clients.http(), clients.metrics(), config.urls().listenPeer()).flatMap(List::stream)
                    .flatMap(url -> SocketFile.of(url).stream()).forEach(file -> removeIfOlder(file.path(), begun));
        }
    }

    private static void removeIfOlder(Path file, Instant limit) {
        try {
            BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            if (found.isOther() && found.lastModifiedTime().toInstant().isBefore(limit)) {
                Files.delete(file);
            }
        } catch (NoSuchFileException closed) {
            // Its port has removed it.
        } catch (IOException failure) {
            LOG.warn("cannot remove a socket file file={} reason=\"{}\"", file, failure.getMessage());
        }
    }
}
