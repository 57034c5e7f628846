package io.tenon.backup.rules;

import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * For how long this member or its peers have known of things, by monotonic clocks alone. An age is never more than the true one, whatever a wall clock says. It
 * is less by the time in which no member ran.
 */
final class Ages {
    private static final int MAX_AGES = 2_000;
    /** Fits into the twelve digits of a line. */
    private static final Duration MAX_AGE = Duration.ofDays(11_000);
    private static final Pattern LINE = Pattern.compile("^((?:base|end|orphan|notice) [!-~]{1,200}) (\\d{1,12})$", Pattern.MULTILINE);

    /** By the kind and the name. */
    private final SortedMap<String, Moment> knownSince = new TreeMap<>();

    /** What has an age. */
    enum Kind {
        /** A base, by its index. */
        BASE,
        /** The last index of a recoverable range, since the cluster has passed it. */
        END,
        /** Parts without their file. */
        ORPHAN,
        /** The notice of an old timeline. */
        NOTICE;

        private String prefix() {
            return name().toLowerCase(Locale.ROOT) + " ";
        }
    }

    private SortedMap<String, Moment> of(Kind kind) {
        return knownSince.subMap(kind.prefix(), kind.prefix() + Character.MAX_VALUE);
    }

    /** These are all things of a kind that exist now. */
    void track(Kind kind, Collection<?> names, Moment now) {
        Set<String> keys = names.stream().map(name -> kind.prefix() + name).collect(Collectors.toCollection(HashSet::new));
        of(kind).keySet().retainAll(keys);
        keys.forEach(key -> knownSince.putIfAbsent(key, now));
    }

    Duration age(Kind kind, Object name, Moment now) {
        return now.since(knownSince.getOrDefault(kind.prefix() + name, now));
    }

    /** The names that have at least this age. */
    Set<String> reached(Kind kind, Duration age, Moment now) {
        return of(kind).entrySet().stream().filter(known -> now.hasPassed(age, known.getValue()))
                .map(known -> known.getKey().substring(kind.prefix().length())).collect(Collectors.toCollection(TreeSet::new));
    }

    /** A line with the kind, the name and the milliseconds for each. */
    String text(Moment now) {
        return knownSince.entrySet().stream().limit(MAX_AGES)
                .map(known -> known.getKey() + " " + Math.min(now.since(known.getValue()).toMillis(), MAX_AGE.toMillis()) + "\n").collect(Collectors.joining());
    }

    /** Takes the higher ages of a peer, or of this member before its start. Other lines are ignored. */
    void merge(String text, Moment now) {
        Matcher line = LINE.matcher(text);
        while (line.find()) {
            Moment since = now.minus(Duration.ofMillis(Long.parseLong(line.group(2))));
            if (knownSince.size() < MAX_AGES || knownSince.containsKey(line.group(1))) {
                knownSince.merge(line.group(1), since, (own, other) -> own.since(other).isPositive() ? other : own);
            }
        }
    }
}
