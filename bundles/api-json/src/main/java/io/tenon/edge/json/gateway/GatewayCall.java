package io.tenon.edge.json.gateway;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.tenon.edge.json.gateway.JsonClient.RequestSource.Next;
import io.tenon.grpc.call.CallOrigin;
import io.tenon.grpc.call.EncodedMessages;
import io.tenon.grpc.call.MessagePieces;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.eclipse.jetty.io.EofException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A gRPC call whose client speaks JSON. The method is called when the first request has arrived. Owned by the event loop of the client's connection. */
final class GatewayCall extends ServerCall<InputStream, InputStream> implements JsonResponseWriter.Follower {
    private static final Logger LOG = LoggerFactory.getLogger(GatewayCall.class);

    private static final Status NO_MEMORY = Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: too many requests");

    private final Route route;
    private final JsonClient client;
    private final BiConsumer<GatewayCall, Consumer<Listener<InputStream>>> method;
    private final JsonResponseWriter responseWriter;
    private final List<Runnable> afterwards = new ArrayList<>();
    private final AtomicBoolean stopping = new AtomicBoolean();
    private Attributes attributes;
    private Optional<Listener<InputStream>> listener = Optional.empty();
    /** A request that the method has not asked for yet. */
    private Optional<Next.Message> arrived = Optional.empty();
    /** An error in a request after the first. */
    private Optional<Status> complaint = Optional.empty();
    private int wanted;
    private boolean reading;
    private boolean delivering;
    private boolean inputEnded;
    private boolean halfClosed;
    /** True if the answer has its status. */
    private boolean closed;
    /** True if the method knows that the call is over. */
    private boolean told;
    /** True if the client has its answer, or has left. */
    private boolean over;

    /** @param method starts the method, which passes the listener for its requests to the consumer */
    GatewayCall(Route route, JsonResponseWriter.Shared shared, JsonClient client, BiConsumer<GatewayCall, Consumer<Listener<InputStream>>> method) {
        this.route = route;
        this.client = client;
        this.method = method;
        this.responseWriter = new JsonResponseWriter(route, shared, client, this);
        this.attributes = Attributes.newBuilder().set(MessagePieces.KEY, responseWriter).set(CallOrigin.KEY, client.origin(OptionalLong.empty())).build();
    }

    /** Tells the method when the client stops waiting. Must be called before the call starts. */
    void expireAt(long deadlineNanos) {
        attributes = attributes.toBuilder().set(CallOrigin.KEY, client.origin(OptionalLong.of(deadlineNanos))).build();
    }

    /** Registers work for the end of the call. Must be called before the call starts. */
    void afterwards(Runnable work) {
        afterwards.add(work);
    }

    void start() {
        read();
    }

    private void read() {
        reading = true;
        client.requests().next(next -> client.loop().execute(() -> take(next)));
    }

    private void take(Next next) {
        reading = false;
        if (closed || over) {
            return;
        }
        switch (next) {
            case Next.Message message -> arrived = Optional.of(message);
            case Next.End end when route.takesOne() -> arrived = Optional.of(new Next.Message(new byte[0]));
            case Next.End end -> inputEnded = true;
            case Next.Refused refused -> complain(refused.status());
            case Next.Gone gone -> leave();
        }
        if (!closed && !over) {
            goOn();
        }
    }

    /** Earlier requests are still answered; then the error is sent. */
    private void complain(Status status) {
        if (listener.isPresent()) {
            complaint = Optional.of(status);
            inputEnded = true;
        } else {
            closed = true;
            responseWriter.refuse(status);
        }
    }

    private void goOn() {
        try {
            if (listener.isEmpty()) {
                method.accept(this, served -> listener = Optional.of(served));
            }
            deliver();
        } catch (RuntimeException bug) {
            LOG.error("gateway call failed path={}", route.path(), bug);
            end(Status.UNKNOWN.withDescription(String.valueOf(bug.getMessage())));
        }
    }

    /** Delivers the request if the method wants it, and reads the next if it wants more. */
    private void deliver() {
        if (delivering || listener.isEmpty()) {
            return;
        }
        delivering = true;
        try {
            if (arrived.isPresent() && wanted > 0 && !closed) {
                var message = new ByteArrayInputStream(arrived.get().encoded());
                arrived = Optional.empty();
                wanted--;
                inputEnded = route.takesOne();
                listener.get().onMessage(message);
            }
            if (inputEnded && !halfClosed && !closed) {
                halfClosed = true;
                listener.get().onHalfClose();
            }
        } finally {
            delivering = false;
        }
        if (arrived.isEmpty() && wanted > 0 && !reading && !inputEnded && !closed) {
            read();
        }
    }

    @Override
    public void request(int messages) {
        wanted += messages;
        deliver();
    }

    /** Ignored: the headers are those of the HTTP response, whose status is known only later. */
    @Override
    public void sendHeaders(Metadata headers) {
        LOG.trace("the method has begun to answer path={}", route.path());
    }

    @Override
    public void sendMessage(InputStream message) {
        if (!responseWriter.message(message)) {
            end(NO_MEMORY);
        }
    }

    @Override
    public void close(Status status, Metadata trailers) {
        if (!closed) {
            closed = true;
            responseWriter.end(status.isOk() ? complaint.orElse(status) : status);
        }
    }

    /** Ends the call from this side. */
    void end(Status status) {
        if (!closed) {
            close(status, new Metadata());
            tell(Listener::onCancel);
        }
    }

    /** Ends the call from another thread than its event loop. */
    void stop(Status status) {
        if (stopping.compareAndSet(false, true)) {
            client.loop().execute(() -> end(status));
        }
    }

    /** The client has left, as another thread has noticed. */
    void left() {
        client.loop().execute(this::leave);
    }

    boolean isLong() {
        return !route.answersOnce() || route.waitsForOtherClients();
    }

    /** The client has left. */
    void leave() {
        if (!over) {
            closed = true;
            responseWriter.abort(new EofException("the client has left"));
            tell(Listener::onCancel);
        }
    }

    private void tell(Consumer<Listener<InputStream>> news) {
        if (!told) {
            told = true;
            listener.ifPresent(news);
        }
    }

    @Override
    public void onReady() {
        if (!closed && listener.isPresent()) {
            listener.get().onReady();
        }
    }

    @Override
    public void onWritten() {
        finish(Listener::onComplete);
    }

    @Override
    public void onBroken() {
        finish(Listener::onCancel);
    }

    private void finish(Consumer<Listener<InputStream>> news) {
        if (!over) {
            over = true;
            closed = true;
            client.requests().close();
            afterwards.forEach(Runnable::run);
            tell(news);
        }
    }

    @Override
    public boolean isReady() {
        return !closed && responseWriter.isReady();
    }

    @Override
    public boolean isCancelled() {
        return told && !over;
    }

    @Override
    public Attributes getAttributes() {
        return attributes;
    }

    @Override
    public MethodDescriptor<InputStream, InputStream> getMethodDescriptor() {
        return EncodedMessages.method(route.fullName());
    }
}
