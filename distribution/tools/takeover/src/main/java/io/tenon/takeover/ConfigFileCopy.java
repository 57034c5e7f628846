package io.tenon.takeover;

import io.tenon.api.config.FileKey;
import io.tenon.cli.file.ConfigFile;
import io.tenon.cli.file.ConfigFileException;
import io.tenon.cli.file.FileText;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/** A configuration file that another process has read, and its text with one flag changed. */
public final class ConfigFileCopy {
    /** A caller that reads one byte more lets the constructor refuse a file that is too large. */
    public static final int MAX_BYTES = FileText.BYTES_MAX;

    private final String name;
    private final String text;
    private final ConfigFile content;

    /** @param name of the original, for messages; it is never opened */
    public ConfigFileCopy(String name, byte[] bytes) throws ConfigFileException {
        this.name = name;
        text = FileText.decode(name, bytes);
        content = ConfigFile.parse(name, text);
    }

    /** By name, in the order of the file. */
    public Map<String, String> flags() {
        return content.flags();
    }

    /**
     * The text with another value for a flag that the file has. Comments stay if the flag has a line of its own. Otherwise, as in JSON or with an anchor, the
     * text is generated from the flags.
     */
    public String textWith(String flag, String value) {
        var changed = new LinkedHashMap<>(flags());
        changed.put(flag, value);
        String[] lines = text.split("\n", -1);
        // YAML also counts a carriage return as the end of a line.
        int at = Math.min(content.lines().get(flag), lines.length) - 1;
        lines[at] = lines[at].substring(0, lines[at].length() - lines[at].stripLeading().length()) + FileKey.of(flag).name() + ": " + quoted(value);
        String edited = String.join("\n", lines);
        return hasFlags(edited, changed) ? edited : generated(changed);
    }

    private boolean hasFlags(String candidate, Map<String, String> expected) {
        try {
            return ConfigFile.parse(name, candidate).flags().equals(expected);
        } catch (ConfigFileException lineHadMoreThanTheFlag) {
            return false;
        }
    }

    private static String generated(Map<String, String> flags) {
        Map<String, StringBuilder> sections = new TreeMap<>();
        flags.forEach((flag, value) -> {
            FileKey key = FileKey.of(flag);
            sections.computeIfAbsent(key.section(), section -> new StringBuilder(section.isEmpty() ? "" : section + ":\n"))
                    .append(key.section().isEmpty() ? "" : "  ").append(key.name()).append(": ").append(quoted(value)).append('\n');
        });
        return String.join("", sections.values());
    }

    private static String quoted(String value) {
        var quoted = new StringBuilder("\"");
        for (int at = 0; at < value.length(); at++) {
            char each = value.charAt(at);
            quoted.append(Character.isISOControl(each) ? "\\x%02x".formatted((int) each) : each == '"' || each == '\\' ? "\\" + each : String.valueOf(each));
        }
        return quoted.append('"').toString();
    }
}
