package io.tenon.backup.recovery;

import io.tenon.api.backup.BackupStatus;
import io.tenon.api.backup.BackupUrl;
import io.tenon.api.text.JsonStrings;
import io.tenon.api.text.Sizes;
import io.tenon.backup.archive.BackupFile;
import io.tenon.backup.archive.BackupStore;
import io.tenon.backup.archive.Catalog;
import io.tenon.backup.archive.Recovery;
import io.tenon.backup.archive.RecoveryPoint;
import io.tenon.backup.archive.Timeline;
import io.tenon.spi.backup.BackupTarget;
import io.tenon.spi.backup.BackupTargetProvider;
import io.tenon.spi.command.CommandArgument;
import io.tenon.spi.command.CommandCall;
import io.tenon.spi.command.CommandException;
import io.tenon.spi.encryption.MasterKey;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A continuous backup that a command has opened, and the choice among its timelines. Used by one thread. */
final class OpenBackup implements AutoCloseable {
    private static final CommandArgument URL = CommandArgument.parameter("URL", "The value of --tenon-backup-url: s3://bucket/prefix, or a directory.");
    private static final CommandArgument TIMELINE = CommandArgument.option("--timeline", "NAME",
            "One of those that \"backup list\" shows; needed if there are several.");
    private static final CommandArgument KEY_FILE = CommandArgument.option("--key-file", "FILE", "The key of an encrypted backup.");

    private final URI url;
    private final Optional<String> chosen;
    private final Optional<String> keyFile;
    private final BackupTarget target;
    private final BackupStore store;

    /** The arguments of one command, and those of all commands on a continuous backup. */
    static List<CommandArgument> argumentsWith(CommandArgument... own) {
        return Stream.concat(Stream.of(own), Stream.of(URL, TIMELINE, KEY_FILE)).toList();
    }

    OpenBackup(CommandCall call) throws IOException {
        chosen = call.value(TIMELINE);
        keyFile = call.value(KEY_FILE);
        try {
            url = BackupUrl.parse(call.value(URL).orElseThrow());
        } catch (IllegalArgumentException unusable) {
            throw CommandException.badArguments(unusable.getMessage());
        }
        Optional<MasterKey> key = keyFile.isPresent() ? Optional.of(MasterKey.read(Path.of(keyFile.get()))) : Optional.empty();
        target = call.providers(BackupTargetProvider.class).stream()
                .filter(provider -> provider.scheme().equals(url.getScheme())).findFirst()
                .orElseThrow(() -> new CommandException("no bundle of this installation provides targets of the scheme " + url.getScheme())).open(url);
        store = new BackupStore(() -> target, key);
    }

    BackupStore store() {
        return store;
    }

    /** The timeline of {@code --timeline}, for a command that takes none by default. */
    Timeline namedTimeline() throws IOException {
        if (chosen.isEmpty()) {
            throw CommandException.badArguments("give the timeline with --timeline; \"backup list\" shows them");
        }
        return timelines().getFirst();
    }

    /** A state, and its timeline. */
    record Choice(Timeline timeline, RecoveryPoint point) {
    }

    /**
     * The state that {@link #describe} shows with exactly this time, if one timeline has it. Several revisions may have the same millisecond, and the clocks
     * of members differ, so a search by the time could end elsewhere.
     */
    Optional<Choice> listedAt(Instant time) throws IOException {
        List<Choice> found = new ArrayList<>();
        for (Timeline timeline : timelines()) {
            Catalog.of(timeline).ranges().stream().flatMap(range -> Stream.of(range.first(), range.last())).filter(point -> point.time().equals(time))
                    .reduce((_, later) -> later).ifPresent(point -> found.add(new Choice(timeline, new RecoveryPoint.Revision(point.revision()))));
        }
        return found.size() == 1 ? Optional.of(found.getFirst()) : Optional.empty();
    }

    /** The highest revision in any timeline of the target, whichever is chosen: a restored cluster may have another id. */
    long highestRevision() throws IOException {
        long highest = 0;
        for (Timeline.Name name : store.timelines()) {
            highest = Math.max(highest, store.open(name).head().map(BackupFile::revision).orElse(0L));
        }
        return highest;
    }

    /** The chosen timeline, or all; at least one. */
    List<Timeline> timelines() throws IOException {
        if (chosen.isPresent()) {
            Timeline named = store.open(Timeline.Name.parse(chosen.get().strip())
                    .orElseThrow(() -> CommandException.badArguments(chosen.get() + " is no name of a timeline; \"backup list\" shows them")));
            if (!store.timelines().contains(named.name()) && named.head().isEmpty()) {
                throw new CommandException(url + " has no timeline " + named.name() + "; \"backup list\" shows those that it has");
            }
            return List.of(named);
        }
        List<Timeline> all = store.timelines().stream().map(store::open).toList();
        if (all.isEmpty()) {
            throw new CommandException(url + " has no backup: its folder timelines/ is empty or missing; give the whole URL of the member, with its prefix");
        }
        return all;
    }

    /**
     * The only timeline, or the only one that has a time. The newest one is never taken by default: it may be that of an empty cluster, which was started by
     * mistake after the loss.
     */
    Timeline timelineOf(RecoveryPoint point) throws IOException {
        List<Timeline> all = timelines();
        if (all.size() == 1) {
            return all.getFirst();
        }
        List<Catalog> catalogs = new ArrayList<>();
        for (Timeline timeline : all) {
            catalogs.add(Catalog.of(timeline));
        }
        Optional<Catalog> oldest = catalogs.stream().filter(catalog -> !catalog.ranges().isEmpty())
                .min(Comparator.comparing(catalog -> catalog.ranges().getFirst().first().time()));
        if (point instanceof RecoveryPoint.Time(Instant time) && oldest.isPresent() && time.isBefore(oldest.get().ranges().getFirst().first().time())) {
            throw new CommandException("the backup begins later, at " + Recovery.text(oldest.get().ranges().getFirst().first()) + " of the timeline "
                    + oldest.get().timeline().name());
        }
        if (point instanceof RecoveryPoint.Time(Instant time) && all.stream().map(timeline -> timeline.name().clusterId()).distinct().count() == 1) {
            List<Catalog> begun = catalogs.stream().filter(catalog -> catalog.ranges().stream().anyMatch(range -> !range.first().time().isAfter(time)))
                    .toList();
            List<Catalog> having = begun.stream().filter(catalog -> !catalog.ranges().getLast().last().time().isBefore(time)).toList();
            if (having.size() == 1) {
                return having.getFirst().timeline();
            }
        }
        throw new CommandException(url + " has several timelines; choose one with --timeline:\n"
                + catalogs.stream().map(this::describe).collect(Collectors.joining("\n")));
    }

    /** Some lines. */
    String describe(Catalog catalog) {
        List<String> lines = new ArrayList<>();
        String keyId = catalog.timeline().name().keyId();
        lines.add(catalog.timeline().name() + ": " + Sizes.format(catalog.sizeBytes()) + ", " + catalog.bases().size()
                + (catalog.bases().size() == 1 ? " base" : " bases") + (keyId.isEmpty() ? "" : keyFile.isEmpty() ? ", encrypted"
                : keyId.equals(store.keyId()) ? ", encrypted with this key" : ", encrypted with ANOTHER key"));
        for (BackupStatus.Range range : catalog.ranges()) {
            lines.add(range.first().equals(range.last()) ? "  recoverable at " + Recovery.text(range.first())
                    : "  recoverable from " + Recovery.text(range.first()) + " to " + Recovery.text(range.last()));
            catalog.gaps().stream().filter(gap -> gap.after().equals(range.last())).forEach(gap -> lines.add("  GAP: " + gap.reason()));
        }
        if (catalog.ranges().isEmpty()) {
            lines.add("  nothing is recoverable: there is no complete base");
        }
        return String.join("\n", lines);
    }

    /** An object of JSON with what {@link #describe} shows. */
    static String json(Catalog catalog) {
        Timeline.Name name = catalog.timeline().name();
        return "{\"timeline\":\"" + name + "\",\"encrypted\":" + !name.keyId().isEmpty() + ",\"sizeBytes\":" + catalog.sizeBytes() + ",\"bases\":"
                + catalog.bases().size() + ",\"ranges\":" + array(catalog.ranges().stream()
                .map(range -> "{\"from\":" + json(range.first()) + ",\"to\":" + json(range.last()) + "}")) + ",\"gaps\":" + array(catalog.gaps().stream()
                .map(gap -> "{\"from\":" + json(gap.after()) + ",\"to\":" + gap.until().map(OpenBackup::json).orElse("null") + ",\"reason\":"
                        + JsonStrings.MINIMAL.quote(gap.reason()) + "}")) + "}";
    }

    private static String json(BackupStatus.Point point) {
        return "{\"revision\":" + point.revision() + ",\"time\":\"" + Recovery.text(point.time()) + "\"}";
    }

    private static String array(Stream<String> items) {
        return items.collect(Collectors.joining(",", "[", "]"));
    }

    @Override
    public void close() throws IOException {
        store.close();
        target.close();
    }
}
