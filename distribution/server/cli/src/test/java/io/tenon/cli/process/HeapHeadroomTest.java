package io.tenon.cli.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.tenon.cli.process.HeapHeadroom.Ratios;
import java.lang.management.ManagementFactory;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HeapHeadroomTest {

    private static final Ratios CONFIGURED = new Ratios(25, 45);
    private static final String INTERVAL = "G1PeriodicGCInterval";
    private static final HotSpotDiagnosticMXBean JVM = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);

    private final Ratios ofThisJvm = Ratios.current();
    private long oldMiB = 128;
    private HeapHeadroom headroom;

    @BeforeEach
    void configure() {
        CONFIGURED.apply();
        JVM.setVMOption(INTERVAL, "120000");
        headroom = new HeapHeadroom(512L << 20, () -> oldMiB << 20, 0);
    }

    @AfterEach
    void restore() {
        ofThisJvm.apply();
        JVM.setVMOption(INTERVAL, "0");
    }

    @Test
    void busyNodeGetsTheSameRoomBesideAnyStore() {
        headroom.adjust(100 << 20);
        assertEquals(new Ratios(80, 85), Ratios.current());
        oldMiB = 512;
        headroom.adjust(200 << 20);
        assertEquals(new Ratios(50, 60), Ratios.current());
        oldMiB = 8192;
        headroom.adjust(300 << 20);
        assertEquals(CONFIGURED, Ratios.current());
    }

    @Test
    void idleLeaderHasTheConfiguredRatiosBeforeItsPeriodicCollection() {
        headroom.adjust(100 << 20);
        for (long interval = 1; interval < 23; interval++) {
            headroom.adjust((100 + interval) << 20);
        }
        assertEquals(CONFIGURED, Ratios.current());
    }

    @Test
    void smallIdleNodeHasATightHeapUntilItIsBusy() {
        oldMiB = 20;
        for (long interval = 1; interval < 23; interval++) {
            headroom.adjust(interval << 20);
        }
        assertEquals(new Ratios(10, 20), Ratios.current());
        assertEquals("60000", JVM.getVMOption(INTERVAL).getValue());

        headroom.adjust(100 << 20);

        assertEquals(new Ratios(88, 88), Ratios.current());
        assertEquals("120000", JVM.getVMOption(INTERVAL).getValue());
    }

    @Test
    void intervalOfTheOperatorStays() {
        oldMiB = 20;
        JVM.setVMOption(INTERVAL, "3600000");

        LongStream.range(1, 23).forEach(headroom::adjust);

        assertEquals("3600000", JVM.getVMOption(INTERVAL).getValue());
    }
}
