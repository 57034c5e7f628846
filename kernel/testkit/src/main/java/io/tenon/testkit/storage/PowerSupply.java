package io.tenon.testkit.storage;

import io.tenon.spi.storage.session.StoreDisk;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * The disks of one machine, whose power fails at a given write to any of the files. Synced data is then on them. Each unsynced sector has the content of any
 * write since the last sync, or the one before them, chosen by a seed.
 */
public final class PowerSupply implements StoreDisk.Opener {
    private final int failsAtWrite;
    private final Map<Path, CrashingDisk> disks = new TreeMap<>();
    private int writes;

    /** @param failsAtWrite counted from 1 */
    public PowerSupply(int failsAtWrite) {
        this.failsAtWrite = failsAtWrite;
    }

    public synchronized boolean isOff() {
        return writes >= failsAtWrite;
    }

    /** Simulates a power failure now. */
    public synchronized void turnOff() {
        writes = failsAtWrite;
    }

    private synchronized void requireOn() throws IOException {
        if (isOff()) {
            throw new IOException("the power is off");
        }
    }

    private synchronized void countWrite() throws IOException {
        requireOn();
        writes++;
    }

    @Override
    public synchronized StoreDisk open(Path file) throws IOException {
        if (!disks.containsKey(file)) {
            disks.put(file, new CrashingDisk(file, this));
        }
        return disks.get(file);
    }

    /** Writes to the files what the failure left on the disks. The seed decides about data that was not synced. */
    void leave(long seed) throws IOException {
        SplittableRandom random = new SplittableRandom(seed);
        for (CrashingDisk disk : disks.values()) {
            disk.leave(random.nextLong());
        }
    }

    /** One file. */
    public static class CrashingDisk implements StoreDisk {
        private static final int SECTOR_BYTES = 512;
        /** Shares of unsynced sectors that a power failure destroys: a small share leaves a good start, a good end and a hole between. */
        private static final double[] LOSSES = {0, 0.005, 0.02, 0.1, 0.5, 1};

        private final Path file;
        private final PowerSupply power;
        private byte[] bytes;
        private int length;
        /** Sectors written since the last sync, with their content before each write. */
        private final Map<Integer, List<byte[]>> unsynced = new HashMap<>();
        private final List<Integer> lengths = new ArrayList<>();

        public CrashingDisk(Path file, PowerSupply power) throws IOException {
            this.file = file;
            this.power = power;
            if (!Files.exists(file)) {
                Files.createFile(file);
            }
            bytes = Files.readAllBytes(file);
            length = bytes.length;
        }

        @Override
        public synchronized void read(ByteBuffer target, long position) throws IOException {
            int count = (int) Math.min(target.remaining(), length - position);
            if (count > 0) {
                target.put(bytes, (int) position, count);
            }
        }

        @Override
        public synchronized void write(ByteBuffer source, long position) throws IOException {
            power.countWrite();
            int start = (int) position;
            int end = start + source.remaining();
            if (end > bytes.length) {
                bytes = Arrays.copyOf(bytes, Math.max(end, bytes.length * 2));
            }
            for (int sector = start / SECTOR_BYTES; sector * SECTOR_BYTES < end; sector++) {
                int from = sector * SECTOR_BYTES;
                unsynced.computeIfAbsent(sector, _ -> new ArrayList<>()).add(Arrays.copyOfRange(bytes, from, from + SECTOR_BYTES));
            }
            source.get(bytes, start, end - start);
            lengths.add(length);
            length = Math.max(length, end);
            if (power.isOff()) {
                throw new IOException("the power failed");
            }
        }

        @Override
        public synchronized void sync() throws IOException {
            power.requireOn();
            unsynced.clear();
            lengths.clear();
        }

        @Override
        public synchronized void truncate(long sizeBytes) throws IOException {
            power.countWrite();
            lengths.add(length);
            length = (int) sizeBytes;
        }

        @Override
        public synchronized long sizeBytes() {
            return length;
        }

        @Override
        public void close() throws IOException {
            // The content of the file is decided later.
        }

        /** Writes everything to the file, as if the power had not failed. */
        public synchronized void leaveAll() throws IOException {
            Files.write(file, Arrays.copyOf(bytes, length));
        }

        /** Writes to the file what the power failure left on the disk. */
        public synchronized void leave(long seed) throws IOException {
            SplittableRandom random = new SplittableRandom(seed);
            byte[] left = bytes.clone();
            double loss = LOSSES[random.nextInt(LOSSES.length)];
            unsynced.forEach((sector, before) -> {
                if (random.nextDouble() < loss) {
                    byte[] kept = before.get(random.nextInt(before.size()));
                    System.arraycopy(kept, 0, left, sector * SECTOR_BYTES, Math.min(SECTOR_BYTES, left.length - sector * SECTOR_BYTES));
                }
            });
            boolean lengthLost = !lengths.isEmpty() && random.nextDouble() < loss;
            overwrite(left, lengthLost ? lengths.get(random.nextInt(lengths.size())) : length);
        }

        /** Writes in place: ext4 sends a file to the real disk when it is emptied and written again, as {@code Files.write} does. */
        private void overwrite(byte[] content, int sizeBytes) throws IOException {
            try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
                out.write(content, 0, Math.min(content.length, sizeBytes));
                out.setLength(sizeBytes);
            }
        }
    }
}
