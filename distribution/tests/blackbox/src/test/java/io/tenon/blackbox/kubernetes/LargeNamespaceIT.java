package io.tenon.blackbox.kubernetes;

import io.tenon.blackbox.TenonServer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The values of this namespace are more than a restore keeps in the heap. Prints the time of the undo. */
@Tag("long")
class LargeNamespaceIT {
    private static final int OBJECTS = 10_000;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    @Timeout(900)
    void largeNamespaceComesBackAndStays() throws Exception {
        ControlPlane.assumePrograms();
        try (TenonServer tenon = TenonServer.start(folder.resolve("data"));
                ControlPlane plane = new ControlPlane(folder.resolve("plane"), tenon.endpoint(), List.of("--delete-collection-workers=32"))) {
            System.out.println(OBJECTS + " objects were restored in " + new Accidents(plane, tenon).deleteAndRestoreMany(OBJECTS).toMillis() + " ms");
        }
    }
}
