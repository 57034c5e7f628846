package io.tenon.cli.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.servers.ChildProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CompilerPriorityTest {
    /** The line's 19th field; the name in front of it, the second, may have spaces. */
    private static final int NICE_AFTER_NAME = 16;

    /** Says the nice value of each compiler after a start as a node's. */
    public static final class Process {
        private Process() {
        }

        public static void main(String[] arguments) throws IOException {
            CompilerPriority.lower();
            var nice = new TreeMap<String, String>();
            try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
                for (Path thread : threads.toList()) {
                    String line = Files.readString(thread.resolve("stat"));
                    String name = line.substring(line.indexOf('(') + 1, line.lastIndexOf(')'));
                    if (name.matches("C[12] .*")) {
                        nice.put(name.substring(0, 2), niceIn(line));
                    }
                }
            }
            System.out.print(nice);
        }
    }

    private static String niceIn(String statLine) {
        return statLine.substring(statLine.lastIndexOf(')') + 2).split(" ")[NICE_AFTER_NAME];
    }

    @Test
    void onlyOptimizingCompilerThreadsAreLowered() throws IOException, InterruptedException {
        var java = ChildProcess.builder(Path.of(System.getProperty("java.home"), "bin/java").toString(), "-XX:+TieredCompilation", "-XX:TieredStopAtLevel=4",
                "--enable-native-access=ALL-UNNAMED", "-cp", System.getProperty("java.class.path"), Process.class.getName());
        java.environment().remove("JDK_JAVA_OPTIONS");
        java.redirectError(ProcessBuilder.Redirect.INHERIT);
        var process = java.start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor());
        assertEquals("{C1=" + niceIn(Files.readString(Path.of("/proc/thread-self/stat"))) + ", C2=10}", said);
    }
}
