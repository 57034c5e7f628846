package io.tenon.embedded.host;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.logging.Filter;
import java.util.stream.Stream;
import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.NOPMDCAdapter;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/** The slf4j of embedded members: each line from INFO up goes to the log of the member whose thread wrote it, and with its name to the application. */
public final class ForwardingLog implements SLF4JServiceProvider {
    /** Threads of a member inherit its log from the thread that starts it. */
    static final InheritableThreadLocal<MemberLog> MEMBER = new InheritableThreadLocal<>();
    /** The JDK forgets a logger and its filter when no field refers to it. */
    private static final List<java.util.logging.Logger> CLIENT_ERRORS = Stream.of("io.grpc.netty.NettyServerHandler", "io.grpc.netty.NettyServerStream")
            .map(java.util.logging.Logger::getLogger).toList();
    private static volatile BiConsumer<String, String> target = (_, _) -> { };

    private final IMarkerFactory markers = new BasicMarkerFactory();

    /** Called by slf4j alone. */
    public ForwardingLog() {
    }

    static void forwardTo(BiConsumer<String, String> levelAndText) {
        target = levelAndText;
    }

    /**
     * Drops gRPC's warnings about clients, such as one that closes a stream, as a server does. In the application's JVM these loggers may also be those of its
     * own gRPC, so only lines from threads of members are dropped.
     */
    static void dropClientErrors() {
        for (java.util.logging.Logger logger : CLIENT_ERRORS) {
            Optional<Filter> former = Optional.ofNullable(logger.getFilter());
            logger.setFilter(line -> !(Thread.currentThread().getName().startsWith("tenon-client") && line.getLevel().equals(java.util.logging.Level.WARNING))
                    && former.map(filter -> filter.isLoggable(line)).orElse(true));
        }
    }

    @Override
    public ILoggerFactory getLoggerFactory() {
        return ForwardingLogger::new;
    }

    @Override
    public IMarkerFactory getMarkerFactory() {
        return markers;
    }

    @Override
    public MDCAdapter getMDCAdapter() {
        return new NOPMDCAdapter();
    }

    @Override
    public String getRequestedApiVersion() {
        return "2.0.99";
    }

    @Override
    public void initialize() {
        // There is no configuration.
    }

    private static final class ForwardingLogger extends LegacyAbstractLogger {
        private final boolean isTenons;

        ForwardingLogger(String name) {
            this.name = name;
            isTenons = name.startsWith("io.tenon.");
        }

        @Override
        protected void handleNormalizedLoggingCall(Level level, Marker marker, String pattern, Object[] arguments, Throwable failure) {
            var text = new StringWriter();
            text.append(name.substring(name.lastIndexOf('.') + 1)).append(": ").append(MessageFormatter.basicArrayFormat(pattern, arguments));
            if (failure != null) {
                failure.printStackTrace(new PrintWriter(text.append('\n')));
            }
            Optional<MemberLog> member = Optional.ofNullable(MEMBER.get());
            member.ifPresent(log -> log.add(level.name(), text.toString()));
            target.accept(level.name(), member.map(MemberLog::memberName).orElse("host") + " " + text);
        }

        @Override
        protected String getFullyQualifiedCallerName() {
            return ForwardingLogger.class.getName();
        }

        @Override
        public boolean isTraceEnabled() {
            return false;
        }

        @Override
        public boolean isDebugEnabled() {
            return false;
        }

        @Override
        public boolean isInfoEnabled() {
            return isTenons;
        }

        @Override
        public boolean isWarnEnabled() {
            return true;
        }

        @Override
        public boolean isErrorEnabled() {
            return true;
        }
    }
}
