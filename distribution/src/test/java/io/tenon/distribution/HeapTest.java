package io.tenon.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.memory.NativeBudget;
import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The heap that {@code bin/tenon} chooses, on machines that are only files. */
class HeapTest {
    private static final String GIB_16 = "MemTotal:       16777216 kB\n";
    private static final String V2 = "30 23 0:26 / /sys/fs/cgroup rw,nosuid - cgroup2 cgroup2 rw,nsdelegate\n";
    private static final String V1 = """
            31 22 0:28 / /sys/fs/cgroup rw,relatime - tmpfs tmpfs rw,mode=755
            35 31 0:32 / /sys/fs/cgroup/memory rw,relatime - cgroup cgroup rw,memory
            40 31 0:37 / /sys/fs/cgroup/systemd rw,relatime - cgroup cgroup rw,name=systemd
            """;
    private static final String LARGE_HOST = "unset TENON_TUNING TENON_JAVA_OPTS JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS MALLOC_ARENA_MAX; "
            + "nproc() { echo 64; }; ";

    @TempDir
    Path machine;

    @Test
    void heapIsQuarterOfMachineWithinBounds() throws IOException {
        assertHeap("30720m", Map.of("proc/meminfo", "MemTotal:      268435456 kB\n"));
        assertHeap("4096m", Map.of("proc/meminfo", GIB_16));
        assertHeap("1024m", Map.of("proc/meminfo", "MemTotal:        4194304 kB\n"));
        assertHeap("256m", Map.of("proc/meminfo", "MemTotal:         786432 kB\n"));
        assertHeap("128m", Map.of("proc/meminfo", "MemTotal:         262144 kB\n"));
    }

    @Test
    void heapTakesTheUnitsOfKubernetesAndOfFlags() throws IOException {
        for (String size : List.of("2G", "2Gi", "2GiB", "2GB")) {
            assertEquals("2G", run("TENON_HEAP=" + size + "; choose_heap", Map.of("proc/meminfo", GIB_16)).ok(), size);
        }
    }

    @Test
    void youngGenerationFollowsTheHeap() throws IOException {
        assertEquals("-XX:MaxNewSize=480m -Dtenon.young.mib=480", youngOptions("heap=30g"));
        assertEquals("-XX:MaxNewSize=96m -Dtenon.young.mib=96", youngOptions(":"));
        assertEquals("-XX:MaxNewSize=96m -Dtenon.young.mib=96", youngOptions("heap=1g"));
        assertEquals("-XX:MaxNewSize=64m -Dtenon.young.mib=64", youngOptions("heap=256m"));
        assertEquals("", youngOptions("heap=255m"));
        assertEquals("", youngOptions("printf %s -Xmx400m >>\"$file\""));
        assertEquals("", youngOptions("heap=1.5g"));
        assertEquals("", youngOptions("TENON_TUNING=small"));
        assertEquals("", youngOptions("TENON_JAVA_OPTS='-ea -Xmx200m'"));
    }

    private String youngOptions(String setting) throws IOException {
        return run("unset TENON_TUNING TENON_JAVA_OPTS JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS; "
                + "file=$1/options; cp src/image/conf/jvm.options \"$file\"; " + setting
                + "; choose_young \"$file\"; heap=$young_options", Map.of("proc/meminfo", GIB_16)).ok();
    }

    @Test
    void limitOfOwnCgroupApplies() throws IOException {
        assertHeap("400m", Map.of("proc/meminfo", GIB_16, "proc/self/mountinfo", V2, "proc/self/cgroup", "0::/system.slice/tenon.service\n",
                "sys/fs/cgroup/system.slice/tenon.service/memory.max", "1677721600\n",
                "sys/fs/cgroup/system.slice/memory.max", "max\n"));
        assertHeap("400m", Map.of("proc/meminfo", GIB_16, "proc/self/mountinfo", V1,
                "proc/self/cgroup", "9:name=systemd:/x\n4:memory:/system.slice/tenon.service\n0::/\n",
                "sys/fs/cgroup/memory/system.slice/tenon.service/memory.limit_in_bytes", "1677721600\n",
                "sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712\n"));
    }

    @Test
    void lowestLimitOfParentCgroupsApplies() throws IOException {
        assertHeap("300m", Map.of("proc/meminfo", GIB_16, "proc/self/mountinfo", V2, "proc/self/cgroup", "0::/a/b/c\n",
                "sys/fs/cgroup/a/b/c/memory.max", "max\n", "sys/fs/cgroup/a/b/memory.high", "1258291200\n",
                "sys/fs/cgroup/a/memory.max", "2147483648\n"));
    }

    @Test
    void limitInCgroupNamespaceApplies() throws IOException {
        // Version 1 without a namespace: the path is that of the machine, the mount is the container's part of it.
        assertHeap("512m", Map.of("proc/meminfo", GIB_16, "proc/self/mountinfo",
                "35 31 0:32 /docker/1f /sys/fs/cgroup/memory ro - cgroup cgroup rw,memory\n", "proc/self/cgroup", "4:cpu,memory:/docker/1f\n",
                "sys/fs/cgroup/memory/memory.limit_in_bytes", "2147483648\n"));
        // A path that leads out of what is mounted.
        assertHeap("512m", Map.of("proc/meminfo", GIB_16, "proc/self/mountinfo", V2, "proc/self/cgroup", "0::/../../other\n",
                "sys/fs/cgroup/memory.max", "2147483648\n"));
    }

    /** A container of version 2 with these MiB: its limit, memory that the kernel cannot drop, and cached files. */
    private static Map<String, String> container(long limit, long anonymous, long cached) {
        return Map.of("proc/meminfo", GIB_16, "proc/self/mountinfo", V2, "proc/self/cgroup", "0::/\n", "sys/fs/cgroup/memory.max", (limit << 20) + "\n",
                "sys/fs/cgroup/memory.current", ((anonymous + cached) << 20) + "\n",
                "sys/fs/cgroup/memory.stat", "anon " + (anonymous << 20) + "\ninactive_file " + (cached << 19) + "\nactive_file " + (cached << 19) + "\n");
    }

    @Test
    void nodeBelowTheMinimumIsRefusedWithBothFigures() throws IOException {
        CommandResult refused = run("require_node_memory", container(128, 0, 0));
        assertEquals(1, refused.exitCode());
        assertTrue(refused.err().contains("at least 240 MiB") && refused.err().contains("is 128 MiB"), refused.err());
        assertEquals("64m", run("TENON_MEMORY_CHECK=off; require_node_memory", container(128, 0, 0)).ok());
        assertEquals("122m", run("require_node_memory", container(244, 0, 0)).ok());
    }

    @Test
    void lowLimitKeepsThePartOfTheJvmSmall() throws IOException {
        assertEquals("106m small 256 120 2 jvm/low-memory.options 2", fitNode("", "cache", container(256, 0, 0)));
        assertEquals("84m small 256 148 2 jvm/low-memory.options 2", fitNode("", "", container(256, 0, 0)));
        assertEquals("256m 512 184 4 jvm/low-memory.options 2", fitNode("", "cache", container(512, 0, 0)));
        assertEquals("256m 1024 180", fitNode("", "cache", container(1024, 0, 0)));
    }

    @Test
    void thresholdsOfMallocAreFixedUnlessTheOperatorSetsThem() throws IOException {
        String print = "\nfit_node jvm cache /dev/null; heap=$(printenv MALLOC_MMAP_THRESHOLD_ MALLOC_TRIM_THRESHOLD_ | xargs)";
        String unset = LARGE_HOST + "unset MALLOC_MMAP_THRESHOLD_ MALLOC_TRIM_THRESHOLD_; ";
        assertEquals("33554432 1048576", run(unset + print, container(4096, 0, 0)).ok());
        assertEquals("131072", run(unset + print, container(256, 0, 0)).ok());
        assertEquals("5000 6000", run(unset + "MALLOC_MMAP_THRESHOLD_=5000 MALLOC_TRIM_THRESHOLD_=6000" + print, container(4096, 0, 0)).ok());
    }

    @Test
    void settingsOfTheOperatorStayUnderALowLimit() throws IOException {
        assertEquals("64m default 256 180 2 jvm/low-memory.options 4", fitNode("TENON_TUNING=default MALLOC_ARENA_MAX=4", "cache", container(256, 0, 0)));
        assertEquals("128m small 256 120 2 jvm/low-memory.options 2", fitNode("TENON_HEAP=128m", "cache", container(256, 0, 0)));
        for (String variable : List.of("TENON_JAVA_OPTS", "JAVA_TOOL_OPTIONS")) {
            assertEquals("84m small 256 148 16 jvm/low-memory.options 2",
                    fitNode(variable + "='-XX:ActiveProcessorCount=16 -ea'", "cache", container(256, 0, 0)));
        }
    }

    @Test
    void nodeGetsNoMoreProcessorsThanItHas() throws IOException {
        Map<String, String> files = new HashMap<>(container(768, 0, 0));
        files.put("sys/fs/cgroup/cpu.max", "max 100000\n");
        assertEquals("256m 768 188 6 jvm/low-memory.options 2", fitNode("", "cache", files));
        assertEquals("256m 768 180 1 jvm/low-memory.options 2", fitNode("nproc() { echo 1; }", "cache", files));
        files.put("sys/fs/cgroup/cpu.max", "250000 100000\n");
        assertEquals("256m 768 182 3 jvm/low-memory.options 2", fitNode("", "cache", files));
    }

    @Test
    void processorQuotaOfVersion1Applies() throws IOException {
        String cpu = "sys/fs/cgroup/cpu,cpuacct/pod/";
        assertEquals("256m 768 180 1 jvm/low-memory.options 2", fitNode("", "cache", Map.of("proc/meminfo", "MemTotal: 786432 kB\n",
                "proc/self/mountinfo", V1 + "36 31 0:33 / /sys/fs/cgroup/cpu,cpuacct rw - cgroup cgroup rw,cpu,cpuacct\n",
                "proc/self/cgroup", "5:cpuset:/\n3:cpu,cpuacct:/pod/node\n",
                cpu + "node/cpu.cfs_quota_us", "-1\n", cpu + "node/cpu.cfs_period_us", "100000\n",
                cpu + "cpu.cfs_quota_us", "50000\n", cpu + "cpu.cfs_period_us", "100000\n")));
    }

    @Test
    void defaultHeapFitsEveryLimit() throws IOException {
        for (int limitMib : List.of(240, 244, 256, 304, 384, 447, 448, 512, 1023, 1024, 8192)) {
            assertDefaultHeapFits(limitMib, "cache");
            assertDefaultHeapFits(limitMib, "");
        }
    }

    @Test
    void limitBelowTheMinimumStillLeavesAHeap() throws IOException {
        assertEquals("64m small 128 148 2 jvm/low-memory.options 2", fitNode("", "", container(128, 0, 0)));
    }

    private void assertDefaultHeapFits(int limitMib, String cache) throws IOException {
        String[] sizes = run(LARGE_HOST + "fit_node jvm '" + cache + "' /dev/null; convert_heap; heap=\"$jvm_mib $heap_mib\"", container(limitMib, 0, 0))
                .ok().split(" ", -1);
        var budget = new NativeBudget((long) limitMib << 20, Long.parseLong(sizes[0]) << 20, Long.parseLong(sizes[1]) << 20);
        assertEquals(Optional.empty(), budget.shortfall());
    }

    /** Prints the heap, the tuning, the limit, the JVM's part, the processors, the file of options, and the number of arenas that the node inherits. */
    private String fitNode(String settings, String cache, Map<String, String> files) throws IOException {
        return run(LARGE_HOST + settings + "\nfit_node jvm '" + cache
                + "' /dev/null; heap=\"$heap $TENON_TUNING $memory_options $low_memory_options $(printenv MALLOC_ARENA_MAX)\"", files).ok()
                .replaceAll("-Dtenon\\.(limit|jvm)\\.mib=|-XX:ActiveProcessorCount=", "");
    }

    @Test
    void toolIsRefusedIfTheNodeLeavesTooLittle() throws IOException {
        CommandResult refused = run("fit_tool util 80", container(256, 195, 60));
        assertEquals(1, refused.exitCode());
        assertTrue(refused.err().contains("util needs 80 MiB of free memory, and 61 MiB are left"), refused.err());
        assertEquals("1000\n128m", run("TENON_MEMORY_CHECK=off; fit_tool util 80; cat /proc/self/oom_score_adj", container(256, 195, 60)).ok());
    }

    @Test
    void toolGetsHalfOfTheSpareMemoryAndIsKilledFirst() throws IOException {
        assertEquals("36m", run("fit_tool util 80", container(256, 136, 120)).ok());
        assertEquals("36m", run("heap=1g; fit_tool util 80", container(256, 136, 120)).ok());
        assertEquals("32768k", run("heap=32768k; fit_tool util 80", container(256, 136, 120)).ok());
        assertEquals("1000\n4096m", run("fit_tool util 80; cat /proc/self/oom_score_adj", Map.of("proc/meminfo", GIB_16)).ok());
    }

    @Test
    void highLimitSizesTheHeapAndRefusesNothing() throws IOException {
        Map<String, String> files = new HashMap<>(container(1024, 200, 0));
        files.put("sys/fs/cgroup/memory.high", (220 << 20) + "\n");
        assertEquals("110m", run("require_node_memory; fit_tool util 80", files).ok());
    }

    @Test
    void reclaimableKernelMemoryCountsAsFree() throws IOException {
        Map<String, String> files = new HashMap<>(container(1024, 980, 0));
        files.put("sys/fs/cgroup/memory.stat", "slab_reclaimable " + (780 << 20) + "\n");
        assertEquals("256m", run("fit_tool util 80", files).ok());
    }

    @Test
    void toolFitsTheFullestCgroupOfVersion1() throws IOException {
        String pod = "sys/fs/cgroup/memory/pod/";
        assertEquals("26m", run("fit_tool util 80", Map.of("proc/meminfo", GIB_16, "proc/self/mountinfo", V1, "proc/self/cgroup", "4:memory:/pod/tool\n",
                pod + "tool/memory.limit_in_bytes", (512 << 20) + "\n", pod + "tool/memory.usage_in_bytes", "0\n",
                pod + "memory.limit_in_bytes", (1024 << 20) + "\n", pod + "memory.usage_in_bytes", (1000 << 20) + "\n",
                pod + "memory.stat", "inactive_file 4194304\ntotal_inactive_file " + (76 << 20) + "\ntotal_active_file 0\n")).ok());
    }

    private void assertHeap(String expected, Map<String, String> files) throws IOException {
        assertEquals(expected, run(":", files).ok());
    }

    /** Runs commands after the default heap was chosen, and prints the heap. */
    private CommandResult run(String commands, Map<String, String> files) throws IOException {
        Path root = Files.createTempDirectory(machine, "root");
        for (var file : files.entrySet()) {
            Path path = root.resolve(file.getKey());
            Files.createDirectories(path.getParent());
            Files.writeString(path, file.getValue());
        }
        return CommandResult.of("/bin/sh", "-c", "unset TENON_HEAP TENON_MEMORY_CHECK; . src/image/lib/memory.sh; measure_memory \"$1\"; choose_heap; "
                + commands + "; echo $heap", "sh", root.toString());
    }
}
