package io.tenon.backup.rules;

import io.tenon.backup.archive.BackupFile;
import io.tenon.backup.archive.Catalog.Run;
import io.tenon.backup.archive.Inventory;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Chooses the files that retention removes. No single wall clock can make a file look old: neither this member's now, nor that of the member which has named
 * the file (ADR 51).
 *
 * @param listed when the inventory was complete
 */
record RetentionPlan(BackupSettings settings, Inventory inventory, Moment listed, Ages ages, Moment now) {

    /** Everything before a base goes, except for the bases that are kept for longer. */
    record Removal(BackupFile kept, List<BackupFile> bases) {
    }

    /** Empty if nothing has expired. */
    Optional<Removal> removal() {
        if (!settings.keep().changes().isPositive()) {
            return Optional.empty();
        }
        List<BackupFile> bases = inventory.bases();
        Optional<BackupFile> kept = bases.reversed().stream().filter(base -> !inventory.isKeptAlone(base) && isEarlierExpired(base)).findFirst();
        if (kept.isEmpty()) {
            return Optional.empty();
        }
        List<BackupFile> expired = new ArrayList<>();
        for (int at = 0; at < bases.indexOf(kept.get()); at++) {
            if (!isKeptLonger(bases, at)) {
                expired.add(bases.get(at));
            }
        }
        // A damaged base may be put back, so it stays for as long as an intact one would. It displaces no intact base of its period.
        List<BackupFile> all = inventory.basesWithDamaged();
        inventory.damaged().stream().filter(file -> file.kind() == BackupFile.Kind.BASE && file.index() <= kept.get().index())
                .filter(file -> file.index() == kept.get().index() || !isKeptLonger(all, all.indexOf(file))).forEach(expired::add);
        // The last file up to the base stays.
        boolean hasExpiredChanges = inventory.oldest().size() > 1 && inventory.oldest().getLast().index() <= kept.get().index();
        return expired.isEmpty() && !hasExpiredChanges ? Optional.empty() : Optional.of(new Removal(kept.get(), expired));
    }

    /** True if the files before the base go only because a gap lies before it. */
    boolean reliesOnGap(BackupFile kept) {
        return age(kept).compareTo(settings.keep().changes()) < 0;
    }

    /** True if the base is old enough, or follows a gap that began long enough ago. */
    private boolean isEarlierExpired(BackupFile base) {
        if (age(base).compareTo(settings.keep().changes()) >= 0) {
            return true;
        }
        List<Run> runs = inventory.recoverableRuns();
        for (int at = 1; at < runs.size(); at++) {
            if (runs.get(at).first().equals(base)) {
                return hasExpired(runs.get(at - 1));
            }
        }
        return false;
    }

    /** Whether the cluster has passed the end of a range before the time that is kept. */
    boolean hasExpired(Run range) {
        return settings.keep().changes().isPositive() && ages.age(Ages.Kind.END, range.last().index(), now).compareTo(settings.keep().changes()) >= 0;
    }

    /** At most the true age: what monotonic clocks have counted, or what both the target's clock and the members' clocks say. */
    private Duration age(BackupFile base) {
        Duration counted = ages.age(Ages.Kind.BASE, base.index(), now);
        Optional<Instant> stored = storedAt(base);
        if (stored.isEmpty()) {
            return counted;
        }
        Duration byTarget = Duration.between(stored.get(), inventory.times().newest().orElseThrow()).plus(now.since(listed));
        Duration byName = Duration.between(base.point().time(), now.wall());
        Duration agreed = byTarget.compareTo(byName) < 0 ? byTarget : byName;
        return agreed.compareTo(counted) > 0 ? agreed : counted;
    }

    private Optional<Instant> storedAt(BackupFile base) {
        return Optional.ofNullable(inventory.times().bases().get(base)).filter(_ -> settings.hasTargetOwnClock());
    }

    private boolean isKeptLonger(List<BackupFile> bases, int at) {
        BackupSettings.Keep keep = settings.keep();
        return isKeptAsFirst(bases, at, keep.daily(), day -> day) || isKeptAsFirst(bases, at, keep.weekly(), day -> day.with(DayOfWeek.MONDAY))
                || isKeptAsFirst(bases, at, keep.monthly(), day -> day.withDayOfMonth(1));
    }

    /**
     * A base is the first of its period if the one before it has another period. So a wrong clock adds bases, and displaces none.
     *
     * @param period gives the first day of a day's period
     */
    private boolean isKeptAsFirst(List<BackupFile> bases, int at, Duration time, UnaryOperator<LocalDate> period) {
        if (age(bases.get(at)).compareTo(time) >= 0) {
            return false;
        }
        return at == 0 || !period.apply(day(bases.get(at))).equals(period.apply(day(bases.get(at - 1))));
    }

    private static LocalDate day(BackupFile base) {
        return LocalDate.ofInstant(base.point().time(), ZoneOffset.UTC);
    }
}
