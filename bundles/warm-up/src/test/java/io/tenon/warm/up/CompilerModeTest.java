package io.tenon.warm.up;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.management.JMException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Uses the directives of the test's own JVM. */
@Timeout(60)
class CompilerModeTest {
    private static final Duration NEVER = Duration.ofDays(1);

    @TempDir
    private Path folder;
    private final AtomicBoolean hasPeers = new AtomicBoolean(true);
    private final AtomicBoolean leads = new AtomicBoolean();

    private Path file() {
        return folder.resolve("directive.json");
    }

    private static boolean blocks() throws JMException {
        return BlockingCompilation.run("compilerDirectivesPrint").contains("BackgroundCompilation:false");
    }

    private static void awaitBlocking(boolean expected) throws JMException, InterruptedException {
        while (blocks() != expected) {
            TimeUnit.MILLISECONDS.sleep(5);
        }
    }

    private CompilerMode begin(Duration timeout) throws JMException, InterruptedException {
        assertFalse(blocks());
        var mode = new CompilerMode(file(), hasPeers::get, leads::get, timeout);
        mode.begin();
        awaitBlocking(true);
        return mode;
    }

    @Test
    void lastsUntilItIsEnded() throws JMException, InterruptedException {
        CompilerMode mode = begin(NEVER);
        TimeUnit.MILLISECONDS.sleep(100);
        assertTrue(blocks());
        mode.end();
        awaitBlocking(false);
    }

    @Test
    void endsWhenTheMemberLeads() throws JMException, InterruptedException {
        begin(NEVER);
        leads.set(true);
        awaitBlocking(false);
    }

    @Test
    void endsAtItsTimeout() throws JMException, InterruptedException {
        begin(Duration.ofSeconds(5));
        awaitBlocking(false);
    }

    @Test
    void beginsOnlyWhenTheMemberHasPeers() throws JMException, InterruptedException {
        hasPeers.set(false);
        var mode = new CompilerMode(file(), hasPeers::get, leads::get, NEVER);
        mode.begin();
        TimeUnit.MILLISECONDS.sleep(100);
        assertFalse(Files.exists(file()));
        hasPeers.set(true);
        awaitBlocking(true);
        mode.end();
        awaitBlocking(false);
    }

    @Test
    void doesNotBeginOnALeader() throws InterruptedException {
        leads.set(true);
        var mode = new CompilerMode(file(), hasPeers::get, leads::get, NEVER);
        mode.begin();
        mode.awaitEnd();
        assertFalse(Files.exists(file()));
    }

    @Test
    void doesNotBeginAfterItsEnd() throws InterruptedException {
        var mode = new CompilerMode(file(), hasPeers::get, leads::get, NEVER);
        mode.end();
        mode.begin();
        mode.awaitEnd();
        assertFalse(Files.exists(file()));
    }
}
