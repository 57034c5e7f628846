package io.tenon.api.config;

import java.util.List;
import java.util.SortedMap;
import org.osgi.annotation.versioning.ProviderType;

/** Log levels, and the newest lines of the log. A change lasts until the node's next start. Provided by the kernel as a slot. Thread-safe. */
@ProviderType
public interface LogLevels {
    /** Name of the root logger: all loggers without a level of their own use its level. */
    String ROOT = "root";

    /** The loggers that have a level of their own, and {@link #ROOT}. */
    SortedMap<String, String> levels();

    /**
     * Sets a level.
     *
     * @param logger {@link #ROOT}, or a prefix of loggers such as {@code io.tenon.raft}
     * @param level  as {@code --log-level} takes it, or {@code inherit} to remove the logger's own level
     * @return as {@link #levels}
     * @throws BadFlagException the level is unknown; nothing was changed
     */
    SortedMap<String, String> set(String logger, String level);

    /** The newest lines of the log, at most 256 KiB, the oldest first. Empty if an application or a file of logback has set up the log. */
    List<String> tail();
}
