package io.tenon.sdk.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.tenon.servers.ServerAddresses;
import io.tenon.shell.client.NodeConnection;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;

/** A sole member on loopback with a {@link MemberInspector}. One thread drives it, another one calls {@link #requireNoFault}, and any may send requests. */
final class ScratchMember {
    /** {@link LeakVerdict} judges the leaked threads at the end, because the author may accept them. A slow member reports them earlier. */
    private static final Pattern FAULT = Pattern.compile(
            "an added bundle has a fault(?! bundle=\\S+ kind=leaked_thread )|fatal error|bundle rolled back|deploy .*state=(failed|refused)");
    /** Longer than the member takes to name a bundle that blocks or does not answer. */
    static final Duration CALL_TIMEOUT = Duration.ofSeconds(25);
    /** For a path of the bundle that may serve long polls. */
    static final Duration VISIT_TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_BODY_BYTES = 8 << 20;
    private static final int MAX_SHOWN_LINES = 12;
    private static final long POLL_MILLIS = 100;

    private final ScratchInstallation installation;
    private final List<String> flags;
    private final ServerAddresses addresses = ServerAddresses.loopback();
    private final Path log;
    private final Path socket;
    /** Empty while the member is meant to be down. */
    private volatile Optional<Process> process = Optional.empty();
    private final List<String> lastEntries = new ArrayList<>();
    private long readBytes;
    private volatile boolean isReady;
    private volatile boolean hasShell;
    private volatile boolean lacksGate;

    record Answer(int status, String body) {
        boolean isOk() {
            return status == HttpURLConnection.HTTP_OK;
        }

        JsonObject json() {
            return JsonParser.parseString(body).getAsJsonObject();
        }
    }

    /** @param flags besides those of every scratch member */
    ScratchMember(ScratchInstallation installation, List<String> flags) throws IOException {
        this.installation = installation;
        this.flags = flags;
        log = Files.createFile(installation.resolve("member.log"));
        socket = installation.resolve("socket");
        installation.deploy(packInspector(), "inspector.jar", Map.of());
    }

    private Path packInspector() throws IOException {
        // By name, because this JVM lacks the classes of OSGi.
        String activator = getClass().getPackageName() + ".MemberInspector";
        String file = activator.replace('.', '/') + ".class";
        Manifest manifest = new Manifest();
        Map.of("Manifest-Version", "1.0", "Bundle-ManifestVersion", "2", "Bundle-SymbolicName", "io.tenon.sdk.check", "Bundle-Activator", activator,
                "Import-Package", "org.osgi.framework,org.osgi.framework.wiring,jdk.jfr,jdk.jfr.consumer,io.tenon.api.deploy,io.tenon.spi.storage")
                .forEach(manifest.getMainAttributes()::putValue);
        Path jar = installation.resolve("inspector.jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest); InputStream code = getClass().getResourceAsStream("/" + file)) {
            out.putNextEntry(new ZipEntry(file));
            code.transferTo(out);
        }
        return jar;
    }

    /** Returns when the member serves, and has the commands that the check needs. */
    void start() throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("sh", installation.resolve("bin/tenon").toString(), "--data-dir=" + installation.resolve("data"),
                "--initial-cluster=default=" + addresses.peerUrl(), "--log-format=json", "--bcrypt-cost=4", "--snapshot-count=50",
                "--backend-batch-interval=10ms", "--tenon-warm-up-timeout=0"));
        command.addAll(addresses.flags());
        command.addAll(flags);
        isReady = false;
        hasShell = false;
        process = Optional.of(installation.start(command, log, builder -> builder.redirectOutput(ProcessBuilder.Redirect.DISCARD).environment()
                .put("JDK_JAVA_OPTIONS", "\"-Dtenon.shell.socket=" + socket + "\"")));
        while (!isReady || !hasShell || !succeeds("tenon:storage", OutputStream.nullOutputStream())) {
            Thread.sleep(POLL_MILLIS);
        }
    }

    void kill() throws InterruptedException {
        Process killed = process.orElseThrow();
        process = Optional.empty();
        killed.destroyForcibly().waitFor();
    }

    private boolean succeeds(String command, OutputStream output) throws RejectedJarException {
        try (NodeConnection connection = NodeConnection.open(socket, NodeConnection.PATIENCE)) {
            return connection.run(command, output);
        } catch (IOException gone) {
            throw new RejectedJarException("the member does not answer \"" + command + "\": " + gone.getMessage());
        }
    }

    /** Returns the output of a shell command, which has to succeed. */
    String shell(String command) throws RejectedJarException {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        if (!succeeds(command, output)) {
            throw new RejectedJarException("\"" + command + "\" fails: " + output.toString(UTF_8).strip());
        }
        return output.toString(UTF_8).strip();
    }

    /** Repeats a shell command until it has this output. */
    void await(String command, String expected) throws RejectedJarException, InterruptedException {
        while (!shell(command).equals(expected)) {
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** Calls the JSON API. */
    Answer call(String method, Map<String, ?> request) throws RejectedJarException {
        return call(method, request, Map.of());
    }

    Answer call(String method, Map<String, ?> request, Map<String, String> headers) throws RejectedJarException {
        try {
            HttpURLConnection connection = connect("POST", "/v3/" + method);
            headers.forEach(connection::setRequestProperty);
            return exchange(connection, new Gson().toJson(request));
        } catch (IOException unanswered) {
            throw new RejectedJarException("a call of " + method + " gets no answer: " + unanswered.getMessage());
        }
    }

    /** Sends an anonymous request to a path of the bundle. The result is empty if no complete answer arrives in time. */
    Optional<Answer> visit(String method, String path, String body, Duration timeout) throws InterruptedException {
        FutureTask<Answer> request = new FutureTask<>(() -> exchange(connect(method, path), body));
        Thread.startVirtualThread(request);
        try {
            return Optional.of(request.get(timeout.toSeconds(), TimeUnit.SECONDS));
        } catch (ExecutionException | TimeoutException unanswered) {
            return Optional.empty();
        } finally {
            request.cancel(true);
        }
    }

    private HttpURLConnection connect(String method, String path) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) URI.create(addresses.clientUrl() + path).toURL().openConnection(Proxy.NO_PROXY);
        connection.setInstanceFollowRedirects(false);
        connection.setRequestMethod(method);
        connection.setReadTimeout((int) CALL_TIMEOUT.toMillis());
        return connection;
    }

    private static Answer exchange(HttpURLConnection connection, String body) throws IOException {
        if (!body.isEmpty()) {
            connection.setDoOutput(true);
            connection.setRequestProperty("Content-Type", "application/json");
            connection.getOutputStream().write(body.getBytes(UTF_8));
        }
        int status = connection.getResponseCode();
        try (InputStream answer = status < HttpURLConnection.HTTP_BAD_REQUEST ? connection.getInputStream() : connection.getErrorStream()) {
            return new Answer(status, answer == null ? "" : new String(answer.readNBytes(MAX_BODY_BYTES), UTF_8));
        }
    }

    static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    /** True if the member has said that a bundle reads keys without checking permissions. */
    boolean lacksGate() {
        return lacksGate;
    }

    /** Reads the new lines of the log, and rejects the jar if they report a fault, or if the member has ended by itself. */
    void requireNoFault() throws IOException {
        Optional<Process> ended = process.filter(running -> !running.isAlive() && process.equals(Optional.of(running)));
        for (String line : newLines()) {
            String entry = describe(line);
            if (FAULT.matcher(entry).lookingAt()) {
                throw new RejectedJarException("the member reports: " + entry);
            }
            if (entry.contains("ready to serve client requests")) {
                isReady = true;
            } else if (entry.contains("shell is reached")) {
                hasShell = true;
            } else if (entry.contains("reads keys without Gate")) {
                lacksGate = true;
            }
            lastEntries.add(entry);
            lastEntries.subList(0, Math.max(0, lastEntries.size() - MAX_SHOWN_LINES)).clear();
        }
        if (ended.isPresent()) {
            throw new RejectedJarException("the member has ended with " + ScratchInstallation.describeExit(ended.get().exitValue()) + ":\n"
                    + String.join("\n", lastEntries));
        }
    }

    private List<String> newLines() throws IOException {
        try (InputStream content = Files.newInputStream(log)) {
            content.skipNBytes(readBytes);
            byte[] bytes = content.readNBytes(MAX_BODY_BYTES);
            int end = bytes.length;
            while (end > 0 && bytes[end - 1] != '\n') {
                end--;
            }
            readBytes += end;
            return new String(bytes, 0, end, UTF_8).lines().toList();
        }
    }

    /** Returns the message of a log line with its fields, and the beginning of its stack. */
    private static String describe(String line) {
        try {
            if (JsonParser.parseString(line) instanceof JsonObject fields && fields.has("msg")) {
                StringBuilder text = new StringBuilder(textOf(fields.get("msg")));
                fields.keySet().removeAll(Set.of("msg", "level", "ts", "caller", "logger"));
                fields.asMap().forEach((name, value) -> text.append(name.equals("stacktrace") ? "\n" : " " + name + "=").append(textOf(value)));
                return text.toString().lines().limit(MAX_SHOWN_LINES).collect(Collectors.joining("\n"));
            }
            return line;
        } catch (JsonParseException plainText) {
            return line;
        }
    }

    private static String textOf(JsonElement value) {
        return value.isJsonPrimitive() ? value.getAsString() : value.toString();
    }
}
