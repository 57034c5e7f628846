package io.tenon.chaos.soak;

import io.grpc.ChannelCredentials;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import io.tenon.chaos.machine.SystemCommand;
import io.tenon.chaos.member.EtcdMethod;
import io.tenon.chaos.member.MemberClient;
import io.tenon.chaos.member.MemberProcess;
import io.tenon.chaos.member.ProcessCluster;
import io.tenon.chaos.member.SharedLogin;
import io.tenon.harness.KeyFile;
import io.tenon.harness.ServerKind;
import io.tenon.servers.JarSigning;
import io.tenon.servers.LocalAuthority;
import io.tenon.servers.ServerAddresses;
import io.tenon.testkit.backup.S3Server;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddResponse;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleRequest;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleResponse;
import io.tenon.wire.etcdserverpb.Member;
import java.io.IOException;
import java.net.URI;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The three members of a run: their flags, users and installations. One thread changes them. */
final class SoakMembers {
    static final int SIZE = 3;
    static final int METRICS_PORT = 2381;
    static final long CALL_TIMEOUT_MILLIS = 15_000;

    private static final String INSTALLATION = "installation";
    /** An encrypted member refuses an audit log within its data directory. */
    private static final String AUDIT = "audit";

    private final ProcessCluster cluster;
    private final SoakPlan plan;
    private final String password = UUID.randomUUID().toString();
    private final SharedLogin root = new SharedLogin("root", password);
    private final ChannelCredentials tls;
    private final SslContext balancedTls;
    private final JarSigning signer = JarSigning.newKey("soak");
    private final Path jars;
    private final Path signersFile;
    private final Path keys;
    private final Path foundedFile;
    private final List<String> commonFlags = new ArrayList<>();

    /** Gives the members their disks and addresses, and does not start them yet. */
    SoakMembers(ProcessCluster cluster, SoakPlan plan, RenewedCertificates certificates, Path folder) throws IOException {
        this.cluster = cluster;
        this.plan = plan;
        jars = Files.createDirectory(folder.resolve("jars"));
        keys = Files.createDirectory(folder.resolve("keys"));
        foundedFile = folder.resolve("founded");
        signersFile = signer.writeSignersFile(folder.resolve("signers.pem"));
        // No user has this name, so the token decides.
        LocalAuthority.Issued client = certificates.issue("soak");
        tls = TlsChannelCredentials.newBuilder().trustManager(certificates.authority().toFile())
                .keyManager(client.certificate().toFile(), client.key().toFile()).build();
        balancedTls = GrpcSslContexts.forClient().trustManager(certificates.authority().toFile())
                .keyManager(client.certificate().toFile(), client.key().toFile()).build();
        for (int count = 0; count < SIZE; count++) {
            Files.createDirectories(cluster.place(ServerKind.TENON, this::setup).logFile().getParent());
        }
        String period = SoakPlan.flag(plan.period());
        String retention = SoakPlan.flag(plan.retention());
        commonFlags.addAll(certificates.memberFlags());
        commonFlags.addAll(List.of("--tenon-peers=" + cluster.members().stream().map(MemberProcess::peerUrl).collect(Collectors.joining(",")),
                "--tenon-founded-file=" + foundedFile,
                "--tenon-root-password-file=" + Files.writeString(folder.resolve("password"), password), "--bcrypt-cost=4",
                "--auth-token=jwt,sign-method=HS256,ttl=" + period + ",priv-key="
                        + Files.writeString(folder.resolve("token.key"), UUID.randomUUID().toString()),
                "--tenon-backup-keep=" + retention, "--tenon-backup-base-every=" + period, "--tenon-backup-verify-every=" + period,
                "--tenon-recycle-bin-age=" + retention, "--snapshot-count=5000", "--max-wals=1", "--experimental-compact-hash-check-enabled",
                "--tenon-audit", "--tenon-audit-max-bytes=4MiB", "--tenon-storage-check-interval=" + period,
                "--enable-log-rotation", "--log-rotation-config-json={\"maxsize\": 1, \"maxbackups\": 50}"));
    }

    private MemberProcess.Setup setup(Path home, ServerAddresses addresses) {
        String clientUrl = "https://" + addresses.endpoint();
        String peerUrl = "https://" + addresses.host() + ":" + addresses.peerPort();
        List<String> command = List.of(home.resolve(INSTALLATION).resolve("bin/tenon").toString(), "--listen-client-urls=" + clientUrl,
                "--advertise-client-urls=" + clientUrl, "--listen-peer-urls=" + peerUrl, "--initial-advertise-peer-urls=" + peerUrl,
                "--listen-metrics-urls=http://" + addresses.host() + ":" + METRICS_PORT, "--log-outputs=stderr," + home.resolve("tenon.log"),
                "--tenon-audit-dir=" + home.resolve(AUDIT));
        Map<String, String> environment = new HashMap<>(S3Server.ENVIRONMENT);
        // The heap of the Helm chart's members.
        environment.put("TENON_HEAP", System.getenv().getOrDefault("TENON_HEAP", "512m"));
        environment.put("TENON_JAVA_OPTS", "-XX:NativeMemoryTracking=summary " + System.getenv().getOrDefault("TENON_JAVA_OPTS", ""));
        return new MemberProcess.Setup(command, environment, peerUrl, MemberClient.secured(addresses.endpoint(), tls, root));
    }

    /** Starts the cluster with these flags besides its own. */
    void start(List<String> flags) {
        commonFlags.addAll(flags);
        for (MemberProcess member : cluster.members()) {
            plan.upgradeFrom().ifPresentOrElse(old -> launch(member, old), () -> launchCurrent(member));
        }
        awaitVoters();
    }

    /** Starts the members, which have no data, as a new cluster with the data of a backup. */
    void bootstrapFrom(String url) throws IOException {
        Files.delete(foundedFile);
        commonFlags.add("--tenon-found-from=" + url);
        cluster.members().forEach(this::launchCurrent);
    }

    /** Starts a member with this build. */
    void launchCurrent(MemberProcess member) {
        launch(member, ServerKind.image());
    }

    /** Writes a copy of one of this build's bundles with another version, and signs it with the key that the members trust. */
    Path signedJar(String bundle, String version) throws IOException {
        try (DirectoryStream<Path> shipped = Files.newDirectoryStream(ServerKind.image().resolve("bundles/3-state"), "tenon-" + bundle + "-[0-9]*.jar")) {
            return signer.signAs(shipped.iterator().next(), version, Files.createTempFile(jars, bundle + "-", ".jar"));
        }
    }

    /** Writes a key for encryption at rest, which all members can read. */
    KeyFile newKey(int number) throws IOException {
        return KeyFile.create(keys.resolve(number + ".key"));
    }

    static Path auditFolder(MemberProcess member) {
        return member.logFile().resolveSibling(AUDIT);
    }

    private void launch(MemberProcess member, Path installation) {
        SystemCommand.run("ln", "-sfn", installation.toAbsolutePath().toString(), member.logFile().resolveSibling(INSTALLATION).toString());
        member.launch(Stream.concat(commonFlags.stream(), Stream.of("--tenon-rollout-signers-file=" + signersFile)).toList());
    }

    /** Waits until all members serve, as the only members and as voters. */
    void awaitVoters() {
        cluster.members().forEach(cluster::awaitAnswer);
        ProcessCluster.await("three voters", () -> cluster.memberList().stream().map(Member::getIsLearner).toList().equals(Collections.nCopies(SIZE, false)));
        cluster.awaitServing();
    }

    /** Adds a user with the role root, which Kubernetes needs for its compactions. */
    void addUser(String name) {
        AuthUserAddRequest add = AuthUserAddRequest.newBuilder().setName(name).setPassword(password).build();
        AuthUserGrantRoleRequest grant = AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole("root").build();
        MemberClient client = longLived().client();
        client.call(EtcdMethod.of("Auth/UserAdd", add, AuthUserAddResponse.getDefaultInstance()), add, CALL_TIMEOUT_MILLIS);
        client.call(EtcdMethod.of("Auth/UserGrantRole", grant, AuthUserGrantRoleResponse.getDefaultInstance()), grant, CALL_TIMEOUT_MILLIS);
    }

    /** A new connection of a user, which the caller closes. */
    MemberClient connect(MemberProcess member, String user) {
        return MemberClient.secured(member.endpoint(), tls, new SharedLogin(user, password));
    }

    /** New connections of root to all members, which the caller closes. */
    MemberClient connectToAll() {
        return MemberClient.securedAndBalanced(cluster.members().stream().map(MemberProcess::endpoint).toList(), balancedTls, root);
    }

    /** The member that gets the kills and loses its volume. */
    MemberProcess restarted() {
        return cluster.members().getLast();
    }

    /** The member that gets the updates and swaps. It is never restarted, which would hide their leaks. */
    MemberProcess maintained() {
        return cluster.members().get(1);
    }

    /** The member that keeps its process, its store and all bundles with a state, because their replacement would hide its leaks. */
    MemberProcess longLived() {
        return cluster.members().getFirst();
    }

    ProcessCluster cluster() {
        return cluster;
    }

    List<String> hosts() {
        return cluster.members().stream().map(SoakMembers::host).toList();
    }

    static String host(MemberProcess member) {
        return URI.create(member.peerUrl()).getHost();
    }

    int expiredTokens() {
        return root.expiredTokens();
    }
}
