package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The v2 API has users of its own, so root's password for v3 does not protect it by itself. */
class V2LoginIT {
    private static final String KEY = "/v2/keys/a?value=1";
    private static final String ROOT = "/v2/auth/users/root";
    private static final String ROOT_JSON = "{\"user\":\"root\",\"password\":\"two\"}";

    @TempDir
    private Path folder;

    private String passwordFlag() throws IOException {
        return "--tenon-root-password-file=" + Files.writeString(folder.resolve("password"), "sesame\n");
    }

    /** @param authorization empty for none */
    private static int put(GatewayClient client, String path, String body, String authorization) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(client.uri("http", path)).PUT(HttpRequest.BodyPublishers.ofString(body));
        if (!authorization.isEmpty()) {
            request.header("Authorization", authorization);
        }
        return client.http().send(request.build(), HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    @Test
    void rootPasswordVariableMakesClientsOfV2LogIn() throws Exception {
        try (TenonServer server = TenonServer.launchWith(Map.of("ETCD_ROOT_PASSWORD", "sesame"), folder.resolve("data"), "--enable-v2", passwordFlag());
             GatewayClient client = new GatewayClient(server)) {
            server.awaitPrinted("ready to serve client requests");
            assertEquals(401, put(client, KEY, "", ""));
            assertEquals(401, client.get("/v2/keys/").statusCode());
            assertEquals(401, put(client, ROOT, ROOT_JSON, ""), "a stranger cannot become root of v2");
            String token = client.ok("/v3/auth/authenticate", "{\"name\":\"root\",\"password\":\"sesame\"}").get("token").getAsString();
            assertEquals(201, put(client, KEY, "", token));
            assertEquals(201, put(client, ROOT, ROOT_JSON, token));
            assertEquals(200, put(client, "/v2/auth/enable", "", token));
            assertEquals(401, put(client, KEY, "", ""), "the role guest, which may do everything by default, does not count");
            assertEquals(200, put(client, KEY, "", "Basic " + GatewayClient.base64("root:two")));
        }
    }
}
