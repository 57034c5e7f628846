package io.tenon.sdk.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tenon.api.disk.DurableFiles;
import io.tenon.servers.ChildProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * A temporary installation, which shares only the jars, the AOT cache and the profiles with the real one. Closing it, or the end of the JVM, kills its
 * processes and removes its files. Thread-safe.
 */
final class ScratchInstallation implements AutoCloseable {
    private static final List<String> SHARED = List.of("lib", "bundles", "aot");
    private static final Pattern SETTINGS = Pattern.compile("(ETCD|TENON|LISTEN|WATCHDOG)_.*|NOTIFY_SOCKET|JAVA_TOOL_OPTIONS|(JDK)?_JAVA_OPTIONS");
    /** For processes that live a minute. Soft references end at the next collection, so that a cache does not look like a leaked class loader. */
    private static final String JVM_OPTIONS = "-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -XX:SoftRefLRUPolicyMSPerMB=0 "
            + "-XX:+UseCompactObjectHeaders -Xlog:disable -Djdk.reflect.useNativeAccessorOnly=true "
            + "-XX:-CreateCoredumpOnCrash \"-XX:ErrorFile=%1$s/crashes/hs_err_%%p.log\" "
            + "-XX:+ExitOnOutOfMemoryError --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED -Djava.locale.providers=SPI "
            + "-Dio.netty.jfr.enabled=false \"-Djava.io.tmpdir=%1$s/tmp\" \"-Dtenon.home=%1$s\" \"-Djava.library.path=%1$s/lib/native:%1$s/lib/native/%2$s\"";
    /** The path of the shell's socket has a limit. */
    private static final int MAX_TEMP_PATH_BYTES = 60;
    private static final long KILL_TIMEOUT_SECONDS = 2;
    /** The exit code of a process that a signal has ended is this plus the number of the signal. */
    private static final int SIGNAL_EXIT_BASE = 128;
    private static final Map<Integer, String> SIGNALS = Map.of(6, "SIGABRT", 9, "SIGKILL", 11, "SIGSEGV");

    private final Path home;
    private final Map<String, String> variables;
    private final List<Process> processes = new ArrayList<>();
    private boolean isClosed;
    private boolean isExiting;

    /** @param variables for all its processes */
    ScratchInstallation(Path original, Map<String, String> variables) throws IOException {
        this.variables = variables;
        Path temp = Path.of(Optional.ofNullable(System.getenv("TMPDIR")).filter(name -> !name.isEmpty()).orElse("/tmp")).toRealPath();
        if (temp.toString().getBytes(UTF_8).length > MAX_TEMP_PATH_BYTES) {
            throw new IOException("TMPDIR is longer than " + MAX_TEMP_PATH_BYTES + " bytes, which is too long for the member's socket");
        }
        home = Files.createTempDirectory(temp, "tenon-check");
        Runtime.getRuntime().addShutdownHook(new Thread(this::onExit, "check-cleanup"));
        populate(original.toAbsolutePath());
    }

    private synchronized void populate(Path original) throws IOException {
        for (String shared : SHARED) {
            Files.createSymbolicLink(home.resolve(shared), original.resolve(shared));
        }
        for (String own : List.of("bin", "conf", "crashes", "deploy", "tmp")) {
            Files.createDirectory(home.resolve(own), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        }
        for (String copied : List.of("bin/tenon", "conf/profiles.conf")) {
            Files.copy(original.resolve(copied), home.resolve(copied));
        }
        Files.writeString(home.resolve("conf/deploy.conf"), "poll = 100ms\n");
        Files.writeString(home.resolve("conf/jvm.options"), JVM_OPTIONS.formatted(home, System.getProperty("os.arch")) + "\n");
    }

    /** Opens a package of the JDK, named as {@code MODULE/PACKAGE}, to the bundles of all processes that start afterwards. */
    void addOpens(String name) throws IOException {
        Files.writeString(resolve("conf/jvm.options"), "--add-opens=" + name + "=ALL-UNNAMED\n", StandardOpenOption.APPEND);
    }

    Path resolve(String name) {
        return home.resolve(name);
    }

    /** Deploys a copy of a jar under a name, with additional files in its root. */
    synchronized void deploy(Path jar, String name, Map<String, String> additions) throws IOException {
        Path copy = home.resolve("next.jar");
        try (InputStream content = Files.newInputStream(jar)) {
            Files.copy(content, copy);
        }
        try (FileSystem content = FileSystems.newFileSystem(copy)) {
            for (Map.Entry<String, String> file : additions.entrySet()) {
                Files.writeString(content.getPath(file.getKey()), file.getValue());
            }
        }
        Files.setPosixFilePermissions(copy, PosixFilePermissions.fromString("rw-------"));
        DurableFiles.renameUnsynced(copy, home.resolve("deploy").resolve(name));
    }

    /** Starts a process without the caller's settings. Its errors go to the log. */
    synchronized Process start(List<String> command, Path log, Consumer<ProcessBuilder> adjustment) throws IOException {
        if (isClosed) {
            throw new IOException("the check has ended");
        }
        ProcessBuilder builder = ChildProcess.builder(command).redirectError(ProcessBuilder.Redirect.appendTo(log.toFile())).directory(home.toFile());
        builder.environment().keySet().removeIf(SETTINGS.asMatchPredicate());
        builder.environment().putAll(variables);
        builder.environment().putAll(Map.of("TENON_JAVA_HOME", System.getProperty("java.home"), "TENON_HEAP", "384m", "TMPDIR", resolve("tmp").toString()));
        adjustment.accept(builder);
        processes.add(builder.start());
        return processes.getLast();
    }

    private synchronized void onExit() {
        isExiting = true;
        remove();
    }

    /** @throws IOException the JVM is ending, so the killed processes are no reason for a verdict */
    synchronized void requireNoExit() throws IOException {
        if (isExiting) {
            throw new IOException("it was interrupted");
        }
    }

    /** @throws RejectedJarException one of its JVMs has crashed; a copy of the report stays beside this installation */
    void requireNoCrash() throws IOException {
        Optional<CrashReport> crash = CrashReport.first(resolve("crashes"));
        if (crash.isPresent()) {
            throw new RejectedJarException(crash.get().keepIn(home.getParent()).summary());
        }
    }

    /** Names the signal too, because a JVM writes no report if a library calls {@code abort}. */
    static String describeExit(int code) {
        return "the exit code " + code + Optional.ofNullable(SIGNALS.get(code - SIGNAL_EXIT_BASE)).map(signal -> " (" + signal + ")").orElse("");
    }

    @Override
    public void close() {
        remove();
    }

    private synchronized void remove() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        processes.forEach(Process::destroyForcibly);
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(KILL_TIMEOUT_SECONDS);
        while ((!ChildProcess.killAll().isEmpty() || processes.stream().anyMatch(Process::isAlive)) && System.nanoTime() - endNanos < 0) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
        try {
            // The links go first, so that no deletion can reach the real installation.
            for (String shared : SHARED) {
                Files.deleteIfExists(home.resolve(shared));
            }
            DurableFiles.deleteTree(home);
        } catch (IOException failure) {
            System.err.println("Warning: " + home + " is not removed: " + failure);
        }
    }
}
