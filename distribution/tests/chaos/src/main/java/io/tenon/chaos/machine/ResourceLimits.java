package io.tenon.chaos.machine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The limits of processor time and memory of one process, as a container has them. They are groups of cgroup v1, below those of this process. */
public final class ResourceLimits implements AutoCloseable {
    private static final int PERIOD_MICROS = 100_000;
    /** The scheduler's weight of the nice value 0, and its factor for each step below. */
    private static final int USUAL_SHARES = 1_024;
    private static final double NICE_FACTOR = 1.25;
    private static final Path AUTOGROUP = Path.of("/proc/self/autogroup");

    private final Path processor;
    private final Path memory;

    private ResourceLimits(Path processor, Path memory) {
        this.processor = processor;
        this.memory = memory;
    }

    /** Needs root, and both controllers in version 1. */
    public static boolean areAvailable() throws IOException {
        return ownGroup("cpu").filter(group -> Files.exists(group.resolve("cpu.cfs_quota_us"))).isPresent() && ownGroup("memory").isPresent();
    }

    /** @param name unique within this process */
    public static ResourceLimits create(String name, int memoryMebibytes) throws IOException {
        String group = "tenon-chaos-" + ProcessHandle.current().pid() + "-" + name;
        var limits = new ResourceLimits(Files.createDirectories(ownGroup("cpu").orElseThrow().resolve(group)),
                Files.createDirectories(ownGroup("memory").orElseThrow().resolve(group)));
        limits.limitMemory(memoryMebibytes);
        // A process in a group leaves the autogroup of its session, and would lose the priority that this command has over other programs.
        if (Files.exists(AUTOGROUP)) {
            Files.writeString(limits.processor.resolve("cpu.shares"), Long.toString(shares(Files.readString(AUTOGROUP))));
        }
        return limits;
    }

    /** @param autogroup such as {@code /autogroup-431 nice -15}; empty for a process in none */
    static long shares(String autogroup) {
        int nice = autogroup.isBlank() ? 0 : Integer.parseInt(autogroup.substring(autogroup.lastIndexOf(' ')).strip());
        return Math.round(USUAL_SHARES / Math.pow(NICE_FACTOR, nice));
    }

    private static Optional<Path> ownGroup(String controller) throws IOException {
        return Files.readAllLines(Path.of("/proc/self/cgroup")).stream().map(line -> line.split(":", 3))
                .filter(fields -> List.of(fields[1].split(",")).contains(controller))
                .map(fields -> DiskThrottle.CGROUPS.resolve(controller + fields[2])).filter(Files::isWritable).findFirst();
    }

    /** The words before a command that is to run under these limits. */
    public List<String> prefix() {
        return List.of("sh", "-c", "echo $$ > \"$1/cgroup.procs\" && echo $$ > \"$2/cgroup.procs\" && shift 2 && exec \"$@\"", "limited",
                processor.toString(), memory.toString());
    }

    public void limitMemory(int mebibytes) throws IOException {
        Files.writeString(memory.resolve("memory.limit_in_bytes"), mebibytes + "M");
    }

    /** @param percent of one core */
    public void limitProcessor(int percent) {
        writeQuota(PERIOD_MICROS / 100 * percent);
    }

    public void freeProcessor() {
        writeQuota(-1);
    }

    private void writeQuota(int micros) {
        try {
            Files.writeString(processor.resolve("cpu.cfs_quota_us"), Integer.toString(micros));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Called after the process has ended. */
    @Override
    public void close() throws IOException {
        Files.delete(processor);
        Files.delete(memory);
    }
}
