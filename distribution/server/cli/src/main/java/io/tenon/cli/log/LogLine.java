package io.tenon.cli.log;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A log line that is decided on before logging is set up, or that ends the process.
 *
 * @param fields by name, in the order to show
 */
public record LogLine(Severity severity, String text, Map<String, String> fields) {

    /** Severity of the line. */
    public enum Severity { INFO, WARN, ERROR, FATAL }

    public LogLine(Severity severity, String text) {
        this(severity, text, Map.of());
    }

    /** The flags are invalid; in etcd's words. */
    public static LogLine unverified(String error) {
        return new LogLine(Severity.WARN, "failed to verify flags").with("error", error);
    }

    /** The same line with one more field. */
    public LogLine with(String name, String value) {
        var more = new LinkedHashMap<>(fields);
        more.put(name, value);
        return new LogLine(severity, text, more);
    }
}
