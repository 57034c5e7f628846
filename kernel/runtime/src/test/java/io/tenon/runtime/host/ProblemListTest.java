package io.tenon.runtime.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.consensus.Stall;
import io.tenon.api.status.Problem;
import io.tenon.api.status.Problem.Kind;
import io.tenon.api.status.ProblemSource;
import io.tenon.runtime.host.ProblemSources.Reading;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;

@Timeout(60)
class ProblemListTest {
    private static final Problem UPLOAD = new Problem(Kind.BACKUP, "upload", "it fails");

    private static List<String> identities(List<Problem> problems) {
        return problems.stream().map(problem -> problem.kind() + " " + problem.subject()).toList();
    }

    @Test
    void problemBelongsToItsSourceUnlessItNamesABundle() {
        assertEquals(List.of(UPLOAD.ofBundle("backup"), UPLOAD.ofBundle("other")),
                Reading.of("backup", () -> List.of(UPLOAD, UPLOAD.ofBundle("other"))).problems());
    }

    @Test
    void sourceThatFailsIsAProblem() {
        List<ProblemSource> faulty = List.of(() -> null, () -> Collections.singletonList(null), () -> List.of(new Problem(Kind.DISK, "disk", null)), () -> {
            throw new NoClassDefFoundError("Missing");
        });
        for (ProblemSource source : faulty) {
            assertEquals(List.of("FAULT notes/problems"), identities(Reading.of("notes", source).problems()));
        }
    }

    @Test
    void addedSourceThatBlocksCostsOneThread() {
        var release = new CompletableFuture<List<Problem>>();
        var entered = new CompletableFuture<Void>();
        var calls = new AtomicInteger();
        var source = new ProblemSources.AddedSource("notes", () -> {
            calls.incrementAndGet();
            entered.complete(null);
            return release.join();
        }, Duration.ofMillis(20));
        for (int reader = 0; reader < 3; reader++) {
            assertEquals(List.of("FAULT notes/problems"), identities(source.begin().get().problems()));
            entered.join();
        }
        assertEquals(1, calls.get());
        release.complete(List.of());
        while (!source.begin().get().problems().isEmpty()) {
            Thread.onSpinWait();
        }
    }

    @Test
    void diskIsAProblemBeforeItIsFull() {
        assertEquals(Optional.empty(), MemberProblems.ofDisk(Path.of("data"), MemberProblems.MIN_FREE_BYTES));
        assertEquals(List.of("DISK data"), identities(MemberProblems.ofDisk(Path.of("data"), MemberProblems.MIN_FREE_BYTES - 1).stream().toList()));
    }

    @Test
    void stallKeepsItsSubjectWhileItLasts() {
        for (int seconds : List.of(6, 60)) {
            assertEquals(List.of("MISSING stall/log"),
                    identities(MemberProblems.ofStall(new Stall(Stall.Cause.LOG, Duration.ofSeconds(seconds))).stream().toList()));
        }
    }

    @Test
    void failedComponentIsAFaultOfItsBundle() {
        var failed = new ComponentConfigurationDTO();
        failed.description = new ComponentDescriptionDTO();
        failed.description.name = "org.notes.Api";
        failed.state = ComponentConfigurationDTO.FAILED_ACTIVATION;
        failed.failure = "java.io.IOException: no file\n\tat org.notes.Api";
        List<Problem> problems = BundleProblems.ofComponent("notes", failed).toList();
        assertEquals(List.of("FAULT org.notes.Api"), identities(problems));
        assertTrue(problems.getFirst().text().endsWith("of the bundle notes has failed: java.io.IOException: no file"), problems::toString);
    }
}
