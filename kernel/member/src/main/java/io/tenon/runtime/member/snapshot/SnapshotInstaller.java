package io.tenon.runtime.member.snapshot;

import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Snapshot;
import io.tenon.runtime.member.storage.EngineGenerations;
import io.tenon.runtime.member.storage.Manifest;
import io.tenon.runtime.member.storage.StorageCoordinator;
import io.tenon.spi.state.StateMachine;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the node's state with a received one, once the log names it. Nothing is applied meanwhile; readers keep the old state. The
 * replacement of MANIFEST is the commit point: before it a start finds the old engine and, because the log's snapshot is newer, the received
 * generation; after it the new one (docs/adr/0007). Owned by the apply loop.
 */
final class SnapshotInstaller {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotInstaller.class);

    private final Snapshots.Dependencies parts;
    private final SnapshotInbox inbox;
    private final EngineGenerations generations;
    private Optional<SnapshotInbox.ReceivedSnapshot> waiting = Optional.empty();
    private boolean underWay;
    private long installedIndex;
    private final List<Runnable> whenIdle = new ArrayList<>();

    SnapshotInstaller(Snapshots.Dependencies parts, SnapshotInbox inbox) {
        this.parts = parts;
        this.inbox = inbox;
        generations = parts.generations();
    }

    /** The log has the snapshot: installs its state as soon as no bundle is missing. */
    void install(Snapshot snapshot) {
        LogMark mark = SnapshotInbox.markOf(snapshot);
        SnapshotInbox.ReceivedSnapshot state = inbox.at(mark).orElseThrow(() -> new IllegalStateException("snapshot " + mark
                + " is in the log, but its state was not received; applied is " + parts.applyLoop().applied()));
        state.want();
        // An entry that waits for its last row is finished first, so that the old engine has complete entries only.
        parts.storage().whenEntryComplete(() -> {
            parts.applyLoop().replacing(mark);
            waiting = Optional.of(state);
            proceed();
        });
    }

    /** True from {@link #install} until the state is installed. */
    boolean isInstalling() {
        return waiting.isPresent();
    }

    /** True if an installation runs and waits for no bundle. */
    boolean isUnderWay() {
        return underWay;
    }

    /** Starts a waiting installation if every machine and the engine's bundle are there; called again when one arrives. */
    void proceed() {
        if (waiting.isEmpty() || underWay || !parts.machines().complete() || !generations.canOpen()) {
            return;
        }
        SnapshotInbox.ReceivedSnapshot state = waiting.get();
        Optional<EngineSession> open = state.takeSession();
        EngineGenerations.Opening session;
        try {
            session = open.isPresent() ? open::get : generations.opening(state.manifest());
        } catch (EngineException away) {
            // The bundle stopped at this moment; its return calls this again.
            return;
        }
        underWay = true;
        Optional<StorageCoordinator.Detached> old = parts.storage().detach();
        parts.storage().dropUnsaved();
        parts.host().runBlocking("snapshot-install", () -> replace(state, session, old));
    }

    /** Blocks on the disk. */
    private void replace(SnapshotInbox.ReceivedSnapshot state, EngineGenerations.Opening opening, Optional<StorageCoordinator.Detached> old) {
        Optional<Manifest> before;
        EngineSession session;
        try {
            // A swap may be replacing MANIFEST right now.
            old.ifPresent(StorageCoordinator.Detached::stop);
            session = opening.open();
            before = generations.directory().manifest();
            generations.directory().replaceManifest(state.manifest());
            parts.applyLoop().mustRun(() -> parts.applyLoop().lend("snapshot-restore", () -> restore(state, session)));
        } catch (IOException failure) {
            parts.onFailure().accept("snapshot at " + state.mark().index() + " cannot be installed: " + failure.getMessage()
                    + "; it is installed at the next start");
            return;
        }
        close(old);
        generations.inUse(state.opened().by(), session);
        before.ifPresent(manifest -> generations.discard(manifest, Optional.empty()));
        generations.removePrevious();
        // Only now: a swap that started earlier could put its database where this has just removed one.
        parts.applyLoop().mustRun(() -> whenIdle(inbox::replaced));
    }

    /** Waits for readers of the old state, up to a time limit. */
    private static void close(Optional<StorageCoordinator.Detached> old) {
        try {
            if (old.isPresent()) {
                old.get().close();
            }
        } catch (EngineException | RuntimeException failure) {
            LOG.warn("the engine that a snapshot replaced does not close error=\"{}\"", failure.getMessage());
        }
    }

    /** Runs in the place of the apply loop. */
    private void restore(SnapshotInbox.ReceivedSnapshot state, EngineSession session) {
        parts.storage().attach(session);
        try (EngineView view = parts.storage().openView()) {
            for (StateMachine machine : parts.machines().inOrder()) {
                state.arrivals().restore(machine, view, parts.machines());
            }
        }
        waiting = Optional.empty();
        underWay = false;
        installedIndex = state.mark().index();
        inbox.installed();
        parts.log().release(state.mark().index());
        parts.applyLoop().replaced(state.mark());
        parts.applyLoop().restoreFromSnapshot(state.snapshot());
        LOG.info("installed snapshot snapshot-index={} snapshot-term={} generation={}", state.mark().index(), state.mark().term(),
                state.manifest().generation());
        List<Runnable> next = List.copyOf(whenIdle);
        whenIdle.clear();
        next.forEach(Runnable::run);
    }

    /** Index of the last snapshot that was installed since the start; 0 when there was none. */
    long installedIndex() {
        return installedIndex;
    }

    /** Runs work once engine and machines are not being replaced. */
    void whenIdle(Runnable work) {
        if (underWay) {
            whenIdle.add(work);
        } else {
            work.run();
        }
    }
}
