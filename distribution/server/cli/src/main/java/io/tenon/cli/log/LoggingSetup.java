package io.tenon.cli.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.LogChoice;
import io.tenon.api.config.LogChoice.Format;
import io.tenon.api.config.LogRotation;
import io.tenon.api.config.SharedFiles;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.logging.LogManager;
import org.slf4j.LoggerFactory;
import org.slf4j.MarkerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;
import org.slf4j.spi.CallerBoundaryAware;
import org.slf4j.spi.LoggingEventBuilder;

/** Sets up logback, in code rather than in XML because that takes a tenth of the time. {@code -Dlogback.configurationFile} replaces it. */
public final class LoggingSetup {

    /** Loggers that are too verbose for operators; all others have the root's level. */
    private static final Map<String, Level> QUIET = Map.of("io.netty", Level.WARN, "io.grpc", Level.WARN,
            // Warns of each connection by a socket file, which has no options of TCP.
            "io.netty.bootstrap", Level.ERROR, "io.perfmark", Level.WARN,
            "org.eclipse.jetty", Level.WARN, "org.apache.felix", Level.WARN, "felix", Level.WARN);

    /**
     * These report errors of clients like errors of the server: with a warning, and mostly with a stack trace. Any client could fill the log
     * with them, so they are logged at debug level, one line each.
     */
    static final Set<String> CLIENT_ERRORS = Set.of("io.grpc.netty.NettyServerHandler", "io.grpc.netty.NettyServerStream",
            "org.eclipse.jetty.http.HttpParser", "org.eclipse.jetty.util.HostPort");

    /** At lower levels than error, these write the headers of requests to S3, which have credentials. No command lowers their level. */
    static final Set<String> WITH_CREDENTIALS = Set.of("software.amazon", "sun.net.www");

    private static final LogTail TAIL = new LogTail();

    /** The outputs that are open. Guarded by the class. */
    private static LogChoice written = new LogChoice(LogChoice.Level.INFO, List.of("stderr"));
    /** True at the two levels above error, which logback lacks. */
    private static volatile boolean isFatalOnly;

    private LoggingSetup() {
    }

    /** Makes slf4j find logback without a search. Called before the first logger is created. */
    public static void install() {
        System.setProperty("slf4j.provider", LogbackProvider.class.getName());
        // Otherwise slf4j announces that, and not as JSON.
        System.setProperty("slf4j.internal.verbosity", "WARN");
        // The JDK would read its own file of settings, which apply() drops.
        System.setProperty("java.util.logging.config.file", "/dev/null");
    }

    /** Logging until the flags are read: level info, to standard error. */
    static void configure(LoggerContext logback) {
        logback.setMaxCallerDataDepth(1);
        write(logback, List.of(new StandardStream(FileDescriptor.err)), Format.JSON);
        level(logback, LogChoice.Level.INFO);
    }

    /**
     * Applies the flags, and adds the log of JDK classes.
     *
     * @throws IOException if a log file cannot be opened
     */
    public static void apply(LogChoice choice) throws IOException {
        var logback = (LoggerContext) LoggerFactory.getILoggerFactory();
        if (System.getProperty(LogbackProvider.OWN_FILE) == null) {
            openOutputs(logback, choice);
            level(logback, choice.level());
        }
        LogManager.getLogManager().reset();
        SLF4JBridgeHandler.install();
        jdkLevel(choice.level());
    }

    private static synchronized void openOutputs(LoggerContext logback, LogChoice choice) throws IOException {
        if ((!choice.outputs().equals(written.outputs()) || choice.format() != written.format() || !choice.rotation().equals(written.rotation()))
                && System.getProperty(LogbackProvider.OWN_FILE) == null) {
            var outputs = new ArrayList<OutputStream>();
            for (String output : choice.outputs()) {
                outputs.add(open(output, choice.rotation()));
            }
            logback.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).detachAndStopAllAppenders();
            write(logback, outputs, choice.format());
            written = choice;
        }
    }

    /**
     * Applies flags that have changed while the node runs. If a file cannot be opened, the log stays as it is.
     *
     * @param changed unless it has {@code log-level}, the levels stay as the command {@code log} has set them
     */
    public static void follow(Map<String, String> flags, Set<String> changed) {
        var logback = (LoggerContext) LoggerFactory.getILoggerFactory();
        try {
            openOutputs(logback, LogChoice.of(flags));
        } catch (IOException failure) {
            throw BadFlagException.refused(failure.getMessage());
        }
        if (changed.contains("log-level")) {
            level(logback, LogChoice.of(flags).level());
            jdkLevel(LogChoice.of(flags).level());
        }
    }

    /** Gives the newest lines of the log. */
    public static Supplier<List<String>> tail() {
        return TAIL;
    }

    /** Translating a JDK record is expensive, so records that would not be shown are dropped first. */
    static void jdkLevel(LogChoice.Level chosen) {
        java.util.logging.Logger.getLogger("").setLevel(chosen == LogChoice.Level.DEBUG
                ? java.util.logging.Level.FINE : java.util.logging.Level.WARNING);
    }

    /** Turns {@code System.out} and {@code System.err} into log lines from now on. */
    public static void replaceStandardStreams() {
        System.setOut(new LoggingPrintStream(LoggerFactory.getLogger("stdout")));
        System.setErr(new LoggingPrintStream(LoggerFactory.getLogger("stderr")));
    }

    /** Writes one line. */
    public static void write(org.slf4j.Logger logger, LogLine line) {
        LoggingEventBuilder event = switch (line.severity()) {
            case INFO -> logger.atInfo();
            case WARN -> logger.atWarn();
            case ERROR -> logger.atError();
            case FATAL -> logger.atError().addMarker(MarkerFactory.getMarker(LogEvent.FATAL_MARKER));
        };
        for (var field : line.fields().entrySet()) {
            event = event.addKeyValue(field.getKey(), field.getValue());
        }
        if (event instanceof CallerBoundaryAware aware) {
            aware.setCallerBoundary(LoggingSetup.class.getName());
        }
        event.log(line.text());
    }

    private static OutputStream open(String output, Optional<LogRotation> rotation) throws IOException {
        return switch (output) {
            case "stderr" -> new StandardStream(FileDescriptor.err);
            case "stdout" -> new StandardStream(FileDescriptor.out);
            case LogChoice.JOURNAL -> journal();
            default -> file(output, rotation);
        };
    }

    private static OutputStream file(String path, Optional<LogRotation> rotation) throws IOException {
        try {
            return rotation.isPresent() ? new RotatingFile(Path.of(path), rotation.get()) : append(Path.of(path));
        } catch (IOException e) {
            throw new IOException("the log file cannot be opened: " + e.getMessage(), e);
        }
    }

    /** Opens a log file, which also others may read if the user's umask allows it. */
    static FileOutputStream append(Path file) throws IOException {
        boolean made = !Files.exists(file);
        FileOutputStream out = new FileOutputStream(file.toFile(), true);
        if (made) {
            SharedFiles.share(file, PosixFilePermissions.fromString("rw-rw-rw-"));
        }
        return out;
    }

    /** Without a journal, lines go to standard error, which service managers read too. */
    private static OutputStream journal() throws IOException {
        Optional<JournalStream> journal = JournalStream.open(Path.of(System.getProperty(JournalStream.PLACE, JournalStream.SOCKET)));
        if (journal.isPresent()) {
            return journal.get();
        }
        LoggerFactory.getLogger(LoggingSetup.class).warn("this system has no journal, log lines go to stderr");
        return new StandardStream(FileDescriptor.err);
    }

    /** Writes every line to each of these outputs. */
    static void write(LoggerContext logback, List<OutputStream> outputs, Format format) {
        for (OutputStream output : outputs) {
            LogEvent.Encoder encoder = format == Format.JSON ? new JsonEncoder()
                    : new ConsoleEncoder(output instanceof StandardStream own && own.isTerminal());
            encoder.setContext(logback);
            encoder.start();
            var appender = new OutputStreamAppender<ILoggingEvent>();
            appender.setContext(logback);
            appender.setName("output-" + outputs.indexOf(output));
            appender.setEncoder(encoder);
            appender.setOutputStream(outputs.indexOf(output) == 0 ? TAIL.copying(new LogOutput(output)) : new LogOutput(output));
            appender.addFilter(new FatalOnly());
            appender.start();
            logback.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).addAppender(appender);
        }
    }

    /** Sets the level of all loggers without one of their own. */
    static void level(LoggerContext logback, LogChoice.Level chosen) {
        // Logback has no levels above error.
        Level level = Level.toLevel(chosen.name(), Level.ERROR);
        logback.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).setLevel(level);
        QUIET.forEach((name, quiet) -> logback.getLogger(name).setLevel(quiet.isGreaterOrEqual(level) ? quiet : level));
        WITH_CREDENTIALS.forEach(name -> logback.getLogger(name).setLevel(Level.ERROR));
        CLIENT_ERRORS.forEach(name -> logback.getLogger(name).setLevel(chosen == LogChoice.Level.DEBUG ? Level.WARN : Level.ERROR));
        isFatalOnly = chosen.compareTo(LogChoice.Level.ERROR) > 0;
    }

    /** The process's own stream, which logback must not close: other code still uses it. */
    private static final class StandardStream extends FileOutputStream {
        private final int number;

        StandardStream(FileDescriptor descriptor) {
            super(descriptor);
            number = descriptor == FileDescriptor.out ? 1 : 2;
        }

        /** Whether the output is a terminal with colours. */
        boolean isTerminal() {
            try {
                return System.getenv("NO_COLOR") == null
                        && Files.readSymbolicLink(Path.of("/proc/self/fd/" + number)).toString().matches("/dev/(pts/|tty|console).*");
            } catch (IOException e) {
                return false;
            }
        }

        @Override
        public void close() {
            // It is closed when the process ends.
        }
    }

    /** For the two levels above error, used only by the line that ends the process. */
    private static final class FatalOnly extends Filter<ILoggingEvent> {
        @Override
        public FilterReply decide(ILoggingEvent event) {
            return !isFatalOnly || LogEvent.isFatal(event) ? FilterReply.NEUTRAL : FilterReply.DENY;
        }
    }
}
