package io.tenon.spi.storage.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class StoreErrorsTest {

    @Test
    void fileOfAnotherUserIsNamedAsTheCause() {
        assertEquals("cannot open the store in s: s/data: permission denied; the files of a member have to belong to the user that runs it",
                StoreErrors.of("open", Path.of("s"), new AccessDeniedException("s/data")).getMessage());
    }

    @Test
    void otherFailurePointsToTheDisk() {
        assertEquals("cannot commit to the store in s: No space left on device; check free space, permissions and health of the disk",
                StoreErrors.of("commit to", Path.of("s"), new IOException("No space left on device")).getMessage());
    }
}
