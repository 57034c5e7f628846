package io.tenon.blackbox.kubernetes;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tenon.servers.KubernetesConfig;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;

/** Calls kube-apiserver over one HTTP/2 connection, which is far cheaper than kubectl. Bodies are lenient JSON. Any thread may call it. */
final class ApiServerClient implements AutoCloseable {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(90);

    private final KubernetesConfig config;
    private final HttpClient http;

    /** The server has answered with an error. */
    static final class RefusedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final int status;

        RefusedException(int status, String message) {
            super(status + " for " + message);
            this.status = status;
        }

        int status() {
            return status;
        }
    }

    /** The objects of a kind at one resource version. */
    record ObjectList(String version, List<ApiObject> items) {
    }

    ApiServerClient(KubernetesConfig config) throws IOException, GeneralSecurityException {
        this.config = config;
        http = HttpClient.newBuilder().sslContext(config.trust()).proxy(HttpClient.Builder.NO_PROXY).build();
    }

    /** @param path that of the kind, perhaps with a query */
    ObjectList list(ApiResource resource, String path) {
        JsonObject list = send(request(path));
        return new ObjectList(ApiObject.text(list, "metadata.resourceVersion"),
                ApiObject.list(list, "items").stream().map(item -> new ApiObject(resource, item.getAsJsonObject())).toList());
    }

    ApiObject get(ApiResource resource, String namespace, String name) {
        return new ApiObject(resource, send(request(resource.path(namespace) + "/" + name)));
    }

    ApiObject create(ApiResource resource, String namespace, String body) {
        JsonObject object = JsonParser.parseString(body).getAsJsonObject();
        object.addProperty("apiVersion", resource.apiVersion());
        object.addProperty("kind", resource.kind());
        return new ApiObject(resource, send("POST", resource.path(namespace), "application/json", object.toString()));
    }

    /** Creates or changes an object by server-side apply. */
    void apply(String path, String body) {
        send("PATCH", path + "?fieldManager=operator&force=true", "application/apply-patch+yaml", body);
    }

    ApiObject patch(ApiObject object, String mergePatch) {
        return new ApiObject(object.resource(), send("PATCH", object.path(), "application/merge-patch+json", mergePatch));
    }

    void patchStatus(ApiObject object, String mergePatch) {
        send("PATCH", object.path() + "/status", "application/merge-patch+json", mergePatch);
    }

    /** @param options the DeleteOptions */
    void delete(ApiObject object, String options) {
        send("DELETE", object.path(), "application/json", options);
    }

    /** The events after a resource version, one on each line. Closing the reader ends the watch. */
    BufferedReader watch(ApiResource resource, String version) throws IOException, InterruptedException {
        HttpResponse<InputStream> response = http.send(request(resource.path("") + "?watch=true&resourceVersion=" + version).build(),
                HttpResponse.BodyHandlers.ofInputStream());
        BufferedReader events = new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8));
        if (response.statusCode() != 200) {
            try (events) {
                throw new RefusedException(response.statusCode(), "a watch of " + resource.plural() + ": " + events.readAllAsString());
            }
        }
        return events;
    }

    private HttpRequest.Builder request(String path) {
        return config.request(path).timeout(REQUEST_TIMEOUT);
    }

    private JsonObject send(String method, String path, String type, String body) {
        return send(request(path).header("Content-Type", type).method(method, HttpRequest.BodyPublishers.ofString(JsonParser.parseString(body).toString())));
    }

    private JsonObject send(HttpRequest.Builder builder) {
        HttpRequest request = builder.build();
        try {
            HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() >= 300) {
                throw new RefusedException(response.statusCode(), request.method() + " " + request.uri().getPath() + ": " + response.body().strip());
            }
            return JsonParser.parseString(response.body()).getAsJsonObject();
        } catch (IOException failure) {
            throw new UncheckedIOException(request.toString(), failure);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", stop);
        }
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
