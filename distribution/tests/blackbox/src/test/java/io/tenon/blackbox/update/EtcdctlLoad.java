package io.tenon.blackbox.update;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tenon.blackbox.Etcdctl;
import io.tenon.harness.StrictRun;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** etcd's Go client with its default retries: puts and gets one after the other, a watch, and a lease that it keeps alive. */
final class EtcdctlLoad implements AutoCloseable {
    private static final String TTL_SECONDS = String.valueOf(StrictRun.ENABLED ? StrictRun.LEASE_SECONDS : 15);

    private final Etcdctl etcdctl;
    private final LoadFindings findings;
    private final Path watched;
    private final Path renewed;
    private final Process watch;
    private final Process keepAlive;
    private final Thread caller;
    private volatile boolean stopping;
    private long renewalsAtStop;

    /** @param folder for the client's output */
    EtcdctlLoad(Etcdctl etcdctl, Path folder, LoadFindings findings) throws IOException {
        this.etcdctl = etcdctl;
        this.findings = findings;
        findings.add("etcdctl");
        watched = folder.resolve("watched");
        renewed = folder.resolve("renewed");
        watch = etcdctl.start(watched, "watch", "--prefix", JetcdLoad.PREFIX, "--rev=1", "-w", "json");
        String lease = etcdctl.run("lease", "grant", TTL_SECONDS).ok().split(" ")[1];
        keepAlive = etcdctl.start(renewed, "lease", "keep-alive", lease);
        caller = Thread.ofPlatform().daemon().name("etcdctl-load").start(this::call);
    }

    private void call() {
        for (int at = 0; !stopping && findings.wrong().isEmpty(); at++) {
            expect("OK", "put", "etcdctl/key", "value " + at);
            expect("value " + at, "get", "etcdctl/key", "--print-value-only");
        }
    }

    private void expect(String answer, String... command) {
        long startNanos = System.nanoTime();
        CommandResult result = etcdctl.run(command);
        if (result.exitCode() == 0 && result.out().stripTrailing().equals(answer)) {
            findings.answered("etcdctl", startNanos);
        } else {
            findings.wrong("etcdctl " + String.join(" ", command) + " ended with " + result);
        }
    }

    /** Ends the commands; the watch and the renewals go on. */
    void stopCommands() throws InterruptedException {
        renewalsAtStop = renewals();
        stopping = true;
        caller.join();
    }

    /** After {@link #stopCommands}, the lease must still be renewed, and the watch must have reported all acknowledged puts. */
    void finish(Map<String, Long> acknowledged) {
        Await.value("renewals of etcdctl's lease after " + renewalsAtStop, this::renewals, now -> now >= renewalsAtStop + 2);
        Await.value("events of etcdctl's watch for " + acknowledged.size() + " puts", () -> lines(watched).stream().mapToInt(line -> events(line).size()).sum(),
                seen -> seen >= acknowledged.size());
        if (!watch.isAlive() || !keepAlive.isAlive()) {
            findings.wrong("a stream of etcdctl ended; its lease: " + lines(renewed));
        }
        compare(acknowledged);
    }

    private long renewals() {
        return lines(renewed).stream().filter(line -> line.contains("keepalived with TTL(" + TTL_SECONDS + ")")).count();
    }

    private static List<String> lines(Path file) {
        try {
            // The last line may be incomplete.
            String all = Files.readString(file);
            return all.substring(0, all.lastIndexOf('\n') + 1).lines().toList();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static List<JsonElement> events(String line) {
        JsonElement events = JsonParser.parseString(line).getAsJsonObject().get("Events");
        return events == null || events.isJsonNull() ? List.of() : events.getAsJsonArray().asList();
    }

    private void compare(Map<String, Long> acknowledged) {
        WatchedPuts seen = new WatchedPuts("etcdctl's watch", findings);
        for (String line : lines(watched)) {
            for (JsonElement event : events(line)) {
                JsonObject kv = event.getAsJsonObject().getAsJsonObject("kv");
                seen.onEvent(new String(Base64.getDecoder().decode(kv.get("key").getAsString()), UTF_8), kv.get("mod_revision").getAsLong());
            }
        }
        seen.checkEquals(acknowledged);
    }

    @Override
    public void close() {
        stopping = true;
        watch.destroyForcibly();
        keepAlive.destroyForcibly();
    }
}
