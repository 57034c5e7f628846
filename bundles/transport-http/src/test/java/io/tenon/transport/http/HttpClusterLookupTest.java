package io.tenon.transport.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.Reply;
import io.tenon.api.config.Flags;
import io.tenon.spi.transport.ClusterLookup;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerEndpoint;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.tls.Tls;
import io.tenon.tls.TlsFlags;
import io.tenon.transport.http.client.HttpClusterLookup;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The question of a joining member's launcher. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HttpClusterLookupTest {
    private final Map<String, String> flags = new HashMap<>(Map.of("name", "new"));
    private TestNetwork network = new TestNetwork(List.of(1L));

    /** A member that is alone in its list, and has these further fields there. */
    private record Cluster(URI url, String fields, String version) implements PeerEndpoint {

        @Override
        public List<String> paths() {
            return List.of("/members", "/version");
        }

        @Override
        public int mostBodyBytes() {
            return 0;
        }

        @Override
        public void handle(PeerRequest request, Reply<PeerAnswer> reply) {
            reply.accept(PeerAnswer.text(200, request.path().equals("/members") ? "[{\"id\":1,\"peerURLs\":[\"" + url + "\"]" + fields + "}]"
                    : "{\"etcdserver\":\"3.8.1\",\"etcdcluster\":\"" + version + "\"}"));
        }
    }

    private String ask(String others) throws IOException {
        flags.put("initial-cluster", "new=http://127.0.0.1:1," + others);
        return new HttpClusterLookup(Duration.ofHours(1), Duration.ofHours(1)).clusterVersion(Flags.parse(flags));
    }

    private String ask(Cluster cluster, String others) throws IOException {
        try (TestNetwork.Member member = network.serve(1)) {
            member.transport().bindEndpoint(cluster);
            return ask(others);
        }
    }

    @Test
    void serviceLoaderFindsTheLookup() {
        assertEquals(HttpClusterLookup.class, ServiceLoader.load(ClusterLookup.class).findFirst().orElseThrow().getClass());
    }

    @Test
    void voterIsAskedWithTheCertificateOfPeers(@TempDir Path folder) throws IOException {
        for (var file : Map.of("peer-trusted-ca-file", "ca.pem", "peer-cert-file", "member.pem", "peer-key-file", "member-key.pem").entrySet()) {
            try (InputStream in = HttpClusterLookupTest.class.getResourceAsStream("tls/" + file.getValue())) {
                Files.copy(in, folder.resolve(file.getValue()));
            }
            flags.put(file.getKey(), folder.resolve(file.getValue()).toString());
        }
        network = new TestNetwork(List.of(1L), "https", Tls.of(new TlsFlags(flags, folder).ofPeers(List.of())));
        assertEquals("3.7.0", ask(new Cluster(network.url(1), "", "3.7.0"), "m1=" + network.url(1)));
    }

    @Test
    void voterIsFoundUnderAnotherHostName() throws IOException {
        assertEquals("3.6.0", ask(new Cluster(network.url(1), "", "3.6.0"), "m1=http://localhost:" + network.url(1).getPort()));
    }

    @Test
    void silentPeerDoesNotDelayTheAnswer() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String others = "m0=http://127.0.0.1:" + silent.getLocalPort() + ",m1=" + network.url(1);
            try (TestNetwork.Member member = network.serve(1)) {
                member.transport().bindEndpoint(new Cluster(network.url(1), "", "3.7.0"));
                assertEquals("3.7.0", ask(others));
            }
        }
    }

    @Test
    void versionOfLearnerDoesNotCount() {
        Cluster learner = new Cluster(network.url(1), ",\"isLearner\":true", "3.7.0");
        String text = assertThrows(IOException.class, () -> ask(learner, "m1=" + network.url(1))).getMessage();
        assertTrue(text.contains("not a voter"), text);
    }

    @Test
    void undecidedVersionIsNoAnswer() {
        String text = assertThrows(IOException.class, () -> ask(new Cluster(network.url(1), "", "not_decided"), "m1=" + network.url(1))).getMessage();
        assertTrue(text.contains("not_decided"), text);
    }

    @Test
    void closedConnectionIsTriedOnceMore() throws Exception {
        try (ServerSocket closing = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            closing.setSoTimeout(30_000);
            var failure = new FutureTask<>(() -> assertThrows(IOException.class, () -> ask("m1=http://127.0.0.1:" + closing.getLocalPort())));
            Thread.ofPlatform().daemon().start(failure);
            closing.accept().close();
            closing.accept().close();
            assertEquals(2, failure.get().getMessage().split("; ", -1).length);
        }
    }
}
