package io.tenon.embedded;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** One member of an embedded cluster, with its faults. Thread-safe. */
public final class TenonMember {
    private static final Duration SLOWEST_DISK = Duration.ofHours(1);

    private final Tenon cluster;
    private final int number;
    private final Path dataDirectory;
    private final String endpoint;

    TenonMember(Tenon cluster, int number, Path dataDirectory, String endpoint) {
        this.cluster = cluster;
        this.number = number;
        this.dataDirectory = dataDirectory;
        this.endpoint = endpoint;
    }

    /**
     * Its place in the cluster.
     *
     * @return from 1
     */
    public int number() {
        return number;
    }

    /**
     * Its name in the member list.
     *
     * @return {@code m1}, {@code m2} and so on, or the name that {@link TenonBuilder#members(String...)} was given
     */
    public String name() {
        return cluster.identityOf(number).name();
    }

    /**
     * Its URL for clients.
     *
     * @return the same through kills and restarts
     */
    public String endpoint() {
        return endpoint;
    }

    /**
     * The host of its {@link #endpoint()}.
     *
     * @return {@code 127.0.0.1}
     */
    public String host() {
        return URI.create(endpoint).getHost();
    }

    /**
     * The port of its {@link #endpoint()}.
     *
     * @return the same through kills and restarts
     */
    public int port() {
        return URI.create(endpoint).getPort();
    }

    /**
     * Its peer URL in the member list. Nothing listens there, because members exchange their messages within one process.
     *
     * @return such as {@code http://m1.invalid:2380}
     */
    public String peerUrl() {
        return cluster.identityOf(number).peerUrl();
    }

    /**
     * The lines that its threads have logged from INFO up. They stay through restarts and resets, and can be read while the member is stopped.
     *
     * @return the last 5,000, the oldest first; each has the time, the level and the text, which may include a stack trace
     */
    public List<String> log() {
        return List.copyOf(cluster.call("log", List.of(Integer.toString(number))));
    }

    /**
     * Its data directory.
     *
     * @return one that a server of Tenon can be started on, once the member has stopped
     */
    public Path dataDirectory() {
        return dataDirectory;
    }

    /**
     * Whether it runs.
     *
     * @return false from {@link #kill()} or {@link #stop()} until {@link #restart()}
     */
    public boolean isRunning() {
        return Boolean.parseBoolean(cluster.call("running", number));
    }

    /** Ends it as a crash does: connections are reset, calls get no answer, and a leader does not hand over. It keeps its data and its port. Idempotent. */
    public void kill() {
        cluster.call("kill", number);
    }

    /**
     * Stops it as SIGTERM stops a server: a leader hands over, and calls that have begun are answered. It keeps its data and its port for {@link #restart()}.
     * Returns when the other members follow a leader, or without waiting for one if they are no majority. Idempotent.
     */
    public void stop() {
        cluster.call("stop", number);
    }

    /** Starts it again, after a kill if it runs. Returns when it serves the leader's data, or at once if it reaches no majority. */
    public void restart() {
        cluster.call("restart", number);
    }

    /** Cuts its links to all other members, until {@link Tenon#reconnect()}. Clients still reach it. */
    public void isolate() {
        cluster.members().stream().filter(other -> other != this).forEach(other -> cluster.disconnect(number, other.number));
    }

    /**
     * Delays each write to its log. No method waits for this member while the delay is more than half a second.
     *
     * @param delay up to an hour; zero ends the fault
     */
    public void slowDisk(Duration delay) {
        if (delay.isNegative() || delay.compareTo(SLOWEST_DISK) > 0) {
            throw new IllegalArgumentException("the delay of a disk is between zero and an hour, not " + delay);
        }
        cluster.call("delay-disk", number, delay.toNanos());
    }

    @Override
    public String toString() {
        return "member " + number;
    }
}
