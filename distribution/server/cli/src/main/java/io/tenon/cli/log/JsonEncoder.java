package io.tenon.cli.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import io.tenon.api.text.JsonStrings;
import io.tenon.cli.log.LogEvent.MessageFields.Field;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.regex.Pattern;

/**
 * One JSON object a line, as etcd's: {@code level}, {@code ts}, {@code logger}, {@code caller}, {@code msg}, then the fields. The pairs
 * that end a message become fields, and so do slf4j's own key-value pairs; an exception is {@code error} and {@code stacktrace}.
 */
final class JsonEncoder extends LogEvent.Encoder {

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSS'Z'").withZone(ZoneOffset.UTC);

    @Override
    public byte[] encode(ILoggingEvent event) {
        LogEvent entry = new LogEvent(event);
        var line = line(entry.level(), entry.time(), event.getLoggerName()).text("caller", entry.caller()).text("msg", entry.text());
        entry.fields().forEach(line::field);
        entry.stackTrace().ifPresent(trace -> line.text("stacktrace", trace));
        return line.bytes();
    }

    /** The start of every line. */
    static JsonLineBuilder line(String level, Instant time, String logger) {
        return new JsonLineBuilder().text("level", level).text("ts", TIME.format(time)).text("logger", logger);
    }

    /** Builds one JSON object on one line. */
    static final class JsonLineBuilder {

        /** A number is short enough to be exact in every JSON reader; longer digits are ids, which must not change their type by chance. */
        private static final Pattern LITERAL = Pattern.compile("true|false|-?(0|[1-9][0-9]{0,14})(\\.[0-9]{1,9})?");

        private final StringBuilder line = new StringBuilder(256).append('{');

        JsonLineBuilder text(String name, String value) {
            name(name);
            JsonStrings.LOG.append(line, value);
            return this;
        }

        /** A value without quotes is a number or a boolean if it looks like one. */
        JsonLineBuilder field(Field field) {
            if (field.quoted() || !LITERAL.matcher(field.value()).matches()) {
                return text(field.name(), field.value());
            }
            name(field.name());
            line.append(field.value());
            return this;
        }

        private void name(String name) {
            if (line.length() > 1) {
                line.append(',');
            }
            JsonStrings.LOG.append(line, name).append(':');
        }

        /** The whole line, with its end. */
        byte[] bytes() {
            return line.append("}\n").toString().getBytes(StandardCharsets.UTF_8);
        }
    }
}
