package io.tenon.api.config;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Logging flags; the launcher needs them before it starts the node.
 *
 * @param outputs  {@code stderr}, {@code stdout}, {@value #JOURNAL} or paths of files, each once
 * @param rotation of the one file among the outputs; empty without rotation
 */
public record LogChoice(Level level, List<String> outputs, Format format, Optional<LogRotation> rotation) {
    /** Systemd's journal. */
    public static final String JOURNAL = "systemd/journal";

    /** Lowest severity that is logged. */
    public enum Level { DEBUG, INFO, WARN, ERROR, PANIC, FATAL }

    /** One JSON object a line, or lines for people. */
    public enum Format { JSON, CONSOLE }

    /** The flags that are not given have their defaults. */
    public LogChoice(Level level, List<String> outputs) {
        this(level, outputs, Format.JSON, Optional.empty());
    }

    /** Reads {@link NodeConfig#flags()}. */
    public static LogChoice of(Map<String, String> flags) {
        if (!flags.get("logger").equals("zap")) {
            throw BadFlagException.refused("unknown logger option \"" + flags.get("logger") + "\"");
        }
        List<String> outputs = Arrays.stream(flags.get("log-outputs").split(",")).map(String::strip).map(LogChoice::output).distinct().toList();
        return new LogChoice(level(flags.get("log-level")), outputs, format(flags.get("log-format")), rotation(flags, outputs));
    }

    private static Level level(String level) {
        return Arrays.stream(Level.values()).filter(each -> each.name().toLowerCase(Locale.ROOT).equals(level) || each.name().equals(level)).findFirst()
                .orElseThrow(() -> BadFlagException.refused("unrecognized level: \"" + level + "\""));
    }

    private static Format format(String format) {
        return switch (format) {
            case "json" -> Format.JSON;
            case "console" -> Format.CONSOLE;
            default -> throw BadFlagException.refused("unknown log format \"" + format + "\" (only supports \"json\" and \"console\")");
        };
    }

    private static String output(String output) {
        return switch (output) {
            case "default", "stderr" -> "stderr";
            case "" -> throw BadFlagException.refused(
                    "unknown log-output \"\" (only supports \"default\", \"stderr\", \"stdout\", \"systemd/journal\" and files)");
            default -> output;
        };
    }

    /** Whether an output is the path of a file. */
    public static boolean isFile(String output) {
        return !output.equals("stderr") && !output.equals("stdout") && !output.equals(JOURNAL);
    }

    private static Optional<LogRotation> rotation(Map<String, String> flags, List<String> outputs) {
        if (!FlagKind.isOn(flags, "enable-log-rotation")) {
            return Optional.empty();
        }
        if (outputs.stream().filter(LogChoice::isFile).count() != 1) {
            throw BadFlagException.refused("--log-outputs requires a single file path when --log-rotate-config-json is defined");
        }
        return Optional.of(LogRotation.parse(flags.get("log-rotation-config-json")));
    }
}
