package io.tenon.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.InvalidProtocolBufferException;
import io.tenon.chaos.history.HistoryChecker;
import io.tenon.chaos.history.RoundHistory;
import io.tenon.chaos.load.ClusterLoad;
import io.tenon.chaos.load.LoadSettings;
import io.tenon.chaos.machine.PlainDisks;
import io.tenon.chaos.member.HashComparison;
import io.tenon.chaos.member.MemberProcess;
import io.tenon.chaos.member.ProcessCluster;
import io.tenon.chaos.network.DirectNetwork;
import io.tenon.harness.RawCalls;
import io.tenon.harness.ServerKind;
import io.tenon.wire.etcdserverpb.AuthenticateRequest;
import io.tenon.wire.etcdserverpb.AuthenticateResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Members of stock etcd and of Tenon as one cluster, and clients whose observations are checked. */
final class MixedCluster implements AutoCloseable {
    /** A leader of etcd sends no heartbeats during a slow sync, and loses requests in the election that follows (ADR 46). */
    static final String RARE_ELECTIONS = "--election-timeout=3000";
    /** The program in the place of Tenon. */
    static final ServerKind TENON = ServerKind.of(System.getProperty("tenon.chaos.tenon", "tenon"));
    /** The same where Tenon accepts a new member, or a snapshot is sent from one kind to the other. */
    static final ServerKind JOINING_TENON = ServerKind.of(System.getProperty("tenon.chaos.tenon.joining", "etcd"));
    static final ServerKind ETCD = ServerKind.ETCD;
    private static final long SEED = 1;
    private static final Duration CALL_LIMIT = Duration.ofSeconds(20);

    private final ProcessCluster cluster;
    private Optional<ClusterLoad> load = Optional.empty();

    private MixedCluster(ProcessCluster cluster) {
        this.cluster = cluster;
    }

    /** Starts these members; clients do nothing yet. */
    static MixedCluster start(Path folder, List<String> flags, ServerKind... kinds) {
        return start(folder, flags, Map.of(), kinds);
    }

    /** @param environment further variables for each member */
    static MixedCluster start(Path folder, List<String> flags, Map<String, String> environment, ServerKind... kinds) {
        RequiredPrograms.require(List.of(kinds));
        ProcessCluster cluster = new ProcessCluster(folder, flags, new PlainDisks(PlainDisks.FirstDisk.LIKE_OTHERS), new DirectNetwork());
        try {
            cluster.start(List.of(kinds), environment);
            return new MixedCluster(cluster);
        } catch (RuntimeException | Error failure) {
            cluster.close();
            throw failure;
        }
    }

    /** Created at the first use, because its watchers poll the members from then on. */
    private ClusterLoad load() {
        if (load.isEmpty()) {
            LoadSettings usual = LoadSettings.usual(SEED);
            load = Optional.of(new ClusterLoad(cluster, new LoadSettings(usual.clients(), 3_000, usual.keys() * 4, usual.recorders(), usual.keyWatchers(),
                    usual.leases(), SEED)));
        }
        return load.get();
    }

    ProcessCluster cluster() {
        return cluster;
    }

    MemberProcess member(int index) {
        return cluster.members().get(index);
    }

    /** Calls to a member. */
    RawCalls calls(int index) {
        return new RawCalls(member(index).endpoint(), CALL_LIMIT);
    }

    /** Clients work until this many operations have ended. */
    void work(long operations) throws InterruptedException {
        long until = load().operations() + operations;
        load().begin();
        ProcessCluster.await(operations + " operations", () -> load().operations() >= until);
        load().end();
    }

    /** Clients work while something else is done. */
    void workWhile(Runnable something) throws InterruptedException {
        load().begin();
        try {
            something.run();
        } finally {
            load().end();
        }
    }

    /** Everything that clients saw since the start, or since the last call, is correct, and all members have the same data. */
    void assertNothingWrong() throws InterruptedException {
        cluster.awaitServing();
        RoundHistory roundHistory = load().history(List.of(), List.of());
        assertEquals(List.of(), HistoryChecker.check(roundHistory).anomalies());
        assertEquals("", HashComparison.differ(cluster, roundHistory.end()).map(Object::toString).orElse(""));
    }

    /** Operations with an error or without an answer, counted by reason. */
    Map<String, Long> failures() {
        return load().counts().entrySet().stream().filter(count -> count.getKey().contains("failed") || count.getKey().contains("unknown"))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    void assertNoFailures() {
        assertEquals(Map.of(), failures());
    }

    /** The token of a user whose name is the password. The request has an invalid token, like that of a client that logs in again. */
    static String login(RawCalls member, String user) {
        AuthenticateRequest request = AuthenticateRequest.newBuilder().setName(user).setPassword(user).build();
        try {
            return AuthenticateResponse.parseFrom(member.call("Auth/Authenticate", request, "bad.1").first()).getToken();
        } catch (InvalidProtocolBufferException unreadable) {
            throw new AssertionError(unreadable);
        }
    }

    /** How often a member's log has this text. */
    static long logged(MemberProcess member, String text) {
        try (var lines = Files.lines(member.logFile())) {
            return lines.filter(line -> line.contains(text)).count();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** This member's log has this text more often than before. */
    static void assertLogged(MemberProcess member, String text, long before) {
        assertTrue(logged(member, text) > before, () -> member.name() + " did not log '" + text + "'; see " + member.logFile());
    }

    @Override
    public void close() {
        load.ifPresent(ClusterLoad::close);
        cluster.close();
    }
}
