package io.tenon.offline.recover;

import io.tenon.api.backup.BackupStatus.Point;
import io.tenon.api.backup.BackupUrl;
import io.tenon.offline.choices.SourceChoices;
import io.tenon.offline.recover.Source.Kind;
import io.tenon.offline.recover.Source.Reach;
import io.tenon.offline.recover.Source.State;
import io.tenon.offline.recover.Source.Status;
import io.tenon.offline.rescue.RescuedMember.Integrity;
import io.tenon.offline.store.MemberFolder;
import io.tenon.spi.command.BackupReader;
import io.tenon.spi.command.CommandCall;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/** Recognizes the kind of each source, and reads the state that it has. Every source ends up in the result, also one that cannot be read. Used once. */
final class Survey {
    private final Request request;
    private final Optional<CommandCall> bundles;
    private final List<Source> sources = new ArrayList<>();
    private final List<String> backups = new ArrayList<>();
    private final List<Path> snapshots = new ArrayList<>();
    private final List<DirectorySurvey.Member> members = new ArrayList<>();
    /** By the names of their timelines. They are read while the backup is open. */
    private final Map<String, SourceChoices> backupChoices = new HashMap<>();
    private final Set<Path> seen = new HashSet<>();
    private final List<Path> protectedFolders = new ArrayList<>();
    private Optional<List<BackupReader>> readers = Optional.empty();

    /**
     * @param timeline the only one to read
     * @param logs     the {@code --wal-dir} of data directories
     */
    record Request(BackupReader.Limit limit, Optional<Path> keyFile, Optional<String> timeline, Map<Path, Path> logs) {
    }

    /** Finds out the kinds, which reads no data. */
    Survey(List<String> given, Request request, Optional<CommandCall> bundles) {
        this.request = request;
        this.bundles = bundles;
        protectedFolders.addAll(request.logs.values());
        for (String text : given.stream().distinct().toList()) {
            try {
                if (text.contains("://")) {
                    addUrl(text);
                } else {
                    add(Path.of(text));
                }
            } catch (IOException | IllegalArgumentException unusable) {
                sources.add(Source.without(BackupUrl.hasCredentials(text) ? "a URL" : text, Kind.UNKNOWN, Status.UNREADABLE, Workspace.reason(unusable)));
            }
        }
    }

    private void addUrl(String text) throws IOException {
        var url = BackupUrl.parse(text);
        if (readers().isEmpty()) {
            throw new IOException("no bundle of this installation reads continuous backups");
        }
        if (url.getScheme().equals("file") && url.getPath() != null) {
            protectedFolders.add(Path.of(url.getPath()));
        }
        backups.add(text);
    }

    private List<BackupReader> readers() {
        readers = readers.or(() -> Optional.of(bundles.map(call -> call.providers(BackupReader.class)).orElse(List.of())));
        return readers.orElseThrow();
    }

    private void add(Path path) throws IOException {
        if (!seen.add(path.toRealPath())) {
            return;
        }
        if (!Files.readAttributes(path, BasicFileAttributes.class).isDirectory()) {
            snapshots.add(path);
        } else if (MemberFolder.isMember(path)) {
            addMember(path, path);
        } else if (!addContents(path)) {
            throw new IOException("it has no backup, no snapshot (*.db), and no folder member" + (readers().isEmpty()
                    ? "; no bundle of this installation reads continuous backups" : ""));
        }
    }

    /** One folder may be several things, such as a data directory with scheduled snapshots. False if it is none. */
    private boolean addContents(Path folder) throws IOException {
        List<Path> entries;
        try (Stream<Path> listed = Files.list(folder)) {
            entries = listed.sorted().toList();
        }
        boolean isKnown = !SnapshotSurvey.filesIn(folder).isEmpty() && snapshots.add(folder);
        for (Path entry : entries.stream().filter(Files::isDirectory).toList()) {
            String name = entry.getFileName().toString();
            if (name.equals("member") || MemberFolder.isSetAside(entry)) {
                isKnown = true;
                if (seen.add(entry.toRealPath())) {
                    addMember(name.equals("member") ? folder : entry, entry);
                }
            } else if (name.equals("snapshots") && !SnapshotSurvey.filesIn(entry).isEmpty()) {
                isKnown = true;
                add(entry);
            }
        }
        if (entries.stream().anyMatch(Files::isDirectory) && readers().stream().anyMatch(reader -> reader.isBackup(folder))) {
            protectedFolders.add(folder);
            return backups.add(folder.toString());
        }
        return isKnown;
    }

    private void addMember(Path name, Path folder) {
        protectedFolders.add(folder);
        Optional<Path> log = request.logs.entrySet().stream().filter(entry -> Stream.of(name, folder.resolve("..")).map(Survey::resolved)
                .anyMatch(resolved(entry.getKey())::equals)).map(Map.Entry::getValue).findFirst();
        members.add(new DirectorySurvey.Member(name.toString(), folder, log));
    }

    List<Path> memberFolders() {
        return members.stream().map(DirectorySurvey.Member::folder).toList();
    }

    /** The choices of a usable source, up to the chosen point. */
    SourceChoices choicesOf(Source source) {
        boolean isLimited = request.limit.time().isPresent() || request.limit.revision().isPresent();
        return switch (source.kind()) {
            case BACKUP, UNKNOWN -> backupChoices.get(source.name());
            case SNAPSHOT -> isLimited ? SourceChoices.atSnapshot(Path.of(source.name())) : SourceChoices.ofSnapshot(Path.of(source.name()));
            case DIRECTORY -> SourceChoices.ofMember(source.name(),
                    members.stream().filter(member -> member.name().equals(source.name())).findFirst().orElseThrow().folder());
        };
    }

    /** The source that a new file or folder would be part of. */
    Optional<Path> sourceAround(Path target) {
        return protectedFolders.stream().filter(folder -> resolved(target).startsWith(resolved(folder))).findFirst();
    }

    /** Absolute, and without links as far as the path exists. */
    private static Path resolved(Path path) {
        Path absolute = path.toAbsolutePath().normalize();
        try {
            return absolute.toRealPath();
        } catch (IOException absent) {
            return absolute.getParent() == null ? absolute : resolved(absolute.getParent()).resolve(absolute.getFileName());
        }
    }

    /** Data directories come last, because the other states may fill their holes. */
    List<Source> read(Workspace workspace) throws IOException {
        for (String location : backups) {
            workspace.step("listing " + location);
            readBackup(location, workspace);
        }
        for (Path place : snapshots) {
            sources.addAll(new SnapshotSurvey(request.limit, request.keyFile, workspace).read(place));
        }
        sources.addAll(new DirectorySurvey(request.limit, workspace).read(members, List.copyOf(sources)));
        return List.copyOf(sources);
    }

    private void readBackup(String location, Workspace workspace) {
        try (BackupReader.Backup backup = readers().getFirst().open(location, request.keyFile, bundles.orElseThrow())) {
            List<BackupReader.Listing> timelines = backup.timelines();
            if (timelines.isEmpty()) {
                throw new IOException("it has no backup; give the whole --tenon-backup-url, with its prefix");
            }
            for (BackupReader.Listing timeline : timelines) {
                Reach reach = new Reach(OptionalLong.of(timeline.clusterId()), timeline.last().map(Point::revision).orElse(0L), 0, timeline.last().map(Point::time));
                // A copy of a backup has the same timelines.
                boolean isTaken = sources.stream().anyMatch(other -> other.name().equals(timeline.name()));
                sources.add(readTimeline(backup, timeline, isTaken ? timeline.name() + "@" + location : timeline.name(), workspace).reaching(reach));
            }
        } catch (IOException unreadable) {
            sources.add(Source.without(location, Kind.BACKUP, Status.UNREADABLE, Workspace.reason(unreadable)));
        } finally {
            bundles.orElseThrow().progress("");
        }
    }

    private Source readTimeline(BackupReader.Backup backup, BackupReader.Listing timeline, String name, Workspace workspace) {
        if (request.timeline.filter(wanted -> !wanted.equals(timeline.name())).isPresent()) {
            return Source.without(name, Kind.BACKUP, Status.EXCLUDED, "--timeline names another one");
        }
        if (timeline.ranges().isEmpty()) {
            return Source.without(name, Kind.BACKUP, Status.DAMAGED, "it has no complete base");
        }
        Point first = timeline.ranges().getFirst().first();
        if (!request.limit.includes(first)) {
            return Source.without(name, Kind.BACKUP, Status.EXCLUDED, "it begins later, at revision " + first.revision() + " (" + Report.time(first.time()) + ")");
        }
        workspace.step("reading the timeline " + name);
        try {
            Path file = workspace.newFile(name);
            Optional<BackupReader.Written> written = backup.write(timeline.name(), request.limit, file);
            if (written.isEmpty()) {
                return Source.without(name, Kind.BACKUP, Status.DAMAGED, "no base before that point is intact; \"tenon util backup verify\" names the objects");
            }
            backupChoices.put(name, SourceChoices.of(name, () -> backup.choices(timeline.name(), request.limit)));
            State state = new State(file, Contents.of(file), written.get().point().time(), first.time(), Integrity.INTACT, 0);
            return new Source(name, Kind.BACKUP, Status.USABLE, Optional.of(state), Reach.UNKNOWN, written.get().warnings());
        } catch (IOException unreadable) {
            return Source.without(name, Kind.BACKUP, Status.UNREADABLE, Workspace.reason(unreadable));
        }
    }
}
