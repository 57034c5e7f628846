package io.tenon.chaos.shape;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.CodedInputStream;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ShapeGeneratorTest {
    private static final List<LoadShape> SHAPES = LongStream.range(0, 300).mapToObj(ShapeGenerator::draw).toList();
    private static final int FRAME_HEADER_BYTES = 5;

    private static <T> Set<T> all(Function<LoadShape, T> part) {
        return SHAPES.stream().map(part).collect(Collectors.toSet());
    }

    @Test
    void seedsCoverEveryChoice() {
        assertEquals(SHAPES.getFirst(), ShapeGenerator.draw(0));
        assertEquals(Set.of(Dimension.values()), all(LoadShape::grown));
        assertEquals(Set.of(LoadShape.Protocol.values()), all(LoadShape::protocol));
        assertEquals(Set.of(LoadShape.Read.values()), all(shape -> shape.steps().read()));
        assertEquals(Set.of(LoadShape.Ending.values()), all(shape -> shape.steps().ending()));
        assertEquals(Set.of(LoadShape.Trait.values()), SHAPES.stream().flatMap(shape -> shape.traits().stream()).collect(Collectors.toSet()));
    }

    /** A member would refuse a larger request at once, and the load would test nothing. */
    @Test
    void transactionsStayWithinTheDefaultLimits() throws IOException {
        for (LoadShape shape : SHAPES) {
            if (shape.protocol() == LoadShape.Protocol.GRPC && shape.size(Dimension.OPERATIONS) > 1) {
                byte[] body = new V3Load(new LoadKeys(shape, 2), new V3Load.Session(1, "", "", "")).write(0).body();
                CodedInputStream message = CodedInputStream.newInstance(body, FRAME_HEADER_BYTES, body.length - FRAME_HEADER_BYTES);
                message.setRecursionLimit(Integer.MAX_VALUE);
                TxnRequest txn = TxnRequest.parseFrom(message);
                assertTrue(body.length < 3 << 19 && pathOperations(txn) <= 128, shape.toString());
                assertEquals(shape.size(Dimension.OPERATIONS), operations(txn), shape.toString());
            }
        }
    }

    private static int pathOperations(TxnRequest txn) {
        return txn.getSuccessCount() + txn.getSuccessList().stream().filter(RequestOp::hasRequestTxn).map(RequestOp::getRequestTxn)
                .mapToInt(ShapeGeneratorTest::pathOperations).max().orElse(0);
    }

    private static int operations(TxnRequest txn) {
        return txn.getSuccessList().stream().mapToInt(operation -> operation.hasRequestTxn() ? operations(operation.getRequestTxn()) : 1).sum();
    }

    @Test
    void quadraticWorkOutgrowsAndSortingDoesNot() {
        Work small = new Work(0.5, 50e6);
        assertFalse(new Work(7.5, 750e6).outgrows(small));
        assertTrue(new Work(50, 500e6).outgrows(small));
        assertTrue(new Work(5, 5_000e6).outgrows(small));
    }
}
