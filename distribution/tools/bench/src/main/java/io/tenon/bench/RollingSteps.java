package io.tenon.bench;

import io.grpc.MethodDescriptor.MethodType;
import io.grpc.MethodDescriptor;
import io.tenon.servers.Await;
import io.tenon.servers.ChildProcess;
import io.tenon.servers.RawMethods;
import io.tenon.wire.etcdserverpb.MoveLeaderRequest;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The actions of an operator in {@code tenon-bench rolling}. Each returns when the cluster is complete again, with its error if it failed. One thread. */
final class RollingSteps implements AutoCloseable {
    private static final MethodDescriptor<byte[], byte[]> MOVE_LEADER = RawMethods.of(MethodType.UNARY, "Maintenance/MoveLeader");
    private static final long SHELL_TIMEOUT_SECONDS = 120;

    private final ClusterUnderTest cluster;
    private final RollingLoad load;
    /** The shells stay open, because the start of a JVM for each update would take processor time from the members. */
    private final Map<MemberUnderTest, Process> shells = new HashMap<>();

    RollingSteps(ClusterUnderTest cluster, RollingLoad load) {
        this.cluster = cluster;
        this.load = load;
    }

    Optional<String> restart(MemberUnderTest member) throws Exception {
        closeShell(member);
        int code = member.stop();
        start(member);
        // etcd ends by raising SIGTERM again.
        return code == 0 || code == 128 + 15 ? Optional.empty() : Optional.of("the member ended with exit code " + code);
    }

    /** The member stays down until the others have a leader, as after the crash of a machine. */
    Optional<String> kill(MemberUnderTest member) throws Exception {
        closeShell(member);
        load.onKill(member);
        member.kill();
        cluster.leader();
        start(member);
        return Optional.empty();
    }

    private void start(MemberUnderTest member) throws Exception {
        member.launch();
        cluster.await(member.name() + " to serve", () -> {
            if (!member.isAlive()) {
                throw new IllegalStateException(cluster.name() + " does not start:\n" + member.log());
            }
            return member.status().filter(status -> status.getLeader() != 0).isPresent();
        });
        cluster.awaitFirstAnswer(member);
        load.onRestarted();
    }

    /** Moves leadership from this leader to the next member. */
    Optional<String> transfer(MemberUnderTest leader) throws Exception {
        List<MemberUnderTest> members = cluster.members();
        MemberUnderTest target = members.get((members.indexOf(leader) + 1) % members.size());
        long id = Await.value("the status of " + target.name(), target::status, Optional::isPresent).orElseThrow().getHeader().getMemberId();
        try {
            leader.connection().await(MOVE_LEADER, MoveLeaderRequest.newBuilder().setTargetID(id).build().toByteArray());
            return Optional.empty();
        } catch (IllegalStateException refused) {
            return Optional.of(refused.getMessage());
        }
    }

    /** Opens the shells that are not open, so that their start does not fall into an update. */
    void openShells() throws IOException {
        for (MemberUnderTest member : cluster.members()) {
            if (!shells.containsKey(member)) {
                Await.until("the shell of " + member.name(), () -> Files.exists(member.data().resolve("member/tenon/shell/socket")));
                shells.put(member, ChildProcess.builder(ShellProgram.command(member.data())).redirectErrorStream(true).start());
                send(member, "status --json");
                String answer = readAnswer(member);
                if (!answer.startsWith("{")) {
                    throw new IllegalStateException("the shell of " + member.name() + " does not work: " + answer);
                }
            }
        }
    }

    /** Updates a bundle on these members at once. The caller has called {@link #openShells}. */
    Optional<String> update(List<MemberUnderTest> members, String bundle) throws IOException {
        for (MemberUnderTest member : members) {
            send(member, "update " + bundle);
        }
        Optional<String> error = Optional.empty();
        for (MemberUnderTest member : members) {
            String answer = readAnswer(member);
            if (!answer.contains(" runs after ")) {
                // An error may have further lines, which must not be read as the next answer.
                closeShell(member);
                error = Optional.of(answer);
            }
        }
        return error;
    }

    private void send(MemberUnderTest member, String command) throws IOException {
        Writer input = shells.get(member).outputWriter(StandardCharsets.UTF_8);
        input.write(command + "\n");
        input.flush();
    }

    /** Returns the first line of the answer. */
    private String readAnswer(MemberUnderTest member) throws IOException {
        Process shell = shells.get(member);
        CompletableFuture<Void> timeout = CompletableFuture.runAsync(shell::destroy,
                CompletableFuture.delayedExecutor(SHELL_TIMEOUT_SECONDS, TimeUnit.SECONDS));
        try {
            return Objects.requireNonNullElse(shell.inputReader(StandardCharsets.UTF_8).readLine(), "the shell gave no answer");
        } finally {
            timeout.cancel(false);
        }
    }

    private void closeShell(MemberUnderTest member) {
        Optional.ofNullable(shells.remove(member)).ifPresent(Process::destroy);
    }

    @Override
    public void close() {
        shells.values().forEach(Process::destroy);
    }
}
