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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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

    /** The message without its fields. */
    String text() {
        return message.text();
    }

    List<MessageFields.Field> fields() {
        var fields = new ArrayList<>(message.fields());
        for (KeyValuePair pair : event.getKeyValuePairs() == null ? List.<KeyValuePair>of() : event.getKeyValuePairs()) {
            fields.add(new MessageFields.Field(pair.key, String.valueOf(pair.value), !(pair.value instanceof Number || pair.value instanceof Boolean)));
        }
        IThrowableProxy thrown = event.getThrowableProxy();
        if (thrown != null && fields.stream().noneMatch(field -> field.name().equals("error"))) {
            fields.add(new MessageFields.Field("error", thrown.getMessage() == null ? thrown.getClassName() : thrown.getMessage(), true));
        }
        return fields;
    }

    /** Empty for errors of clients. */
    Optional<String> stackTrace() {
        return Optional.ofNullable(event.getThrowableProxy()).filter(thrown -> !LoggingSetup.CLIENT_ERRORS.contains(event.getLoggerName()))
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
        private static final Pattern NAME = Pattern.compile("[A-Za-z][\\w.-]*+=");
        /** The quantifiers are possessive, so that a long value needs no stack. */
        private static final Pattern QUOTED = Pattern.compile("(?s)\"(?:[^\"\\\\]++|\\\\.)*+\"");
        private static final Pattern ESCAPE = Pattern.compile("(?s)\\\\(.)");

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
            int value = matchEnd(NAME, message, start);
            if (value < 0) {
                return -1;
            }
            int end = value >= message.length() ? value : switch (message.charAt(value)) {
                case '"' -> matchEnd(QUOTED, message, value);
                case '[' -> bracketEnd(message, value);
                default -> wordEnd(message, value);
            };
            return end < 0 || end < message.length() && message.charAt(end) != ' ' ? -1 : end;
        }

        private static int wordEnd(String message, int start) {
            int end = message.indexOf(' ', start);
            return end < 0 ? message.length() : end;
        }

        private static int matchEnd(Pattern pattern, String message, int start) {
            Matcher match = pattern.matcher(message).region(start, message.length());
            return match.lookingAt() ? match.end() : -1;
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
            boolean quoted = value.startsWith("\"");
            return new Field(name, quoted ? ESCAPE.matcher(value.substring(1, value.length() - 1)).replaceAll("$1") : value, quoted);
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
