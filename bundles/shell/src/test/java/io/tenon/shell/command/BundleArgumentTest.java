package io.tenon.shell.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Version;

class BundleArgumentTest {
    private final List<Bundle> bundles = new ArrayList<>();
    private final BundleArgument words = new BundleArgument(answering(BundleContext.class, Map.of("getBundles", bundles)));

    /** A fake whose getters return these values, and a list as an array. */
    private static <T> T answering(Class<T> type, Map<String, Object> answers) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> switch (method.getName()) {
            case "equals" -> self == arguments[0];
            case "hashCode" -> System.identityHashCode(self);
            default -> answers.get(method.getName()) instanceof List<?> list ? list.toArray(new Bundle[0]) : answers.get(method.getName());
        }));
    }

    private void bundle(String title, String symbolicName, String location) {
        bundles.add(answering(Bundle.class, Map.of("getBundleId", (long) bundles.size() + 10, "getSymbolicName", symbolicName, "getLocation", location,
                "getHeaders", new Hashtable<>(Map.of("Bundle-Name", title, "Bundle-SymbolicName", symbolicName)), "getState", Bundle.ACTIVE,
                "getVersion", new Version(0, 1, 0))));
    }

    @BeforeEach
    void install() {
        bundle("raft", "io.tenon.raft", "file:/image/bundles/3-state/tenon-raft-0.1.0.jar");
        bundle("api-grpc", "io.tenon.edge.grpc", "reference:file:/image/bundles/4-edges/tenon-api-grpc-0.1.0.jar");
        bundle("Guava: Google Core Libraries", "com.google.guava", "file:/image/bundles/1-libraries/guava-33.6.0-jre.jar");
    }

    private String run(String... line) {
        var arguments = new CommandArguments(new CommandArguments.Syntax("stop", List.of()), List.of(line), System.out);
        Bundle bundle = words.require(arguments, BundleArgument.next(arguments));
        return arguments.wantsJson() ? words.report(bundle).json() : words.name(bundle);
    }

    private String refusal(String... line) {
        return assertThrows(IllegalArgumentException.class, () -> run(line)).getMessage();
    }

    @Test
    void bundleIsFoundByEveryFormOfItsName() {
        for (String word : List.of("api-grpc", "edge.grpc", "io.tenon.edge.grpc", "tenon-api-grpc", "tenon-api-grpc-0.1.0.jar", "11")) {
            assertEquals("api-grpc", run(word), word);
        }
        assertEquals("com.google.guava", run("guava"));
        assertEquals(List.of("api-grpc", "com.google.guava", "raft"), words.names());
    }

    @Test
    void jsonContainsSymbolicName() {
        assertEquals("{\"bundle\":\"io.tenon.edge.grpc\",\"name\":\"api-grpc\"}", run("api-grpc", "--json"));
    }

    @Test
    void unknownNameSuggestsNearest() {
        assertEquals("tenon:stop: there is no bundle grpc; the nearest: api-grpc; help stop tells more", refusal("grpc"));
        assertEquals("tenon:stop: there is no bundle 99; help stop tells more", refusal("99"));
        assertEquals("tenon:stop: which bundle?; help stop tells more", refusal());
    }

    @Test
    void ambiguousNameListsBothBundles() {
        bundle("raft", "org.raft", "tenon-deploy:org.raft");
        assertEquals("tenon:stop: raft may be io.tenon.raft (10) or org.raft (13), say which by the number; help stop tells more", refusal("raft"));
        assertEquals("org.raft", run("13"));
        assertEquals("io.tenon.raft", run("io.tenon.raft"));
        assertEquals(List.of("api-grpc", "com.google.guava", "io.tenon.raft", "org.raft"), words.names());
    }

    @Test
    void loggerOfABundleIsItsRootPackage() {
        bundle("lib-tls", "io.tenon.lib.tls", "file:/image/bundles/1-libraries/tenon-lib-tls-0.1.0.jar");
        assertEquals(Map.of("io.tenon.raft", "raft", "io.tenon.edge.grpc", "api-grpc", "io.tenon.tls", "lib-tls"), words.byLogger());
    }
}
