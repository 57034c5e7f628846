package io.tenon.packages;

import io.tenon.harness.ServerKind;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FreePorts;
import io.tenon.servers.KubernetesConfig;
import io.tenon.servers.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** kube-apiserver with RBAC on loopback, and its store. No controller runs, so tests create pods themselves, and no garbage is collected. */
final class KubeApiServer implements AutoCloseable {
    private final KubernetesConfig config;
    private final ServerProcess store;
    private final ServerProcess server;

    KubeApiServer(Path folder) throws IOException, GeneralSecurityException {
        config = KubernetesConfig.selfSigned(folder);
        String endpoint = "http://127.0.0.1:" + FreePorts.next();
        store = new ServerProcess(List.of(ServerKind.image().resolve("bin/tenon").toString(), "--data-dir=" + folder.resolve("store"),
                "--listen-client-urls=" + endpoint, "--advertise-client-urls=" + endpoint, "--listen-peer-urls=http://127.0.0.1:" + FreePorts.next()),
                Map.of(), folder.resolve("store.log"));
        server = config.apiServer(program("kube-apiserver"), endpoint, List.of("--authorization-mode=RBAC",
                "--enable-admission-plugins=OwnerReferencesPermissionEnforcement", "--disable-admission-plugins=ServiceAccount"));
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
        return config.kubectl(program("kubectl"), input, Stream.concat(Stream.of("--namespace=" + namespace), arguments.stream()).toList());
    }

    CommandResult helm(String namespace, List<String> arguments) {
        return CommandResult.of(Helm.command(config.kubeconfig(), Stream.concat(Stream.of("--namespace=" + namespace), arguments.stream()).toList()));
    }

    /** Writes the files that a pod of this service account gets, and returns the variables that name this server. */
    Map<String, String> mountAccount(String namespace, String account, Path mount) throws IOException {
        Files.writeString(mount.resolve("token"), kubectl(namespace, "", List.of("create", "token", account)).ok());
        Files.writeString(mount.resolve("namespace"), namespace);
        Files.copy(config.authority(), mount.resolve("ca.crt"));
        return Map.of("KUBERNETES_SERVICE_HOST", "127.0.0.1", "KUBERNETES_SERVICE_PORT", Integer.toString(config.port()));
    }

    @Override
    public void close() {
        // An orderly stop of kube-apiserver waits for its watchers.
        server.kill();
        store.kill();
    }
}
