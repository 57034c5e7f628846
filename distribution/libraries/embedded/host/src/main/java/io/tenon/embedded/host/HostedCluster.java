package io.tenon.embedded.host;

import io.tenon.api.ReplyFuture;
import io.tenon.api.auth.NodeOwner;
import io.tenon.api.cluster.Cluster;
import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.deploy.DeployedFile;
import io.tenon.api.deploy.Deployments;
import io.tenon.api.disk.DurableFiles;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.proposal.Proposals;
import io.tenon.api.watch.WatcherList;
import io.tenon.api.watch.WatchersNow;
import io.tenon.launcher.framework.NodeFramework;
import io.tenon.spi.state.Expiring;
import io.tenon.spi.state.StateMachine;
import io.tenon.wire.etcdserverpb.Member;
import io.tenon.wire.etcdserverpb.MemberListRequest;
import io.tenon.wire.etcdserverpb.MemberListResponse;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.osgi.framework.BundleException;

/** An embedded cluster: its members, its two clocks, and the waits that make each command return a settled cluster. Callers hold its monitor. */
final class HostedCluster implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration POLL = Duration.ofNanos(200_000);
    /** While a command waits for an election, it skips a heartbeat this often; after a while it does not, in case the machine cannot keep up. */
    private static final Duration HURRIED_POLL = Duration.ofMillis(10);
    /** For waits that the time of elections does not limit. */
    private static final Duration UNLIMITED = Duration.ofNanos(Long.MAX_VALUE);
    private static final Duration LONGEST_HURRY = Duration.ofSeconds(1);
    private static final Duration SLOWEST_AWAITED_DISK = Duration.ofMillis(500);
    /** Clients of a killed member resume their watches within this time, and could not after a compaction. */
    private static final Duration RESUME_TIME = Duration.ofSeconds(10);
    private static final long ANSWER_MILLIS = 2_000;

    private final ClusterSettings settings;
    private final List<Path> addedJars;
    private final ScratchFolder scratch;
    private final List<ClientPort> ports = new ArrayList<>();
    private final List<HostedMember> members = new CopyOnWriteArrayList<>();
    private final HostedMember.Surroundings around;
    private ClusterContent content;
    private Optional<DirectoryLock> directoryLock = Optional.empty();
    private Optional<ClientAuthority> authority = Optional.empty();
    private volatile boolean closing;

    HostedCluster(Path home, BundleDeclarations declarations, ClusterSettings settings, List<Path> addedJars) throws IOException {
        this.settings = settings;
        this.addedJars = addedJars;
        scratch = new ScratchFolder(settings.temporaryRoot());
        int topLevel = settings.directory().isPresent() ? NodeFramework.TOOLS_LEVEL : NodeFramework.NODE_LEVEL;
        around = new HostedMember.Surroundings(home, declarations, scratch.path(), topLevel, new ControlledClock(), new ElectionClock(),
                new MemberNetwork(members, scratch.path()));
        content = new ClusterContent(settings.users());
    }

    /** @return the temporary folder, the file of trusted certificates, and the name, data directory, client URL and peer URL of each member */
    List<String> start() throws IOException, BundleException, InterruptedException {
        restoreClock();
        if (settings.directory().isPresent()) {
            directoryLock = Optional.of(new DirectoryLock(settings.directory().get()));
        }
        if (settings.issuesClientCertificates()) {
            authority = Optional.of(new ClientAuthority(scratch.path()));
        }
        for (int number = 1; number <= settings.memberCount(); number++) {
            ports.add(new ClientPort(settings.firstPort() == 0 ? 0 : settings.firstPort() + number - 1));
            members.add(new HostedMember(number, config(number), ports.getLast()));
        }
        requireSameMembers();
        copyAddedJars();
        for (HostedMember member : members) {
            member.launch(around);
        }
        scratch.removeAbandoned();
        content.addUsers(settle().orElseThrow(() -> new IllegalStateException("the members have stopped")));
        requireAddedJars();
        List<String> answer = new ArrayList<>(List.of(scratch.path().toString(), settings.hasTls() ? writeCertificates().toString() : ""));
        members.forEach(member -> answer.addAll(List.of(member.config().name(), member.config().dataDirectory().toString(),
                member.config().text("advertise-client-urls"), member.peerUrl().toString())));
        return answer;
    }

    private NodeConfig config(int number) {
        // Nothing listens at the URLs of peers. They and the token decide the ids of members and cluster, which are the same in each run.
        String cluster = IntStream.rangeClosed(1, settings.memberCount()).mapToObj(each -> settings.nameOf(each) + "=" + peerUrl(each))
                .collect(Collectors.joining(","));
        String scheme = settings.hasTls() ? "https" : "http";
        Map<String, String> flags = new HashMap<>(Map.of("bcrypt-cost", "4", "snapshot-count", "10000", "auto-tls", Boolean.toString(settings.hasTls())));
        if (settings.directory().isEmpty()) {
            flags.putAll(Map.of("tenon-storage-engine", "memory", "unsafe-no-fsync", "true"));
        }
        authority.ifPresent(own -> flags.putAll(Map.of("client-cert-auth", "true", "trusted-ca-file", own.certificateFile().toString())));
        flags.putAll(settings.flagsOf(number));
        flags.putAll(Map.of("name", settings.nameOf(number),
                "data-dir", settings.directory().orElse(scratch.path()).resolve("m" + number + ".etcd").toString(),
                "initial-cluster", cluster, "initial-advertise-peer-urls", peerUrl(number), "listen-client-urls", scheme + "://127.0.0.1:0",
                "advertise-client-urls", scheme + "://127.0.0.1:" + ports.getLast().number()));
        NodeConfig config = Flags.parse(flags);
        around.declarations().check(config);
        if (addedJars.isEmpty() && !List.of("memory", "mvstore").contains(config.storage().engine())) {
            throw new IllegalArgumentException("an embedded server has the storage engines memory and mvstore, not " + config.storage().engine());
        }
        return config;
    }

    /** Members trust only a folder and files that no other user can write. Copies also keep a new build of a jar from updating a running cluster. */
    private void copyAddedJars() throws IOException {
        for (Path jar : addedJars) {
            Files.createDirectories(around.deployFolder(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            Path copy = around.deployFolder().resolve(jar.getFileName().toString().replaceFirst("(\\.jar)?$", ".jar"));
            if (Files.exists(copy)) {
                throw new IllegalArgumentException("two bundles have the file name " + copy.getFileName());
            }
            Files.setPosixFilePermissions(Files.copy(jar, copy), PosixFilePermissions.fromString("rw-------"));
        }
    }

    /** A member would serve without a jar that has failed, and a test could then pass without its bundle. */
    private void requireAddedJars() {
        for (HostedMember member : addedJars.isEmpty() ? List.<HostedMember>of() : members) {
            for (DeployedFile file : member.find(Deployments.class).map(Deployments::files).orElse(List.of())) {
                if (file.state() == DeployedFile.State.REFUSED || file.state() == DeployedFile.State.FAILED) {
                    throw new IllegalStateException("member " + member.number() + " does not run " + file.name() + ": " + file.text());
                }
            }
        }
    }

    private static String peerUrl(int number) {
        return "http://m" + number + ".invalid:2380";
    }

    /** Members that are missing would never form a majority, and additional ones another cluster. */
    private void requireSameMembers() {
        settings.directory().ifPresent(directory -> {
            long count = IntStream.iterate(1, number -> Files.isDirectory(directory.resolve("m" + number + ".etcd/member/wal")), number -> number + 1).count();
            if (count > 0 && count != members.size()) {
                throw new IllegalArgumentException(directory + " has the data of " + count + " members, not of " + members.size());
            }
        });
    }

    /** Each member has signed its own, or was given one, whose file may lack the last line break. */
    private Path writeCertificates() throws IOException {
        var all = new StringBuilder();
        for (HostedMember member : members) {
            String given = member.config().text("cert-file");
            all.append(Files.readString(given.isEmpty() ? member.config().dataDirectory().resolve("fixtures/client/cert.pem") : Path.of(given)));
            all.append('\n');
        }
        return Files.writeString(scratch.path().resolve("trusted.pem"), all);
    }

    /** @return the files of the certificate and of its key */
    List<String> clientCertificate(String commonName) throws IOException {
        return authority.orElseThrow(() -> new IllegalStateException("this cluster was started without clientCertificates()")).issue(commonName).stream()
                .map(Path::toString).toList();
    }

    ControlledClock clock() {
        return around.clock();
    }

    MemberNetwork network() {
        return around.network();
    }

    HostedMember member(long number) {
        return members.get((int) number - 1);
    }

    void restart(HostedMember member) throws IOException, BundleException, InterruptedException {
        member.kill();
        member.launch(around);
        settle();
    }

    void stop(HostedMember member) throws BundleException, InterruptedException {
        if (!member.isRunning()) {
            member.kill();
            return;
        }
        // A handover may need heartbeats, and Raft gives up a failed one after an election timeout.
        around.elections().run(Duration.ZERO);
        try {
            member.stop();
            settle();
        } finally {
            pauseControlledElections();
        }
    }

    void reconnect() throws InterruptedException {
        network().reconnect();
        settle();
    }

    /** Ends all faults. */
    void repair() throws IOException, BundleException, InterruptedException {
        for (HostedMember member : members) {
            member.delayDisk(Duration.ZERO);
            if (!member.isRunning()) {
                member.kill();
                member.launch(around);
            }
        }
        reconnect();
    }

    void reset() throws IOException, BundleException, InterruptedException {
        if (!hasOwnMembers()) {
            beginAnew();
        }
        repair();
        restoreClock();
        HostedMember leader = leader();
        content.clear(leader);
        if (members.stream().noneMatch(member -> member.wasRestartedWithin(RESUME_TIME))) {
            content.compact(leader);
        }
        settle();
        for (HostedMember member : members) {
            onApplyLoop(member, (machine, nowNanos) -> {
                machine.restartSchedule(nowNanos);
                return true;
            });
        }
        clock().reset();
    }

    /** False if a client has added, removed or moved a member. */
    private boolean hasOwnMembers() throws InterruptedException {
        Map<Long, List<String>> own = new HashMap<>();
        members.forEach(member -> own.put(member.id(), List.of(member.peerUrl().toString())));
        for (HostedMember member : members) {
            if (member.isRunning() && member.address().isPresent()) {
                MemberListResponse list = ReplyFuture.of(reply -> member.require(Cluster.class).memberList(MemberListRequest.getDefaultInstance(),
                        NodeOwner.READER, reply));
                if (!own.equals(list.getMembersList().stream().collect(Collectors.toMap(Member::getID, Member::getPeerURLsList)))) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Members start without data, with the ports and certificates that clients know. */
    private void beginAnew() throws IOException, BundleException, InterruptedException {
        if (settings.directory().isPresent()) {
            throw new IllegalStateException("a client has changed the members, which cannot be undone in a kept directory");
        }
        members.forEach(HostedMember::cutOff);
        for (HostedMember member : members) {
            member.kill();
            DurableFiles.deleteTree(member.config().dataDirectory().resolve("member"));
        }
        repair();
        content = new ClusterContent(settings.users());
        content.addUsers(leader());
    }

    private void restoreClock() {
        if (settings.startsPaused()) {
            clock().pause();
        } else {
            clock().resume();
        }
    }

    HostedMember leader() throws InterruptedException {
        return settle().orElseThrow(() -> new IllegalStateException("there is no leader, since no member reaches a majority"));
    }

    /** The election comes before the jump: a new leader gives each lease its whole TTL, which would otherwise begin after the time that has passed. */
    void advance(Duration time) throws InterruptedException {
        Optional<HostedMember> leader = settle(settings.controlsElections() ? time : UNLIMITED, this::hasExpiredAll);
        clock().advance(time);
        if (leader.isPresent()) {
            settle(UNLIMITED, now -> hasExpiredAll(now)
                    && awaited(now).stream().allMatch(HostedCluster::isCurrent) && awaited(now).stream().allMatch(HostedCluster::hasNotifiedWatchers));
        }
    }

    /** Also true if that would wait for a very slow disk. */
    private boolean hasExpiredAll(HostedMember leader) {
        List<HostedMember> quick = awaited(leader);
        return onApplyLoop(leader, Expiring::expireDue) || !quick.contains(leader) || quick.size() <= members.size() / 2;
    }

    private Optional<HostedMember> settle() throws InterruptedException {
        return settle(UNLIMITED, _ -> true);
    }

    /**
     * Waits until there is a leader, all members that reach it serve its state, and a condition holds for it.
     *
     * @param electionTime how much time may pass on the election clock without a leader
     * @return empty if no member reaches a majority, or that time has passed
     */
    private Optional<HostedMember> settle(Duration electionTime, Predicate<HostedMember> condition) throws InterruptedException {
        long startNanos = System.nanoTime();
        long electionStartNanos = around.elections().nanos();
        try {
            while (true) {
                requireProgress(startNanos);
                Optional<HostedMember> leader = members.stream().filter(member -> reachesMajority(member) && leads(member)).findFirst();
                if (leader.isPresent() && awaited(leader.get()).stream().allMatch(member -> follows(member, leader.get()))
                        && awaited(leader.get()).stream().allMatch(HostedCluster::isCurrent) && condition.test(leader.get())) {
                    return leader;
                }
                if (leader.isEmpty() && (members.stream().noneMatch(this::reachesMajority)
                        || around.elections().nanos() - electionStartNanos >= electionTime.toNanos())) {
                    return Optional.empty();
                }
                boolean hurries = leader.isEmpty() && mayHurry(startNanos);
                around.elections().run(hurries ? member(1).config().timing().heartbeat() : Duration.ZERO);
                Thread.sleep(hurries ? HURRIED_POLL : leader.isEmpty() ? POLL.multipliedBy(10) : POLL);
            }
        } finally {
            pauseControlledElections();
        }
    }

    private void pauseControlledElections() {
        if (settings.controlsElections()) {
            around.elections().pause();
        }
    }

    private boolean mayHurry(long startNanos) {
        return System.nanoTime() - startNanos < LONGEST_HURRY.toNanos()
                && members.stream().filter(HostedMember::isRunning).allMatch(member -> member.diskDelay().isZero() && member.consensus().isPresent());
    }

    private void requireProgress(long startNanos) {
        if (closing) {
            throw new IllegalStateException("the cluster is closed");
        }
        requireAddedJars();
        for (HostedMember member : members) {
            if (member.hasEndedByItself()) {
                member.cutOff();
                throw new IllegalStateException("member " + member.number() + " has stopped by itself");
            }
        }
        if (System.nanoTime() - startNanos > PATIENCE.toNanos() && !isDebugged()) {
            throw new IllegalStateException("the members did not agree within " + PATIENCE.toSeconds() + " s: "
                    + members.stream().map(member -> member.consensus().map(ConsensusStatus::toString).orElse("not running")).toList());
        }
    }

    /** A member may wait at a breakpoint for any time. */
    private static boolean isDebugged() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream().anyMatch(argument -> argument.contains("jdwp"));
    }

    private boolean reachesMajority(HostedMember member) {
        return followers(member).size() > members.size() / 2;
    }

    /** With the member itself. */
    private List<HostedMember> followers(HostedMember member) {
        return members.stream().filter(other -> network().connects(member, other)).toList();
    }

    /** A member applies only what its own disk has, so one with a very slow disk stays behind. */
    private List<HostedMember> awaited(HostedMember leader) {
        return followers(leader).stream().filter(member -> member.diskDelay().compareTo(SLOWEST_AWAITED_DISK) <= 0).toList();
    }

    /** A leader that was cut off may not know yet that another one has a later term. */
    private boolean leads(HostedMember member) {
        Optional<ConsensusStatus> own = member.consensus().filter(ConsensusStatus::isLeader);
        return own.isPresent() && members.stream().flatMap(other -> other.consensus().stream())
                .noneMatch(other -> other.isLeader() && other.term() > own.get().term());
    }

    private static boolean follows(HostedMember member, HostedMember leader) {
        return member.address().isPresent() && member.consensus().filter(status -> status.leader() == leader.id()).isPresent();
    }

    /** True if the member's readers see all that was committed before this call. */
    private static boolean isCurrent(HostedMember member) {
        return answer(ReplyFuture.begin(member.require(Proposals.class)::awaitLinearizable).answer()).isPresent();
    }

    /** Asks all machines in one task, so that each sees the state before the entries of the others; true if all of them say so. */
    private static boolean onApplyLoop(HostedMember member, BiPredicate<Expiring, Long> question) {
        List<Expiring> machines = member.all(StateMachine.class).stream().filter(Expiring.class::isInstance).map(Expiring.class::cast).toList();
        LoopHost loops = member.require(LoopHost.class);
        var done = new CompletableFuture<Boolean>();
        return member.require(Proposals.class).onApplyLoop(() -> done.complete(machines.stream().map(machine -> question.test(machine, loops.nowNanos()))
                .reduce(true, Boolean::logicalAnd))) && answer(done).orElse(false);
    }

    /** A watcher whose client does not read is not waited for. */
    private static boolean hasNotifiedWatchers(HostedMember member) {
        long revision = member.status().orElseThrow().revision();
        return answer(ReplyFuture.<WatchersNow>begin(reply -> member.require(WatcherList.class).watchers(Integer.MAX_VALUE, reply)).answer())
                .filter(all -> all.first().stream().allMatch(one -> one.nextRevision() > revision || one.state() == WatchersNow.State.CLIENT_SLOW)).isPresent();
    }

    /** Empty if the question was refused, or takes long: the caller looks at the cluster and asks again. */
    private static <T> Optional<T> answer(CompletableFuture<T> question) {
        try {
            return Optional.of(question.get(ANSWER_MILLIS, TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException notNow) {
            return Optional.empty();
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    /** Thread-safe: a command that waits gives up. */
    @Override
    public void close() throws IOException {
        closing = true;
        synchronized (this) {
            // An interrupted test has to leave nothing behind, too.
            boolean interrupted = Thread.interrupted();
            try (scratch) {
                members.forEach(HostedMember::cutOff);
                stopAll();
            } finally {
                if (interrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }
    }

    private void stopAll() throws IOException {
        List<Exception> failures = new ArrayList<>();
        for (HostedMember member : members) {
            try {
                member.kill();
            } catch (BundleException | InterruptedException | IllegalStateException failure) {
                failures.add(failure);
            }
        }
        for (ClientPort port : ports) {
            port.close();
        }
        if (directoryLock.isPresent()) {
            directoryLock.get().close();
            directoryLock = Optional.empty();
        }
        if (!failures.isEmpty()) {
            throw new IOException("cannot stop the members: " + failures, failures.getFirst());
        }
    }
}
