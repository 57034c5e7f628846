package io.tenon.wal;

import io.tenon.spi.log.LogException;
import io.tenon.wal.disk.WalDisk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One file of the log. Its two numbers are its name, in 16 hexadecimal digits each.
 *
 * @param sequence   counts segments from 0 without gaps
 * @param firstIndex the entry that was expected next when the segment was begun; 0 for the first
 */
record Segment(Path directory, long sequence, long firstIndex) {
    private static final Pattern NAME = Pattern.compile("([0-9a-f]{16})-([0-9a-f]{16})\\.wal");

    /** A segment that this session needs, and the lock that it holds on it. */
    record Locked(Segment segment, Closeable lock) {
    }

    String name() {
        return "%016x-%016x.wal".formatted(sequence, firstIndex);
    }

    Path path() {
        return directory.resolve(name());
    }

    /** Empty if this is not the name of a segment. */
    static Optional<Segment> named(Path directory, String fileName) {
        Matcher name = NAME.matcher(fileName);
        return name.matches() ? Optional.of(new Segment(directory, Long.parseUnsignedLong(name.group(1), 16), Long.parseUnsignedLong(name.group(2), 16)))
                : Optional.empty();
    }

    /** The segments in a directory, oldest first; none when there is no log. */
    static List<Segment> in(WalDisk disk, Path directory) throws LogException {
        try {
            return disk.names(directory).stream().flatMap(name -> named(directory, name).stream()).sorted(Comparator.comparingLong(Segment::sequence)).toList();
        } catch (IOException failed) {
            throw LogErrors.io("list", directory, failed);
        }
    }

    /** The segment where reading begins for a snapshot: the last that was begun at or before its entry. */
    static OptionalInt firstNeeded(List<Segment> segments, long snapshotIndex) {
        for (int place = segments.size() - 1; place >= 0; place--) {
            if (segments.get(place).firstIndex <= snapshotIndex) {
                return OptionalInt.of(place);
            }
        }
        return OptionalInt.empty();
    }

    /** A missing file in the middle is a missing part of the log. */
    static void requireContiguous(List<Segment> segments) throws LogException {
        for (int place = 1; place < segments.size(); place++) {
            Segment before = segments.get(place - 1);
            Segment next = segments.get(place);
            if (next.sequence != before.sequence + 1) {
                throw LogErrors.unusable(next.directory, "a segment is missing between " + before.name() + " and " + next.name());
            }
        }
    }
}
