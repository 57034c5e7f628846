package io.tenon.blackbox.kubernetes;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tenon.servers.Await;
import io.tenon.servers.ChildProcess;
import io.tenon.servers.CommandResult;
import io.tenon.servers.KubernetesConfig;
import io.tenon.servers.ServerProcess;
import io.tenon.testkit.process.TestPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** kube-apiserver and kube-controller-manager on loopback. There is no kubelet, so pods stay pending unless {@link StandIns} run. */
final class ControlPlane implements AutoCloseable {
    private final Path folder;
    private final KubernetesConfig config;
    private final ServerProcess apiServer;
    private final ServerProcess controllers;

    /** Does not start it yet. */
    ControlPlane(Path folder, String etcdEndpoint, List<String> flags) throws IOException, GeneralSecurityException {
        this.folder = Files.createDirectories(folder);
        config = KubernetesConfig.selfSigned(folder);
        apiServer = config.apiServer(program("kube-apiserver"), etcdEndpoint.startsWith("https://") ? etcdEndpoint : "http://" + etcdEndpoint,
                Stream.concat(Stream.of("--etcd-compaction-interval=3s"), flags.stream()).toList());
        controllers = config.controllerManager(program("kube-controller-manager"), List.of("--kube-api-qps=500", "--kube-api-burst=500"));
    }

    /** Skips the test without them. */
    static void assumePrograms() {
        assumeTrue(TestPrograms.find("kube-apiserver").isPresent(), "Kubernetes is missing: run distribution/tests/programs/fetch-kubernetes");
    }

    private static String program(String name) {
        return TestPrograms.find(name).orElseThrow().toString();
    }

    void startApiServer() {
        apiServer.launch();
        await("kube-apiserver to be ready", "get", "--raw", "/readyz");
    }

    void restartApiServer() {
        apiServer.kill();
        startApiServer();
    }

    /** The garbage collector knows the kinds that exist now at once, and later ones after up to 30 s. */
    void startControllers() {
        controllers.launch();
    }

    /** Kills kube-controller-manager if it runs, and starts it with these flags besides the usual ones. */
    void restartControllers(List<String> flags) {
        controllers.kill();
        controllers.launch(flags);
    }

    /** A client with its own connection. kube-apiserver must have started, because it makes its certificate then. */
    ApiServerClient connect() throws IOException, GeneralSecurityException {
        return new ApiServerClient(config);
    }

    /** Runs Helm without the user's settings and plugins. */
    CommandResult helm(List<String> arguments) {
        List<String> words = new ArrayList<>(List.of("env", "--ignore-environment", ChildProcess.mark() + "=1", "HOME=" + folder.resolve("helm"),
                "KUBECONFIG=" + config.kubeconfig(), program("helm")));
        words.addAll(arguments);
        return CommandResult.of(words);
    }

    CommandResult kubectl(String input, List<String> arguments) {
        return config.kubectl(program("kubectl"), input, arguments);
    }

    String ok(String... arguments) {
        return kubectl("", List.of(arguments)).ok();
    }

    void apply(String yaml) {
        kubectl(yaml, List.of("apply", "--server-side", "-f", "-")).ok();
    }

    /** Repeats a command of kubectl until it succeeds. */
    void await(String what, String... arguments) {
        Await.value(what, () -> {
            TimeUnit.MILLISECONDS.sleep(300);
            return kubectl("", List.of(arguments));
        }, result -> result.exitCode() == 0);
    }

    /** The objects that a {@code get} finds, by kind, namespace and name. What controllers write anew is removed. */
    Map<String, JsonObject> objects(String... arguments) {
        List<String> words = new ArrayList<>(List.of("get", "--chunk-size=0", "-o", "json"));
        words.addAll(List.of(arguments));
        Map<String, JsonObject> objects = new TreeMap<>();
        for (JsonElement item : JsonParser.parseString(kubectl("", words).ok()).getAsJsonObject().getAsJsonArray("items")) {
            JsonObject object = item.getAsJsonObject();
            JsonObject metadata = object.getAsJsonObject("metadata");
            metadata.remove("resourceVersion");
            if (object.remove("status") instanceof JsonObject status && status.has("phase")) {
                object.add("phase", status.get("phase"));
            }
            String namespace = metadata.has("namespace") ? metadata.get("namespace").getAsString() + "/" : "";
            objects.put(object.get("kind").getAsString() + " " + namespace + metadata.get("name").getAsString(), object);
        }
        return objects;
    }

    @Override
    public void close() {
        // An orderly stop of kube-apiserver waits for its watchers.
        controllers.kill();
        apiServer.kill();
    }
}
