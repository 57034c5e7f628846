package io.tenon.runtime.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** The messages with which a failed step stops the node. */
class LifecycleExecutorTest {

    private static String messageOf(IOException failure) {
        var message = new AtomicReference<String>();
        var executor = new LifecycleExecutor(message::set);
        executor.inTurn(() -> {
            throw failure;
        });
        executor.close();
        return message.get();
    }

    @Test
    void failureOfFileNamesItsCause() {
        assertEquals("/a: permission denied; the files of a member have to belong to the user that runs it", messageOf(new AccessDeniedException("/a")));
        assertEquals("java.nio.file.NoSuchFileException: /a", messageOf(new NoSuchFileException("/a")));
        assertEquals("/a: Read-only file system", messageOf(new FileSystemException("/a", null, "Read-only file system")));
    }
}
