package io.tenon.cli.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import io.tenon.api.config.LogChoice;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.slf4j.LoggerFactory;

/**
 * Log levels for bundles, as a function of JDK types, because bundles do not share the launcher's classes. With a logger and a level it sets
 * that level ({@code inherit} removes it); with an empty level it changes nothing. Returns the levels by logger, or an empty map for an
 * unknown level. Thread-safe.
 */
public final class RuntimeLogLevels implements BiFunction<String, String, Map<String, String>> {
    private static final String ROOT = "root";
    private static final String INHERIT = "inherit";

    @Override
    public Map<String, String> apply(String logger, String level) {
        var logback = (LoggerContext) LoggerFactory.getILoggerFactory();
        return level.isEmpty() || set(logback, logger, level) ? levels(logback) : Map.of();
    }

    private static boolean set(LoggerContext logback, String name, String level) {
        boolean root = name.equalsIgnoreCase(ROOT);
        if (LoggingSetup.WITH_CREDENTIALS.stream().anyMatch(name::startsWith)) {
            return level.equals(INHERIT) || chosen(level).isPresent();
        }
        if (level.equals(INHERIT) && !root) {
            logback.getLogger(name).setLevel(null);
            return true;
        }
        Optional<LogChoice.Level> chosen = chosen(level);
        chosen.ifPresent(one -> {
            if (root) {
                LoggingSetup.level(logback, one);
                LoggingSetup.jdkLevel(one);
            } else {
                logback.getLogger(name).setLevel(Level.valueOf(one.name()));
            }
        });
        return chosen.isPresent();
    }

    /** Refuses levels above error: a running process would log nothing. */
    private static Optional<LogChoice.Level> chosen(String level) {
        return EnumSet.range(LogChoice.Level.DEBUG, LogChoice.Level.ERROR).stream().filter(each -> each.name().equalsIgnoreCase(level)).findFirst();
    }

    private static Map<String, String> levels(LoggerContext logback) {
        var levels = new TreeMap<String, String>();
        for (Logger logger : logback.getLoggerList()) {
            if (logger.getLevel() != null) {
                levels.put(logger.getName().equals(org.slf4j.Logger.ROOT_LOGGER_NAME) ? ROOT : logger.getName(),
                        logger.getLevel().toString().toLowerCase(Locale.ROOT));
            }
        }
        return levels;
    }
}
