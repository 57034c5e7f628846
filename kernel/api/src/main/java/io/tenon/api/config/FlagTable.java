package io.tenon.api.config;

import static io.tenon.api.config.FlagKind.BOOL;
import static io.tenon.api.config.FlagKind.COMMA_LIST;
import static io.tenon.api.config.FlagKind.DURATION;
import static io.tenon.api.config.FlagKind.FALLBACK;
import static io.tenon.api.config.FlagKind.INT;
import static io.tenon.api.config.FlagKind.PHASE;
import static io.tenon.api.config.FlagKind.STATE;
import static io.tenon.api.config.FlagKind.TEXT;
import static io.tenon.api.config.FlagKind.UINT;
import static io.tenon.api.config.FlagKind.UINT32;
import static io.tenon.api.config.FlagKind.URLS;

import io.tenon.api.config.BundleFlags.Setting;
import io.tenon.api.config.Flag.Group;
import io.tenon.api.config.Flag.Standing;
import io.tenon.api.config.Flag.Versions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All flags as data: etcd's, how Tenon treats them, the kernel's own, and those of {@link DeclaredFlags bundles}. A flag that changed between
 * versions of etcd has a row for each. A node accepts the flags of all versions: a command line outlives an update of the cluster, and its node must
 * still start.
 */
public final class FlagTable {

    /** Old names that etcd 3.6 keeps beside the new ones until 3.7. */
    static final String EXPERIMENTAL = "experimental-";

    /** The server's own flags that every reader follows. A bundle that reads one names it in its declaration. */
    private static final Set<String> LIVE = Set.of("quota-backend-bytes", "backend-batch-interval", "backend-batch-limit", "snapshot-count", "max-snapshots",
            "snapshot-catchup-entries", "max-wals", "auto-compaction-mode", "auto-compaction-retention", "compaction-batch-limit", "compaction-sleep-interval",
            "max-txn-ops", "max-request-bytes", "max-concurrent-streams", "grpc-keepalive-min-time", "grpc-keepalive-interval", "grpc-keepalive-timeout",
            "enable-grpc-gateway", "enable-v2", "cors", "host-whitelist", "watch-progress-notify-interval", "corrupt-check-time", "compact-hash-check-time",
            "raft-read-timeout", "raft-write-timeout", "pre-vote", "strict-reconfig-check", "downgrade-check-time", "bcrypt-cost",
            "auth-token-ttl", "log-level", "log-format", "log-outputs", "enable-log-rotation", "log-rotation-config-json", "enable-pprof", "metrics",
            "warning-apply-duration", "warning-unary-request-duration", "enable-distributed-tracing", "distributed-tracing-address",
            "distributed-tracing-service-name", "distributed-tracing-instance-id", "distributed-tracing-sampling-rate");

    private static final List<Flag> ROWS = new ArrayList<>();
    private static final Set<String> NAMES = new HashSet<>();
    private static final Map<String, RefusedRange> REFUSED_LIVE = new HashMap<>();

    /** The numbers in {@code [from, minimum)}. Those below have a meaning of their own, such as "no limit". */
    private record RefusedRange(long from, long minimum) {
    }

    static {
        member();
        clustering();
        storage();
        security();
        monitoring();
        proxy();
        experimental();
        renamed();
        tenon();
        legacy();
    }

    private FlagTable() {
    }

    /** All flags by name as a node of one etcd version has them, in the order of the help text; those of other versions are as they were or will be. */
    public static Map<String, Flag> of(Compat compat) {
        var flags = new LinkedHashMap<String, Flag>();
        for (Flag row : ROWS) {
            flags.merge(row.name(), row, (before, next) -> next.versions().include(compat) || next.versions().areBefore(compat) ? next : before);
        }
        DeclaredFlags.flags().forEach(declared -> flags.put(declared.flag().name(), declared.flag()));
        return flags;
    }

    /** As {@link #of}, but without experimental names that have a newer one, or a feature gate. */
    public static List<Flag> newestNames(Compat compat) {
        return of(compat).values().stream().filter(flag -> flag.newName().isEmpty()).toList();
    }

    /** A flag by name, whichever version it is of; the command line is read before the version is known. */
    public static Optional<Flag> find(String name) {
        return ROWS.stream().filter(row -> row.name().equals(name)).findFirst().or(() -> DeclaredFlags.find(name));
    }

    /** True if a flag can change while the node runs. The flag of a bundle can, unless the bundle says otherwise. */
    public static boolean isLive(String name) {
        return LIVE.contains(name) || DeclaredFlags.owner(name).isPresent() && !DeclaredFlags.has(name, BundleFlags.Trait.ENABLES_AUTH)
                && !DeclaredFlags.isListed(Setting.READ_AT_START, name) && !DeclaredFlags.isListed(Setting.MANAGES_MEMBERS_WITH, name);
    }

    /**
     * Why a running node does not change a flag to this value, with which it would refuse or block ordinary requests. A start accepts it, as etcd does.
     *
     * @param config has the new value
     */
    public static Optional<String> liveRefusal(String name, NodeConfig config) {
        return Optional.ofNullable(REFUSED_LIVE.get(name)).filter(range -> config.number(name) >= range.from && config.number(name) < range.minimum)
                .map(range -> "--" + name + "=" + config.text(name) + " would refuse the requests of clients; it has to be at least " + range.minimum);
    }

    /** True for a flag that no bundle has to declare. */
    static boolean isBuiltIn(String name) {
        return NAMES.contains(name);
    }

    /** Names of the flags that are part of a node's configuration, of all versions. */
    static Set<String> configuring() {
        return Stream.concat(ROWS.stream(), DeclaredFlags.flags().stream().map(BundleFlags.Declared::flag))
                .filter(row -> row.standing() != Standing.COMMAND && row.standing() != Standing.LEGACY).map(Flag::name)
                .collect(Collectors.toUnmodifiableSet());
    }

    private static void member() {
        served(Group.MEMBER, "name", TEXT, "default", "human-readable name of this member");
        served(Group.MEMBER, "data-dir", TEXT, "", "path to the data directory (default ${name}.etcd)");
        served(Group.MEMBER, "wal-dir", TEXT, "", "path to a dedicated WAL directory (default inside the data directory)");
        row(Group.MEMBER, "snapshot-count", UINT, "100000", "applied entries between snapshots of the log", Standing.SERVED, Versions.ONLY_3_5);
        row(Group.MEMBER, "snapshot-count", UINT, "10000", "applied entries between snapshots of the log", Standing.SERVED, Versions.FROM_3_6);
        served(Group.MEMBER, "heartbeat-interval", UINT, "100", "milliseconds between heartbeats");
        served(Group.MEMBER, "election-timeout", UINT, "1000", "milliseconds without a leader before an election");
        served(Group.MEMBER, "initial-election-tick-advance", BOOL, "true", "elect as soon as most members are connected, not after an election timeout");
        served(Group.MEMBER, "listen-peer-urls", URLS, "http://localhost:2380", "URLs to listen on for peers: http, https, unix or unixs");
        served(Group.MEMBER, "listen-client-urls", URLS, "http://localhost:2379", "URLs to listen on for clients, gRPC and HTTP: http, https, unix or unixs");
        served(Group.MEMBER, "listen-client-http-urls", TEXT, "", "URLs to listen on for HTTP only; the client URLs then serve gRPC only");
        row(Group.MEMBER, "max-snapshots", UINT, "5", "snapshot files to keep (0 keeps all)", Standing.SERVED, Versions.UNTIL_3_7);
        served(Group.MEMBER, "max-wals", UINT, "5", "released WAL files to keep (0 keeps all)");
        served(Group.MEMBER, "socket-reuse-port", BOOL, "false", "set SO_REUSEPORT on listeners");
        served(Group.MEMBER, "socket-reuse-address", BOOL, "false", "set SO_REUSEADDR on listeners (always set)");
        served(Group.MEMBER, "raft-read-timeout", DURATION, "5s", "read timeout of peer connections");
        served(Group.MEMBER, "raft-write-timeout", DURATION, "5s", "write timeout of peer connections");
    }

    private static void clustering() {
        served(Group.CLUSTERING, "initial-advertise-peer-urls", URLS, "http://localhost:2380", "peer URLs of this member to advertise to the cluster");
        served(Group.CLUSTERING, "initial-cluster", TEXT, "", "first members as name=url,... (default ${name}=${initial-advertise-peer-urls})");
        served(Group.CLUSTERING, "initial-cluster-state", STATE, "new", "'new' for a new cluster, 'existing' to join one");
        served(Group.CLUSTERING, "initial-cluster-token", TEXT, "etcd-cluster", "cluster token, unique for each new cluster");
        served(Group.CLUSTERING, "advertise-client-urls", URLS, "http://localhost:2379", "client URLs of this member to advertise");
        row(Group.CLUSTERING, "discovery", TEXT, "", "URL of a v2 discovery service", Standing.DEFAULT_ONLY, Versions.UNTIL_3_6);
        row(Group.CLUSTERING, "discovery-fallback", FALLBACK, "proxy", "what to do when v2 discovery fails", Standing.NO_EFFECT, Versions.ONLY_3_5);
        row(Group.CLUSTERING, "discovery-fallback", FALLBACK, "exit", "what to do when v2 discovery fails", Standing.NO_EFFECT, Versions.FROM_3_6);
        row(Group.CLUSTERING, "discovery-proxy", TEXT, "", "HTTP proxy for v2 discovery", Standing.DEFAULT_ONLY, Versions.UNTIL_3_6);
        served(Group.CLUSTERING, "discovery-srv", TEXT, "", "DNS domain whose SRV records name the cluster's members");
        served(Group.CLUSTERING, "discovery-srv-name", TEXT, "", "suffix of the SRV service name, for several clusters in a domain");
        discovery();
        served(Group.CLUSTERING, "strict-reconfig-check", BOOL, "true", "refuse membership changes that would lose quorum");
        row(Group.CLUSTERING, "max-learners", INT, "1", "maximum number of learners in the cluster", Standing.SERVED, Versions.FROM_3_6);
        served(Group.CLUSTERING, "pre-vote", BOOL, "true", "add a PreVote phase to elections, so that a returning member does not disrupt the leader");
        served(Group.CLUSTERING, "enable-v2", BOOL, "false", "serve the v2 API from the start; etcd does so up to 3.5, Tenon in every version");
        row(Group.CLUSTERING, "v2-deprecation", PHASE, "not-yet", "v2 deprecation phase; v2 data is always kept", Standing.NO_EFFECT, Versions.ONLY_3_5);
        row(Group.CLUSTERING, "v2-deprecation", PHASE, "write-only", "v2 deprecation phase; v2 data is always kept", Standing.NO_EFFECT,
                Versions.FROM_3_6_TO_3_7);
    }

    /** v3 discovery. */
    private static void discovery() {
        from36("discovery-endpoints", COMMA_LIST, "", "comma-separated endpoints of the discovery cluster (etcd v3)");
        from36("discovery-token", TEXT, "", "token of the new cluster, the same for all its members");
        from36("discovery-dial-timeout", DURATION, "2s", "dial timeout of the discovery cluster");
        from36("discovery-request-timeout", DURATION, "5s", "request timeout of the discovery cluster");
        from36("discovery-keepalive-time", DURATION, "2s", "interval of keepalive pings to the discovery cluster");
        from36("discovery-keepalive-timeout", DURATION, "6s", "timeout of a keepalive ping");
        from36("discovery-insecure-transport", BOOL, "true", "connect without TLS to endpoints that do not say https");
        from36("discovery-insecure-skip-tls-verify", BOOL, "false", "do not verify the discovery server's certificate (insecure)");
        from36("discovery-cert", TEXT, "", "client certificate for the discovery cluster (PEM)");
        from36("discovery-key", TEXT, "", "private key of that certificate");
        from36("discovery-cacert", TEXT, "", "trusted CA certificates for the discovery cluster (PEM)");
        from36("discovery-user", TEXT, "", "user name, or name:password, for the discovery cluster");
        from36("discovery-password", TEXT, "", "password for the discovery cluster");
    }

    private static void storage() {
        served(Group.STORAGE, "quota-backend-bytes", INT, "0", "backend quota in bytes, beyond which writes are refused (0: 2 GiB, negative: no quota)");
        refusedLive("quota-backend-bytes", 1, 1 << 20);
        served(Group.STORAGE, "backend-batch-interval", DURATION, "0s", "maximum time between backend commits (0: 1s; 100ms if the quota is tiny)");
        served(Group.STORAGE, "backend-batch-limit", INT, "0", "maximum operations between backend commits (0: 10000)");
        row(Group.STORAGE, "backend-bbolt-freelist-type", TEXT, "map", "only tunes bbolt", Standing.NO_EFFECT, Versions.ALL);
        served(Group.STORAGE, "auto-compaction-mode", TEXT, "periodic", "'periodic' or 'revision'");
        served(Group.STORAGE, "auto-compaction-retention", TEXT, "0", "how much history to keep: hours, a duration, or revisions (0: all)");
        served(Group.STORAGE, "max-txn-ops", UINT, "128", "maximum operations in a transaction");
        // A lock of etcd's client has two operations in a branch.
        refusedLive("max-txn-ops", 0, 2);
        served(Group.STORAGE, "max-request-bytes", UINT, "1572864", "maximum request size in bytes");
        refusedLive("max-request-bytes", 0, 1 << 10);
        served(Group.STORAGE, "max-concurrent-streams", UINT32, "4294967295", "maximum concurrent streams of a client connection");
        // A client's watches and the renewals of its leases each hold a stream, and its calls need another.
        refusedLive("max-concurrent-streams", 1, 3);
        served(Group.STORAGE, "enable-grpc-gateway", BOOL, "true", "serve JSON over HTTP (gRPC gateway)");
        served(Group.STORAGE, "grpc-keepalive-min-time", DURATION, "5s", "minimum interval of keepalive pings from clients");
        served(Group.STORAGE, "grpc-keepalive-interval", DURATION, "2h0m0s", "interval of keepalive pings to idle clients (0: never)");
        served(Group.STORAGE, "grpc-keepalive-timeout", DURATION, "20s", "timeout of a keepalive ping to a client");
    }

    private static void security() {
        clientSecurity();
        peerSecurity();
        served(Group.SECURITY, "self-signed-cert-validity", UINT, "1", "validity of self-signed certificates in years");
        served(Group.SECURITY, "cipher-suites", COMMA_LIST, "", "comma-separated TLS 1.2 cipher suites for clients and peers (default: Java's)");
        served(Group.SECURITY, "tls-min-version", TEXT, "TLS1.2", "oldest TLS version: 'TLS1.2' or 'TLS1.3'");
        served(Group.SECURITY, "tls-max-version", TEXT, "", "newest TLS version: 'TLS1.2' or 'TLS1.3' (default: the newest)");
        served(Group.SECURITY, "cors", TEXT, "",
                "comma-separated origins whose web pages may use the member, '*' for all (default: its own host and localhost)");
        served(Group.SECURITY, "host-whitelist", TEXT, "",
                "comma-separated host names accepted in HTTP requests without TLS, '*' for all (default: from browsers, known names)");
        served(Group.AUTH, "auth-token", TEXT, "simple", "type of auth token: 'simple', or 'jwt' with its options");
        served(Group.AUTH, "bcrypt-cost", UINT, "10", "bcrypt cost of password hashes");
        served(Group.AUTH, "auth-token-ttl", UINT, "300", "lifetime of an idle simple token in seconds");
    }

    private static void clientSecurity() {
        served(Group.SECURITY, "cert-file", TEXT, "", "server certificate for clients (PEM)");
        served(Group.SECURITY, "key-file", TEXT, "", "private key of that certificate");
        served(Group.SECURITY, "client-cert-auth", BOOL, "false", "require client certificates; their common name logs a user in");
        served(Group.SECURITY, "trusted-ca-file", TEXT, "", "trusted CA certificates for clients (PEM); requires client certificates");
        served(Group.SECURITY, "client-cert-allowed-hostname", TEXT, "", "comma-separated host names allowed in client certificates");
        served(Group.SECURITY, "client-crl-file", TEXT, "", "certificate revocation list for clients (CRL)");
        served(Group.SECURITY, "auto-tls", BOOL, "false", "encrypt client traffic with a generated self-signed certificate");
        row(Group.SECURITY, "client-cert-file", TEXT, "", "client certificate of etcd's gRPC gateway; Tenon's needs none", Standing.NO_EFFECT, Versions.ALL);
        row(Group.SECURITY, "client-key-file", TEXT, "", "private key of that certificate", Standing.NO_EFFECT, Versions.ALL);
    }

    private static void peerSecurity() {
        served(Group.SECURITY, "peer-cert-file", TEXT, "", "server certificate for peers (PEM)");
        served(Group.SECURITY, "peer-key-file", TEXT, "", "private key of that certificate");
        served(Group.SECURITY, "peer-client-cert-file", TEXT, "", "client certificate for peers (default: the server certificate)");
        served(Group.SECURITY, "peer-client-key-file", TEXT, "", "private key of that certificate");
        served(Group.SECURITY, "peer-client-cert-auth", BOOL, "false", "require client certificates from peers");
        served(Group.SECURITY, "peer-trusted-ca-file", TEXT, "", "trusted CA certificates for peers (PEM)");
        served(Group.SECURITY, "peer-cert-allowed-cn", TEXT, "", "comma-separated common names allowed in peer certificates");
        served(Group.SECURITY, "peer-cert-allowed-hostname", TEXT, "", "comma-separated host names allowed in peer certificates");
        served(Group.SECURITY, "peer-auto-tls", BOOL, "false", "encrypt peer traffic with generated self-signed certificates");
        served(Group.SECURITY, "peer-crl-file", TEXT, "", "certificate revocation list for peers (CRL)");
    }

    private static void monitoring() {
        served(Group.MONITORING, "listen-metrics-urls", TEXT, "", "URLs to listen on for metrics and health only");
        served(Group.MONITORING, "enable-pprof", BOOL, "false", "serve thread dumps and flight recordings below /debug/pprof/");
        served(Group.MONITORING, "metrics", TEXT, "basic", "'basic', or 'extensive' with latency histograms of gRPC calls");
        served(Group.LOGGING, "logger", TEXT, "zap", "only 'zap'");
        served(Group.LOGGING, "log-outputs", COMMA_LIST, "default", "comma-separated list: 'default', 'stderr', 'stdout', 'systemd/journal' or file paths");
        served(Group.LOGGING, "log-level", TEXT, "info", "debug, info, warn, error, panic or fatal");
        served(Group.LOGGING, "enable-log-rotation", BOOL, "false", "enable rotation of the log file");
        served(Group.LOGGING, "log-rotation-config-json", TEXT, LogRotation.DEFAULT, "maxsize in MB, maxage in days, maxbackups (0: no limit); compress: gzip");
        row(Group.LOGGING, "log-format", TEXT, "json", "'json', or 'console' for people", Standing.SERVED, Versions.FROM_3_6);
    }

    private static void proxy() {
        row(Group.PROXY, "proxy", FlagKind.PROXY, "off", "run as v2 proxy: 'off', 'readonly' or 'on'", Standing.DEFAULT_ONLY, Versions.ONLY_3_5);
        new TreeMap<>(Map.of("failure-wait", "5000", "refresh-interval", "30000", "dial-timeout", "1000", "write-timeout", "5000", "read-timeout", "0"))
                .forEach((name, millis) -> row(Group.PROXY, "proxy-" + name, UINT, millis, "milliseconds; only tunes the v2 proxy", Standing.NO_EFFECT,
                        Versions.ONLY_3_5));
    }

    private static void experimental() {
        row(Group.EXPERIMENTAL, "experimental-initial-corrupt-check", BOOL, "false", "check for data corruption against the other members before serving",
                Standing.SERVED, Versions.UNTIL_3_6);
        renamed(Group.STORAGE, "corrupt-check-time", DURATION, "0s", "interval of corruption checks among all members (0s: never)");
        row(Group.EXPERIMENTAL, "experimental-compact-hash-check-enabled", BOOL, "false", "check compaction hashes of all members for corruption",
                Standing.SERVED, Versions.UNTIL_3_6);
        renamed(Group.STORAGE, "compact-hash-check-time", DURATION, "1m0s", "interval of compaction hash checks, if they are enabled");
        row(Group.EXPERIMENTAL, "experimental-stop-grpc-service-on-defrag", BOOL, "false", "report NOT_SERVING to gRPC health checks during defragmentation",
                Standing.SERVED, Versions.UNTIL_3_6);
        row(Group.EXPERIMENTAL, "experimental-enable-v2v3", TEXT, "", "serve the v2 API from v3 data below this prefix", Standing.DEFAULT_ONLY,
                Versions.ONLY_3_5);
        row(Group.EXPERIMENTAL, "experimental-txn-mode-write-with-shared-buffer", BOOL, "true", "only tunes bbolt", Standing.NO_EFFECT,
                Versions.UNTIL_3_6);
        row(Group.EXPERIMENTAL, "experimental-enable-lease-checkpoint", BOOL, "false", "replicate the remaining TTL of leases",
                Standing.SERVED, Versions.UNTIL_3_6);
        row(Group.EXPERIMENTAL, "experimental-enable-lease-checkpoint-persist", BOOL, "false", "keep the replicated TTLs over restarts", Standing.SERVED,
                Versions.UNTIL_3_6);
        served(Group.UNSAFE, "force-new-cluster", BOOL, "false", "force a new one-member cluster from this data directory");
        served(Group.UNSAFE, "unsafe-no-fsync", BOOL, "false", "disable fsync (unsafe, will cause data loss)");
        served(Group.UNSAFE, "tenon-unsafe-rejoin", BOOL, "false", "start a member that has lost its data under its old id (may lose acknowledged writes)");
    }

    /** Flags that lost their prefix in etcd 3.6. */
    private static void renamed() {
        renamed(Group.SECURITY, "peer-skip-client-san-verification", BOOL, "false", "skip verification of the SAN in client certificates of peers");
        renamed(Group.STORAGE, "compaction-batch-limit", INT, "1000", "maximum revisions deleted in each compaction batch");
        renamed(Group.STORAGE, "compaction-sleep-interval", DURATION, "10ms", "sleep interval between compaction batches");
        renamed(Group.STORAGE, "watch-progress-notify-interval", DURATION, "10m0s", "interval of progress notifications to idle watchers");
        renamed(Group.STORAGE, "snapshot-catchup-entries", UINT, "5000", "entries kept for slow followers after a snapshot of the log");
        renamed(Group.CLUSTERING, "downgrade-check-time", DURATION, "5s", "interval at which the leader checks whether a downgrade is complete");
        renamed(Group.MEMBER, "memory-mlock", BOOL, "false", "lock the process's memory with mlock, so that it is not swapped");
        renamed(Group.MONITORING, "warning-apply-duration", DURATION, "100ms", "log a warning for a request that takes longer to apply");
        row(Group.EXPERIMENTAL, EXPERIMENTAL + "warning-unary-request-duration", DURATION, "300ms", "log a warning for a call that takes longer to answer",
                Standing.SERVED, Versions.ONLY_3_6);
        row(Group.MONITORING, "warning-unary-request-duration", DURATION, "300ms", "log a warning for a call that takes longer to answer", Standing.SERVED,
                Versions.FROM_3_6);
        renamed(Group.STORAGE, "bootstrap-defrag-threshold-megabytes", UINT, "0", "defragment at start if that frees this many megabytes (0: never)");
        row(Group.EXPERIMENTAL, "feature-gates", COMMA_LIST, "", "Name=true,... (" + String.join(", ", FeatureGates.TURNABLE) + ")", Standing.SERVED,
                Versions.FROM_3_6);
        tracing();
    }

    private static void tracing() {
        renamed(Group.MONITORING, "enable-distributed-tracing", BOOL, "false", "send traces of requests to a collector (OpenTelemetry)");
        renamed(Group.MONITORING, "distributed-tracing-address", TEXT, "localhost:4317", "host and port of the trace collector (OTLP over gRPC, without TLS)");
        renamed(Group.MONITORING, "distributed-tracing-service-name", TEXT, "etcd", "name of the service in traces");
        renamed(Group.MONITORING, "distributed-tracing-instance-id", TEXT, "", "name of this member in traces");
        renamed(Group.MONITORING, "distributed-tracing-sampling-rate", INT, "0", "traced requests per million, of those without a trace context");
    }

    private static void tenon() {
        served(Group.TENON, "tenon-compat", TEXT, "3.5", "etcd version to follow: 3.5 to 3.8 (default: that of the data directory and the cluster)");
        served(Group.TENON, "tenon-storage-engine", TEXT, "mvstore",
                "storage engine of a new data directory; an existing one keeps its engine, and one of etcd gets bolt unless this flag is given");
        served(Group.TENON, "profile", TEXT, "full", "which bundles to run: a section of conf/profiles.conf");
        served(Group.TENON, "tenon-bundles", COMMA_LIST, "", "comma-separated changes of the profile: name or @group adds bundles, -name leaves one out");
        served(Group.TENON, "tenon-require-auth", BOOL, "false", "end the start if authentication is off; ETCD_ROOT_PASSWORD turns this on");
        served(Group.TENON, "tenon-cache-bytes", INT, "0", "page cache of the storage engine in bytes (0: the engine's default)");
        served(Group.TENON, "tenon-storage-check-interval", DURATION, "1h", "pause of 1s or more between checks of the store for damage (0s: no regular ones)");
        row(Group.COMMAND, "config-file", TEXT, "", "YAML configuration file; all other flags and variables are ignored", Standing.COMMAND, Versions.ALL);
        row(Group.COMMAND, "version", BOOL, "false", "print the version and exit", Standing.COMMAND, Versions.ALL);
        row(Group.COMMAND, "help", BOOL, "false", "print this and exit", Standing.COMMAND, Versions.ALL);
    }

    private static void legacy() {
        for (String name : List.of("cluster-active-size", "cluster-remove-delay", "cluster-sync-interval", "config", "force",
                "max-result-buffer", "max-retry-attempts", "peer-heartbeat-interval", "peer-election-timeout", "retry-interval", "snapshot",
                "v", "vv", "test.coverprofile", "test.outputdir")) {
            row(Group.COMMAND, name, TEXT, "", "ignored", Standing.LEGACY, Versions.ALL);
        }
    }

    private static void served(Group group, String name, FlagKind kind, String value, String help) {
        row(group, name, kind, value, help, Standing.SERVED, Versions.ALL);
    }

    private static void refusedLive(String name, long from, long minimum) {
        REFUSED_LIVE.put(name, new RefusedRange(from, minimum));
    }

    private static void from36(String name, FlagKind kind, String value, String help) {
        row(Group.CLUSTERING, name, kind, value, help, Standing.SERVED, Versions.FROM_3_6);
    }

    private static void renamed(Group group, String name, FlagKind kind, String value, String help) {
        row(Group.EXPERIMENTAL, EXPERIMENTAL + name, kind, value, help, Standing.SERVED, Versions.UNTIL_3_6);
        row(group, name, kind, value, help, Standing.SERVED, Versions.FROM_3_6);
    }

    private static void row(Group group, String name, FlagKind kind, String value, String help, Standing standing, Versions versions) {
        ROWS.add(new Flag(name, kind, value, help, group, standing, versions));
        NAMES.add(name);
    }
}
