package io.tenon.blackbox.update;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.blackbox.EtcdPrograms;
import io.tenon.blackbox.Etcdctl;
import io.tenon.servers.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The edges are updated while the most popular clients work with their default settings: no request fails, watches receive every event once and in order, and
 * leases are kept alive. The long form is {@code -Dtenon.swap.rounds=100}.
 */
class EdgeUpdateIT {
    private static final List<String> UPDATED = List.of(System.getProperty("tenon.swap.edges",
            "io.tenon.edge.grpc,io.tenon.edge.json,io.tenon.metrics,io.tenon.listener").split(","));
    private static final int REQUESTS_PER_SECOND = 200;
    private static final int WARM_UP_REQUESTS = 600;

    @TempDir
    private Path directory;

    @Test
    void edgeUpdatesDoNotAffectClientLibraries() throws Exception {
        EtcdPrograms.program("etcdctl");
        LoadFindings findings = new LoadFindings();
        try (EmbeddedNode node = EmbeddedNode.start(directory.resolve("cache"), directory.resolve("node.etcd"));
                JetcdLoad jetcd = new JetcdLoad(node.endpoint(), REQUESTS_PER_SECOND, findings);
                HttpLoad http = new HttpLoad(node.endpoint(), findings);
                EtcdctlLoad go = whenWarm(node, findings)) {
            findings.awaitProgress();
            UpdateRounds rounds = new UpdateRounds(node, findings);
            for (String bundle : UPDATED) {
                rounds.update(bundle);
            }
            http.finish();
            go.stopCommands();
            jetcd.finish();
            go.finish(jetcd.acknowledged);
            assertEquals(List.of(), findings.wrong());
        }
    }

    /** Node and clients share a new JVM. On a slow machine their first requests take longer than etcdctl waits. */
    private EtcdctlLoad whenWarm(EmbeddedNode node, LoadFindings findings) throws IOException {
        findings.awaitProgress();
        long first = findings.answered();
        Await.until("requests that warm the process up", () -> findings.answered() > first + WARM_UP_REQUESTS || !findings.wrong().isEmpty());
        return new EtcdctlLoad(new Etcdctl(node.endpoint()), Files.createDirectory(directory.resolve("etcdctl")), findings);
    }
}
