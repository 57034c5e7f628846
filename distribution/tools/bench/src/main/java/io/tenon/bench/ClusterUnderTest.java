package io.tenon.bench;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.tenon.servers.FileTree;
import io.tenon.servers.LocalAuthority;
import io.tenon.servers.RawMethods;
import io.tenon.servers.ServerAddresses;
import io.tenon.wire.etcdserverpb.MemberAddRequest;
import io.tenon.wire.etcdserverpb.MemberRemoveRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.StatusResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Members of the etcd family that form a cluster on loopback. They get nothing but etcd's flags. One thread. */
final class ClusterUnderTest implements AutoCloseable {
    private static final long PATIENCE_SECONDS = 120;
    private static final long LOOK_MILLIS = 20;
    private static final int MAX_COMPILING_SECONDS = 30;
    /** Of one member. */
    private static final double MAX_IDLE_CORES = 0.1;
    private static final MethodDescriptor<byte[], byte[]> ADD = RawMethods.of(MethodType.UNARY, "Cluster/MemberAdd");
    private static final MethodDescriptor<byte[], byte[]> REMOVE = RawMethods.of(MethodType.UNARY, "Cluster/MemberRemove");
    private static final byte[] READ = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("ready")).build().toByteArray();

    private final NamedCommand server;
    private final Path folder;
    private final Optional<MemberUnderTest.Tls> tls;
    private final List<MemberUnderTest> members = new ArrayList<>();
    private final Supplier<ServerAddresses> addresses;
    private int named;

    /** Starts nothing yet. */
    ClusterUnderTest(NamedCommand server, int size, Security security) throws IOException {
        this(Collections.nCopies(size, server), security, ServerAddresses::loopback);
    }

    /**
     * @param servers   one for each member. The last one names the cluster, and runs the members that are added later
     * @param addresses gives those of each new member
     */
    ClusterUnderTest(List<NamedCommand> servers, Security security, Supplier<ServerAddresses> addresses) throws IOException {
        this.addresses = addresses;
        server = servers.getLast();
        folder = Files.createTempDirectory("tenon-bench-" + server.name().replaceAll("[^\\w.-]", "-"));
        tls = switch (security) {
            case CLEARTEXT -> Optional.empty();
            case TLS -> Optional.of(certificates(folder));
        };
        servers.forEach(this::place);
    }

    /** Whether clients and peers use TLS, with RSA certificates on both sides. */
    enum Security {
        CLEARTEXT, TLS;

        /** @param tls the option {@code --tls} */
        static Security of(boolean tls) {
            return tls ? TLS : CLEARTEXT;
        }
    }

    private static MemberUnderTest.Tls certificates(Path folder) throws IOException {
        LocalAuthority authority = LocalAuthority.withRsaIn(folder);
        LocalAuthority.Issued issued = authority.issue("bench", "ip:127.0.0.1", "dns:localhost");
        return new MemberUnderTest.Tls(authority.certificate(), issued.certificate(), issued.key());
    }

    /** A condition to wait for. */
    interface Condition {
        boolean holds() throws Exception;
    }

    String name() {
        return server.name();
    }

    Optional<MemberUnderTest.Tls> tls() {
        return tls;
    }

    /** The options of a client that calls all members. */
    LoadOptions access() {
        return members.getFirst().secured(LoadOptions.of(members.stream().map(member -> member.addresses().endpoint()).toList()));
    }

    /** Of all members, since their start. */
    double cpuSeconds() {
        return members.stream().mapToDouble(member -> member.usage().cpuSeconds()).sum();
    }

    /** A load for all members, as on the command line. It counts their processor time. */
    LoadCommand load(String line) {
        return load(line, members);
    }

    /** The same load for some of the members. It still counts the processor time of all. */
    LoadCommand load(String line, List<MemberUnderTest> called) {
        LoadCommand load = LoadCommand.parse(List.of(line.split(" ")));
        load.options.endpoints = called.stream().map(member -> member.addresses().endpoint()).toList();
        load.options.pids = members.stream().map(MemberUnderTest::pid).toList();
        called.getFirst().secured(load.options);
        return load;
    }

    /** Starts all members, and waits for their first answers. */
    void start(String... flags) throws Exception {
        launch(flags);
        awaitFirstAnswers();
    }

    /** Starts all members without waiting. The flags take precedence over the usual ones. */
    void launch(String... flags) {
        members.forEach(member -> member.launch(Stream.concat(bootstrapFlags("new").stream(), Stream.of(flags)).toList()));
    }

    /** Starts a member that has ended, and returns the seconds until it answers a linearizable read. */
    double relaunchSeconds(MemberUnderTest member) throws Exception {
        long startNanos = System.nanoTime();
        member.launch();
        awaitFirstAnswer(member);
        return (System.nanoTime() - startNanos) / 1e9;
    }

    /** Waits until the members use little processor time, or for half a minute. A JVM compiles only slowly while a load takes all cores. */
    void awaitCompilers() throws InterruptedException {
        double cores = Double.MAX_VALUE;
        for (int second = 0; second < MAX_COMPILING_SECONDS && cores > MAX_IDLE_CORES * members.size(); second++) {
            double before = cpuSeconds();
            TimeUnit.SECONDS.sleep(1);
            cores = cpuSeconds() - before;
        }
    }

    private MemberUnderTest place(NamedCommand program) {
        MemberUnderTest member = new MemberUnderTest(program.command(), "m" + ++named, folder, addresses.get(), tls);
        members.add(member);
        return member;
    }

    private List<String> bootstrapFlags(String state) {
        return List.of("--initial-cluster", members.stream().map(member -> member.name() + "=" + member.peerUrl())
                .collect(Collectors.joining(",")), "--initial-cluster-state", state);
    }

    /** Adds a member and starts its process. */
    MemberUnderTest add() throws Exception {
        MemberUnderTest via = leader();
        MemberUnderTest member = place(server);
        via.connection().await(ADD, MemberAddRequest.newBuilder().addPeerURLs(member.peerUrl()).build().toByteArray());
        member.launch(bootstrapFlags("existing"));
        return member;
    }

    /** Adds a learner and starts its process with further flags. Unlike a voter, it does not stop a cluster of one until it has caught up. */
    MemberUnderTest addLearner(List<String> flags) throws Exception {
        MemberUnderTest via = leader();
        MemberUnderTest member = place(server);
        via.connection().await(ADD, MemberAddRequest.newBuilder().addPeerURLs(member.peerUrl()).setIsLearner(true).build().toByteArray());
        member.launch(Stream.concat(bootstrapFlags("existing").stream(), flags.stream()).toList());
        return member;
    }

    /** True if a member has applied all that the leader had committed when this was called. */
    boolean hasCaughtUp(MemberUnderTest member) throws Exception {
        long committed = leader().status().map(StatusResponse::getRaftIndex).orElse(Long.MAX_VALUE);
        // A member that waits for its snapshot has applied nothing, but reports the index that it has heard of.
        return member.status().filter(one -> one.getRaftAppliedIndex() >= committed && one.getHeader().getRevision() > 1).isPresent();
    }

    /** Removes a member from the cluster and ends it. */
    void remove(MemberUnderTest member) throws Exception {
        long id = member.status().orElseThrow().getHeader().getMemberId();
        members.remove(member);
        leader().connection().await(REMOVE, MemberRemoveRequest.newBuilder().setID(id).build().toByteArray());
        member.close();
    }

    MemberUnderTest leader() throws Exception {
        MemberUnderTest[] found = new MemberUnderTest[1];
        await("a leader", () -> {
            for (MemberUnderTest member : members) {
                if (member.isAlive() && member.leads()) {
                    found[0] = member;
                    return true;
                }
            }
            return false;
        });
        return found[0];
    }

    List<MemberUnderTest> members() {
        return List.copyOf(members);
    }

    List<MemberUnderTest> followers() throws Exception {
        MemberUnderTest leader = leader();
        return members.stream().filter(member -> member != leader).toList();
    }

    /** Waits until every member answers a linearizable read. */
    void awaitAll() throws Exception {
        for (MemberUnderTest member : members) {
            await(member.name() + " to serve", () -> member.status().filter(status -> status.getLeader() != 0).isPresent());
            member.connection().await(RangeCommand.RANGE, READ);
        }
    }

    /** As above, for new members: polls as often as a measurement of milliseconds needs. */
    void awaitFirstAnswers() throws Exception {
        for (MemberUnderTest member : members) {
            awaitFirstAnswer(member);
        }
    }

    /** Waits until a member that was just started answers a linearizable read. */
    void awaitFirstAnswer(MemberUnderTest member) throws Exception {
        // An open port may let its connections wait for longer than the client's limit for a handshake.
        while (!member.addresses().isOpen() || !answersStatus(member)) {
            if (!member.isAlive()) {
                throw new IllegalStateException(name() + " does not start:\n" + member.log());
            }
            TimeUnit.MILLISECONDS.sleep(2);
        }
        member.connection().await(RangeCommand.RANGE, READ);
    }

    private static boolean answersStatus(MemberUnderTest member) throws InterruptedException {
        member.connection().reconnect();
        return member.status().isPresent();
    }

    void await(String what, Condition condition) throws Exception {
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        while (!condition.holds()) {
            for (MemberUnderTest member : members) {
                if (!member.isAlive() && System.nanoTime() - until > 0) {
                    throw new IllegalStateException(name() + ": " + member.name() + " does not run; see " + member.logFile());
                }
            }
            if (System.nanoTime() - until > 0) {
                throw new IllegalStateException(name() + ": waited " + PATIENCE_SECONDS + " s for " + what + "; logs are in " + folder);
            }
            TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
        }
    }

    @Override
    public void close() throws IOException {
        members.forEach(MemberUnderTest::close);
        FileTree.remove(folder);
    }

    /** A server to measure: its name in tables, and a command that accepts etcd's flags. */
    record NamedCommand(String name, List<String> command) {

        /** The same server, on these cores alone. */
        NamedCommand on(String cores) {
            return new NamedCommand(name, Stream.concat(Stream.of("taskset", "-c", cores), command.stream()).toList());
        }

        /** @param text {@code NAME=COMMAND}; the command may have arguments, with spaces between them */
        static NamedCommand parse(String text) {
            int equals = text.indexOf('=');
            if (equals <= 0) {
                throw new IllegalArgumentException("--server " + text + " is not NAME=COMMAND");
            }
            return new NamedCommand(text.substring(0, equals), List.of(text.substring(equals + 1).strip().split("\\s+")));
        }
    }
}
