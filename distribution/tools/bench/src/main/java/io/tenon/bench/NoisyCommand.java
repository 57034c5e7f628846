package io.tenon.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor.MethodType;
import io.tenon.bench.ClusterUnderTest.NamedCommand;
import io.tenon.bench.ClusterUnderTest.Security;
import io.tenon.bench.Runner.Turn;
import io.tenon.servers.Await;
import io.tenon.servers.ChildProcess;
import io.tenon.servers.RawMethods;
import io.tenon.wire.etcdserverpb.AuthEnableRequest;
import io.tenon.wire.etcdserverpb.AuthRoleAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** {@code tenon-bench noisy}: how much a heavy client delays a quiet one. */
@Command(name = "noisy", description = {
    "Measures a quiet client beside a heavy one, on new clusters of each server in turn; prints its latencies and failures in Markdown.",
    "",
    "In each second, the quiet client puts 100 keys, half of them with 10 KB, gets 100, watches them, renews 100 leases of 5 s, and lets ten others expire. "
        + "The heavy client is a process of its own, which may need 2 GB for lists. It calls the leader."})
final class NoisyCommand extends Preset {
    private static final String PASSWORD = "bench";
    /** Each connection has at least one of the lists. */
    private static final int MAX_CONNECTIONS = 64;
    private static final int LISTED_KEYS = 200;
    private static final int LISTED_VALUE_BYTES = 100_000;
    /** A virtual machine returns the memory of an ended process to its host, which delays syncs for some seconds. Lists take the most, and so come last. */
    private static final int REST_SECONDS = 3;
    /** The span that {@code top} shows by default, and one of its steps. */
    private static final int TOP_SPAN_SECONDS = 12;

    @Option(names = "--members", defaultValue = "1", description = "members of a cluster (default: ${DEFAULT-VALUE})")
    private int members;

    @Option(names = "--follower", description = "the quiet client calls a follower instead of the leader")
    private boolean follower;

    @Option(names = "--tls", description = "give clients and peers RSA certificates, as kubeadm does")
    private boolean tls;

    @Option(names = "--connections", defaultValue = "1", description = "connections of the heavy client, at most 64 (default: ${DEFAULT-VALUE})")
    private int connections;

    @Option(names = "--top", description = "instead of latencies, measure when the command top of the first server names each load")
    private boolean top;

    @Option(names = "--loads", split = ",", converter = Noise.ByName.class, defaultValue = "none,small-puts,large-puts,lists", paramLabel = "LOAD",
            description = "loads of the heavy client, one after the other; one-large-put is a further one (default: ${DEFAULT-VALUE})")
    private List<Noise> loads;

    @Option(names = "--identities", defaultValue = "2",
            description = "2: the clients log in as different users; 1: as the same user; 0: authentication is off (default: ${DEFAULT-VALUE})")
    private int identities;

    @Option(names = "--priority", defaultValue = "low", paramLabel = "low|normal",
            description = "of the heavy client's process; with low it takes no processor time from the quiet one (default: ${DEFAULT-VALUE})")
    private Priority priority;

    @Option(names = "--seconds", converter = UnitConverter.Seconds.class, defaultValue = "15",
            description = "measured time of each load (default: ${DEFAULT-VALUE})")
    private int seconds;

    @Option(names = "--warmup", converter = UnitConverter.Seconds.class, defaultValue = "15",
            description = "seconds of small puts and of the quiet client before the first load (default: ${DEFAULT-VALUE})")
    private int warmupSeconds;

    private int measurements;

    private enum Priority { LOW, NORMAL }

    /** A load of the heavy client, with the options of {@link NoiseCommand}. */
    private enum Noise {
        NONE("none", ""),
        LISTS("64 parallel lists of 20 MB", "--clients 64 --lists"),
        SMALL_PUTS("10,000 open small puts", "--clients 10000 --value-size 16"),
        /** The light client's bound in docs/load.md is a multiple of its latency beside this load. */
        ONE_LARGE_PUT("one open put of 100 KB", "--clients 1 --value-size 100000 --key-space 1000"),
        LARGE_PUTS("500 open puts of 100 KB", "--clients 500 --value-size 100000 --key-space 1000");

        private final String title;
        private final String options;

        Noise(String title, String options) {
            this.title = title;
            this.options = options;
        }

        static final class ByName implements ITypeConverter<Noise> {
            @Override
            public Noise convert(String name) {
                for (Noise noise : values()) {
                    if (noise.name().replace('_', '-').equalsIgnoreCase(name)) {
                        return noise;
                    }
                }
                throw new TypeConversionException(name + " is not one of none, lists, small-puts, one-large-put, large-puts");
            }
        }
    }

    /** They are found before authentication is enabled, because the status then needs a login. */
    private record CalledMembers(MemberUnderTest quiet, MemberUnderTest heavy) {
    }

    NoisyCommand() {
        super(1);
    }

    @Override
    List<NamedCommand> servers(List<NamedCommand> given) {
        return top ? given.subList(0, 1) : given;
    }

    @Override
    void run(Runner runner) throws Exception {
        requirePositive("--members and --seconds", members, seconds);
        require(identities >= 0 && identities <= 2, "--identities must be 0, 1 or 2");
        require((!follower || members > 1) && connections >= 1 && connections <= MAX_CONNECTIONS,
                "--follower needs several --members, and --connections must be between 1 and " + MAX_CONNECTIONS);
        if (top) {
            ColumnTable table = ColumnTable.rowForEachServer("the other client").spread(1, "first row of `top` after, s");
            runner.rounds(turn -> measureTop(turn, table));
            return;
        }
        ColumnTable table = ColumnTable.rowForEachServer("the other client", ColumnTable.SERVER)
                .spread(0, "put p99 ms", "get", "watch", "longest", "latest expiry ms", "failed", "lost leases", "other's answers/s", "its failures/s")
                .inOrder(Stream.of(Noise.values()).map(noise -> noise.title).toList());
        runner.rounds(turn -> {
            CalledMembers called = prepare(turn);
            if (warmupSeconds > 0) {
                measure(called, Noise.SMALL_PUTS, warmupSeconds);
            }
            for (Noise noise : loads) {
                TimeUnit.SECONDS.sleep(measurements == 0 ? 0 : REST_SECONDS);
                turn.row(table, noise.title, measure(called, noise, seconds));
            }
        });
    }

    /** Each load begins when {@code top} shows only the quiet client. The time includes the start of the shell, which would disturb the latencies. */
    private void measureTop(Turn turn, ColumnTable table) throws Exception {
        CalledMembers called = prepare(turn);
        ShellProgram shell = new ShellProgram(called.heavy.data());
        for (Noise noise : loads.stream().filter(load -> load != Noise.NONE).toList()) {
            measure(called, Noise.NONE, TOP_SPAN_SECONDS);
            String prefix = '"' + (noise == Noise.LISTS ? NoiseCommand.LISTED : KeySpace.PREFIX) + '"';
            Process heavy = startHeavy(called.heavy, noise);
            try (BufferedReader printed = heavy.inputReader()) {
                nextLine(printed);
                long fromNanos = System.nanoTime();
                Await.until("top to name " + prefix, () -> shell.run("top --limit 1 --json").ok().contains(prefix));
                turn.row(table, noise.title, (System.nanoTime() - fromNanos) / 1e9);
            } finally {
                heavy.destroyForcibly().waitFor(1, TimeUnit.MINUTES);
            }
        }
    }

    /** Starts the cluster with its keys and users. */
    private CalledMembers prepare(Turn turn) throws Exception {
        ClusterUnderTest cluster = turn.start(members, Security.of(tls), "--bcrypt-cost", "4");
        MemberUnderTest leader = cluster.leader();
        CalledMembers called = new CalledMembers(follower ? cluster.followers().getFirst() : leader, leader);
        ByteString value = KeySpace.value(LISTED_VALUE_BYTES, 1);
        for (int number = 0; loads.contains(Noise.LISTS) && number < LISTED_KEYS; number++) {
            ask(leader, "KV/Put", PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(NoiseCommand.LISTED + number)).setValue(value).build());
        }
        if (identities > 0) {
            ask(leader, "Auth/RoleAdd", AuthRoleAddRequest.newBuilder().setName("root").build());
            for (String user : List.of("root", "quiet", "heavy")) {
                ask(leader, "Auth/UserAdd", AuthUserAddRequest.newBuilder().setName(user).setPassword(PASSWORD).build());
                ask(leader, "Auth/UserGrantRole", AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole("root").build());
            }
            ask(leader, "Auth/AuthEnable", AuthEnableRequest.getDefaultInstance());
        }
        return called;
    }

    private static void ask(MemberUnderTest member, String method, MessageLite request) throws Exception {
        member.connection().await(RawMethods.of(MethodType.UNARY, method), request.toByteArray());
    }

    private List<String> login(String user) {
        return identities == 0 ? List.of() : List.of("--user", user + ":" + PASSWORD);
    }

    private double[] measure(CalledMembers called, Noise noise, int lengthSeconds) throws Exception {
        String endpoint = called.quiet.addresses().endpoint();
        try (Connections connection = new Connections(called.quiet.secured(LoadOptions.of(List.of(endpoint), login("quiet").toArray(String[]::new))))) {
            QuietClient quiet = new QuietClient(connection, "/quiet/" + ++measurements + "/");
            if (noise == Noise.NONE) {
                return values(quiet.run(lengthSeconds), 0, 0);
            }
            Process heavy = startHeavy(called.heavy, noise);
            try (BufferedReader printed = heavy.inputReader()) {
                if (!nextLine(printed).equals(NoiseCommand.STARTED)) {
                    throw new IOException("the heavy client has not started");
                }
                QuietClient.Result result = quiet.run(lengthSeconds);
                heavy.getOutputStream().close();
                String[] rates = nextLine(printed).split(" ");
                return values(result, Double.parseDouble(rates[0]), Double.parseDouble(rates[1]));
            } finally {
                heavy.destroyForcibly().waitFor(1, TimeUnit.MINUTES);
            }
        }
    }

    private static String nextLine(BufferedReader printed) throws IOException {
        String line = printed.readLine();
        if (line == null) {
            throw new IOException("the heavy client has ended early");
        }
        return line;
    }

    private Process startHeavy(MemberUnderTest member, Noise noise) throws IOException {
        List<String> words = new ArrayList<>(priority == Priority.LOW ? List.of("nice", "-n", "19") : List.of());
        words.addAll(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx512m", "-XX:MaxDirectMemorySize=3g", "-XX:+UseSerialGC",
                "--sun-misc-unsafe-memory-access=allow", "--enable-native-access=ALL-UNNAMED", "-Dslf4j.internal.verbosity=ERROR", "-cp",
                System.getProperty("java.class.path"), Bench.class.getName(), "noise"));
        words.addAll(List.of("--endpoints", member.addresses().endpoint(), "--connections", Integer.toString(connections)));
        words.addAll(member.clientFlags());
        words.addAll(List.of(noise.options.split(" ")));
        words.addAll(login(identities == 1 ? "quiet" : "heavy"));
        return ChildProcess.builder(words).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    }

    /** In the order of the table's columns. The rates are those of the heavy client. */
    private static double[] values(QuietClient.Result quiet, double answeredPerSecond, double failedPerSecond) {
        return new double[] {quiet.putP99Millis(), quiet.getP99Millis(), quiet.watchP99Millis(), quiet.longestMillis(), quiet.lateMillis(),
            (double) quiet.failed(), (double) quiet.lostLeases(), answeredPerSecond, failedPerSecond};
    }
}
