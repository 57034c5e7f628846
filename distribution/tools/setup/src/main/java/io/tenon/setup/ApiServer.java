package io.tenon.setup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.tenon.spi.command.CommandException;
import io.tenon.tls.Tls;
import io.tenon.tls.UrlConnections;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads and writes objects of the core group in the namespace of a service account. A {@link CommandException} is a final refusal; after any other
 * {@link IOException} the caller reads again and repeats its work.
 */
final class ApiServer {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);
    /** etcd stores no object of more than 1.5 MiB. */
    private static final int MAX_ANSWER_BYTES = 8 << 20;
    private static final int NOT_FOUND = 404;
    /** A token is renewed, a Role may arrive after the Job, and another writer may have deleted or changed the object. */
    private static final Set<Integer> TRANSIENT = Set.of(401, 403, NOT_FOUND, 408, 409, 429);

    private final URI namespace;
    private final Path token;
    private final UrlConnections connections;

    private record Answer(String request, int status, String body) {
    }

    /** @param account the folder with the files {@code token}, {@code ca.crt} and {@code namespace} */
    ApiServer(URI url, Path account) throws IOException {
        namespace = url.resolve("/api/v1/namespaces/" + Files.readString(account.resolve("namespace")).strip() + "/");
        token = account.resolve("token");
        connections = new UrlConnections(Tls.ofClient(Optional.of(account.resolve("ca.crt")), Optional.empty()).clientContext().getSocketFactory(),
                CALL_TIMEOUT, CALL_TIMEOUT);
    }

    Optional<KubernetesObject> read(String kind, String name) throws IOException {
        Answer answer = send("GET", resource(kind) + "/" + name, "");
        return answer.status() == NOT_FOUND ? Optional.empty() : Optional.of(result(answer));
    }

    /** Fails if the object exists. */
    void create(KubernetesObject object) throws IOException {
        result(send("POST", resource(object.text("kind")), object.json().toString()));
    }

    /** Fails if the object has changed since it was read. */
    void update(KubernetesObject object) throws IOException {
        result(send("PUT", resource(object.text("kind")) + "/" + object.name(), object.json().toString()));
    }

    private static String resource(String kind) {
        return kind.toLowerCase(Locale.ROOT) + "s";
    }

    private Answer send(String method, String path, String body) throws IOException {
        // The kubelet replaces the token before it expires.
        String bearer = "Bearer " + Files.readString(token).strip();
        URI url = namespace.resolve(path);
        try {
            HttpURLConnection request = connections.open(url);
            request.setRequestMethod(method);
            Map.of("Authorization", bearer, "Accept", "application/json", "Content-Type", "application/json", "User-Agent", "tenon-setup")
                    .forEach(request::setRequestProperty);
            if (!body.isEmpty()) {
                request.setDoOutput(true);
                request.getOutputStream().write(body.getBytes(UTF_8));
            }
            int status = request.getResponseCode();
            try (InputStream answer = status < HttpURLConnection.HTTP_BAD_REQUEST ? request.getInputStream() : request.getErrorStream()) {
                // A longer answer is cut, and is no JSON object then.
                return new Answer(method + " " + url.getPath(), status, answer == null ? "" : new String(answer.readNBytes(MAX_ANSWER_BYTES), UTF_8));
            }
        } catch (IOException e) {
            throw new IOException("the API server at " + namespace.getAuthority() + " does not answer: " + e, e);
        }
    }

    private static KubernetesObject result(Answer answer) throws IOException {
        int status = answer.status();
        Optional<KubernetesObject> body = parse(answer.body());
        if (status / 100 == 2 && body.isPresent()) {
            return body.get();
        }
        String message = "the API server answers " + answer.request() + " with " + status + ": "
                + body.map(failure -> failure.text("message")).orElse("no JSON object");
        throw status / 100 == 4 && !TRANSIENT.contains(status) ? new CommandException(message) : new IOException(message);
    }

    private static Optional<KubernetesObject> parse(String text) {
        try {
            return JsonParser.parseString(text) instanceof JsonObject object ? Optional.of(new KubernetesObject(object)) : Optional.empty();
        } catch (JsonParseException e) {
            // A proxy may answer with plain text. The caller reports the status.
            return Optional.empty();
        }
    }
}
