package io.tenon.chaos.shape;

import io.tenon.servers.ServerAddresses;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;

/** Asks a member for {@code /livez} until it is closed, on a thread of its own. Like a kubelet, it opens a connection for each probe. */
final class LivenessProbe implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofMillis(250);

    private final HttpRequest request;
    private final Thread thread;
    private volatile Optional<String> failure = Optional.empty();

    LivenessProbe(ServerAddresses member, Duration timeout) {
        request = HttpRequest.newBuilder(URI.create(member.clientUrl() + "/livez")).version(HttpClient.Version.HTTP_1_1).timeout(timeout).build();
        thread = Thread.ofPlatform().daemon().name("livez").start(this::probe);
    }

    private void probe() {
        try {
            while (failure.isEmpty()) {
                try (HttpClient client = HttpClient.newHttpClient()) {
                    HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
                    if (response.statusCode() != HttpURLConnection.HTTP_OK) {
                        failure = Optional.of("/livez has answered " + response.statusCode() + " " + response.body().strip());
                    }
                }
                Thread.sleep(INTERVAL);
            }
        } catch (IOException silent) {
            failure = Optional.of("/livez has not answered: " + silent);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** The first probe that has failed. */
    Optional<String> failure() {
        return failure;
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
