package io.tenon.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.tenon.servers.BalancedChannel.FailedCall;
import io.tenon.servers.BalancedChannel;
import io.tenon.servers.FreePorts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The client of {@code tenon-bench rolling} must not hide failures. */
class BalancedChannelTest {

    @Test
    void errorOfAMemberIsReportedAndNotRepeated() throws Exception {
        AtomicInteger received = new AtomicInteger();
        ServerServiceDefinition failing = ServerServiceDefinition.builder("etcdserverpb.KV").addMethod(PutCommand.PUT, (call, _) -> {
            received.incrementAndGet();
            call.close(Status.UNAVAILABLE, new Metadata());
            return new ServerCall.Listener<>() { };
        }).build();
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)).addService(failing).build().start();
        String endpoint = "127.0.0.1:" + server.getPort();
        List<FailedCall> failed = new CopyOnWriteArrayList<>();
        ManagedChannel channel = BalancedChannel.to(List.of("127.0.0.1:" + FreePorts.next(), endpoint), failed::add);
        try {
            CompletableFuture<Status> end = new CompletableFuture<>();
            Connections.call(channel, PutCommand.PUT, new byte[0], (status, _) -> end.complete(status));
            assertEquals(Status.Code.UNAVAILABLE, end.get().getCode());
            assertEquals(1, received.get());
            assertEquals(List.of(Optional.of(endpoint)), failed.stream().map(FailedCall::endpoint).toList());
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }
}
