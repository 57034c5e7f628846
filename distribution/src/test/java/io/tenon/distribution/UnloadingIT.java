package io.tenon.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.harness.ServerKind;
import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The options of a node let the JVM unload the old version of a bundle, although a thread that has run its code lives on. */
class UnloadingIT {
    private static final Path OPTIONS = ServerKind.image().resolve("conf/jvm.options");
    private static final Pattern METHOD = Pattern.compile("(?m)^-XX:CompileCommand=\\w+,(.+)::(\\w+)$");

    @Test
    void busyPoolDoesNotKeepTheClassOfItsTasks() {
        String java = Path.of(System.getProperty("java.home"), "bin/java").toString();
        // With -Xbatch, threads wait for the compilers.
        assertEquals("unloaded", CommandResult.of(List.of(java, "@" + OPTIONS, "-Xmx128m", "-Xbatch", "-cp", "target/test-classes", BusyPool.class.getName()),
                Map.of(), "").ok());
    }

    /** The JVM ignores a command for a method that has been renamed. */
    @Test
    void namedMethodsExist() throws IOException, ClassNotFoundException {
        List<MatchResult> methods = METHOD.matcher(Files.readString(OPTIONS)).results().toList();
        assertFalse(methods.isEmpty());
        try (var bundles = new URLClassLoader(bundleJars(), ClassLoader.getPlatformClassLoader())) {
            for (MatchResult named : methods) {
                Class<?> owner = bundles.loadClass(named.group(1));
                assertTrue(Stream.of(owner.getDeclaredMethods()).anyMatch(method -> method.getName().equals(named.group(2))), named.group());
            }
        }
    }

    private static URL[] bundleJars() throws IOException {
        List<URL> jars = new ArrayList<>();
        try (Stream<Path> files = Files.walk(ServerKind.image().resolve("bundles"))) {
            for (Path jar : files.filter(Files::isRegularFile).toList()) {
                jars.add(jar.toUri().toURL());
            }
        }
        return jars.toArray(URL[]::new);
    }

    /** Runs in a JVM of its own. */
    static final class BusyPool {
        /** Enough for the optimizing compiler to compile the worker's loop. */
        private static final int TASKS = 500_000;

        private BusyPool() {
        }

        static void main() throws Exception {
            try (ExecutorService pool = Executors.newFixedThreadPool(1)) {
                WeakReference<ClassLoader> loader = runTasks(pool);
                for (int collections = 0; collections < 20 && !loader.refersTo(null); collections++) {
                    System.gc();
                    Thread.sleep(50);
                }
                System.out.println(loader.refersTo(null) ? "unloaded" : "kept");
            }
        }

        private static WeakReference<ClassLoader> runTasks(ExecutorService pool) throws Exception {
            try (var loader = new URLClassLoader(new URL[] {Task.class.getProtectionDomain().getCodeSource().getLocation()}, null)) {
                CountDownLatch done = new CountDownLatch(TASKS);
                Runnable task = (Runnable) loader.loadClass(Task.class.getName()).getConstructor(CountDownLatch.class).newInstance(done);
                for (int each = 0; each < TASKS; each++) {
                    // The compiler inlines the most frequent task. It has seen several others, so a new kind of task does not end the compiled code.
                    pool.execute(switch (each % 100) {
                        case 98 -> done::countDown;
                        case 99 -> new Task(done);
                        default -> task;
                    });
                }
                done.await();
                return new WeakReference<>(loader);
            }
        }
    }

    /** Stands for the code of a bundle. */
    public record Task(CountDownLatch done) implements Runnable {
        @Override
        public void run() {
            done.countDown();
        }
    }
}
