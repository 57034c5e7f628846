package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The variables of Bitnami's image never leave a member open. */
class RootPasswordIT {
    @TempDir
    private Path folder;

    @Test
    void startEndsUntilAuthenticationIsOn() throws Exception {
        var variables = Map.of("ETCD_ROOT_PASSWORD", "sesame", "ALLOW_NONE_AUTHENTICATION", "no");
        try (TenonServer open = TenonServer.launchWith(variables, folder.resolve("node.etcd"))) {
            assertEquals(1, open.awaitExit(), open::log);
            assertTrue(open.log().contains("name a file with root's password by --tenon-root-password-file"), open::log);
            assertFalse(open.log().contains("ready to serve client requests") || open.log().contains("sesame"), open::log);
            try (TenonServer advised = open.withFlags("--tenon-root-password-file=" + Files.writeString(folder.resolve("password"), "sesame\n"))) {
                advised.start();
            }
            open.start();
            try (GatewayClient stranger = new GatewayClient(open)) {
                String answer = stranger.send("/v3/kv/put", "{\"key\":\"YQ==\"}").body();
                assertTrue(answer.contains("user name is empty"), answer);
            }
        }
    }

    @Test
    void openV2AndChangedPasswordFileAreReported() throws Exception {
        Path file = Files.writeString(folder.resolve("password"), "sesame\n");
        try (TenonServer server = TenonServer.start(folder.resolve("node.etcd"), "--enable-v2", "--tenon-root-password-file=" + file)) {
            server.awaitPrinted("root has the password of --tenon-root-password-file");
            passwordFileAloneLeavesV2OpenAndWarns(server);
            server.stop();
            Files.writeString(file, "altered-sesame \r\n");
            server.start();
            server.awaitPrinted("to change the password, run: etcdctl user passwd root");
            server.awaitPrinted("the password of --tenon-root-password-file is read with the invisible character SPACE at its end");
            assertFalse(server.log().contains("sesame"), server::log);
        }
    }

    private static void passwordFileAloneLeavesV2OpenAndWarns(TenonServer server) throws Exception {
        server.awaitPrinted("--tenon-root-password-file does not protect the v2 API");
        try (GatewayClient stranger = new GatewayClient(server)) {
            HttpRequest put = HttpRequest.newBuilder(stranger.uri("http", "/v2/keys/a?value=1")).PUT(HttpRequest.BodyPublishers.noBody()).build();
            assertEquals(201, stranger.http().send(put, HttpResponse.BodyHandlers.discarding()).statusCode());
        }
    }
}
