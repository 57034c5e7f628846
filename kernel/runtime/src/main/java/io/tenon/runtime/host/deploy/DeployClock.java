package io.tenon.runtime.host.deploy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Counts time against the limits of an update, which are meant for a version that hangs, not for a slow machine. */
record DeployClock(BooleanSupplier machineIsBusy) {
    static final DeployClock SYSTEM = new DeployClock(() -> {
        try {
            return isBusy(Files.readAllLines(Path.of("/proc/stat")));
        } catch (IOException notLinux) {
            return false;
        }
    });
    static final int BUSY_DIVISOR = 10;

    /** Waits 20 ms; returns at once when the thread is interrupted. */
    static void pause() {
        LockSupport.parkNanos(20_000_000);
    }

    /** The part of a wait that counts. On a busy machine, the awaited thread may only lack a processor or the disk. */
    long counted(long waitedNanos) {
        return machineIsBusy.getAsBoolean() ? waitedNanos / BUSY_DIVISOR : waitedNanos;
    }

    /** True if more tasks run or wait for a disk than there are processors, the reader included. In a container, both numbers are those of the host. */
    static boolean isBusy(List<String> stat) {
        return stat.stream().filter(line -> line.startsWith("procs_")).mapToLong(line -> Long.parseLong(line.substring(line.indexOf(' ') + 1))).sum()
                > stat.stream().filter(line -> line.matches("cpu\\d.*")).count();
    }
}
