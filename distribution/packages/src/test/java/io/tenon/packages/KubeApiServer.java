package io.tenon.packages;

import io.tenon.harness.ServerKind;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FreePorts;
import io.tenon.servers.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/** kube-apiserver with RBAC on loopback, and its store. No controller runs, so tests create pods themselves, and no garbage is collected. */
final class KubeApiServer implements AutoCloseable {
    private final Path folder;
    private final int port = FreePorts.next();
    private final ServerProcess store;
    private final ServerProcess server;

    KubeApiServer(Path folder) throws IOException, GeneralSecurityException {
        this.folder = folder;
        String token = UUID.randomUUID().toString();
        Path tokens = Files.writeString(folder.resolve("tokens"), token + ",admin,admin,system:masters\n");
        Path key = Files.writeString(folder.resolve("accounts.key"), "-----BEGIN PRIVATE KEY-----\n"
                + Base64.getMimeEncoder().encodeToString(KeyPairGenerator.getInstance("RSA").generateKeyPair().getPrivate().getEncoded())
                + "\n-----END PRIVATE KEY-----\n");
        Files.writeString(folder.resolve("kubeconfig"), """
                clusters: [{name: c, cluster: {server: "https://127.0.0.1:%d", certificate-authority: "%s"}}]
                users: [{name: u, user: {token: "%s"}}]
                contexts: [{name: c, context: {cluster: c, user: u}}]
                current-context: c
                """.formatted(port, folder.resolve("apiserver.crt"), token));
        String endpoint = "http://127.0.0.1:" + FreePorts.next();
        store = new ServerProcess(List.of(ServerKind.image().resolve("bin/tenon").toString(), "--data-dir=" + folder.resolve("store"),
                "--listen-client-urls=" + endpoint, "--advertise-client-urls=" + endpoint, "--listen-peer-urls=http://127.0.0.1:" + FreePorts.next()),
                Map.of(), folder.resolve("store.log"));
        server = new ServerProcess(List.of(program("kube-apiserver"), "--etcd-servers=" + endpoint, "--bind-address=127.0.0.1", "--secure-port=" + port,
                "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", "--cert-dir=" + folder, "--token-auth-file=" + tokens,
                "--authorization-mode=RBAC", "--enable-admission-plugins=OwnerReferencesPermissionEnforcement", "--disable-admission-plugins=ServiceAccount",
                "--service-account-issuer=https://kubernetes.default.svc", "--service-account-key-file=" + key, "--service-account-signing-key-file=" + key,
                "--service-cluster-ip-range=10.96.0.0/16"), Map.of(), folder.resolve("apiserver.log"));
    }

    private static String program(String name) {
        return Packages.fetchedProgram(name, "fetch-kubernetes").toString();
    }

    void start() {
        store.start();
        server.launch();
        Await.value("kube-apiserver is ready", () -> {
            Thread.sleep(Duration.ofMillis(500));
            return kubectl("default", "", List.of("get", "--raw", "/readyz"));
        }, result -> result.exitCode() == 0);
    }

    CommandResult kubectl(String namespace, String input, List<String> arguments) {
        return CommandResult.of(Stream.concat(Stream.of(program("kubectl"), "--kubeconfig=" + folder.resolve("kubeconfig"), "--namespace=" + namespace,
                "--cache-dir=" + folder.resolve("cache")), arguments.stream()).toList(), Map.of(), input);
    }

    CommandResult helm(String namespace, List<String> arguments) {
        return CommandResult.of(Helm.command(folder.resolve("kubeconfig"), Stream.concat(Stream.of("--namespace=" + namespace), arguments.stream()).toList()));
    }

    /** Writes the files that a pod of this service account gets, and returns the variables that name this server. */
    Map<String, String> mountAccount(String namespace, String account, Path mount) throws IOException {
        Files.writeString(mount.resolve("token"), kubectl(namespace, "", List.of("create", "token", account)).ok());
        Files.writeString(mount.resolve("namespace"), namespace);
        Files.copy(folder.resolve("apiserver.crt"), mount.resolve("ca.crt"));
        return Map.of("KUBERNETES_SERVICE_HOST", "127.0.0.1", "KUBERNETES_SERVICE_PORT", Integer.toString(port));
    }

    @Override
    public void close() {
        // An orderly stop of kube-apiserver waits for its watchers.
        server.kill();
        store.kill();
    }
}
