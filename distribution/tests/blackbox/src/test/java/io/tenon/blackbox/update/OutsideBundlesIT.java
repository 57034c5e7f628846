package io.tenon.blackbox.update;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.TenonServer;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two bundles of a third party, which the kernel has never seen: {@code visitor} calls {@code greeter} through a contract of their own. Both have flags, and
 * {@code greeter} has a command of {@code tenon util}. Their sources are in {@code src/test/resources/outside}.
 */
class OutsideBundlesIT {
    private static final int OPERATIONS_PER_SECOND = 200;
    private static final int UPDATES = 3;
    private static final String CONTRACT = "com.example.greeting.Greeter";
    private static final String NO_PROVIDER = "provided: false\nno running bundle provides " + CONTRACT;
    private static final String GREETER_PIN = "first-secret";
    private static final String VISITOR_PIN = "the-second-secret";

    private static byte[] greeter;
    /** A later version, which adds the flag {@code greeter-marks}. */
    private static byte[] greeterWithMarks;
    private static byte[] visitor;

    @TempDir
    private Path folder;
    private ImageCopy image;
    private TenonServer server;

    @BeforeAll
    static void build(@TempDir Path projects) throws IOException {
        greeter = OutsideBundle.build(projects, "contract", "greeter");
        greeterWithMarks = OutsideBundle.build(projects, "contract", "greeter", "greeter-marks");
        visitor = OutsideBundle.build(projects, "contract", "visitor");
    }

    @BeforeEach
    void install() throws IOException {
        image = ImageCopy.withShortPoll(folder);
    }

    @AfterEach
    void stop() {
        if (server != null) {
            server.close();
        }
    }

    @Test
    void twoBundlesMeetAndAreUpdatedUnderLoad() throws IOException {
        server = TenonServer.startFrom(image.home(), Map.of("ETCD_GREETER_WORD", "howdy", "ETCD_GREETER_MARKS", "2"), folder.resolve("node.etcd"));
        deploy("visitor", visitor, 0);
        assertMistakesAreExplained();
        deploy("greeter", greeter, 0);
        awaitGreetings("howdy", 0, 0);
        assertFalse(config().contains("greeter-marks"));
        updateEachUnderLoad();
        assertConfigShows("greeter-marks +2 +0");
        assertOnlyTwoCopiesOfTheContractAreLoaded();
        assertTrue(tenon("util", "--help").ok().contains("Prints a greeting."));
        assertEquals("hello to Ada", tenon("util", "greet", "Ada").ok().strip());
        Files.delete(image.deployed("greeter.jar"));
        server.awaitPrinted("\"msg\":\"bundle removed from the deploy folder\",\"bundle\":\"com.example.greeter\"");
        assertTrue(ask().startsWith(NO_PROVIDER));
        assertFalse(config().contains("greeter-"));
        assertEquals(1, tenon("util", "greet", "Ada").exitCode());
    }

    @Test
    void flagsComeFromCommandLineAndVariables() throws IOException {
        deployBeforeStart();
        String help = tenon("--help").output();
        assertTrue(help.matches("(?s).*--greeter-word 'hello'\\s+the word of a greeting.*--visitor-pin.*"), help);
        server = TenonServer.startFrom(image.home(), Map.of("ETCD_VISITOR_PIN", VISITOR_PIN), folder.resolve("node.etcd"),
                "--greeter-word=moin", "--greeter-pin", GREETER_PIN);
        awaitGreetings("moin", 0, 0);
        assertConfigShows("greeter-word +moin +hello");
        String bundles = server.shell().run("bundles").ok();
        assertTrue(Pattern.compile("[0-9]+ +\\S*greeter +1.0.0 +active +deployed").matcher(bundles).find(), bundles);
        assertOnlyTheBundlesSeeTheirPins();
    }

    @Test
    void addedFlagComesFromTheFileAsItIsNow() throws IOException {
        deployBeforeStart();
        Path data = folder.resolve("node.etcd");
        String url = "http://127.0.0.1:" + FreePorts.next();
        String settings = String.join("\n", "data-dir: " + data, "listen-client-urls: " + url, "advertise-client-urls: " + url,
                "listen-peer-urls: http://127.0.0.1:0", "greeter-word: ciao", "greeter-pin: " + GREETER_PIN, "visitor-pin: " + VISITOR_PIN, "");
        Path file = Files.writeString(folder.resolve("etcd.yml"), settings);
        server = TenonServer.startFrom(image.home(), data, "--config-file", file.toString());
        awaitGreetings("ciao", 0, 0);
        Files.writeString(file, settings + "greeter-marks: many\n");
        image.deploy("greeter.jar", ImageCopy.version(greeterWithMarks, version(1)));
        server.awaitPrinted("greeter 1.0.1 cannot use its flags");
        assertTrue(server.log().contains("correct that or remove the jar before the next start"), server.log());
        assertTrue(ask().contains("greeter 1.0.0 says ciao to the shell"));
        assertFalse(config().contains("greeter-marks"));
        Files.writeString(file, settings + "greeter-marks: 3\n");
        deploy("greeter", greeterWithMarks, 2);
        awaitGreetings("ciao!!!", 2, 0);
        assertOnlyTheBundlesSeeTheirPins();
    }

    @Test
    void takeOverKnowsTheFlagsOfBundles() throws IOException {
        deployBeforeStart();
        Path ofEtcd = Files.writeString(folder.resolve("default"), """
                ETCD_TENON_BACKUP_URL=file:///backup
                ETCD_TENON_BACKUP_KEY_FILE=/etc/backup.key
                DAEMON_ARGS="--greeter-word moin --tenon-backup-keep 7d"
                """);
        Path ofTenon = folder.resolve("settings");
        assertEquals(List.of("/var/lib/etcd/default", "/etc/backup.key"),
                tenon("util", "etcd-service-settings", ofEtcd.toString(), "host", ofTenon.toString()).ok().lines().toList());
        String settings = Files.readString(ofTenon);
        assertTrue(settings.contains("file:///backup") && settings.contains("--greeter-word=moin"), settings);
    }

    private void deployBeforeStart() throws IOException {
        image.deploy("greeter.jar", greeter);
        image.deploy("visitor.jar", visitor);
    }

    private String config() {
        return server.shell().run("config", "--all").ok();
    }

    private void assertConfigShows(String row) {
        String config = config();
        assertTrue(Pattern.compile(row).matcher(config).find(), config);
    }

    private void assertOnlyTheBundlesSeeTheirPins() {
        server.awaitPrinted("greeter 1.0.0 starts with a pin of " + GREETER_PIN.length() + " characters");
        server.awaitPrinted("visitor 1.0.0 starts with a pin of " + VISITOR_PIN.length() + " characters");
        assertConfigShows("greeter-pin +\\*{8}");
        String shown = config() + server.log();
        assertFalse(shown.contains(GREETER_PIN) || shown.contains(VISITOR_PIN), shown);
    }

    private void assertMistakesAreExplained() {
        String answers = ask();
        assertTrue(answers.startsWith(NO_PROVIDER), answers);
        assertTrue(answers.contains("Guestbook.visitors uses com.example.visitor.Visitor, which is private to its bundle"), answers);
        assertTrue(answers.contains("the kernel has its own slot for io.tenon.api.kv.KeyValues"), answers);
    }

    private void updateEachUnderLoad() throws IOException {
        try (PacedLoad load = new PacedLoad(server, OPERATIONS_PER_SECOND)) {
            for (int update = 1; update <= UPDATES; update++) {
                deploy("greeter", greeterWithMarks, update);
                awaitGreetings("howdy!!", update, update - 1);
                deploy("visitor", visitor, update);
                awaitGreetings("howdy!!", update, update);
            }
            load.awaitOperations(OPERATIONS_PER_SECOND / 10);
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

    private CommandResult tenon(String... words) {
        return CommandResult.of(Stream.concat(Stream.of(image.home().resolve("bin/tenon").toString()), Stream.of(words)).toList());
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

    private void awaitGreetings(String word, int greeterUpdate, int visitorUpdate) {
        String greeting = "greeter " + version(greeterUpdate) + " says " + word + " to visitor " + version(visitorUpdate);
        server.awaitPrinted(greeting + " at once");
        server.awaitPrinted(greeting + " later");
    }
}
