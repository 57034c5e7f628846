package io.tenon.backup.archive;

import io.tenon.api.backup.BackupStatus;
import io.tenon.api.backup.ChangeFeed.Position;
import io.tenon.spi.backup.BackupTarget.StoredObject;
import java.time.Instant;
import java.util.AbstractList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A base, some changes, or a recorded hash. Its name has all that is needed to plan a recovery. A large file has parts, which are stored before the object
 * with its name: so a listed file is complete.
 *
 * @param fromIndex   changes continue the state at this index; in other files it is that of {@code end}
 * @param end         the state after the file
 * @param epochMillis the time of that state
 * @param member      has written it
 */
public record BackupFile(Kind kind, long fromIndex, Position end, long epochMillis, long member, Size size) {
    static final String BASES = "bases/";
    static final String CHANGES = "changes/";
    static final String HASHES = "hashes/";
    static final String PARTS = "parts/";
    static final String DAMAGED = "damaged/";
    /** The parts of a file of a terabyte. A name that claims more is ignored. */
    private static final int MAX_PARTS = 1 << 18;
    private static final String STEM = "(\\d{16})-(\\d{1,18})-r(\\d{1,19})-t(\\d{1,18})-([0-9a-f]{8})-(\\d{1,15})-([0-9a-f]{1,16})";
    private static final Pattern NAME = Pattern.compile("(?:.*/)?" + STEM + "(?:-(\\d{1,6})-(\\d{1,15}))?\\.([a-z]+)");
    private static final Pattern PART = Pattern.compile(PARTS + "(" + STEM + "\\.[a-z]+)\\.\\d+");

    /** The ending of a name is the constant in lower case. */
    public enum Kind {
        /** All rows of the store. */
        BASE(BASES),
        /** No changes: the first file of a timeline. */
        START(BackupFile.CHANGES),
        /** No changes: those before it are lost. */
        GAP(BackupFile.CHANGES),
        /** The rows of each entry. */
        CHANGES(BackupFile.CHANGES),
        /** The keys of each revision, read from the store later, and the other rows at its end. */
        BRIDGE(BackupFile.CHANGES),
        /** A member's hash, which the recovered state had. */
        VERIFIED(HASHES),
        /** A member's hash, recorded by a verification that has failed. */
        FAILED(HASHES);

        private final String folder;

        Kind(String folder) {
            this.folder = folder;
        }

        /** Changes, bridges and markers form the chain of a timeline. */
        public boolean isAmongChanges() {
            return folder.equals(BackupFile.CHANGES);
        }

        private String ending() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** @param lastBytes of the object with the file's name */
    public record Size(int parts, long partsBytes, long lastBytes) {

        public long totalBytes() {
            return partsBytes + lastBytes;
        }
    }

    /** A file that is not written yet. */
    public static BackupFile draft(Kind kind, long fromIndex, State state, long member) {
        return new BackupFile(kind, fromIndex, state.position, state.epochMillis, member, new Size(0, 0, 0));
    }

    /** A position and its time. */
    public record State(Position position, long epochMillis) {
    }

    /** Empty for the object of another program. */
    public static Optional<BackupFile> parse(String name, long sizeBytes) {
        Matcher found = NAME.matcher(name);
        if (!found.matches()) {
            return Optional.empty();
        }
        try {
            Position end = new Position(number(found, 1), number(found, 4), number(found, 3), HexFormat.fromHexDigits(found.group(5)));
            Size size = new Size((int) number(found, 8), number(found, 9), sizeBytes);
            return Optional.of(new BackupFile(Kind.valueOf(found.group(10).toUpperCase(Locale.ROOT)), number(found, 2), end, number(found, 6),
                    Long.parseUnsignedLong(found.group(7), 16), size)).filter(file -> size.parts <= MAX_PARTS && file.fromIndex <= end.index());
        } catch (IllegalArgumentException unknown) {
            return Optional.empty();
        }
    }

    private static long number(Matcher found, int group) {
        return found.group(group) == null ? 0 : Long.parseLong(found.group(group));
    }

    /** The file that a part belongs to, without its size. */
    static Optional<BackupFile> ofPart(String name) {
        Matcher found = PART.matcher(name);
        return found.matches() ? parse(found.group(1), 0) : Optional.empty();
    }

    BackupFile sized(Size now) {
        return new BackupFile(kind, fromIndex, end, epochMillis, member, now);
    }

    /** Stands for this file and those before it, which continue an earlier index without a hole. It has no object in the target. */
    public BackupFile continuing(long index) {
        return new BackupFile(Kind.CHANGES, index, end, epochMillis, member, size);
    }

    /** The name of the empty object that marks this file as damaged. */
    public String damageMark() {
        return DAMAGED + name().substring(name().lastIndexOf('/') + 1);
    }

    public long index() {
        return end.index();
    }

    public long revision() {
        return end.revision();
    }

    public BackupStatus.Point point() {
        return new BackupStatus.Point(revision(), Instant.ofEpochMilli(epochMillis));
    }

    /** Within its timeline. Names of one folder are in the order of their indexes. */
    public String name() {
        return (kind.folder.equals(CHANGES) ? changesFolder(index()) : kind.folder) + stem()
                + (size.parts == 0 ? "" : "-" + size.parts + "-" + size.partsBytes) + "." + kind.ending();
    }

    String partName(int number) {
        return PARTS + stem() + "." + kind.ending() + "." + number;
    }

    private String stem() {
        return digits(index()) + "-" + fromIndex + "-r" + revision() + "-t" + end.term() + "-" + HexFormat.of().toHexDigits(end.anchor()) + "-" + epochMillis
                + "-" + Long.toHexString(member);
    }

    /** Two levels of folders, so that a directory has at most about 10,000 entries. */
    private static String changesFolder(long index) {
        String digits = digits(index);
        return CHANGES + digits.substring(0, 8) + "/" + digits.substring(8, 12) + "/";
    }

    /** Sorts after the changes that end at this index or before, and before all others. */
    static String changesAfter(long index) {
        return index < 0 ? CHANGES : changesFolder(index) + digits(index) + "z";
    }

    private static String digits(long index) {
        String digits = Long.toString(index);
        return "0".repeat(Math.max(0, 16 - digits.length())) + digits;
    }

    /** Its parts and itself, in the order of their content. The sizes of the parts are averages. */
    public List<StoredObject> objects() {
        return new AbstractList<>() {
            @Override
            public StoredObject get(int number) {
                return Objects.checkIndex(number, size()) == size.parts ? new StoredObject(name(), size.lastBytes)
                        : new StoredObject(partName(number), size.partsBytes / size.parts);
            }

            @Override
            public int size() {
                return size.parts + 1;
            }
        };
    }
}
