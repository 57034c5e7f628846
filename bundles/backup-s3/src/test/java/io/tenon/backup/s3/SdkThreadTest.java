package io.tenon.backup.s3;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A call of the SDK leaves nothing in the caller's thread, and otherwise behaves like a direct call. */
class SdkThreadTest {
    private static final ThreadLocal<String> PARSER = new ThreadLocal<>();

    @Test
    void callLeavesNoThreadLocalValue() throws IOException {
        ClassLoader loader = SdkThread.run(() -> {
            PARSER.set("parser");
            return Thread.currentThread().getContextClassLoader();
        });
        assertSame(SdkThread.class.getClassLoader(), loader);
        assertNull(PARSER.get());
        assertNull(SdkThread.run(PARSER::get));
    }

    @Test
    void failuresKeepTheirType() {
        for (Exception failure : new Exception[] {new IOException("refused"), new IllegalStateException("closed")}) {
            assertSame(failure, assertThrows(Exception.class, () -> SdkThread.run(() -> {
                throw failure;
            })));
        }
    }

    @Test
    void earlierInterruptReachesTheCall() throws IOException {
        Thread.currentThread().interrupt();
        boolean seen = SdkThread.run(Thread::interrupted);
        assertTrue(Thread.interrupted(), "the caller stays interrupted");
        assertTrue(seen);
    }

    @Test
    void laterInterruptReachesTheCall() throws IOException {
        Thread caller = Thread.currentThread();
        SdkThread.run(() -> {
            caller.interrupt();
            return assertThrows(InterruptedException.class, () -> new CountDownLatch(1).await(1, TimeUnit.MINUTES));
        });
        assertTrue(Thread.interrupted(), "the caller stays interrupted");
    }
}
