package io.tenon.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class CollectorLogTest {

    @Test
    void pausesAndCopiedBytesAreSummed() {
        List<String> lines = """
                [1.662s] GC(0) Pause Young (Normal) (G1 Evacuation Pause) 20M->7M(388M) 27.500ms
                [1.966s] GC(1) Young PLAB allocation: allocated: 1261296B, wasted: 24B, unused: 123488B, used: 1000B, undo waste: 0B,
                [1.966s] GC(1) Young other allocation: region end waste: 0B, direct allocated: 200B, num direct allocated: 1, failure used: 0B
                [1.966s] GC(1) Old PLAB allocation: allocated: 1605632B, wasted: 11320B, unused: 10080B, used: 30B, undo waste: 0B,
                [1.966s] GC(1) Old other allocation: region end waste: 0B, direct allocated: 4B, num direct allocated: 67, failure used: 0B
                [1.966s] GC(1) Pause Young (Normal) (G1 Evacuation Pause) 19M->8M(388M) 13,250ms
                [2.100s] GC(2) Concurrent Mark Cycle 80.000ms
                """.lines().toList();
        assertEquals(new CollectorLog(40.75, 27.5, 1234, 34), CollectorLog.parse(lines));
    }

    @Test
    void windowWithoutCollectionHasNoPause() {
        assertEquals(new CollectorLog(0, 0, 0, 0), CollectorLog.parse(List.of()));
    }
}
