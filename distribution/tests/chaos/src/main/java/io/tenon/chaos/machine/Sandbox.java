package io.tenon.chaos.machine;

import io.tenon.servers.ChildProcess;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Namespaces of processes, mounts and perhaps the network, in which a second instance of this program is the first process. When the
 * inner or the outer instance ends, by any signal, the kernel ends all members, removes mounts and interfaces, and releases loop devices.
 * Only limits of devices have to be lifted explicitly: by the inner instance, by the outer one, and by a guard that outlives both.
 */
public final class Sandbox {
    private static final String INSIDE = "tenon.chaos.sandbox";
    private static final int GUARD_SECONDS = 2;
    private static final long PATIENCE_SECONDS = 60;

    private Sandbox() {
    }

    /**
     * The settings of the inner instance.
     *
     * @param folder for everything that is written
     */
    public record Setup(TestEnvironment testEnvironment, Path folder) {
    }

    /** Present in the inner instance. */
    public static Optional<Setup> inside() {
        return Optional.ofNullable(System.getProperty(INSIDE)).map(told -> told.split(",", 3))
                .map(told -> new Setup(new TestEnvironment(TestEnvironment.Disks.valueOf(told[0]), TestEnvironment.Network.valueOf(told[1])),
                Path.of(told[2])));
    }

    /** Runs this program with these arguments in a sandbox and returns its exit code. */
    public static int enter(Setup setup, Class<?> program, List<String> arguments) throws IOException, InterruptedException {
        Runnable sweep = sweep(setup);
        sweep.run();
        Process process = ChildProcess.builder(command(setup, program, arguments)).inheritIO().start();
        // Never removed: it has no effect on an ended process, and the JVM may be shutting down already.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> leave(process, sweep)));
        int code = process.waitFor();
        sweep.run();
        return code;
    }

    /** Returns the action that lifts limits, and starts a guard that does it after any end of this process. */
    private static Runnable sweep(Setup setup) throws IOException {
        if (setup.testEnvironment().disks() == TestEnvironment.Disks.PLAIN) {
            return () -> { };
        }
        DiskThrottle throttle = DiskThrottle.here().orElseThrow(() -> new IllegalArgumentException("disks cannot be slowed down on this machine"));
        // Its standard input ends with this process, and signals of a terminal do not reach it. By then the inner instance disturbs no disk any more.
        ChildProcess.outliving(List.of("setsid", "sh", "-c", "cat; sleep " + GUARD_SECONDS + "\n" + throttle.sweeper(setup.folder()))).start();
        return () -> throttle.sweep(setup.folder());
    }

    private static List<String> command(Setup setup, Class<?> program, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of("setpriv", "--pdeathsig", "KILL", "unshare", "--mount", "--propagation", "private", "--pid",
                "--fork", "--kill-child", "--mount-proc"));
        if (setup.testEnvironment().network() == TestEnvironment.Network.NAMESPACES) {
            command.add("--net");
        }
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        // Its file is named after the process id, which is not unique outside of the sandbox.
        command.add("-XX:-UsePerfData");
        String told = setup.testEnvironment().disks().name() + "," + setup.testEnvironment().network().name() + "," + setup.folder();
        command.addAll(List.of("-D" + INSIDE + "=" + told, "-cp", System.getProperty("java.class.path"), program.getName()));
        command.addAll(arguments);
        return command;
    }

    /** Asks the inner instance to end, and kills it if it does not. */
    private static void leave(Process process, Runnable sweep) {
        process.children().forEach(ProcessHandle::destroy);
        try {
            if (!process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly().onExit().join();
            }
        } catch (InterruptedException stop) {
            process.destroyForcibly();
        }
        sweep.run();
    }

    /**
     * Chooses the requested site, and the best possible one where there is no request; prints why a better one is impossible.
     *
     * @throws IllegalArgumentException the request is impossible
     */
    public static TestEnvironment choose(Optional<TestEnvironment.Disks> disks, Optional<TestEnvironment.Network> network) {
        return new TestEnvironment(chosen(TestEnvironment.Disks.LOOP, TestEnvironment.Disks.PLAIN, disks, Probe::disks),
                chosen(TestEnvironment.Network.NAMESPACES, TestEnvironment.Network.PROXY, network, Probe::network));
    }

    private static <T extends Enum<T>> T chosen(T real, T plain, Optional<T> asked, Supplier<Optional<String>> whyNot) {
        if (asked.filter(plain::equals).isPresent()) {
            return plain;
        }
        Optional<String> reason = whyNot.get();
        if (reason.isEmpty()) {
            return real;
        }
        String text = String.format("no %s %s here: %s", real.getDeclaringClass().getSimpleName().toLowerCase(Locale.ROOT),
                real.name().toLowerCase(Locale.ROOT), reason.get());
        if (asked.isPresent()) {
            throw new IllegalArgumentException(text);
        }
        System.out.println(text);
        return plain;
    }

    /** Tries the operations that a run needs, in a sandbox that leaves no traces. */
    static final class Probe {
        private static final String NETWORK = """
                set -e
                ip link set lo up
                ip link add name bridge0 type bridge
                ip link add v0 type veth peer name v1
                ip link set v0 master bridge0 up
                tc qdisc add dev v0 ingress
                tc filter add dev v0 parent ffff: protocol ip pref 1 u32 match ip dst 10.0.0.1/32 action mirred egress redirect dev v1
                tc qdisc add dev v0 root handle 1: htb
                tc class add dev v0 parent 1: classid 1:1 htb rate 300kbit
                tc qdisc add dev v0 parent 1:1 pfifo limit 50
                nsenter --net=/proc/self/ns/net true
                """;
        private static final String DISKS = """
                set -e
                folder=$(mktemp -d)
                trap 'umount "$folder/disk" 2>/dev/null; rm -rf "$folder"' EXIT
                mkdir "$folder/disk"
                truncate -s 16M "$folder/image"
                mkfs.ext4 -q -F "$folder/image"
                mount -o loop "$folder/image" "$folder/disk"
                fallocate -l 1M "$folder/disk/filler"
                """;

        private Probe() {
        }

        /** Why members cannot have network namespaces; empty when they can. */
        static Optional<String> network() {
            return inSandbox(NETWORK);
        }

        /** Why members cannot have slow disks; empty when they can. */
        static Optional<String> disks() {
            return DiskThrottle.here().isEmpty() ? Optional.of("no cgroup can be changed that limits writes to a device") : inSandbox(DISKS);
        }

        private static Optional<String> inSandbox(String script) {
            return SystemCommand.whyNot("", "unshare", "--net", "--mount", "--propagation", "private", "--pid", "--fork", "--mount-proc", "sh", "-c", script);
        }
    }
}
