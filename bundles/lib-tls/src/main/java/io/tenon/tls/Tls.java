package io.tenon.tls;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;

/** TLS for one kind of connections, incoming and outgoing. Thread-safe. */
public final class Tls {
    private static final Duration HANDSHAKE_LIMIT = Duration.ofSeconds(10);
    private static final KeyManager[] NO_KEYS = {};
    /** Sessions of clients without a certificate that a port remembers; each takes a few KiB. */
    private static final int MOST_SESSIONS = 1024;
    private static final String DISABLED = "jdk.tls.server.disableExtensions";

    static {
        disableExtensions();
    }

    private final Optional<SSLContext> server;
    /** Empty for the system's own, which is made at its first use. */
    private final Optional<SSLContext> client;
    private final Optional<Admission> admission;
    private final Protocols protocols;

    private Tls(Optional<SSLContext> server, Optional<SSLContext> client, TlsSettings settings) throws IOException {
        this.server = server;
        this.client = client;
        this.admission = Optional.of(Admission.of(settings.access()));
        this.protocols = settings.protocols();
    }

    private Tls() {
        server = Optional.empty();
        client = Optional.empty();
        admission = Optional.empty();
        protocols = Protocols.DEFAULT;
    }

    /**
     * Two extensions that the JDK's servers do not need. They refuse a client that names the server with an underscore, as containers are named, although the
     * name decides nothing here. And with tickets of TLS 1.2 they cannot exclude a session from being resumed. The JDK has only this way to say so,
     * and reads it before its first handshake as a server. In the JVM of an application the property would change the application's servers, too.
     */
    private static void disableExtensions() {
        if (isInApplication()) {
            return;
        }
        String others = System.getProperty(DISABLED, "");
        System.setProperty(DISABLED, (others.isEmpty() ? "" : others + ",") + "server_name,session_ticket");
    }

    /** True in the JVM of an application that embeds members, where settings of the whole JVM must not change. */
    static boolean isInApplication() {
        return "tenon-embedded".equals(Tls.class.getClassLoader().getName());
    }

    /**
     * TLS for a program that only connects.
     *
     * @param trusted the file of trusted certificate authorities; without it those of the system
     * @param own     certificate and key to show if the server asks
     * @throws IOException a file is missing or wrong
     */
    public static Tls ofClient(Optional<Path> trusted, Optional<TlsSettings.Files> own) throws IOException {
        return of(new TlsSettings(Optional.empty(), own, trusted, TlsSettings.Access.ANY, Optional.empty(), Protocols.DEFAULT));
    }

    /**
     * Verifies the authority and the host name of servers, for a library that makes its own context.
     *
     * @param trusted the file of trusted certificate authorities; without it those of the system
     * @throws IOException the file is missing or wrong
     */
    public static TrustManager trustManager(Optional<Path> trusted) throws IOException {
        return CertificateVerifier.of(TrustedAuthorities.of(trusted), TlsSettings.Access.ANY);
    }

    /**
     * Shows the certificate in these files, for a library that makes its own context.
     *
     * @throws IOException a file is missing or wrong, or the key is not that of the certificate
     */
    public static KeyManager keyManager(TlsSettings.Files own) throws IOException {
        return new ReloadingKeyManager(own);
    }

    /** Without any flag: this side has no certificate to serve with, and trusts the servers that the system trusts. */
    public static Tls none() {
        return new Tls();
    }

    /**
     * Reads all files once, and makes the self-signed ones if they are wanted.
     *
     * @throws IOException with etcd's text if one is missing or wrong
     */
    public static Tls of(TlsSettings settings) throws IOException {
        if (settings.isUnset()) {
            return none();
        }
        NativeCrypto.install();
        TlsSettings.Access access = settings.access();
        if (!access.names().isEmpty() && !access.hostnames().isEmpty()) {
            throw new TlsException("AllowedCNs and AllowedHostnames are mutually exclusive (cns=" + quoted(access.names()) + ", hostnames="
                    + quoted(access.hostnames()) + ")");
        }
        Optional<TlsSettings.Files> own = isSelfMade(settings) ? Optional.of(SelfSignedCertificate.in(settings.selfMade().orElseThrow())) : settings.own();
        CertificateVerifier verifier = CertificateVerifier.of(TrustedAuthorities.of(settings.trusted()), access);
        Optional<TlsSettings.Files> shown = settings.asClient().isPresent() ? settings.asClient() : own;
        return new Tls(own.isPresent() ? Optional.of(context(keys(own), verifier)) : Optional.empty(),
                Optional.of(context(keys(shown), isSelfMade(settings) ? CertificateVerifier.ofAny(access) : verifier)), settings);
    }

    /** Given certificates win over the flags that ask for self-signed ones. */
    private static boolean isSelfMade(TlsSettings settings) {
        return settings.selfMade().isPresent() && settings.own().isEmpty();
    }

    private static String quoted(List<String> texts) {
        return "[\"" + String.join("\" \"", texts) + "\"]";
    }

    private static KeyManager[] keys(Optional<TlsSettings.Files> files) throws IOException {
        return files.isEmpty() ? NO_KEYS : new KeyManager[] {new ReloadingKeyManager(files.get())};
    }

    private static SSLContext context(KeyManager[] keys, CertificateVerifier verifier) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, new TrustManager[] {verifier}, new SecureRandom());
            context.getServerSessionContext().setSessionCacheSize(MOST_SESSIONS);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java has no TLS", e);
        }
    }

    /** The context for {@code https} ports; empty without a certificate. */
    public Optional<SSLContext> serverContext() {
        return server;
    }

    /** The parameters of each connection to such a port, based on what its context has enabled. */
    public SSLParameters serverParameters() {
        SSLParameters parameters = server.orElseThrow().getDefaultSSLParameters();
        protocols.apply(parameters);
        parameters.setNeedClientAuth(admission.filter(Admission::certificateWanted).isPresent());
        return parameters;
    }

    /** Decides which clients may connect to them. */
    public Optional<Admission> admission() {
        return admission;
    }

    /** The context for outgoing {@code https}. */
    public SSLContext clientContext() {
        return client.orElseGet(() -> OfSystem.CONTEXT);
    }

    /** Does the TLS handshake over an open connection, and checks the identity of the server. Blocks for a bounded time. */
    public Socket wrap(Socket socket, String host, int port) throws IOException {
        SSLSocket secured = (SSLSocket) clientContext().getSocketFactory().createSocket(socket, host, port, true);
        SSLParameters parameters = secured.getSSLParameters();
        protocols.apply(parameters);
        secured.setSSLParameters(parameters);
        secured.setSoTimeout(Math.toIntExact(HANDSHAKE_LIMIT.toMillis()));
        secured.startHandshake();
        secured.setSoTimeout(0);
        return secured;
    }

    /** Made by its first use: most clusters talk without encryption or with certificates of their own, and it takes a while. */
    private static final class OfSystem {
        static final SSLContext CONTEXT = context(NO_KEYS, CertificateVerifier.of(TrustedAuthorities.ofSystem(), TlsSettings.Access.ANY));
    }
}
