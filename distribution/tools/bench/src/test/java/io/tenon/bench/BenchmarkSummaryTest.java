package io.tenon.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.tenon.bench.EtcdBenchmarkCommand.Summary;
import org.junit.jupiter.api.Test;

class BenchmarkSummaryTest {
    private static final String SHORT = "Summary:\n  Slowest:\t0.5 secs.\n";

    @Test
    void p99OfFirstReportCounts() {
        assertEquals(0.05, Summary.slowMillis("load", SHORT + "  99% in 5e-05 secs.\n  99.9% in 0.4 secs.\n" + SHORT + "  99% in 0.3 secs.\n"), 1e-9);
    }

    @Test
    void shortRunHasItsLongestTime() {
        assertEquals(500, Summary.slowMillis("load", SHORT));
    }

    @Test
    void failedRequestsAreNoResult() {
        assertEquals("load: requests have failed: [2]\tno leader",
                assertThrows(IllegalStateException.class, () -> Summary.slowMillis("load", SHORT + "Error distribution:\n  [2]\tno leader\n")).getMessage());
        assertThrows(IllegalStateException.class, () -> Summary.slowMillis("load", ""));
    }
}
