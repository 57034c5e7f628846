package io.tenon.blackbox.update;

import java.util.HashMap;
import java.util.Map;

/** Checks the events of one watch over keys that are each put once: they arrive in order, once, and with the acknowledged revisions. Thread-safe. */
final class WatchedPuts {
    private final String watch;
    private final LoadFindings findings;
    private final Map<String, Long> revisions = new HashMap<>();
    private long lastRevision;

    /** @param watch its name in the findings */
    WatchedPuts(String watch, LoadFindings findings) {
        this.watch = watch;
        this.findings = findings;
    }

    synchronized void onEvent(String key, long revision) {
        if (revision <= lastRevision) {
            findings.wrong(watch + " reported " + key + " with revision " + revision + " after " + lastRevision);
        }
        lastRevision = revision;
        if (revisions.put(key, revision) != null) {
            findings.wrong(watch + " reported " + key + " twice");
        }
    }

    /** The number of keys that the watch has reported. */
    synchronized int count() {
        return revisions.size();
    }

    /** @param acknowledged revisions by key, all of which the watch must have reported */
    synchronized void checkIncludes(Map<String, Long> acknowledged) {
        acknowledged.forEach((key, revision) -> {
            if (!revision.equals(revisions.get(key))) {
                findings.wrong("the put of " + key + " was acknowledged with revision " + revision + ", but " + watch + " reported " + revisions.get(key));
            }
        });
    }

    /** As {@link #checkIncludes}, and the watch must have reported no other key. */
    synchronized void checkEquals(Map<String, Long> acknowledged) {
        checkIncludes(acknowledged);
        if (revisions.size() != acknowledged.size()) {
            findings.wrong(watch + " reported " + revisions.size() + " keys for " + acknowledged.size() + " acknowledged puts");
        }
    }
}
