package io.tenon.blackbox.update;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.TenonServer;
import io.tenon.servers.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Felix's own bundles from Maven Central in the folder {@code deploy}. The shipped SCR and Gogo have optional imports of their packages. */
class StandardBundlesIT {
    /** Each may use the packages of those before it. */
    private static final List<String> NAMES = List.of("log", "metatype", "eventadmin");
    private static final String WORKS = "the standard services work";
    private static final String TOOL_STARTS = "a tool starts beside ";

    @TempDir
    private Path folder;

    private static Path jar(String name) {
        return Path.of("target/standard-bundles/org.apache.felix." + name + ".jar");
    }

    @Test
    void servicesWorkLiveAndAfterARestartAndCanBeRemoved() throws Exception {
        ImageCopy image = ImageCopy.withShortPoll(folder);
        try (TenonServer server = TenonServer.startFrom(image.home(), folder.resolve("a.etcd"))) {
            server.shell().run("status").ok();
            for (String name : NAMES) {
                image.deploy(name + ".jar", Files.readAllBytes(jar(name)));
                server.awaitPrinted("\"file\":\"" + name + ".jar\",\"state\":\"deployed\"");
            }
            image.deploy("user.jar", OutsideBundle.build(folder, NAMES.stream().map(StandardBundlesIT::jar).toList(), "standard-user"));
            server.awaitPrinted(WORKS);
            image.deploy("webconsole.jar", Files.readAllBytes(jar("webconsole")));
            server.awaitPrinted("it needs the packages jakarta.servlet, ");
            assertUnharmed(server);
        }
        try (TenonServer server = TenonServer.startFrom(image.home(), folder.resolve("a.etcd"))) {
            server.awaitPrinted(WORKS);
            assertUnharmed(server);
            remove(server, image.deployed("user.jar"), "com.example.standard");
            for (String name : NAMES.reversed()) {
                remove(server, image.deployed(name + ".jar"), "org.apache.felix." + name);
            }
            assertUnharmed(server);
        }
    }

    /** MetaType reads the entries of all bundles, which resolves them. Felix then aborts the start of a tool that waits to be resolved at that moment. */
    @Test
    void toolsAreResolvedBeforeTheyStart() throws Exception {
        ImageCopy image = ImageCopy.withShortPoll(folder);
        image.deploy("observer.jar", OutsideBundle.build(folder, "tool-observer"));
        try (TenonServer server = TenonServer.startFrom(image.home(), folder.resolve("a.etcd"))) {
            server.shell().run("status").ok();
            server.awaitPrinted(TOOL_STARTS);
            assertEquals(List.of(), server.log().lines().filter(line -> line.contains(TOOL_STARTS) && !line.contains(TOOL_STARTS + "0 ")).toList());
        }
    }

    private static void remove(TenonServer server, Path file, String bundle) throws Exception {
        Files.delete(file);
        Await.until("the removal of " + bundle, () -> !server.shell().run("felix:lb -s").ok().contains(bundle));
    }

    private static void assertUnharmed(TenonServer server) throws Exception {
        for (String command : List.of("update lease", "status", "diag")) {
            server.shell().run(command).ok();
        }
        try (EtcdClient client = new EtcdClient(server)) {
            client.putOk("key", EtcdClient.bytes("value"));
        }
        for (String harm : List.of("NoClassDefFoundError", "this start takes longer", "\"level\":\"error\"")) {
            assertFalse(server.log().contains(harm), server::log);
        }
    }
}
