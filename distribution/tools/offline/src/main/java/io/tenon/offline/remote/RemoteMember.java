package io.tenon.offline.remote;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.lite.ProtoLiteUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.tenon.api.Refusals;
import io.tenon.grpc.call.HostChannels;
import io.tenon.offline.command.ProgressLine;
import io.tenon.wire.etcdserverpb.AuthenticateRequest;
import io.tenon.wire.etcdserverpb.AuthenticateResponse;
import io.tenon.wire.etcdserverpb.Compare;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantResponse;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.SnapshotRequest;
import io.tenon.wire.etcdserverpb.SnapshotResponse;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.TxnResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A running member, of Tenon or etcd. One thread. */
public final class RemoteMember implements AutoCloseable {
    private static final MethodDescriptor<AuthenticateRequest, AuthenticateResponse> AUTHENTICATE = method("Auth/Authenticate", MethodType.UNARY,
            AuthenticateRequest.getDefaultInstance(), AuthenticateResponse.getDefaultInstance());
    private static final MethodDescriptor<SnapshotRequest, SnapshotResponse> SNAPSHOT = method("Maintenance/Snapshot", MethodType.SERVER_STREAMING,
            SnapshotRequest.getDefaultInstance(), SnapshotResponse.getDefaultInstance());
    private static final MethodDescriptor<LeaseGrantRequest, LeaseGrantResponse> GRANT = method("Lease/LeaseGrant", MethodType.UNARY,
            LeaseGrantRequest.getDefaultInstance(), LeaseGrantResponse.getDefaultInstance());
    private static final MethodDescriptor<TxnRequest, TxnResponse> TRANSACTION = method("KV/Txn", MethodType.UNARY, TxnRequest.getDefaultInstance(),
            TxnResponse.getDefaultInstance());
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    /** Limit of one message; servers send far smaller ones. */
    private static final int MOST_PIECE_BYTES = 16 << 20;
    private static final Duration DIAL_TIMEOUT = Duration.ofSeconds(5);
    private static final long ANSWER_SECONDS = 10;
    /** A server that is silent for this long counts as gone. */
    private static final long KEEPALIVE_SECONDS = 30;

    private final Endpoint endpoint;
    private final ManagedChannel channel;
    private final Channel calls;

    private RemoteMember(Endpoint endpoint, ManagedChannel channel, Channel calls) {
        this.endpoint = endpoint;
        this.channel = channel;
        this.calls = calls;
    }

    private static <Q extends MessageLite, A extends MessageLite> MethodDescriptor<Q, A> method(String name, MethodType type, Q request, A response) {
        return MethodDescriptor.<Q, A>newBuilder().setType(type).setFullMethodName("etcdserverpb." + name)
                .setRequestMarshaller(ProtoLiteUtils.marshaller(request)).setResponseMarshaller(ProtoLiteUtils.marshaller(response)).build();
    }

    /** @throws IOException it does not answer, or refuses this user */
    public static RemoteMember connect(Endpoint endpoint, ConnectionOptions connectionOptions) throws IOException {
        Optional<ConnectionOptions.Login> login = connectionOptions.login();
        NettyChannelBuilder builder = HostChannels.builder(endpoint.host(), endpoint.port(), HostChannels.timeoutPerAddress(endpoint.host(), DIAL_TIMEOUT))
                .maxInboundMessageSize(MOST_PIECE_BYTES).keepAliveTime(KEEPALIVE_SECONDS, TimeUnit.SECONDS);
        connectionOptions.tls(endpoint).ifPresentOrElse(builder::sslContext, builder::usePlaintext);
        ManagedChannel channel = builder.build();
        boolean open = false;
        try {
            Channel calls = login.isPresent() ? logInIfAsked(channel, login.get()) : channel;
            open = true;
            return new RemoteMember(endpoint, channel, calls);
        } catch (StatusRuntimeException refused) {
            throw failure(endpoint, refused);
        } finally {
            if (!open) {
                channel.shutdownNow();
            }
        }
    }

    /** Does without a login if authentication is off. */
    private static Channel logInIfAsked(ManagedChannel channel, ConnectionOptions.Login login) {
        try {
            return logIn(channel, login);
        } catch (StatusRuntimeException refused) {
            if (Refusals.AUTHENTICATION_IS_NOT_ENABLED.text().equals(refused.getStatus().getDescription())) {
                return channel;
            }
            throw refused;
        }
    }

    private static Channel logIn(ManagedChannel channel, ConnectionOptions.Login login) {
        AuthenticateRequest request = AuthenticateRequest.newBuilder().setName(login.name()).setPassword(login.password()).build();
        String token = ClientCalls.blockingUnaryCall(channel, AUTHENTICATE, CallOptions.DEFAULT.withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS),
                request).getToken();
        Metadata headers = new Metadata();
        headers.put(TOKEN, token);
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static IOException failure(Endpoint endpoint, StatusRuntimeException failed) {
        Status status = failed.getStatus();
        // The cause says more than "io exception", which is all that gRPC adds.
        String text = Optional.ofNullable(status.getCause()).map(Throwable::getMessage).or(() -> Optional.ofNullable(status.getDescription()))
                .orElse(status.getCode().toString());
        return new IOException(endpoint + ": " + text, failed);
    }

    /** The id of a new lease. */
    public long grant(long ttlSeconds) throws IOException {
        return ask(GRANT, LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build()).getID();
    }

    /** False if the key exists and was not changed. */
    public boolean put(ByteString key, ByteString value, long lease, boolean overwrite) throws IOException {
        TxnRequest.Builder transaction = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(
                PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease)));
        if (!overwrite) {
            transaction.addCompare(Compare.newBuilder().setKey(key).setTarget(Compare.CompareTarget.CREATE).setCreateRevision(0));
        }
        return ask(TRANSACTION, transaction.build()).getSucceeded();
    }

    private <Q, A> A ask(MethodDescriptor<Q, A> method, Q request) throws IOException {
        try {
            return ClientCalls.blockingUnaryCall(calls, method, CallOptions.DEFAULT.withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS), request);
        } catch (StatusRuntimeException refused) {
            throw failure(endpoint, refused);
        }
    }

    /** Writes a whole snapshot as it arrives, its hash at the end. The next piece is requested when one was written. */
    public void snapshot(OutputStream target, ProgressLine progress) throws IOException {
        try {
            Iterator<SnapshotResponse> pieces = ClientCalls.blockingServerStreamingCall(calls, SNAPSHOT, CallOptions.DEFAULT,
                    SnapshotRequest.getDefaultInstance());
            boolean first = true;
            while (pieces.hasNext()) {
                SnapshotResponse piece = pieces.next();
                if (first) {
                    progress.begin("saving", piece.getRemainingBytes() + piece.getBlob().size());
                    first = false;
                }
                piece.getBlob().writeTo(target);
                progress.advance(piece.getBlob().size());
            }
        } catch (StatusRuntimeException broken) {
            throw failure(endpoint, broken);
        } finally {
            progress.end();
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
