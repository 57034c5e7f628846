package io.tenon.offline.rescue;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.disk.DurableFiles;
import io.tenon.api.maintenance.SnapshotTrailer;
import io.tenon.commands.OutputFile;
import io.tenon.offline.command.ProgressLine;
import io.tenon.offline.rescue.DamagedStores.Choice;
import io.tenon.offline.sealed.SealedFileSystem;
import io.tenon.offline.snapshot.LogReplay;
import io.tenon.offline.snapshot.LoggedMembers;
import io.tenon.offline.store.MemberFolder;
import io.tenon.offline.store.PrivateFiles;
import io.tenon.wal.DamagedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The result of a {@link Rescue} of one data directory among the sources of a recovery.
 *
 * @param state          empty if the member's own files give none
 * @param lastKnownIndex the last entry that the member is known to have had
 * @param notes          a line for each thing that is missing, that came from a snapshot, or that is damaged and was not needed
 */
public record RescuedMember(Optional<State> state, long lastKnownIndex, List<String> notes) {

    /** Whether all rows up to the end of a state could be read. */
    public enum Integrity {
        /** Rows are missing. */
        HOLES,
        /** An older state has filled the holes, so keys may be as old as that one. */
        FILLED,
        /** The cluster had exactly this state. */
        INTACT
    }

    /**
     * @param place              the last entry in the state; zero if that is unknown
     * @param unconfirmedEntries at the end, which the member did not know to be committed
     */
    public record State(LogMark place, long unconfirmedEntries, Integrity integrity, List<ClusterMember> members) {
    }

    /**
     * Writes the member's newest state as a snapshot, with its place in the log and with the members of its cluster. Changes nothing in the directory.
     *
     * @param snapshots of the same cluster, which may fill gaps or be the base for the log's entries
     */
    public static RescuedMember write(MemberFolder damaged, List<Path> snapshots, Path snapshot, ProgressLine progress) throws IOException {
        Path scratch = snapshot.resolveSibling("rescue");
        // An engine opens its files itself, and they are as protected as the member's.
        Path stores = SealedFileSystem.stored(scratch.resolve("stores"));
        try {
            PrivateFiles.create(stores);
            Path database = scratch.resolve("db");
            RescuedMember rescued = new Rescue(damaged, snapshots, Optional.empty(), progress).writeOwnStateTo(database, stores);
            if (rescued.state.isPresent()) {
                LogReplay.putPlaceAndMembers(rescued.state.get().place, rescued.state.get().members, database);
                try (OutputFile file = OutputFile.at(snapshot)) {
                    SnapshotTrailer.write(stream -> Files.copy(database, stream), file.stream());
                    file.finish();
                }
            }
            return rescued;
        } finally {
            DurableFiles.deleteTree(scratch);
        }
    }

    /** @param used the base's store, and the one that has filled its gaps */
    static RescuedMember of(Choice base, List<DamagedStore> used, DamagedStores stores, List<String> missing) throws IOException {
        DamagedLog log = stores.log();
        long last = base.rest().last();
        long storeTerm = base.store() instanceof DamagedStore.Engine engine ? engine.session().applied().term() : base.findings().term();
        LogMark place = last == 0 ? LogMark.ZERO : new LogMark(log.entry(last).map(Entry::term).orElse(storeTerm), last);
        LoggedMembers members = new LoggedMembers();
        for (DamagedStore store : used.reversed()) {
            store.read(new StoreFindings(members::row));
        }
        log.forEach(base.rest().first(), last, members::apply);
        Integrity integrity = base.findings().losses().isEmpty() ? Integrity.INTACT : used.size() > 1 ? Integrity.FILLED : Integrity.HOLES;
        List<String> notes = new ArrayList<>(stores.unread());
        // The member's own stores have relative names.
        if (Path.of(base.store().name()).isAbsolute()) {
            notes.add("its log continues " + base.store().name());
        }
        missing.forEach(line -> notes.add("missing " + line));
        used.stream().skip(1).forEach(older -> notes.add("the holes are filled from " + older.name()));
        // The operator has to know of a failing disk even if nothing is lost.
        Stream.concat(stores.damagedBeside(used), log.damage().stream().map(damage -> "log: " + damage).filter(line -> !missing.contains(line)))
                .forEach(line -> notes.add("damaged " + line));
        log.copies().forEach(copy -> notes.add("its log is read with the copy " + copy));
        long unconfirmed = Math.max(0, last - Math.max(base.rest().first() - 1, log.commit()));
        return new RescuedMember(Optional.of(new State(place, unconfirmed, integrity, members.list())), stores.lastKnownIndex(), notes);
    }
}
