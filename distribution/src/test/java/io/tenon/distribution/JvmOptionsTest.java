package io.tenon.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How {@code bin/tenon} chooses among the files of JVM options. */
class JvmOptionsTest {
    private static final Path FOLDER = Path.of("src/image/lib/jvm");

    /** Prints the file for the version, and then that of the tuning. */
    private static CommandResult choose(String version, String tuning) {
        return CommandResult.of(List.of("/bin/sh", "-c", ". src/image/lib/jvm-options.sh; choose_version_options \"$1\" \"$2\"; choose_tuning_options \"$1\"; "
                + "echo $version_options $tuning_options", "sh", FOLDER.toString(), version), Map.of("TENON_TUNING", tuning), "");
    }

    @ParameterizedTest
    @CsvSource({"'', 25", "25, 25", "26, 25", "27, 27", "28, 27", "100, 27"})
    void javaGetsTheNewestFileThatIsNotNewer(String version, int file) {
        assertEquals(FOLDER.resolve("java-" + file + ".options").toString(), choose(version, "").ok());
    }

    @Test
    void javaAcceptsTheOptionsOfATuning() {
        List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin/java").toString()));
        for (String file : choose(String.valueOf(Runtime.version().feature()), "small").ok().split(" ", -1)) {
            assertTrue(Files.isRegularFile(Path.of(file)), file);
            command.add("@" + file);
        }
        assertEquals(3, command.size(), command.toString());
        command.add("--version");
        CommandResult.of(command, Map.of(), "").ok();
    }

    @Test
    void crashIsReportedOnStandardErrorAndLeavesNoFile(@TempDir Path folder) throws IOException {
        CommandResult crashed = CommandResult.of(List.of("/bin/sh", "-c", "cd \"$0\" && exec \"$@\"", folder.toString(),
                Path.of(System.getProperty("java.home"), "bin/java").toString(), "@" + Path.of("src/image/conf/jvm.options").toAbsolutePath(),
                "-Xmx32m", "-XX:AbortVMOnException=java.lang.ClassNotFoundException", "NoSuchClass"), Map.of(), "");
        assertTrue(crashed.err().contains("A fatal error has been detected") && crashed.err().contains("Native frames"), crashed.err());
        assertEquals(1, crashed.exitCode(), "without the signal for a core dump");
        try (Stream<Path> left = Files.list(folder)) {
            assertEquals(List.of(), left.toList());
        }
    }

    @Test
    void unknownTuningIsRefusedWithTheKnownOnes() {
        CommandResult refused = choose("25", "../../conf/jvm");
        assertEquals(1, refused.exitCode());
        assertTrue(refused.output().contains("TENON_TUNING=../../conf/jvm is unknown; the values are default and small"), refused.output());
    }
}
