package io.tenon.history;

import io.tenon.api.RefusedException;
import io.tenon.api.history.RestoreListener;
import io.tenon.api.history.RestoreOrigin;
import io.tenon.api.history.RestoreRequest.Revisions;
import io.tenon.history.ScheduledSnapshots.Saved;
import io.tenon.spi.history.HistoryArchive;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The sources for values that the member no longer has, in the order in which every command tries them: the continuous backup, and then the scheduled
 * snapshots, newest first. A source that fails is named, and the next one is tried. Used for one command, by one thread; blocks.
 */
final class SourceChain {
    /** Each attempt reads a whole file. */
    private static final int MAX_SNAPSHOT_ATTEMPTS = 5;

    private final Restoration.Member member;
    private final RestoreListener listener;
    private final List<String> failures = new ArrayList<>();
    private final Set<Path> failedSnapshots = new HashSet<>();
    private Optional<List<Saved>> snapshots = Optional.empty();

    /** Reads a source, or fails with a {@link RefusedException} or an {@link IOException} that says why. */
    interface Reading<S, T> {
        T read(S source) throws InterruptedException, IOException;
    }

    /** As {@link HistoryArchive#replay}. */
    interface Replay {
        void visit(Revisions revisions, HistoryArchive.Rows rows) throws IOException;
    }

    /** A source of whole revisions, with its name for the operator. */
    record Source(RestoreOrigin.Kind kind, String name, Replay replay) {
    }

    SourceChain(Restoration.Member member, RestoreListener listener) {
        this.member = member;
        this.listener = listener;
    }

    /** A sentence for each source that has failed so far. */
    List<String> failures() {
        return List.copyOf(failures);
    }

    /** Notes why the member itself, which comes before all other sources, has failed. */
    void addFailure(String sentence) {
        failures.addFirst(sentence);
    }

    boolean hasFailedSnapshot() {
        return !failedSnapshots.isEmpty();
    }

    /** Reads the first source that has these revisions and the state before them. */
    <T> Optional<T> replay(Revisions needed, Reading<Source, T> reading) throws InterruptedException {
        Optional<T> archived = fromBackup(archive -> reading.read(new Source(RestoreOrigin.Kind.BACKUP, "the continuous backup",
                (revisions, rows) -> archive.replay(revisions.first(), revisions.last(), rows, listener::onReading))));
        return archived.isPresent() ? archived : fromSnapshot(saved -> saved.has(needed.first() - 1) && saved.has(needed.last()),
                saved -> reading.read(new Source(RestoreOrigin.Kind.SNAPSHOT, "the snapshot " + saved.file(), (revisions, rows) -> {
                    if (!saved.has(revisions.last())) {
                        throw new IOException("it ends before revision " + revisions.last());
                    }
                    BackupKeys.replay(saved.file(), member.access(), revisions.last(), rows);
                })));
    }

    <T> Optional<T> fromBackup(Reading<HistoryArchive, T> reading) throws InterruptedException {
        return member.archive().isPresent() ? attempt("the continuous backup", member.archive().get(), reading) : Optional.empty();
    }

    /** Takes the newest one that fits and can be read. */
    <T> Optional<T> fromSnapshot(Predicate<Saved> fits, Reading<Saved, T> reading) throws InterruptedException {
        if (snapshots.isEmpty()) {
            ScheduledSnapshots.Listing listing = member.snapshots().get();
            failures.addAll(listing.failures().stream().limit(MAX_SNAPSHOT_ATTEMPTS).toList());
            snapshots = Optional.of(listing.newestFirst());
        }
        for (Saved saved : snapshots.get().stream().filter(fits).filter(one -> !failedSnapshots.contains(one.file())).limit(MAX_SNAPSHOT_ATTEMPTS).toList()) {
            listener.onReading("reading the snapshot " + saved.file());
            Optional<T> read = attempt("the snapshot " + saved.file().getFileName(), saved, reading);
            if (read.isPresent()) {
                return read;
            }
            failedSnapshots.add(saved.file());
        }
        return Optional.empty();
    }

    private <S, T> Optional<T> attempt(String name, S source, Reading<S, T> reading) throws InterruptedException {
        try {
            return Optional.of(reading.read(source));
        } catch (IOException | UncheckedIOException | RefusedException failure) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            failures.add(name + " cannot be used: " + (failure instanceof RefusedException refused ? refused.refusal().text() : failure.getMessage()));
            return Optional.empty();
        }
    }
}
