package io.tenon.servers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/** Processor time and memory of a process on this machine, as Linux counts them. */
public final class ProcessUsage {
    /** Clock ticks per second of /proc, the same on every Linux that Java runs on. */
    private static final double TICKS_PER_SECOND = 100;
    private final Path proc;

    public ProcessUsage(long pid) {
        proc = Path.of("/proc", Long.toString(pid));
    }

    /** User and system time since the process started. */
    public double cpuSeconds() {
        return ticks(read("stat"), 2) / TICKS_PER_SECOND;
    }

    /** The same, including child processes that it has waited for, such as those of a start script. */
    public double cpuSecondsWithChildren() {
        return ticks(read("stat"), 4) / TICKS_PER_SECOND;
    }

    /** User and system time of the running threads with such a name. Linux keeps 15 characters of a name. */
    public double cpuSecondsOfThreads(Pattern names) {
        return threadFiles("stat").values().stream().filter(stat -> names.matcher(stat.substring(stat.indexOf('(') + 1, stat.lastIndexOf(')'))).matches())
                .mapToLong(stat -> ticks(stat, 2)).sum() / TICKS_PER_SECOND;
    }

    /** Page faults that had to wait for the disk, since the process started. */
    public long majorFaults() {
        return Long.parseLong(statFields(read("stat"))[9]);
    }

    /** Calls of the families of {@code read} and {@code write}. Linux counts no other system calls, not even {@code send} and {@code recv}. */
    public long readsAndWrites() {
        String io = read("io");
        return count(io, "syscr:") + count(io, "syscw:");
    }

    /** How often each running thread has waited and was woken, by the id of the thread. */
    public Map<String, Long> wakeUps() {
        Map<String, Long> wakeUps = new HashMap<>();
        threadFiles("status").forEach((thread, status) -> wakeUps.put(thread, count(status, "voluntary_ctxt_switches:")));
        return wakeUps;
    }

    /** The content of this file for each running thread, by the id of the thread. */
    private Map<String, String> threadFiles(String file) {
        Map<String, String> contents = new HashMap<>();
        for (String thread : Objects.requireNonNull(proc.resolve("task").toFile().list(), "the process has ended")) {
            try {
                contents.put(thread, read("task/" + thread + "/" + file));
            } catch (UncheckedIOException unreadable) {
                if (Files.exists(proc.resolve("task/" + thread))) {
                    throw unreadable;
                }
            }
        }
        return contents;
    }

    private static long count(String lines, String name) {
        return lines.lines().filter(line -> line.startsWith(name)).mapToLong(line -> Long.parseLong(line.replaceAll("\\D", ""))).findFirst().orElse(0);
    }

    /** The sum of the first ones of utime, stime, cutime and cstime. */
    private static long ticks(String stat, int times) {
        return Arrays.stream(statFields(stat), 11, 11 + times).mapToLong(Long::parseLong).sum();
    }

    /** The fields behind the name of the program. */
    private static String[] statFields(String stat) {
        return stat.substring(stat.lastIndexOf(')') + 2).split(" ");
    }

    public long residentBytes() {
        return count(read("status"), "VmRSS:") * 1024;
    }

    /** The part of the resident memory that no file backs. The system can neither share it with other processes nor drop it. */
    public long privateBytes() {
        return count(read("status"), "RssAnon:") * 1024;
    }

    private String read(String file) {
        try {
            return Files.readString(proc.resolve(file));
        } catch (IOException failure) {
            throw new UncheckedIOException("process " + proc.getFileName() + " cannot be read: " + failure, failure);
        }
    }
}
