package io.tenon.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.tenon.servers.FreePorts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class LeanConnectionTest {

    /** The calls exceed this server's limit of streams, and its window. */
    @Test
    void callsKeepTheServersLimitsAndGetTheirStatus() throws Exception {
        AtomicInteger calls = new AtomicInteger();
        var service = ServerServiceDefinition.builder("etcdserverpb.KV").addMethod(PutCommand.PUT, ServerCalls.asyncUnaryCall((_, answer) -> {
            if (calls.incrementAndGet() % 2 == 0) {
                answer.onError(Status.RESOURCE_EXHAUSTED.withDescription("full").asException());
            } else {
                answer.onNext(new byte[10]);
                answer.onCompleted();
            }
        })).build();
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)).maxConcurrentCallsPerConnection(8)
                .flowControlWindow(65_535).addService(service).build().start();
        try (Connections connections = new Connections(LoadOptions.of(List.of("127.0.0.1:" + server.getPort())))) {
            LeanConnection connection = connections.openLean(List.of("127.0.0.1:" + server.getPort()), PutCommand.PUT).getFirst();
            List<CompletableFuture<Status>> answers = Stream.generate(CompletableFuture<Status>::new).limit(200).toList();
            answers.forEach(answer -> connection.call(new byte[16_000], answer::complete));
            assertEquals(Map.of("OK null", 100L, "RESOURCE_EXHAUSTED full", 100L), answers.stream().map(CompletableFuture::join)
                    .collect(Collectors.groupingBy(status -> status.getCode() + " " + status.getDescription(), Collectors.counting())));
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    void callsFailIfNoServerListens() {
        List<String> endpoints = List.of("127.0.0.1:" + FreePorts.refusing());
        try (Connections connections = new Connections(LoadOptions.of(endpoints))) {
            CompletableFuture<Status> answer = new CompletableFuture<>();
            connections.openLean(endpoints, PutCommand.PUT).getFirst().call(new byte[1], answer::complete);
            assertEquals(Status.Code.UNAVAILABLE, answer.join().getCode());
        }
    }
}
