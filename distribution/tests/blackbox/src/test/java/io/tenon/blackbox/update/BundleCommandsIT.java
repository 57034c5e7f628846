package io.tenon.blackbox.update;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tenon.blackbox.TenonServer;
import io.tenon.blackbox.TenonUtil;
import io.tenon.harness.OperatorShell;
import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The commands of Tenon and of Felix that change bundles, on one server. Each test leaves the bundles as it has found them. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class BundleCommandsIT {
    private static final String TEMPORARY = "This change ends at the node's next start; --keep makes it last.";

    @TempDir
    private static Path folder;
    private static TenonServer server;

    @BeforeAll
    static void start() {
        server = TenonServer.start(folder.resolve("data"));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static String ok(String command) {
        return server.shell().run(command).ok();
    }

    private static void assertContains(String expected, String text) {
        assertTrue(text.contains(expected), () -> "no \"" + expected + "\" in:\n" + text);
    }

    private static void assertFails(String reason, String... script) {
        CommandResult result = server.shell().runAll(List.of(script));
        assertEquals(1, result.exitCode(), List.of(script) + ": " + result.output());
        assertContains(reason, result.output());
    }

    private static List<JsonObject> list(String name) {
        return JsonParser.parseString(ok("bundles --json")).getAsJsonObject().getAsJsonArray(name).asList().stream().map(JsonElement::getAsJsonObject).toList();
    }

    private static String field(String bundle, String field) {
        return list("bundles").stream().filter(row -> row.get("name").getAsString().equals(bundle)).map(row -> row.get(field).getAsString()).findFirst()
                .orElse("not installed");
    }

    private static Path write(String name, byte[] jar) throws IOException {
        return Files.setPosixFilePermissions(Files.write(folder.resolve(name), jar), PosixFilePermissions.fromString("rw-r--r--"));
    }

    private static CommandResult program(String... arguments) {
        return CommandResult.of(OperatorShell.command(server.dataDirectory(), arguments));
    }

    @Test
    void everyBundleHasARoleAndAWholeDescription() {
        String text = ok("bundles --all");
        for (JsonObject bundle : Stream.concat(list("bundles").stream(), list("available").stream()).toList()) {
            String role = bundle.get("role").getAsString();
            assertEquals(bundle.get("name").getAsString().startsWith("lib-"), role.equals("Libraries"), bundle.toString());
            String group = text.substring(text.indexOf(bundle.has("id") ? role + ":\n" : "AVAILABLE TO START")).split("\n\n", 2)[0];
            assertContains(bundle.get("description").getAsString(), group);
        }
        assertContains("StorageEngine", ok("bundles --contracts"));
    }

    @Test
    void temporaryStopIsMissingAndKeptStopIsNot() {
        assertEquals("raft-prevote stopped\n" + TEMPORARY, ok("stop raft-prevote"));
        assertEquals("runs (profile full)", field("raft-prevote", "afterRestart"));
        assertContains("the bundle is stopped", ok("diag"));

        assertContains("\"temporary\":false", ok("stop raft-prevote --keep --json"));
        assertEquals("", field("raft-prevote", "afterRestart"));
        assertContains("nothing is missing", ok("diag"));
        assertContains("raft-prevote  stop", ok("choices"));

        ok("choices reset io.tenon.raft.prevote");
        assertEquals("active", field("raft-prevote", "state"));
        assertFails("no choice is kept for raft-prevote", "choices reset raft-prevote");
    }

    @Test
    void availableProtectionStartsAndWarnsOfItsEnd() {
        assertEquals("not installed", field("delete-limit", "state"));
        assertFails("the nearest: delete-limit", "start delete-limt");
        assertContains("delete-limit active", ok("start delete-limit --keep"));
        assertContains("ends a protection", field("delete-limit", "stopWarning"));
        assertFails("an earlier command", "nonsense", "choices reset --all");
        assertContains("Warning: The reset stops delete-limit", ok("choices reset --all"));
        assertNotEquals("active", field("delete-limit", "state"));
    }

    @Test
    void olderJarFromAUrlIsKeptWithAWarning() throws IOException {
        String update = "update top " + write("top.jar", ImageCopy.version(ImageCopy.jar("top"), "0.0.1")).toUri();
        assertContains(TEMPORARY, ok(update));
        assertContains("(shipped)", field("top", "afterRestart"));
        ok("update top --keep");
        assertEquals(List.of("0.0.1", "kept", ""), List.of(field("top", "version"), field("top", "source"), field("top", "afterRestart")));
        assertContains("Warning: ", ok("diag"));
        ok("choices reset top");
        assertEquals("shipped", field("top", "source"));
    }

    @Test
    void resetGivesAFlagItsConfiguredValue() {
        String before = ok("config");
        ok("config set auto-compaction-retention 2h --keep");
        assertContains("auto-compaction-retention  set 2h", ok("choices"));
        assertContains(TEMPORARY, ok("config set auto-compaction-retention 0"));
        assertEquals("auto-compaction-retention  2h", ok("config set auto-compaction-retention 2h"));
        ok("choices reset auto-compaction-retention");
        assertEquals(before, ok("config"));
    }

    @Test
    void scriptStopsNoNeededPartAfterAFailure() {
        for (String command : List.of("stop storage-mvstore", "felix:stop top wal", "uninstall watch", "refresh lease", "stop listener", "stop 0",
                "stop org.apache.felix.scr")) {
            assertFails("an earlier command of this script has failed", "storage swap rockdb --wait", command);
        }
        assertFails("an earlier command", "nonsense | cat; stop wal");
        assertContains("nothing is missing", ok("diag"));
        assertFails("storage-memory stopped", "nonsense", "stop storage-memory", "start storage-memory");
        assertEquals(new CommandResult(1, "Command not found: nonsense\n", ""), program("-e", "-c", "nonsense", "-c", "status"));
    }

    @Test
    void felixCommandsTakeNamesAndIds() {
        for (String bundle : List.of("metrics", field("metrics", "id"), "(${.context} bundle " + field("metrics", "id") + ")")) {
            assertEquals(3, ok("lb " + bundle).lines().count());
            assertContains("Bundle-SymbolicName = io.tenon.metrics", ok("headers " + bundle));
            assertContains("io.tenon.api", ok("felix:inspect req osgi.wiring.package " + bundle));
            assertContains("is level 4", ok("bundlelevel " + bundle));
            ok("resolve " + bundle);
            ok("felix:stop " + bundle);
            assertEquals("runs (profile full)", field("metrics", "afterRestart"));
            ok("felix:start " + bundle);
            assertEquals("refreshed metrics", ok("refresh " + bundle));
            assertEquals("active", field("metrics", "state"));
        }
        ok("refresh");
        assertTrue(ok("felix:help felix:uninstall").startsWith("uninstall BUNDLE"));
        assertContains("scope: gogo", ok("felix:help grep"));
        assertContains("felix:lb", ok("felix:help"));
    }

    @Test
    void installedBundleIsPartOfThePlan() throws IOException {
        String id = ok("install " + write("engine.jar", ImageCopy.template())).replace("Bundle ID: ", "");
        assertEquals("Bundle ID: " + id, ok("install " + write("engine.jar", ImageCopy.template())));
        assertContains("\"temporary\":true", ok("start " + id + " --json"));
        ok("uninstall com.example.storage");
        assertFails("there is no bundle", "lb " + id);
    }

    @Test
    void failedFelixCommandsChangeNothing() throws IOException {
        Path broken = write("broken.jar", ImageCopy.withManifest(ImageCopy.version(ImageCopy.jar("lease"), "99.0.0"),
                text -> text.replace("Bundle-Name:", "Bundle-Activator: no.Such\r\nBundle-Name:")));
        String before = ok("lb");
        assertFails("no.Such", "felix:update lease " + broken.toUri());
        assertFails("there is no such file", "install " + folder.resolve("absent.jar"));
        assertFails("there is no bundle nosuch", "headers nosuch | cat");
        assertFails("capability or requirement", "inspect sideways service");
        for (String bundle : List.of("com.google.protobuf", "runtime", "lib-json", "0")) {
            assertFails("keeps its kernel and libraries", "refresh " + bundle);
        }
        assertFails("stop it instead", "uninstall shell");
        assertFails("without supervision", "frameworklevel 2");
        assertFails("cannot run above", "bundlelevel -s 99 wal");
        assertEquals(before, ok("lb"));
    }

    /** An updated shell has a class loader of its own. The next test's restart ends that. */
    @Test
    @Order(Integer.MAX_VALUE - 1)
    void addedCommandSurvivesAnUpdateOfTheShell() {
        assertContains(" runs after ", program("-c", "restart shell").ok());
        assertContains("the node closed the connection", program("-c", "update shell").err());
        assertContains("no rollout", program("-c", "rollout history").ok());
    }

    /** Runs last, because its failure would leave the other tests without a shell. */
    @Test
    @Order(Integer.MAX_VALUE)
    void stoppedShellComesBackAlsoAfterARestart() {
        assertFails("it runs this command", "stop org.apache.felix.gogo.runtime");
        assertContains("shell stopped", ok("stop shell --keep"));
        assertShellStartsAgain();
        server.stop();
        server.start();
        assertShellStartsAgain();

        Object[] reset = {"choices", "reset", "shell", "--data-dir", server.dataDirectory().toString()};
        assertContains("a member runs on", TenonUtil.run(reset).err());
        server.stop();
        assertEquals("removed: shell, stop", TenonUtil.run(reset).ok());
        server.start();
        assertEquals("no choices are kept", ok("choices"));
    }

    private static void assertShellStartsAgain() {
        CommandResult result = program("-c", "status");
        assertEquals(0, result.exitCode(), result.output());
        assertContains("its shell was stopped", result.err());
    }
}
