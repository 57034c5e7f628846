package io.tenon.top;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.tenon.api.kv.KeyPrefix;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrefixesTest {

    private static String of(String key, String rangeEnd) {
        return Prefixes.of(ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(rangeEnd));
    }

    @ParameterizedTest
    @CsvSource({"/app/user/11/name, '', /app/user/", "/app/x, '', /app/", "app/user/11, '', app/user/", "job17, '', job", "/job17, '', /job", "17, '', ''",
        "'', '', ''", "/app/user/, /app/user0, /app/user/", "/app/user/7, /app/user0, /app/user/", "/app/a/1, /app/z/1, /app/", "/a/b/c, /z, /",
        "/app/, /app0, /app/", "/a.b/c.d/e/f, '', /a.b/c.d/"})
    void prefixContainsTheWholeRange(String key, String rangeEnd, String prefix) {
        assertEquals(prefix, of(key, rangeEnd));
    }

    @Test
    void rangeWithoutAnEndHasTheEmptyPrefix() {
        assertEquals("", Prefixes.of(ByteString.copyFromUtf8("/app/user/"), KeyPrefix.UNBOUNDED));
    }

    @ParameterizedTest
    @CsvSource({"/registry/pods/shop/web, '', pods", "/registry/pods/, /registry/pods0, pods", "/registry/pods/shop/web, /registry/pods0, pods",
        "/registry/minions/n1, '', nodes", "/registry/services/specs/shop/web, '', services", "/registry/services/endpoints/shop/web, '', endpoints",
        "/registry/example.com/widgets/shop/w, '', widgets.example.com", "/registry/example.com/widgets/, /registry/example.com/widgets0, widgets.example.com",
        "/registry/configmaps/a.b/c, '', configmaps", "/registry/example.com/, /registry/example.com0,", "/registry/health, '',", "/registry//x, '',",
        "/app/jobs/x, '',"})
    void resourcesHaveTheNamesOfKubectl(String key, String rangeEnd, String resource) {
        assertEquals(Optional.ofNullable(resource), Prefixes.resource(of(key, rangeEnd)));
    }

    @ParameterizedTest
    @CsvSource({"/tenant-a/pods/shop/web, '', pods in /tenant-a", "/tenant-b/pods/, /tenant-b/pods0, pods in /tenant-b",
        "/tenant-a/minions/n1, '', nodes in /tenant-a", "/tenant-a/services/specs/shop/web, '', services in /tenant-a",
        "/tenant-a/gateway.networking.k8s.io/gateways/shop/g, '', gateways.gateway.networking.k8s.io in /tenant-a",
        "/kubernetes.io/secrets/shop/s, '', secrets in /kubernetes.io", "/clusters/a/registry/pods/shop/web, '', pods in /clusters/a/registry",
        "/clusters/a/registry/leases/pods/l, '', leases in /clusters/a/registry",
        "/clusters/a/registry/example.com/widgets/w, '', widgets.example.com in /clusters/a/registry"})
    void resourceBelowAnotherRootNamesItsCluster(String key, String rangeEnd, String resource) {
        assertEquals(Optional.of(resource), Prefixes.resource(of(key, rangeEnd)));
    }

    @ParameterizedTest
    @CsvSource({"/app/users/1, /app/users/", "/service/config/x, /service/config/", "/app/secrets/db/password, /app/secrets/",
        "/app/services/web/1, /app/services/", "/micro/registry/web/1, /micro/registry/", "/dns/example.com/www/a, /dns/example.com/",
        "/app/users/pods, /app/users/", "app/pods/a/b, app/pods/", "/a/b/c/d/e/pods/x, /a/b/", "/////, ///"})
    void ordinaryKeyIsNoResource(String key, String prefix) {
        assertEquals(prefix, of(key, ""));
        assertEquals(Optional.empty(), Prefixes.resource(prefix));
    }

    @Test
    void prefixOfAHugeKeyIsShort() {
        assertEquals("/a/", of("/a/" + "b".repeat(1 << 20) + "/c", ""));
        assertEquals("b".repeat(32), of("b".repeat(1 << 20), ""));
    }

    @Test
    void invisibleBytesAreEscaped() {
        assertEquals("/\\x1b\\x0a \\ä/", Prefixes.printable(of("/\033\n \\ä/x", "")));
    }
}
