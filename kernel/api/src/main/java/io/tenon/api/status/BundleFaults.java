package io.tenon.api.status;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Takes reports of mistakes in services, so that the log, the shell and a metric can name the added bundle that made them (ADR 91). The caller still handles
 * the failure. It logs the failure unless the report has named a bundle, which does not happen if the code is Tenon's own, or if no recorder runs.
 *
 * <p>The methods are static, like those that find a logger, because their callers are the catch blocks of many bundles. They are thread-safe, wait for no other
 * bundle, and keep neither the service nor the failure.
 */
public final class BundleFaults {
    private static final List<Recorder> RECORDERS = new CopyOnWriteArrayList<>();

    /** The kinds of faults. An {@link Error} counts as an exception. The recorder finds the last two kinds by itself. */
    public enum Kind { EXCEPTION, NO_ANSWER, SECOND_ANSWER, BLOCKED_THREAD, LEAKED_THREAD }

    /** Attributes faults to the added bundles of one member. Thread-safe. */
    public interface Recorder {
        /**
         * Records and logs a fault of an added bundle, and returns the bundle's name. The result is empty for any other fault.
         *
         * @param service the class of the faulty service; if it is empty, the stack of the failure decides
         */
        Optional<String> record(Kind kind, Optional<Class<?>> service, Throwable failure);
    }

    private BundleFaults() {
    }

    /** Whether the bundle with this OSGi location is an added one: the kernel has deployed it, and it is not a version of one of Tenon's bundles. */
    public static boolean isAdded(String location) {
        return location.startsWith("tenon-deploy:") && !location.startsWith("tenon-deploy:io.tenon.");
    }

    /** Passes all later reports to this recorder, until the caller runs the result. */
    public static Runnable subscribe(Recorder recorder) {
        RECORDERS.add(recorder);
        return () -> RECORDERS.remove(recorder);
    }

    /**
     * Reports a fault of a service.
     *
     * @param service the bundle's own object, and not a slot or a wrapper
     * @param failure was thrown by the service, or is a new exception that describes the fault
     * @return true if the fault is logged with the name of its bundle
     */
    public static boolean report(Kind kind, Object service, Throwable failure) {
        return !RECORDERS.stream().flatMap(recorder -> recorder.record(kind, Optional.of(service.getClass()), failure).stream()).toList().isEmpty();
    }

    /** Reports an exception of unknown origin. Returns a suffix for the caller's message: {@code " (in the bundle NAME)"}, or an empty string. */
    public static String report(Throwable failure) {
        return RECORDERS.stream().flatMap(recorder -> recorder.record(Kind.EXCEPTION, Optional.empty(), failure).stream()).findFirst()
                .map(bundle -> " (in the bundle " + bundle + ")").orElse("");
    }
}
