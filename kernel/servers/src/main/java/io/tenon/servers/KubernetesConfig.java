package io.tenon.servers;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * The files and flags of a kube-apiserver on loopback and of its clients, which all act as one administrator. A flag of the caller replaces a flag of this
 * class with the same name and a single value. The object is immutable, so any thread may call it.
 */
public final class KubernetesConfig {
    private final Path folder;
    private final int port;
    private final Keys keys;
    private final String token = UUID.randomUUID().toString();

    private KubernetesConfig(Path folder, int port, Keys keys) throws IOException {
        this.folder = folder;
        this.port = port;
        this.keys = keys;
        Files.writeString(folder.resolve("tokens"), token + ",admin,admin,system:masters\n");
        Files.writeString(kubeconfig(), """
                apiVersion: v1
                kind: Config
                clusters: [{name: c, cluster: {server: "%s", certificate-authority: "%s"}}]
                users: [{name: u, user: {token: "%s"}}]
                contexts: [{name: c, context: {cluster: c, user: u}}]
                current-context: c
                """.formatted(url(), authority(), token));
    }

    /** The account key signs the tokens of service accounts. The flags are those of kube-apiserver. */
    private record Keys(Path authority, Path accountKey, List<String> flags) {
    }

    /** Writes the files into an existing folder. kube-apiserver gets a free port, makes its certificate at its first start, and calls its store without TLS. */
    public static KubernetesConfig selfSigned(Path folder) throws IOException, GeneralSecurityException {
        Path key = Files.writeString(folder.resolve("accounts.key"), "-----BEGIN PRIVATE KEY-----\n"
                + Base64.getMimeEncoder().encodeToString(KeyPairGenerator.getInstance("RSA").generateKeyPair().getPrivate().getEncoded())
                + "\n-----END PRIVATE KEY-----\n");
        return new KubernetesConfig(folder, FreePorts.next(),
                new Keys(folder.resolve("apiserver.crt"), key, List.of("--cert-dir=" + folder, "--service-account-key-file=" + key)));
    }

    /**
     * Writes the files into an existing folder.
     *
     * @param authority the CA certificate of the store and of {@code own}
     * @param own       the certificate for 127.0.0.1 that kube-apiserver shows to its clients and to its store
     */
    public static KubernetesConfig withCertificate(Path folder, int port, Path authority, LocalAuthority.Issued own) throws IOException {
        return new KubernetesConfig(folder, port, new Keys(authority, own.key(), List.of("--etcd-cafile=" + authority, "--etcd-certfile=" + own.certificate(),
                "--etcd-keyfile=" + own.key(), "--tls-cert-file=" + own.certificate(), "--tls-private-key-file=" + own.key(),
                "--service-account-key-file=" + own.certificate())));
    }

    /**
     * A kube-apiserver that is not started yet.
     *
     * @param storeUrls the comma-separated client URLs of the store
     */
    public ServerProcess apiServer(String program, String storeUrls, List<String> flags) {
        List<String> common = List.of(program, "--etcd-servers=" + storeUrls, "--bind-address=127.0.0.1", "--secure-port=" + port,
                "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", "--token-auth-file=" + folder.resolve("tokens"),
                "--service-account-issuer=https://kubernetes.default.svc", "--service-account-signing-key-file=" + keys.accountKey(),
                "--service-cluster-ip-range=10.96.0.0/16");
        return new ServerProcess(Stream.of(common, keys.flags(), flags).flatMap(List::stream).toList(), Map.of(), folder.resolve("apiserver.log"));
    }

    /** A kube-controller-manager that is not started yet. It opens no port. */
    public ServerProcess controllerManager(String program, List<String> flags) {
        Stream<String> common = Stream.of(program, "--kubeconfig=" + kubeconfig(), "--leader-elect=false", "--secure-port=0", "--root-ca-file=" + authority(),
                "--service-account-private-key-file=" + keys.accountKey());
        return new ServerProcess(Stream.concat(common, flags.stream()).toList(), Map.of(), folder.resolve("controllers.log"));
    }

    /** Runs kubectl with this standard input, and waits for its end. Its cache is in the folder. */
    public CommandResult kubectl(String program, String input, List<String> arguments) {
        Stream<String> common = Stream.of(program, "--kubeconfig=" + kubeconfig(), "--cache-dir=" + folder.resolve("cache"));
        return CommandResult.of(Stream.concat(common, arguments.stream()).toList(), Map.of(), input);
    }

    /** Begins a request to kube-apiserver. The path may have a query. */
    public HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(url() + path)).header("Authorization", "Bearer " + token);
    }

    /** The TLS context of a client that trusts only {@link #authority()}, which must exist by now. */
    public SSLContext trust() throws IOException, GeneralSecurityException {
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        try (InputStream in = Files.newInputStream(authority())) {
            for (Certificate certificate : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                trusted.setCertificateEntry("certificate-" + trusted.size(), certificate);
            }
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    /** The PEM file with the certificates that clients of kube-apiserver trust. */
    public Path authority() {
        return keys.authority();
    }

    /** The file that gives kubectl, Helm and other clients the address and the administrator's token. */
    public Path kubeconfig() {
        return folder.resolve("kubeconfig");
    }

    /** The port of kube-apiserver on 127.0.0.1. */
    public int port() {
        return port;
    }

    private String url() {
        return "https://127.0.0.1:" + port;
    }
}
