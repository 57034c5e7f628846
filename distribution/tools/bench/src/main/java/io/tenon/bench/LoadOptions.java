package io.tenon.bench;

import java.io.File;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The options of all loads. */
final class LoadOptions {
    @Option(names = "--endpoints", split = ",", defaultValue = "127.0.0.1:2379", paramLabel = "HOST:PORT",
            description = "endpoints, over which the connections are distributed (default: ${DEFAULT-VALUE})")
    List<String> endpoints;

    @Option(names = "--cacert", paramLabel = "FILE", description = "connect with TLS; trusted CA certificates (PEM)")
    Optional<File> authorities = Optional.empty();

    @Option(names = "--cert", paramLabel = "FILE", description = "client certificate (PEM)")
    Optional<File> certificate = Optional.empty();

    @Option(names = "--key", paramLabel = "FILE", description = "its key (PEM)")
    Optional<File> key = Optional.empty();

    @Option(names = "--user", paramLabel = "NAME[:PASSWORD]", description = "log in as this user, who must be allowed to use the keys")
    Optional<String> user = Optional.empty();

    @Option(names = "--password", paramLabel = "PASSWORD", defaultValue = "${env:ETCDCTL_PASSWORD}",
            description = "password, if it is not in --user (default: $$ETCDCTL_PASSWORD)")
    Optional<String> password = Optional.empty();

    @Option(names = "--connections", defaultValue = "1", description = "TCP connections (default: ${DEFAULT-VALUE})")
    int connections;

    @Option(names = "--clients", defaultValue = "1", description = "requests in flight, spread over the connections (default: ${DEFAULT-VALUE})")
    int clients;

    @Option(names = "--key-size", converter = UnitConverter.Bytes.class, defaultValue = "32", description = "bytes of a key (default: ${DEFAULT-VALUE})")
    int keySizeBytes;

    @Option(names = "--value-size", converter = UnitConverter.Bytes.class, defaultValue = "256", description = "bytes of a value (default: ${DEFAULT-VALUE})")
    int valueSizeBytes;

    @Option(names = "--key-space", defaultValue = "100000", description = "distinct keys (default: ${DEFAULT-VALUE})")
    int keySpace;

    @Option(names = "--sequential", description = "take keys in order instead of at random")
    boolean sequential;

    @Option(names = "--rate", defaultValue = "0", description = "requests per second over all clients, 0 for as many as possible; "
            + "latency then counts from the planned start (default: ${DEFAULT-VALUE})")
    int ratePerSecond;

    @Option(names = "--seconds", converter = UnitConverter.Seconds.class, defaultValue = "10", description = "measured time (default: ${DEFAULT-VALUE})")
    int seconds;

    @Option(names = "--warmup", converter = UnitConverter.Seconds.class, defaultValue = "3",
            description = "seconds of load before the measurement (default: ${DEFAULT-VALUE})")
    int warmupSeconds;

    @Option(names = "--total", defaultValue = "0", description = "end the measurement after this many requests if --seconds are not over yet; "
            + "0 for no limit (default: ${DEFAULT-VALUE})")
    long total;

    @Option(names = "--threads", defaultValue = "1", description = "event loops of the generator (default: ${DEFAULT-VALUE})")
    int threads;

    @Option(names = "--pid", split = ",", description = "server processes on this machine: their CPU time and resident memory are reported, summed")
    List<Long> pids = List.of();

    @Option(names = "--seed", defaultValue = "1", description = "seed of the random keys (default: ${DEFAULT-VALUE})")
    long seed;

    @Option(names = "--json", description = "one JSON object at the end instead of text")
    boolean json;

    /** True if each connection knows all endpoints, and uses the connected ones in turn. Otherwise it has one of them. */
    boolean balanced;

    /** @param words as on the command line; the others have their defaults */
    static LoadOptions of(List<String> endpoints, String... words) {
        LoadOptions options = CommandLine.populateCommand(new LoadOptions(), words);
        options.endpoints = endpoints;
        return options;
    }

    /** @throws IllegalArgumentException a number makes no sense */
    void check() {
        require(connections > 0 && clients > 0 && threads > 0, "--connections, --clients and --threads must be positive");
        require(certificate.isPresent() == key.isPresent() && (certificate.isEmpty() || authorities.isPresent()), "--cert needs --key and --cacert");
        require(user.isEmpty() || user.get().contains(":") || password.isPresent(), "--user needs a password: --user NAME:PASSWORD, or --password");
        require(clients >= connections, "--clients must be at least --connections");
        require(keySizeBytes >= KeySpace.SHORTEST_BYTES, "--key-size must be at least " + KeySpace.SHORTEST_BYTES);
        require(valueSizeBytes >= 0 && keySpace > 0 && seconds > 0 && warmupSeconds >= 0 && ratePerSecond >= 0,
                "--value-size, --warmup and --rate must not be negative, --key-space and --seconds must be positive");
    }

    /** @throws IllegalArgumentException requests cannot name so many different keys */
    void checkDistinct(String option, int keys) {
        require(keys > 0 && keys <= keySpace, option + " must be positive and at most --key-space");
    }

    private static void require(boolean holds, String text) {
        if (!holds) {
            throw new IllegalArgumentException(text);
        }
    }
}
