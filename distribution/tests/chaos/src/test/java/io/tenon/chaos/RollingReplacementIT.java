package io.tenon.chaos;

import static io.tenon.chaos.MixedCluster.ETCD;
import static io.tenon.chaos.MixedCluster.JOINING_TENON;
import static org.junit.jupiter.api.Assertions.fail;

import io.tenon.chaos.member.MemberProcess;
import io.tenon.chaos.member.ProcessCluster;
import io.tenon.harness.ServerKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Members are replaced one by one under load: a new one is added, started and serves, then the old one is removed. Clients lose no data. */
@Tag("long")
class RollingReplacementIT {
    private static final List<String> FLAGS = List.of("--snapshot-count", "500", "--experimental-snapshot-catchup-entries", "100");
    /** Whether a leader is removed while requests are on their way is partly chance, in both runs. */
    private static final long ALLOWANCE = 40;
    private static final int ATTEMPTS = 2;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    void replacementFailsNoMoreRequestsThanWithEtcd() throws Exception {
        assertNotManyMoreThanAmongEtcd("etcd by tenon", ETCD);
        assertNotManyMoreThanAmongEtcd("tenon by tenon", JOINING_TENON);
    }

    /** Retried if there were many more: the machine may have been busier in one run than in the other. */
    private void assertNotManyMoreThanAmongEtcd(String name, ServerKind first) throws Exception {
        String seen = "";
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            long amongEtcd = failures("etcd by etcd, with " + name + " " + attempt, ETCD, ETCD);
            long withTenon = failures(name + " " + attempt, first, JOINING_TENON);
            if (withTenon <= 2 * amongEtcd + ALLOWANCE) {
                return;
            }
            seen += ", among etcd " + amongEtcd + ", with tenon " + withTenon;
        }
        fail("failed requests" + seen);
    }

    /** Replaces three members of the first kind by others, and those by three of the first kind again. */
    private long failures(String name, ServerKind first, ServerKind others) throws Exception {
        try (MixedCluster mixed = MixedCluster.start(Files.createDirectory(folder.resolve(name)), FLAGS, first, first, first)) {
            mixed.workWhile(() -> {
                replaceAll(mixed.cluster(), others);
                replaceAll(mixed.cluster(), first);
            });
            mixed.assertNothingWrong();
            Map<String, Long> failures = mixed.failures();
            long sum = failures.values().stream().mapToLong(Long::longValue).sum();
            System.err.printf("rolling replacement of %s and back: %d failed requests %s%n", name, sum, failures);
            return sum;
        }
    }

    private static void replaceAll(ProcessCluster cluster, ServerKind kind) {
        for (MemberProcess old : cluster.members()) {
            cluster.add(kind, ProcessCluster.Role.VOTER);
            cluster.remove(old);
        }
    }
}
