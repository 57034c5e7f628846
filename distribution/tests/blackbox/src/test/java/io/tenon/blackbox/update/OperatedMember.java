package io.tenon.blackbox.update;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import io.tenon.blackbox.update.OperatorJars.JarVariant;
import io.tenon.blackbox.update.OperatorStep.FailedStart;
import io.tenon.harness.BackgroundLoad;
import io.tenon.harness.OperatorShell;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FreePorts;
import io.tenon.servers.ServerProcess;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A single member with its own installation, as its operator and a client see it. One thread changes it. */
final class OperatedMember implements AutoCloseable {
    static final String ACTIVE = "Active ";
    private static final Pattern LISTED_BUNDLE = Pattern.compile("(?m)^ *\\d+\\|(\\w+) *\\| *\\d+\\|(\\S+) \\(([^)]+)\\)");
    /** These processes live for seconds, so the optimizing compiler only costs time, also with -Plong. */
    private static final String JAVA_OPTIONS = " -XX:TieredStopAtLevel=1 -XX:-AOTReplayTraining -XX:ArchiveRelocationMode=0";
    private static final int CALL_TIMEOUT_MILLIS = 60_000;
    private static final long MAX_PROBE_PAUSE_MILLIS = 200;

    private final ImageCopy image;
    private final OperatorJars jars;
    private final Path data;
    private final String url = "http://127.0.0.1:" + FreePorts.next();
    private final ServerProcess process;
    /** The acknowledged keys below /data/, in Base64. Each is its own value. */
    private final List<String> keys = new ArrayList<>();
    private int markers;

    /** @param status 0 if the member has not answered */
    private record HttpAnswer(int status, String body) {
        boolean isOk() {
            return status / 100 == 2;
        }
    }

    OperatedMember(Path folder, OperatorJars jars) throws IOException {
        this.jars = jars;
        image = ImageCopy.in(folder);
        // With the default self-check, a hanging jar would take half a minute on a busy machine.
        Files.writeString(image.conf("deploy.conf"), "poll = 30ms\nself-check = 1s\n");
        data = folder.resolve("data");
        process = new ServerProcess(List.of(image.home().resolve("bin/tenon").toString(), "--data-dir=" + data, "--listen-client-urls=" + url,
                "--advertise-client-urls=" + url, "--listen-peer-urls=http://127.0.0.1:0"),
                Map.of("TENON_JAVA_OPTS", System.getenv().getOrDefault("TENON_JAVA_OPTS", "") + JAVA_OPTIONS), folder.resolve("log"));
    }

    ImageCopy image() {
        return image;
    }

    ServerProcess process() {
        return process;
    }

    /** Starts the member, and tries the forbidden writes from before its port is open until its tools run. */
    void start(List<String> flags, Set<GuardedWrite> forbidden) {
        forbidding(forbidden, () -> {
            process.launch(flags);
            process.awaitReady();
            awaitShell();
        });
    }

    void awaitShell() {
        process.awaitPrinted("shell is reached");
        Await.value("the commands of the shell", () -> shell().runAll(List.of("lb -s", "diag")), answer -> answer.exitCode() == 0);
    }

    void failStart(List<String> flags, FailedStart mistake) {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String wrong = switch (mistake) {
                case START_WITH_WRONG_WAL_DIR -> "--wal-dir=" + data.resolveSibling("typo");
                case START_WITH_PORT_IN_USE -> "--listen-client-urls=http://127.0.0.1:" + taken.getLocalPort();
            };
            process.launch(Stream.concat(flags.stream(), Stream.of(wrong)).toList());
            assertNotEquals(0, process.awaitExit(), "the exit code with " + wrong);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    OperatorShell shell() {
        assertTrue(process.isAlive(), "the process has ended");
        return new OperatorShell(data);
    }

    String ok(String command) {
        CommandResult answer = shell().run(command);
        assertEquals(0, answer.exitCode(), () -> command + ": " + answer.output());
        return answer.out();
    }

    /** Swaps the engine, and waits until the old one is closed. */
    void swap(OperatedBundle engine) {
        int logLength = process.log().length();
        ok("storage swap " + engine.engineName() + " --wait");
        Await.until("the end of the swap", () -> process.log().indexOf("swap ended", logLength) >= 0);
    }

    /** Accepts an engine that is on trial, so that the previous one no longer has to run. */
    void endTrial() {
        Await.until("the end of the trial", () -> !Files.readString(data.resolve("member/tenon/MANIFEST")).contains("previous-engine")
                || shell().run("storage accept").exitCode() == 0);
    }

    /** Runs {@code storage revert}, and waits until the member has restarted. */
    void revert() {
        int logLength = process.log().length();
        ok("storage revert");
        Await.until("the restart", () -> Stream.of("ready to serve client requests", "shell is reached").allMatch(process.log().substring(logLength)::contains));
        awaitShell();
    }

    String endpoint() {
        return URI.create(url).getAuthority();
    }

    String engine() {
        return OperatorShell.line(ok("status"), "storage");
    }

    /** Felix's bundles by symbolic name, each as "Active VERSION" or "Stopped VERSION". */
    Map<String, String> bundles() {
        Map<String, String> bundles = new TreeMap<>();
        LISTED_BUNDLE.matcher(ok("lb -s")).results().forEach(row -> assertNull(
                bundles.put(row.group(2), row.group(1).replace("Installed", "Stopped").replace("Resolved", "Stopped") + " " + row.group(3)),
                () -> row.group(2) + " is installed twice"));
        return bundles;
    }

    /**
     * Waits until the node has processed all earlier changes of the deploy folder, without relying on its reports. A later jar is not seen before them, and
     * a command waits for the change that is under way.
     */
    void awaitFolder() {
        markers++;
        String version = "1.0." + markers;
        deploy("zz-marker.jar", jars.marker(version));
        pause(80);
        Await.until("the deployment of an empty bundle", () -> shell().run("lb -s", OperatorJars.MARKER).out().contains("(" + version + ")"));
        ok("start " + OperatorJars.MARKER);
    }

    void deploy(String file, byte[] jar) {
        try {
            image.deploy(file, jar);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Writes a jar outside of the deploy folder, over the previous one, and returns its file. */
    Path offer(JarVariant jar) throws IOException {
        return Files.setPosixFilePermissions(Files.write(offered(), jars.bytes(jar)), PosixFilePermissions.fromString("rw-r--r--"));
    }

    Path offered() {
        return image.home().resolve("update.jar");
    }

    /** Writes one more key, and checks that all earlier ones are there. */
    void assertKeepsData() {
        String key = "/data/" + (1_000 + keys.size());
        put(key);
        keys.add(base64(key));
        HttpAnswer range = post("/v3/kv/range", "{\"key\":\"" + base64("/data/") + "\",\"range_end\":\"" + base64("/data0") + "\"}");
        assertTrue(range.isOk(), () -> "a read fails: " + range);
        assertEquals(keys, JsonParser.parseString(range.body()).getAsJsonObject().getAsJsonArray("kvs").asList().stream()
                .map(row -> row.getAsJsonObject().get("value").getAsString()).toList(), "the data");
    }

    /** Creates the keys without which {@link GuardedWrite#PROTECTED_DELETE} is always allowed. */
    void putProtectedKeys() {
        put("/app/1");
        put("/app/2");
    }

    private void put(String key) {
        HttpAnswer answer = post("/v3/kv/put", "{\"key\":\"" + base64(key) + "\",\"value\":\"" + base64(key) + "\"}");
        assertTrue(answer.isOk(), () -> "a put fails: " + answer);
    }

    boolean accepts(GuardedWrite write) {
        boolean accepted = post(write.path, write.body).isOk();
        if (accepted && write == GuardedWrite.PROTECTED_DELETE) {
            putProtectedKeys();
        }
        return accepted;
    }

    /** Runs an action while a client for each of these writes repeats it. Fails if one is accepted. */
    void forbidding(Set<GuardedWrite> forbidden, Runnable action) {
        try (BackgroundLoad load = new BackgroundLoad()) {
            forbidden.forEach(write -> load.repeat("the client for " + write, insisting(write)));
            action.run();
        }
    }

    private BackgroundLoad.Step insisting(GuardedWrite write) {
        var pauseMillis = new AtomicLong(15);
        return () -> {
            HttpAnswer answer = post(write.path, write.body);
            assertFalse(answer.isOk(), () -> "the forbidden " + write + " was accepted");
            pause(pauseMillis.get());
            if (answer.status() != 0) {
                pauseMillis.set(Math.min(MAX_PROBE_PAUSE_MILLIS, pauseMillis.get() * 3 / 2));
            }
        };
    }

    private HttpAnswer post(String path, String body) {
        try {
            var connection = (HttpURLConnection) URI.create(url + path).toURL().openConnection(Proxy.NO_PROXY);
            connection.setReadTimeout(CALL_TIMEOUT_MILLIS);
            connection.setDoOutput(true);
            connection.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
            int status = connection.getResponseCode();
            try (InputStream answer = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
                return new HttpAnswer(status, answer == null ? "" : new String(answer.readAllBytes(), StandardCharsets.UTF_8));
            }
        } catch (IOException unanswered) {
            return new HttpAnswer(0, unanswered.toString());
        }
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    static void pause(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", stop);
        }
    }

    @Override
    public void close() {
        process.close();
    }
}
