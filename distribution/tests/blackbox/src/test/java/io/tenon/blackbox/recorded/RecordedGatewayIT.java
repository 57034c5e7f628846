package io.tenon.blackbox.recorded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tenon.blackbox.SharedServer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Sends the recorded requests of the JSON gateway in order, and expects the same status, headers and JSON. */
class RecordedGatewayIT {
    /** Sizes, addresses, versions and times differ between nodes: only their presence is checked. */
    private static final Set<String> OF_ITS_OWN = Set.of("version", "dbSize", "dbSizeInUse", "raftIndex", "raftAppliedIndex", "clientURLs", "TTL", "hash");
    private static final String LOCK = "/v3/lock/lock";

    @RegisterExtension
    private static final SharedServer SHARED = new SharedServer();
    private static final HttpClient CLIENT = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @AfterAll
    static void disconnect() {
        CLIENT.shutdownNow();
    }

    @TestFactory
    Stream<DynamicTest> recordedRequests() {
        return RecordedCalls.steps("http_gateway.json").stream()
                .map(step -> DynamicTest.dynamicTest(text(step, "method") + " " + text(step, "path") + " " + step.get("body"),
                () -> responsesMatchRecordedOnes(step)));
    }

    private static String text(JsonObject step, String field) {
        return step.get(field).getAsString();
    }

    private static void responsesMatchRecordedOnes(JsonObject step) throws Exception {
        HttpRequest.BodyPublisher body = step.get("body").isJsonNull() ? HttpRequest.BodyPublishers.noBody()
                : HttpRequest.BodyPublishers.ofString(text(step, "body"));
        URI uri = URI.create("http://" + SHARED.server().endpoint() + text(step, "path"));
        HttpResponse<String> answer = CLIENT.send(HttpRequest.newBuilder(uri).method(text(step, "method"), body).build(), HttpResponse.BodyHandlers.ofString());
        assertEquals(step.get("status").getAsInt(), answer.statusCode(), answer.body());
        for (String header : Set.of("Content-Type", "Grpc-Metadata-Content-Type", "X-Content-Type-Options")) {
            Optional<String> recorded = Optional.ofNullable(step.getAsJsonObject("headers").get(header)).map(JsonElement::getAsString);
            assertEquals(recorded, answer.headers().firstValue(header), header);
        }
        String recorded = text(step, "response");
        assertEquals(recorded.endsWith("\n"), answer.body().endsWith("\n"), answer.body());
        if (recorded.startsWith("{")) {
            assertEquals(comparable(recorded, step), comparable(answer.body(), step));
        } else {
            assertEquals(recorded, answer.body());
        }
    }

    private static JsonElement comparable(String json, JsonObject step) {
        JsonObject answer = JsonParser.parseString(json).getAsJsonObject();
        if (answer.has("code")) {
            // Upstream's builds of etcd 3.5 write it twice.
            answer.remove("error");
        }
        if (text(step, "path").equals(LOCK)) {
            // Its end is the id of a lease.
            answer.addProperty("key", text(answer, "key").substring(0, 4));
        }
        hide(answer);
        return answer;
    }

    private static void hide(JsonElement json) {
        if (json.isJsonArray()) {
            json.getAsJsonArray().forEach(RecordedGatewayIT::hide);
        } else if (json.isJsonObject()) {
            JsonObject object = json.getAsJsonObject();
            OF_ITS_OWN.stream().filter(object::has).forEach(name -> object.addProperty(name, "its own"));
            object.asMap().values().forEach(RecordedGatewayIT::hide);
        }
    }
}
