package io.tenon.tidy;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules for Prometheus, of which the manual and the chart each have a copy. */
class AlertRulesTest {

    /** The quota counts the bytes in use. Its metric is 0 without a quota, and a division by that would fire the alert. */
    @ParameterizedTest
    @ValueSource(strings = {"docs/production.md", "distribution/packages/helm/templates/monitoring.yaml"})
    void quotaIsComparedWithTheBytesInUse(String file) throws IOException {
        List<String> rules = Files.readAllLines(SourceTree.here().root().resolve(file)).stream()
                .filter(line -> line.contains("expr:") && line.contains("etcd_server_quota_backend_bytes")).toList();
        assertFalse(rules.isEmpty(), "no rule reads the quota");
        for (String rule : rules) {
            assertTrue(rule.contains("expr: etcd_mvcc_db_total_size_in_use_in_bytes{") && rule.contains("/ (etcd_server_quota_backend_bytes > 0)"), rule);
        }
    }
}
