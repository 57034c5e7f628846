package io.tenon.runtime.member.loop;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PauseMonitorTest {

    @Test
    void failedCallbackIsCalledAgain() throws Exception {
        CountDownLatch looks = new CountDownLatch(2);
        try (PauseMonitor _ = new PauseMonitor(60_000, () -> {
            looks.countDown();
            throw new OutOfMemoryError("unable to create native thread");
        })) {
            assertTrue(looks.await(30, TimeUnit.SECONDS));
        }
    }
}
