package io.tenon.offline.remote;

import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.tenon.spi.command.CommandException;
import io.tenon.tls.Tls;
import io.tenon.tls.TlsSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import picocli.CommandLine.Option;

/** The options for TLS and login at a server. Their defaults are etcdctl's variables. */
public final class ConnectionOptions {
    @Option(names = "--cacert", paramLabel = "FILE", defaultValue = "${env:ETCDCTL_CACERT}",
            description = "Trusted CA certificates of the server (default: those of the system).")
    private Optional<Path> authorities;

    @Option(names = "--cert", paramLabel = "FILE", defaultValue = "${env:ETCDCTL_CERT}", description = "Client certificate.")
    private Optional<Path> certificate;

    @Option(names = "--key", paramLabel = "FILE", defaultValue = "${env:ETCDCTL_KEY}", description = "Key of the client certificate.")
    private Optional<Path> key;

    @Option(names = "--user", paramLabel = "NAME[:PASSWORD]", defaultValue = "${env:ETCDCTL_USER}",
            description = "User to log in as; it needs the role root.")
    private Optional<String> user;

    @Option(names = "--password", paramLabel = "PASSWORD", defaultValue = "${env:ETCDCTL_PASSWORD}", description = "Password, if it is not in --user.")
    private Optional<String> password;

    /** A user and the password. */
    public record Login(String name, String password) {
    }

    public Optional<Login> login() throws CommandException {
        if (user.isEmpty() || password.isPresent()) {
            return user.map(name -> new Login(name, password.orElseThrow()));
        }
        int colon = user.get().indexOf(':');
        if (colon < 0) {
            throw new CommandException("--user needs a password: --user " + user.get() + ":PASSWORD, --password, or ETCDCTL_PASSWORD");
        }
        return Optional.of(new Login(user.get().substring(0, colon), user.get().substring(colon + 1)));
    }

    private boolean isSecured(Endpoint endpoint) throws CommandException {
        if (certificate.isPresent() != key.isPresent()) {
            throw new CommandException("--cert and --key must be set together");
        }
        return endpoint.scheme().equals("https") || endpoint.scheme().isEmpty() && (authorities.isPresent() || certificate.isPresent());
    }

    /** For HTTP; empty for an unencrypted connection. */
    public Optional<SSLContext> secured(Endpoint endpoint) throws IOException {
        return isSecured(endpoint) ? Optional.of(Tls.ofClient(authorities, own()).clientContext()) : Optional.empty();
    }

    private Optional<TlsSettings.Files> own() {
        return certificate.map(file -> new TlsSettings.Files(file, key.orElseThrow()));
    }

    /** Empty for an unencrypted connection. */
    Optional<SslContext> tls(Endpoint endpoint) throws IOException {
        if (!isSecured(endpoint)) {
            return Optional.empty();
        }
        try {
            SslContextBuilder builder = GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK);
            builder.trustManager(Tls.trustManager(authorities));
            if (certificate.isPresent()) {
                builder.keyManager(Tls.keyManager(own().orElseThrow()));
            }
            return Optional.of(builder.build());
        } catch (IllegalArgumentException unusable) {
            throw new IOException("the certificates cannot be used: " + unusable.getMessage(), unusable);
        }
    }
}
