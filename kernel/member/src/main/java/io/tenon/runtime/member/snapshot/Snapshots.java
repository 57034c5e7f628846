package io.tenon.runtime.member.snapshot;

import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.loop.LoopHost;
import io.tenon.runtime.member.apply.ApplyLoop;
import io.tenon.runtime.member.apply.StateMachines;
import io.tenon.runtime.member.consensus.CurrentConsensus;
import io.tenon.runtime.member.peer.MessageRouter;
import io.tenon.runtime.member.storage.EngineGenerations;
import io.tenon.runtime.member.storage.StorageCoordinator;
import io.tenon.spi.log.LogSession;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.transport.PeerInbox;
import java.util.Optional;
import java.util.function.Consumer;

/** A node's snapshots to and from other members. */
public final class Snapshots {
    private final SnapshotSender sender;
    private final SnapshotInbox inbox;
    private final SnapshotInstaller installer;
    private final ClientSnapshots forClients;
    private final ApplyLoop applyLoop;

    /**
     * The parts of a node that snapshots use.
     *
     * @param onFailure called with the reason of a fatal error, such as damage in the engine
     */
    public record Dependencies(LoopHost host, LogSession log, StorageCoordinator storage, StateMachines machines, ApplyLoop applyLoop,
                               MessageRouter messageRouter, CurrentConsensus consensus, EtcdDatabaseFiles databaseFiles,
                               EngineGenerations generations, Consumer<String> onFailure) {
    }

    public Snapshots(Dependencies parts) {
        sender = new SnapshotSender(parts);
        inbox = new SnapshotInbox(parts);
        installer = new SnapshotInstaller(parts, inbox);
        forClients = new ClientSnapshots(parts.databaseFiles, parts.storage.times(), parts.onFailure);
        applyLoop = parts.applyLoop;
    }

    /** Sends a snapshot message with the current state. Thread-safe. */
    public void send(Message message) {
        sender.send(message);
    }

    /** Sends the current state to a member that cannot apply this entry of an append. Thread-safe. */
    public void sendInstead(Message append, Entry entry) {
        sender.sendInstead(append, entry);
    }

    /** The log has this snapshot: installs its state, which was received before. Called on the apply loop. */
    public void install(Snapshot snapshot) {
        installer.install(snapshot);
    }

    /** Takes what transports receive for this node. Thread-safe. */
    public PeerInbox inbox() {
        return inbox;
    }

    /** Snapshots that clients take. Thread-safe. */
    public ClientSnapshots forClients() {
        return forClients;
    }

    /** @see SnapshotSender#oldestNeeded */
    public long oldestNeeded(long nowNanos) {
        return sender.oldestNeeded(nowNanos);
    }

    /** Index of the last snapshot that was installed since the start, which the log has; 0 when there was none. Called on the apply loop. */
    public long installedIndex() {
        return installer.installedIndex();
    }

    /** Runs work once engine and machines are not being replaced by a snapshot. Called on the apply loop. */
    public void whenIdle(Runnable work) {
        installer.whenIdle(work);
    }

    /**
     * Finishes a received snapshot after consensus was closed between its arrival and its installation: a snapshot that the log names is
     * installed, any other is discarded. Called on the apply loop.
     *
     * @param logged  the newest snapshot of the log
     * @param settled gets true once the state is not older than the log's snapshot; false if a machine or the engine is missing for that
     */
    public void settle(Snapshot logged, Consumer<Boolean> settled) {
        if (!installer.isInstalling() && logged.index() > applyLoop.applied().index()) {
            installer.install(logged);
        }
        if (installer.isInstalling() && !installer.isUnderWay()) {
            settled.accept(false);
            return;
        }
        installer.whenIdle(() -> {
            inbox.throwUnwantedAway();
            settled.accept(true);
        });
    }

    /** A machine or the engine's bundle arrived: continues an installation that waits for it. Called on the apply loop. */
    public void proceed() {
        installer.proceed();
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
}
