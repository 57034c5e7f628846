package io.tenon.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ValueSpoolTest {
    @TempDir
    private Path folder;

    private static ByteString value(int number) {
        return ByteString.copyFromUtf8(Integer.toString(number).repeat(ValueSpool.MAX_HEAP_BYTES / 4 + number));
    }

    @Test
    void valuesBeyondTheHeapAreReadBackAndLeaveNoFile() throws IOException {
        try (ValueSpool spool = new ValueSpool(folder)) {
            List<Supplier<ByteString>> values = IntStream.range(0, 8).mapToObj(number -> spool.add(value(number))).toList();
            for (int number = values.size() - 1; number >= 0; number--) {
                assertEquals(value(number), values.get(number).get());
            }
        }
        try (Stream<Path> left = Files.list(folder)) {
            assertEquals(0, left.count());
        }
    }
}
