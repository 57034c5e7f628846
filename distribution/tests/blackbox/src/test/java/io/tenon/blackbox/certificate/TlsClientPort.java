package io.tenon.blackbox.certificate;

import com.google.protobuf.MessageLite;
import io.grpc.Attributes;
import io.grpc.Status;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.tenon.harness.RawCalls;
import io.tenon.wire.authpb.UserAddOptions;
import io.tenon.wire.etcdserverpb.AuthEnableRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserGetRequest;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleRequest;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.SSLException;

/** The client port of a server with {@code --client-cert-auth}, on which certificates log users in. */
record TlsClientPort(int port) {
    /** A handshake with a busy machine may time out. */
    private static final int MOST_TURNS = 10;

    /** Adds these users and switches authentication on. Each of them may ask for itself only, which tells the user of a certificate. */
    void enableAuthentication(PresentedCertificates root, Collection<String> users) {
        try (RawCalls calls = connect(root, "TLSv1.3", "127.0.0.1")) {
            for (String user : users) {
                ok(calls, "UserAdd", AuthUserAddRequest.newBuilder().setName(user).setOptions(UserAddOptions.newBuilder().setNoPassword(true)).build());
            }
            ok(calls, "UserGrantRole", AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
            ok(calls, "AuthEnable", AuthEnableRequest.getDefaultInstance());
        }
    }

    private static void ok(RawCalls calls, String method, MessageLite request) {
        Status status = Status.UNAVAILABLE;
        for (int turn = 0; turn < MOST_TURNS && status.getCode() == Status.Code.UNAVAILABLE; turn++) {
            status = calls.unary("etcdserverpb.Auth/" + method, request.toByteArray()).status();
        }
        if (!status.isOk()) {
            throw new AssertionError(method + ": " + status);
        }
    }

    /** What a client with this certificate is told about each of these users. */
    CertificateVerdict judge(CertificateCase shown) {
        List<String> answers = new ArrayList<>();
        try (RawCalls calls = connect(new PresentedCertificates(shown.shown()), shown.version(), shown.from())) {
            for (String user : shown.users()) {
                Status status = calls.unary("etcdserverpb.Auth/UserGet", AuthUserGetRequest.newBuilder().setName(user).build().toByteArray()).status();
                if (status.getCode() == Status.Code.UNAVAILABLE) {
                    return CertificateVerdict.refused(String.valueOf(status.getCause() == null ? status.getDescription() : status.getCause()));
                }
                answers.add("'" + user + "': " + (status.isOk() ? "OK" : status.getDescription()));
            }
        }
        return CertificateVerdict.accepted(String.join(", ", answers));
    }

    private static final class From extends NettyChannelBuilder.LocalSocketPicker {
        private final String address;

        From(String address) {
            this.address = address;
        }

        @Override
        public SocketAddress createSocketAddress(SocketAddress remote, Attributes attributes) {
            return new InetSocketAddress(InetAddress.ofLiteral(address), 0);
        }
    }

    private RawCalls connect(PresentedCertificates presentedCertificates, String version, String from) {
        try {
            return new RawCalls(NettyChannelBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)).disableRetry()
                    .localSocketPicker(new From(from))
                    .sslContext(GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK).keyManager(presentedCertificates)
                    .trustManager(new RecordingTrustManager())
                            .protocols(version).build()).build());
        } catch (SSLException e) {
            throw new IllegalStateException(e);
        }
    }
}
