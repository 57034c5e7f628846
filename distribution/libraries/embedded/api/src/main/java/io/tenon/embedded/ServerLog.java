package io.tenon.embedded;

import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.function.BiConsumer;

/**
 * Takes the log lines of members: it keeps the last ones for error messages, and passes warnings and errors on to the application's slf4j, or without one to
 * the JDK's logging. The system property {@code tenon.embedded.log=info} passes on all. Thread-safe.
 */
final class ServerLog implements BiConsumer<String, String> {
    private static final String LOGGER = "io.tenon.embedded";
    private static final int KEPT_LINES = 20;
    private static final int MOST_KEPT_CHARS = 2_000;

    private final Deque<String> last = new ArrayDeque<>();

    /** @param level {@code INFO}, {@code WARN} or {@code ERROR} */
    @Override
    public void accept(String level, String text) {
        synchronized (last) {
            if (last.size() == KEPT_LINES) {
                last.removeFirst();
            }
            last.addLast(level + " " + text.substring(0, Math.min(text.length(), MOST_KEPT_CHARS)));
        }
        if (!level.equals("INFO") || "info".equalsIgnoreCase(System.getProperty("tenon.embedded.log"))) {
            write(level, text);
        }
    }

    /** By reflection, so that this jar needs no slf4j and works with every version of it. */
    private static void write(String level, String text) {
        try {
            ClassLoader application = ServerLog.class.getClassLoader();
            Object logger = Class.forName("org.slf4j.LoggerFactory", true, application).getMethod("getLogger", String.class).invoke(null, LOGGER);
            Method write = Class.forName("org.slf4j.Logger", true, application).getMethod(level.toLowerCase(Locale.ROOT), String.class);
            write.invoke(logger, text);
        } catch (ReflectiveOperationException withoutSlf4j) {
            System.getLogger(LOGGER).log(System.Logger.Level.valueOf(level.equals("WARN") ? "WARNING" : level), text);
        }
    }

    /** A failure with the last lines. */
    TenonException failure(String message, Throwable cause) {
        synchronized (last) {
            return new TenonException(last.isEmpty() ? message : message + "\nThe last lines of the log:\n  " + String.join("\n  ", last), cause);
        }
    }
}
