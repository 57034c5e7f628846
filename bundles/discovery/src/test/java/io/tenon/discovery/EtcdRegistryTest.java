package io.tenon.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.tenon.api.config.DiscoveryChoice;
import io.tenon.api.config.Flags;
import io.tenon.servers.FreePorts;
import io.tenon.spi.discovery.ClusterDiscovery.Registration;
import io.tenon.spi.discovery.DiscoveryException;
import io.tenon.testkit.LoopbackNames;
import java.io.File;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The registry over gRPC, against a server of the test. */
final class EtcdRegistryTest {
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final List<Duration> pauses = new ArrayList<>();
    private Sleeper pausing = this::pause;

    /** A registry that never answers must not keep the test for ever. */
    private void pause(Duration time) {
        pauses.add(time);
        assertTrue(pauses.size() < 20, pauses::toString);
    }

    @AfterEach
    void end() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private static Map<String, String> flags(String endpoints, Map<String, String> more) {
        Map<String, String> flags = new HashMap<>(Map.of("tenon-compat", "3.6", "discovery-token", "t", "discovery-endpoints", endpoints,
                "discovery-request-timeout", "2m", "discovery-dial-timeout", "2m", "discovery-keepalive-timeout", "2m"));
        flags.putAll(more);
        return flags;
    }

    private EtcdRegistry registry(String endpoints, Map<String, String> more) {
        DiscoveryChoice choice = DiscoveryChoice.of(Flags.parse(flags(endpoints, more)).flags()).orElseThrow();
        return new EtcdRegistry(choice, loop, time -> pausing.pause(time));
    }

    private static String on(int port) {
        return "127.0.0.1:" + port;
    }

    private static String resource(String name) {
        return new File("src/test/resources/tls", name).getAbsolutePath();
    }

    @Test
    void membersFindEachOtherOverNetwork() throws Exception {
        try (FakeEtcd etcd = FakeEtcd.start(0); EtcdRegistry registry = registry("http://" + on(etcd.port()), Map.of())) {
            etcd.rows().with("_config/size", "2").with("members/f", "f=http://f:1").with("members0", "no member");
            assertEquals("f=http://f:1,a=http://a:1", new MemberRegistration(registry, pauses::add, "t").enrol(new Registration(0xaL, "a=http://a:1")));
            assertEquals(List.of(), pauses);
            assertEquals(List.of(), etcd.tokens());
        }
    }

    @Test
    void nextEndpointIsTriedWithoutPause() throws Exception {
        try (FakeEtcd etcd = FakeEtcd.start(0); EtcdRegistry registry = registry(on(FreePorts.next()) + "," + on(etcd.port()), Map.of())) {
            etcd.rows().with("k", "v");
            assertEquals(Optional.of("v"), registry.get(FakeRegistry.ROOT + "k"));
            assertEquals(List.of(), pauses);
        }
    }

    @Test
    void secondAddressServesIfTheFirstIsSilent() throws Exception {
        try (FakeEtcd etcd = FakeEtcd.start(FreePorts.next()); var _ = new LoopbackNames.SilentPort(etcd.port());
                EtcdRegistry registry = registry("a_b." + LoopbackNames.TWO + ":" + etcd.port(), Map.of("discovery-dial-timeout", "2s"))) {
            etcd.rows().with("k", "v");
            assertEquals(Optional.of("v"), registry.get(FakeRegistry.ROOT + "k"));
        }
    }

    @Test
    void pausesDoubleUntilAnswer() throws Exception {
        int port = FreePorts.next();
        List<FakeEtcd> started = new ArrayList<>();
        pausing = time -> {
            pauses.add(time);
            if (pauses.size() == 7) {
                started.add(assertStarts(port));
            }
        };
        try (EtcdRegistry registry = registry(on(port), Map.of())) {
            assertEquals(Optional.empty(), registry.get("k"));
        } finally {
            started.getFirst().close();
        }
        assertEquals(List.of(1L, 2L, 4L, 8L, 16L, 32L, 32L), pauses.stream().map(Duration::toSeconds).toList());
    }

    private static FakeEtcd assertStarts(int port) {
        try {
            return FakeEtcd.start(port);
        } catch (java.io.IOException failure) {
            throw new AssertionError(failure);
        }
    }

    @Test
    void permanentErrorIsNotRetried() throws Exception {
        try (FakeEtcd etcd = FakeEtcd.start(0); EtcdRegistry registry = registry(on(etcd.port()), Map.of())) {
            etcd.refuse(Status.INVALID_ARGUMENT.withDescription("etcdserver: user name is empty"));
            String message = assertThrows(DiscoveryException.class, () -> registry.put("k", "v")).getMessage();
            assertTrue(message.contains("etcdserver: user name is empty"), message);
            assertEquals(List.of(), pauses);
        }
    }

    @Test
    void expiredTokenIsRenewed() throws Exception {
        try (FakeEtcd etcd = FakeEtcd.start(0);
             EtcdRegistry registry = registry(on(etcd.port()), Map.of("discovery-user", "u", "discovery-password", "p"))) {
            registry.put(FakeRegistry.ROOT + "k", "1");
            registry.get(FakeRegistry.ROOT + "k");
            etcd.refuse(Status.UNAUTHENTICATED.withDescription("etcdserver: invalid auth token"));
            registry.put(FakeRegistry.ROOT + "k", "2");
            assertEquals(List.of("u:p", "u:p"), etcd.logins());
            assertEquals(List.of("token-1", "token-1", "token-1", "token-2"), etcd.tokens());
            assertEquals(Optional.of("2"), etcd.rows().get(FakeRegistry.ROOT + "k"));
        }
    }

    @Test
    void loginIsSkippedIfAuthenticationIsDisabled() throws Exception {
        try (FakeEtcd etcd = FakeEtcd.start(0); EtcdRegistry registry = registry(on(etcd.port()), Map.of("discovery-user", "u:p"))) {
            etcd.refuse(Status.FAILED_PRECONDITION.withDescription("etcdserver: authentication is not enabled"));
            registry.put(FakeRegistry.ROOT + "k", "1");
            assertEquals(List.of(), etcd.tokens());
            assertEquals(Optional.of("1"), etcd.rows().get(FakeRegistry.ROOT + "k"));
        }
    }

    @Test
    void interruptEndsUnansweredCall() throws Exception {
        try (ServerSocket silent = new ServerSocket(0); EtcdRegistry registry = registry(on(silent.getLocalPort()), Map.of())) {
            CompletableFuture<Throwable> ended = new CompletableFuture<>();
            Thread asking = Thread.ofPlatform().start(() -> ended.complete(assertThrows(Throwable.class, () -> registry.get("k"))));
            silent.accept();
            asking.interrupt();
            assertEquals(InterruptedException.class, ended.get(30, TimeUnit.SECONDS).getClass());
        }
    }

    @Test
    void serverCertificateIsVerifiedAsConfigured() throws Exception {
        for (String kind : List.of("ec", "rsa")) {
            try (FakeEtcd etcd = FakeEtcd.startTls(new File(resource(kind + ".crt")), new File(resource(kind + ".pkcs8.key")))) {
                String bare = on(etcd.port());
                for (Map<String, String> good : List.of(Map.of("discovery-cacert", resource(kind + ".crt")),
                        Map.of("discovery-insecure-transport", "false", "discovery-insecure-skip-tls-verify", "true"),
                        Map.of("discovery-cacert", resource(kind + ".crt"), "discovery-cert", resource(kind + ".crt"), "discovery-key",
                                resource(kind + ".key")))) {
                    try (EtcdRegistry registry = registry(bare, good)) {
                        assertEquals(Optional.empty(), registry.get("k"));
                    }
                }
                assertEquals(List.of(), pauses);
                pausing = _ -> {
                    throw new InterruptedException("seen enough");
                };
                try (EtcdRegistry registry = registry("https://" + bare, Map.of())) {
                    assertThrows(InterruptedException.class, () -> registry.get("k"));
                }
                try (EtcdRegistry registry = registry("http://" + bare, Map.of("discovery-cacert", resource(kind + ".crt")))) {
                    assertThrows(InterruptedException.class, () -> registry.get("k"));
                }
                pausing = this::pause;
            }
        }
    }

    @Test
    void missingTlsFileIsNamed() {
        String message = assertThrows(DiscoveryException.class, () -> {
            try (EtcdRegistry registry = registry("https://h:1", Map.of("discovery-cacert", "/no/such/file"))) {
                registry.get("k");
            }
        }).getMessage();
        assertTrue(message.contains("/no/such/file"), message);
        assertFalse(message.contains("null"), message);
    }
}
