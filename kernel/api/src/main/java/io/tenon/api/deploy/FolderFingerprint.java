package io.tenon.api.deploy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Checks, with one system call a file, whether a folder is unchanged: the folder and its files still have the change times from before the
 * last scan. Used by one thread.
 */
public final class FolderFingerprint {
    private static final String ATTRIBUTES = "unix:dev,ino,size,ctime";
    /** File systems count time in steps of up to 10 ms, and a second change in one step does not show. */
    private static final long OLD_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private List<Map<String, Object>> attributes = List.of();
    private long sinceNanos;
    /** The last check came long enough after the last change to include all changes. */
    private boolean checkedLate;

    /** After false, the caller scans the folder; {@code names} are those of the files that its last scan found. */
    public boolean isUnchanged(Path folder, Iterable<String> names) {
        List<Map<String, Object>> now = attributesOf(folder, names);
        long nowNanos = System.nanoTime();
        if (now.isEmpty() || !now.equals(attributes)) {
            attributes = now;
            sinceNanos = nowNanos;
            checkedLate = false;
            return false;
        }
        boolean unchanged = checkedLate;
        checkedLate = nowNanos - sinceNanos >= OLD_NANOS;
        return unchanged;
    }

    /** Empty if a file is missing; the full scan then reports it. */
    private static List<Map<String, Object>> attributesOf(Path folder, Iterable<String> names) {
        List<Map<String, Object>> attributes = new ArrayList<>();
        try {
            attributes.add(Files.readAttributes(folder, ATTRIBUTES));
            for (String name : names) {
                attributes.add(Files.readAttributes(folder.resolve(name), ATTRIBUTES, LinkOption.NOFOLLOW_LINKS));
            }
        } catch (IOException gone) {
            return List.of();
        }
        return List.copyOf(attributes);
    }
}
