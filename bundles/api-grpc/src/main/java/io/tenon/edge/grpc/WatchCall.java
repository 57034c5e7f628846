package io.tenon.edge.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.auth.Demand;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.watch.WatchReply;
import io.tenon.api.watch.WatchSink;
import io.tenon.api.watch.WatchStream;
import io.tenon.edge.grpc.call.CallServices;
import io.tenon.edge.grpc.call.EventLoopQueue;
import io.tenon.edge.grpc.call.ObservedRequest;
import io.tenon.edge.grpc.call.ResponseWriter;
import io.tenon.edge.grpc.call.StreamCall;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import io.tenon.wire.etcdserverpb.WatchRequest;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One watch stream. Requests and the gRPC call are handled on the call's event loop; responses come from the watch engine's thread and are handed over to it.
 * The client's half-close does not end the stream, as in etcd.
 *
 * <p>Back-pressure: the engine has to pause when the transport is full or {@link #QUEUED_LIMIT_BYTES} are queued for it. It continues after a call of
 * {@link WatchStream#writable()}. This is recorded before the response is handed over: the event loop checks it after each response and when the transport
 * has room again, so it cannot miss it. Meanwhile no further request is read either: each may cost an answer, and a client that sends requests and never
 * reads must not fill the heap with answers.
 */
final class WatchCall extends StreamCall<WatchRequest> implements WatchSink {
    private static final long QUEUED_LIMIT_BYTES = 256 << 10;
    private static final long RETRY_MILLIS = 20;
    private static final long NO_WATCHER = -1;
    private static final int MESSAGE_OVERHEAD_BYTES = 512 << 10;
    /** After this many requests, other clients of the event loop are served: a window has space for a hundred thousand. */
    private static final int MOST_IN_TURN = 32;

    /** The maker of a response. The watch engine does not know the watchers that the gate or a filter has refused. */
    private enum Source { ENGINE, EDGE }

    private final ObservedWatchers watchers;
    private final Supplier<ResponseHeader> header;
    private final int fragmentLimitBytes;
    private final AtomicLong queuedBytes = new AtomicLong();
    private volatile boolean transportIsReady = true;
    private volatile boolean writableOwed;
    private final WatchStream stream;
    private final WatchBuffers buffers;
    /** The first one waits for {@link #buffers}, and the others keep their order. They count in {@link #queuedBytes}. */
    private final Queue<Sending> delayed = new ArrayDeque<>(1);
    /** True from taking buffers until the transport is ready again. */
    private boolean holdsBuffers;
    private boolean requestOwed;
    private int requestsInTurn;

    WatchCall(CallServices calls, WatchService.Dependencies parts, ServerCall<InputStream, ResponseWriter> call, Metadata headers) {
        super(calls, WatchRequest.parser(), call, headers);
        watchers = new ObservedWatchers(calls.filters());
        header = parts.header();
        buffers = parts.buffers();
        fragmentLimitBytes = calls.config().limits().maxRequestBytes() + MESSAGE_OVERHEAD_BYTES;
        stream = parts.watches().open(context, this);
        checkLeader(headers);
        call.request(1);
    }

    /** Reads no other request until this one is admitted or refused, so that their order is kept. */
    @Override
    protected void take(WatchRequest request) {
        if (!request.hasCreateRequest()) {
            passAndGoOn(request);
            return;
        }
        ObservedRequest creation = describe("Watch", request.getCreateRequest());
        Reply<?> refusals = Reply.of(_ -> { }, refusal -> refused(creation, refusal, () -> refuseWatcher(refusal))).wantedWhile(() -> !hasEnded());
        admit(creation, Demand.of(request.getCreateRequest()), _ -> create(request, creation), refusals);
    }

    private void create(WatchRequest request, ObservedRequest creation) {
        if (hasEnded()) {
            creation.end(CallOutcome.refused(Refusals.REQUEST_CANCELED));
        } else {
            watchers.expect(creation);
            passAndGoOn(request);
        }
    }

    private void passAndGoOn(WatchRequest request) {
        if (hasEnded()) {
            return;
        }
        try {
            pass(request);
            requestOwed = true;
            requestNext();
        } catch (RefusedException e) {
            end(calls.status(e.refusal()));
        }
    }

    /** Refuses only the watcher; the stream stays open. */
    private void refuseWatcher(Refusal refusal) {
        enqueue(new WatchReply(header.get(), NO_WATCHER, WatchReply.Kind.REFUSED, 0, reason(calls.status(refusal)), List.of(), false), Source.EDGE);
        loopQueue.execute(() -> {
            requestOwed = true;
            requestNext();
        });
    }

    /** The text of a gRPC error in Go. */
    private static String reason(Status status) {
        String code = Stream.of(status.getCode().name().split("_")).map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
                .collect(Collectors.joining());
        return "rpc error: code = " + code + " desc = " + status.getDescription();
    }

    /** Reads the next request if its answer can be queued. */
    private void requestNext() {
        if (requestOwed && !hasEnded() && queuedBytes.get() < QUEUED_LIMIT_BYTES && isReady()) {
            requestOwed = false;
            if (++requestsInTurn < MOST_IN_TURN) {
                call.request(1);
            } else {
                requestsInTurn = 0;
                loopQueue.execute(() -> call.request(1));
            }
        }
    }

    private void pass(WatchRequest request) {
        switch (request.getRequestUnionCase()) {
            case CREATE_REQUEST -> stream.create(request.getCreateRequest());
            case CANCEL_REQUEST -> stream.cancel(request.getCancelRequest());
            case PROGRESS_REQUEST -> stream.requestProgress();
            case REQUESTUNION_NOT_SET -> { }
        }
    }

    @Override
    public boolean send(WatchReply reply) {
        return enqueue(reply, Source.ENGINE);
    }

    private boolean enqueue(WatchReply reply, Source source) {
        var sending = new Sending(reply, source, WatchResponseWriter.of(reply, fragmentLimitBytes));
        boolean writable = queuedBytes.addAndGet(sending.sizeBytes) < QUEUED_LIMIT_BYTES && transportIsReady;
        if (!writable) {
            writableOwed = true;
        }
        loopQueue.complete(sending);
        return writable;
    }

    @Override
    public void end(Refusal refusal) {
        loopQueue.execute(() -> end(calls.status(refusal)));
    }

    /** Reads on, and lets the engine continue, if the transport is ready. */
    @Override
    public void onReady() {
        transportIsReady = call.isReady();
        if (transportIsReady && holdsBuffers) {
            holdsBuffers = false;
            buffers.release(this);
        }
        requestNext();
        if (writableOwed && transportIsReady && !hasEnded() && queuedBytes.get() < QUEUED_LIMIT_BYTES) {
            writableOwed = false;
            stream.writable();
        }
    }

    @Override
    protected void release() {
        stream.close();
        watchers.close();
        buffers.release(this);
    }

    private void sendDelayed() {
        try {
            while (!delayed.isEmpty() && delayed.element().takeBuffers()) {
                delayed.remove().sendNow();
            }
        } finally {
            if (!delayed.isEmpty()) {
                loopQueue.loop().schedule(() -> loopQueue.execute(this::sendDelayed), RETRY_MILLIS, TimeUnit.MILLISECONDS);
            }
        }
    }

    /** A response on its way from the engine's thread to the event loop. */
    private final class Sending extends EventLoopQueue.Task.Linked {
        private final WatchReply reply;
        private final Source source;
        private final List<WatchResponseWriter> parts;
        private final long sizeBytes;

        Sending(WatchReply reply, Source source, List<WatchResponseWriter> parts) {
            this.reply = reply;
            this.source = source;
            this.parts = parts;
            long size = 0;
            for (WatchResponseWriter part : parts) {
                size += part.sizeBytes();
            }
            this.sizeBytes = size;
        }

        @Override
        public void run() {
            delayed.add(this);
            if (delayed.size() == 1) {
                sendDelayed();
            }
        }

        boolean takeBuffers() {
            if (sizeBytes < WatchBuffers.MIN_BYTES || reply.events().isEmpty() || hasEnded()) {
                return true;
            }
            boolean isTaken = buffers.tryTake(WatchCall.this, reply.events().getFirst(), sizeBytes, System.nanoTime());
            holdsBuffers |= isTaken;
            return isTaken;
        }

        void sendNow() {
            queuedBytes.addAndGet(-sizeBytes);
            if (hasEnded()) {
                return;
            }
            if (source == Source.ENGINE) {
                watchers.onReply(reply, sizeBytes);
            }
            long startNanos = calls.times().beginSending();
            for (WatchResponseWriter part : parts) {
                WatchCall.this.send(part);
            }
            calls.times().sent(reply, startNanos);
            onReady();
        }
    }
}
