package io.tenon.backup;

import io.tenon.api.config.NodeConfig;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Finds flags that remove backups or snapshots sooner than the operator is likely to mean. Releases accept these values, so they are not refused. */
final class RetentionWarnings {
    private static final Duration MIN_USUAL_SPAN = Duration.ofHours(1);
    private static final String SNAPSHOT_EVERY = "tenon-snapshot-every";
    private static final String UNITS = "; m means minutes, so write months in days, such as 90d";
    /** The first base of a period is of no use if it is removed before the period ends. */
    private static final List<Retention> RETENTIONS = List.of(new Retention("tenon-backup-keep", MIN_USUAL_SPAN),
            new Retention("tenon-backup-keep-daily", Duration.ofDays(1)), new Retention("tenon-backup-keep-weekly", Duration.ofDays(7)),
            new Retention("tenon-backup-keep-monthly", Duration.ofDays(28)));

    private record Retention(String flag, Duration minUsual) {
    }

    private RetentionWarnings() {
    }

    /** One line of the log for each such flag. */
    static List<String> of(NodeConfig config) {
        List<String> warnings = new ArrayList<>();
        for (Retention retention : RETENTIONS) {
            if (isSuspect(config, retention.flag, retention.minUsual)) {
                warnings.add(reading(config, retention.flag) + ", and older backups are removed" + UNITS);
            }
        }
        long keptCount = config.number("tenon-snapshot-keep");
        if (keptCount > 0 && isSuspect(config, SNAPSHOT_EVERY, MIN_USUAL_SPAN.dividedBy(keptCount))) {
            warnings.add(reading(config, SNAPSHOT_EVERY) + ", and only the last " + keptCount + " snapshots are kept" + UNITS);
        }
        return warnings;
    }

    private static boolean isSuspect(NodeConfig config, String flag, Duration minUsual) {
        Duration duration = config.duration(flag);
        return duration.isPositive() && duration.compareTo(minUsual) < 0;
    }

    private static String reading(NodeConfig config, String flag) {
        Duration duration = config.duration(flag);
        ChronoUnit unit = Stream.of(ChronoUnit.DAYS, ChronoUnit.HOURS, ChronoUnit.MINUTES).filter(each -> duration.truncatedTo(each).equals(duration))
                .findFirst().orElse(ChronoUnit.SECONDS);
        long count = duration.dividedBy(unit.getDuration());
        String units = unit.name().toLowerCase(Locale.ROOT);
        return "--" + flag + "=" + config.text(flag) + " is read as " + count + " " + (count == 1 ? units.substring(0, units.length() - 1) : units);
    }
}
