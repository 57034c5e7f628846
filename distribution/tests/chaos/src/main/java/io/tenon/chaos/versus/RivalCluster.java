package io.tenon.chaos.versus;

import com.google.protobuf.MessageLite;
import io.grpc.ChannelCredentials;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.tenon.chaos.machine.ResourceLimits;
import io.tenon.chaos.machine.SyncDelay;
import io.tenon.chaos.member.EtcdMethod;
import io.tenon.chaos.member.MemberClient;
import io.tenon.chaos.member.MemberProcess;
import io.tenon.chaos.member.ProcessCluster;
import io.tenon.chaos.member.SharedLogin;
import io.tenon.harness.EtcdVersion;
import io.tenon.harness.ServerKind;
import io.tenon.servers.FileTree;
import io.tenon.servers.FreePorts;
import io.tenon.servers.LocalAuthority;
import io.tenon.servers.ServerAddresses;
import io.tenon.wire.etcdserverpb.AuthEnableRequest;
import io.tenon.wire.etcdserverpb.AuthEnableResponse;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleRequest;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

/** Three members of one kind with their default flags, TLS for clients, and authentication. One thread at a time changes it. */
final class RivalCluster implements AutoCloseable {
    static final String QUIET_USER = "root";
    static final String HEAVY_USER = "heavy";
    static final String PASSWORD = "password";
    static final long SETUP_TIMEOUT_MILLIS = 60_000;
    private static final int SIZE = 3;
    private static final long MAX_ETCD_BYTES = 1L << 30;

    private final ServerKind kind;
    private final Site site;
    private final ProcessCluster cluster;
    private final List<Machine> machines = new ArrayList<>();

    /**
     * @param memoryMebibytes the limit of each member of Tenon
     * @param hasLimits       false if this machine cannot limit memory and processor time
     */
    record Site(Path authority, LocalAuthority.Issued server, int memoryMebibytes, boolean hasLimits) {

        /** The heap that Tenon takes under this limit by default. */
        int heapMebibytes() {
            return Math.min(memoryMebibytes / 2, Math.max(256, memoryMebibytes / 4));
        }
    }

    /** A member, the means to impair it, and a connection of the heavy user. The member's own connection is the quiet user's. */
    record Machine(MemberProcess member, SyncDelay disk, Optional<ResourceLimits> limits, MemberClient heavy, URI metrics) {
    }

    RivalCluster(ServerKind kind, Site site, Path folder) {
        this.kind = kind;
        this.site = site;
        cluster = new ProcessCluster(folder, List.of());
    }

    String name() {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    Site site() {
        return site;
    }

    boolean isStarted() {
        return !machines.isEmpty();
    }

    void start() throws IOException {
        ChannelCredentials tls = TlsChannelCredentials.newBuilder().trustManager(site.authority.toFile()).build();
        for (int number = 1; number <= SIZE; number++) {
            SyncDelay disk = new SyncDelay();
            // A reference that the kernel has killed would excuse any harm.
            int memoryMebibytes = kind == ServerKind.TENON ? site.memoryMebibytes : Integer.MAX_VALUE;
            Optional<ResourceLimits> limits = site.hasLimits ? Optional.of(ResourceLimits.create(name() + number, memoryMebibytes)) : Optional.empty();
            URI metrics = URI.create("http://127.0.0.1:" + FreePorts.next());
            MemberProcess member = cluster.place(kind, (_, addresses) -> new MemberProcess.Setup(command(addresses, limits, metrics),
                    Map.of("TENON_HEAP", site.heapMebibytes() + "m"), addresses.peerUrl(),
                    MemberClient.secured(addresses.endpoint(), tls, new SharedLogin(QUIET_USER, PASSWORD))));
            machines.add(new Machine(member, disk, limits, MemberClient.secured(member.endpoint(), tls, new SharedLogin(HEAVY_USER, PASSWORD)),
                    metrics.resolve("/metrics")));
        }
        String initial = cluster.members().stream().map(member -> member.name() + "=" + member.peerUrl()).collect(Collectors.joining(","));
        machines.forEach(machine -> machine.disk.start(() -> machine.member.launch(List.of("--initial-cluster=" + initial))));
        cluster.awaitServing();
        if (machines.stream().anyMatch(machine -> machine.disk.syncs() == 0)) {
            throw new IllegalStateException("the syncs of " + name() + " do not pass the filter that delays them");
        }
        enableAuthentication(machines.getFirst().member.client());
    }

    private List<String> command(ServerAddresses addresses, Optional<ResourceLimits> limits, URI metrics) {
        List<String> command = new ArrayList<>(limits.map(ResourceLimits::prefix).orElse(List.of()));
        command.addAll(List.of(kind.requireProgram().toString(), "--cert-file=" + site.server.certificate(), "--key-file=" + site.server.key()));
        command.add("--listen-metrics-urls=" + metrics);
        addresses.flags().forEach(word -> command.add(word.replace(addresses.clientUrl(), "https://" + addresses.endpoint())));
        command.addAll(kind == ServerKind.TENON ? EtcdVersion.tested().tenonFlags() : List.of());
        return command;
    }

    private static void enableAuthentication(MemberClient client) {
        for (String user : List.of(QUIET_USER, HEAVY_USER)) {
            administer(client, "UserAdd", AuthUserAddRequest.newBuilder().setName(user).setPassword(PASSWORD).build());
            administer(client, "UserGrantRole", AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole("root").build());
        }
        administer(client, "AuthEnable", AuthEnableRequest.getDefaultInstance());
    }

    /** The responses of these methods all have only a header. */
    private static void administer(MemberClient client, String method, MessageLite request) {
        ProcessCluster.await(method, () -> {
            try {
                client.call(EtcdMethod.of("Auth/" + method, request, AuthEnableResponse.getDefaultInstance()), request, SETUP_TIMEOUT_MILLIS);
            } catch (StatusRuntimeException failure) {
                // An attempt that an election has interrupted may have had its effect.
                if (!failure.getMessage().contains("already exists")) {
                    throw failure;
                }
            }
            return true;
        });
    }

    /** The leader is the first. */
    List<Machine> byRole() {
        AtomicReference<MemberProcess> leader = new AtomicReference<>();
        ProcessCluster.await("a leader of " + name(), () -> {
            cluster.leader().ifPresent(leader::set);
            return leader.get() != null;
        });
        return machines.stream().sorted(Comparator.comparing(machine -> machine.member != leader.get())).toList();
    }

    long term() {
        AtomicLong term = new AtomicLong();
        ProcessCluster.await("the term of " + name(), () -> {
            cluster.leader().flatMap(cluster::status).ifPresent(status -> term.set(status.getRaftTerm()));
            return term.get() > 0;
        });
        return term.get();
    }

    void impair(Machine machine, TroubleSchedule.Fault fault, SplittableRandom random) {
        int amount = fault.amount();
        switch (fault.kind()) {
            case SLOW_SYNCS -> machine.disk.delayBy(() -> random.nextInt(amount * 6 / 10, amount + 1));
            case UNEVEN_SYNCS -> machine.disk.delayBy(() -> random.nextInt(3) == 0 ? amount : amount / 10);
            case PROCESSOR_LIMIT -> machine.limits.ifPresent(limits -> limits.limitProcessor(amount));
            case SLOW_LINKS -> cluster.members().forEach(other -> {
                cluster.network().slow(machine.member.name(), other.name(), amount);
                cluster.network().slow(other.name(), machine.member.name(), amount);
            });
        }
    }

    void endFaults() {
        cluster.network().heal();
        for (Machine machine : machines) {
            machine.disk.delayBy(() -> 0);
            machine.limits.ifPresent(ResourceLimits::freeProcessor);
        }
    }

    /** Does not wait until the member serves again. */
    void restart(Machine machine, TroubleSchedule.Signal signal) {
        if (machine.member.hasCrashed()) {
            return;
        }
        if (signal == TroubleSchedule.Signal.SIGTERM) {
            machine.member.terminate();
        }
        machine.member.kill();
        machine.disk.start(machine.member::launch);
    }

    /** Starts the members that have ended, waits until all serve, and returns the names of those members. */
    Set<String> recover() {
        List<Machine> ended = machines.stream().filter(machine -> !machine.member.isAlive()).toList();
        ended.forEach(machine -> machine.disk.start(machine.member::launch));
        cluster.awaitServing();
        return ended.stream().map(machine -> machine.member.name()).collect(Collectors.toCollection(TreeSet::new));
    }

    /** The most frequent warnings of each member since its last start. */
    List<String> warnings() {
        return machines.stream().map(Machine::member)
                .flatMap(member -> MemberActivity.warnings(member.log()).stream().map(line -> member.name() + line)).toList();
    }

    /** etcd keeps up to 100,000 entries in memory, whatever their size, so it cannot stay for a long run. */
    boolean hasGrownTooLarge() {
        return kind == ServerKind.ETCD
                && machines.stream().anyMatch(machine -> machine.member.isAlive() && machine.member.usage().residentBytes() > MAX_ETCD_BYTES);
    }

    /** Called after the cluster is closed. The logs stay. */
    void removeData() throws IOException {
        for (Machine machine : machines) {
            FileTree.remove(machine.member.data());
        }
    }

    @Override
    public void close() throws IOException {
        endFaults();
        cluster.members().forEach(MemberProcess::kill);
        cluster.close();
        for (Machine machine : machines) {
            machine.heavy.close();
            machine.disk.close();
            if (machine.limits.isPresent()) {
                machine.limits.get().close();
            }
        }
    }
}
