package io.tenon.blackbox;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A client of the v2 API that reads complete answers. */
public final class V2Client implements AutoCloseable {
    private static final String FORM = "application/x-www-form-urlencoded";
    private static final List<String> HEADERS = List.of("Content-Type", "X-Etcd-Index", "Allow", "X-Content-Type-Options");
    /** Only ends a test whose server hangs. */
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(60);
    /** A wait that the server has accepted, and that reports no change for this long, counts as one for a change that does not happen. */
    private static final Duration CHANGE_TIMEOUT = Duration.ofMillis(2_500);

    private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String endpoint;

    /** @param endpoint HOST:PORT */
    public V2Client(String endpoint) {
        this.endpoint = endpoint;
    }

    /**
     * A request.
     *
     * @param path  with its query, escaped
     * @param body  empty for none
     * @param login NAME:PASSWORD, or empty
     */
    public record Call(String method, String path, String body, String login) {

        public static Call of(String method, String path, String body) {
            return new Call(method, path, body, "");
        }

        public static Call get(String path) {
            return of("GET", path, "");
        }

        private boolean waitsForChange() {
            return method.equals("GET") && path.matches(".*[?&]wait=true(&.*)?");
        }
    }

    /** An answer; status 0 if a wait saw no change. */
    public record Answer(int status, String headers, String body) {
        static final Answer NONE = new Answer(0, "", "");

        /** Removes the parts that differ between servers: times, and the order of names in a directory unless it was requested. */
        public Answer comparable(boolean sorted) {
            String text = body.replaceAll("\"expiration\":\"[^\"]*\"(,\"ttl\":-?\\d+)?", "\"expires\":1");
            return new Answer(status, headers, sorted || !text.contains("\"nodes\"") ? text : inOrder(JsonParser.parseString(text)).toString());
        }

        private static JsonElement inOrder(JsonElement element) {
            if (element instanceof JsonObject object) {
                object.entrySet().forEach(field -> field.setValue(inOrder(field.getValue())));
            } else if (element instanceof JsonArray array) {
                List<JsonElement> sorted = array.asList().stream().map(Answer::inOrder).sorted(Comparator.comparing(JsonElement::toString)).toList();
                JsonArray other = new JsonArray();
                sorted.forEach(other::add);
                return other;
            }
            return element;
        }
    }

    public Answer send(Call call) throws InterruptedException {
        return send(call, CHANGE_TIMEOUT);
    }

    /** For a call that is known to be answered, even if it waits for a change. */
    public Answer sendAndAwait(Call call) throws InterruptedException {
        return send(call, ANSWER_TIMEOUT);
    }

    private Answer send(Call call, Duration changeTimeout) throws InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://" + endpoint + call.path))
                .method(call.method, call.body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(call.body));
        if (!call.body.isEmpty()) {
            request.header("Content-Type", call.body.startsWith("{") && call.path.startsWith("/v2/members") ? "application/json" : FORM);
        }
        if (!call.login.isEmpty()) {
            request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(call.login.getBytes(StandardCharsets.UTF_8)));
        }
        var head = new CompletableFuture<Void>();
        CompletableFuture<HttpResponse<String>> coming = client.sendAsync(request.build(), info -> {
            head.complete(null);
            return HttpResponse.BodyHandlers.ofString().apply(info);
        });
        try {
            CompletableFuture.anyOf(head, coming).get(ANSWER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            HttpResponse<String> answer = coming.get((call.waitsForChange() ? changeTimeout : ANSWER_TIMEOUT).toMillis(), TimeUnit.MILLISECONDS);
            StringBuilder headers = new StringBuilder();
            HEADERS.forEach(name -> answer.headers().firstValue(name).ifPresent(value -> headers.append(name).append(": ").append(value).append('\n')));
            return new Answer(answer.statusCode(), headers.toString(), answer.body());
        } catch (TimeoutException late) {
            coming.cancel(true);
            if (call.waitsForChange() && head.isDone()) {
                return Answer.NONE;
            }
            throw new AssertionError(call + " got no answer", late);
        } catch (ExecutionException failure) {
            throw new AssertionError(call + " failed", failure);
        }
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
