package io.tenon.discovery;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.protobuf.lite.ProtoLiteUtils;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.tenon.api.config.DiscoveryChoice;
import io.tenon.api.config.DiscoveryChoice.Endpoint;
import io.tenon.spi.discovery.DiscoveryException;
import io.tenon.tls.Tls;
import io.tenon.tls.TlsSettings;
import io.tenon.wire.etcdserverpb.AuthenticateRequest;
import io.tenon.wire.etcdserverpb.AuthenticateResponse;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.PutResponse;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A registry behind etcd's gRPC. If an endpoint does not answer, the next one is tried; after each round through all of them there is a
 * pause, twice as long as the one before.
 */
final class EtcdRegistry implements DiscoveryRegistry, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EtcdRegistry.class);
    private static final String NO_LOGIN = "etcdserver: authentication is not enabled";
    static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
    static final Duration LONGEST_PAUSE = Duration.ofSeconds(32);

    private final DiscoveryChoice choice;
    private final DiscoveryTls tls;
    private final EventLoopGroup loop;
    private final Sleeper sleeper;
    private int current;
    private Optional<EndpointConnection> connection = Optional.empty();
    private Optional<String> token = Optional.empty();

    /** @param loop for connections; the caller ends it */
    EtcdRegistry(DiscoveryChoice choice, EventLoopGroup loop, Sleeper sleeper) {
        this.choice = choice;
        tls = new DiscoveryTls(choice.tls());
        this.loop = loop;
        this.sleeper = sleeper;
    }

    @Override
    public Optional<String> get(String key) throws DiscoveryException, InterruptedException {
        return call(EtcdMethods.RANGE, RangeRequest.newBuilder().setKey(bytes(key)).build()).getKvsList().stream().findFirst()
                .map(row -> row.getValue().toStringUtf8());
    }

    @Override
    public List<Row> list(String prefix) throws DiscoveryException, InterruptedException {
        RangeRequest range = RangeRequest.newBuilder().setKey(bytes(prefix)).setRangeEnd(after(bytes(prefix))).build();
        return call(EtcdMethods.RANGE, range).getKvsList().stream()
                .map(row -> new Row(row.getKey().toStringUtf8(), row.getValue().toStringUtf8(), row.getCreateRevision())).toList();
    }

    @Override
    public void put(String key, String value) throws DiscoveryException, InterruptedException {
        call(EtcdMethods.PUT, PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build());
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    /** The first key after all keys with this prefix, which ends in a slash. */
    private static ByteString after(ByteString prefix) {
        int last = prefix.size() - 1;
        return prefix.substring(0, last).concat(ByteString.copyFrom(new byte[] {(byte) (prefix.byteAt(last) + 1)}));
    }

    private <Q extends MessageLite, A extends MessageLite> A call(MethodDescriptor<Q, A> method, Q request)
            throws DiscoveryException, InterruptedException {
        Duration pause = FIRST_PAUSE;
        for (int failures = 1; ; failures++) {
            Endpoint endpoint = choice.endpoints().get(current);
            try {
                EndpointConnection now = connected(endpoint);
                logIn(now);
                return now.call(method, request, token);
            } catch (StatusRuntimeException failure) {
                if (Thread.interrupted()) {
                    throw new InterruptedException("the call was given up");
                }
                leave(endpoint, failure.getStatus());
            }
            if (failures % choice.endpoints().size() == 0) {
                sleeper.pause(pause);
                pause = pause.multipliedBy(2).compareTo(LONGEST_PAUSE) < 0 ? pause.multipliedBy(2) : LONGEST_PAUSE;
            }
        }
    }

    private EndpointConnection connected(Endpoint endpoint) throws DiscoveryException {
        if (connection.isEmpty()) {
            connection = Optional.of(new EndpointConnection(endpoint, choice.times(), tls.of(endpoint), loop));
        }
        return connection.get();
    }

    private void logIn(EndpointConnection now) {
        if (choice.login().isEmpty() || token.isPresent()) {
            return;
        }
        DiscoveryChoice.Login login = choice.login().get();
        AuthenticateRequest request = AuthenticateRequest.newBuilder().setName(login.user()).setPassword(login.password()).build();
        try {
            token = Optional.of(now.call(EtcdMethods.AUTHENTICATE, request, Optional.empty()).getToken());
        } catch (StatusRuntimeException failure) {
            // Authentication is off there, so calls work without a login.
            if (!NO_LOGIN.equals(failure.getStatus().getDescription())) {
                throw failure;
            }
        }
    }

    /** Goes on to the next endpoint, unless the call would fail there, too. */
    private void leave(Endpoint endpoint, Status status) throws DiscoveryException {
        // Netty's message about a failed handshake has several lines.
        String why = (status.getCode() + Optional.ofNullable(status.getDescription()).map(text -> ": " + text).orElse("")
                + Optional.ofNullable(status.getCause()).map(cause -> ": " + cause.getMessage()).orElse("")).replace('\n', ' ');
        switch (status.getCode()) {
            case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED, ABORTED, RESOURCE_EXHAUSTED, INTERNAL, UNKNOWN ->
                    LOG.warn("the discovery cluster does not answer endpoint={} reason=\"{}\"", endpoint, why);
            // A token that has run out; a wrong password is another code.
            case UNAUTHENTICATED -> LOG.info("logging in to the discovery cluster again endpoint={} reason=\"{}\"", endpoint, why);
            case OK, INVALID_ARGUMENT, NOT_FOUND, ALREADY_EXISTS, PERMISSION_DENIED, FAILED_PRECONDITION, OUT_OF_RANGE, UNIMPLEMENTED,
                    DATA_LOSS -> throw new DiscoveryException("discovery: " + endpoint + " refuses: " + why);
        }
        close();
        token = Optional.empty();
        current = (current + 1) % choice.endpoints().size();
    }

    /** Ends the connection; the next call makes another. */
    @Override
    public void close() {
        connection.ifPresent(EndpointConnection::close);
        connection = Optional.empty();
    }

    /** The methods of etcd that discovery calls. */
    static final class EtcdMethods {
        static final MethodDescriptor<RangeRequest, RangeResponse> RANGE = unary("KV/Range", RangeRequest.getDefaultInstance(),
                RangeResponse.getDefaultInstance());
        static final MethodDescriptor<PutRequest, PutResponse> PUT = unary("KV/Put", PutRequest.getDefaultInstance(),
                PutResponse.getDefaultInstance());
        static final MethodDescriptor<AuthenticateRequest, AuthenticateResponse> AUTHENTICATE = unary("Auth/Authenticate",
                AuthenticateRequest.getDefaultInstance(), AuthenticateResponse.getDefaultInstance());

        private EtcdMethods() {
        }

        private static <Q extends MessageLite, A extends MessageLite> MethodDescriptor<Q, A> unary(String method, Q request, A response) {
            return MethodDescriptor.<Q, A>newBuilder().setType(MethodDescriptor.MethodType.UNARY).setFullMethodName("etcdserverpb." + method)
                    .setRequestMarshaller(ProtoLiteUtils.marshaller(request)).setResponseMarshaller(ProtoLiteUtils.marshaller(response)).build();
        }
    }

    /** Encrypts connections to the registry. The files are read for each connection, since they may be renewed
     * while the member waits. */
    private static final class DiscoveryTls {
        private final DiscoveryChoice.Tls choice;

        DiscoveryTls(DiscoveryChoice.Tls choice) {
            this.choice = choice;
        }

        /** Empty if the connection to this endpoint is not encrypted: its URL says {@code http}, or has no scheme and no flag of TLS is set. */
        Optional<SslContext> of(Endpoint endpoint) throws DiscoveryException {
            boolean meant = endpoint.scheme().equals("https") || endpoint.scheme().isEmpty() && (!choice.insecureTransport() || choice.hasFiles());
            return meant ? Optional.of(context()) : Optional.empty();
        }

        private SslContext context() throws DiscoveryException {
            try {
                SslContextBuilder builder = GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK);
                if (choice.insecureSkipVerify()) {
                    builder.trustManager(InsecureTrustManagerFactory.INSTANCE);
                } else {
                    builder.trustManager(Tls.trustManager(Optional.of(choice.caFile()).filter(file -> !file.isEmpty()).map(Path::of)));
                }
                if (!choice.certFile().isEmpty()) {
                    builder.keyManager(Tls.keyManager(new TlsSettings.Files(Path.of(choice.certFile()), Path.of(choice.keyFile()))));
                }
                return builder.build();
            } catch (IOException | IllegalArgumentException unusable) {
                throw new DiscoveryException("discovery: cannot set up TLS with --discovery-cacert, --discovery-cert and --discovery-key: "
                        + unusable.getMessage(), unusable);
            }
        }
    }
}
