package io.tenon.listener;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.netty.util.concurrent.DefaultEventExecutor;
import io.tenon.grpc.call.EncodedMessages;
import io.tenon.listener.grpc.ServiceRegistry;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Calls that start within the process, not on a connection. */
@Timeout(60)
class NodeCallsTest {
    private final DefaultEventExecutor loop = new DefaultEventExecutor();
    private final ServiceRegistry registry = TestSettings.registry();

    /** Takes one message, and returns it twice as long. */
    private static ServerServiceDefinition doubling() {
        return ServerServiceDefinition.builder("test.Bytes").addMethod(BytesServiceClient.ECHO, (call, headers) -> {
            call.request(1);
            return new ServerCall.Listener<>() {
                @Override
                public void onMessage(byte[] message) {
                    call.sendHeaders(new Metadata());
                    call.sendMessage(Arrays.copyOf(message, 2 * message.length));
                    call.close(Status.OK, new Metadata());
                }
            };
        }).addMethod(BytesServiceClient.STREAM, (_, _) -> new ServerCall.Listener<>() {
        }).build();
    }

    /** Sends three bytes, and reports the length of the answer and the status. */
    private final class Asking extends ServerCall<InputStream, InputStream> {
        private final String method;
        private final CompletableFuture<String> outcome = new CompletableFuture<>();
        private Listener<InputStream> served;
        private int answered;

        Asking(String method) {
            this.method = method;
            loop.submit(() -> registry.begin(this, new Metadata(), listener -> served = listener)).awaitUninterruptibly();
        }

        @Override
        public void request(int messages) {
            served.onMessage(new ByteArrayInputStream(new byte[3]));
        }

        @Override
        public void sendHeaders(Metadata headers) {
            assertEquals(0, answered);
        }

        @Override
        public void sendMessage(InputStream message) {
            try {
                answered = message.readAllBytes().length;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            outcome.complete(answered + " " + status.getCode() + " " + status.getDescription());
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<InputStream, InputStream> getMethodDescriptor() {
            return EncodedMessages.method(method);
        }
    }

    @AfterEach
    void end() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    private String outcome(String method) throws Exception {
        return new Asking(method).outcome.get(30, TimeUnit.SECONDS);
    }

    @Test
    void callIsAnsweredByItsMethod() throws Exception {
        registry.addService(doubling());
        assertEquals("6 OK null", outcome("test.Bytes/Echo"));
        assertEquals("0 UNIMPLEMENTED unknown method Nothing for service test.Bytes", outcome("test.Bytes/Nothing"));
    }

    @Test
    void callWaitsAndStreamEndsWhenServiceIsReplaced() throws Exception {
        ServerServiceDefinition first = doubling();
        registry.addService(first);
        var stream = new Asking("test.Bytes/Stream");
        registry.removeService(first, ClientPorts.STOPPED, () -> loop.submit(() -> { }).awaitUninterruptibly());
        assertEquals("0 UNAVAILABLE etcdserver: server stopped", stream.outcome.get(30, TimeUnit.SECONDS));
        var waiting = new Asking("test.Bytes/Echo");
        assertThrows(TimeoutException.class, () -> waiting.outcome.get(100, TimeUnit.MILLISECONDS));
        registry.addService(doubling());
        assertEquals("6 OK null", waiting.outcome.get(30, TimeUnit.SECONDS));
    }
}
