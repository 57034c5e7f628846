package io.tenon.cli.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.regex.Pattern;
import org.slf4j.Logger;

/**
 * Turns the standard output of libraries into records of the log: one for each line, and one for a whole stack trace. Felix SCR prints the failures of
 * components here. Thread-safe.
 */
final class LoggingPrintStream extends PrintStream {
    /** Longer lines are split. */
    private static final int MAX_LINE_BYTES = 8192;
    private static final int MAX_RECENT_FAILURES = 64;
    /** SCR activates a failed component again for each user of its service. */
    private static final long REPEAT_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();
    private static final String CAUSE = "Caused by: ";
    private static final String FRAME = "\tat ";
    /** SCR prints these for each user of a failed component. They name the user, and have no cause. */
    private static final Pattern CONSEQUENCE = Pattern.compile("WARN +: bundle .*(Could not get service from ref|Service not available from service registry).*");

    private final Logger logger;
    private final Lines lines;
    /** The rest of a trace that is logged already, and that {@link Throwable#printStackTrace} goes on printing. Guarded by this object, as is the next field. */
    private final Queue<String> loggedLines = new ArrayDeque<>();
    private final SequencedMap<String, Long> loggedNanosByFailure = new LinkedHashMap<>();

    LoggingPrintStream(Logger logger) {
        this(logger, new Lines(logger));
    }

    private LoggingPrintStream(Logger logger, Lines lines) {
        super(lines, true, UTF_8);
        this.logger = logger;
        this.lines = lines;
    }

    @Override
    public void println(Object value) {
        if (value instanceof Throwable failure) {
            var trace = new StringWriter();
            failure.printStackTrace(new PrintWriter(trace));
            printTrace(String.valueOf(failure), trace.toString());
        } else {
            println(String.valueOf(value));
        }
    }

    private synchronized void printTrace(String head, String trace) {
        logFailure(lines.take() + trace);
        loggedLines.clear();
        trace.lines().skip(head.lines().count()).forEach(loggedLines::add);
    }

    @Override
    public synchronized void println(String value) {
        String text = String.valueOf(value);
        List<String> parts = text.lines().toList();
        if (!parts.isEmpty() && parts.equals(loggedLines.stream().limit(parts.size()).toList())) {
            parts.forEach(_ -> loggedLines.remove());
            return;
        }
        loggedLines.clear();
        if (text.contains("\n" + FRAME)) {
            logFailure(lines.take() + text);
        } else if (CONSEQUENCE.matcher(text).matches()) {
            logger.debug(text);
        } else {
            super.println(text);
        }
    }

    private void logFailure(String text) {
        List<String> all = text.strip().lines().toList();
        String cause = all.stream().filter(line -> line.startsWith(CAUSE)).map(line -> line.substring(CAUSE.length())).reduce((_, last) -> last)
                .orElse(all.stream().takeWhile(line -> !line.startsWith(FRAME)).reduce((_, last) -> last).orElse(""));
        String headline = all.stream().findFirst().orElse("");
        long nowNanos = System.nanoTime();
        loggedNanosByFailure.values().removeIf(loggedNanos -> nowNanos - loggedNanos >= REPEAT_INTERVAL_NANOS);
        if (loggedNanosByFailure.putIfAbsent(headline + "\n" + cause, nowNanos) == null) {
            logger.atWarn().addKeyValue("error", cause).addKeyValue("stacktrace", text.strip()).log(headline);
        }
        if (loggedNanosByFailure.size() > MAX_RECENT_FAILURES) {
            loggedNanosByFailure.pollFirstEntry();
        }
    }

    /** Logs each complete line. Guarded by the lock of the print stream. */
    private static final class Lines extends OutputStream {
        private final Logger logger;
        private final ByteArrayOutputStream line = new ByteArrayOutputStream();

        Lines(Logger logger) {
            this.logger = logger;
        }

        /** The beginning of a line that is not logged yet, such as the name of the thread before an uncaught exception. */
        String take() {
            String begun = line.toString(UTF_8);
            line.reset();
            return begun;
        }

        @Override
        public void write(int each) {
            if (each == '\n' || line.size() >= MAX_LINE_BYTES) {
                String complete = take();
                if (!complete.isBlank()) {
                    logger.warn(complete);
                }
            }
            if (each != '\n' && each != '\r') {
                line.write(each);
            }
        }
    }
}
