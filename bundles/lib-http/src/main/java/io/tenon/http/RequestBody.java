package io.tenon.http;

import io.tenon.api.request.RequestMemory;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;

/** Collects the body of a request without keeping a thread, as far as there is memory for all bodies together. */
public final class RequestBody {
    private final Request request;
    private final int mostBytes;
    private final int freeBytes;
    /** Empty once the body has lost its memory. */
    private volatile Optional<Collected> collected = Optional.of(new Collected());
    private volatile boolean complete;
    private LongPredicate hold;
    private Runnable release;
    private Consumer<Outcome> taker;

    /** The result of reading a body. */
    public sealed interface Outcome {

        record Whole(ByteBuffer bytes) implements Outcome {
        }

        /** The body is longer than the limit. */
        record TooLong() implements Outcome {
        }

        /** There is no memory for it now. */
        record NoMemory() implements Outcome {
        }

        record Broken(Throwable failure) implements Outcome {
        }
    }

    private static final class Collected extends ByteArrayOutputStream {
        ByteBuffer bytes() {
            return ByteBuffer.wrap(buf, 0, count);
        }
    }

    /**
     * @param mostBytes a longer body is not read
     * @param freeBytes a complete body that is no longer needs no memory
     */
    public RequestBody(Request request, int mostBytes, int freeBytes) {
        this.request = request;
        this.mostBytes = mostBytes;
        this.freeBytes = freeBytes;
    }

    /**
     * Reads the body. Called once.
     *
     * @param hold    takes memory for the bytes that are here; returns false if there is none
     * @param release gives all of it back, after the taker has returned
     * @param taker   called once, on a thread of Jetty
     */
    public void read(LongPredicate hold, Runnable release, Consumer<Outcome> taker) {
        this.hold = hold;
        this.release = release;
        this.taker = taker;
        if (request.getLength() > mostBytes) {
            end(new Outcome.TooLong());
        } else {
            readOn();
        }
    }

    /** The body came too slowly while others needed its memory. It ends with {@link Outcome.NoMemory} if more arrives soon, or else with its connection. */
    public void lost() {
        collected = Optional.empty();
        CompletableFuture.delayedExecutor(RequestMemory.REFUSAL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).execute(() -> {
            if (!complete) {
                request.getConnectionMetaData().getConnection().getEndPoint().close();
            }
        });
    }

    private void readOn() {
        while (!complete) {
            Content.Chunk chunk = request.read();
            if (chunk == null) {
                request.demand(this::readOn);
                return;
            }
            if (Content.Chunk.isFailure(chunk)) {
                end(new Outcome.Broken(chunk.getFailure()));
            } else {
                take(chunk);
            }
        }
    }

    private void take(Content.Chunk chunk) {
        ByteBuffer bytes = chunk.getByteBuffer();
        Optional<Collected> held = collected;
        long size = held.map(Collected::size).orElse(0) + (long) bytes.remaining();
        boolean last = chunk.isLast();
        boolean fits = size <= mostBytes;
        boolean hasMemory = fits && held.isPresent() && (last && size <= freeBytes || hold.test(size));
        if (hasMemory) {
            byte[] copy = new byte[bytes.remaining()];
            bytes.get(copy);
            held.get().writeBytes(copy);
        }
        chunk.release();
        if (!fits) {
            end(new Outcome.TooLong());
        } else if (!hasMemory) {
            end(new Outcome.NoMemory());
        } else if (last) {
            end(new Outcome.Whole(held.get().bytes()));
        }
    }

    private void end(Outcome outcome) {
        complete = true;
        try {
            taker.accept(outcome);
        } finally {
            release.run();
        }
    }
}
