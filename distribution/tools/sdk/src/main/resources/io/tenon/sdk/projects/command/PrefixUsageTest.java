package __package__;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class PrefixUsageTest {
    @Test
    void keysAreSummedUpByTheNextFolder() {
        var totals = new PrefixUsage.Totals("/apps/");
        totals.add("/apps/version", 5);
        totals.add("/apps/web/port", 10);
        totals.add("/apps/web/tls/key", 20);
        assertEquals(List.of("KEYS BYTES PREFIX", "1 5 /apps/", "2 30 /apps/web/"),
                totals.table().lines().map(line -> line.strip().replaceAll(" +", " ")).toList());
    }
}
