package io.tenon.blackbox.update;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.TenonServer;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two bundles of a third party, which the kernel has never seen: {@code visitor} calls {@code greeter} through a contract of their own. Their sources are in
 * {@code src/test/resources/outside}.
 */
class OutsideBundlesIT {
    private static final int OPERATIONS_PER_SECOND = 200;
    private static final int UPDATES = 3;
    private static final String CONTRACT = "com.example.greeting.Greeter";
    private static final String NO_PROVIDER = "provided: false\nno running bundle provides " + CONTRACT;

    @TempDir
    private Path folder;
    private ImageCopy image;
    private TenonServer server;

    @Test
    void twoBundlesMeetAndAreUpdatedUnderLoad() throws IOException {
        byte[] greeter = OutsideBundle.build(folder, "contract", "greeter");
        byte[] visitor = OutsideBundle.build(folder, "contract", "visitor");
        image = ImageCopy.in(folder);
        // A good version must not be rejected because the machine is busy.
        Files.writeString(image.conf("deploy.conf"), Files.readString(image.conf("deploy.conf")).replace("self-check = 3s", "self-check = 20s"));
        try (TenonServer started = TenonServer.startFrom(image.home(), folder.resolve("node.etcd"))) {
            server = started;
            deploy("visitor", visitor, 0);
            assertMistakesAreExplained();
            deploy("greeter", greeter, 0);
            awaitGreetings(0, 0);
            updateEachUnderLoad(greeter, visitor);
            assertOnlyTwoCopiesOfTheContractAreLoaded();
            Files.delete(image.deployed("greeter.jar"));
            server.awaitPrinted("\"msg\":\"bundle removed from the deploy folder\",\"bundle\":\"com.example.greeter\"");
            assertTrue(ask().startsWith(NO_PROVIDER));
        }
    }

    private void assertMistakesAreExplained() {
        String answers = ask();
        assertTrue(answers.startsWith(NO_PROVIDER), answers);
        assertTrue(answers.contains("Guestbook.visitors uses com.example.visitor.Visitor, which is private to its bundle"), answers);
        assertTrue(answers.contains("the kernel has its own slot for io.tenon.api.kv.KeyValues"), answers);
    }

    private void updateEachUnderLoad(byte[] greeter, byte[] visitor) throws IOException {
        try (PacedLoad load = new PacedLoad(server, OPERATIONS_PER_SECOND)) {
            for (int update = 1; update <= UPDATES; update++) {
                deploy("greeter", greeter, update);
                awaitGreetings(update, update - 1);
                deploy("visitor", visitor, update);
                awaitGreetings(update, update);
            }
            load.awaitOperations(OPERATIONS_PER_SECOND);
            assertEquals(List.of(), load.wrong());
        }
        String log = server.log();
        assertFalse(log.contains("a greeting failed"), log);
        for (String bundle : List.of("greeter", "visitor")) {
            assertEquals(UPDATES + 1, Pattern.compile(bundle + " [0-9.]+ starts").matcher(log).results().count(), "an update restarted the other bundle");
        }
    }

    /** Each version of each bundle has loaded its own copy, which stays as long as its class loader. */
    private void assertOnlyTwoCopiesOfTheContractAreLoaded() {
        Await.until("the old class loaders to be collected", () -> {
            jcmd("GC.run");
            return jcmd("VM.class_hierarchy " + CONTRACT).lines().filter(line -> line.contains(CONTRACT)).count() == 2;
        });
    }

    private String jcmd(String command) {
        return CommandResult.of(Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(), Long.toString(server.pid()), command).ok();
    }

    private String ask() {
        return server.shell().run("visitor:ask").ok();
    }

    private static String version(int update) {
        return "1.0." + update;
    }

    private void deploy(String name, byte[] jar, int update) throws IOException {
        image.deploy(name + ".jar", ImageCopy.version(jar, version(update)));
        server.awaitPrinted("\"text\":\"" + name + " " + version(update) + " runs\"");
    }

    private void awaitGreetings(int greeterUpdate, int visitorUpdate) {
        String greeting = "greeter " + version(greeterUpdate) + " says hello to visitor " + version(visitorUpdate);
        server.awaitPrinted(greeting + " at once");
        server.awaitPrinted(greeting + " later");
    }
}
