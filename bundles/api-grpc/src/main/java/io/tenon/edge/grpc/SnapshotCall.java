package io.tenon.edge.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.maintenance.DatabaseSnapshot;
import io.tenon.api.maintenance.Maintenance;
import io.tenon.edge.grpc.call.CallServices;
import io.tenon.edge.grpc.call.Demands;
import io.tenon.edge.grpc.call.ObservedRequest;
import io.tenon.edge.grpc.call.ResponseWriter;
import io.tenon.edge.grpc.call.StreamCall;
import io.tenon.wire.etcdserverpb.SnapshotRequest;
import io.tenon.wire.etcdserverpb.SnapshotResponse;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One snapshot on its way to a client. The state is read on a thread of its own, because a slow client blocks it; the gRPC call is used only on its event
 * loop. Between the two, at most {@link SnapshotPieces#MOST_UNSENT} pieces wait.
 */
final class SnapshotCall extends StreamCall<SnapshotRequest> implements Reply<DatabaseSnapshot> {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotCall.class);

    private final Dependencies parts;
    private final SnapshotPieces pieces;
    /** Pieces that were passed to the call while its transport was not ready. */
    private int unsent;
    /** Present once the gate and the filters have admitted the request. */
    private Optional<ObservedRequest> admitted = Optional.empty();
    /** True while the filters delay the next pieces. */
    private boolean resuming;

    /**
     * Shared by all calls.
     *
     * @param storageVersion gives the current storage version from 3.6 on, and empty text before
     */
    record Dependencies(CallServices calls, Maintenance maintenance, LoopHost host, Supplier<String> storageVersion) {
    }

    SnapshotCall(Dependencies parts, ServerCall<InputStream, ResponseWriter> call, Metadata headers) {
        super(parts.calls, SnapshotRequest.parser(), call, headers);
        this.parts = parts;
        pieces = new SnapshotPieces(parts.storageVersion.get(), this::send);
        call.request(1);
    }

    @Override
    protected void take(SnapshotRequest request) {
        ObservedRequest asked = observe("Snapshot", request);
        admit(asked, Demands.OPERATOR, caller -> ask(asked, caller),
                step(_ -> { }, refusal -> refused(asked, refusal, () -> end(calls.status(refusal)))));
    }

    private void ask(ObservedRequest asked, CallContext context) {
        if (hasEnded()) {
            asked.end(CallOutcome.refused(Refusals.REQUEST_CANCELED));
            return;
        }
        admitted = Optional.of(asked);
        try {
            parts.maintenance.snapshot(context, this);
        } catch (RefusedException e) {
            finish(Optional.of(e.refusal()));
        }
    }

    private void finish(Optional<Refusal> failure) {
        admitted.ifPresent(request -> request.endPieces(Optional.empty(), failure));
        end(failure.map(calls::status).orElse(Status.OK));
    }

    @Override
    public boolean isWanted() {
        return !hasEnded();
    }

    @Override
    public void accept(DatabaseSnapshot snapshot) {
        parts.host.runBlocking("client-snapshot", () -> send(snapshot));
    }

    @Override
    public void refuse(Refusal refusal) {
        loopQueue.execute(() -> finish(Optional.of(refusal)));
    }

    /** Sends the whole snapshot, on a thread of its own. */
    private void send(DatabaseSnapshot snapshot) {
        try (snapshot) {
            long sizeBytes = snapshot.sizeBytes();
            LOG.info("sending database snapshot to client total-bytes={}", sizeBytes);
            pieces.begin(sizeBytes);
            snapshot.writeTo(pieces);
            pieces.end();
            LOG.info("successfully sent database snapshot to client total-bytes={}", sizeBytes);
            loopQueue.execute(() -> finish(Optional.empty()));
        } catch (IOException failure) {
            if (!pieces.isCancelled()) {
                LOG.warn("sending a snapshot to a client was aborted error=\"{}\"", failure.getMessage());
                refuse(Refusal.unknown(String.valueOf(failure.getMessage())));
            }
        } catch (RuntimeException bug) {
            LOG.error("sending a snapshot to a client failed", bug);
            refuse(Refusal.unknown(String.valueOf(bug.getMessage())));
        }
    }

    private void send(SnapshotResponse piece) {
        loopQueue.execute(() -> {
            if (hasEnded()) {
                return;
            }
            admitted.orElseThrow().pause(piece.getSerializedSize());
            send(ResponseWriter.of(piece));
            unsent++;
            onReady();
        });
    }

    @Override
    public void onReady() {
        if (call.isReady() && unsent > 0 && !resuming) {
            resuming = true;
            admitted.orElseThrow().resume(() -> {
                resuming = false;
                pieces.sent(unsent);
                unsent = 0;
            });
        }
    }

    @Override
    protected void release() {
        pieces.cancel();
        admitted.ifPresent(request -> request.endPieces(Optional.empty(), Optional.of(Refusals.REQUEST_CANCELED)));
    }
}
