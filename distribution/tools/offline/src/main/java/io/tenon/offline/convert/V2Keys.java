package io.tenon.offline.convert;

import io.tenon.api.cluster.JsonFields;
import io.tenon.offline.remote.ConnectionOptions;
import io.tenon.offline.remote.Endpoint;
import io.tenon.spi.command.CommandException;
import io.tenon.tls.UrlConnections;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;

/** Keys of the v2 API in a running server of Tenon or etcd. */
final class V2Keys {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final int OK = 200;
    private static final int NOT_FOUND = 404;
    private static final Pattern UNSEEN = Pattern.compile("[\\p{Cc}\\p{Cf}]");

    private final Endpoint endpoint;
    private final ConnectionOptions connectionOptions;

    V2Keys(Endpoint endpoint, ConnectionOptions connectionOptions) {
        this.endpoint = endpoint;
        this.connectionOptions = connectionOptions;
    }

    /**
     * A file of the tree.
     *
     * @param ttlSeconds 0 for a key without one
     */
    record Key(String path, String value, long ttlSeconds) {

        /** The path as printable text: a key may contain control characters for terminals. */
        String shown() {
            return UNSEEN.matcher(path).replaceAll(found -> "\\\\u" + HexFormat.of().toHexDigits(found.group().charAt(0)));
        }
    }

    private record Answer(int status, String body) {
    }

    /** The keys at a path and below it, at one instant of the whole cluster. */
    List<Key> read(String path) throws IOException {
        Answer answer = ask(path);
        if (answer.status() == NOT_FOUND && !answer.body().startsWith("{")) {
            throw new CommandException(endpoint + " does not serve the v2 API: start it with --enable-v2, or in the shell with \"start api-v2\"");
        }
        JsonFields fields = JsonFields.parse(answer.body());
        if (answer.status() != OK) {
            throw new CommandException(endpoint + ": " + fields.text("message") + ": " + fields.text("cause"));
        }
        List<Key> keys = new ArrayList<>();
        collect(fields.object("node").orElseThrow(() -> new CommandException(endpoint + " answers without a node")), keys);
        return keys;
    }

    private Answer ask(String path) throws IOException {
        String escaped = Stream.of(path.split("/")).map(name -> URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20"))
                .collect(Collectors.joining("/"));
        Optional<SSLContext> tls = connectionOptions.secured(endpoint);
        URI url = URI.create((tls.isPresent() ? "https://" : "http://") + endpoint + "/v2/keys" + escaped + "?recursive=true&quorum=true&sorted=true");
        SSLSocketFactory sockets = tls.map(SSLContext::getSocketFactory).orElseGet(HttpsURLConnection::getDefaultSSLSocketFactory);
        Optional<String> login = connectionOptions.login()
                .map(user -> "Basic " + Base64.getEncoder().encodeToString((user.name() + ":" + user.password()).getBytes(StandardCharsets.UTF_8)));
        try {
            HttpURLConnection request = new UrlConnections(sockets, CONNECT_TIMEOUT, LIMIT).open(url);
            login.ifPresent(header -> request.setRequestProperty("Authorization", header));
            int status = request.getResponseCode();
            try (InputStream body = status < HttpURLConnection.HTTP_BAD_REQUEST ? request.getInputStream() : request.getErrorStream()) {
                return new Answer(status, body == null ? "" : new String(body.readAllBytes(), StandardCharsets.UTF_8));
            }
        } catch (IOException failure) {
            throw new IOException(endpoint + ": " + Optional.ofNullable(failure.getMessage()).orElse("no connection"), failure);
        }
    }

    private static void collect(JsonFields node, List<Key> keys) {
        Duration left = node.has("expiration") ? Duration.between(Instant.now(), Instant.parse(node.text("expiration"))) : Duration.ZERO;
        if (!node.flag("dir") && !left.isNegative()) {
            keys.add(new Key(node.text("key"), node.text("value"), left.plusMillis(999).toSeconds()));
        }
        node.objects("nodes").forEach(child -> collect(child, keys));
    }
}
