package io.tenon.chaos.versus;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.InsecureChannelCredentials;
import io.tenon.chaos.member.MemberClient;
import io.tenon.chaos.member.MemberProcess;
import io.tenon.chaos.member.ProcessCluster;
import io.tenon.chaos.member.SharedLogin;
import io.tenon.harness.ServerKind;
import io.tenon.servers.ChildProcess;
import io.tenon.servers.FreePorts;
import io.tenon.servers.ServerProcess;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.WatchRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** Clients in Go and Python, whose gRPC libraries behave differently from Java's. Those that still run end when this is closed. Thread-safe. */
final class ClientPrograms implements AutoCloseable {
    static final String PYTHON = "/usr/bin/python3";
    /** The exit code of the script if its watch has ended. */
    private static final int WATCH_ENDED = 3;

    private final RivalCluster.Site site;
    private final List<Runnable> stops = new CopyOnWriteArrayList<>();

    ClientPrograms(RivalCluster.Site site) {
        this.site = site;
    }

    static boolean hasPython() throws IOException, InterruptedException {
        return Files.isExecutable(Path.of(PYTHON)) && ChildProcess.builder(PYTHON, "-c", "import grpc").start().waitFor() == 0;
    }

    /** Connects, logs in and writes with etcd's own client and its default timeouts. */
    boolean putWithEtcdctl(MemberProcess member) throws IOException, InterruptedException {
        return ChildProcess.builder(ServerKind.ETCD.requireProgram().resolveSibling("etcdctl").toString(), "--endpoints=https://" + member.endpoint(),
                "--cacert=" + site.authority(), "--user=" + RivalCluster.QUIET_USER + ":" + RivalCluster.PASSWORD, "put", "/quiet/go/key", "value")
                .redirectErrorStream(true).redirectOutput(log(member)).start().waitFor() == 0;
    }

    /** Sends bursts of a put with deadlines that are too short. Returns why a watch on the same connection has ended, or nothing if it has survived. */
    Optional<String> abandonCalls(MemberProcess member, String token, WatchRequest watch, PutRequest put) throws IOException, InterruptedException {
        Process python = python(member, "impatient_client.py", List.of(member.endpoint(), site.authority().toString(), token,
                HexFormat.of().formatHex(watch.toByteArray()), HexFormat.of().formatHex(put.toByteArray())));
        int exitCode = python.waitFor();
        if (exitCode != 0 && exitCode != WATCH_ENDED) {
            throw new IOException("the Python client has ended with " + exitCode + "; see " + log(member).file());
        }
        String output = new String(python.getInputStream().readAllBytes(), UTF_8);
        return exitCode == 0 ? Optional.empty() : Optional.of(output.strip().replace('\n', ' '));
    }

    /**
     * Starts a client that opens one stream for each watch, and then gets SIGSTOP.
     *
     * @param url of the member or of its proxy
     */
    void suspendWatcher(MemberProcess member, String url, String token, List<WatchRequest> watches) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(url, site.authority().toString(), token));
        watches.forEach(watch -> arguments.add(HexFormat.of().formatHex(watch.toByteArray())));
        Process python = python(member, "suspended_client.py", arguments);
        if (python.getInputStream().read() < 0) {
            throw new ProcessCluster.StuckException("the Python client could not create its watches; see " + log(member).file());
        }
    }

    /** Starts etcd's grpc-proxy in front of a member, and returns a connection of the heavy user to it. */
    MemberClient startProxy(MemberProcess member) {
        String endpoint = "127.0.0.1:" + FreePorts.next();
        ServerProcess proxy = new ServerProcess(List.of(ServerKind.ETCD.requireProgram().toString(), "grpc-proxy", "start",
                "--endpoints=https://" + member.endpoint(), "--cacert=" + site.authority(), "--cert=" + site.server().certificate(),
                "--key=" + site.server().key(), "--listen-addr=" + endpoint, "--advertise-client-url=" + endpoint,
                "--data-dir=" + member.logFile().resolveSibling("proxy")), Map.of(), member.logFile().resolveSibling("proxy.log"));
        MemberClient client = MemberClient.secured(endpoint, InsecureChannelCredentials.create(),
                new SharedLogin(RivalCluster.HEAVY_USER, RivalCluster.PASSWORD));
        stops.addAll(List.of(client::close, proxy::close));
        proxy.launch();
        proxy.awaitPrinted("started gRPC proxy");
        return client;
    }

    private Process python(MemberProcess member, String scriptName, List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(PYTHON, "-"));
        command.addAll(arguments);
        Process python = ChildProcess.builder(command).redirectError(log(member)).start();
        stops.add(() -> python.destroyForcibly().onExit().join());
        try (InputStream script = ClientPrograms.class.getResourceAsStream(scriptName); OutputStream input = python.getOutputStream()) {
            script.transferTo(input);
        }
        return python;
    }

    private static ProcessBuilder.Redirect log(MemberProcess member) {
        return ProcessBuilder.Redirect.appendTo(member.logFile().resolveSibling("clients.log").toFile());
    }

    @Override
    public void close() {
        stops.forEach(Runnable::run);
    }
}
