package io.tenon.chaos.soak;

import io.tenon.chaos.member.MemberProcess;
import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Measures a member from the outside, without its own metrics. */
final class ResourceProbe {
    private static final double KIB = 1024;
    private static final int MAX_DISK_THREADS = 40;
    private static final Pattern HEAP = Pattern.compile("used (\\d+)K \\[0x(\\p{XDigit}+), 0x(\\p{XDigit}+)\\)");
    private static final Pattern MAPPING = Pattern.compile("(\\p{XDigit}+)-\\p{XDigit}+ ");

    private ResourceProbe() {
    }

    /** Causes a full collection in the member, which has to use G1. */
    static Map<Quantity, Double> measure(MemberProcess member) throws IOException {
        String printed = CommandResult.of(List.of(Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(), "-J-XX:TieredStopAtLevel=1",
                Long.toString(member.pid()), "-f", "/dev/stdin"), Map.of(), "GC.run\nGC.heap_info\nVM.classloader_stats\nCompiler.codecache\n"
                + NativeMemory.COMMANDS).ok();
        Matcher heap = HEAP.matcher(printed);
        if (!heap.find()) {
            throw new IOException("jcmd shows no heap of G1 for " + member.name() + ": " + printed);
        }
        Path process = Path.of("/proc", Long.toString(member.pid()));
        Map<Quantity, Double> measured = NativeMemory.parse(printed);
        measured.putAll(Map.of(Quantity.HEAP, Long.parseLong(heap.group(1)) / KIB,
                Quantity.CLASS_LOADERS, (double) printed.lines().filter(line -> line.contains("BundleClassLoader")).count(),
                Quantity.NATIVE_MEMORY, anonymousKibOutside(process, Long.parseLong(heap.group(2), 16), Long.parseLong(heap.group(3), 16)) / KIB,
                Quantity.THREADS, threads(member), Quantity.DESCRIPTORS, entries(process.resolve("fd")), Quantity.DISK, diskMib(member.data())));
        Path own = member.data().resolve("member/tenon");
        measured.putAll(Map.of(Quantity.RESIDENT, member.usage().residentBytes() / KIB / KIB, Quantity.PRIVATE, member.usage().privateBytes() / KIB / KIB,
                Quantity.LOADED_CLASSES, (double) NativeMemory.lastNumber(printed, "(?m)^Total = \\d+ +(\\d+)"),
                Quantity.METASPACE, NativeMemory.lastNumber(printed, "(?m)^Total = \\d+ +\\d+ +\\d+ +(\\d+)") / KIB / KIB,
                Quantity.CODE_CACHE, NativeMemory.lastNumber(printed, "CodeCache: size=\\d+Kb,? used=(\\d+)Kb") / KIB,
                Quantity.FRAMEWORK_CACHE, diskMib(own, "felix-*"), Quantity.KEPT_JARS, diskMib(own, "{bundles,rollout}")));
        return measured;
    }

    private static long anonymousKibOutside(Path process, long from, long to) throws IOException {
        long kib = 0;
        long address = 0;
        for (String line : Files.readAllLines(process.resolve("smaps"))) {
            Matcher mapping = MAPPING.matcher(line);
            if (mapping.lookingAt()) {
                address = Long.parseUnsignedLong(mapping.group(1), 16);
            } else if ((line.startsWith("Anonymous:") || line.startsWith("Swap:")) && (address < from || address >= to)) {
                kib += Long.parseLong(line.replaceAll("\\D", ""));
            }
        }
        return kib;
    }

    /** Without the kernel's pools for reads from the disk, which grow to their limit and shrink again within seconds. */
    private static double threads(MemberProcess member) {
        List<String> names = CommandResult.of("ps", "-L", "-o", "comm=", "-p", Long.toString(member.pid())).ok().lines().toList();
        return (double) (names.size() - Math.min(MAX_DISK_THREADS, names.stream().filter(name -> name.startsWith("tenon-disk-")).count()));
    }

    private static double entries(Path folder) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return (double) entries.count();
        }
    }

    private static double diskMib(Path folder, String glob) throws IOException {
        double mib = 0;
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder, glob)) {
            for (Path entry : entries) {
                mib += diskMib(entry);
            }
        }
        return mib;
    }

    static double diskMib(Path folder) {
        // If a file is removed meanwhile, du fails, but still prints the sum of the others.
        return Long.parseLong(CommandResult.of("du", "-sk", folder.toString()).out().split("\t")[0]) / KIB;
    }
}
