package io.tenon.edge.grpc.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.channel.embedded.EmbeddedChannel;
import io.tenon.api.Refusal;
import io.tenon.api.answer.LongAnswer;
import io.tenon.grpc.call.MessagePieces;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LongAnswerSenderTest {
    private static final int PIECE_BYTES = 64 << 10;
    private static final int BURST_PIECES = EventLoopQueue.MAX_BURST_BYTES / PIECE_BYTES;
    private static final int PIECES = 100;

    private final EmbeddedChannel loop = new EmbeddedChannel();
    private final EventLoopQueue queue = new EventLoopQueue(loop.eventLoop(), new EventLoopQueue.Memory());
    private Runnable afterWrite = () -> { };

    @Test
    void piecesInMemoryAreWrittenInOneTask() {
        assertEquals(BURST_PIECES, begin(PIECES).written.size());
    }

    @Test
    void answersOfOneRoundShareItsBurst() {
        assertEquals(BURST_PIECES, IntStream.range(0, 64).map(_ -> begin(PIECES).written.size()).sum());
    }

    @Test
    void nextRoundHasANewBurst() {
        begin(PIECES);
        loop.runPendingTasks();
        assertEquals(BURST_PIECES, begin(PIECES).written.size());
    }

    @Test
    void clientThatDoesNotReadGetsOneBurst() {
        Transfer transfer = begin(PIECES);
        loop.runPendingTasks();
        assertEquals(BURST_PIECES + 1, transfer.given);
    }

    /** A fair queue may give each piece its turn in another round. */
    @Test
    void burstOverManyRoundsEndsToo() {
        afterWrite = loop::runPendingTasks;
        assertEquals(LongAnswerSender.MAX_BURST_PIECES + 1, begin(PIECES).given);
    }

    @Test
    void piecesFromTheStoreAreReadTwoAhead() {
        Transfer transfer = begin(0);
        loop.runPendingTasks();
        assertEquals(2, transfer.given);
    }

    @Test
    void answerArrivesInOrderAndEndsOnce() {
        Transfer transfer = begin(PIECES / 2);
        loop.runPendingTasks();
        while (!transfer.untaken.isEmpty()) {
            assertTrue(transfer.ends.isEmpty());
            transfer.untaken.remove().run();
            loop.runPendingTasks();
        }
        assertEquals(IntStream.range(0, PIECES).boxed().toList(), transfer.written);
        assertEquals(List.of(Optional.empty()), transfer.ends);
    }

    @Test
    void cancelledAnswerLeavesNoPieceInTheQueue() {
        Transfer transfer = new Transfer(0);
        var sender = new LongAnswerSender(transfer, new UnaryCall.Outlet(transfer, queue, ObservedRequest.UNOBSERVED), transfer.ends::add);
        List<ByteString> reader = new ArrayList<>(List.of(ByteString.copyFrom(new byte[PIECE_BYTES])));
        WeakReference<ByteString> piece = new WeakReference<>(reader.getFirst());
        sender.piece(reader.removeFirst());
        sender.cancel();
        System.gc();
        assertTrue(piece.refersTo(null));
        loop.runPendingTasks();
        assertEquals(List.of(), transfer.written);
    }

    private Transfer begin(int piecesInMemory) {
        Transfer transfer = new Transfer(piecesInMemory);
        new LongAnswerSender(transfer, new UnaryCall.Outlet(transfer, queue, ObservedRequest.UNOBSERVED), transfer.ends::add).begin();
        return transfer;
    }

    /** An answer, and the call to which it is sent. Each piece begins with its number. */
    private final class Transfer extends ServerCall<InputStream, ResponseWriter> implements LongAnswer, MessagePieces {
        private final int piecesInMemory;
        private final List<Integer> written = new ArrayList<>();
        private final Queue<Runnable> untaken = new ArrayDeque<>();
        private final List<Optional<Refusal>> ends = new ArrayList<>();
        private int given;

        Transfer(int piecesInMemory) {
            this.piecesInMemory = piecesInMemory;
        }

        @Override
        public long sizeBytes() {
            return (long) PIECES * PIECE_BYTES;
        }

        @Override
        public void next(Taker taker) {
            byte[] piece = new byte[PIECE_BYTES];
            piece[0] = (byte) given++;
            if (given <= piecesInMemory) {
                taker.piece(ByteString.copyFrom(piece));
            } else {
                queue.execute(() -> taker.piece(ByteString.copyFrom(piece)));
            }
        }

        @Override
        public void write(ByteString bytes, Runnable taken) {
            written.add((int) bytes.byteAt(0));
            untaken.add(taken);
            afterWrite.run();
        }

        @Override
        public void begin(int messageBytes) {
            assertEquals(List.of(), written);
        }

        @Override
        public Attributes getAttributes() {
            return Attributes.newBuilder().set(MessagePieces.KEY, this).build();
        }

        @Override
        public void sendHeaders(Metadata headers) {
            assertEquals(List.of(), written);
        }

        @Override
        public void taken() {
        }

        @Override
        public void close() {
        }

        @Override
        public void close(Status status, Metadata trailers) {
            throw new AssertionError("the sender's owner closes the call");
        }

        @Override
        public void request(int messages) {
            throw new AssertionError("the sender reads no request");
        }

        @Override
        public void sendMessage(ResponseWriter message) {
            throw new AssertionError("the answer has to be sent in pieces");
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<InputStream, ResponseWriter> getMethodDescriptor() {
            throw new AssertionError("the sender needs no descriptor");
        }
    }
}
