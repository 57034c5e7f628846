package io.tenon.chaos.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.chaos.network.ClusterNetwork;
import io.tenon.chaos.network.NamespaceNetwork;
import io.tenon.servers.ChildProcess;
import io.tenon.servers.ServerAddresses;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Disks and packets of this machine's kernel obey the limits. Skipped where these may not be set. */
class SandboxIT {
    @TempDir
    private Path folder;

    private void passes(TestEnvironment testEnvironment, String trial) throws Exception {
        assertEquals(0, Sandbox.enter(new Sandbox.Setup(testEnvironment, folder), SandboxTrials.class, List.of(trial)), trial);
    }

    private static TestEnvironment loop() {
        Sandbox.Probe.disks().ifPresent(Assumptions::abort);
        return new TestEnvironment(TestEnvironment.Disks.LOOP, TestEnvironment.Network.PROXY);
    }

    @Test
    void cutLinkLosesPacketsAndKeepsConnections() throws Exception {
        Sandbox.Probe.network().ifPresent(Assumptions::abort);
        passes(new TestEnvironment(TestEnvironment.Disks.PLAIN, TestEnvironment.Network.NAMESPACES), "cut");
    }

    @Test
    void slowAndStalledDisksLimitWrites() throws Exception {
        passes(loop(), "slow");
    }

    @Test
    void fullDiskRefusesWrites() throws Exception {
        passes(loop(), "full");
    }

    @Test
    @Tag("long")
    void killedSandboxLeavesNothingBehind() throws Exception {
        passes(loop(), "ended");
        assertEquals(List.of(), mounts());
        assertEquals(List.of(), devices());
    }

    private List<String> mounts() throws IOException {
        try (Stream<String> mounts = Files.lines(Path.of("/proc/self/mountinfo"))) {
            return mounts.filter(mount -> mount.contains(folder.toString())).toList();
        }
    }

    /** Loop devices that still hold an image of a test. */
    private List<String> devices() throws IOException {
        try (Stream<Path> blocks = Files.list(Path.of("/sys/block"))) {
            return blocks.map(block -> block.resolve("loop/backing_file")).flatMap(file -> read(file).stream())
                    .filter(image -> image.contains(folder.toString())).toList();
        }
    }

    private static Optional<String> read(Path file) {
        try {
            return Optional.of(Files.readString(file));
        } catch (IOException nothingThere) {
            return Optional.empty();
        }
    }

    /** Runs one trial for {@link SandboxIT} in a sandbox of its own, by name. The exit code is 0 if it succeeded. */
    static final class SandboxTrials {
        private static final int SOON_MILLIS = 20_000;
        private static final int SILENCE_MILLIS = 700;
        private static final String MEMBER = "m1";
        private static final int SYNCS = 5;

        private SandboxTrials() {
        }

        /** @param arguments name of the trial */
        public static void main(String[] arguments) throws Exception {
            Path folder = Sandbox.inside().orElseThrow().folder();
            switch (arguments[0]) {
                case "cut" -> cut();
                case "slow" -> slow(folder);
                case "full" -> full(folder);
                case "ended" -> endedWhileStalled(folder);
                default -> throw new IllegalArgumentException(arguments[0]);
            }
            System.exit(0);
        }

        private static void check(boolean holds, String what) {
            if (!holds) {
                System.err.println("not so: " + what);
                System.exit(1);
            }
        }

        private static void cut() throws Exception {
            try (ClusterNetwork network = new NamespaceNetwork()) {
                ServerAddresses one = network.join("one");
                network.join("other");
                try (EchoConnection answering = EchoConnection.start(network.prefix("one"), "answer", one.host(), one.peerPort())) {
                    check(answering.hears("ready", SOON_MILLIS), "a member listens");
                    try (EchoConnection asking = EchoConnection.start(network.prefix("other"), "ask", one.host(), one.peerPort())) {
                        cutAndHeal(network, asking);
                    }
                }
            }
        }

        private static void cutAndHeal(ClusterNetwork network, EchoConnection asking) throws Exception {
            asking.say("before");
            check(asking.hears("before", SOON_MILLIS), "a member reaches another");
            for (String[] way : new String[][] {{"one", "other"}, {"other", "one"}}) {
                network.cut(way[0], way[1]);
                asking.say("lost from " + way[0]);
                check(!asking.hears("lost from " + way[0], SILENCE_MILLIS), "nothing gets from " + way[0] + " to " + way[1]);
                network.heal();
                check(asking.hears("lost from " + way[0], SOON_MILLIS), "what was lost is sent again over the same connection");
                network.slow(way[0], way[1], 200);
                asking.say("slow from " + way[0]);
                check(asking.hears("slow from " + way[0], SOON_MILLIS), "a slow way is a way");
                network.heal();
            }
        }

        private static void slow(Path folder) throws Exception {
            try (LoopDisks disks = new LoopDisks(entered())) {
                Path file = Files.createDirectories(disks.make(MEMBER, folder)).resolve("file");
                syncNanos(file);
                disks.slow(MEMBER, SYNCS);
                long slow = syncNanos(file);
                check(slow > TimeUnit.MILLISECONDS.toNanos(900), SYNCS + " writes a second make as many syncs last a second, not " + slow + " ns");
                disks.restore();
                disks.stall(MEMBER);
                CompletableFuture<Long> stalled = CompletableFuture.supplyAsync(() -> syncNanos(file));
                check(!isDone(stalled, SILENCE_MILLIS), "nothing is synced on a disk that stands still");
                disks.restore();
                check(isDone(stalled, SOON_MILLIS), "what waited is done when the disk goes on");
            }
        }

        private static DiskThrottle entered() {
            DiskThrottle throttle = DiskThrottle.here().orElseThrow();
            throttle.enter();
            return throttle;
        }

        private static boolean isDone(CompletableFuture<Long> future, long millis) throws InterruptedException, ExecutionException {
            try {
                future.get(millis, TimeUnit.MILLISECONDS);
                return true;
            } catch (TimeoutException notYet) {
                return false;
            }
        }

        private static long syncNanos(Path file) {
            long from = System.nanoTime();
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                for (int times = 0; times < SYNCS; times++) {
                    channel.write(ByteBuffer.wrap(new byte[100]), times);
                    channel.force(false);
                }
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
            return System.nanoTime() - from;
        }

        private static void full(Path folder) throws IOException {
            try (LoopDisks disks = new LoopDisks(entered())) {
                Path data = Files.createDirectories(disks.make(MEMBER, folder));
                disks.fill(MEMBER);
                check(!takes(data), "a full disk takes nothing");
                disks.restore();
                check(takes(data), "a disk with room takes something");
            }
        }

        private static boolean takes(Path data) {
            try {
                Files.write(data.resolve("file"), new byte[1 << 20]);
                return true;
            } catch (IOException noRoom) {
                return false;
            }
        }

        /** The sandbox's first process ends at once, as if it was killed, with a stalled disk, a process that waits for it, and a mount. */
        private static void endedWhileStalled(Path folder) throws Exception {
            LoopDisks disks = new LoopDisks(entered());
            Path data = Files.createDirectories(disks.make(MEMBER, folder));
            disks.slow(MEMBER, 1);
            ChildProcess.builder("sh", "-c", "while :; do echo >> " + data.resolve("file") + "; sync -d " + data.resolve("file") + "; done").start();
            TimeUnit.MILLISECONDS.sleep(SILENCE_MILLIS);
            Runtime.getRuntime().halt(0);
        }

        /** Two processes, one connection: one sends the lines that it reads and prints the answers, the other one sends everything back. */
        static final class EchoConnection implements AutoCloseable {
            private final Process process;
            private final BlockingQueue<String> heard = new LinkedBlockingQueue<>();

            private EchoConnection(Process process) {
                this.process = process;
                Thread.ofVirtual().start(() -> process.inputReader().lines().forEach(heard::add));
            }

            /** The process that asks ({@code ask}) or answers ({@code answer}). */
            public static void main(String[] arguments) throws IOException {
                InetSocketAddress address = new InetSocketAddress(arguments[1], Integer.parseInt(arguments[2]));
                if (arguments[0].equals("answer")) {
                    try (ServerSocket listening = new ServerSocket()) {
                        listening.bind(address);
                        System.out.println("ready");
                        try (Socket asker = listening.accept()) {
                            asker.getInputStream().transferTo(asker.getOutputStream());
                        }
                    }
                } else {
                    try (Socket socket = new Socket()) {
                        socket.connect(address);
                        Thread.ofPlatform().daemon().start(() -> pass(socket));
                        pass(System.in, socket.getOutputStream());
                    }
                }
            }

            private static void pass(Socket from) {
                try {
                    pass(from.getInputStream(), System.out);
                } catch (IOException ended) {
                    System.out.println(ended);
                }
            }

            private static void pass(InputStream in, OutputStream out) throws IOException {
                byte[] buffer = new byte[1 << 10];
                for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                    out.write(buffer, 0, count);
                    out.flush();
                }
            }

            /** Starts a side behind a prefix of its command. */
            static EchoConnection start(List<String> prefix, String side, String host, int port) throws IOException {
                List<String> command = new ArrayList<>(prefix);
                command.addAll(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-cp", System.getProperty("java.class.path"),
                        EchoConnection.class.getName(), side, host, Integer.toString(port)));
                return new EchoConnection(ChildProcess.builder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start());
            }

            void say(String line) throws IOException {
                process.getOutputStream().write((line + "\n").getBytes(java.nio.charset.StandardCharsets.UTF_8));
                process.getOutputStream().flush();
            }

            /** True if the next line is this one and comes in time. */
            boolean hears(String line, long millis) throws InterruptedException {
                return line.equals(heard.poll(millis, TimeUnit.MILLISECONDS));
            }

            @Override
            public void close() {
                process.destroyForcibly().onExit().join();
            }
        }
    }
}
