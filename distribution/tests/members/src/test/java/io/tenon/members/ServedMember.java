package io.tenon.members;

import io.grpc.netty.NettyChannelBuilder;
import io.tenon.api.auth.Auth;
import io.tenon.api.auth.Gate;
import io.tenon.api.cluster.Cluster;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.lease.Leases;
import io.tenon.api.request.RequestMemory;
import io.tenon.edge.grpc.AuthService;
import io.tenon.edge.grpc.KvService;
import io.tenon.edge.grpc.LeaseService;
import io.tenon.edge.grpc.MaintenanceService;
import io.tenon.edge.grpc.call.CallServices;
import io.tenon.harness.RawCalls;
import io.tenon.listener.ClientPorts;
import io.tenon.listener.PortSettings;
import io.tenon.runtime.host.slot.Slots;
import io.tenon.runtime.member.seat.Seat;
import io.tenon.runtime.member.service.NodeMaintenance;
import io.tenon.servers.FreePorts;
import io.tenon.spi.call.FilterChain;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerLinks;
import io.tenon.storage.memory.MemoryEngine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** The only member of a cluster, in this process, behind the real client port and the gRPC services KV, Lease, Auth and Maintenance. */
final class ServedMember implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    /** The loops are polled, and most reads do not need them. So the pause grows while they have no work. */
    private static final long MIN_PAUSE_NANOS = 100_000;
    private static final long MAX_PAUSE_NANOS = 3_000_000;

    final NodeMaintenance maintenance;
    private final InProcessMember member;
    private final ClientPorts ports;
    private final RawCalls client;

    /** @param flags by their names, without dashes */
    ServedMember(Path data, Map<String, String> flags) throws Exception {
        String endpoint = "127.0.0.1:" + FreePorts.next();
        Map<String, String> all = new HashMap<>(flags);
        all.putAll(Map.of("listen-client-urls", "http://" + endpoint, "advertise-client-urls", "http://" + endpoint));
        member = new InProcessMember("a", data, new InProcessMember.Setting("a=http://localhost:1", NodeConfig.Bootstrap.State.NEW, new MemoryEngine(),
                System::nanoTime, new NoPeers(), all, InProcessMember.Setting.MAX_UNSAVED_BYTES));
        Slots slots = member.slots;
        for (Seat<?> seat : slots.seats(member, provider -> true)) {
            seat.settle();
        }
        Cluster cluster = slots.cluster();
        maintenance = new NodeMaintenance(member.config, InProcessMember.SAME_THREAD, cluster);
        maintenance.started(member.parts);
        CallServices calls = new CallServices(member.config, cluster, member.proposals, slots.service(Gate.class),
                new RequestMemory(32 << 20, RequestMemory.STALL_TIME, System::nanoTime), new FilterChain());
        KeyValues keys = slots.service(KeyValues.class);
        ports = new ClientPorts(PortSettings.of(member.config, 1));
        List.of(new KvService(calls, keys), new LeaseService(calls, slots.service(Leases.class)),
                new AuthService(calls, slots.service(Auth.class), member.proposals), new MaintenanceService(calls, maintenance, keys, cluster, member.host))
                .forEach(ports::addService);
        stepUntil(() -> cluster.clusterVersion().isPresent());
        ports.open();
        client = new RawCalls(NettyChannelBuilder.forAddress(ports.addresses().getFirst()).usePlaintext().directExecutor().build());
    }

    /** Runs a client on another thread, while this one steps the member's loops. */
    <T> T serve(Function<RawCalls, T> work) {
        CompletableFuture<T> result = CompletableFuture.supplyAsync(() -> work.apply(client), task -> Thread.ofPlatform().daemon().start(task));
        stepUntil(result::isDone);
        return result.join();
    }

    void stepUntil(BooleanSupplier done) {
        long untilNanos = System.nanoTime() + TIMEOUT.toNanos();
        long pauseNanos = MIN_PAUSE_NANOS;
        while (!done.getAsBoolean()) {
            if (!member.failures.isEmpty() || System.nanoTime() - untilNanos > 0) {
                throw new AssertionError("the member does not serve: " + member.status() + " " + member.failures);
            }
            if (member.host.round() == 0) {
                LockSupport.parkNanos(pauseNanos);
                pauseNanos = Math.min(2 * pauseNanos, MAX_PAUSE_NANOS);
            } else {
                pauseNanos = MIN_PAUSE_NANOS;
            }
        }
    }

    @Override
    public void close() {
        client.close();
        ports.close();
        member.stop();
    }

    private static final class NoPeers implements InProcessMember.Network {
        @Override
        public PeerCalls calls(String member) {
            return (base, request, limit, reply) -> {
                throw new AssertionError("the only member calls " + base);
            };
        }

        @Override
        public PeerLinks links(String member) {
            return to -> OptionalLong.empty();
        }
    }
}
