package io.tenon.blackbox.certificate;

import static io.tenon.blackbox.certificate.CertificateProperties.any;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.EtcdPrograms;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.certificate.CertificateDraft.IssuedCertificate;
import io.tenon.blackbox.certificate.CertificateDraft.KeyKind;
import io.tenon.harness.ServerKind;
import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Presents the same certificates to etcd and Tenon, and expects that both accept and refuse the same ones. */
class CertificateDifferenceIT {
    private static final List<String> VERSIONS = List.of("TLSv1.2", "TLSv1.3");
    private static final Duration SHORT = Duration.ofSeconds(20);
    /** More handshakes could evict the open sessions from a server's cache before their certificate has expired. */
    private static final int MAX_CASES_BESIDE_SESSIONS = 100;
    private static final String LOCAL = "127.0.0.1";
    private static final List<String> PEER_SETTINGS = List.of("--peer-client-cert-auth", "--peer-cert-allowed-cn=alice,server",
            "--peer-cert-allowed-hostname=" + HostsFile.UNDERSCORE);
    /** etcd cannot read such a certificate, not even as its own. Tenon serves it, to clients that are not written in Go. */
    private static final Pattern UNREADABLE_FOR_GO = Pattern.compile("\\bcritical extension: (own key id|issuer's key id)"
            + "|(permit|exclude) (2: a\\.\\.b|7: #7f000000ff00ff00)");

    @TempDir
    private Path folder;
    private CertificateAuthorities authorities;
    private HostsFile names;
    private Path certificate;
    private Path key;
    private String trusted;

    @BeforeEach
    void makeAuthorities() throws IOException {
        EtcdPrograms.program("etcd");
        authorities = new CertificateAuthorities(Instant.now());
        names = HostsFile.in(folder);
        trusted = authorities.write(folder.resolve("ca.pem")).toString();
        IssuedCertificate own = issue("server", CertificateDraft.DAY);
        certificate = Files.writeString(folder.resolve("own.pem"), own.pem());
        key = Files.writeString(folder.resolve("own-key.pem"), IssuedCertificate.pem("PRIVATE KEY", own.key().getPrivate().getEncoded()));
    }

    private IssuedCertificate issue(String commonName, Duration valid) {
        CertificateDraft draft = CertificateDraft.leaf(SubjectNames.of(commonName), BigInteger.TWO, authorities.now());
        draft.notAfter = Instant.now().plus(valid);
        return draft.signedBy(authorities.good());
    }

    private ServerPair launchForClients() {
        return ServerPair.launch(folder.resolve("clients"), names,
                (_, addresses) -> ServerPair.securedClients(addresses, certificate, key, "--trusted-ca-file=" + trusted, "--client-cert-auth"));
    }

    /** The comparison runs while a certificate with open sessions expires. */
    @Test
    void clientCertificatesAreTreatedLikeEtcd() throws Exception {
        try (ServerPair pair = launchForClients().awaitClients()) {
            PresentedCertificates root = new PresentedCertificates(List.of(issue("root", CertificateDraft.DAY)));
            pair.addresses().values().forEach(each -> new TlsClientPort(each.clientPort()).enableAuthentication(root, SubjectNames.users()));
            ExpiringSessions sessions = openSessions((product, version) -> Map.of("client",
                    context -> HttpsPort.ofClients(pair.addresses().get(product).clientPort()).judge(context, version, LOCAL)));
            VerdictComparison comparison = new VerdictComparison("CertificateDifferenceIT#client*", authorities);
            comparison.run(number -> number < MAX_CASES_BESIDE_SESSIONS, (product, shown) ->
                    new TlsClientPort(pair.addresses().get(product).clientPort()).judge(shown));
            sessions.assertNoneIsResumedAfterExpiry();
            comparison.run(number -> number >= MAX_CASES_BESIDE_SESSIONS, (product, shown) ->
                    new TlsClientPort(pair.addresses().get(product).clientPort()).judge(shown));
            comparison.end();
        }
    }

    /** The servers have no flag for authorities. At the end they serve a certificate with an empty subject, which this JVM cannot read. */
    @Test
    void authoritiesOfTheEnvironmentJudgeUnusualCertificates() throws Exception {
        Path directory = Files.createDirectory(folder.resolve("certs"));
        IssuedCertificate ofDirectory = CertificateDraft.authority(SubjectNames.of("in a directory"), BigInteger.ONE, authorities.now()).selfSigned();
        Files.writeString(directory.resolve("authority.crt"), ofDirectory.pem());
        IssuedCertificate unknown = CertificateDraft.authority(SubjectNames.of("unknown"), BigInteger.ONE, authorities.now()).selfSigned();
        CertificateDraft client = CertificateDraft.leaf(SubjectNames.of("alice"), BigInteger.ONE, authorities.now());
        List<IssuedCertificate> unnamed = UnusualCertificate.EMPTY_SUBJECT.asCase(0, authorities).shown();
        Path served = Files.writeString(folder.resolve("served.pem"), unnamed.getFirst().pem() + unnamed.getLast().pem());
        Map<String, String> variables = Map.of("SSL_CERT_FILE", trusted, "SSL_CERT_DIR", directory.toString());
        try (ServerPair pair = ServerPair.launch(folder.resolve("system"), names, variables,
                (_, addresses) -> ServerPair.securedClients(addresses, certificate, key, "--client-cert-auth")).awaitClients()) {
            for (ServerKind product : ServerKind.values()) {
                HttpsPort port = HttpsPort.ofClients(pair.addresses().get(product).clientPort());
                Predicate<PresentedCertificates> isAccepted = shown -> port.judge(shown.context(), "TLSv1.3", LOCAL).isAccepted();
                assertTrue(isAccepted.test(new PresentedCertificates(List.of(client.signedBy(ofDirectory)))), product.name());
                assertFalse(isAccepted.test(new PresentedCertificates(List.of(client.signedBy(unknown)))), product.name());
                for (UnusualCertificate unusual : UnusualCertificate.values()) {
                    assertTrue(isAccepted.test(new PresentedCertificates(unusual.asCase(0, authorities).shown())), product + " " + unusual);
                }
                assertFalse(product == ServerKind.TENON && isAccepted.test(UnusualCertificate.wildcardForExcludedHost(authorities)));
            }
            Files.copy(served, certificate, StandardCopyOption.REPLACE_EXISTING);
            for (ServerKind product : ServerKind.values()) {
                String url = "https://localhost:" + pair.addresses().get(product).clientPort();
                new Etcdctl(url, "--cacert=" + trusted, "--cert=" + served, "--key=" + key).run("put", "a", "b").ok();
            }
            CommandResult.of("env", "SSL_CERT_FILE=" + trusted, ServerKind.TENON.requireProgram().toString(), "util", "snapshot", "save",
                    folder.resolve("saved.db").toString(), "--cert=" + served, "--key=" + key,
                    "--endpoints=https://localhost:" + pair.addresses().get(ServerKind.TENON).clientPort()).ok();
        }
    }

    /** Each setting gets its share of the cases. The second runs while a certificate expires that has sessions with the first pair, in both directions. */
    @Test
    void peerCertificatesAreTreatedLikeEtcd() throws Exception {
        VerdictComparison comparison = new VerdictComparison("CertificateDifferenceIT#peer*", authorities);
        try (OtherMembers others = OtherMembers.open(); ServerPair pair = launchForPeers(others, PEER_SETTINGS.getFirst()).awaitPeers()) {
            comparePeers(comparison, 0, pair, others);
            ExpiringSessions sessions = openSessions((product, version) -> Map.of(
                    "peer", context -> HttpsPort.ofPeers(pair.addresses().get(product).peerPort()).judge(context, version, LOCAL),
                    "dialled", context -> others.judge(product, 0, context, version)));
            comparePeersOfNewPair(comparison, 1);
            sessions.assertNoneIsResumedAfterExpiry();
        }
        comparePeersOfNewPair(comparison, 2);
        comparison.end();
    }

    private void comparePeersOfNewPair(VerdictComparison comparison, int setting) throws InterruptedException {
        if (VerdictComparison.isTried(shareOf(setting))) {
            try (OtherMembers others = OtherMembers.open(); ServerPair pair = launchForPeers(others, PEER_SETTINGS.get(setting)).awaitPeers()) {
                comparePeers(comparison, setting, pair, others);
            }
        }
    }

    private static void comparePeers(VerdictComparison comparison, int setting, ServerPair pair, OtherMembers others) throws InterruptedException {
        comparison.run(shareOf(setting), (product, shown) -> {
            CertificateVerdict incoming = HttpsPort.ofPeers(pair.addresses().get(product).peerPort()).judge(shown.context(), shown.version(), shown.from());
            return incoming.and(others.judge(product, shown));
        });
    }

    private static IntPredicate shareOf(int setting) {
        return number -> number % PEER_SETTINGS.size() == setting;
    }

    private ServerPair launchForPeers(OtherMembers others, String setting) {
        return ServerPair.launch(folder.resolve("peers" + setting), names,
                (product, addresses) -> ServerPair.securedPeers(addresses, certificate, key, others.inCluster(product),
                "--peer-trusted-ca-file=" + trusted, setting));
    }

    /** Both read the files of their own certificate again for each new connection. Where etcd fails then, Tenon keeps the certificate that it had. */
    @Test
    void certificateFilesAreReadLikeEtcd() throws Exception {
        Path served = Files.copy(certificate, folder.resolve("served.pem"));
        Path servedKey = Files.copy(key, folder.resolve("served-key.pem"));
        CertificateFiles files = new CertificateFiles(served, servedKey);
        try (ServerPair pair = ServerPair.launch(folder.resolve("served"), names, (_, addresses) -> ServerPair.securedClients(addresses, served, servedKey))
                .awaitClients()) {
            VerdictComparison comparison = new VerdictComparison("CertificateDifferenceIT#certificateFiles*", authorities);
            comparison.runOneByOne((product, shown) -> {
                if (UNREADABLE_FOR_GO.matcher(shown.description()).find()) {
                    return CertificateVerdict.refused("not compared");
                }
                String form = files.write(shown);
                RecordingTrustManager seen = new RecordingTrustManager();
                CertificateVerdict answer = HttpsPort.ofClients(pair.addresses().get(product).clientPort())
                        .judge(shown.contextWith(seen), shown.version(), LOCAL);
                boolean isNew = seen.ofServer().stream().limit(1).anyMatch(shown::isFirst);
                return (isNew ? CertificateVerdict.accepted("") : CertificateVerdict.refused(answer.toString())).of(form);
            });
            comparison.end();
        }
    }

    /**
     * Makes connections with a certificate that expires soon, and expects that all are accepted.
     *
     * @param judges by the name of each connection, for a product and a version of TLS
     */
    private ExpiringSessions openSessions(BiFunction<ServerKind, String, Map<String, Function<SSLContext, CertificateVerdict>>> judges) {
        PresentedCertificates presented = new PresentedCertificates(List.of(issue("alice", SHORT)));
        Instant end = Instant.now().plus(SHORT).plusSeconds(1);
        List<Repeated> connections = new ArrayList<>();
        for (ServerKind product : ServerKind.values()) {
            for (String version : VERSIONS) {
                judges.apply(product, version).forEach((name, judge) -> connections.add(new Repeated(product + " " + version + " " + name,
                        presented.context(), judge)));
            }
        }
        assertEquals(List.of(), connections.stream().filter(one -> !one.isAccepted()).toList(), "a valid certificate is refused");
        return new ExpiringSessions(connections, end);
    }

    /** @param end a time at which the certificate of the connections has expired */
    private record ExpiringSessions(List<Repeated> connections, Instant end) {

        void assertNoneIsResumedAfterExpiry() throws InterruptedException {
            TimeUnit.MILLISECONDS.sleep(Math.max(0, Duration.between(Instant.now(), end).toMillis()));
            assertEquals(List.of(), connections.stream().filter(Repeated::isAccepted).toList(), "an expired certificate is accepted");
        }
    }

    /** A connection that asks for its earlier session when it is made again. */
    private record Repeated(String name, SSLContext context, Function<SSLContext, CertificateVerdict> judge) {

        boolean isAccepted() {
            return judge.apply(context).isAccepted();
        }

        @Override
        public String toString() {
            return name;
        }
    }

    /** The members that each server of a pair tries to reach, each by another host name. */
    private record OtherMembers(Map<ServerKind, List<FakePeer>> peers) implements AutoCloseable {
        private static final List<String> HOSTS = List.of("127.0.0.1", "localhost", HostsFile.UNDERSCORE, HostsFile.PLAIN, "Machine");

        static OtherMembers open() {
            Map<ServerKind, List<FakePeer>> peers = new EnumMap<>(ServerKind.class);
            for (ServerKind product : ServerKind.values()) {
                peers.put(product, HOSTS.stream().map(_ -> FakePeer.open()).toList());
            }
            return new OtherMembers(peers);
        }

        /** Their part of {@code --initial-cluster}. */
        String inCluster(ServerKind product) {
            return IntStream.range(0, HOSTS.size()).mapToObj(i -> ",other" + i + "=https://" + HOSTS.get(i) + ":" + peers.get(product).get(i).port())
                    .reduce("", String::concat);
        }

        /** Whether the server sends a request to a member with this certificate; the case tells by which name it goes. */
        CertificateVerdict judge(ServerKind product, CertificateCase shown) {
            int host = Math.floorMod(shown.description().hashCode(), HOSTS.size());
            return judge(product, host, shown.context(), shown.version()).of("as " + HOSTS.get(host));
        }

        CertificateVerdict judge(ServerKind product, int host, SSLContext context, String version) {
            return peers.get(product).get(host).judge(context, version);
        }

        @Override
        public void close() {
            peers.values().forEach(all -> all.forEach(FakePeer::close));
        }
    }

    /**
     * The files of a server's certificate and key, written as by various programs and editors. Blocks that do not begin at the start of a line are not
     * compared: Tenon reads them, also behind a byte order mark, and etcd does not.
     */
    private record CertificateFiles(Path certificate, Path key) {
        private static final List<String> FORMS = List.of("plain", "text", "crlf", "key first", "certificate first", "traditional", "wrong key", "no key",
                "empty lines");

        /** Replaces both by those of a case, and tells in which form. */
        String write(CertificateCase shown) {
            RandomGenerator random = new SplittableRandom(shown.number());
            StringBuilder chain = new StringBuilder();
            shown.shown().forEach(one -> chain.append(one.pem()));
            KeyPair pair = shown.shown().getFirst().key();
            String form = any(FORMS, random);
            String key = IssuedCertificate.pem("PRIVATE KEY", pair.getPrivate().getEncoded());
            switch (form) {
                case "text" -> replace("Certificate:\n    Data: none\n" + chain + "the end\n", "Key:\n" + key);
                case "crlf" -> replace(chain.toString().replace("\n", "\r\n"), key.replace("\n", "\r\n"));
                case "key first" -> replace(key + chain, chain + key);
                case "certificate first" -> replace(chain + key, chain + key);
                case "traditional" -> replace(chain.toString(), traditional(pair));
                case "wrong key" -> replace(chain.toString(), IssuedCertificate.pem("PRIVATE KEY", KeyKind.P256.another().getPrivate().getEncoded()));
                case "no key" -> replace(chain.toString(), chain.toString());
                case "empty lines" -> replace(chain.toString().replace("\n", "\n\n"), key);
                default -> replace(chain.toString(), key);
            }
            return form;
        }

        /** PKCS #1 for RSA and SEC 1 for elliptic curves; other keys have no such form. */
        private static String traditional(KeyPair pair) {
            try {
                byte[] inner = PrivateKeyInfo.getInstance(pair.getPrivate().getEncoded()).parsePrivateKey().toASN1Primitive().getEncoded();
                return switch (pair.getPrivate().getAlgorithm()) {
                    case "RSA" -> IssuedCertificate.pem("RSA PRIVATE KEY", inner);
                    case "EC" -> IssuedCertificate.pem("EC PRIVATE KEY", inner);
                    default -> IssuedCertificate.pem("PRIVATE KEY", pair.getPrivate().getEncoded());
                };
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private void replace(String certificates, String newKey) {
            replace(certificate, certificates);
            replace(key, newKey);
        }

        private static void replace(Path file, String text) {
            try {
                Path beside = Files.write(file.resolveSibling(file.getFileName() + ".new"), text.getBytes(StandardCharsets.UTF_8));
                Files.move(beside, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
