package io.tenon.cli.process;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.File;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/**
 * Restarts this process (exec), with the same process id, arguments, environment and streams. Nothing else is kept: no lock of a log that a
 * failed start left open, no native library, no thread. The service manager does not notice it.
 */
public final class ProcessRestart {
    private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");
    private static final Path PROGRAM = Path.of("/proc/self/exe");
    /** F_SETFD and FD_CLOEXEC of fcntl(2). */
    private static final int SET_DESCRIPTOR_FLAGS = 2;
    private static final int CLOSE_ON_EXEC = 1;

    private static volatile Map<Integer, Path> inherited = Map.of();

    private ProcessRestart() {
    }

    /** Called before the process opens files. Those that are open now stay open in a restart, because a flag may name one, such as {@code /dev/fd/3}. */
    public static void noteInheritedFiles() {
        inherited = openFiles();
    }

    /** The files and sockets of this process by descriptor; none without {@code /proc}, where no restart is possible either. */
    private static Map<Integer, Path> openFiles() {
        var files = new HashMap<Integer, Path>();
        for (File link : Objects.requireNonNullElse(new File("/proc/self/fd").listFiles(), new File[0])) {
            try {
                files.put(Integer.valueOf(link.getName()), Files.readSymbolicLink(link.toPath()));
            } catch (IOException closed) {
                // The descriptor was closed after the listing.
            }
        }
        return files;
    }

    /** Java leaves its descriptors open across an exec. After a stop that has timed out, they would keep the ports bound and the log locked. */
    private static void closeOwnFilesOnExec() {
        MethodHandle fcntl = Libc.function("fcntl", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT), Linker.Option.firstVariadicArg(2));
        openFiles().forEach((descriptor, file) -> {
            if (descriptor > 2 && !file.equals(inherited.get(descriptor))) {
                Libc.call(() -> (int) fcntl.invokeExact(descriptor.intValue(), SET_DESCRIPTOR_FLAGS, CLOSE_ON_EXEC));
            }
        });
    }

    /**
     * Does not return if it succeeds; returns if the process is already ending because of a signal.
     *
     * @param variables to add to the environment
     * @throws IOException the command line of this process cannot be read, or the system refuses to start it
     */
    public static void begin(Map<String, String> variables) throws IOException {
        List<byte[]> arguments = arguments(Files.readAllBytes(COMMAND_LINE));
        String program = Files.readSymbolicLink(PROGRAM).toString();
        try (Arena arena = Arena.ofConfined()) {
            // The list ends with a null pointer; new memory is zeroed.
            MemorySegment list = arena.allocate(ADDRESS, arguments.size() + 1);
            for (int at = 0; at < arguments.size(); at++) {
                list.setAtIndex(ADDRESS, at, arena.allocateFrom(JAVA_BYTE, arguments.get(at)));
            }
            variables.forEach((name, value) -> set(arena, name, value));
            MethodHandle execv = Libc.failingFunction("execv", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS));
            MemorySegment callState = Libc.callState(arena);
            closeOwnFilesOnExec();
            if (!Signals.letGo()) {
                return;
            }
            Libc.call(() -> (int) execv.invokeExact(callState, arena.allocateFrom(program), list));
            throw new IOException("cannot restart " + program + ": " + Libc.text(Libc.errno(callState)));
        }
    }

    /** The files that the JVM of a restart needs besides its class path: its own, those of options, and agents. */
    public static List<Path> filesOfJvm() {
        Path home = Path.of(System.getProperty("java.home"));
        var files = new ArrayList<>(List.of(home.resolve("bin/java"), home.resolve("lib/modules"), home.resolve("lib/server/libjvm.so")));
        try {
            files.addAll(filesOfOptions(Files.readAllBytes(COMMAND_LINE)));
        } catch (IOException unreadable) {
            LoggerFactory.getLogger(ProcessRestart.class).warn("cannot read the command line of this process reason=\"{}\"", unreadable.toString());
        }
        return files;
    }

    /** The files that {@code @FILE}, {@code -javaagent} and {@code -agentpath} name. */
    static List<Path> filesOfOptions(byte[] commandLine) {
        var files = new ArrayList<Path>();
        for (String argument : new String(commandLine, StandardCharsets.UTF_8).split("\0", -1)) {
            try {
                if (argument.startsWith("@")) {
                    files.add(Path.of(argument.substring(1)));
                } else if (argument.startsWith("-javaagent:") || argument.startsWith("-agentpath:")) {
                    files.add(Path.of(argument.substring(argument.indexOf(':') + 1).split("=", 2)[0]));
                }
            } catch (InvalidPathException otherEncoding) {
                LoggerFactory.getLogger(ProcessRestart.class).warn("cannot watch a file of the JVM reason=\"{}\"", otherEncoding.getMessage());
            }
        }
        return files;
    }

    private static void set(Arena arena, String name, String value) {
        MethodHandle setenv = Libc.function("setenv", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, JAVA_INT));
        Libc.call(() -> (int) setenv.invokeExact(arena.allocateFrom(name), arena.allocateFrom(value), 1));
    }

    /** As bytes, each with the zero at its end: they need not be text in any encoding. */
    static List<byte[]> arguments(byte[] commandLine) {
        return Pattern.compile("[^\0]*\0").matcher(new String(commandLine, StandardCharsets.ISO_8859_1)).results()
                .map(argument -> Arrays.copyOfRange(commandLine, argument.start(), argument.end())).toList();
    }
}
