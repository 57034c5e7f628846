package io.tenon.bench;

import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.stub.ClientCalls;
import io.tenon.servers.ChildProcess;
import io.tenon.servers.FileTree;
import io.tenon.servers.RawMethods;
import java.nio.file.Files;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The operations of {@code control-plane --maintenance}, each of which reads the whole store. They block until they are done. */
final class MaintenanceSteps {
    private static final MethodDescriptor<byte[], byte[]> SNAPSHOT = RawMethods.of(MethodType.SERVER_STREAMING, "Maintenance/Snapshot");
    private static final long STEP_TIMEOUT_SECONDS = 3_600;
    private static final long POLL_MILLIS = 200;
    /** More than a disk delivers, so that the time of a swap is that of its work. */
    private static final int SWAP_MIB_PER_SECOND = 1_000;

    private final ClusterUnderTest cluster;
    private final MemberUnderTest member;

    MaintenanceSteps(ClusterUnderTest cluster) throws Exception {
        this.cluster = cluster;
        member = cluster.leader();
    }

    /** Receives a snapshot as {@code etcdctl snapshot save} does, without storing it. */
    void takeSnapshot() {
        Iterator<byte[]> pieces = ClientCalls.blockingServerStreamingCall(member.connection().channel(0), SNAPSHOT,
                CallOptions.DEFAULT.withDeadlineAfter(STEP_TIMEOUT_SECONDS, TimeUnit.SECONDS), new byte[0]);
        while (pieces.hasNext()) {
            pieces.next();
        }
    }

    /** Adds a learner, and returns it when it has caught up. */
    MemberUnderTest addLearner(List<String> flags) throws Exception {
        MemberUnderTest learner = cluster.addLearner(flags);
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(STEP_TIMEOUT_SECONDS);
        while (!cluster.hasCaughtUp(learner)) {
            if (!learner.isAlive() || System.nanoTime() - deadlineNanos > 0) {
                throw new IllegalStateException("the new member has not caught up:\n" + learner.log());
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        return learner;
    }

    /** Also frees its disk space, which a swap needs. */
    void remove(MemberUnderTest learner) throws Exception {
        cluster.remove(learner);
        FileTree.remove(learner.data());
    }

    /** False for etcd. */
    boolean canSwap() {
        return Files.exists(member.data().resolve("member/tenon/shell/socket"));
    }

    void swapTo(String engine) throws Exception {
        Process shell = ChildProcess.builder(ShellProgram.command(member.data(), "-c", "storage swap " + engine + " --wait --rate " + SWAP_MIB_PER_SECOND))
                .redirectErrorStream(true).start();
        String lastLine = shell.inputReader().lines().reduce("", (_, next) -> next);
        if (shell.waitFor() != 0) {
            throw new IllegalStateException("the swap to " + engine + " failed: " + lastLine);
        }
    }
}
