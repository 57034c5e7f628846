package io.tenon.offline;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.FlagTable;
import io.tenon.spi.command.CommandArgument;
import io.tenon.spi.command.CommandCall;
import io.tenon.spi.command.OfflineCommand;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of bundles, in an installation whose jars all have a copy of {@link Sample}. */
class AddedCommandsTest {
    private static final String SHIPPED = "bundles/5-tools/one.jar";
    private final List<BundleFlags> flagsBefore = List.copyOf(DeclaredFlags.bundles());

    @TempDir
    private Path home;

    /** Takes its name from its jar, and prints the name of that jar. */
    public static final class Sample implements OfflineCommand {
        private static final CommandArgument FLAG = CommandArgument.option("--flag", "NAME", "Print the default of this flag.");

        @Override
        public String name() {
            try (InputStream name = Sample.class.getResourceAsStream("/command-name")) {
                return new String(name.readAllBytes(), UTF_8);
            } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
            }
        }

        @Override
        public String summary() {
            return "Is 100% a sample.";
        }

        @Override
        public List<CommandArgument> arguments() {
            return List.of(FLAG);
        }

        @Override
        public int run(CommandCall call) {
            call.out().println(call.value(FLAG).map(flag -> FlagTable.find(flag).orElseThrow().defaultValue())
                    .orElse(Path.of(Sample.class.getProtectionDomain().getCodeSource().getLocation().getPath()).getFileName().toString()));
            return 0;
        }
    }

    @BeforeEach
    void install() throws IOException {
        Files.createDirectories(home.resolve(SHIPPED).getParent());
        Files.createDirectory(home.resolve("deploy"), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-xr-x")));
        jar(SHIPPED, "one 2.0.0", "first", Sample.class.getName());
    }

    @AfterEach
    void restoreFlags() {
        DeclaredFlags.replace(flagsBefore);
    }

    /** @param bundle its name and its version */
    private Path jar(String path, String bundle, String command, String classNames) throws IOException {
        String[] id = bundle.split(" ", 2);
        Map<String, String> texts = Map.of("META-INF/MANIFEST.MF", "Bundle-SymbolicName: " + id[0] + "\nBundle-Version: " + id[1] + "\n",
                "META-INF/services/" + OfflineCommand.class.getName(), classNames, "command-name", command,
                BundleFlags.RESOURCE, "[" + id[0] + "-word]\nhelp = a word\ndefault = hello\n");
        String classFile = Sample.class.getName().replace('.', '/') + ".class";
        try (var zip = new ZipOutputStream(Files.newOutputStream(home.resolve(path))); var code = Sample.class.getResourceAsStream("/" + classFile)) {
            for (var text : texts.entrySet()) {
                zip.putNextEntry(new ZipEntry(text.getKey()));
                zip.write(text.getValue().getBytes(UTF_8));
            }
            zip.putNextEntry(new ZipEntry(classFile));
            code.transferTo(zip);
        }
        return Files.setPosixFilePermissions(home.resolve(path), PosixFilePermissions.fromString("rw-r--r--"));
    }

    private Path deploy(String file, String bundle, String command) throws IOException {
        return jar("deploy/" + file, bundle, command, Sample.class.getName());
    }

    private UtilResult util(String... words) {
        return UtilResult.inInstallation(home, words);
    }

    private void assertRunsWithWarning(String jar, String warning) {
        UtilResult result = util("first");
        assertEquals(List.of(0, jar), List.of(result.exit(), result.out()), result.err());
        assertTrue(result.err().contains(warning), result.err());
    }

    @Test
    void helpListsShippedAndDeployedCommands() throws IOException {
        deploy("two.jar", "two 1.0.0", "group second");
        String help = util("--help").ok();
        assertTrue(help.matches("(?s).*\n  first +Is 100% a sample.\n  group .*"), help);
        assertTrue(util("help", "group", "second").ok().contains("--flag=NAME"));
        assertEquals("two.jar", util("group", "second").ok());
    }

    @Test
    void newestDeployedVersionReplacesTheShippedOne() throws IOException {
        assertEquals("one.jar", util("first").ok());
        deploy("a.jar", "one 1.9.0", "first");
        deploy("b.jar", "one 1.10.0", "first");
        deploy("c.jar", "one 1.2.0", "first");
        assertEquals("b.jar", util("first").ok());
    }

    @Test
    void versionWithoutCommandsLeavesTheShippedOnes() throws IOException {
        jar("deploy/empty.jar", "one 3.0.0", "first", "");
        assertEquals("one.jar", util("first").ok());
    }

    @Test
    void versionOfAnotherReleaseLeavesTheShippedCommands() throws IOException {
        String requirement = "\nRequire-Capability: tenon.release;filter:=\"(version>=%s)\"";
        jar(SHIPPED, "one 1.0.0" + requirement.formatted("0.5.0"), "first", Sample.class.getName());
        deploy("old.jar", "one 3.0.0" + requirement.formatted("0.4.0"), "first");
        assertRunsWithWarning("one.jar", "old.jar does not fit: it was built for Tenon 0.4, and this is Tenon 0.5");
    }

    @Test
    void brokenVersionLeavesTheShippedCommands() throws IOException {
        jar("deploy/broken.jar", "one 3.0.0", "first", "com.example.Absent");
        assertRunsWithWarning("one.jar", "the class com.example.Absent is missing");
    }

    @Test
    void brokenJarsDoNotBreakOtherCommands() throws IOException {
        Files.writeString(deploy("cut.jar", "cut 1.0.0", "cut"), "PK");
        deploy("version.jar", "version one.two", "other");
        deploy("name.jar", "name 1.0.0", "Bad Name");
        jar("deploy/class.jar", "class 1.0.0", "class", String.class.getName());
        assertRunsWithWarning("one.jar", "cut.jar is left out");
        assertEquals(4, util("--help").err().lines().count());
        assertTrue(util("version").ok().startsWith("etcdutl version"), "a built-in command reads no bundle");
    }

    @Test
    void otherBundleCannotTakeTheNameOfACommand() throws IOException {
        deploy("a.jar", "a 9.0.0", "first");
        deploy("b.jar", "b 9.0.0", "snapshot status");
        assertRunsWithWarning("one.jar", "the name \"first\" is taken by " + home.resolve(SHIPPED));
        assertRunsWithWarning("one.jar", "the name \"snapshot status\" is taken by tenon util");
    }

    @Test
    void jarThatOthersMayWriteIsNotLoaded() throws IOException {
        Files.setPosixFilePermissions(deploy("open.jar", "one 3.0.0", "first"), PosixFilePermissions.fromString("rw-rw-r--"));
        assertRunsWithWarning("one.jar", "open.jar is not trusted");
    }

    @Test
    void folderThatOthersMayWriteIsNotRead() throws IOException {
        Files.setPosixFilePermissions(deploy("two.jar", "two 1.0.0", "second").getParent(), PosixFilePermissions.fromString("rwxrwxr-x"));
        assertRunsWithWarning("one.jar", "two.jar is in a folder that is not trusted");
        assertFalse(util("--help").out().contains("\n  second "));
    }

    @Test
    void commandFindsTheFlagsOfItsBundle() throws IOException {
        deploy("two.jar", "two 1.0.0", "second");
        assertEquals("hello", util("second", "--flag", "two-word").ok());
    }
}
