package io.tenon.offline.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LiveKeysTest {

    @Test
    void countIsThatOfASet() {
        Random random = new Random(1);
        LiveKeys live = new LiveKeys();
        Set<String> expected = new HashSet<>();
        for (int change = 0; change < 50_000; change++) {
            String key = "/registry/pods/" + random.nextInt(20_000);
            if (random.nextInt(3) == 0) {
                expected.remove(key);
                live.delete(key.getBytes(StandardCharsets.UTF_8));
            } else {
                expected.add(key);
                live.put(key.getBytes(StandardCharsets.UTF_8));
            }
        }
        assertEquals(expected.size(), live.count());
    }
}
