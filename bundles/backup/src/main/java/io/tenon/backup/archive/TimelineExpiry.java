package io.tenon.backup.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.LoggerFactory;

/**
 * Removes the timelines that no cluster uses any more. An idle cluster uploads nothing, so the age of its files says nothing. Instead a timeline first gets a
 * notice, which its members delete if there are any (ADR 51). Used by one thread; blocks.
 */
public final class TimelineExpiry {
    private static final String NOTICE = ".expires-";
    private static final int MAX_NOTICES = 100;

    private final BackupStore store;

    public TimelineExpiry(BackupStore store) {
        this.store = store;
    }

    private List<String> notices(Timeline.Name name) throws IOException {
        String prefix = BackupStore.TIMELINES + name + NOTICE;
        List<String> found = new ArrayList<>();
        store.list(BackupStore.TIMELINES, prefix, object -> object.name().startsWith(prefix) && found.add(object.name()) && found.size() < MAX_NOTICES);
        return found;
    }

    /** Shows that a timeline is in use. */
    public void deleteNotices(Timeline.Name name) throws IOException {
        for (String notice : notices(name)) {
            BackupStore.await(store.begin(target -> {
                target.delete(notice);
                return true;
            }));
        }
    }

    /**
     * Gives notice to the earlier timelines of a cluster id, or removes them. Those of format 1 stay, because their members would not delete a notice.
     *
     * @param due       the notices that have stood for long enough
     * @param nowMillis makes the name of a new notice unique
     * @return the notices that stand
     */
    public Set<String> expireBefore(Timeline.Name own, Set<String> due, long nowMillis) throws IOException {
        Set<String> standing = new TreeSet<>();
        for (Timeline.Name name : store.timelines()) {
            if (name.clusterId() == own.clusterId() && name.number() < own.number() && standing.size() < MAX_NOTICES && store.hasCurrentFormat(name)) {
                expire(name, due, nowMillis).ifPresent(standing::add);
            }
        }
        return standing;
    }

    private Optional<String> expire(Timeline.Name name, Set<String> due, long nowMillis) throws IOException {
        // A notice counts only for as long as the timeline does not grow.
        String prefix = BackupStore.TIMELINES + name + NOTICE + store.open(name).head().map(BackupFile::index).orElse(0L) + "-";
        Optional<String> notice = notices(name).stream().filter(found -> found.startsWith(prefix)).findFirst();
        if (notice.isEmpty()) {
            deleteNotices(name);
            BackupStore.await(store.put(prefix + nowMillis, new byte[0], Timeline.Space.RESERVE));
            return Optional.of(prefix + nowMillis);
        }
        if (!due.contains(notice.get())) {
            return notice;
        }
        new TimelineRemoval(store, name, new Progress(_ -> { })).remove(0);
        LoggerFactory.getLogger(TimelineExpiry.class).info("removed an old timeline of the backup timeline={}", name);
        return Optional.empty();
    }
}
