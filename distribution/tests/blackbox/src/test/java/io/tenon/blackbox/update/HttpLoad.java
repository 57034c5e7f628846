package io.tenon.blackbox.update;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A client that in turn checks the health, reads a key as JSON and requests the metrics, in a loop, over persistent connections. */
public final class HttpLoad implements AutoCloseable {
    private static final long PAUSE_MILLIS = 20;

    private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<HttpRequest> requests;
    private final LoadFindings findings;
    private volatile boolean stopping;

    public HttpLoad(String endpoint, LoadFindings findings) {
        this.findings = findings;
        findings.add("http");
        String url = "http://" + endpoint;
        requests = List.of(HttpRequest.newBuilder(URI.create(url + "/health")).build(),
                HttpRequest.newBuilder(URI.create(url + "/v3/kv/range")).POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"Zm9v\"}")).build(),
                HttpRequest.newBuilder(URI.create(url + "/metrics")).build());
        Thread.ofPlatform().daemon().name("http-load").start(this::ask);
    }

    private void ask() {
        try {
            while (!stopping) {
                for (HttpRequest request : requests) {
                    ask(request);
                }
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
        } catch (IOException failure) {
            if (!stopping) {
                findings.wrong("HTTP failed: " + failure);
            }
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        }
    }

    private void ask(HttpRequest request) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        HttpResponse<String> answer = send(request);
        if (answer.statusCode() == 200) {
            findings.answered("http", startNanos);
        } else {
            findings.wrong(request.uri() + " answered " + answer.statusCode() + " " + answer.body());
        }
    }

    /**
     * The server may close a persistent connection while a request is being sent. The client repeats requests without side effects by itself, but not a POST.
     */
    private HttpResponse<String> send(HttpRequest request) throws IOException, InterruptedException {
        try {
            return client.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (IOException closed) {
            return client.send(request, HttpResponse.BodyHandlers.ofString());
        }
    }

    public void finish() {
        stopping = true;
    }

    @Override
    public void close() {
        stopping = true;
        client.shutdownNow();
    }
}
