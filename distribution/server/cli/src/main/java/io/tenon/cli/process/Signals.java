package io.tenon.cli.process;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntSupplier;

/**
 * Ends the process. After a signal it stops orderly and then dies of that signal, as etcd does: a JVM would exit with 128 and the signal's
 * number, which service managers take for a failure. Thread-safe.
 */
public final class Signals {
    private static final int HANG_UP = 1;
    private static final int INTERRUPT = 2;
    private static final int TERMINATE = 15;
    /** Added to a signal's number when the process cannot die of it; shells do the same. */
    private static final int EXIT_CODE_OF_SIGNALS = 128;
    private static final String[] ENDING = {"TERM", "INT", "HUP"};
    /** The exit code, once there is a reason to end; a later reason must not change it. Guarded by the class. */
    private static OptionalInt decided = OptionalInt.empty();
    private static volatile Runnable delay = () -> { };

    private Signals() {
    }

    /**
     * From now on SIGTERM, SIGINT and SIGHUP run the shutdown hooks and then kill the process. An earlier signal ends it with the JVM's exit
     * code, so a process calls this before its main thread does anything slow. It does not use logging.
     *
     * @return why signals still have the JVM's behaviour, if that is so
     */
    public static Optional<String> install() {
        try {
            // By name, since the compiler warns of this class, which has no replacement.
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            Method number = signal.getMethod("getNumber");
            Object die = Proxy.newProxyInstance(handler.getClassLoader(), new Class<?>[] {handler}, (self, method, arguments) -> {
                if (method.getName().equals("handle")) {
                    int signalled = (int) number.invoke(arguments[0]);
                    onSignal(signalled);
                }
                return method.getReturnType() == int.class ? System.identityHashCode(self) : null;
            });
            Method handle = signal.getMethod("handle", signal, handler);
            for (String name : ENDING) {
                handle.invoke(null, signal.getConstructor(String.class).newInstance(name), die);
            }
            if (isIgnored(INTERRUPT)) {
                setDefault(INTERRUPT);
                handle.invoke(null, signal.getConstructor(String.class).newInstance("INT"), die);
            }
            return Optional.empty();
        } catch (ReflectiveOperationException | IOException | UnsupportedOperationException failure) {
            return Optional.of(failure.toString());
        }
    }

    /** From now on the first signal ends the process only when {@code wait} has returned. A second signal does not wait for it. */
    public static void delayBy(Runnable wait) {
        delay = wait;
    }

    /** Each signal has a thread of its own. */
    private static void onSignal(int signal) {
        boolean first;
        int code;
        synchronized (Signals.class) {
            first = decided.isEmpty();
            code = decide(() -> codeFor(signal));
        }
        try {
            if (first) {
                delay.run();
            }
        } finally {
            System.exit(code);
        }
    }

    /** True as soon as there is a reason to end, such as a signal: later errors are part of the stop. */
    public static synchronized boolean isEnding() {
        return decided.isPresent();
    }

    /**
     * Called before this process executes another program (exec). Signals now kill the process at once, since its handlers end with this program.
     *
     * @return false if a signal came before: then the process is already ending
     */
    static synchronized boolean letGo() {
        for (int number : new int[] {TERMINATE, INTERRUPT, HANG_UP}) {
            setDefault(number);
        }
        return decided.isEmpty();
    }

    /** Ends the process with this code, unless it is already ending. Does not return. */
    public static void exit(int code) {
        System.exit(decide(() -> code));
    }

    /** As {@link #exit}, at once and without the shutdown hooks. */
    public static void halt(int code) {
        Runtime.getRuntime().halt(decide(() -> code));
    }

    private static synchronized int decide(IntSupplier code) {
        decided = OptionalInt.of(decided.orElseGet(code));
        return decided.getAsInt();
    }

    private static int codeFor(int signal) {
        if (ProcessHandle.current().pid() == 1) {
            // The first process of a container cannot die of a signal; etcd exits with 0 there.
            return 0;
        }
        return willBeRaised() ? signal : EXIT_CODE_OF_SIGNALS + signal;
    }

    /**
     * At its very end a process calls the functions registered with on_exit(3), the latest first, with the exit code. Here that is the
     * signal's number: signal(code, SIG_DFL) restores the default action, and raise(code) sends the signal. The JVM has already stopped
     * orderly by then, and written all its output.
     *
     * @return false if the C library lacks that function
     */
    private static boolean willBeRaised() {
        if (Libc.find("on_exit").isEmpty()) {
            return false;
        }
        MethodHandle onExit = Libc.function("on_exit", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS));
        return Libc.call(() -> (int) onExit.invokeExact(Libc.address("raise"), MemorySegment.NULL) == 0
                && (int) onExit.invokeExact(Libc.address("signal"), MemorySegment.NULL) == 0);
    }

    /** Shells ignore this signal for background processes; the JVM keeps it ignored, and etcd does not. */
    private static boolean isIgnored(int signal) throws IOException {
        Path status = Path.of("/proc/self/status");
        return Files.isReadable(status) && Files.readAllLines(status).stream().filter(line -> line.startsWith("SigIgn:"))
                .map(line -> line.substring(line.indexOf(':') + 1).strip())
                .anyMatch(mask -> (Long.parseUnsignedLong(mask, 16) >> signal - 1 & 1) == 1);
    }

    private static void setDefault(int signal) {
        MethodHandle set = Libc.function("signal", FunctionDescriptor.of(ADDRESS, JAVA_INT, ADDRESS));
        Libc.call(() -> (MemorySegment) set.invokeExact(signal, MemorySegment.NULL));
    }
}
