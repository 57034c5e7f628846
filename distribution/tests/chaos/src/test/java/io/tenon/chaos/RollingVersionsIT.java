package io.tenon.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.tenon.chaos.member.ProcessCluster;
import io.tenon.chaos.member.StoredRows;
import io.tenon.harness.EtcdVersion;
import io.tenon.harness.ManyProcessors;
import io.tenon.harness.OperatorShell;
import io.tenon.harness.RawCalls;
import io.tenon.harness.ServerKind;
import io.tenon.servers.Await;
import io.tenon.servers.FreePorts;
import io.tenon.servers.LocalAuthority;
import io.tenon.servers.ServerProcess;
import io.tenon.wire.authpb.Permission;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmResponse;
import io.tenon.wire.etcdserverpb.AuthEnableRequest;
import io.tenon.wire.etcdserverpb.AuthRoleAddRequest;
import io.tenon.wire.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleRequest;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.CompactionResponse;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.DowngradeRequest;
import io.tenon.wire.etcdserverpb.DowngradeRequest.DowngradeAction;
import io.tenon.wire.etcdserverpb.HashKVRequest;
import io.tenon.wire.etcdserverpb.HashKVResponse;
import io.tenon.wire.etcdserverpb.MemberAddRequest;
import io.tenon.wire.etcdserverpb.MemberAddResponse;
import io.tenon.wire.etcdserverpb.MemberListRequest;
import io.tenon.wire.etcdserverpb.MemberListResponse;
import io.tenon.wire.etcdserverpb.MemberPromoteRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.StatusRequest;
import io.tenon.wire.etcdserverpb.StatusResponse;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Three members of etcd go from the oldest given version to the newest and back, one at a time, with TLS and logins by certificate. A member of Tenon
 * without {@code --tenon-compat} follows them. {@code -Dtenon.versions.seed} changes the orders of the members, and in which steps a learner is stopped.
 */
@Tag("long")
class RollingVersionsIT {
    private static final int SEED = Integer.getInteger("tenon.versions.seed", 1);
    /** etcd 3.7 does not start if its log has v2 entries of 3.5 after its last snapshot. So members take snapshots more often than versions change. */
    private static final int SNAPSHOT_COUNT = 20;
    private static final int WRITES = 10;
    private static final Set<String> BUCKETS = Set.of("key", "auth", "authUsers", "authRoles", "members");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;
    private final Random random = new Random(SEED);
    private final List<RollingMember> etcd = new ArrayList<>();
    /** Those of etcd, and the one of Tenon as the last. */
    private final List<RollingMember> members = new ArrayList<>();
    private int changes;

    @AfterEach
    void endMembers() {
        members.forEach(RollingMember::close);
    }

    /** The given versions that follow one another without a gap, up to the newest. */
    private static List<EtcdVersion> givenVersions() {
        return List.of(EtcdVersion.values()).reversed().stream().dropWhile(version -> version.find("etcd").isEmpty())
                .takeWhile(version -> version.find("etcd").isPresent()).toList().reversed();
    }

    @ParameterizedTest
    @EnumSource(ProcessCluster.Role.class)
    void tenonFollowsUpgradesAndDowngrades(ProcessCluster.Role role) throws IOException {
        List<EtcdVersion> versions = givenVersions();
        assumeTrue(versions.size() > 1, "two consecutive versions of etcd are needed: set TENON_ETCD_36_BIN and so on");
        RequiredPrograms.require(List.of(ServerKind.TENON));
        found(versions.getFirst(), role);
        List<EtcdVersion> route = Stream.concat(versions.stream(), versions.reversed().stream().skip(1)).toList();
        for (int step = 1; step < route.size(); step++) {
            EtcdVersion next = route.get(step);
            boolean stopsTenon = role == ProcessCluster.Role.LEARNER && (step + SEED) % 2 == 1;
            System.err.printf("seed %d, %s%s: from %s to %s%n", SEED, role, stopsTenon ? ", stopped" : "", route.get(step - 1), next);
            if (!next.atLeast(route.get(step - 1))) {
                enableDowngrade(next);
            }
            if (stopsTenon) {
                tenon().stop();
            }
            restartEtcd(next);
            if (stopsTenon) {
                tenon().launch(ServerKind.TENON.requireProgram());
            }
            awaitVersion(next);
            assertAgreement(role);
        }
    }

    private RollingMember tenon() {
        return members.getLast();
    }

    private void found(EtcdVersion version, ProcessCluster.Role role) throws IOException {
        LocalAuthority authority = LocalAuthority.in(folder);
        Certificates certificates = new Certificates(authority.certificate(), authority.issue("root", "ip:127.0.0.1"));
        for (String name : List.of("e1", "e2", "e3")) {
            etcd.add(new RollingMember(folder.resolve(name), certificates, members));
            members.add(etcd.getLast());
        }
        etcd.forEach(member -> member.launch(version.require("etcd")));
        etcd.forEach(this::awaitReads);
        members.add(new RollingMember(folder.resolve("tenon"), certificates, members));
        long id = etcd.getFirst().ask("Cluster/MemberAdd", MemberAddRequest.newBuilder().addPeerURLs(tenon().peerUrl).setIsLearner(true).build(),
                MemberAddResponse.parser()).getMember().getID();
        tenon().launch(ServerKind.TENON.requireProgram());
        awaitVersion(version);
        // Before authentication is on: with a login by certificate, a promotion through a follower of etcd 3.7 times out.
        if (role == ProcessCluster.Role.VOTER) {
            await("the promotion", () -> etcd.getFirst().call("Cluster/MemberPromote", MemberPromoteRequest.newBuilder().setID(id).build()).isOk());
        }
        etcd.getFirst().tell("Auth/UserAdd", AuthUserAddRequest.newBuilder().setName("root").setPassword("p").build());
        etcd.getFirst().tell("Auth/UserGrantRole", AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
        etcd.getFirst().tell("Auth/AuthEnable", AuthEnableRequest.getDefaultInstance());
        assertAgreement(role);
    }

    /** A member that does not answer keeps the cluster's version from being lowered, so a learner is stopped only after this. */
    private void enableDowngrade(EtcdVersion target) {
        etcd.getFirst().tell("Maintenance/Downgrade", DowngradeRequest.newBuilder().setAction(DowngradeAction.ENABLE).setVersion(target.toString()).build());
        await("the storage version " + target, () -> etcd.stream().allMatch(member -> member.status().getStorageVersion().startsWith(target + ".")));
    }

    private void restartEtcd(EtcdVersion version) {
        List<RollingMember> order = new ArrayList<>(etcd);
        Collections.shuffle(order, random);
        for (RollingMember member : order) {
            member.stop();
            member.launch(version.require("etcd"));
            etcd.forEach(this::awaitReads);
            change(member);
        }
        if (version.atLeast(EtcdVersion.V3_7)) {
            // These programs all refuse it, whichever version the cluster still has. Older ones apply the put, except for the member that was asked.
            TxnRequest besideCompactedRange = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put("refused")))
                    .addSuccess(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(bytes("k0")).setRevision(1))).build();
            assertTrue(etcd.getFirst().call("KV/Txn", besideCompactedRange).verdict().endsWith("has been compacted"));
        }
    }

    private void awaitReads(RollingMember member) {
        await(member + " to serve", () -> member.call("KV/Range", RangeRequest.newBuilder().setKey(bytes("k0")).build()).isOk());
    }

    /** The validation of a further downgrade succeeds only if the cluster has this version, and no downgrade is in progress. */
    private void awaitVersion(EtcdVersion version) {
        DowngradeRequest validation = DowngradeRequest.newBuilder().setAction(DowngradeAction.VALIDATE).setVersion(version.previous()).build();
        await("Tenon to run as " + version, () -> tenon().status().getVersion().startsWith(version + "."));
        await("the cluster's version " + version, () -> etcd.stream().allMatch(member -> member.call("Maintenance/Downgrade", validation).isOk()));
    }

    /** Fails at once when a member has ended by itself. */
    private void await(String what, BooleanSupplier condition) {
        ProcessCluster.await(what + "; see " + folder, () -> {
            members.forEach(member -> assertTrue(member.process.map(ServerProcess::isAlive).orElse(true), () -> member + " has ended; see " + folder));
            return condition.getAsBoolean();
        });
    }

    /** Changes keys and roles, and compacts. Returns a revision after that compaction. */
    private long change(RollingMember through) {
        String role = "role" + ++changes;
        through.tell("Auth/RoleAdd", AuthRoleAddRequest.newBuilder().setName(role).build());
        through.tell("Auth/RoleGrantPermission", AuthRoleGrantPermissionRequest.newBuilder().setName(role)
                .setPerm(Permission.newBuilder().setKey(bytes(role))).build());
        for (int i = 0; i < WRITES; i++) {
            through.tell("KV/Put", put("k" + random.nextInt(WRITES)));
        }
        through.tell("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(bytes("k" + random.nextInt(WRITES))).build());
        through.tell("KV/Compact", CompactionRequest.newBuilder().setRevision(through.tell("KV/Put", put("k0")) - 2).setPhysical(true).build());
        return through.tell("KV/Put", put("k1"));
    }

    /** A learner does not serve hashes and lists, so its rows stand for them, beside its own comparison. */
    private void assertAgreement(ProcessCluster.Role role) {
        List<RollingMember> voters = role == ProcessCluster.Role.VOTER ? members : etcd;
        voters.forEach(this::awaitReads);
        long revision = change(voters.getLast());
        voters.forEach(this::awaitReads);
        assertEqualAnswers("hashes", voters, member -> member.ask("Maintenance/HashKV", HashKVRequest.newBuilder().setRevision(revision).build(),
                HashKVResponse.parser()).toBuilder().clearHeader().clearHashRevision().build());
        // etcd 3.5.16 does not store names and client URLs again, so its members forget some of them in their upgrade.
        assertEqualAnswers("members", voters, member -> member.ask("Cluster/MemberList", MemberListRequest.getDefaultInstance(),
                MemberListResponse.parser()).getMembersList().stream().map(listed -> listed.toBuilder().clearName().clearClientURLs().build()).toList());
        // Releases of etcd differ in when they write the row of a member again, so only its id is compared.
        assertEqualAnswers("keys, auth revision, users, roles and ids of members", members, member -> StoredRows.of(member.calls, "", BUCKETS).stream()
                .map(row -> row.startsWith("members ") ? row.substring(0, row.lastIndexOf(' ')) : row).toList());
        Await.value("agreement in Tenon's comparison", () -> new OperatorShell(tenon().data).run("compare", "--now", "--json").output(),
                output -> output.contains("\"finding\":\"agreement\""));
        assertEquals(List.of(), etcd.getFirst().ask("Maintenance/Alarm", AlarmRequest.getDefaultInstance(), AlarmResponse.parser()).getAlarmsList());
    }

    /** Members may still be removing compacted rows. */
    private static void assertEqualAnswers(String subject, List<RollingMember> asked, Function<RollingMember, Object> question) {
        Await.value("equal " + subject + " on " + asked, () -> asked.stream().map(question).toList(), answers -> answers.stream().distinct().count() == 1);
    }

    private static PutRequest put(String key) {
        return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes("value")).build();
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    /** One certificate serves all members and the client, whose user is root. */
    private record Certificates(Path authority, LocalAuthority.Issued own) {
        Stream<String> flags() {
            return Stream.of("--", "--peer-").flatMap(prefix -> Stream.of(prefix + "cert-file=" + own.certificate(), prefix + "key-file=" + own.key(),
                    prefix + "trusted-ca-file=" + authority, prefix + "client-cert-auth"));
        }
    }

    /** A member whose program changes between its starts. */
    private static final class RollingMember {
        private final Path data;
        private final String endpoint = "127.0.0.1:" + FreePorts.next();
        private final String peerUrl = "https://127.0.0.1:" + FreePorts.next();
        private final Certificates certificates;
        private final List<RollingMember> cluster;
        private final String state;
        private final RawCalls calls;
        /** Empty while it is meant to be stopped. */
        private Optional<ServerProcess> process = Optional.empty();

        /** @param cluster the list of all members, which this one joins if any of them runs */
        RollingMember(Path data, Certificates certificates, List<RollingMember> cluster) throws IOException {
            this.data = data;
            this.certificates = certificates;
            this.cluster = cluster;
            state = cluster.stream().anyMatch(member -> member.process.isPresent()) ? "existing" : "new";
            calls = new RawCalls(NettyChannelBuilder.forTarget(endpoint, TlsChannelCredentials.newBuilder().trustManager(certificates.authority().toFile())
                    .keyManager(certificates.own().certificate().toFile(), certificates.own().key().toFile()).build()).build());
        }

        void launch(Path program) {
            Stream<String> command = Stream.of(program.toString(), "--name=" + this, "--data-dir=" + data, "--listen-client-urls=https://" + endpoint,
                    "--advertise-client-urls=https://" + endpoint, "--listen-peer-urls=" + peerUrl, "--initial-advertise-peer-urls=" + peerUrl,
                    "--initial-cluster=" + cluster.stream().map(member -> member + "=" + member.peerUrl).collect(Collectors.joining(",")),
                    "--initial-cluster-state=" + state, "--snapshot-count=" + SNAPSHOT_COUNT, "--bcrypt-cost=4", "--strict-reconfig-check=false");
            process = Optional.of(new ServerProcess(Stream.concat(command, certificates.flags()).toList(), ManyProcessors.addTo(Map.of()),
                    data.resolveSibling(this + ".log")));
            process.get().launch();
        }

        void stop() {
            process.orElseThrow().stop();
            process = Optional.empty();
        }

        RawCalls.Reply call(String method, Message request) {
            return calls.call(method, request, "");
        }

        /** @throws io.grpc.StatusRuntimeException the request was refused */
        <A> A ask(String method, Message request, Parser<A> parser) {
            RawCalls.Reply reply = call(method, request);
            if (!reply.isOk()) {
                throw reply.status().withDescription(method + " at " + this + ": " + reply.verdict()).asRuntimeException();
            }
            try {
                return parser.parseFrom(reply.first());
            } catch (InvalidProtocolBufferException unreadable) {
                throw new AssertionError(unreadable);
            }
        }

        /** Returns the revision in the header, which is the first field of every answer. */
        long tell(String method, Message request) {
            return ask(method, request, CompactionResponse.parser()).getHeader().getRevision();
        }

        StatusResponse status() {
            return ask("Maintenance/Status", StatusRequest.getDefaultInstance(), StatusResponse.parser());
        }

        void close() {
            process.ifPresent(ServerProcess::close);
            calls.close();
        }

        @Override
        public String toString() {
            return data.getFileName().toString();
        }
    }
}
