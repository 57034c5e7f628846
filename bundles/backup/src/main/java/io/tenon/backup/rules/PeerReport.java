package io.tenon.backup.rules;

import io.tenon.api.text.Durations;
import io.tenon.backup.archive.BackupFile;
import io.tenon.backup.archive.Timeline;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What a member tells the other members of its cluster, so that they need not list the target.
 *
 * @param runFromIndex the changes from this index to the head have no hole
 * @param isWorking    nothing fails, except for a lack of space
 * @param edition      a digest of the bases, hashes, damage and oldest changes that it knows
 * @param gaps         the number of gaps that it knows
 * @param ages         see {@link Ages#text}; a {@link #formerKeepLine} may follow
 */
public record PeerReport(long member, Timeline.Name timeline, BackupFile head, long runFromIndex, boolean isWorking, int edition, int gaps, String ages) {
    private static final Pattern TEXT = Pattern.compile("([0-9a-f]{1,16}) (\\S+) (\\S+) (\\d{1,15}) (\\d{1,18}) (true|false) ([0-9a-f]{1,8}) (\\d{1,9})\n(.*)",
            Pattern.DOTALL);
    private static final Pattern FORMER_KEEP = Pattern.compile("^former-keep" + " (\\d{1,13})".repeat(5) + "$", Pattern.MULTILINE);

    public String text() {
        return Long.toHexString(member) + " " + timeline + " " + head.name() + " " + head.size().lastBytes() + " " + runFromIndex + " " + isWorking + " "
                + Integer.toHexString(edition) + " " + gaps + "\n" + ages;
    }

    /** Empty for any other text. */
    public static Optional<PeerReport> parse(String text) {
        Matcher found = TEXT.matcher(text);
        if (!found.matches()) {
            return Optional.empty();
        }
        return Timeline.Name.parse(found.group(2)).flatMap(timeline -> BackupFile.parse(found.group(3), Long.parseLong(found.group(4)))
                .filter(head -> head.kind().isAmongChanges())
                .map(head -> new PeerReport(Long.parseUnsignedLong(found.group(1), 16), timeline, head, Long.parseLong(found.group(5)),
                        Boolean.parseBoolean(found.group(6)), Integer.parseUnsignedInt(found.group(7), 16), Integer.parseInt(found.group(8)), found.group(9))));
    }

    /** Release 0.4.0 ignores this line among the ages. */
    static String formerKeepLine(BackupSettings.Keep keep) {
        return Stream.of(keep.changes(), keep.daily(), keep.weekly(), keep.monthly(), keep.oldTimelines()).map(time -> Long.toString(time.toMillis()))
                .collect(Collectors.joining(" ", "former-keep ", "\n"));
    }

    /** See {@link Restrictions#formerKeep}. */
    Optional<BackupSettings.Keep> formerKeep() {
        return FORMER_KEEP.matcher(ages).results().findFirst().map(line -> IntStream.rangeClosed(1, line.groupCount())
                        .mapToObj(group -> Duration.ofMillis(Math.min(Long.parseLong(line.group(group)), Durations.MAX.toMillis()))).toList())
                .map(times -> new BackupSettings.Keep(times.getFirst(), times.get(1), times.get(2), times.get(3), times.getLast()));
    }

    /** The member has written the newest changes that it knows, and so does the upkeep. */
    boolean isOfWorkingUploader() {
        return isWorking && head.member() == member;
    }
}
