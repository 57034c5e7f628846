package io.tenon.chaos.machine;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A disk of its own for every member. */
public final class LoopDisks implements Disks {
    private final DiskThrottle throttle;
    private final Map<String, LoopDisk> disks = new TreeMap<>();
    private boolean closing;

    /** @param throttle that this process is under */
    public LoopDisks(DiskThrottle throttle) {
        this.throttle = throttle;
    }

    @Override
    public synchronized Path make(String member, Path folder) {
        LoopDisk disk = LoopDisk.below(folder);
        // Limits that a killed run has left.
        throttle.lift(disk.device());
        disks.put(member, disk);
        return disk.data();
    }

    @Override
    public synchronized void release(String member) {
        LoopDisk disk = disks.remove(member);
        if (disk != null) {
            throttle.lift(disk.device());
            disk.unmount();
        }
    }

    @Override
    public boolean canFill(String member) {
        return true;
    }

    @Override
    public boolean canSlow() {
        return true;
    }

    @Override
    public void fill(String member) {
        LoopDisk disk;
        synchronized (this) {
            disk = disks.get(member);
        }
        disk.filler().fill();
    }

    @Override
    public synchronized void slow(String member, int writesPerSecond) {
        if (!closing) {
            throttle.slow(disks.get(member).device(), writesPerSecond);
        }
    }

    @Override
    public synchronized void stall(String member) {
        if (!closing) {
            throttle.stall(disks.get(member).device());
        }
    }

    @Override
    public synchronized void restore() {
        // Speed first: freeing space is a write.
        disks.values().forEach(disk -> throttle.lift(disk.device()));
        disks.values().forEach(disk -> disk.filler().free());
    }

    @Override
    public synchronized void letGo() {
        closing = true;
        restore();
    }

    @Override
    public synchronized void close() {
        letGo();
        disks.values().forEach(LoopDisk::unmount);
        disks.clear();
    }

    /**
     * A file system in a file, on a loop device that the kernel releases when it is unmounted.
     *
     * @param device as MAJOR:MINOR
     */
    private record LoopDisk(Path place, String device, DiskFiller filler) {
        /** Size of a sparse file. */
        private static final long SIZE_BYTES = 1L << 30;
        private static final int DEVICE_FIELD = 2;
        private static final int PLACE_FIELD = 4;

        /** Creates and mounts one below this folder. The file stays after unmounting, and can be mounted again to examine it. */
        static LoopDisk below(Path folder) {
            Path image = folder.resolve("disk.image");
            Path place = folder.resolve("disk");
            try {
                Files.createDirectories(place);
                try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
                    file.setLength(SIZE_BYTES);
                }
                // No space reserved for root, and no lazy initialization by the kernel.
                SystemCommand.run("mkfs.ext4", "-q", "-F", "-m", "0", "-J", "size=8", "-E", "lazy_itable_init=0,lazy_journal_init=0,nodiscard",
                        image.toString());
                SystemCommand.run("mount", "-o", "loop,noatime", image.toString(), place.toString());
                return new LoopDisk(place, device(place.toRealPath()), new DiskFiller(place));
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }

        private static String device(Path place) throws IOException {
            List<String[]> mounts = Files.readAllLines(Path.of("/proc/self/mountinfo")).stream().map(line -> line.split(" ")).toList();
            return mounts.stream().filter(mount -> mount[PLACE_FIELD].equals(place.toString())).map(mount -> mount[DEVICE_FIELD]).findFirst()
                    .orElseThrow(() -> new IOException(place + " is not mounted"));
        }

        Path data() {
            return place.resolve("data");
        }

        void unmount() {
            SystemCommand.run("umount", place.toString());
        }
    }
}
