package io.tenon.cli.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.encoder.EncoderBase;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Marker;
import org.slf4j.event.KeyValuePair;

/**
 * An event of logback, split into text and fields for every format. The pairs at the end of a message are fields, as are slf4j's own, and an
 * exception is {@code error}.
 */
final class LogEvent {
    /** Marks the line that ends the process. */
    static final String FATAL_MARKER = "FATAL";

    private final ILoggingEvent event;
    private final MessageFields message;

    LogEvent(ILoggingEvent event) {
        this.event = event;
        message = MessageFields.split(event.getFormattedMessage());
    }

    /** Takes the fields of a line. */
    interface Fields {
        Fields text(String name, String value);

        /** A value that was not marked as text, and may be a number. */
        Fields plain(String name, String value);
    }

    /** The message without its fields. */
    String text() {
        return message.text();
    }

    void fields(Fields line) {
        boolean hasError = false;
        for (var field : message.fields()) {
            hasError |= field.name().equals("error");
            if (field.quoted()) {
                line.text(field.name(), field.value());
            } else {
                line.plain(field.name(), field.value());
            }
        }
        for (KeyValuePair pair : event.getKeyValuePairs() == null ? List.<KeyValuePair>of() : event.getKeyValuePairs()) {
            hasError |= pair.key.equals("error");
            if (pair.value instanceof Number || pair.value instanceof Boolean) {
                line.plain(pair.key, pair.value.toString());
            } else {
                line.text(pair.key, String.valueOf(pair.value));
            }
        }
        IThrowableProxy thrown = event.getThrowableProxy();
        if (thrown != null && !hasError) {
            line.text("error", thrown.getMessage() == null ? thrown.getClassName() : thrown.getMessage());
        }
    }

    /** Empty for errors of clients. */
    Optional<String> stackTrace() {
        return Optional.ofNullable(event.getThrowableProxy()).filter(thrown -> !LoggingSetup.reportsClientErrors(event.getLoggerName()))
                .map(thrown -> ThrowableProxyUtil.asString(thrown).strip());
    }

    Instant time() {
        return event.getInstant() == null ? Instant.ofEpochMilli(event.getTimeStamp()) : event.getInstant();
    }

    String level() {
        if (isFatal(event)) {
            return "fatal";
        }
        return switch (event.getLevel().toInt()) {
            case Level.ERROR_INT -> "error";
            case Level.WARN_INT -> "warn";
            case Level.INFO_INT -> "info";
            default -> "debug";
        };
    }

    static boolean isFatal(ILoggingEvent event) {
        return event.getMarkerList() != null && event.getMarkerList().stream().map(Marker::getName).anyMatch(FATAL_MARKER::equals);
    }

    /** Last package, file and line, such as {@code wal/Segment.java:120}. */
    String caller() {
        StackTraceElement[] frames = event.getCallerData();
        if (frames == null || frames.length == 0 || frames[0].getFileName() == null) {
            return "";
        }
        String type = frames[0].getClassName();
        int end = type.lastIndexOf('.');
        String place = end < 0 ? "" : type.substring(type.lastIndexOf('.', end - 1) + 1, end) + "/";
        return place + frames[0].getFileName() + ":" + frames[0].getLineNumber();
    }

    /**
     * A message, split into its text and the {@code key=value} pairs at its end. A value is in double quotes (with backslash escapes), in square
     * brackets, or without a space.
     */
    record MessageFields(String text, List<Field> fields) {

        /** @param quoted it was in quotes, so it is text even if it looks like a number */
        record Field(String name, String value, boolean quoted) {
        }

        static MessageFields split(String message) {
            if (message.indexOf('=') < 0) {
                return new MessageFields(message, List.of());
            }
            var fields = new ArrayList<Field>();
            int textEnd = 0;
            int at = 0;
            while (at < message.length()) {
                if (message.charAt(at) == ' ') {
                    at++;
                    continue;
                }
                int end = pairEnd(message, at);
                if (end < 0) {
                    fields.clear();
                    end = wordEnd(message, at);
                    textEnd = end;
                } else {
                    fields.add(field(message, at, end));
                }
                at = end;
            }
            return new MessageFields(message.substring(0, textEnd), fields);
        }

        /** Where the pair that starts here ends, or -1 if none does. */
        private static int pairEnd(String message, int start) {
            int at = start;
            while (at < message.length() && isNamePart(message.charAt(at), at == start)) {
                at++;
            }
            if (at == start || at >= message.length() || message.charAt(at) != '=') {
                return -1;
            }
            int value = at + 1;
            int end = value >= message.length() ? value : switch (message.charAt(value)) {
                case '"' -> quoteEnd(message, value);
                case '[' -> bracketEnd(message, value);
                default -> wordEnd(message, value);
            };
            return end < 0 || end < message.length() && message.charAt(end) != ' ' ? -1 : end;
        }

        private static boolean isNamePart(char each, boolean first) {
            return each >= 'a' && each <= 'z' || each >= 'A' && each <= 'Z'
                    || !first && (each >= '0' && each <= '9' || each == '-' || each == '_' || each == '.');
        }

        private static int wordEnd(String message, int start) {
            int end = message.indexOf(' ', start);
            return end < 0 ? message.length() : end;
        }

        private static int quoteEnd(String message, int start) {
            for (int at = start + 1; at < message.length(); at++) {
                if (message.charAt(at) == '\\') {
                    at++;
                } else if (message.charAt(at) == '"') {
                    return at + 1;
                }
            }
            return -1;
        }

        private static int bracketEnd(String message, int start) {
            int depth = 0;
            for (int at = start; at < message.length(); at++) {
                if (message.charAt(at) == '[') {
                    depth++;
                } else if (message.charAt(at) == ']' && --depth == 0) {
                    return at + 1;
                }
            }
            return -1;
        }

        private static Field field(String message, int start, int end) {
            int equals = message.indexOf('=', start);
            String name = message.substring(start, equals);
            String value = message.substring(equals + 1, end);
            return value.startsWith("\"") ? new Field(name, unquoted(value), true) : new Field(name, value, false);
        }

        private static String unquoted(String value) {
            var plain = new StringBuilder(value.length());
            for (int at = 1; at < value.length() - 1; at++) {
                if (value.charAt(at) == '\\') {
                    at++;
                }
                plain.append(value.charAt(at));
            }
            return plain.toString();
        }
    }

    /** Encodes each event for itself: an output has neither header nor footer. */
    abstract static class Encoder extends EncoderBase<ILoggingEvent> {
        private static final byte[] NOTHING = {};

        @Override
        public final byte[] headerBytes() {
            return NOTHING;
        }

        @Override
        public final byte[] footerBytes() {
            return NOTHING;
        }
    }
}
