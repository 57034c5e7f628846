package io.tenon.bench;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.tenon.bench.ClusterUnderTest.NamedCommand;
import io.tenon.bench.ClusterUnderTest.Security;
import io.tenon.servers.ChildProcess;
import io.tenon.servers.FileTree;
import io.tenon.servers.ProcessUsage;
import io.tenon.servers.RawMethods;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tenon-bench recovery}: the time and the memory of a recovery from a continuous backup. */
@Command(name = "recovery", description = {
    "Fills one member with pods, saves a base, makes changes, and ends the member. Then it measures \"tenon util backup restore\". Prints a table in Markdown.",
    "",
    "The disk needs three times the size of the pods, and half of that of the changes. Further servers are ignored."})
final class RecoveryCommand extends Preset {
    private static final int PUTS_IN_A_TRANSACTION = 20;
    private static final int MAX_OPEN_TRANSACTIONS = 8;
    /** Between two waits for the backup, so that its buffer does not overflow. */
    private static final long STEP_BYTES = 64 << 20;
    private static final long COMPACTION_STEPS = 16;
    private static final MethodDescriptor<byte[], byte[]> TXN = RawMethods.of(MethodType.UNARY, "KV/Txn");
    private static final MethodDescriptor<byte[], byte[]> COMPACT = RawMethods.of(MethodType.UNARY, "KV/Compact");

    @Mixin
    private BackupOptions options;

    @Option(names = "--pods", defaultValue = "200000", description = "keys of 10 KB in the base (default: ${DEFAULT-VALUE})")
    private int pods;

    @Option(names = "--changes", defaultValue = "1000000", description = "puts after the base, twenty in a transaction (default: ${DEFAULT-VALUE})")
    private int changes;

    @Option(names = "--change-bytes", converter = UnitConverter.Bytes.class, defaultValue = "10000",
            description = "size of their values: with 10000 they replace the pods, and otherwise they are "
            + "node leases (default: ${DEFAULT-VALUE})")
    private int changeBytes;

    @Option(names = "--heap", defaultValue = "512m", description = "of the recovery (default: ${DEFAULT-VALUE})")
    private String heap;

    RecoveryCommand() {
        super(1);
    }

    @Override
    List<NamedCommand> servers(List<NamedCommand> given) {
        return given.subList(0, 1);
    }

    @Override
    void run(Runner runner) throws Exception {
        require(pods >= PUTS_IN_A_TRANSACTION && changes >= 0 && changeBytes >= ObjectValues.MIN_BYTES,
                "--pods must be at least " + PUTS_IN_A_TRANSACTION + ", and --change-bytes " + ObjectValues.MIN_BYTES);
        runner.rounds(turn -> {
            ClusterUnderTest cluster = turn.cluster(1, Security.CLEARTEXT);
            String url = options.newUrl(cluster);
            MemberUnderTest member = cluster.members().getFirst();
            cluster.start(options.flags(url, "--quota-backend-bytes=" + (256L << 30)));
            put(cluster, pods, BackupOptions.POD_BYTES, BackupOptions::key);
            long beginNanos = System.nanoTime();
            execute(ShellProgram.command(member.data(), "-c", "backup save"), Map.of());
            turn.record("saving the base, s", (System.nanoTime() - beginNanos) / 1e9);
            put(cluster, changes, changeBytes, number -> changeBytes == BackupOptions.POD_BYTES ? BackupOptions.key(number % pods)
                    : ByteString.copyFromUtf8("/registry/leases/kube-node-lease/node-" + number % 5_000));
            member.stop();
            FileTree.remove(member.data());
            Path snapshot = member.data().resolveSibling("snapshot.db");
            beginNanos = System.nanoTime();
            turn.record("resident memory of the recovery, MiB",
                    execute(options.restoreCommand(turn.server(), url, snapshot), Map.of("TENON_HEAP", heap)) / MIB);
            turn.record("recovery, s", (System.nanoTime() - beginNanos) / 1e9);
            turn.record("snapshot, MiB", Files.size(snapshot) / MIB);
        });
    }

    private static void put(ClusterUnderTest cluster, long count, int valueBytes, LongFunction<ByteString> keys) throws Exception {
        MemberUnderTest member = cluster.members().getFirst();
        ObjectValues values = new ObjectValues(valueBytes);
        Semaphore open = new Semaphore(MAX_OPEN_TRANSACTIONS);
        AtomicReference<Status> failure = new AtomicReference<>(Status.OK);
        RunProgress progress = RunProgress.start(System.nanoTime(), 0);
        long putsInAStep = Math.ceilDiv(STEP_BYTES / (valueBytes + 500), PUTS_IN_A_TRANSACTION) * PUTS_IN_A_TRANSACTION;
        for (long done = 0; done < count && failure.get().isOk();) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (long end = Math.min(count, done + PUTS_IN_A_TRANSACTION); done < end; done++) {
                txn.addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(keys.apply(done)).setValue(values.next(done))));
            }
            open.acquire();
            Connections.call(member.connection().channel(0), TXN, txn.build().toByteArray(), (status, _) -> {
                failure.compareAndSet(Status.OK, status.isOk() ? Status.OK : status);
                open.release();
            });
            long sent = done;
            progress.show(System.nanoTime(), sent, () -> String.format(Locale.ROOT, "%,d of %,d puts", sent, count));
            if (done % putsInAStep == 0) {
                cluster.await("the backup", () -> member.metrics().orElseThrow().getOrDefault("tenon_backup_buffer_bytes", 1e99) < STEP_BYTES);
            }
            if (done % (putsInAStep * COMPACTION_STEPS) == 0) {
                long revision = member.status().orElseThrow().getHeader().getRevision();
                member.connection().await(COMPACT, CompactionRequest.newBuilder().setRevision(revision).build().toByteArray());
            }
        }
        open.acquire(MAX_OPEN_TRANSACTIONS);
        progress.end();
        if (!failure.get().isOk()) {
            throw failure.get().asRuntimeException();
        }
        cluster.await("the backup", () -> member.metrics().orElseThrow().getOrDefault("tenon_backup_lag_seconds", 1.0) == 0);
    }

    /** Runs a command that must succeed, and returns the most resident memory that it had. */
    private static long execute(List<String> command, Map<String, String> environment) throws IOException, InterruptedException {
        ProcessBuilder builder = ChildProcess.builder(command).redirectErrorStream(true);
        builder.environment().putAll(environment);
        Process process = builder.start();
        CompletableFuture<String> lastLines = CompletableFuture.supplyAsync(() -> process.inputReader().lines().filter(line -> !line.startsWith("saving"))
                .collect(Collectors.joining("\n")));
        long maxBytes = 0;
        while (!process.waitFor(100, TimeUnit.MILLISECONDS)) {
            try {
                maxBytes = Math.max(maxBytes, new ProcessUsage(process.pid()).residentBytes());
            } catch (UncheckedIOException ended) {
                process.waitFor();
            }
        }
        if (process.exitValue() != 0) {
            throw new IOException(lastLines.join());
        }
        System.err.println(lastLines.join());
        return maxBytes;
    }
}
