package io.tenon.blackbox.rollout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.EtcdServer;
import io.tenon.blackbox.InitialCluster;
import io.tenon.blackbox.TenonServer;
import io.tenon.blackbox.update.PacedLoad;
import io.tenon.harness.OperatorShell;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FileTree;
import io.tenon.servers.FreePorts;
import io.tenon.servers.JarSigning;
import io.tenon.servers.LocalAuthority;
import io.tenon.wire.etcdserverpb.HashKVRequest;
import io.tenon.wire.etcdserverpb.HashKVResponse;
import io.tenon.wire.etcdserverpb.MemberAddRequest;
import io.tenon.wire.etcdserverpb.MemberRemoveRequest;
import io.tenon.wire.etcdserverpb.MoveLeaderRequest;
import io.tenon.wire.etcdserverpb.StatusRequest;
import io.tenon.wire.etcdserverpb.StatusResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.function.Executable;

/** Members that verify one another's certificates and trust one key for jars. Its checks ask each member itself, and not the report of the rollout. */
public final class RolloutCluster implements AutoCloseable {
    /** The options of a change that is to run, and to take little time. */
    public static final String NOW = " --yes --observe 1s";
    /** Longer than any wait of a rollout's leader. */
    static final Duration TIMEOUT = Duration.ofMinutes(5);
    /** The leader decides the order of the trials, so a pause of a busy machine must not cause an election. */
    static final String ELECTION_TIMEOUT = "--election-timeout=5000";
    private static final int OPERATIONS_PER_SECOND = 10;

    private final Path folder;
    private final InitialCluster peers;
    private final LocalAuthority authority;
    private final RolloutJars jars;
    private final Path signersFile;
    private final Map<String, TenonServer> servers = new TreeMap<>();

    /** Starts no member yet. */
    RolloutCluster(Path folder, String... names) throws IOException {
        this.folder = folder;
        peers = new InitialCluster(Stream.of(names).collect(Collectors.toMap(name -> name, _ -> "https://127.0.0.1:" + FreePorts.next())));
        authority = LocalAuthority.in(Files.createDirectories(folder.resolve("ca")));
        JarSigning key = JarSigning.newKey("test");
        signersFile = key.writeSignersFile(folder.resolve("signers.pem"));
        jars = new RolloutJars(Files.createDirectories(folder.resolve("jars")), key);
    }

    /** Three members with these flags, of which m3 leads. */
    public static RolloutCluster start(Path folder, String... flags) throws IOException {
        return start(folder, _ -> List.of(flags));
    }

    /** As {@link #start(Path, String...)}, with flags that depend on the member, which has not started yet. */
    public static RolloutCluster start(Path folder, Function<TenonServer, List<String>> flags) throws IOException {
        var cluster = new RolloutCluster(folder, "m1", "m2", "m3");
        try {
            for (String name : List.of("m1", "m2", "m3")) {
                cluster.add(name).launch(flags.apply(cluster.server(name)));
            }
            cluster.awaitReady();
            cluster.lead("m3");
            return cluster;
        } catch (IOException | RuntimeException | AssertionError failure) {
            cluster.close();
            throw failure;
        }
    }

    /** The flags of etcd for this member's peer port. */
    String[] peerFlags(String name) throws IOException {
        LocalAuthority.Issued own = authority.issue(name, "ip:127.0.0.1");
        return peers.flags(name, "--peer-cert-file=" + own.certificate(), "--peer-key-file=" + own.key(), "--peer-trusted-ca-file=" + authority.certificate(),
                "--peer-client-cert-auth", ELECTION_TIMEOUT);
    }

    /** Of two equal flags, the later one counts. */
    TenonServer launch(String name, String... flags) throws IOException {
        add(name, flags).launch();
        return server(name);
    }

    private TenonServer add(String name, String... flags) throws IOException {
        String[] all = Stream.of(peerFlags(name), new String[] {"--tenon-rollout-signers-file=" + signersFile}, flags).flatMap(Stream::of)
                .toArray(String[]::new);
        servers.put(name, TenonServer.stopped(Map.of(), folder.resolve(name), all));
        return server(name);
    }

    /** Starts a member of stock etcd without waiting. The caller closes it, and the checks of this class leave it out. */
    EtcdServer launchEtcd(String name) throws IOException {
        return EtcdServer.launch(folder.resolve(name), peerFlags(name));
    }

    /** Waits until all members serve, and each knows that the others are ready. */
    void awaitReady() {
        awaitReady(servers.keySet());
    }

    /** As {@link #awaitReady()}, but only these members have to know it. */
    void awaitReady(Collection<String> informed) {
        servers.values().forEach(TenonServer::awaitReady);
        informed.forEach(name -> awaitInformed(server(name)));
    }

    /** Waits until all peers have answered this member, and none is unready. The first answer of a cold JVM may come too late for a command. */
    static void awaitInformed(TenonServer server) {
        awaitStatus(server, status -> status.getAsJsonArray("members").asList().stream().map(JsonElement::getAsJsonObject)
                .allMatch(member -> !member.get("presence").getAsString().equals("absent") && !member.toString().contains("is not ready")));
    }

    static void awaitStatus(TenonServer server, Predicate<JsonObject> wanted) {
        Await.value(TIMEOUT, "the expected status on " + server.endpoint(), () -> server.shell().run("rollout status --json"),
                result -> result.exitCode() == 0 && wanted.test(JsonParser.parseString(result.out()).getAsJsonObject()));
    }

    /** Waits until this member has tried a value that it never had. The log tells that at once, whereas a slow command may miss a short trial. */
    void awaitTried(String name, String value) {
        server(name).awaitPrinted("\"to\":\"" + value + "\"");
    }

    /** Waits until this member has the change of the running rollout, and is observed. The observation has to last until the test ends it. */
    void awaitObserved(String name) {
        Await.value(TIMEOUT, "the trial of " + name, () -> run(name, "status").output(), status -> status.contains(name + ": observing"));
    }

    public TenonServer server(String name) {
        return servers.get(name);
    }

    public List<TenonServer> servers() {
        return List.copyOf(servers.values());
    }

    public RolloutJars jars() {
        return jars;
    }

    Path signersFile() {
        return signersFile;
    }

    LocalAuthority authority() {
        return authority;
    }

    String peerUrl(String name) {
        return peers.urls().get(name);
    }

    /** @param words those after {@code rollout} */
    CommandResult run(String name, String words) {
        return server(name).shell().run("rollout", words);
    }

    CompletableFuture<CommandResult> begin(String name, String words) {
        return CompletableFuture.supplyAsync(() -> run(name, words), task -> Thread.ofPlatform().daemon().start(task));
    }

    /** The output of a command that has to succeed. */
    public String ok(String name, String words) {
        CommandResult result = run(name, words);
        assertEquals(0, result.exitCode(), () -> result.output() + logs());
        return result.out();
    }

    /** Asserts that a command has failed, and has said all this. */
    void assertFailed(CommandResult result, String... texts) {
        assertTrue(result.exitCode() == 1 && Stream.of(texts).allMatch(result.output()::contains), () -> List.of(texts) + " in " + result + logs());
    }

    /** The lines of all logs that may explain a failure. */
    private String logs() {
        return servers.entrySet().stream().flatMap(entry -> entry.getValue().log().lines().filter(line -> line.matches(".*(rollout|\"error\"|\"warn\").*"))
                .toList().reversed().stream().limit(30).toList().reversed().stream().map(line -> "\n" + entry.getKey() + " " + line))
                .collect(Collectors.joining());
    }

    /** The value of a flag, as this member's own shell shows it. */
    String setting(String name, String flag) {
        return setting(server(name), flag);
    }

    static String setting(TenonServer server, String flag) {
        return server.shell().run("config --all").ok().lines().filter(line -> line.replaceFirst("^--", "").startsWith(flag + " "))
                .map(line -> line.split(" +", -1)[1]).findFirst().orElseThrow();
    }

    List<String> settings(String flag) {
        return servers.keySet().stream().map(name -> setting(name, flag)).toList();
    }

    /** The version of a bundle on each member; empty where it does not run. */
    List<String> versions(String bundle) {
        return servers.keySet().stream().map(name -> version(name, bundle)).toList();
    }

    String version(String name, String bundle) {
        return JsonParser.parseString(server(name).shell().run("bundles --json").ok()).getAsJsonObject().getAsJsonArray("bundles").asList().stream()
                .map(JsonElement::getAsJsonObject).filter(row -> row.get("name").getAsString().equals(bundle))
                .filter(row -> row.get("state").getAsString().equals("active")).map(row -> row.get("version").getAsString()).findFirst().orElse("");
    }

    List<String> engines() {
        return servers.values().stream().map(server -> OperatorShell.line(server.shell().run("storage").ok(), "engine")).toList();
    }

    /** The members that have printed this text in any of their starts. */
    List<String> thatPrinted(String text) {
        return servers.keySet().stream().filter(name -> wholeLog(name).contains(text)).toList();
    }

    private String wholeLog(String name) {
        try {
            return Files.readString(server(name).logFile());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    static StatusResponse status(String endpoint) throws IOException {
        try (EtcdClient client = new EtcdClient(endpoint)) {
            return StatusResponse.parseFrom(client.ok("Maintenance/Status", StatusRequest.getDefaultInstance()));
        }
    }

    public void lead(String name) throws IOException {
        lead(server(name).endpoint(), servers.values().stream().map(TenonServer::endpoint).toList());
    }

    /** Makes the member at this endpoint the leader, and waits until all know that. Only the present leader accepts the request. */
    static void lead(String endpoint, List<String> all) throws IOException {
        long id = status(endpoint).getHeader().getMemberId();
        Await.until("the leadership of " + endpoint, () -> {
            for (String other : all) {
                try (EtcdClient client = new EtcdClient(other)) {
                    client.call("Maintenance/MoveLeader", MoveLeaderRequest.newBuilder().setTargetID(id).build());
                }
            }
            for (String other : all) {
                if (status(other).getLeader() != id) {
                    return false;
                }
            }
            return true;
        });
    }

    /** Removes a member with its data, and adds a new one of the same name, without waiting for it. */
    TenonServer replace(String name, long id, String... flags) throws IOException {
        server(name).kill();
        FileTree.remove(server(name).dataDirectory());
        try (EtcdClient client = new EtcdClient(servers().stream().filter(TenonServer::isAlive).findFirst().orElseThrow())) {
            // Both are refused until the other members have been connected for some seconds.
            Await.value("the removal", () -> client.call("Cluster/MemberRemove", MemberRemoveRequest.newBuilder().setID(id).build()), reply -> reply.isOk());
            Await.value("the addition", () -> client.call("Cluster/MemberAdd", MemberAddRequest.newBuilder().addPeerURLs(peerUrl(name)).build()),
                    reply -> reply.isOk());
        }
        return launch(name, Stream.concat(Stream.of(flags), Stream.of("--initial-cluster-state=existing")).toArray(String[]::new));
    }

    /** Runs the steps while each member gets puts and linearizable reads. None may fail, and the members must have equal hashes afterwards. */
    void underLoad(Executable steps) throws Throwable {
        List<PacedLoad> loads = new ArrayList<>();
        try {
            servers.values().forEach(server -> loads.add(new PacedLoad(server, OPERATIONS_PER_SECOND)));
            loads.forEach(load -> load.awaitOperations(2));
            steps.execute();
            loads.forEach(load -> load.awaitOperations(2));
        } finally {
            loads.forEach(PacedLoad::close);
        }
        assertEquals(List.of(), loads.stream().flatMap(load -> load.wrong().stream()).toList(), this::logs);
        assertEqualHashes();
    }

    public void assertEqualHashes() throws Exception {
        List<Integer> hashes = new ArrayList<>();
        long revision = 0;
        for (TenonServer server : servers.values()) {
            try (EtcdClient client = new EtcdClient(server)) {
                long applied = client.get("any").getHeader().getRevision();
                revision = revision == 0 ? applied : revision;
                hashes.add(HashKVResponse.parseFrom(client.ok("Maintenance/HashKV", HashKVRequest.newBuilder().setRevision(revision).build())).getHash());
            }
        }
        assertEquals(1, hashes.stream().distinct().count(), hashes::toString);
    }

    @Override
    public void close() {
        servers.values().forEach(TenonServer::close);
    }
}
