package io.tenon.cli.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Map;

/** Human-readable lines ({@code --log-format console}): time, level, message, fields. A stack trace follows on separate lines. */
final class ConsoleEncoder extends LogEvent.Encoder {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSS'Z'").withZone(ZoneOffset.UTC);
    private static final Map<String, String> COLOURS = Map.of("debug", "\033[90m", "info", "\033[32m", "warn", "\033[33m", "error", "\033[31m",
            "fatal", "\033[1;31m");
    private static final String FAINT = "\033[2m";
    private static final String PLAIN = "\033[0m";

    private final boolean coloured;

    ConsoleEncoder(boolean coloured) {
        this.coloured = coloured;
    }

    @Override
    public byte[] encode(ILoggingEvent event) {
        var entry = new LogEvent(event);
        String level = String.format("%-5s", entry.level().toUpperCase(java.util.Locale.ROOT));
        var line = new StringBuilder(256).append(TIME.format(entry.time())).append(' ').append(in(COLOURS.get(entry.level()), level)).append(' ')
                .append(printable(entry.text()));
        entry.fields().forEach(field -> line.append(' ').append(in(FAINT, field.name() + "=")).append(shown(field.value())));
        entry.stackTrace().ifPresent(trace -> line.append('\n').append(trace));
        return line.append('\n').toString().getBytes(StandardCharsets.UTF_8);
    }

    private String in(String colour, String text) {
        return coloured ? colour + text + PLAIN : text;
    }

    /** Escapes control characters: text from clients must not control the terminal or look like a separate line. */
    private static String printable(String text) {
        var safe = new StringBuilder(text.length());
        text.chars().forEach(each -> safe.append(each < 0x20 || each >= 0x7f && each < 0xa0 ? String.format("\\x%02x", each) : String.valueOf((char) each)));
        return safe.toString();
    }

    /** A value, with quotes where its end would be unclear. */
    private static String shown(String value) {
        boolean quoted = value.isEmpty() || value.indexOf(' ') >= 0 || value.indexOf('"') >= 0;
        return quoted ? '"' + printable(value.replace("\"", "\\\"")) + '"' : printable(value);
    }
}
