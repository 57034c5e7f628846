package io.tenon.blackbox.recorded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.tenon.blackbox.TenonServer;
import io.tenon.blackbox.V2Client;
import io.tenon.blackbox.V2Client.Answer;
import io.tenon.blackbox.V2Client.Call;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The recorded requests of the v2 API, in their order. */
class RecordedV2IT {
    @TempDir
    private Path directory;

    @Test
    void keyResponsesMatchRecordedOnes() throws Exception {
        replay("v2_api.json");
    }

    @Test
    void authResponsesMatchRecordedOnes() throws Exception {
        replay("v2_auth.json");
    }

    private void replay(String file) throws Exception {
        try (TenonServer server = TenonServer.start(directory.resolve("default.etcd"), "--enable-v2"); V2Client client = new V2Client(server.endpoint())) {
            List<JsonObject> steps = RecordedCalls.steps(file).stream().takeWhile(step -> !text(step, "step").equals("member add"))
                    .filter(RecordedV2IT::isAlike).toList();
            assertTrue(steps.size() > 40);
            for (JsonObject step : steps) {
                if (text(step, "step").equals("trailing slash put")) {
                    // In the recording, this node had expired at once.
                    client.send(Call.of("DELETE", "/v2/keys/ttl4", ""));
                }
                // The wait for an expiry has to begin before it.
                String body = text(step, "body").replace("ttl=0", "ttl=1000").replaceFirst("ttl=1$", "ttl=5");
                Answer answer = client.sendAndAwait(new Call(text(step, "method"), text(step, "path"), body, login(step)));
                check(step, answer, server.endpoint());
            }
        }
    }

    /** False for statistics, which differ between servers, and for requests that were sent concurrently. */
    private static boolean isAlike(JsonObject step) {
        return step.has("headers") && text(step, "path").startsWith("/v2") && !text(step, "path").matches("/v2/stats/(self|store)")
                && !List.of("wait recursive", "member add bad json", "member add ctype").contains(text(step, "step"));
    }

    /** The recording lacks some logins. */
    private static String login(JsonObject step) {
        return switch (text(step, "step")) {
            case "bob put", "bob put denied" -> "bob:p";
            case "root put" -> "root:rp";
            default -> text(step, "basic_auth");
        };
    }

    private static String text(JsonObject step, String field) {
        return Optional.ofNullable(step.get(field)).filter(value -> !value.isJsonNull()).map(JsonElement::getAsString).orElse("");
    }

    private static void check(JsonObject step, Answer answer, String endpoint) {
        String name = text(step, "step");
        assertEquals(step.get("status").getAsInt(), answer.status(), name + ": " + answer);
        assertEquals(new Answer(0, "", text(step, "response").replace("localhost:2379", endpoint)).comparable(true).body(), answer.comparable(true).body(),
                name);
        Optional.ofNullable(step.getAsJsonObject("headers").get("X-Etcd-Index")).ifPresent(index ->
                assertTrue(answer.headers().contains("X-Etcd-Index: " + index.getAsString() + "\n"), name + ": " + answer));
    }
}
