package io.tenon.edge.grpc;

import com.google.protobuf.ByteString;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.api.auth.Demand;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.watch.StoreReadingSink;
import io.tenon.api.watch.StoredEvents;
import io.tenon.api.watch.WatchReply;
import io.tenon.api.watch.WatchStream;
import io.tenon.edge.grpc.call.CallServices;
import io.tenon.edge.grpc.call.EventLoopQueue;
import io.tenon.edge.grpc.call.ObservedRequest;
import io.tenon.edge.grpc.call.ResponseWriter;
import io.tenon.edge.grpc.call.StreamCall;
import io.tenon.grpc.call.CallOrigin;
import io.tenon.grpc.call.MessagePieces;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import io.tenon.wire.etcdserverpb.WatchRequest;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One watch stream. Requests and the gRPC call are handled on the call's event loop; responses come from the watch engine's thread and are handed over to it.
 * The client's half-close does not end the stream, as in etcd.
 *
 * <p>Back-pressure: the engine has to pause when the transport is full or {@link #QUEUED_LIMIT_BYTES} are queued for it. It continues after a call of
 * {@link WatchStream#writable()}. This is recorded before the response is handed over: the event loop checks it after each response and when the transport
 * has room again, so it cannot miss it. Meanwhile no further request is read either: each may cost an answer, and a client that sends requests and never
 * reads must not fill the heap with answers.
 *
 * <p>Large responses are sent in pieces, and count in {@link WatchMemory}. So do all responses in JSON, because the gateway could only refuse a whole message.
 */
final class WatchCall extends StreamCall<WatchRequest> implements StoreReadingSink, WatchMemory.Holder {
    private static final Logger LOG = LoggerFactory.getLogger(WatchCall.class);
    private static final long QUEUED_LIMIT_BYTES = 256 << 10;
    /** A larger response is sent in pieces. */
    private static final int MAX_WHOLE_BYTES = WatchPieceSender.MAX_UNTAKEN * WatchPieceSender.PIECE_BYTES;
    /** The objects around a response that waits, and around each of its events. */
    private static final int RESPONSE_OVERHEAD_BYTES = 512;
    private static final int EVENT_OVERHEAD_BYTES = 48;
    /** etcd's clients resume their watches after "unavailable". After most other codes they give up, and etcd's gRPC proxy does so silently. */
    private static final Refusal OVERLOADED = Refusal.of(StatusCode.UNAVAILABLE, Refusals.TOO_MANY_REQUESTS.text());
    private static final Refusal NOT_READ = Refusal.of(StatusCode.UNAVAILABLE,
            "etcdserver: the client did not read its watch events in time, and others wait for their memory");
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
    private final WatchMemory memory;
    private final KeyHistory history;
    /** Empty for a call from within the process that takes no pieces. */
    private final Optional<WatchPieceSender.Outlet> outlet;
    private final Optional<CallOrigin> origin;
    private final int maxWholeBytes;
    /** The first one is being sent in pieces, and the others keep their order. They count in {@link #queuedBytes}. */
    private final Queue<Sending> delayed = new ArrayDeque<>(1);
    private volatile boolean awaitsMemory;
    private volatile long progressNanos;
    private boolean requestOwed;
    private int requestsInTurn;

    WatchCall(CallServices calls, WatchService.Dependencies parts, ServerCall<InputStream, ResponseWriter> call, Metadata headers) {
        super(calls, WatchRequest.parser(), call, headers);
        watchers = new ObservedWatchers(calls.filters());
        header = parts.header();
        memory = parts.memory();
        history = parts.history();
        progressNanos = memory.nowNanos();
        fragmentLimitBytes = calls.config().limits().maxRequestBytes() + MESSAGE_OVERHEAD_BYTES;
        Attributes attributes = call.getAttributes();
        outlet = Optional.ofNullable(attributes.get(MessagePieces.KEY))
                .map(transport -> new WatchPieceSender.Outlet(transport, loopQueue, parts.workers(), fragmentLimitBytes));
        origin = Optional.ofNullable(attributes.get(CallOrigin.KEY)).map(own -> own.forCall(own.protocol(), OptionalLong.empty()));
        maxWholeBytes = origin.filter(own -> own.protocol() == CallOrigin.Protocol.JSON).isPresent() ? 0 : MAX_WHOLE_BYTES;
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
            end(status(e.refusal()));
        }
    }

    @Override
    protected Status status(Refusal refusal) {
        return calls.status(refusal.equals(Refusals.TOO_MANY_REQUESTS) ? OVERLOADED : refusal);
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
        if (requestOwed && !hasEnded() && !awaitsMemory && queuedBytes.get() < QUEUED_LIMIT_BYTES && isReady()) {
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
    public boolean hasMemoryFor(WatchReply reply) {
        return demand(reply).map(this::reserve).orElse(true);
    }

    private boolean reserve(WatchMemory.Demand demand) {
        if (hasEnded()) {
            return true;
        }
        // Set first, because another thread may call onMemory before admit has returned.
        awaitsMemory = true;
        if (!memory.admit(this, demand)) {
            if (hasEnded()) {
                memory.forget(this);
            }
            return false;
        }
        awaitsMemory = false;
        return true;
    }

    /** Empty for a response that is sent whole. */
    private Optional<WatchMemory.Demand> demand(WatchReply reply) {
        long eventBytes = 0;
        for (ByteString event : reply.events()) {
            eventBytes += event.size();
        }
        if (outlet.isEmpty() || eventBytes < maxWholeBytes) {
            return Optional.empty();
        }
        long ownBytes = Math.min(eventBytes, MAX_WHOLE_BYTES);
        return Optional.of(new WatchMemory.Demand(reply.events().isEmpty() ? reply : reply.events().getFirst(),
                eventBytes + (long) EVENT_OVERHEAD_BYTES * reply.events().size(), ownBytes + RESPONSE_OVERHEAD_BYTES));
    }

    /** The stream holds one event at a time, and a page of changes. A value and its page are smaller than a fragment, and so is a previous value. */
    private WatchMemory.Demand demand(StoredEvents events) {
        return new WatchMemory.Demand(events, 0, (events.selection().getPrevKv() ? 2L : 1L) * fragmentLimitBytes);
    }

    @Override
    public boolean readsStore() {
        return outlet.isPresent();
    }

    @Override
    public boolean offer(WatchReply reply, StoredEvents events) {
        if (!reserve(demand(events))) {
            return false;
        }
        enqueue(new Sending(reply, Optional.of(events), Source.ENGINE));
        return true;
    }

    @Override
    public Object connection() {
        return origin;
    }

    @Override
    public long progressNanos() {
        return progressNanos;
    }

    @Override
    public void onMemory() {
        loopQueue.execute(() -> {
            awaitsMemory = false;
            writableOwed = true;
            onReady();
        });
    }

    @Override
    public void onStalled(Duration timeout) {
        loopQueue.execute(() -> {
            // The delay may have been that of this event loop, or of the store.
            boolean awaitsClient = !delayed.isEmpty() && delayed.element().sender.filter(WatchPieceSender::awaitsClient).isPresent();
            if (awaitsClient && memory.nowNanos() - progressNanos >= timeout.toNanos()) {
                LOG.warn("ending a watch stream whose client does not read, because others need its memory client={}",
                        origin.flatMap(CallOrigin::host).orElse("local"));
                end(status(NOT_READ));
            }
        });
    }

    @Override
    public boolean send(WatchReply reply) {
        return enqueue(reply, Source.ENGINE);
    }

    private boolean enqueue(WatchReply reply, Source source) {
        return enqueue(new Sending(reply, Optional.empty(), source));
    }

    private boolean enqueue(Sending sending) {
        boolean writable = queuedBytes.addAndGet(sending.queueBytes) < QUEUED_LIMIT_BYTES && transportIsReady;
        if (!writable) {
            writableOwed = true;
        }
        loopQueue.complete(sending);
        return writable;
    }

    @Override
    public void end(Refusal refusal) {
        loopQueue.execute(() -> end(status(refusal)));
    }

    /** Reads on, and lets the engine continue, if the transport is ready. */
    @Override
    public void onReady() {
        transportIsReady = call.isReady();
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
        memory.forget(this);
        delayed.forEach(Sending::drop);
        delayed.clear();
    }

    /** Sends the first responses, up to one that goes in pieces. */
    private void sendDelayed() {
        while (!delayed.isEmpty() && delayed.element().share.isEmpty()) {
            delayed.remove().sendWhole();
        }
        if (!delayed.isEmpty()) {
            delayed.element().sendInPieces();
        }
    }

    /** A response on its way from the engine's thread to the client. */
    private final class Sending extends EventLoopQueue.Task.Linked implements WatchPieceSender.Listener {
        private final WatchReply reply;
        private final Source source;
        private final Optional<StoredEvents> stored;
        /** Without the events that are in the store. */
        private final List<WatchResponseWriter> parts;
        private final long sizeBytes;
        /** Present if the response is sent in pieces. */
        private final Optional<WatchMemory.Share> share;
        /** Its part of {@link #queuedBytes}. */
        private final long queueBytes;
        private Optional<WatchPieceSender> sender = Optional.empty();
        private long startNanos;

        Sending(WatchReply reply, Optional<StoredEvents> stored, Source source) {
            this.reply = reply;
            this.source = source;
            this.stored = stored;
            parts = WatchResponseWriter.of(reply, fragmentLimitBytes);
            long size = 0;
            for (WatchResponseWriter part : parts) {
                size += part.sizeBytes();
            }
            this.sizeBytes = size;
            share = (stored.isPresent() ? Optional.of(demand(stored.get())) : demand(reply)).map(demand -> memory.take(WatchCall.this, demand));
            // Whole responses are not counted, so they must not pile up behind one in pieces.
            queueBytes = share.isEmpty() ? size : maxWholeBytes > 0 || stored.isPresent() ? QUEUED_LIMIT_BYTES : size + RESPONSE_OVERHEAD_BYTES;
        }

        @Override
        public void run() {
            if (hasEnded()) {
                drop();
            } else if (delayed.add(this) && delayed.size() == 1) {
                sendDelayed();
            }
        }

        @Override
        public void drop() {
            queuedBytes.addAndGet(-queueBytes);
            sender.ifPresent(WatchPieceSender::cancel);
            share.ifPresent(WatchMemory.Share::release);
        }

        void sendWhole() {
            startNanos = calls.times().beginSending();
            observe(sizeBytes);
            for (WatchResponseWriter part : parts) {
                WatchCall.this.send(part);
            }
            finish();
        }

        void sendInPieces() {
            startNanos = calls.times().beginSending();
            if (reply.kind() != WatchReply.Kind.EVENTS) {
                observe(sizeBytes);
            }
            sendHeaders();
            int maxMessageBytes = reply.fragmentAllowed() ? fragmentLimitBytes : StoredResponse.MAX_MESSAGE_BYTES;
            Optional<StoredResponse> fromStore = stored.map(events -> new StoredResponse(reply, events, history, maxMessageBytes));
            sender = Optional.of(new WatchPieceSender(reply, fromStore, outlet.orElseThrow(), this));
            sender.get().advance();
        }

        @Override
        public void onProgress() {
            progressNanos = memory.nowNanos();
        }

        @Override
        public void onSent(long sentBytes) {
            delayed.remove();
            if (reply.kind() == WatchReply.Kind.EVENTS) {
                observe(sentBytes); // only now known
            }
            finish();
            sendDelayed();
        }

        @Override
        public void onFailed(Refusal refusal) {
            end(status(refusal));
        }

        private void observe(long sentBytes) {
            if (source == Source.ENGINE) {
                watchers.onReply(reply, eventCount(), sentBytes);
            }
        }

        private int eventCount() {
            return stored.isPresent() ? Math.toIntExact(stored.get().count()) : reply.events().size();
        }

        private void finish() {
            drop();
            calls.times().sent(reply, eventCount(), startNanos);
            onReady();
        }
    }
}
