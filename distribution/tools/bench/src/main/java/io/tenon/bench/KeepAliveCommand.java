package io.tenon.bench;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.tenon.servers.RawMethods;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantResponse;
import io.tenon.wire.etcdserverpb.LeaseKeepAliveRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code tenon-bench lease-keepalive}: each client has a lease. */
@Command(name = "lease-keepalive", mixinStandardHelpOptions = true, sortOptions = false,
        description = "Keeps leases alive, one for each client, on a stream that stays open or on a new one each time.")
final class KeepAliveCommand extends LoadCommand {
    static final MethodDescriptor<byte[], byte[]> GRANT = RawMethods.of(MethodType.UNARY, "Lease/LeaseGrant");
    static final MethodDescriptor<byte[], byte[]> KEEP_ALIVE = RawMethods.of(MethodType.BIDI_STREAMING, "Lease/LeaseKeepAlive");

    @Option(names = "--ttl", converter = UnitConverter.Seconds.class, defaultValue = "600",
            description = "TTL of a lease in seconds (default: ${DEFAULT-VALUE})")
    private int ttlSeconds;

    @Option(names = "--new-streams", description = "open a stream for each keep-alive and end it after the answer, as clients do that renew a lease once")
    private boolean newStreams;

    @Override
    String name() {
        return newStreams ? "lease-keepalive-new-streams" : "lease-keepalive";
    }

    @Override
    LoadResult run(Connections connections) throws Exception {
        List<Lease> leases = new ArrayList<>();
        return repeat(new Load() {
            @Override
            public void prepare() throws Exception {
                byte[] grant = LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build().toByteArray();
                for (int client = 0; client < options.clients; client++) {
                    long lease = LeaseGrantResponse.parseFrom(connections.await(GRANT, grant)).getID();
                    leases.add(lease(connections, client, LeaseKeepAliveRequest.newBuilder().setID(lease).build().toByteArray()));
                }
            }

            @Override
            public void start(int client, Consumer<Status> done) {
                leases.get(client).keepAlive(done);
            }
        });
    }

    private interface Lease {
        void keepAlive(Consumer<Status> done);
    }

    private Lease lease(Connections connections, int client, byte[] request) {
        if (newStreams) {
            return done -> Connections.call(connections.channel(client), KEEP_ALIVE, request, (status, message) -> done.accept(answered(status, message)));
        }
        return new LeaseStream(connections.channel(client).newCall(KEEP_ALIVE, CallOptions.DEFAULT), request);
    }

    private static Status answered(Status status, byte[] message) {
        return status.isOk() && message.length == 0 ? Status.UNAVAILABLE.withDescription("stream ended without an answer") : status;
    }

    /** A stream that stays open. One request is in flight at a time. */
    private static final class LeaseStream extends ClientCall.Listener<byte[]> implements Lease {
        private final ClientCall<byte[], byte[]> call;
        private final byte[] request;
        private volatile Consumer<Status> waiting = status -> { };

        LeaseStream(ClientCall<byte[], byte[]> call, byte[] request) {
            this.call = call;
            this.request = request;
            call.start(this, new Metadata());
            call.request(1);
        }

        @Override
        public void keepAlive(Consumer<Status> done) {
            waiting = done;
            call.sendMessage(request);
        }

        @Override
        public void onMessage(byte[] message) {
            call.request(1);
            waiting.accept(Status.OK);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            waiting.accept(status.isOk() ? Status.UNAVAILABLE.withDescription("stream ended") : status);
        }
    }
}
