package io.tenon.backup.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class BackupStoreTest {
    /** The backup tries again after an {@link IOException}. */
    @Test
    void blockedCallIsCancelledAndFailsAfterThreeMinutes() {
        var blocked = new CompletableFuture<String>() {
            @Override
            public String get(long timeout, TimeUnit unit) throws TimeoutException {
                assertEquals(3, unit.toMinutes(timeout));
                throw new TimeoutException();
            }
        };
        assertEquals("the target has not answered within 180 s", assertThrows(IOException.class, () -> BackupStore.await(blocked)).getMessage());
        assertTrue(blocked.isCancelled());
    }
}
