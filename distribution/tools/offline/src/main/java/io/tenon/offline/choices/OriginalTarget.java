package io.tenon.offline.choices;

import io.tenon.api.backup.BackupStatus.Point;
import io.tenon.api.backup.BackupUrl;
import io.tenon.spi.command.BackupReader;
import io.tenon.spi.command.BackupReader.Listing;
import io.tenon.spi.command.CommandCall;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The target of a restored choice of the backup, at the time of the recovery.
 *
 * @param revisions the last one of each timeline
 * @param grows     a timeline has grown while the command ran, so the original cluster lives
 * @param failure   why the target could not be listed
 */
record OriginalTarget(String url, SortedMap<String, Long> revisions, boolean grows, Optional<String> failure) {
    /** A target with an older last change is not watched. The members compare it again before their first upload. */
    private static final Duration RECENT = Duration.ofSeconds(30);
    /** With the default delay, a busy cluster uploads within this time. */
    private static final Duration WATCH_TIME = Duration.ofSeconds(4);

    /** @param earlier the revisions of an earlier listing, by timeline */
    static OriginalTarget watch(String url, Optional<CommandCall> bundles, Map<String, Long> earlier) throws InterruptedIOException {
        try {
            BackupReader reader = bundles.flatMap(call -> call.providers(BackupReader.class).stream().findFirst())
                    .orElseThrow(() -> new IOException("no bundle of this installation reads backups"));
            try (BackupReader.Backup backup = reader.open(url, Optional.empty(), bundles.orElseThrow())) {
                List<Listing> timelines = backup.timelines();
                OriginalTarget first = of(url, timelines, earlier);
                Instant recent = Instant.now().minus(RECENT);
                if (first.grows || timelines.stream().flatMap(timeline -> timeline.last().stream()).noneMatch(last -> last.time().isAfter(recent))) {
                    return first;
                }
                Thread.sleep(WATCH_TIME);
                return of(url, backup.timelines(), first.revisions);
            }
        } catch (IOException | UncheckedIOException | IllegalArgumentException unlisted) {
            return new OriginalTarget(url, new TreeMap<>(), false, Optional.of(String.valueOf(unlisted.getMessage())));
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    private static OriginalTarget of(String url, List<Listing> timelines, Map<String, Long> earlier) {
        SortedMap<String, Long> revisions = new TreeMap<>();
        timelines.forEach(timeline -> revisions.put(timeline.name(), timeline.last().map(Point::revision).orElse(0L)));
        boolean grows = revisions.entrySet().stream().anyMatch(last -> last.getValue() > earlier.getOrDefault(last.getKey(), Long.MAX_VALUE));
        return new OriginalTarget(url, revisions, grows, Optional.empty());
    }

    /** The content of {@link BackupReader#ORIGIN_FILE}. */
    String text() {
        return BackupUrl.parse(url).toASCIIString() + "\n"
                + revisions.entrySet().stream().map(last -> last.getKey() + " " + last.getValue() + "\n").collect(Collectors.joining());
    }

    /** The content of that file for a cluster that is known to be a copy. */
    static String textOfCopy(String url) {
        return BackupUrl.parse(url).toASCIIString() + "\ncopy\n";
    }
}
