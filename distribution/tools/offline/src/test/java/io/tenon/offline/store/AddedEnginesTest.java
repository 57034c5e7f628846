package io.tenon.offline.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.cli.image.InstalledJars;
import io.tenon.offline.UtilResult;
import io.tenon.offline.snapshot.TestSnapshots;
import io.tenon.runtime.plan.BundleJar;
import io.tenon.runtime.plan.ChoiceStore;
import io.tenon.runtime.plan.Choices;
import io.tenon.runtime.plan.Inventory;
import io.tenon.spi.encryption.KeyProvider;
import io.tenon.spi.encryption.MasterKey;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.storage.memory.MemoryEngine;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.slf4j.LoggerFactory;

/** Commands on a data directory whose engine is in an added jar. The installation has the real Declarative Services. */
@Tag("full")
class AddedEnginesTest {
    private static final String PACKAGES = "io.tenon.spi.storage,io.tenon.spi.encryption,io.tenon.api.config,io.tenon.storage.memory";
    private static final String ACTIVATOR = "Bundle-Activator: " + Mine.class.getName();
    private static final String COMPONENT = "Service-Component: engine.xml";
    /** The property with the mistake that the engine makes. */
    private static final String FAULT = "test.engine.fault";
    private static final String MISSING = "the storage engine my-own is missing";

    private final List<BundleFlags> flagsBefore = List.copyOf(DeclaredFlags.bundles());
    @TempDir
    private Path home;
    private Path data;
    private Path jar;
    private Path snapshot;

    /** Keeps its rows in a subfolder, and writes at each opening to a file whose name a shipped engine uses too. Also provides keys. */
    public static final class Mine implements StorageEngine, KeyProvider, BundleActivator {
        @Override
        public String id() {
            return "my-own";
        }

        @Override
        public int formatVersion() {
            return 1;
        }

        @Override
        public EngineSession open(Path folder, EngineOptions options) throws EngineException {
            try {
                Files.writeString(Files.createDirectories(folder).resolve("db"), folder.toString());
            } catch (IOException failed) {
                throw new EngineException("db is not writable", failed);
            }
            String fault = System.getProperty(FAULT, "");
            if (fault.equals("error")) {
                throw new ExceptionInInitializerError(new IllegalStateException("a package is not open"));
            }
            EngineSession session = new MemoryEngine().open(folder.resolve(fault.equals("unsaved") ? "rows" + System.nanoTime() : "rows"), options);
            if (fault.equals("closed")) {
                session.close();
            }
            return session;
        }

        @Override
        public String scheme() {
            return "mine";
        }

        @Override
        public MasterKey key(String name) {
            return MasterKey.of(Arrays.copyOf(name.getBytes(UTF_8), 32));
        }

        @Override
        public void start(BundleContext context) {
            context.registerService(KeyProvider.class, this, null);
            context.registerService(StorageEngine.class, this, null);
        }

        @Override
        public void stop(BundleContext context) {
            // The framework removes the service.
        }
    }

    @BeforeEach
    void install() throws Exception {
        System.setProperty("tenon.home", home.toString());
        Path libraries = Files.createDirectories(home.resolve("bundles/1-libraries"));
        for (String name : List.of("org.apache.felix.scr.impl.Activator", "org.osgi.service.component.ComponentContext", "org.osgi.util.promise.Promise",
                "org.osgi.util.function.Function")) {
            Path library = Path.of(Class.forName(name).getProtectionDomain().getCodeSource().getLocation().toURI());
            Files.copy(library, libraries.resolve(library.getFileName()));
        }
        Files.write(libraries.resolve("api.jar"), zip(Map.of("META-INF/MANIFEST.MF", manifest("api", "Export-Package: " + PACKAGES))));
        Files.writeString(Files.createDirectory(home.resolve("conf")).resolve("profiles.conf"), "");
        jar = chmod(Files.createDirectory(home.resolve("deploy")), "rwxr-xr-x").resolve("mine.jar");
        data = home.resolve("data");
        snapshot = TestSnapshots.snapshot(home);
    }

    @AfterEach
    void restoreProcess() {
        System.clearProperty("tenon.home");
        System.clearProperty(FAULT);
        System.clearProperty(Inventory.FOLDER_PROPERTY);
        DeclaredFlags.replace(flagsBefore);
    }

    private static Path chmod(Path path, String permissions) throws IOException {
        return Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
    }

    private static byte[] manifest(String name, String headers) {
        return ("Bundle-ManifestVersion: 2\nBundle-SymbolicName: " + name + "\n" + headers + "\n").getBytes(UTF_8);
    }

    private static byte[] zip(Map<String, byte[]> files) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var zip = new ZipOutputStream(bytes)) {
            for (var file : files.entrySet()) {
                zip.putNextEntry(new ZipEntry(file.getKey()));
                zip.write(file.getValue());
            }
        }
        return bytes.toByteArray();
    }

    /** The class is in an embedded jar. */
    private void deploy(String header) throws IOException {
        String file = Mine.class.getName().replace('.', '/') + ".class";
        String component = "<component xmlns='http://www.osgi.org/xmlns/scr/v1.3.0' name='mine'><implementation class='" + Mine.class.getName()
                + "'/><service><provide interface='io.tenon.spi.storage.StorageEngine'/></service>"
                + "<reference name='config' interface='io.tenon.api.config.NodeConfig'/></component>";
        try (InputStream code = Mine.class.getResourceAsStream("/" + file)) {
            Files.write(jar, zip(Map.of("library.jar", zip(Map.of(file, code.readAllBytes())), "engine.xml", component.getBytes(UTF_8), "META-INF/MANIFEST.MF",
                    manifest("mine", header + "\nBundle-ClassPath: .,library.jar\nImport-Package: org.osgi.framework," + PACKAGES))));
        }
        chmod(jar, "rw-r--r--");
    }

    private void restoreInto(String header) throws IOException {
        deploy(header);
        UtilResult.of("snapshot", "restore", snapshot, "--data-dir", data, "--engine", "my-own").ok();
        Files.deleteIfExists(data.resolve("member/snap/db.imported"));
    }

    /** Leaves the jar only in the data directory, as a server does after its removal from the folder. */
    private Path keepOnlyCopy() throws IOException {
        restoreInto(ACTIVATOR);
        String digest = BundleJar.digestOf(jar);
        ChoiceStore store = ChoiceStore.in(data);
        store.write(Choices.NONE.with(new Choices.Choice(Choices.Kind.PROVIDER, "mine", digest, Map.of(Choices.Fact.ENGINES, "my-own"))));
        return Files.move(jar, store.jar(digest));
    }

    private static void assertRefused(UtilResult result, String text) {
        assertTrue(result.exit() != 0 && result.toString().contains(text), result.toString());
        assertFalse(result.toString().toLowerCase(Locale.ROOT).contains("damaged"), result.toString());
    }

    private UtilResult recover() {
        return UtilResult.of("recover", data, "--data-dir", home.resolve("recovered"));
    }

    @Test
    void engineOfAComponentIsReadChangedAndConverted() throws IOException {
        restoreInto(COMPONENT);
        String hash = UtilResult.of("hashkv", snapshot).ok();
        assertEquals(hash, UtilResult.of("hashkv", data).out());
        UtilResult.of("defrag", "--data-dir", data).ok();
        UtilResult.of("convert", data, "--to", "3.5").ok();
        Files.delete(jar);
        assertEquals(hash, UtilResult.of("hashkv", data).out());
    }

    @Test
    void addedEngineIsEncryptedWithAProvidedKey() throws IOException {
        Object[] restore = {"snapshot", "restore", snapshot, "--data-dir", data, "--encryption-key-file", "mine:first"};
        assertRefused(UtilResult.of(restore), "the provider of the keys mine:NAME is missing");
        deploy(ACTIVATOR);
        assertEquals(0, UtilResult.of(Stream.concat(Stream.of(restore), Stream.of("--engine", "my-own")).toArray()).exit());
        assertRefused(UtilResult.of("hashkv", data, "--encryption-key-file", "mine:second"), "last read from mine:first");
        assertEquals(UtilResult.of("hashkv", snapshot).ok(), UtilResult.of("hashkv", data, "--encryption-key-file", "mine:first").out());
    }

    @Test
    void jarInTheDataDirectoryIsNamedAndNotRun() throws IOException {
        Path kept = keepOnlyCopy();
        assertRefused(UtilResult.of("hashkv", data), "if you trust that directory, deploy " + kept);
        assertRefused(recover(), "if you trust that directory, deploy " + kept);
    }

    @Test
    void keptJarRunsIfItsFolderIsNamedAsTheDeployFolder() throws IOException {
        System.setProperty(Inventory.FOLDER_PROPERTY, keepOnlyCopy().getParent().toString());
        assertEquals(UtilResult.of("hashkv", snapshot).ok(), UtilResult.of("hashkv", data).out());
    }

    @Test
    void otherVersionInTheDataDirectoryIsReported() throws IOException {
        Path kept = keepOnlyCopy();
        deploy(COMPONENT);
        assertTrue(warningsFor("my-own").endsWith("deploy " + kept));
        Files.copy(kept, jar, StandardCopyOption.REPLACE_EXISTING);
        assertEquals("", warningsFor("my-own"));
    }

    @Test
    void recoveryWithADeployedCopyPassesNoJarOn() throws IOException {
        Files.copy(keepOnlyCopy(), jar);
        Path file = Files.move(data.resolve("member"), data.resolve("member.old")).resolve("tenon/1-my-own/db");
        String before = Files.readString(file);
        UtilResult result = recover();
        assertEquals(0, result.exit(), result.toString());
        assertFalse(result.toString().contains("damaged"), result.toString());
        assertEquals(before, Files.readString(file));
        assertFalse(Files.exists(ChoiceStore.in(home.resolve("recovered")).folder()));
    }

    @Test
    void missingEngineIsNamedAndNotCalledDamage() throws IOException {
        restoreInto(ACTIVATOR);
        Files.delete(jar);
        assertRefused(UtilResult.of("hashkv", data), MISSING);
        assertRefused(UtilResult.of("rescue", data, "--to", home.resolve("rescued")), MISSING);
        assertRefused(recover(), MISSING);
    }

    @Test
    void untrustedAndBrokenJarsAreNamedWithTheReason() throws IOException {
        restoreInto(ACTIVATOR);
        chmod(jar, "rw-rw-rw-");
        assertRefused(UtilResult.of("hashkv", data), jar + " is not trusted");
        deploy("Bundle-Activator: absent.Activator");
        assertRefused(UtilResult.of("hashkv", data), jar + " does not start");
    }

    @Test
    void deployedJarIsNotUsedWithTheFolderOff() throws IOException {
        restoreInto(ACTIVATOR);
        Files.writeString(home.resolve("conf/deploy.conf"), "folder = off");
        assertRefused(UtilResult.of("hashkv", data), MISSING);
    }

    @Test
    void damagedChoicesLeaveTheDeployedJarUsable() throws IOException {
        keepOnlyCopy();
        deploy(ACTIVATOR);
        Files.writeString(ChoiceStore.in(data).file(), "damaged");
        assertEquals(UtilResult.of("hashkv", snapshot).ok(), UtilResult.of("hashkv", data).out());
    }

    @Test
    void rootRunsNoJarThatAnotherUserCanReplace() throws IOException {
        assumeTrue(InstalledJars.self().equals("root"), "only root can give files to another user");
        System.setProperty(Inventory.FOLDER_PROPERTY, keepOnlyCopy().getParent().toString());
        chmod(data, "rwxrwxrwx");
        assertRefused(UtilResult.of("hashkv", data), "others may write to " + data.toRealPath());
        Files.setAttribute(chmod(data, "rwx------"), "unix:uid", 54_321);
        Files.writeString(home.resolve("conf/deploy.conf"), "owners = self " + Files.getOwner(data).getName());
        assertRefused(UtilResult.of("hashkv", data), "run this command as that user");
        System.clearProperty(Inventory.FOLDER_PROPERTY);
        deploy(ACTIVATOR);
        Files.setAttribute(jar, "unix:uid", 54_321);
        assertRefused(UtilResult.of("hashkv", data), jar.toRealPath() + " belongs to");
    }

    @Test
    void engineThatFailsAfterOpeningStopsARecovery() throws IOException {
        restoreInto(ACTIVATOR);
        System.setProperty(FAULT, "closed");
        assertRefused(recover(), "the storage engine my-own fails");
    }

    @Test
    void errorOfAnEngineEndsTheCommandWithItsCause() throws IOException {
        restoreInto(ACTIVATOR);
        System.setProperty(FAULT, "error");
        assertRefused(UtilResult.inInstallation(home, "hashkv", data.toString()), "a package is not open");
    }

    @Test
    void restoreIntoAnEngineThatSavesNothingFails() throws IOException {
        deploy(ACTIVATOR);
        System.setProperty(FAULT, "unsaved");
        assertRefused(UtilResult.of("snapshot", "restore", snapshot, "--data-dir", data, "--engine", "my-own"), "is missing or empty");
    }

    @Test
    void conversionIntoAnAddedEngineIsRefused() throws IOException {
        deploy(ACTIVATOR);
        UtilResult.of("snapshot", "restore", snapshot, "--data-dir", data).ok();
        assertRefused(UtilResult.of("convert", data, "--to", "3.5", "--engine", "my-own"), "storage swap my-own");
    }

    private String warningsFor(String engine) throws IOException {
        var events = new ListAppender<ILoggingEvent>();
        Logger log = (Logger) LoggerFactory.getLogger(Engines.class);
        events.start();
        log.setLevel(Level.WARN);
        log.addAppender(events);
        try {
            assertEquals(Engines.isShippedId(engine), Engines.isShipped(Engines.of(engine, new MemberFolder(data, Optional.empty()))));
            return events.list.stream().map(ILoggingEvent::getFormattedMessage).collect(Collectors.joining());
        } finally {
            log.detachAppender(events);
        }
    }

    @Test
    void refusedJarIsNamedOnlyIfItPatchesTheShippedEngine() throws IOException {
        deploy(ACTIVATOR);
        chmod(jar, "rw-rw-rw-");
        assertEquals("", warningsFor("mvstore"));
        Files.write(jar, zip(Map.of("META-INF/MANIFEST.MF", manifest("io.tenon.storage.mvstore", "Bundle-Version: 9"))));
        assertTrue(warningsFor("mvstore").startsWith("the installation's version of the storage engine mvstore is used; " + jar));
        Path truncated = chmod(Files.writeString(Files.move(jar, jar.resolveSibling("storage-mvstore-9.jar")), "PK"), "rw-r--r--");
        assertTrue(warningsFor("mvstore").contains(truncated.toString()));
    }

    @Test
    void keptPatchOfAShippedEngineIsReported() throws IOException {
        UtilResult.of("snapshot", "restore", snapshot, "--data-dir", data).ok();
        ChoiceStore.in(data).write(Choices.NONE.with(new Choices.Choice(Choices.Kind.UPDATE, "io.tenon.storage.mvstore", "ab".repeat(32),
                Map.of(Choices.Fact.VERSION, "9.0.0"))));
        assertTrue(warningsFor("mvstore").contains("is not run from the data directory"));
    }
}
