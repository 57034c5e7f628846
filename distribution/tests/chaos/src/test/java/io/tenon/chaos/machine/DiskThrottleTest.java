package io.tenon.chaos.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files and values that are written, in folders that look like the kernel's; {@code SandboxIT} checks their effect. */
class DiskThrottleTest {
    @TempDir
    private Path folder;
    private Path cgroups;
    private Path devices;

    @BeforeEach
    void makeFolders() throws IOException {
        cgroups = Files.createDirectory(folder.resolve("cgroup"));
        devices = Files.createDirectory(folder.resolve("devices"));
    }

    private Path rule(String what) {
        return cgroups.resolve("blkio/blkio.throttle.write_" + what + "_device");
    }

    private DiskThrottle first() throws IOException {
        Files.createDirectory(cgroups.resolve("blkio"));
        Files.writeString(rule("iops"), "");
        Files.writeString(rule("bps"), "");
        return DiskThrottle.below(cgroups, devices).orElseThrow();
    }

    private DiskThrottle second() throws IOException {
        Files.writeString(cgroups.resolve("cgroup.controllers"), "cpuset cpu io memory pids\n");
        Files.writeString(cgroups.resolve("cgroup.subtree_control"), "");
        return DiskThrottle.below(cgroups, devices).orElseThrow();
    }

    private Path onlyGroup() throws IOException {
        try (var groups = Files.list(cgroups)) {
            List<Path> found = groups.filter(Files::isDirectory).toList();
            assertEquals(1, found.size());
            return found.getFirst();
        }
    }

    @Test
    void machineWithoutIoControllerHasNoThrottle() throws IOException {
        assertTrue(DiskThrottle.below(cgroups, devices).isEmpty());
        Files.writeString(cgroups.resolve("cgroup.controllers"), "cpu pids\n");
        Files.writeString(cgroups.resolve("cgroup.subtree_control"), "");
        assertTrue(DiskThrottle.below(cgroups, devices).isEmpty());
    }

    @Test
    void cgroupV1UsesRulesOfRootGroup() throws IOException {
        DiskThrottle throttle = first();
        throttle.slow("7:3", 10);
        assertEquals("7:3 10", Files.readString(rule("iops")));
        throttle.stall("7:3");
        assertEquals("7:3 1", Files.readString(rule("bps")));
        throttle.lift("7:3");
        assertEquals("7:3 0", Files.readString(rule("iops")));
        assertEquals("7:3 0", Files.readString(rule("bps")));
    }

    @Test
    void sweepLiftsRulesOfUnusedLoopDevices() throws IOException {
        DiskThrottle throttle = first();
        Files.createDirectories(devices.resolve("7:1/loop"));
        Files.writeString(devices.resolve("7:1/loop/backing_file"), "image");
        Files.writeString(rule("iops"), "7:1 5\n254:0 5\n");
        throttle.sweep(folder);
        assertEquals("7:1 5\n254:0 5\n", Files.readString(rule("iops")));
        Files.writeString(rule("bps"), "7:2 1\n");
        throttle.sweep(folder);
        assertEquals("7:2 0\n", Files.readString(rule("bps")));
    }

    @Test
    void sweepLiftsRulesOfEndedRun() throws IOException {
        DiskThrottle throttle = first();
        Files.createDirectories(devices.resolve("7:1/loop"));
        Files.writeString(devices.resolve("7:1/loop/backing_file"), folder.resolve("m1/disk.image") + " (deleted)");
        Files.writeString(rule("iops"), "7:1 1\n");
        throttle.sweep(folder.resolve("m"));
        assertEquals("7:1 1\n", Files.readString(rule("iops")));
        throttle.sweep(folder);
        assertEquals("7:1 0\n", Files.readString(rule("iops")));
    }

    @Test
    void cgroupV2UsesGroupOfRun() throws IOException {
        DiskThrottle throttle = second();
        throttle.enter();
        assertEquals("+io +memory", Files.readString(cgroups.resolve("cgroup.subtree_control")));
        Path group = onlyGroup();
        assertEquals("0", Files.readString(group.resolve("cgroup.procs")));
        throttle.slow("7:3", 10);
        assertEquals("7:3 wiops=10", Files.readString(group.resolve("io.max")));
        throttle.stall("7:3");
        assertEquals("7:3 wbps=1", Files.readString(group.resolve("io.max")));
        throttle.lift("7:3");
        assertEquals("7:3 wiops=max wbps=max", Files.readString(group.resolve("io.max")));
    }

    @Test
    void sweepKeepsGroupsWithProcesses() throws IOException {
        DiskThrottle throttle = second();
        throttle.enter();
        Files.writeString(onlyGroup().resolve("io.max"), "7:3 wiops=10");
        throttle.sweep(folder);
        assertEquals("7:3 wiops=10", Files.readString(onlyGroup().resolve("io.max")));
        assertTrue(Files.exists(onlyGroup()));
    }
}
