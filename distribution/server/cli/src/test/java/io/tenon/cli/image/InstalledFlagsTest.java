package io.tenon.cli.image;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.DataVersions;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.deploy.BundleName;
import io.tenon.cli.command.BuildInfo;
import io.tenon.cli.command.StartupAction;
import io.tenon.spi.node.FlagCheck;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InstalledFlagsTest {
    private static final String MAIL = "[mail-server]\nhelp = x\nstarts = true\n[mail-from]\nhelp = x\n";
    private static final String SHIPPED = "bundles/5-tools/tenon-mail-0.1.0.jar";

    @TempDir
    Path home;

    @AfterEach
    void forget() {
        DeclaredFlags.replace(List.of());
    }

    private Path jar(String path, String entry, String text) throws IOException {
        Path jar = home.resolve(path);
        Files.setPosixFilePermissions(Files.createDirectories(jar.getParent()), PosixFilePermissions.fromString("rwxr-xr-x"));
        try (var out = new ZipOutputStream(Files.newOutputStream(jar))) {
            out.putNextEntry(new ZipEntry(entry));
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
        return Files.setPosixFilePermissions(jar, PosixFilePermissions.fromString("rw-r--r--"));
    }

    private Path jar(String path, String flags) throws IOException {
        return jar(path, BundleFlags.RESOURCE, flags);
    }

    private void keepCopy() throws IOException {
        Path copy = home.resolve("lib/flags/tenon-mail").resolve(BundleFlags.RESOURCE);
        Files.createDirectories(copy.getParent());
        Files.writeString(copy, MAIL);
    }

    @Test
    void flagAddsItsBundleToTheProfile() throws IOException {
        jar(SHIPPED, MAIL);
        InstalledFlags.declare(home);
        NodeConfig config = Flags.parse(Map.of("mail-server", "a"));
        assertEquals(Set.of("mail"), DeclaredFlags.neededBundles(config));
        assertEquals(Map.of(), InstalledFlags.withoutEffect(config, List.of(new BundleName("mail", "org.mail", ""))));
    }

    @Test
    void flagOfARemovedJarNamesItsBundle() throws IOException {
        keepCopy();
        InstalledFlags installed = InstalledFlags.declare(home);
        assertEquals("--mail-server needs the bundle mail, whose jar is neither below bundles/ nor in deploy/",
                assertThrows(BadFlagException.class, () -> installed.check(Flags.parse(Map.of("mail-server", "a")))).getMessage());
        assertEquals(Map.of("mail-from", "mail"), InstalledFlags.withoutEffect(Flags.parse(Map.of("mail-from", "a")), List.of()));
    }

    @Test
    void refusalByABundleNamesTheLineOfTheFile() throws IOException {
        keepCopy();
        InstalledFlags installed = InstalledFlags.declare(home);
        Path file = Files.writeString(home.resolve("tenon.yml"), "data-dir: " + home.resolve("data") + "\nmail-server: a\n");
        StartupAction action = StartupAction.of(List.of("--config-file=" + file), Map.of(), new BuildInfo("0.1.0", "abc"),
                _ -> new DataVersions(Optional.empty(), Optional.empty(), Optional.empty()));
        assertInstanceOf(StartupAction.Start.class, action);
        assertEquals("2", assertInstanceOf(StartupAction.Refuse.class, action.checkedBy(installed)).reason().fields().get("line"));
    }

    @Test
    void deployedVersionAddsToTheShippedFlags() throws IOException {
        jar(SHIPPED, MAIL);
        jar("deploy/mail-2.0.jar", "[mail-port]\nhelp = x");
        InstalledFlags.declare(home);
        assertTrue(Flags.names().containsAll(Set.of("mail-server", "mail-port")));
    }

    @Test
    void unusableDeployedJarsAreNamedAndDeclareNothing() throws IOException {
        Files.setPosixFilePermissions(jar("deploy/a.jar", MAIL), PosixFilePermissions.fromString("rw-rw-rw-"));
        jar("deploy/b.jar", "[mail-from]");
        jar("deploy/c.jar", MAIL + "[data-dir]\nhelp = x");
        Files.writeString(jar("deploy/d.jar", MAIL), "half a jar");
        List<String> unused = InstalledFlags.declare(home).unusedJars();
        assertEquals(4, unused.size(), unused.toString());
        assertTrue(unused.getFirst().endsWith("a.jar, which is not trusted: others may write to it; chmod go-w helps"), unused.getFirst());
        assertFalse(Flags.names().contains("mail-from"));
    }

    @Test
    void invalidShippedDeclarationEndsTheStart() throws IOException {
        Path jar = jar(SHIPPED, "[mail-from]");
        assertTrue(assertThrows(IOException.class, () -> InstalledFlags.declare(home)).getMessage().startsWith(jar + ": " + BundleFlags.RESOURCE));
    }

    /** Refuses every value. */
    public static final class Refusing implements FlagCheck {
        @Override
        public void check(NodeConfig config) {
            throw BadFlagException.refused("no mail");
        }
    }

    private Path deployedVersion(String version, String flags) throws IOException {
        Path jar = jar("deploy/mail-" + version + ".jar", flags);
        try (FileSystem entries = FileSystems.newFileSystem(jar)) {
            Files.writeString(entries.getPath(JarFile.MANIFEST_NAME), "Bundle-SymbolicName: mail\nBundle-Version: " + version + "\n");
        }
        return Files.setPosixFilePermissions(jar, PosixFilePermissions.fromString("rw-r--r--"));
    }

    @Test
    void newestDeployedVersionGivesTheDefault() throws IOException {
        deployedVersion("1.9", MAIL + "default = old");
        deployedVersion("1.10", MAIL + "default = new");
        InstalledFlags.declare(home);
        assertEquals("new", Flags.parse(Map.of()).text("mail-from"));
    }

    @Test
    void deployedCheckThatLacksAClassIsLeftToTheNode() throws IOException {
        jar(SHIPPED, "check = of.another.Bundle\n" + MAIL);
        InstalledFlags shipped = InstalledFlags.declare(home);
        NodeConfig config = Flags.parse(Map.of("mail-server", "a"));
        assertThrows(BadFlagException.class, () -> shipped.check(config));
        jar(SHIPPED, MAIL);
        deployedVersion("2.0", "check = of.another.Bundle\n" + MAIL);
        InstalledFlags.declare(home).check(config);
    }

    /** Has a bug. */
    public static final class Throwing implements FlagCheck {
        @Override
        public void check(NodeConfig config) {
            throw new IllegalStateException("a bug");
        }
    }

    @Test
    void deployedCheckThatThrowsIsLeftToTheNode() throws IOException {
        deployedVersion("2.0", "check = " + Throwing.class.getName() + "\n" + MAIL);
        InstalledFlags.declare(home).check(Flags.parse(Map.of("mail-server", "a")));
    }

    @Test
    void shippedCheckCountsIfDeployedOneCannotRun() throws IOException {
        jar(SHIPPED, "check = " + Refusing.class.getName() + "\n" + MAIL);
        for (String check : List.of("of.another.Bundle", Throwing.class.getName())) {
            deployedVersion("2.0", "check = " + check + "\n" + MAIL);
            InstalledFlags installed = InstalledFlags.declare(home);
            assertEquals("no mail", assertThrows(BadFlagException.class, () -> installed.check(Flags.parse(Map.of("mail-server", "a")))).getMessage());
        }
    }

    @Test
    void failedVersionGivesNeitherDefaultNorCheck() throws IOException {
        jar(SHIPPED, MAIL + "default = shipped");
        deployedVersion("2.0", "check = " + Refusing.class.getName() + "\n" + MAIL + "default = failed\n[mail-port]\nhelp = x");
        Map<String, String> given = Map.of("mail-server", "a", "mail-port", "25");
        InstalledFlags all = InstalledFlags.declare(home);
        assertThrows(BadFlagException.class, () -> all.check(Flags.parse(given)));

        InstalledFlags.declare(home, List.of()).check(Flags.parse(given));
        assertEquals("shipped", Flags.parse(given).text("mail-from"));
    }
}
