package io.tenon.runtime.host.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.runtime.plan.BundleManifest;
import io.tenon.runtime.plan.Choices;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailedJarsTest {
    @TempDir
    Path temp;

    private FailedJars jars() {
        return new FailedJars(temp.resolve("deploy-failed"));
    }

    private static ChangeResult rolledBack(String text) {
        return ChangeResult.rolledBack(Cause.Kind.OTHER, text, Duration.ZERO);
    }

    @Test
    void banIsKeptUntilItIsForgotten() throws IOException {
        FailedJars jars = jars();
        jars.add("d1", rolledBack("broken \"on purpose\"\nmore"), Choices.NONE);
        jars.add("d2", ChangeResult.refused("does not fit"), Choices.NONE);
        jars.save();
        assertEquals(Map.of("d1", "is left out, because it failed before: broken 'on purpose'; touch the file to try it again"), jars().reasons(_ -> true));
        jars.forget("d1"::equals);
        jars.save();
        assertFalse(Files.exists(temp.resolve("deploy-failed")));
    }

    @Test
    void jarThatHasWorkedIsBannedOnlyIfItForcesARestart() throws IOException {
        Choices worked = Choices.NONE.with(new Choices.Choice(Choices.Kind.DEPLOYED, "org.a", "d1", Map.of()));
        FailedJars jars = jars();
        jars.add("d1", rolledBack("its own text says; the node restarts"), worked);
        jars.save();
        assertEquals(Optional.empty(), jars().outcome("d1"));
        jars.add("d1", ChangeResult.rolledBack(Cause.Kind.FORCES_RESTART, "it holds a lock", Duration.ZERO), worked);
        jars.save();
        assertTrue(jars().outcome("d1").isPresent());
    }

    @Test
    void rollbackIsRetriedOnlyWhenItsServiceComes() throws IOException {
        FailedJars jars = jars();
        jars.add("d1", ChangeResult.rolledBack(new Cause.MissingService("org.Door"), "it waits", Duration.ZERO), Choices.NONE);
        jars.add("d2", ChangeResult.rolledBack(new Cause.MissingService("org.Doorbell"), "it waits", Duration.ZERO), Choices.NONE);
        jars.add("d3", rolledBack("its own text says that it lacks the service org.Door today"), Choices.NONE);
        jars.save();
        for (FailedJars nowOrAfterRestart : List.of(jars, jars())) {
            nowOrAfterRestart.retryAfter(BundleManifest.of(Map.of("Provide-Capability", "osgi.service;objectClass=org.Door"), "door.jar"),
                    List.of("d1", "d2", "d3"));
            assertEquals(Set.of("d2", "d3"), nowOrAfterRestart.reasons(_ -> true).keySet());
        }
        jars.forget("d3"::equals);
        jars.save();
        assertEquals("d2 it waits\nd2:service org.Doorbell\n", Files.readString(temp.resolve("deploy-failed")));
    }
}
