package io.tenon.listener;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.tenon.grpc.port.KeptPorts;
import io.tenon.listener.grpc.CallCounts;
import io.tenon.listener.grpc.ServiceRegistry;
import io.tenon.listener.http.HttpHandlers;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Each of these tests has to act before a timeout of the ports expires in real time. */
@Timeout(60)
class ClientPortsIT extends ClientPortsFixture {

    @Test
    void httpConnectionOutlastsTheNegotiationTimeout() throws Exception {
        reopen(Duration.ofMillis(300), TestSettings.HTTP);
        try (Socket client = socket("GET /echo HTTP/1.1\r\n")) {
            client.setSoTimeout(1000);
            assertThrows(IOException.class, () -> client.getInputStream().read(), "HTTP/1.1 has its own, longer patience");
        }
    }

    @Test
    void drainWaitsForHttpRequestWhileAllowed() throws Exception {
        var begun = new CompletableFuture<Runnable>();
        ports.http().addHandler("/slow", () -> new Handler.Abstract() {
            @Override
            public boolean handle(Request request, Response response, Callback callback) {
                return begun.complete(callback::succeeded);
            }
        });
        try (Socket client = socket("GET /slow HTTP/1.1\r\nHost: x\r\n\r\n")) {
            var release = new CompletableFuture<Void>();
            var answered = release.thenRun(begun.get(30, TimeUnit.SECONDS));
            ports.drain(() -> {
                release.complete(null);
                return true;
            });
            String all = new String(client.getInputStream().readAllBytes(), US_ASCII);
            assertTrue(answered.isDone() && all.startsWith("HTTP/1.1 200 OK\r\n") && all.contains("Connection: close"), all);
        }
    }

    @Test
    void removedServiceIsUnavailableThenUnimplemented() throws Exception {
        var registry = new ServiceRegistry(Duration.ofSeconds(1), CallCounts.Detail.BASIC);
        ports.close();
        try (var sockets = new KeptPorts()) {
            ports = new ClientPorts(TestSettings.at(TestSettings.ANY_PORT, 1), new ClientPorts.Parts(registry, new HttpHandlers(TestSettings.HTTP), sockets));
            ports.addService(service);
            ports.open();
            ManagedChannel other = NettyChannelBuilder.forAddress(address()).usePlaintext().build();
            BytesServiceClient.echo(other, new byte[] {6});
            ports.removeService(service);
            var call = CompletableFuture.supplyAsync(() -> BytesServiceClient.echo(other, new byte[] {7}), Thread::startVirtualThread);
            assertEquals("UNAVAILABLE: etcdserver: test.Bytes is not available, its bundle is not deployed or restarting", failure(call));
            var later = CompletableFuture.supplyAsync(() -> BytesServiceClient.echo(other, new byte[] {7}), Thread::startVirtualThread);
            assertEquals("UNIMPLEMENTED: unknown service test.Bytes", failure(later));
            other.shutdownNow();
            ports.close();
        }
    }

    @Test
    void removedHandlerAnswersOnAllPathsBeforeItStops() throws Exception {
        var begun = new CompletableFuture<Runnable>();
        Handler slow = new Handler.Abstract() {
            @Override
            public boolean handle(Request request, Response response, Callback callback) {
                return begun.complete(callback::succeeded);
            }
        };
        Supplier<Handler> source = () -> slow;
        List.of("/one", "/two").forEach(path -> ports.http().addHandler(path, source));
        try (Socket client = socket("GET /two HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")) {
            Runnable answer = begun.get(30, TimeUnit.SECONDS);
            var removed = CompletableFuture.runAsync(() -> ports.http().removeHandler(source), Thread::startVirtualThread);
            assertThrows(TimeoutException.class, () -> removed.get(100, TimeUnit.MILLISECONDS));
            assertArrayEquals(new byte[] {1}, post("/echo", new byte[] {1}).body(), "other paths get new connections meanwhile");
            assertTrue(slow.isRunning());
            answer.run();
            removed.get(30, TimeUnit.SECONDS);
            assertTrue(slow.isStopped());
            assertTrue(new String(client.getInputStream().readAllBytes(), US_ASCII).startsWith("HTTP/1.1 200 OK\r\n"));
        }
    }

    @Test
    void httpRequestWaitsWhileHandlerIsReplaced() throws Exception {
        Supplier<Handler> handler = TestSettings.EchoHandler::new;
        ports.http().addHandler("/other", handler);
        assertArrayEquals(new byte[] {1}, post("/other", new byte[] {1}).body());
        ports.http().removeHandler(handler);
        var answer = CompletableFuture.supplyAsync(() -> {
            try {
                return post("/other", new byte[] {2}).body();
            } catch (Exception e) {
                throw new CompletionException(e);
            }
        }, Thread::startVirtualThread);
        assertThrows(TimeoutException.class, () -> answer.get(100, TimeUnit.MILLISECONDS));
        ports.http().addHandler("/other", handler);
        assertArrayEquals(new byte[] {2}, answer.get(30, TimeUnit.SECONDS));
    }
}
