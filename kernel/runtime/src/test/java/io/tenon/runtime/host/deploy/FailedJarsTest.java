package io.tenon.runtime.host.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.deploy.DeployOutcome;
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

    private static DeployOutcome rolledBack(String text) {
        return new DeployOutcome.RolledBack(text, Duration.ZERO);
    }

    @Test
    void banIsKeptUntilItIsForgotten() throws IOException {
        FailedJars jars = jars();
        jars.add("d1", rolledBack("broken \"on purpose\"\nmore"), Choices.NONE);
        jars.add("d2", new DeployOutcome.Refused("does not fit"), Choices.NONE);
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
        jars.add("d1", rolledBack("its port is in use"), worked);
        jars.save();
        assertEquals(Optional.empty(), jars().outcome("d1"));
        jars.add("d1", rolledBack("it holds a lock; the node restarts"), worked);
        jars.save();
        assertTrue(jars().outcome("d1").isPresent());
    }

    @Test
    void rollbackIsRetriedOnlyWhenItsServiceComes() {
        FailedJars jars = jars();
        jars.add("d1", rolledBack("its component a lacks the service org.Door after 3000 ms"), Choices.NONE);
        jars.add("d2", rolledBack("its component b lacks the service org.Doorbell after 3000 ms"), Choices.NONE);
        jars.retryAfter(BundleManifest.of(Map.of("Provide-Capability", "osgi.service;objectClass=org.Door"), "door.jar"), List.of("d1", "d2"));
        assertEquals(Set.of("d2"), jars.reasons(_ -> true).keySet());
    }
}
