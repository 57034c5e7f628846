package io.tenon.blackbox;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;

/** A client of the JSON gateway and of the other paths that a server has for HTTP. */
public final class GatewayClient implements AutoCloseable {
    private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String endpoint;
    private final List<String> headers;

    /** @param headers alternating names and values */
    public GatewayClient(TenonServer server, String... headers) {
        this.endpoint = server.endpoint();
        this.headers = List.of(headers);
    }

    static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    static JsonObject json(String text) {
        return JsonParser.parseString(text).getAsJsonObject();
    }

    HttpClient http() {
        return client;
    }

    URI uri(String scheme, String path) {
        return URI.create(scheme + "://" + endpoint + path);
    }

    public HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return get(path, HttpResponse.BodyHandlers.ofString());
    }

    public <T> HttpResponse<T> get(String path, HttpResponse.BodyHandler<T> handler) throws IOException, InterruptedException {
        return client.send(HttpRequest.newBuilder(uri("http", path)).build(), handler);
    }

    <T> HttpResponse<T> send(String path, String body, HttpResponse.BodyHandler<T> handler) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(uri("http", path)).POST(HttpRequest.BodyPublishers.ofString(body));
        if (!headers.isEmpty()) {
            request.headers(headers.toArray(String[]::new));
        }
        return client.send(request.build(), handler);
    }

    public HttpResponse<String> send(String path, String body) throws IOException, InterruptedException {
        return send(path, body, HttpResponse.BodyHandlers.ofString());
    }

    /** The JSON of a successful answer. */
    JsonObject ok(String path, String body) throws IOException, InterruptedException {
        HttpResponse<String> answer = send(path, body);
        if (answer.statusCode() != 200) {
            throw new AssertionError(path + " answered " + answer.statusCode() + " " + answer.body());
        }
        return json(answer.body());
    }

    /** Status and text of an answer, in one line. */
    public String outcome(String path, String body) throws IOException, InterruptedException {
        HttpResponse<String> answer = send(path, body);
        return answer.statusCode() + " " + answer.body().strip();
    }

    /** The messages of a stream as they arrive; the caller closes it. */
    Stream<JsonObject> stream(String path, String body) throws IOException, InterruptedException {
        return send(path, body, HttpResponse.BodyHandlers.ofLines()).body().map(line -> json(line).getAsJsonObject("result"));
    }

    long put(String key, String value) throws IOException, InterruptedException {
        JsonObject answer = ok("/v3/kv/put", "{\"key\":\"" + base64(key) + "\",\"value\":\"" + base64(value) + "\"}");
        return answer.getAsJsonObject("header").get("revision").getAsLong();
    }

    @Override
    public void close() {
        client.shutdownNow();
        try {
            client.awaitTermination(Duration.ofSeconds(5));
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        }
    }
}
