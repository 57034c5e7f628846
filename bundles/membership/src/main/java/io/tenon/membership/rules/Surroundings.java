package io.tenon.membership.rules;

import io.tenon.api.config.NodeConfig;
import io.tenon.spi.transport.PeerCalls;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * What the rules need of their process.
 *
 * @param list        the newest list; a volatile read, on any thread
 * @param incarnation a random number other than 0 that tells this process from every other, also from one with the same disk or a copy of it
 */
public record Surroundings(Settings settings, Supplier<PeerList> list, PeerCalls calls, Scheduler thread, long incarnation) {

    /** The flags that matter for membership. */
    public record Settings(String name, List<String> peerUrls, String token, boolean mayFound, long maxLearners) {

        public static Settings of(NodeConfig config) {
            return new Settings(config.name(), config.urls().initialAdvertisePeer().stream().map(URI::toString).distinct().sorted().toList(),
                    config.bootstrap().token(), config.bootstrap().state() == NodeConfig.Bootstrap.State.NEW,
                    config.number("max-learners"));
        }
    }

    /** The one thread that owns the state of the rules. Thread-safe; after its end it drops all work. */
    public interface Scheduler extends Executor {

        long nowNanos();

        void schedule(Duration delay, Runnable work);

        @Override
        default void execute(Runnable work) {
            schedule(Duration.ZERO, work);
        }
    }

    /** This process, as it describes itself to others. */
    PeerState.Peer peer(long id) {
        return new PeerState.Peer(id, settings.name(), settings.peerUrls(), settings.token(), list.get(), incarnation);
    }
}
