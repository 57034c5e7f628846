package io.tenon.servers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A server of the etcd family as a process: any program that accepts etcd's flags. It can be stopped and started again, and ends with this JVM at the latest.
 * One thread at a time starts it, ends it and sends signals; reading its state and its log is thread-safe.
 */
public class ServerProcess implements AutoCloseable {
    private static final String READY = "ready to serve client requests";
    private static final Duration START_LIMIT = Duration.ofMinutes(2);
    private static final Duration STOP_LIMIT = Duration.ofSeconds(60);
    private static final long POLL_MILLIS = 5;

    private final List<String> command;
    private final Map<String, String> environment;
    private final Path logFile;
    private volatile List<String> flags = List.of();
    private volatile Process process;
    /** Where the output of the present process begins in the log file. */
    private volatile long logStart;
    private volatile boolean paused;

    /**
     * Does not start the server yet.
     *
     * @param environment variables besides those of this process that are not etcd's
     * @param logFile     gets the output of all starts
     */
    public ServerProcess(List<String> command, Map<String, String> environment, Path logFile) {
        this.command = List.copyOf(command);
        this.environment = Map.copyOf(environment);
        this.logFile = logFile;
    }

    /** Starts the server and waits until it serves clients. */
    public void start() {
        launch();
        awaitReady();
    }

    /** Starts the server without waiting, with these flags besides those of the constructor; later starts use them again. */
    public void launch(List<String> more) {
        flags = List.copyOf(more);
        launch();
    }

    /** Starts the server without waiting. */
    public void launch() {
        if (isAlive()) {
            throw new IllegalStateException("the server runs already: " + command);
        }
        List<String> words = new ArrayList<>(command);
        words.addAll(flags);
        try {
            Files.createDirectories(logFile.toAbsolutePath().getParent());
            logStart = Files.exists(logFile) ? Files.size(logFile) : 0;
            process = builder(words, environment).redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(logFile.toFile())).start();
            paused = false;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    static ProcessBuilder builder(List<String> command, Map<String, String> environment) {
        ProcessBuilder builder = ChildProcess.builder(command);
        builder.environment().keySet().removeIf(name -> name.startsWith("ETCD_"));
        builder.environment().putAll(environment);
        return builder;
    }

    /** Waits until the server serves clients. */
    public void awaitReady() {
        awaitReady(START_LIMIT);
    }

    /** As {@link #awaitReady()}, with another time limit. */
    public void awaitReady(Duration limit) {
        awaitPrinted(READY, limit);
    }

    /** Waits until the output since the last start contains this text. */
    public void awaitPrinted(String text) {
        awaitPrinted(text, START_LIMIT);
    }

    private void awaitPrinted(String text, Duration limit) {
        long startNanos = System.nanoTime();
        long searchedBytes = -1;
        while (true) {
            // In this order: the text may be the last that the process prints.
            boolean alive = isAlive();
            long logBytes = logFile.toFile().length();
            if (logBytes != searchedBytes && log().contains(text)) {
                return;
            }
            searchedBytes = logBytes;
            if (!alive) {
                throw new IllegalStateException("the server ended with " + process.exitValue() + ":\n" + log());
            }
            if (System.nanoTime() - startNanos > limit.toNanos()) {
                throw new IllegalStateException("the server did not print \"" + text + "\" within " + limit.toSeconds() + " s:\n" + log());
            }
            pauseThread();
        }
    }

    private static void pauseThread() {
        try {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", stop);
        }
    }

    /** The output since the last start. */
    public String log() {
        try {
            byte[] bytes = Files.exists(logFile) ? Files.readAllBytes(logFile) : new byte[0];
            int from = (int) Math.min(logStart, bytes.length);
            return new String(bytes, from, bytes.length - from, StandardCharsets.UTF_8);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** The file with the output of all starts. */
    public Path logFile() {
        return logFile;
    }

    public boolean isAlive() {
        return process != null && process.isAlive();
    }

    public long pid() {
        return process.pid();
    }

    /** The resources that the process uses. */
    public ProcessUsage usage() {
        return new ProcessUsage(pid());
    }

    public boolean isPaused() {
        return paused;
    }

    /** Sends SIGSTOP: the process is paused and keeps its sockets. */
    public void pause() {
        signal("STOP");
        paused = true;
    }

    /** Sends SIGCONT if the process is paused. */
    public void resume() {
        if (paused) {
            signal("CONT");
            paused = false;
        }
    }

    private void signal(String name) {
        if (isAlive()) {
            CommandResult.of("kill", "-" + name, Long.toString(pid()));
        }
    }

    /** Sends SIGTERM, waits for the end, and returns the exit code. */
    public int stop() {
        process.destroy();
        return awaitExit();
    }

    /** Sends SIGTERM; false if the process still runs after this time. */
    protected boolean stopWithin(Duration limit) {
        process.destroy();
        return endsWithin(limit);
    }

    /** Sends SIGKILL and waits until no part of the process runs any more. */
    public void kill() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }

    /** Sends SIGKILL; false if the process still runs after this time, for instance because it waits for a disk. */
    protected boolean killWithin(Duration limit) {
        process.destroyForcibly();
        return endsWithin(limit);
    }

    /** Waits until the process ends, and returns its exit code. */
    public int awaitExit() {
        if (!endsWithin(STOP_LIMIT)) {
            process.destroyForcibly();
            throw new IllegalStateException("the server did not end within " + STOP_LIMIT.toSeconds() + " s:\n" + log());
        }
        return process.exitValue();
    }

    /** Waits for the end of the process, if it was started; false if it still runs after this time. */
    protected boolean endsWithin(Duration limit) {
        try {
            return process != null && process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", stop);
        }
    }

    /** Kills the process if it still runs. */
    @Override
    public void close() {
        kill();
    }
}
