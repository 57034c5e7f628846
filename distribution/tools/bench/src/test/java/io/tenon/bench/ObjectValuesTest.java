package io.tenon.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import java.io.IOException;
import java.util.zip.Deflater;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ObjectValuesTest {

    /** Deflate at its fastest level leaves 33 % of the real pod. */
    @ParameterizedTest
    @ValueSource(ints = {10_240, 15_000, 50_000})
    void valuesOfAnySizeCompressLikeTheRealPod(int sizeBytes) {
        try (Deflater deflater = new Deflater(Deflater.BEST_SPEED)) {
            deflater.setInput(new ObjectValues(sizeBytes).next(0).toByteArray());
            deflater.finish();
            double left = (double) deflater.deflate(new byte[sizeBytes]) / sizeBytes;
            assertTrue(left > 0.3 && left < 0.45, Double.toString(left));
        }
    }

    @Test
    void valuesDifferAndCarryTheirTime() {
        ObjectValues values = new ObjectValues(869);
        ByteString first = values.next(-7);
        assertEquals(-7, ObjectValues.plannedNanos(first));
        assertNotEquals(first, values.next(-7));
    }

    /** Undo would keep every version of a pod that it cannot read, which is more work than a real cluster causes. */
    @ParameterizedTest
    @ValueSource(ints = {10_240, 100_000})
    void longValuesAreValidObjects(int sizeBytes) throws IOException {
        UnknownFieldSet envelope = UnknownFieldSet.parseFrom(new ObjectValues(sizeBytes).next(-1).substring("k8s\0".length()));
        UnknownFieldSet pod = UnknownFieldSet.parseFrom(envelope.getField(2).getLengthDelimitedList().getFirst());
        UnknownFieldSet metadata = UnknownFieldSet.parseFrom(pod.getField(1).getLengthDelimitedList().getFirst());
        assertEquals("default", metadata.getField(3).getLengthDelimitedList().getFirst().toStringUtf8());
    }
}
