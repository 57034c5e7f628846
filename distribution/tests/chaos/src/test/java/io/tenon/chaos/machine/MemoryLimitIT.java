package io.tenon.chaos.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContext;
import io.tenon.api.memory.HeapBudget;
import io.tenon.chaos.RequiredPrograms;
import io.tenon.harness.OperatorShell;
import io.tenon.harness.RawCalls;
import io.tenon.harness.ServerKind;
import io.tenon.servers.Await;
import io.tenon.servers.LocalAuthority;
import io.tenon.servers.ServerAddresses;
import io.tenon.servers.ServerProcess;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Three members with different engines, TLS and zstd, each in a small cgroup, with the sizes that {@code bin/tenon} chooses (ADR 100). */
class MemoryLimitIT {
    private static final List<String> ENGINES = List.of("mvstore", "rocksdb", "bolt");
    private static final int LIMIT_MIB = 256;
    private static final int HOST_PROCESSORS = 16;
    private static final int KEY_BYTES = 4000;
    private static final int KEYS_IN_TXN = 100;
    private static final int WRITERS = 24;
    private static final int UNREAD_CONNECTIONS = 20;
    private static final int UNREAD_CALLS_EACH = 200;
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration RETRY_TIMEOUT = Duration.ofMinutes(3);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;
    private final List<ServerAddresses> addresses = ENGINES.stream().map(_ -> ServerAddresses.loopback()).toList();
    private final List<ResourceLimits> limits = new ArrayList<>();
    private final List<ServerProcess> members = new ArrayList<>();
    private SslContext clientTls;
    /** The members from the first on that should run. */
    private int runningCount = ENGINES.size();

    @AfterEach
    void endMembers() throws IOException {
        members.forEach(ServerProcess::close);
        for (ResourceLimits limit : limits) {
            limit.close();
        }
    }

    @Test
    void noLoadGetsAMemberKilled() throws Exception {
        RequiredPrograms.require(List.of(ServerKind.TENON));
        assumeTrue(ResourceLimits.areAvailable(), "needs root, and cgroups of version 1");
        startMembers();
        fillHeaps();

        members.get(--runningCount).kill();
        // More than two files of the log, so that the leader has to send a snapshot.
        putLargeValues(6);
        members.get(runningCount++).launch();
        members.getLast().awaitPrinted("installed snapshot");

        for (int member = 0; member < members.size(); member++) {
            leaveAnswersUnread(member);
        }
        new OperatorShell(folder.resolve(ENGINES.getFirst())).run("storage swap bolt --wait").ok();
        putLargeValues(2);
    }

    private void startMembers() throws IOException {
        LocalAuthority authority = LocalAuthority.in(Files.createDirectory(folder.resolve("tls")));
        LocalAuthority.Issued own = authority.issue("member", "ip:127.0.0.1");
        clientTls = GrpcSslContexts.forClient().trustManager(authority.certificate().toFile()).build();
        String cluster = IntStream.range(0, ENGINES.size()).mapToObj(member -> ENGINES.get(member) + "=" + secure(addresses.get(member).peerUrl()))
                .collect(Collectors.joining(","));
        Map<String, String> environment = largeHost();
        for (int member = 0; member < ENGINES.size(); member++) {
            String engine = ENGINES.get(member);
            limits.add(ResourceLimits.create(engine, LIMIT_MIB));
            List<String> command = new ArrayList<>(limits.getLast().prefix());
            command.addAll(List.of(ServerKind.TENON.requireProgram().toString(), "--name=" + engine, "--data-dir=" + folder.resolve(engine),
                    "--initial-cluster=" + cluster, "--tenon-storage-engine=" + engine, "--tenon-transport-zstd", "--cert-file=" + own.certificate(),
                    "--key-file=" + own.key(), "--peer-cert-file=" + own.certificate(), "--peer-key-file=" + own.key(),
                    "--peer-trusted-ca-file=" + authority.certificate(), "--snapshot-count=20", "--experimental-snapshot-catchup-entries=5", "--max-wals=1"));
            addresses.get(member).flags().forEach(flag -> command.add(secure(flag)));
            members.add(new ServerProcess(command, environment, folder.resolve(engine + ".log")));
            members.getLast().launch();
        }
        members.forEach(ServerProcess::awaitReady);
    }

    /**
     * The environment of a container without a CPU limit on a large host. {@code bin/tenon} does not look into the file of options, so it takes that number of
     * processors for no choice of an operator.
     */
    private Map<String, String> largeHost() throws IOException {
        Path host = Files.createDirectory(folder.resolve("host"));
        Path nproc = Files.writeString(host.resolve("nproc"), "#!/bin/sh\necho " + HOST_PROCESSORS + "\n");
        Files.setPosixFilePermissions(nproc, PosixFilePermissions.fromString("rwx------"));
        Path options = Files.writeString(host.resolve("options"), "-XX:ActiveProcessorCount=" + HOST_PROCESSORS);
        return Map.of("PATH", host + ":" + System.getenv("PATH"), "JAVA_TOOL_OPTIONS", "-XX:VMOptionsFile=" + options, "TENON_JAVA_OPTS", "");
    }

    private static String secure(String url) {
        return url.replace("http://", "https://");
    }

    /** Keys that take nine tenths of the limit of the state keep the heap from shrinking. A key counts a quarter more than its length. */
    private void fillHeaps() throws IOException {
        String options = Files.readString(Path.of("/proc/" + members.getFirst().pid() + "/cmdline"));
        long heapMib = Long.parseLong(Pattern.compile("-Xmx(\\d+)m").matcher(options).results().findFirst().orElseThrow().group(1));
        long keys = HeapBudget.STATE.bytesOf(heapMib << 20) * 9 / 10 / (KEY_BYTES * 5 / 4);
        var random = new Random(1);
        try (RawCalls client = new RawCalls(channel(0).build(), CALL_TIMEOUT)) {
            for (int round = 0; round < keys / KEYS_IN_TXN; round++) {
                TxnRequest.Builder txn = TxnRequest.newBuilder();
                for (int key = 0; key < KEYS_IN_TXN; key++) {
                    txn.addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(randomBytes(random, KEY_BYTES))));
                }
                callUntilAnswered(client, "KV/Txn", txn.build());
            }
        }
    }

    /** The values have 1 MB, of which half can be compressed. */
    private void putLargeValues(int putsEach) throws Exception {
        List<Callable<Void>> writers = IntStream.range(0, WRITERS).<Callable<Void>>mapToObj(writer -> () -> {
            var random = new Random(writer);
            try (RawCalls client = new RawCalls(channel(writer % runningCount).build(), CALL_TIMEOUT)) {
                for (int put = 0; put < putsEach; put++) {
                    ByteString value = randomBytes(random, 500_000).concat(ByteString.copyFrom(new byte[500_000]));
                    callUntilAnswered(client, "KV/Put", put("large-" + writer, value));
                }
            }
            return null;
        }).toList();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Void> writer : threads.invokeAll(writers)) {
                writer.get();
            }
        }
    }

    /** The clients' windows are nearly closed, so 120 MB of answers would wait in the member. */
    private void leaveAnswersUnread(int member) {
        RangeRequest get = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("unread")).build();
        List<RawCalls> stalled = new ArrayList<>();
        try (RawCalls client = new RawCalls(channel(member).build(), CALL_TIMEOUT)) {
            callUntilAnswered(client, "KV/Put", put("unread", randomBytes(new Random(member), 30_000)));
            for (int connection = 0; connection < UNREAD_CONNECTIONS; connection++) {
                stalled.add(new RawCalls(channel(member).flowControlWindow(1024).build()));
                for (int call = 0; call < UNREAD_CALLS_EACH; call++) {
                    RawCalls.Stream unread = stalled.getLast().unreadStream("KV/Range");
                    unread.send(get.toByteArray());
                    unread.halfClose();
                }
            }
            members.get(member).awaitPrinted("closing a connection because memory for responses is short");
            callUntilAnswered(client, "KV/Range", get);
        } finally {
            stalled.forEach(RawCalls::close);
        }
    }

    /** A member may refuse a call while its memory is taken, or while the cluster elects a leader. */
    private void callUntilAnswered(RawCalls client, String method, MessageLite request) {
        Await.value(RETRY_TIMEOUT, "an answer to " + method, () -> client.call(method, request, ""), reply -> reply.isOk() || !ended().isEmpty());
        assertEquals(List.of(), ended(), "the members with these logs have ended");
    }

    private List<Path> ended() {
        return members.stream().limit(runningCount).filter(member -> !member.isAlive()).map(ServerProcess::logFile).toList();
    }

    private NettyChannelBuilder channel(int member) {
        return NettyChannelBuilder.forTarget(addresses.get(member).endpoint()).sslContext(clientTls);
    }

    private static PutRequest put(String key, ByteString value) {
        return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(value).build();
    }

    private static ByteString randomBytes(Random random, int sizeBytes) {
        byte[] bytes = new byte[sizeBytes];
        random.nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }
}
