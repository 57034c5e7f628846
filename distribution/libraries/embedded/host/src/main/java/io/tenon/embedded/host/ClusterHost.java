package io.tenon.embedded.host;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.osgi.framework.BundleException;
import org.slf4j.LoggerFactory;

/**
 * The clusters of one JVM. A command is its name, the name of a cluster, and arguments; all types are the JDK's, since the caller shares no other classes.
 * Commands for one cluster run one after the other. Thread-safe.
 */
public final class ClusterHost implements Function<List<String>, List<String>> {
    /** Ctrl-C reaches the server's process too, but the shutdown hooks of the application may still need their cluster. */
    private static final Duration LONGEST_SHUTDOWN = Duration.ofSeconds(30);

    private final Path home;
    private final BundleDeclarations declarations;
    private final Map<String, HostedCluster> clusters = new ConcurrentHashMap<>();

    /**
     * @param home the unpacked server, whose jars are this class's class path
     * @param log  gets the level and the text of each log line, on any thread
     */
    public ClusterHost(Path home, BiConsumer<String, String> log) {
        this(home, log, CompletableFuture.completedFuture(null));
    }

    /** @param applicationEnded when the JVM ends, clusters serve until this completes, for {@link #LONGEST_SHUTDOWN} at most */
    ClusterHost(Path home, BiConsumer<String, String> log, CompletableFuture<Void> applicationEnded) {
        this.home = home;
        declarations = BundleDeclarations.declare(home);
        ForwardingLog.forwardTo(log);
        ForwardingLog.dropClientErrors();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            applicationEnded.completeOnTimeout(null, LONGEST_SHUTDOWN.toSeconds(), TimeUnit.SECONDS).join();
            closeAll();
        }, "tenon-close"));
    }

    /** @throws IllegalStateException the command failed; the message is for the author of a test */
    @Override
    public List<String> apply(List<String> words) {
        try {
            if (words.getFirst().equals("start")) {
                return start(words.get(1), words.subList(2, words.size()));
            }
            Optional<HostedCluster> open = Optional.ofNullable(clusters.get(words.get(1)));
            if (words.getFirst().equals("close")) {
                if (open.isPresent()) {
                    close(words.get(1), open.get());
                }
                return List.of();
            }
            HostedCluster cluster = open.orElseThrow(() -> new IllegalStateException("the cluster is closed"));
            synchronized (cluster) {
                if (words.getFirst().equals("client-certificate")) {
                    return cluster.clientCertificate(words.get(2));
                }
                return run(cluster, words.getFirst(), words.subList(2, words.size()).stream().mapToLong(Long::parseLong).toArray());
            }
        } catch (IOException | BundleException failure) {
            throw new IllegalStateException(failure.toString(), failure);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", stop);
        }
    }

    /** @param words {@code bundle=PATH} for each added jar, and then those of {@link ClusterSettings#parse} */
    private List<String> start(String name, List<String> words) throws IOException, BundleException, InterruptedException {
        List<Path> added = words.stream().takeWhile(word -> word.startsWith("bundle=")).map(word -> Path.of(word.split("=", 2)[1])).toList();
        declarations.add(added);
        var cluster = new HostedCluster(home, declarations, ClusterSettings.parse(words.subList(added.size(), words.size())), added);
        clusters.put(name, cluster);
        try {
            synchronized (cluster) {
                return cluster.start();
            }
        } catch (IOException | BundleException | InterruptedException | RuntimeException | LinkageError failure) {
            try {
                close(name, cluster);
            } catch (IOException | RuntimeException also) {
                failure.addSuppressed(also);
            }
            throw failure;
        }
    }

    private void close(String name, HostedCluster cluster) throws IOException {
        try {
            cluster.close();
        } finally {
            clusters.remove(name);
        }
    }

    private static List<String> run(HostedCluster cluster, String command, long[] numbers) throws IOException, BundleException, InterruptedException {
        switch (command) {
            case "now" -> {
                return List.of(Long.toString(cluster.clock().epochMillis()));
            }
            case "leader" -> {
                return List.of(Integer.toString(cluster.leader().number()));
            }
            case "running" -> {
                return List.of(Boolean.toString(cluster.member(numbers[0]).isRunning()));
            }
            case "log" -> {
                return cluster.member(numbers[0]).log().lines();
            }
            case "advance" -> cluster.advance(Duration.ofNanos(numbers[0]));
            case "pause" -> cluster.clock().pause();
            case "resume" -> cluster.clock().resume();
            case "kill" -> cluster.member(numbers[0]).kill();
            case "stop" -> cluster.stop(cluster.member(numbers[0]));
            case "restart" -> cluster.restart(cluster.member(numbers[0]));
            case "delay-disk" -> cluster.member(numbers[0]).delayDisk(Duration.ofNanos(numbers[1]));
            case "disconnect" -> cluster.network().disconnect(cluster.member(numbers[0]), cluster.member(numbers[1]));
            case "reconnect" -> cluster.reconnect();
            case "repair" -> cluster.repair();
            case "reset" -> cluster.reset();
            default -> throw new IllegalArgumentException("there is no command " + command);
        }
        return List.of();
    }

    /** When the JVM ends, also by Ctrl-C. */
    private void closeAll() {
        clusters.forEach((name, cluster) -> {
            try {
                close(name, cluster);
            } catch (IOException failure) {
                LoggerFactory.getLogger(ClusterHost.class).warn("cannot close a cluster", failure);
            }
        });
    }
}
