package io.tenon.takeover;

import io.tenon.api.config.FileKey;
import io.tenon.cli.file.ConfigFile;
import io.tenon.cli.file.ConfigFileException;
import io.tenon.cli.file.FileText;
import io.tenon.yaml.YamlReader;
import io.tenon.yaml.YamlWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/** A configuration file that another process has read, and its text with one flag changed. */
public final class ConfigFileCopy {
    /** A caller that reads one byte more lets the constructor refuse a file that is too large. */
    public static final int MAX_BYTES = YamlReader.MAX_BYTES;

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
        lines[at] = lines[at].substring(0, lines[at].length() - lines[at].stripLeading().length())
                + YamlWriter.UNICODE.text(Map.of(FileKey.of(flag).name(), value)).stripTrailing();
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
        Map<String, Object> root = new LinkedHashMap<>();
        Map<String, Map<String, Object>> sections = new TreeMap<>();
        flags.forEach((flag, value) -> {
            FileKey key = FileKey.of(flag);
            Map<String, Object> section = key.section().isEmpty() ? root : sections.computeIfAbsent(key.section(), _ -> new LinkedHashMap<>());
            section.put(key.name(), value);
        });
        root.putAll(sections);
        return YamlWriter.UNICODE.text(root);
    }
}
