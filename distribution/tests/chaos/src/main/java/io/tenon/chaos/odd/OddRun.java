package io.tenon.chaos.odd;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.StatusRuntimeException;
import io.tenon.chaos.member.EtcdFix;
import io.tenon.chaos.member.ProcessCluster;
import io.tenon.chaos.odd.MemberEdges.Answer;
import io.tenon.chaos.odd.RequestGenerator.Authentication;
import io.tenon.harness.EtcdVersion;
import io.tenon.harness.ServerKind;
import io.tenon.servers.FreePorts;
import io.tenon.wire.authpb.Role;
import io.tenon.wire.etcdserverpb.AuthDisableRequest;
import io.tenon.wire.etcdserverpb.AuthEnableRequest;
import io.tenon.wire.etcdserverpb.AuthRoleDeleteRequest;
import io.tenon.wire.etcdserverpb.AuthStatusRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleRequest;
import io.tenon.wire.etcdserverpb.DowngradeRequest;
import io.tenon.wire.etcdserverpb.Member;
import io.tenon.wire.etcdserverpb.MemberListRequest;
import io.tenon.wire.etcdserverpb.MemberListResponse;
import io.tenon.wire.etcdserverpb.MemberRemoveRequest;
import io.tenon.wire.etcdserverpb.StatusRequest;
import io.tenon.wire.etcdserverpb.StatusResponse;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * Sends generated requests to a cluster in rounds, and checks the cluster after each round. Authentication is on in every second round. The members have to
 * be voters that accept the tokens of {@link io.tenon.harness.TokenSigner}.
 */
public final class OddRun implements AutoCloseable {
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(10);
    private static final int ROUNDS_PER_EMPTY_KEYSPACE = 3;
    /** Even, because moving the leader needs a round without authentication. */
    private static final int ROUNDS_PER_LEADER = 10;
    private static final long NO_MEMBER = 7;

    private final ProcessCluster cluster;
    private final Plan plan;
    private final PrintStream out;
    private final List<MemberEdges> members;
    private final ClusterCheck check;
    private final AtomicLong revision = new AtomicLong();
    /** Raft drops a change of the members while another one is pending, and its client would wait for a timeout. */
    private final Object memberChange = new Object();
    /** The requests since the last good check, in the order of their answers. Guarded by this, as is the next field. */
    private final List<Exchange> exchanges = new ArrayList<>();
    /** Requests and accepted requests, by program and form. */
    private final Map<String, long[]> counts = new TreeMap<>();

    /**
     * The plan of a run.
     *
     * @param roundSize    the number of requests between two checks
     * @param clients      the number of requests that are under way at once
     * @param oddReceivers the programs that get odd requests; all members get ordinary ones
     */
    public record Plan(long seed, int requests, int roundSize, int clients, Set<ServerKind> oddReceivers) {
    }

    private record Exchange(MemberEdges member, GeneratedRequest request, Answer answer) {
        @Override
        public String toString() {
            return member + " " + request + " -> " + answer.code() + " " + answer.description();
        }
    }

    /** @param cluster stays the caller's */
    public OddRun(ProcessCluster cluster, Plan plan, PrintStream out) {
        this.cluster = cluster;
        this.plan = plan;
        this.out = out;
        members = cluster.members().stream().map(MemberEdges::new).toList();
        check = new ClusterCheck(members);
    }

    /** Returns the first failure. In that case it prints the seed and the requests since the last good check. */
    public Optional<String> run() throws InterruptedException {
        Optional<String> failure = reported(this::rounds);
        printCounts();
        return failure;
    }

    /**
     * Begins a downgrade, after which the cluster is of no further use. From 3.6 on, each member of etcd then reads its log since its last snapshot, and
     * ends at some values that it has applied without harm. Returns the failure as {@link #run} does.
     */
    Optional<String> downgrade() throws InterruptedException {
        return reported(() -> {
            String target = EtcdVersion.tested().previous();
            first().tell("Auth/AuthDisable", AuthDisableRequest.getDefaultInstance());
            addedMembers().forEach(this::remove);
            first().tell("Maintenance/Downgrade", DowngradeRequest.newBuilder().setAction(DowngradeRequest.DowngradeAction.ENABLE).setVersion(target).build());
            ProcessCluster.await("the storage version " + target, () -> check.ended().isPresent()
                    || members.stream().allMatch(member -> status(member).getStorageVersion().startsWith(target)));
            return check.failure();
        });
    }

    private interface Phase {
        Optional<String> failure() throws InterruptedException;
    }

    private Optional<String> reported(Phase phase) throws InterruptedException {
        Optional<String> failure;
        try {
            failure = phase.failure();
        } catch (StatusRuntimeException | ProcessCluster.StuckException stuck) {
            failure = check.ended().or(() -> Optional.of(stuck.getMessage()));
        }
        failure.ifPresent(this::printFailure);
        return failure;
    }

    private synchronized void printFailure(String failure) {
        out.println("requests since the last good check:");
        exchanges.forEach(out::println);
        out.printf("seed %d, version %s: %s%n", plan.seed(), EtcdVersion.tested(), failure);
    }

    private synchronized void printCounts() {
        counts.forEach((kind, numbers) -> out.printf(Locale.ROOT, "%-16s %,9d requests, %,9d accepted%n", kind, numbers[0], numbers[1]));
    }

    private Optional<String> rounds() throws InterruptedException {
        Set<EtcdFix> missingFixes = members.stream().filter(member -> member.process().kind() == ServerKind.ETCD)
                .flatMap(member -> EtcdFix.missingIn(status(member).getVersion()).stream()).collect(Collectors.toSet());
        RequestGenerator.Setting setting = new RequestGenerator.Setting(members.stream().map(member -> member.process().kind()).toList(), plan.oddReceivers(),
                EtcdVersion.tested(), missingFixes, "http://127.0.0.1:" + FreePorts.refusing());
        SplittableRandom seeds = new SplittableRandom(plan.seed());
        long printedNanos = System.nanoTime();
        for (int round = 0, sent = 0; sent < plan.requests(); round++, sent += plan.roundSize()) {
            Authentication authentication = round % 2 == 0 ? Authentication.OFF : Authentication.ON;
            long addedMember = prepare(round, authentication);
            RequestGenerator generator = new RequestGenerator(setting, new RequestGenerator.Round(seeds.nextLong(), authentication, addedMember));
            send(generator, Math.min(plan.roundSize(), plan.requests() - sent));
            Optional<String> failure = check.failure();
            if (failure.isEmpty() && round % ROUNDS_PER_EMPTY_KEYSPACE == 0) {
                check.compactToEmptyKeyspace();
                failure = check.failure().map(found -> "after a compaction that left no key, " + found);
            }
            failure = failure.or(this::unanswered);
            if (failure.isPresent()) {
                return failure;
            }
            forgetExchanges();
            if (System.nanoTime() - printedNanos > PROGRESS_INTERVAL.toNanos()) {
                printedNanos = System.nanoTime();
                out.printf(Locale.ROOT, "%,d requests, revision %,d: no failure%n", Math.min(plan.requests(), sent + plan.roundSize()), revision.get());
            }
        }
        return Optional.empty();
    }

    private synchronized void forgetExchanges() {
        exchanges.clear();
    }

    private synchronized Optional<String> unanswered() {
        return exchanges.stream().filter(exchange -> exchange.answer().timedOut() && !exchange.request().method().mayWait()).findFirst()
                .map(exchange -> "a request was not answered: " + exchange);
    }

    /** Establishes the conditions of a round, and returns the id of a member that requests may change. */
    private long prepare(int round, Authentication authentication) {
        first().tell("Auth/AuthDisable", AuthDisableRequest.getDefaultInstance());
        if (round > 0 && round % ROUNDS_PER_LEADER == 0) {
            cluster.lead(members.get(round / ROUNDS_PER_LEADER % members.size()).process());
        }
        for (String row : first().rows(Set.of("authRoles"))) {
            Role role = role(row);
            if (role.getKeyPermissionCount() > RequestGenerator.MAX_GRANTS) {
                first().tell("Auth/RoleDelete", AuthRoleDeleteRequest.newBuilder().setRoleBytes(role.getName()).build());
            }
        }
        // The gateway may read an odd request for a learner as one for a voter.
        addedMembers().stream().filter(added -> !added.getIsLearner()).forEach(this::remove);
        long addedMember = addedMembers().stream().map(Member::getID).findFirst().orElse(NO_MEMBER);
        if (authentication == Authentication.ON) {
            // It is refused if root exists.
            first().attempt("Auth/UserAdd", AuthUserAddRequest.newBuilder().setName("root").setPassword("p").build());
            first().tell("Auth/UserGrantRole", AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
            first().tell("Auth/AuthEnable", AuthEnableRequest.getDefaultInstance());
        }
        // Each member has to apply these changes before it takes the user of a request from its token. Until then it logs none, which is refused.
        members.forEach(member -> member.attempt("Auth/AuthStatus", AuthStatusRequest.getDefaultInstance()));
        members.forEach(member -> revision.set(member.tell("Auth/AuthStatus", AuthStatusRequest.getDefaultInstance())));
        return addedMember;
    }

    private static Role role(String row) {
        try {
            return Role.parseFrom(HexFormat.of().parseHex(row.substring(row.lastIndexOf(' ') + 1)));
        } catch (InvalidProtocolBufferException unreadable) {
            throw new IllegalStateException("a stored role cannot be read: " + row, unreadable);
        }
    }

    /** Members that requests have added. They never start, so they have no name. */
    private List<Member> addedMembers() {
        return first().ask("Cluster/MemberList", MemberListRequest.newBuilder().setLinearizable(true).build(), MemberListResponse.parser()).getMembersList()
                .stream().filter(member -> member.getName().isEmpty()).toList();
    }

    private void remove(Member member) {
        first().tell("Cluster/MemberRemove", MemberRemoveRequest.newBuilder().setID(member.getID()).build());
    }

    private static StatusResponse status(MemberEdges member) {
        return member.ask("Maintenance/Status", StatusRequest.getDefaultInstance(), StatusResponse.parser());
    }

    private MemberEdges first() {
        return members.getFirst();
    }

    /** Ends early when a member has ended or does not answer, because each further request would wait for its timeout. */
    private void send(RequestGenerator generator, int requests) throws InterruptedException {
        AtomicLong left = new AtomicLong(requests);
        Callable<Void> client = () -> {
            while (left.getAndDecrement() > 0) {
                GeneratedRequest request = next(generator);
                Answer answer = exchange(request);
                if (answer.timedOut() && !request.method().mayWait() || check.ended().isPresent()) {
                    left.set(0);
                }
            }
            return null;
        };
        try (ExecutorService threads = Executors.newFixedThreadPool(plan.clients())) {
            for (Future<Void> done : threads.invokeAll(Collections.nCopies(plan.clients(), client))) {
                done.get();
            }
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException("a client failed", failed);
        }
    }

    private synchronized GeneratedRequest next(RequestGenerator generator) {
        return generator.next(revision.get());
    }

    private Answer exchange(GeneratedRequest request) {
        MemberEdges member = members.get(request.member());
        Answer answer;
        if (request.method().changesMembers()) {
            synchronized (memberChange) {
                answer = member.send(request);
                // A leader that has not applied this change yet drops the next one without an answer. The status of authentication is logged.
                members.forEach(each -> each.attempt("Auth/AuthStatus", AuthStatusRequest.getDefaultInstance()));
            }
        } else {
            answer = member.send(request);
        }
        revision.accumulateAndGet(answer.revision(), Math::max);
        count(new Exchange(member, request, answer));
        return answer;
    }

    private synchronized void count(Exchange exchange) {
        exchanges.add(exchange);
        String kind = (exchange.member().process().kind() + ", " + exchange.request().form()).toLowerCase(Locale.ROOT).replace('_', ' ');
        long[] numbers = counts.computeIfAbsent(kind, _ -> new long[2]);
        numbers[0]++;
        numbers[1] += exchange.answer().code().equals(Answer.OK) ? 1 : 0;
    }

    @Override
    public void close() {
        members.forEach(MemberEdges::close);
    }
}
