package io.tenon.servers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Child processes that do not outlive this JVM, however it ends: by itself, by Ctrl-C or by SIGKILL. Their environment has a mark, which their own
 * children inherit. A guard, a shell outside of this JVM's session, kills all processes with the mark once the JVM is gone. No wrapper stands between the JVM
 * and a child, so signals and exit codes are the child's own. Linux only. Thread-safe.
 */
public final class ChildProcess {
    private static final String MARKS = "ENDS_WITH_JVM_";
    private static final String MARK = MARKS + ProcessHandle.current().pid() + "_" + System.currentTimeMillis();
    /** Searches ten times, since a child may be starting when the JVM ends. The link {@code exe} is broken for a zombie process. */
    private static final String GUARD = """
            trap '' HUP INT QUIT TERM
            cd /
            while [ -e "/proc/$1/exe" ]; do sleep 1; done
            for look in 1 2 3 4 5 6 7 8 9 10; do
                for found in $(grep -lszx "$2=1" /proc/[0-9]*/environ); do
                    found=${found#/proc/}
                    kill -KILL "${found%/environ}"
                done
                sleep 1
            done
            """;

    /** Set before the first child starts: most test classes have none to look for. */
    private static volatile boolean used;

    private ChildProcess() {
    }

    /** Starts the guard when the first child is about to start. */
    private static final class Guard {
        static final Process PROCESS = start();

        private static Process start() {
            try {
                return outliving(List.of("setsid", "sh", "-c", GUARD, "guard", Long.toString(ProcessHandle.current().pid()), MARK)).start();
            } catch (IOException failure) {
                throw new UncheckedIOException("cannot start the guard of child processes", failure);
            }
        }
    }

    /** A builder of a process that ends with this JVM at the latest. Its environment must not be cleared. */
    public static ProcessBuilder builder(List<String> command) {
        var builder = new ProcessBuilder(command);
        builder.environment().put(mark(), "1");
        return builder;
    }

    /** See {@link #builder(List)}. */
    public static ProcessBuilder builder(String... command) {
        return builder(List.of(command));
    }

    /** A builder of a process that this JVM's end does not end, nor that of a JVM which started this one. It has no output. */
    public static ProcessBuilder outliving(List<String> command) {
        var builder = new ProcessBuilder(command).redirectOutput(ProcessBuilder.Redirect.DISCARD).redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().keySet().removeIf(name -> name.startsWith(MARKS));
        return builder;
    }

    /** The variable that marks a child, with the value 1, for children that no builder starts. */
    public static String mark() {
        used = true;
        if (!Guard.PROCESS.isAlive()) {
            throw new IllegalStateException("the guard of child processes ended with " + Guard.PROCESS.exitValue());
        }
        return MARK;
    }

    /** Kills all children that still run, and theirs; returns their command lines. */
    public static List<String> killAll() {
        if (!used) {
            return List.of();
        }
        List<ProcessHandle> left = ProcessHandle.allProcesses().filter(ChildProcess::isMarked).toList();
        List<String> commands = left.stream().map(process -> process.pid() + " " + process.info().commandLine().orElse("")).toList();
        left.forEach(ProcessHandle::destroyForcibly);
        return commands;
    }

    private static boolean isMarked(ProcessHandle process) {
        try {
            return ("\0" + Files.readString(Path.of("/proc", Long.toString(process.pid()), "environ"), StandardCharsets.ISO_8859_1))
                    .contains("\0" + MARK + "=1\0");
        } catch (IOException endedOrNotOurs) {
            return false;
        }
    }
}
