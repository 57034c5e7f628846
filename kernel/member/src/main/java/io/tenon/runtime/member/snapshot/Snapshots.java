package io.tenon.runtime.member.snapshot;

import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.status.Lack;
import io.tenon.api.v2.OmittedV2Keys;
import io.tenon.runtime.member.apply.ApplyLoop;
import io.tenon.runtime.member.apply.StateMachines;
import io.tenon.runtime.member.apply.StateMemory;
import io.tenon.runtime.member.consensus.CurrentConsensus;
import io.tenon.runtime.member.peer.MessageRouter;
import io.tenon.runtime.member.storage.EngineGenerations;
import io.tenon.runtime.member.storage.Manifest;
import io.tenon.runtime.member.storage.StorageCoordinator;
import io.tenon.spi.state.StateMachine;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.transport.PeerInbox;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's snapshots to and from other members. Owned by the apply loop, unless a method says otherwise.
 *
 * <p>A received state replaces the node's once the log names it. Nothing is applied meanwhile; readers keep the old state. The replacement of MANIFEST is the
 * commit point: before it a start finds the old engine and, because the log's snapshot is newer, the received generation; after it the new one (ADR 7).
 */
public final class Snapshots {
    private static final Logger LOG = LoggerFactory.getLogger(Snapshots.class);

    private final Dependencies parts;
    private final SnapshotSender sender;
    private final SnapshotInbox inbox;
    private final ClientSnapshots forClients;
    private final List<Runnable> whenIdle = new ArrayList<>();
    /** Present from {@link #install} until the state is installed. */
    private Optional<SnapshotInbox.ReceivedSnapshot> waiting = Optional.empty();
    /** An installation runs, and waits for no bundle. */
    private boolean underWay;
    private long installedIndex;
    private volatile boolean lacksV2Keys;
    private volatile long newestIndex;
    private volatile long wantedIndex;

    /**
     * The parts of a node that snapshots use.
     *
     * @param onFailure called with the reason of a fatal error, such as damage in the engine
     */
    public record Dependencies(LoopHost host, LongConsumer releaseLog, StorageCoordinator storage, StateMachines machines, ApplyLoop applyLoop,
                               MessageRouter messageRouter, CurrentConsensus consensus, EtcdDatabaseFiles databaseFiles,
                               EngineGenerations generations, StateMemory stateMemory, Consumer<String> onFailure) {
    }

    public Snapshots(Dependencies parts) {
        this.parts = parts;
        sender = new SnapshotSender(parts);
        inbox = new SnapshotInbox(parts);
        forClients = new ClientSnapshots(parts.databaseFiles, parts.storage.times(), parts.onFailure);
    }

    /** Asks for a snapshot at this index or later, in the place of an earlier request. Thread-safe. */
    public void want(long index) {
        wantedIndex = index;
    }

    /** True if a snapshot at this index would fulfil an open request. */
    public boolean isWantedAt(long index) {
        return newestIndex < wantedIndex && wantedIndex <= index;
    }

    /** The index of the newest snapshot in the log. Thread-safe. */
    public long newestIndex() {
        return newestIndex;
    }

    /** Sends the state to other members. Thread-safe. */
    public SnapshotSender sender() {
        return sender;
    }

    /** Takes what transports receive for this node. Thread-safe. */
    public PeerInbox inbox() {
        return inbox;
    }

    /** Present while this member refuses snapshots for lack of disk space. Thread-safe. */
    public Optional<Lack> lack() {
        return inbox.lack();
    }

    /** Snapshots that clients take. Thread-safe. */
    public ClientSnapshots forClients() {
        return forClients;
    }

    /**
     * Finishes a received snapshot after consensus was closed between its arrival and its installation: a snapshot that the log names is
     * installed, any other is discarded. Called on the apply loop.
     *
     * @param logged  the newest snapshot of the log
     * @param settled gets true once the state is not older than the log's snapshot; false if a machine or the engine is missing for that
     */
    public void settle(Snapshot logged, Consumer<Boolean> settled) {
        if (waiting.isEmpty() && logged.index() > parts.applyLoop().applied().index()) {
            install(logged);
        }
        if (waiting.isPresent() && !underWay) {
            settled.accept(false);
            return;
        }
        whenIdle(() -> {
            inbox.throwUnwantedAway();
            settled.accept(true);
        });
    }

    /**
     * Gives up the session of a received state that is not installed, because its engine's bundle or the node stops. The state stays on disk.
     * Called on the apply loop.
     *
     * @return closes the session; blocks on the disk
     */
    public Optional<Runnable> letGo() {
        Optional<EngineSession> session = inbox.takeSession();
        return session.map(open -> () -> SnapshotInbox.close(open));
    }

    /** The log has the snapshot: installs its state as soon as no bundle is missing. */
    public void install(Snapshot snapshot) {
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

    /** Starts a waiting installation if every machine and the engine's bundle are there; called again when one arrives. */
    public void proceed() {
        if (waiting.isEmpty() || underWay || !parts.machines().complete() || !parts.generations().canOpen()) {
            return;
        }
        SnapshotInbox.ReceivedSnapshot state = waiting.get();
        Optional<EngineSession> open = state.takeSession();
        EngineGenerations.Opening session;
        try {
            session = open.isPresent() ? open::get : parts.generations().opening(state.manifest());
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
            before = parts.generations().directory().manifest();
            parts.generations().directory().replaceManifest(state.manifest());
            parts.applyLoop().mustRun(() -> parts.applyLoop().lend("snapshot-restore", () -> restore(state, session)));
        } catch (IOException failure) {
            parts.onFailure().accept("snapshot at " + state.mark().index() + " cannot be installed: " + failure.getMessage()
                    + "; it is installed at the next start");
            return;
        }
        close(old);
        parts.generations().inUse(state.opened().by(), session);
        before.ifPresent(manifest -> parts.generations().discard(manifest, Optional.empty()));
        parts.generations().removePrevious();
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
        noteNewest(state.snapshot());
        inbox.installed();
        parts.releaseLog().accept(state.mark().index());
        parts.applyLoop().replaced(state.mark());
        parts.applyLoop().restoreFromSnapshot(state.snapshot());
        LOG.info("installed snapshot snapshot-index={} snapshot-term={} generation={}", state.mark().index(), state.mark().term(),
                state.manifest().generation());
        List<Runnable> next = List.copyOf(whenIdle);
        whenIdle.clear();
        next.forEach(Runnable::run);
    }

    /** Index of the last snapshot that was installed since the start; 0 when there was none. */
    public long installedIndex() {
        return installedIndex;
    }

    /** The log has this snapshot as its newest. Called on the apply loop, or before it starts. */
    public void noteNewest(Snapshot snapshot) {
        newestIndex = snapshot.index();
        if (snapshot.index() >= installedIndex) {
            lacksV2Keys = OmittedV2Keys.isMarkedIn(snapshot.data());
        }
    }

    /** True if etcd would not find all keys of the v2 API in the newest snapshot of the log. Thread-safe. */
    public boolean lacksV2Keys() {
        return lacksV2Keys;
    }

    /** Runs work once engine and machines are not being replaced. */
    public void whenIdle(Runnable work) {
        if (underWay) {
            whenIdle.add(work);
        } else {
            work.run();
        }
    }
}
