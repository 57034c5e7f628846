package io.tenon.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.kv.KeyHistory;
import io.tenon.spi.storage.EngineClosedException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class RetryingHistoryTest {
    private Duration now = Duration.ZERO;
    private int reads;
    private int readSeconds = 4;
    /** The engine is away. */
    private final RetryingHistory history = new RetryingHistory((KeyHistory) Proxy.newProxyInstance(getClass().getClassLoader(),
            new Class<?>[] {KeyHistory.class}, (_, _, _) -> {
                reads++;
                now = now.plusSeconds(readSeconds);
                assertTrue(reads < 20, "the read is repeated without an end");
                throw new EngineClosedException();
            }), () -> now.toNanos());

    private int attemptsOfOneRead() {
        reads = 0;
        assertThrows(EngineClosedException.class, () -> history.revisions(ByteString.EMPTY));
        return reads;
    }

    @Test
    void readsOfOneOutageShareTheTimeout() {
        assertEquals(9, attemptsOfOneRead());
        assertEquals(1, attemptsOfOneRead());
    }

    @Test
    void laterOutageGetsItsOwnTimeout() {
        assertEquals(9, attemptsOfOneRead());
        now = now.plusHours(1);
        assertEquals(9, attemptsOfOneRead());
    }

    @Test
    void slowAttemptsDoNotRestartTheTimeout() {
        readSeconds = 20;
        assertEquals(3, attemptsOfOneRead());
    }
}
