package io.tenon.chaos.machine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Limits the writes to a block device, including those in progress. Devices are named MAJOR:MINOR. Thread-safe. */
public sealed interface DiskThrottle {
    /** The folder of the kernel's cgroups. */
    Path CGROUPS = Path.of("/sys/fs/cgroup");

    /** Allows this many writes a second, of any size; a sync of a file system needs two or more. */
    void slow(String device, int writesPerSecond);

    /** Allows almost no writes. */
    void stall(String device);

    /** Removes the limit. */
    void lift(String device);

    /** Puts this process, and all that it starts from now on, under these limits. */
    void enter();

    /**
     * A script that lifts the remaining limits of an ended run, and of earlier ones whose devices were released. A stalled disk could otherwise never
     * be unmounted.
     *
     * @param folder of the run, in which the images of its disks are
     */
    String sweeper(Path folder);

    /** Runs the sweeper. */
    default void sweep(Path folder) {
        SystemCommand.run("sh", "-c", sweeper(folder));
    }

    /** The cgroups that this machine has and that may be changed; empty if there are none. */
    static Optional<DiskThrottle> here() {
        return below(CGROUPS, Path.of("/sys/dev/block"));
    }

    /**
     * @param cgroups the folder of the groups
     * @param devices the folder with block devices by number
     */
    static Optional<DiskThrottle> below(Path cgroups, Path devices) {
        if (Files.isWritable(cgroups.resolve("blkio/" + CgroupV1.RULE + "iops_device"))) {
            return Optional.of(new CgroupV1(cgroups.resolve("blkio"), devices));
        }
        try {
            Path controllers = cgroups.resolve("cgroup.controllers");
            if (Files.exists(controllers) && List.of(Files.readString(controllers).strip().split(" ")).contains("io")
                    && Files.isWritable(cgroups.resolve("cgroup.subtree_control"))) {
                return Optional.of(new CgroupV2(cgroups, cgroups.resolve(CgroupV2.PREFIX + Long.toHexString(System.nanoTime()))));
            }
        } catch (IOException unreadable) {
            // Counts as none.
        }
        return Optional.empty();
    }

    private static void write(Path file, String text) {
        try {
            Files.writeString(file, text);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** cgroup v1: the root group, so that the journal of a file system, which the kernel writes, is slow too. */
    record CgroupV1(Path group, Path devices) implements DiskThrottle {
        private static final String RULE = "blkio.throttle.write_";

        private void rule(String what, String device, int limit) {
            write(group.resolve(RULE + what), device + " " + limit);
        }

        @Override
        public void slow(String device, int writesPerSecond) {
            rule("iops_device", device, writesPerSecond);
        }

        @Override
        public void stall(String device) {
            rule("bps_device", device, 1);
        }

        @Override
        public void lift(String device) {
            rule("iops_device", device, 0);
            rule("bps_device", device, 0);
        }

        @Override
        public void enter() {
            // All processes are in the root group.
        }

        /** Rules outlive their devices. Major number 7 is that of loop devices. */
        @Override
        public String sweeper(Path folder) {
            return String.format("""
                    for rules in '%1$s'/%2$siops_device '%1$s'/%2$sbps_device; do
                        while read -r device limit; do
                            image=$(cat '%3$s'/"$device"/loop/backing_file 2>/dev/null)
                            case "$device $image" in
                                "7:"*" " | "7:"*" %4$s/"*) echo "$device 0" > "$rules" ;;
                            esac
                        done < "$rules"
                    done
                    """, group, RULE, devices, folder);
        }
    }

    /** cgroup v2: one group for the driver and all members, whose devices no other process uses. The kernel's own writes are not in it. */
    record CgroupV2(Path root, Path group) implements DiskThrottle {
        private static final String PREFIX = "tenon-chaos-";

        @Override
        public void slow(String device, int writesPerSecond) {
            write(group.resolve("io.max"), device + " wiops=" + writesPerSecond);
        }

        @Override
        public void stall(String device) {
            write(group.resolve("io.max"), device + " wbps=1");
        }

        @Override
        public void lift(String device) {
            write(group.resolve("io.max"), device + " wiops=max wbps=max");
        }

        @Override
        public void enter() {
            // Writes from the page cache are only counted with the memory controller.
            write(root.resolve("cgroup.subtree_control"), "+io +memory");
            try {
                Files.createDirectories(group);
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
            write(group.resolve("cgroup.procs"), "0");
        }

        /** Cleans up groups without a process. */
        @Override
        public String sweeper(Path folder) {
            return String.format("""
                    for group in '%s'/%s*; do
                        if [ -d "$group" ] && [ -z "$(cat "$group/cgroup.procs")" ]; then
                            while read -r device limits; do
                                echo "$device wiops=max wbps=max" > "$group/io.max"
                            done < "$group/io.max"
                            rmdir "$group"
                        fi
                    done
                    """, root, PREFIX);
        }
    }
}
