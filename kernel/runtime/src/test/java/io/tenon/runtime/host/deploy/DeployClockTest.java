package io.tenon.runtime.host.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeployClockTest {

    @ParameterizedTest
    @CsvSource({"2, 1, 0, false", "2, 2, 0, false", "2, 3, 0, true", "2, 1, 2, true", "1, 1, 0, false", "64, 10, 1, false", "64, 65, 0, true"})
    void machineIsBusyWithMoreTasksThanProcessors(int processors, int running, int blocked, boolean busy) {
        List<String> stat = new ArrayList<>(List.of("cpu  4705 356 584 3699 23 23 0 0 0 0"));
        IntStream.range(0, processors).forEach(number -> stat.add("cpu" + number + " 1393 280 234 1800 11 12 0 0 0 0"));
        stat.addAll(List.of("ctxt 115315", "processes 86031", "procs_running " + running, "procs_blocked " + blocked, "softirq 229245 0 6"));
        assertEquals(busy, DeployClock.isBusy(stat));
    }

    @Test
    void fileOfThisMachineCountsItsReader() throws IOException {
        List<String> withoutProcessors = Files.readAllLines(Path.of("/proc/stat")).stream().filter(line -> !line.startsWith("cpu")).toList();
        assertTrue(DeployClock.isBusy(withoutProcessors));
    }
}
