package io.tenon.api.config;

import io.tenon.api.config.FlagKind.Malformed;
import io.tenon.api.config.NodeConfig.Bootstrap;
import io.tenon.api.config.NodeConfig.Compaction;
import io.tenon.api.config.NodeConfig.LeaseOptions;
import io.tenon.api.config.NodeConfig.Limits;
import io.tenon.api.config.NodeConfig.Storage;
import io.tenon.api.config.NodeConfig.Timing;
import io.tenon.api.config.NodeConfig.Urls;
import io.tenon.api.config.NodeConfig.WatchOptions;
import io.tenon.api.text.Durations;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * From flags to a {@link NodeConfig}. Pure: reads nothing but its argument, the table of flags and the size of the heap, and touches nothing.
 * Reading the {@link NodeConfig#flags()} of a result gives an equal result.
 */
public final class Flags {

    /** Prefix of the framework properties in which the launcher hands the flags to the bundles, one for each of {@link NodeConfig#flags()}. */
    public static final String PROPERTY_PREFIX = "tenon.flag.";

    private static final long DEFAULT_QUOTA_BYTES = 2L << 30;
    /** A quota counts only saved rows, and a second's writes would exceed a smaller one by far. So it keeps etcd's interval between commits. */
    private static final long MIN_LARGE_QUOTA_BYTES = 64 << 20;
    private static final int DEFAULT_BATCH_LIMIT = 10_000;
    private static final Duration LEASE_CHECKPOINT_INTERVAL = Duration.ofMinutes(5);
    /** People write the largest number for "no limit". With this one the largest form of a request, which is that of the v2 API, fits an int. */
    private static final int MAX_REQUEST_BYTES = 512 << 20;

    private Flags() {
    }

    /**
     * Reads and checks all flags, each by itself and together. What only matters for a new data directory is left to
     * {@link BootstrapCheck}.
     *
     * @param given values by name without dashes; those absent get their defaults
     * @throws BadFlagException with etcd's text where etcd has one
     */
    public static NodeConfig parse(Map<String, String> given) {
        Compat compat = compat(given);
        FlagValues values = FlagValues.read(given, compat);
        String name = values.text("name");
        Urls urls = urls(values);
        Timing timing = timing(values);
        requireAdvertisedClients(values);
        CorruptionChecks.check(values);
        String dataDirectory = values.text("data-dir").isEmpty() ? name + ".etcd" : values.text("data-dir");
        String cluster = values.text("initial-cluster").isEmpty() ? UrlList.format(name, urls.initialAdvertisePeer())
                : values.text("initial-cluster");
        Map<String, String> all = values.complete(Map.of("data-dir", dataDirectory, "initial-cluster", cluster));
        LogChoice.of(all);
        DiscoveryChoice.of(all);
        Compaction compaction = CompactionFlags.parse(values);
        LeaseOptions leases = leases(all);
        requireValidCertificates(values);
        // After the others: etcd compares these URLs only when it opens the ports.
        ClientPortChoice.of(all);
        TracingChoice.of(all);
        String walDirectory = values.text("wal-dir");
        return new NodeConfig(name, path("data-dir", dataDirectory), walDirectory.isEmpty() ? Optional.empty() : Optional.of(path("wal-dir", walDirectory)),
                urls, bootstrap(values, cluster), timing, limits(values), storage(values), compaction, leases,
                new WatchOptions(values.durationOrDefault("watch-progress-notify-interval")), compat, Collections.unmodifiableMap(all));
    }

    /** Another locale may accept a path that this one refuses. */
    private static Path path(String flag, String value) {
        try {
            return Path.of(value);
        } catch (InvalidPathException e) {
            throw BadFlagException.refused("--" + flag + "=" + value + " is no path: " + e.getReason());
        }
    }

    /** The names that {@link NodeConfig#flags()} can have, of all versions of etcd. */
    public static Set<String> names() {
        return FlagTable.configuring();
    }

    /** Whether a boolean is on in {@link NodeConfig#flags()}. */
    public static boolean isOn(Map<String, String> flags, String name) {
        return FlagKind.isOn(flags, name);
    }

    /**
     * Reads a duration as {@link Durations#parse} does, such as {@code 1h30m} or {@code 2w}.
     *
     * @throws BadFlagException the text is no duration
     */
    public static Duration duration(String text) {
        return Durations.parse(text).orElseThrow(() -> BadFlagException.refused("\"" + text + "\" is no duration" + Durations.advice(text)));
    }

    /**
     * Reads the value of a flag that etcd or one of its tools has too. These take only Go's notation, which has no days.
     *
     * @throws BadFlagException etcd would refuse the text
     */
    public static Duration etcdDuration(String text) {
        try {
            return GoDuration.parse(text);
        } catch (FlagKind.Malformed malformed) {
            throw BadFlagException.refused("\"" + text + "\" is no duration");
        }
    }

    /** The value of {@code --tenon-compat}, which decides the defaults of other flags. */
    public static Compat compat(Map<String, String> given) {
        String version = given.getOrDefault("tenon-compat", "3.5");
        return Compat.ofMinor(version).orElseThrow(() -> BadFlagException.refused("--tenon-compat must be 3.5, 3.6, 3.7 or 3.8 (set to " + version + ")"));
    }

    private static Urls urls(FlagValues values) {
        var urls = new Urls(values.urls("listen-client-urls"), values.urls("advertise-client-urls"), values.urls("listen-peer-urls"),
                values.urls("initial-advertise-peer-urls"));
        UrlList.checkBindable(urls.listenPeer());
        UrlList.checkBindable(urls.listenClient());
        UrlList.checkHasHost("initial-advertise-peer-urls", urls.initialAdvertisePeer());
        UrlList.checkHasHost("advertise-client-urls", urls.advertiseClient());
        return urls;
    }

    private static Timing timing(FlagValues values) {
        long heartbeatMillis = values.number("heartbeat-interval");
        long electionMillis = values.number("election-timeout");
        requirePositive("heartbeat-interval", heartbeatMillis);
        requirePositive("election-timeout", electionMillis);
        if (electionMillis / 5 < heartbeatMillis) {
            throw BadFlagException.refused(String.format(Locale.ROOT,
                    "--election-timeout[%dms] should be at least as 5 times as --heartbeat-interval[%dms]", electionMillis, heartbeatMillis));
        }
        if (electionMillis > 50_000) {
            throw BadFlagException.refused("--election-timeout[" + electionMillis + "ms] is too long, and should be set less than 50000ms");
        }
        return new Timing(Duration.ofMillis(heartbeatMillis), Duration.ofMillis(electionMillis));
    }

    private static void requirePositive(String flag, long millis) {
        if (millis == 0) {
            throw BadFlagException.refused("--" + flag + " must be >0 (set to 0ms)");
        }
    }

    private static void requireAdvertisedClients(FlagValues values) {
        if (values.isGiven("listen-client-urls") && !values.isGiven("advertise-client-urls")) {
            throw BadFlagException.refused("--advertise-client-urls is required when --listen-client-urls is set explicitly");
        }
    }

    /** Etcd makes the certificates, and so refuses this, even if no port needs them. */
    private static void requireValidCertificates(FlagValues values) {
        boolean forClients = values.bool("auto-tls") && values.text("cert-file").isEmpty() && values.text("key-file").isEmpty();
        boolean forPeers = values.bool("peer-auto-tls") && values.text("peer-cert-file").isEmpty() && values.text("peer-key-file").isEmpty();
        if ((forClients || forPeers) && values.number("self-signed-cert-validity") == 0) {
            throw BadFlagException.refused("selfSignedCertValidity is invalid,it should be greater than 0 (--self-signed-cert-validity)");
        }
    }

    private static Bootstrap bootstrap(FlagValues values, String cluster) {
        var state = values.text("initial-cluster-state").equals("new") ? Bootstrap.State.NEW : Bootstrap.State.EXISTING;
        try {
            return new Bootstrap(UrlList.parseCluster(cluster), state, values.text("initial-cluster-token"));
        } catch (Malformed e) {
            throw BadFlagException.refused("error setting up initial cluster: " + e.getMessage());
        }
    }

    private static Limits limits(FlagValues values) {
        return new Limits(values.count("max-txn-ops"), Math.min(values.count("max-request-bytes"), MAX_REQUEST_BYTES), values.number("max-concurrent-streams"),
                values.duration("grpc-keepalive-min-time"), values.duration("grpc-keepalive-interval"),
                values.duration("grpc-keepalive-timeout"));
    }

    private static Storage storage(FlagValues values) {
        long quotaBytes = values.number("quota-backend-bytes");
        Duration batchInterval = values.duration("backend-batch-interval");
        int batchLimit = values.count("backend-batch-limit");
        Duration usualInterval = Duration.ofMillis(quotaBytes > 0 && quotaBytes < MIN_LARGE_QUOTA_BYTES ? 100 : 1_000);
        return new Storage(values.text("tenon-storage-engine"),
                quotaBytes == 0 ? DEFAULT_QUOTA_BYTES : quotaBytes < 0 ? Long.MAX_VALUE : quotaBytes,
                values.numberOrDefault("snapshot-count"), values.numberOrDefault("snapshot-catchup-entries"),
                batchInterval.isZero() ? usualInterval : batchInterval, batchLimit <= 0 ? DEFAULT_BATCH_LIMIT : batchLimit,
                Math.max(0, values.number("tenon-cache-bytes")),
                !values.bool("unsafe-no-fsync"), values.count("max-snapshots"), values.count("max-wals"));
    }

    private static LeaseOptions leases(Map<String, String> flags) {
        boolean checkpoint = FeatureGates.isOn(FeatureGates.LEASE_CHECKPOINT, flags);
        boolean persist = FeatureGates.isOn(FeatureGates.LEASE_CHECKPOINT_PERSIST, flags);
        if (persist && !checkpoint) {
            throw BadFlagException.refused(
                    "setting experimental-enable-lease-checkpoint-persist requires experimental-enable-lease-checkpoint");
        }
        return new LeaseOptions(checkpoint, persist, LEASE_CHECKPOINT_INTERVAL);
    }
}
