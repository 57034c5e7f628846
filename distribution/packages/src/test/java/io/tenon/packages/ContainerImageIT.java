package io.tenon.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.servers.CommandResult;
import io.tenon.servers.LocalAuthority;
import io.tenon.servers.ServerAddresses;
import io.tenon.servers.ServerProcess;
import io.tenon.testkit.TestEffort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The image in Podman, run as the pods in {@code src/test/resources/pods} say. Podman has a storage of its own here, and the pods a network of their own. */
class ContainerImageIT {
    private static final Path PODS = Path.of("src/test/resources/pods");
    /** Together they have each version of etcd, root and other users, a restore, and limits. The long profile runs all pods. */
    private static final List<String> USUAL_PODS = List.of("kubeadm.yml", "cozystack.yml", "etcd-operator.yml", "helm-variables.yml", "cluster-api.yml");
    private static final String ADDRESS = "192.0.2.10";
    private static final String HOST = "etcd-0.etcd.svc";
    /** By default Podman asks for higher limits than some machines give. */
    private static final String FILES = "--ulimit=nofile=1024:1024";
    private static final String PROCESSES = "--ulimit=nproc=4096:4096";

    @TempDir
    private static Path folder;
    private static Optional<ServerProcess> network = Optional.empty();
    private static LocalAuthority authority;
    private static LocalAuthority.Issued issued;

    @BeforeAll
    static void load() throws IOException {
        Packages.requireContainers("umoci", "busybox", "podman", "runc");
        podman("load", "--input", Packages.image().toString()).ok();
        network = Optional.of(new ServerProcess(List.of("unshare", "--net", "sh", "-c", "busybox ip link set lo up && busybox ip address add " + ADDRESS
                + "/32 dev lo && echo up && exec sleep infinity"), Map.of(), folder.resolve("network.log")));
        network.get().launch();
        network.get().awaitPrinted("up");
        authority = LocalAuthority.in(Files.createDirectory(folder.resolve("authority")));
        issued = authority.issue("root", "ip:127.0.0.1", "ip:" + ADDRESS, "dns:" + HOST);
    }

    @AfterAll
    static void remove() {
        network.ifPresent(holder -> {
            podman("rm", "--all", "--force", "--time", "0").ok();
            podman("rmi", "--all", "--force").ok();
            holder.close();
            // Podman leaves its storage mounted on itself, unless it is the last user.
            CommandResult.of("umount", folder.resolve("storage/overlay").toString());
        });
    }

    private static List<String> podmanCommand(List<String> arguments) {
        return Stream.concat(Stream.of("podman", "--root", folder + "/storage", "--runroot", folder + "/run", "--tmpdir", folder + "/tmp", "--runtime", "runc",
                "--cgroup-manager", "cgroupfs", "--events-backend", "none"), arguments.stream()).toList();
    }

    private static CommandResult podman(String... arguments) {
        return CommandResult.of(podmanCommand(List.of(arguments)));
    }

    static List<String> pods() throws IOException {
        try (Stream<Path> files = Files.list(PODS)) {
            return files.map(file -> file.getFileName().toString()).filter(name -> name.endsWith(".yml"))
                    .filter(name -> TestEffort.LONG || USUAL_PODS.contains(name)).sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("pods")
    void podServesItsProbesAndScriptsAndStopsInOrder(String name) throws IOException {
        Pod pod = Pod.read(PODS.resolve(name));
        Path volumes = makeVolumes(pod, folder.resolve(name));
        if (pod.annotation("before").isPresent()) {
            CommandResult.of(run(name, pod, volumes, List.of(pod.annotation("before").get().split(" ")))).ok();
        }
        try (var container = new ServerProcess(run(name, pod, volumes, pod.command()), Map.of(), folder.resolve(name + ".log"))) {
            container.start();
            for (List<String> probe : pod.probes(ADDRESS)) {
                CommandResult.of(podmanCommand(Stream.concat(Stream.of("exec", name), probe.stream()).toList())).ok();
            }
            pod.annotation("job").ifPresent(script -> podman("exec", name, "/bin/bash", "-exc", script).ok());
            podman("stop", "--time", "60", name).ok();
            assertEquals(0, container.awaitExit(), container.log());
            assertFalse(container.log().contains("\"level\":\"error\""), container.log());
        } finally {
            podman("rm", "--force", "--ignore", "--time", "0", name).ok();
        }
    }

    @Test
    void imageTrustsTheAuthoritiesOfDebianAlone() {
        String ofDebian = CommandResult.of("sh", "-c", "awk 1 /usr/share/ca-certificates/mozilla/*.crt").ok();
        String ofImage = podman("run", "--rm", "--pull=never", FILES, PROCESSES, "--network=none", "localhost/tenon:v3.5.33", "cat",
                "/etc/ssl/certs/ca-certificates.crt").ok();
        assertEquals(ofDebian.strip().lines().sorted().toList(), ofImage.strip().lines().sorted().toList());
    }

    /** Volumes and keys are for their owner alone: root, unless the pod names a user. */
    private static Path makeVolumes(Pod pod, Path volumes) throws IOException {
        Files.createDirectories(volumes);
        for (String mount : pod.mountPaths()) {
            Files.createDirectories(Path.of(volumes + mount));
        }
        for (String word : Stream.concat(pod.command().stream(), pod.variables().values().stream()).toList()) {
            String path = word.substring(word.indexOf('=') + 1);
            if (path.matches("/\\S*\\.(crt|key|pem)")) {
                Path source = path.endsWith("ca.crt") ? authority.certificate() : path.matches(".*key(\\.pem)?") ? issued.key() : issued.certificate();
                Files.copy(source, Path.of(volumes + path), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        if (pod.annotation("before").isPresent()) {
            saveSnapshotOfEtcd(volumes.resolve("var/lib/etcd/snapshot.db"));
        }
        CommandResult.of("chmod", "-R", "go=", volumes.toString()).ok();
        CommandResult.of("chown", "-R", pod.setting("securityContext.runAsUser").orElse("0"), volumes.toString()).ok();
        return volumes;
    }

    private static void saveSnapshotOfEtcd(Path file) {
        var addresses = ServerAddresses.loopback();
        try (var etcd = new ServerProcess(List.of(Packages.etcdProgram("etcd").toString()), Map.of(), folder.resolve("go.log"))) {
            etcd.launch(addresses.soleMemberFlags(folder.resolve("go.etcd")));
            etcd.awaitReady();
            String etcdctl = Packages.etcdProgram("etcdctl").toString();
            CommandResult.of(etcdctl, "--endpoints", addresses.endpoint(), "put", "saved", "yes").ok();
            CommandResult.of(etcdctl, "--endpoints", addresses.endpoint(), "snapshot", "save", file.toString()).ok();
        }
    }

    private static List<String> run(String name, Pod pod, Path volumes, List<String> command) {
        // A container is no child of this JVM, so it has a time limit of its own.
        List<String> words = new ArrayList<>(List.of("run", "--rm", "--name", name, "--pull", "never", "--timeout", "300", FILES, PROCESSES,
                "--network", "ns:/proc/" + network.orElseThrow().pid() + "/ns/net", "--add-host", HOST + ":" + ADDRESS));
        // The nodes end before the optimizing compiler pays.
        words.add("--env=TENON_JAVA_OPTS=-XX:TieredStopAtLevel=1");
        pod.variables().forEach((variable, value) -> words.add("--env=" + variable + "=" + value));
        pod.mountPaths().forEach(mount -> words.add("--volume=" + volumes + mount + ":" + mount));
        pod.setting("securityContext.runAsUser").ifPresent(user -> words.addAll(List.of("--user=" + user, "--passwd=false")));
        pod.setting("securityContext.readOnlyRootFilesystem").ifPresent(_ -> words.addAll(List.of("--read-only", "--read-only-tmpfs=false")));
        pod.setting("securityContext.capabilities").ifPresent(_ -> words.addAll(List.of("--cap-drop=ALL", "--security-opt=no-new-privileges")));
        pod.setting("resources.limits.memory").ifPresent(memory -> words.add("--memory=" + memory.replace("Mi", "m")));
        pod.setting("resources.limits.cpu").ifPresent(cores -> words.add("--cpus=" + cores));
        words.add(pod.setting("image").orElseThrow());
        words.addAll(command);
        return podmanCommand(words);
    }

    @Test
    void nodeAndToolsRefuseALimitThatIsTooLow() {
        String said = podman("run", "--rm", "--pull=never", "--timeout=120", FILES, PROCESSES, "--network=none", "--memory=40m", "localhost/tenon:v3.5.33",
                "sh", "-c", "etcd; etcdutl version; tenon shell; tenon-bench put; tenon prepare").output();
        assertEquals(List.of("a node", "tenon util", "tenon shell", "tenon-bench", "tenon prepare"),
                said.lines().filter(line -> line.startsWith("tenon: ")).map(line -> line.replaceAll("^tenon: | needs .*", "")).toList(), said);
    }

    @Test
    void runtimeCountsTheProcessorsOfTheContainer() {
        String said = podman("run", "--rm", "--pull=never", FILES, PROCESSES, "--network=none", "--cpus=1", "localhost/tenon:v3.5.33",
                "/opt/tenon/runtime/bin/java", "-XshowSettings:system", "-version").output();
        assertTrue(said.contains("Effective CPU Count: 1"), said);
    }
}
