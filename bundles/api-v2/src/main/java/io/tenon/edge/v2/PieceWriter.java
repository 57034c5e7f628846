package io.tenon.edge.v2;

import java.nio.ByteBuffer;
import java.util.Iterator;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.IteratingNestedCallback;

/** Writes a text in pieces. The next piece is made only when the client has taken the last one. {@link #iterate} starts it. */
final class PieceWriter extends IteratingNestedCallback {
    private final Iterator<ByteBuffer> pieces;
    private final Content.Sink sink;

    /** @param sink is told which piece is the last one of the text */
    PieceWriter(Iterator<ByteBuffer> pieces, Content.Sink sink, Callback onEnd) {
        super(onEnd);
        this.pieces = pieces;
        this.sink = sink;
    }

    @Override
    protected Action process() {
        if (!pieces.hasNext()) {
            return Action.SUCCEEDED;
        }
        ByteBuffer piece = pieces.next();
        sink.write(!pieces.hasNext(), piece, this);
        return Action.SCHEDULED;
    }

    /** Encoding a long text must not occupy an event loop. */
    @Override
    public InvocationType getInvocationType() {
        return InvocationType.BLOCKING;
    }
}
