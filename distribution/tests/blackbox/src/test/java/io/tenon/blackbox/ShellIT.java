package io.tenon.blackbox;

import static io.tenon.harness.TestedBuild.VERSION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tenon.harness.OperatorShell;
import io.tenon.servers.Await;
import io.tenon.servers.ChildProcess;
import io.tenon.servers.CommandResult;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code bin/tenon shell} beside a running server: commands given with {@code -c}, and those typed at a terminal. The server formats the output of a command,
 * so tests of that output use its socket and do not start the program.
 */
class ShellIT {
    private static final List<String> COMMANDS = List.of("status", "members", "bundles", "storage", "raft", "leases", "watchers", "config", "log",
            "diag", "top", "slow", "allow", "limits", "compare", "deleted", "undelete", "undo", "choices", "rollout", "help");

    @RegisterExtension
    private static final SharedServer SHARED = new SharedServer();
    private static final TenonServer SERVER = SHARED.server();
    private static final EtcdClient CLIENT = SHARED.client();

    @TempDir
    private Path home;

    @BeforeAll
    static void putKeys() throws Exception {
        for (int key = 0; key < 25; key++) {
            CLIENT.putOk("shell/" + key, EtcdClient.bytes("value"));
        }
    }

    private static String ok(String command) {
        CommandResult answer = SERVER.shell().run(command);
        assertEquals(0, answer.exitCode(), command + ": " + answer.output());
        return answer.output();
    }

    private static JsonObject json(String command) {
        String text = ok(command + " --json");
        assertEquals(1, text.lines().count(), "one line: " + text);
        return JsonParser.parseString(text).getAsJsonObject();
    }

    private static String refused(String command) {
        return refusal(SERVER.shell().run(command), command);
    }

    private static String refusal(CommandResult answer, String command) {
        assertEquals(1, answer.exitCode(), command + ": " + answer.output());
        assertEquals(1, answer.output().lines().count(), "one line: " + answer.output());
        return answer.output().strip();
    }

    /** The commands print text, JSON, an answer of Gogo, and a result after some work. */
    @Test
    void programPrintsOutputUnchanged() {
        for (String command : List.of("help", "help --json", "lb")) {
            assertEquals(new CommandResult(0, ok(command), ""), SERVER.shell().runProgram(command), command);
        }
        assertTrue(SERVER.shell().runProgram("storage verify").ok().contains("each has its row"));
    }

    @Test
    void filesAndPipesGetTheOutputOfAllKindsOfCommands() throws Exception {
        Path file = home.resolve("output");
        for (String command : List.of("help", "rollout history", "lb", "list", "felix:help head", "lb | grep -E 'wal|mvcc' | head -n 5")) {
            assertEquals("", ok(command + " > " + file), command);
            assertEquals(ok(command), Files.readString(file), command);
        }
        assertEquals(2, Files.readAllLines(file).size());
        refused("rollout nonsense > " + file);
        assertEquals(2, Files.readAllLines(file).size());
        assertEquals(ok("lb"), ok("list"));
    }

    @Test
    void restartMakesNoChoiceAndIsInTheTailOfTheLog() {
        String choices = ok("choices");
        assertTrue(ok("restart watch").startsWith("watch " + VERSION + " runs after "));
        assertEquals(choices, ok("choices"));
        assertTrue(ok("log tail | grep restarted").contains("io.tenon.watch"));
        assertEquals(2, json("log tail 2").getAsJsonArray("lines").size());
        assertTrue(refused("restart runtime").contains("restarts only with the node"));
        assertTrue(refused("restart org.apache.felix.gogo.runtime").contains("it runs this command"));
    }

    @Test
    void programReadsItsInputAndGoesOnAfterAFailure() {
        CommandResult answer = CommandResult.of(OperatorShell.command(SERVER.dataDirectory()), Map.of(), "nonsense\nhelp\n");
        assertEquals(1, answer.exitCode(), answer.output());
        assertTrue(answer.out().startsWith("Command not found: nonsense") && answer.out().endsWith(ok("help")), answer.output());
    }

    @Test
    void everyCommandPrintsTextAndJson() {
        for (String command : COMMANDS) {
            String text = ok(command);
            assertTrue(text.lines().allMatch(line -> line.length() <= 160), command + " is too wide:\n" + text);
            assertFalse(text.lines().anyMatch(line -> line.endsWith(" ")), command + " has blanks at an end:\n" + text);
            assertTrue(json(command).size() > 0, command);
        }
        String help = ok("help");
        for (String command : COMMANDS) {
            assertTrue(help.contains("\n" + command + " "), command + " is not in help");
            assertTrue(ok("help " + command).contains("\nexample"), command + " has no example");
        }
        assertTrue(ok("lb").contains("|shell (" + VERSION + ")"), "Gogo's commands are there, too");
    }

    @Test
    void examplesOfAllCommandsWork() {
        for (JsonElement command : json("help").getAsJsonArray("commands")) {
            ok(command.getAsJsonObject().get("example").getAsString());
        }
        // One of them has stopped it.
        ok("start raft-prevote");
    }

    @Test
    void commandOutputMatchesServerState() throws Exception {
        CLIENT.ok("Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setID(0x77).setTTL(600).build());
        JsonObject status = json("status");
        assertEquals("leader", status.get("role").getAsString());
        assertEquals(CLIENT.all().getHeader().getRevision(), status.get("revision").getAsLong());
        assertEquals(CLIENT.all().getCount(), json("storage").get("keys").getAsLong());
        assertEquals(status.get("leader"), json("members").getAsJsonArray("members").get(0).getAsJsonObject().get("id"));
        assertEquals(0, json("raft").getAsJsonArray("peers").get(0).getAsJsonObject().get("behind").getAsLong());
        JsonObject lease = json("leases").getAsJsonArray("leases").get(0).getAsJsonObject();
        assertEquals("0000000000000077", lease.get("lease").getAsString());
        assertEquals(600, lease.get("ttlSeconds").getAsLong());
        assertEquals(600, json("leases 77").get("ttlSeconds").getAsLong());
        assertTrue(json("bundles").getAsJsonArray("bundles").asList().stream().map(bundle -> bundle.getAsJsonObject().get("bundle").getAsString())
                .toList().containsAll(List.of("io.tenon.mvcc", "io.tenon.raft", "io.tenon.shell")));
        JsonObject slow = json("slow").getAsJsonArray("slow").get(0).getAsJsonObject();
        double parts = Stream.of("ringMillis", "commitMillis", "applyMillis", "answerMillis").mapToDouble(part -> slow.get(part).getAsDouble()).sum();
        assertEquals(slow.get("totalMillis").getAsDouble(), parts, 0.001);
        assertEquals(0, json("watchers").get("total").getAsLong());
    }

    @Test
    void storeIsVerifiedWhileServing() throws Exception {
        // Each has one revision.
        long keys = CLIENT.all().getCount();
        JsonObject check = json("storage verify");
        assertEquals("sound", check.get("outcome").getAsString());
        assertEquals(keys, check.get("indexKeys").getAsLong());
        assertTrue(ok("storage verify").contains(keys + " keys, " + keys + " revisions; each has its row"));
    }

    @Test
    void settingsAreChangedAtRunTime() {
        assertTrue(ok("config set log-level debug").startsWith("log-level  debug\n"));
        assertTrue(ok("log").lines().anyMatch(line -> line.matches("root +debug")));
        assertTrue(ok("config set auto-compaction-retention 2h").startsWith("auto-compaction-retention  2h\n"));
        assertTrue(ok("config").lines().anyMatch(line -> line.matches("auto-compaction-retention +2h +0 +live")));
        assertTrue(refused("config set auto-compaction-retention soon").contains("invalid duration \"soon\""));
        assertTrue(refused("config set election-timeout 5000").contains("is read only at start"));
        assertTrue(refused("config set nonsense 5").contains("there is no flag nonsense"));
        assertTrue(refused("log loud").contains("there are debug, info, warn, error"));
    }

    @Test
    void diagReportsMissingParts() {
        assertEquals("nothing is missing\n", ok("diag"));
        assertEquals("Warning: Stopping lease ends this member's service to clients.\nlease stopped\nThis change ends at the node's next start.\n",
                ok("stop lease"));
        String missing = ok("diag");
        assertTrue(missing.contains("the lease service") && missing.lines().anyMatch(line -> line.matches("lease +- +the bundle is stopped")), missing);
        assertTrue(ok("diag --json").contains("{\"missing\":\"io.tenon.lease\",\"whoWaits\":null,\"reason\":\"the bundle is stopped\",\"name\":\"lease\"}"));
        assertTrue(ok("diag lease").contains("lease does not run: "));
        assertEquals("top runs, and has no problem\n", ok("diag top"));
        assertTrue(refused("diag leese").contains("there is no bundle leese"));
        ok("start lease");
        Await.value("the lease service", () -> ok("diag"), "nothing is missing\n"::equals);
    }

    @Test
    void errorsPrintOneLineAndSetExitCode() {
        assertEquals("Command not found: nonsense", refusal(SERVER.shell().runProgram("nonsense"), "nonsense"));
        assertEquals("tenon:storage: does not know nonsense; help storage tells more", refused("storage nonsense"));
        assertEquals("tenon:leases: --limit takes a number, not many; help leases tells more", refused("leases --limit many"));
        assertEquals("there is no lease 5", refusal(SERVER.shell().runProgram("leases 5"), "leases 5"));
        assertTrue(refused("storage swap nothing").contains("no engine nothing is deployed"));
        assertTrue(refused("stop io.tenon.no.such.bundle").contains("there is no bundle io.tenon.no.such.bundle"));
    }

    @Test
    void shellSocketIsPrivateAndOpensNoPort() throws IOException {
        Path socket = SERVER.dataDirectory().resolve("member/tenon/shell/socket");
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(socket)));
        assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(socket.getParent())));
    }

    /** Ctrl-D lists the completions, so each Ctrl-C arrives while the shell is busy. */
    @Test
    void ctrlCDiscardsExactlyOneLine() throws Exception {
        int lines = 200;
        try (PseudoTerminal terminal = new PseudoTerminal(OperatorShell.command(SERVER.dataDirectory()), home)) {
            terminal.await("default> ");
            for (int line = 0; line < lines; line++) {
                terminal.type("members");
                terminal.await("members");
                terminal.type(PseudoTerminal.CTRL_D + PseudoTerminal.CTRL_C);
                terminal.await("default> ");
            }
            terminal.type(PseudoTerminal.CTRL_D);
            assertEquals(0, terminal.exitCode());
            assertEquals(lines + 1, Pattern.compile("default> ").matcher(terminal.text()).results().count());
        }
    }

    @Test
    void terminalHasCompletionAndHistory() throws Exception {
        try (PseudoTerminal terminal = new PseudoTerminal(OperatorShell.command(SERVER.dataDirectory()), home)) {
            terminal.await("default> ");
            terminal.type("stora\t");
            terminal.await("storage ");
            terminal.type("swap \t");
            terminal.await("rocksdb");
            terminal.type(PseudoTerminal.CTRL_C);
            terminal.await("default> ");
            terminal.type("members\r");
            terminal.await("PEER URLS");
            terminal.await("default> ");
            terminal.type(PseudoTerminal.CTRL_P);
            terminal.await("members");
            terminal.type(PseudoTerminal.CTRL_D + PseudoTerminal.CTRL_C);
            terminal.await("default> ");
            terminal.type(PseudoTerminal.CTRL_D);
            assertEquals(0, terminal.exitCode());
        }
        assertTrue(Files.readString(home.resolve(".tenon_history")).contains("members"));
        try (PseudoTerminal again = new PseudoTerminal(OperatorShell.command(SERVER.dataDirectory()), home)) {
            again.await("default> ");
            again.type(PseudoTerminal.CTRL_P);
            again.await("members");
            again.type("\r");
            again.await("PEER URLS");
        }
    }

    @Test
    void promptAsksBeforeItStopsANeededPart() throws Exception {
        try (PseudoTerminal terminal = new PseudoTerminal(OperatorShell.command(SERVER.dataDirectory()), home)) {
            for (String reply : List.of("\r", "n\r", PseudoTerminal.CTRL_C, "y\r")) {
                terminal.await("default> ");
                terminal.type("stop lease\r");
                terminal.await("ends this member's service");
                terminal.await("Continue? [y/N] ");
                assertEquals("nothing is missing\n", ok("diag"));
                terminal.type(reply);
                terminal.await(reply.startsWith("y") ? "lease stopped" : "nothing was changed");
            }
        } finally {
            ok("start lease");
        }
    }

    @Test
    void promptCompletesAvailableBundlesAndPaths() throws Exception {
        Files.createFile(Files.createDirectory(home.resolve("fixes")).resolve("lease-fix.jar"));
        Map<String, String> completions = Map.of("start delete-l\t", "delete-limit ", "headers raft-ch\t", "raft-checkquorum ",
                "update lease " + home + "/fi\tle\t", "fixes/lease-fix.jar ");
        try (PseudoTerminal terminal = new PseudoTerminal(OperatorShell.command(SERVER.dataDirectory()), home)) {
            for (Map.Entry<String, String> completion : completions.entrySet()) {
                terminal.await("default> ");
                terminal.type(completion.getKey());
                terminal.await(completion.getValue());
                terminal.type(PseudoTerminal.CTRL_C);
            }
        }
    }

    @Test
    void controlCEndsCommandButNotSession() throws Exception {
        for (int large = 0; large < 20; large++) {
            CLIENT.putOk("large/" + large, EtcdClient.bytes("x".repeat(1 << 20)));
        }
        try (PseudoTerminal terminal = new PseudoTerminal(OperatorShell.command(SERVER.dataDirectory()), home)) {
            terminal.await("default> ");
            // Takes as many seconds as there are large values.
            terminal.type("storage verify --rate 1\r");
            terminal.await(" rows  ");
            terminal.type(PseudoTerminal.CTRL_C);
            terminal.await("interrupted");
            terminal.await("default> ");
            terminal.type("storage verify\r");
            terminal.await("each has its row");
        }
    }

    @Test
    void lostServerIsReportedInOneLine() throws Exception {
        OperatorShell shell = SERVER.shell();
        try (PseudoTerminal terminal = new PseudoTerminal(OperatorShell.command(SERVER.dataDirectory()), home)) {
            terminal.await("default> ");
            SERVER.stop();
            terminal.type("status\r");
            terminal.await("tenon shell: the node closed the connection");
            assertEquals(2, terminal.exitCode());
            CommandResult unanswered = shell.runProgram("status");
            assertEquals(2, unanswered.exitCode());
            assertTrue(unanswered.output().contains("no node answers"), unanswered.output());
            assertEquals(1, unanswered.output().lines().count(), unanswered.output());
        } finally {
            SERVER.stop();
            SERVER.start();
        }
    }

    /**
     * A program in a pseudo-terminal, which {@code script} provides. Without that the test is skipped. A thread of its own collects the output.
     */
    private static final class PseudoTerminal implements AutoCloseable {
        static final String CTRL_C = "\u0003";
        static final String CTRL_D = "\u0004";
        /** The previous line, like the up arrow. */
        static final String CTRL_P = "\u0010";
        private static final long WAIT_SECONDS = 60;
        private static final Pattern ORDER = Pattern.compile("\u001b(\\[[0-9;?]*[A-Za-z]|[=>])");

        private final Process process;
        private final OutputStream keys;
        private final StringBuilder shown = new StringBuilder();
        private final Thread reader;
        /** Output before this position has been awaited already. */
        private int seen;

        /** @param home where the program stores files of its user */
        PseudoTerminal(List<String> program, Path home) throws IOException {
            String line = program.stream().map(word -> "'" + word + "'").collect(Collectors.joining(" "));
            // A test that runs in the background inherits an ignored Ctrl-C; a program in a terminal does not.
            String command = "stty rows 40 columns 120; exec env --default-signal=INT " + line;
            ProcessBuilder builder = ChildProcess.builder(EtcdPrograms.program("script").toString(), "--quiet", "--return", "--command", command, "/dev/null")
                    .redirectErrorStream(true);
            builder.environment().put("HOME", home.toString());
            builder.environment().put("TERM", "xterm");
            process = builder.start();
            keys = process.getOutputStream();
            reader = Thread.ofPlatform().daemon().name("terminal").start(this::read);
        }

        private void read() {
            try (InputStream in = process.getInputStream()) {
                byte[] piece = new byte[4096];
                for (int length = in.read(piece); length >= 0; length = in.read(piece)) {
                    synchronized (shown) {
                        shown.append(new String(piece, 0, length, StandardCharsets.UTF_8));
                        shown.notifyAll();
                    }
                }
            } catch (IOException gone) {
                synchronized (shown) {
                    shown.append("<").append(gone.getMessage()).append(">");
                }
            }
        }

        void type(String text) throws IOException {
            keys.write(text.getBytes(StandardCharsets.UTF_8));
            keys.flush();
        }

        /** Waits until this text appears after the last awaited one. */
        void await(String text) throws InterruptedException {
            long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS);
            synchronized (shown) {
                while (text().indexOf(text, seen) < 0) {
                    if (System.nanoTime() - until > 0) {
                        throw new AssertionError("not within " + WAIT_SECONDS + " s: \"" + text + "\" in:\n" + text());
                    }
                    shown.wait(100);
                }
                seen = text().indexOf(text, seen) + text.length();
            }
        }

        /** The output without control sequences. */
        private String text() {
            return ORDER.matcher(shown).replaceAll("");
        }

        int exitCode() throws InterruptedException {
            if (!process.waitFor(WAIT_SECONDS, TimeUnit.SECONDS)) {
                throw new AssertionError("the program does not end:\n" + shown);
            }
            reader.join();
            return process.exitValue();
        }

        @Override
        public void close() {
            process.descendants().forEach(ProcessHandle::destroy);
            process.destroyForcibly().onExit().join();
        }
    }
}
