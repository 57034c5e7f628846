package io.tenon.rollout.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.status.NodeStatus;
import io.tenon.api.status.Problem;
import io.tenon.api.status.Problem.Kind;
import io.tenon.api.status.StatusBoard;
import io.tenon.rollout.rules.ProbeResult;
import java.util.List;
import org.junit.jupiter.api.Test;

class KnownProblemsTest {
    private static final Problem BACKUP = new Problem(Kind.BACKUP, "/old", "3 uploads have failed");

    private record Board(List<Problem> problems, List<String> pending) implements StatusBoard {
        @Override
        public NodeStatus read() {
            throw new UnsupportedOperationException("the comparison needs no status");
        }
    }

    private static ProbeResult compare(Board before, Board after) throws InterruptedException {
        return KnownProblems.of(before, System.nanoTime()).compare(after);
    }

    private static Board with(Problem... problems) {
        return new Board(List.of(problems), List.of());
    }

    @Test
    void problemIsIdentifiedByKindAndSubject() throws InterruptedException {
        assertEquals(ProbeResult.HEALTHY, compare(with(BACKUP), with(new Problem(Kind.BACKUP, "/old", "4 uploads have failed"))));
        assertEquals(new ProbeResult(ProbeResult.Kind.PROBLEM, "it has a new problem: no upload"),
                compare(with(BACKUP), with(new Problem(Kind.BACKUP, "/new", "no upload"))));
        assertEquals(ProbeResult.Kind.PROBLEM, compare(with(BACKUP), with(new Problem(Kind.DISK, "/old", BACKUP.text()))).kind());
    }

    @Test
    void differenceOfMembersDoesNotCount() throws InterruptedException {
        assertEquals(ProbeResult.HEALTHY, compare(with(), with(new Problem(Kind.CONFIGURATION, "log-level", "members differ"))));
    }

    @Test
    void onlyANewAttemptIsAwaited() throws InterruptedException {
        var uploading = new Board(List.of(), List.of("the first upload"));
        assertEquals(new ProbeResult(ProbeResult.Kind.PENDING, "the first upload"), compare(with(), uploading));
        assertEquals(ProbeResult.HEALTHY, compare(uploading, uploading));
    }
}
