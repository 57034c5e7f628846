package io.tenon.offline.recover;

import io.tenon.api.backup.BackupStatus.Point;
import io.tenon.api.cluster.MemberIds;
import io.tenon.offline.recover.Source.Kind;
import io.tenon.offline.recover.Source.Reach;
import io.tenon.offline.recover.Source.State;
import io.tenon.offline.recover.Source.Status;
import io.tenon.offline.rescue.RescuedMember;
import io.tenon.offline.store.MemberFolder;
import io.tenon.runtime.member.storage.LogFingerprint;
import io.tenon.spi.command.BackupReader.Limit;
import io.tenon.spi.log.LogIdentity;
import io.tenon.wal.DamagedLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Rescues the state of each data directory. The states of the same cluster in other sources fill its holes, or are the base for its log. Used once. */
final class DirectorySurvey {
    private static final int MAX_NOTES = 8;

    private final Limit limit;
    private final Workspace workspace;

    /**
     * @param folder {@code member}, under any name
     * @param log    its {@code --wal-dir}
     */
    record Member(String name, Path folder, Optional<Path> log) {
    }

    DirectorySurvey(Limit limit, Workspace workspace) {
        this.limit = limit;
        this.workspace = workspace;
    }

    /** @param others the backups and snapshots */
    List<Source> read(List<Member> members, List<Source> others) {
        List<Source> first = members.stream().map(member -> read(member, others)).toList();
        List<Source> results = new ArrayList<>(first);
        for (int at = 0; at < members.size(); at++) {
            // One disk may have kept its store, and another one the later entries of its log.
            Source own = first.get(at);
            List<Source> peers = first.stream().filter(peer -> !peer.equals(own) && peer.state().isPresent() && peer.hasIdsOf(own)
                    && peer.usable().integrity() == RescuedMember.Integrity.INTACT).toList();
            if (lacksData(own) && !peers.isEmpty()) {
                Source second = read(members.get(at), Stream.concat(others.stream(), peers.stream()).toList());
                results.set(at, second.state().isPresent() ? second : own);
            }
        }
        return results;
    }

    private static boolean lacksData(Source source) {
        return source.status() == Status.DAMAGED || source.state().filter(state -> state.integrity() != RescuedMember.Integrity.INTACT
                || state.contents().place().index() < source.reach().index()).isPresent();
    }

    private Source read(Member member, List<Source> others) {
        workspace.step("reading " + member.name);
        try {
            MemberFolder folder = workspace.directoryOf(member.folder, member.log);
            Instant time = lastChange(member);
            Optional<LogIdentity> identity = identityOf(folder);
            List<Path> helping = others.stream().filter(other -> other.state().isPresent() && identity.filter(ids -> isOfCluster(other, ids)).isPresent())
                    .map(other -> other.usable().file().toAbsolutePath()).sorted(Comparator.comparing(Path::toString)).toList();
            Path file = workspace.newFile(member.name);
            RescuedMember rescued = RescuedMember.write(folder, helping, file, workspace.progress());
            OptionalLong clusterId = identity.map(ids -> OptionalLong.of(ids.clusterId())).orElse(OptionalLong.empty());
            List<String> notes = notes(rescued, folder);
            if (rescued.state().isEmpty()) {
                return new Source(member.name, Kind.DIRECTORY, Status.DAMAGED, Optional.empty(), new Reach(clusterId, 0, rescued.lastKnownIndex(), Optional.of(time)),
                        notes.isEmpty() ? List.of("it has no store, and its log does not continue another source") : notes);
            }
            State state = new State(file, Contents.of(file), time, time, rescued.state().get().integrity(), rescued.state().get().unconfirmedEntries());
            Reach reach = new Reach(clusterId, state.contents().revision(), rescued.lastKnownIndex(), Optional.of(time));
            return limit.includes(new Point(reach.revision(), time)) ? new Source(member.name, Kind.DIRECTORY, Status.USABLE, Optional.of(state), reach, notes)
                    : Source.without(member.name, Kind.DIRECTORY, Status.EXCLUDED, "it is later than the chosen point").reaching(reach);
        } catch (IOException | UncheckedIOException unreadable) {
            return Source.without(member.name, Kind.DIRECTORY, Status.UNREADABLE, workspace.withOwnNames(Workspace.reason(unreadable)));
        }
    }

    private List<String> notes(RescuedMember rescued, MemberFolder folder) {
        List<String> notes = new ArrayList<>(rescued.notes().stream().limit(MAX_NOTES).map(workspace::withOwnNames).toList());
        if (rescued.notes().size() > MAX_NOTES) {
            notes.add("and " + (rescued.notes().size() - MAX_NOTES) + " more, which \"tenon util rescue\" lists");
        }
        if (!Files.isDirectory(folder.wal())) {
            notes.add("it has no log; if the member had a --wal-dir, name that with --source-wal-dir");
        }
        return notes;
    }

    /** An empty state may be that of a new start with the same ids, and any log would seem to continue it. */
    private static boolean isOfCluster(Source other, LogIdentity ids) {
        return other.revision() > 1 && other.usable().integrity() == RescuedMember.Integrity.INTACT && (other.reach().clusterId().isPresent()
                ? other.reach().clusterId().getAsLong() == ids.clusterId() : other.usable().contents().memberIds().contains(MemberIds.hex(ids.memberId())));
    }

    private static Optional<LogIdentity> identityOf(MemberFolder folder) throws IOException {
        Optional<LogIdentity> ofStore = LogFingerprint.read(folder.engines()).map(LogFingerprint::identity);
        return ofStore.isPresent() ? ofStore : DamagedLog.identify(folder.wal());
    }

    /**
     * The time at which the log was last written, or any file if there is no log. Also checks the permissions, because a rescue takes a file that it cannot open
     * for a damaged one.
     */
    private static Instant lastChange(Member member) throws IOException {
        List<Path> files = new ArrayList<>();
        for (Path folder : Stream.concat(Stream.of(member.folder), member.log.stream()).toList()) {
            try (Stream<Path> all = Files.find(folder.toRealPath(), Integer.MAX_VALUE, (_, attributes) -> attributes.isRegularFile())) {
                all.forEach(files::add);
            }
        }
        for (Path file : files) {
            if (!Files.isReadable(file)) {
                throw new AccessDeniedException(file.toString());
            }
        }
        List<Path> segments = files.stream().filter(file -> file.toString().endsWith(".wal")).toList();
        return Instant.ofEpochMilli((segments.isEmpty() ? files : segments).stream().mapToLong(file -> file.toFile().lastModified()).max().orElse(0));
    }
}
