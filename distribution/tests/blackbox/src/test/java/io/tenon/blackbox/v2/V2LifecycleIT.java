package io.tenon.blackbox.v2;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.tenon.blackbox.GatewayClient;
import io.tenon.blackbox.TenonServer;
import io.tenon.blackbox.TenonUtil;
import io.tenon.blackbox.V2Client;
import io.tenon.blackbox.V2Client.Call;
import io.tenon.blackbox.update.HttpLoad;
import io.tenon.blackbox.update.JetcdLoad;
import io.tenon.blackbox.update.LoadFindings;
import io.tenon.harness.OperatorShell;
import io.tenon.servers.CommandResult;
import io.tenon.testkit.TestEffort;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The v2 API starts and stops while its node serves v3. */
class V2LifecycleIT {
    private static final int ROUNDS = TestEffort.of(4, 100);
    private static final int REQUESTS_PER_SECOND = 200;

    @TempDir
    private Path directory;

    @Test
    void v2IsStartedAndStoppedWithoutAffectingV3() throws Exception {
        LoadFindings findings = new LoadFindings();
        try (TenonServer server = TenonServer.start(directory.resolve("node")); V2Client client = new V2Client(server.endpoint());
                GatewayClient gateway = new GatewayClient(server)) {
            OperatorShell shell = server.shell();
            assertEquals(404, client.send(Call.get("/v2/keys")).status());
            migrationTellsHowToStartV2(server);
            try (HttpLoad http = new HttpLoad(server.endpoint(), findings);
                    JetcdLoad jetcd = new JetcdLoad(server.endpoint(), REQUESTS_PER_SECOND, findings)) {
                for (int round = 1; round <= ROUNDS; round++) {
                    assertEquals(0, shell.run("start api-v2").exitCode());
                    assertEquals(round == 1 ? 201 : 200, client.send(Call.of("PUT", "/v2/keys/round", "value=" + round)).status());
                    // The server has begun its answer when this returns.
                    HttpResponse<InputStream> waiting = gateway.get("/v2/keys/never?wait=true", HttpResponse.BodyHandlers.ofInputStream());
                    shell.run("stop api-v2");
                    assertEquals(200, waiting.statusCode());
                    assertEquals(0, assertTimeoutPreemptively(Duration.ofSeconds(10), () -> waiting.body().readAllBytes()).length);
                    findings.awaitProgress();
                }
                http.finish();
                jetcd.finish();
                assertEquals(List.of(), findings.wrong());
            }
        }
    }

    private static void migrationTellsHowToStartV2(TenonServer server) {
        CommandResult early = TenonUtil.run("migrate-v2", "--endpoints", server.endpoint());
        assertEquals("1 Error: " + server.endpoint() + " does not serve the v2 API: start it with --enable-v2, or in the shell with \"start api-v2\"",
                early.exitCode() + " " + early.err().strip());
    }
}
