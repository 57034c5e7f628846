package io.tenon.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.servers.Await;
import io.tenon.servers.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Clients that keep their connections to the Service of a release: a {@link SteadyWriter}, and a watch and the renewals of a lease by etcdctl. */
final class LongLivedClients implements AutoCloseable {
    private static final String LEASE_SECONDS = "30";

    private final ChartRelease release;
    private final String lease;
    private final ServerProcess writer;
    private final ServerProcess watch;
    private final ServerProcess renewals;

    /** Returns when the first writes were acknowledged. */
    LongLivedClients(KubernetesNode node, ChartRelease release) {
        this.release = release;
        lease = release.etcdctl("lease", "grant", LEASE_SECONDS).ok().split(" ", -1)[1];
        renewals = launch(release.etcdctlCommand(List.of("lease", "keep-alive", lease)), node.logs().resolve("renewals.log"));
        watch = launch(release.etcdctlCommand(List.of("watch", "--prefix", "--rev=" + (release.revision() + 1), SteadyWriter.PREFIX)),
                node.logs().resolve("watch.log"));
        writer = launch(node.inNode(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:TieredStopAtLevel=1", "-Xmx128m",
                "--enable-native-access=ALL-UNNAMED", "-cp", System.getProperty("java.class.path"), SteadyWriter.class.getName(), release.address(),
                release.authorities().toString(), release.password())), node.logs().resolve("writer.log"));
        awaitProgress();
    }

    private static ServerProcess launch(List<String> command, Path log) {
        ServerProcess client = new ServerProcess(command, Map.of(), log);
        client.launch();
        return client;
    }

    /** Waits for the writes of some seconds. */
    void awaitProgress() {
        awaitProgress(Duration.ofSeconds(3));
    }

    /** Waits for as many writes as the writer can make in this time at best. */
    void awaitProgress(Duration span) {
        long wanted = printed(SteadyWriter.ACKNOWLEDGED).size() + span.dividedBy(SteadyWriter.PAUSE);
        Await.value(ChartRelease.TIMEOUT, "writes to be acknowledged", () -> {
            assertTrue(writer.isAlive(), writer::log);
            return printed(SteadyWriter.ACKNOWLEDGED).size();
        }, count -> count >= wanted);
    }

    /** Fails unless the cluster has every acknowledged write. Requests may have failed. */
    void assertNothingIsLost() {
        awaitProgress();
        List<String> acknowledged = printed(SteadyWriter.ACKNOWLEDGED);
        WriteLoad.assertStored(acknowledged, release.etcdctl("get", "--prefix", "--keys-only", SteadyWriter.PREFIX), printed(SteadyWriter.FAILED).size());
    }

    /** Fails unless every write has succeeded, the watch has shown each of them once and in order, and the lease still exists. */
    void assertUndisturbed() {
        assertNothingIsLost();
        assertEquals(List.of(), printed(SteadyWriter.FAILED));
        List<String> written = printed(SteadyWriter.ACKNOWLEDGED);
        List<String> watched = Await.value("the watch to catch up", () -> {
            assertTrue(watch.isAlive(), "the watch has ended; see " + watch.logFile());
            return watch.log().lines().filter(line -> line.startsWith(SteadyWriter.PREFIX)).toList();
        }, keys -> keys.size() > written.size());
        assertEquals(written, watched.subList(0, written.size()));
        assertTrue(renewals.isAlive(), renewals::log);
        assertTrue(release.etcdctl("lease", "timetolive", lease).ok().contains("remaining"));
    }

    /** The rest of the writer's complete lines that begin with this text. */
    private List<String> printed(String outcome) {
        String log = writer.log();
        return log.substring(0, log.lastIndexOf('\n') + 1).lines().filter(line -> line.startsWith(outcome))
                .map(line -> line.substring(outcome.length())).toList();
    }

    @Override
    public void close() {
        List.of(writer, watch, renewals).forEach(ServerProcess::close);
    }
}
