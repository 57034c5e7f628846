package io.tenon.bench;

import io.tenon.bench.ClusterUnderTest.Security;
import picocli.CommandLine.Option;

/** The size and the load of the Kubernetes cluster that {@code control-plane} imitates. */
final class ControlPlaneOptions {
    private static final int MAX_POD_BYTES = 100_000;

    @Option(names = "--pods", defaultValue = "30000", description = "pods (default: ${DEFAULT-VALUE})")
    int pods;

    @Option(names = "--pod-size", converter = UnitConverter.Bytes.class, defaultValue = "10240",
            description = "bytes of a pod. A page of the list has 10,000, and TENON_BENCH_HEAP has to be "
            + "larger than a page (default: ${DEFAULT-VALUE})")
    int podBytes;

    @Option(names = "--nodes", defaultValue = "5000", description = "node leases (default: ${DEFAULT-VALUE})")
    int nodes;

    @Option(names = "--load", defaultValue = "1", description = "factor of the rates, which are 500 node leases, 400 pod updates, 400 gets and 200 events a "
            + "second (default: ${DEFAULT-VALUE})")
    double load;

    @Option(names = "--compact-every", converter = UnitConverter.Seconds.class, defaultValue = "15",
            description = "seconds between compactions; Kubernetes takes 300 (default: ${DEFAULT-VALUE})")
    int compactionSeconds;

    @Option(names = "--no-tls", description = "run clients and peers without TLS. By default both have RSA certificates, as with kubeadm")
    private boolean cleartext;

    Security security() {
        return Security.of(!cleartext);
    }

    void validate() {
        if (pods < 1 || nodes < 1 || compactionSeconds < 1 || !(load > 0)) {
            throw new IllegalArgumentException("--pods, --nodes, --load and --compact-every must be positive");
        }
        if (podBytes < ObjectValues.MIN_BYTES || podBytes > MAX_POD_BYTES) {
            throw new IllegalArgumentException("--pod-size must be between " + ObjectValues.MIN_BYTES + " and " + MAX_POD_BYTES);
        }
    }

    /** The same load on fewer pods. */
    ControlPlaneOptions withPods(int count) {
        ControlPlaneOptions smaller = new ControlPlaneOptions();
        smaller.pods = Math.min(pods, count);
        smaller.podBytes = podBytes;
        smaller.nodes = Math.min(nodes, count);
        smaller.load = load;
        smaller.compactionSeconds = compactionSeconds;
        return smaller;
    }
}
