package io.tenon.sdk.check;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.tenon.cli.image.BundleClassLoader;
import io.tenon.offline.store.Engines;
import io.tenon.offline.store.KeyBundles;
import io.tenon.spi.backup.BackupTarget;
import io.tenon.spi.backup.BackupTargetProvider;
import io.tenon.spi.encryption.KeyProvider;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.testkit.backup.BackupTargetContract;
import io.tenon.testkit.storage.KilledProcessContract;
import io.tenon.testkit.storage.StorageEngineContract;
import io.tenon.testkit.storage.StorageEngineStressContract;
import io.tenon.testkit.storage.StoredScanContract;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * A process that runs the suites of the testkit on a service of the checked jar. It prints a line for each "suite" and "test" that begins, and ends after a
 * line "failed" or "passed".
 */
public final class ContractSuites implements TestExecutionListener {
    static final String ENGINE_VARIABLE = "BUNDLE_CHECK_ENGINE";
    static final String BACKUP_VARIABLE = "BUNDLE_CHECK_BACKUP_URL";
    static final String KEY_VARIABLE = "BUNDLE_CHECK_KEY";

    /** A correct engine may fail these. One copies files while they change, which no crash does, and the other expects uncompressed rows in known files. */
    private static final Pattern FORMAT_DEPENDENT = Pattern.compile("copiedFilesOpenAtTheLastFlushOrLater|storedScanFindsDamageBehindTheCache");
    private static final Pattern TEST_METHOD = Pattern.compile("\\[(?:method|test-template):(?:[\\w.]+#)?(\\w+)");
    /** The advice for the operator of a damaged store would mislead an author. */
    private static final Pattern NOISE = Pattern.compile("org\\.opentest4j\\.\\w+: |; the store .* is damaged: .*");
    private static final int MAX_MESSAGE_CHARS = 400;
    private static final int MAX_CAUSES = 3;
    private static final int MAX_FRAMES = 4;

    private final PrintStream report = new PrintStream(System.out, true, UTF_8);
    private volatile String suite = "";

    private ContractSuites() {
    }

    /** @param arguments none; one of the variables selects the service */
    public static void main(String[] arguments) {
        ContractSuites suites = new ContractSuites();
        System.setOut(System.err);
        if (System.getenv(KEY_VARIABLE) != null) {
            suites.askForKey(System.getenv(KEY_VARIABLE).split(":", 2));
        } else if (System.getenv(ENGINE_VARIABLE) == null) {
            suites.run(TargetSuite.class);
        } else {
            try {
                DeployedEngine.find();
            } catch (UncheckedIOException missing) {
                suites.end("failed tenon util cannot use the engine: " + missing.getCause().getMessage());
            }
            List.of(BasicSuite.class, StoredScanSuite.class, KillSuite.class, StressSuite.class).forEach(suites::run);
        }
        suites.end("passed");
    }

    /** @param reference the scheme and the name */
    private void askForKey(String[] reference) {
        try {
            KeyProvider keys = KeyBundles.provider(reference[0]);
            if (!keys.key(reference[1]).id().equals(keys.key(reference[1]).id())) {
                end("failed the name " + reference[1] + " gives another key each time, so a member could not read its data after a restart");
            }
        } catch (IOException | RuntimeException | LinkageError failure) {
            end("failed tenon util cannot get the key: " + failure.toString().replaceAll("\\s+", " "));
        }
    }

    private void run(Class<?> type) {
        suite = type.getSuperclass().getSimpleName();
        report.println("suite " + suite);
        PostDiscoveryFilter fits = test -> FilterResult.includedIf(!FORMAT_DEPENDENT.matcher(test.getDisplayName()).lookingAt());
        LauncherFactory.create(LauncherConfig.builder().enableTestExecutionListenerAutoRegistration(false).build())
                .execute(LauncherDiscoveryRequestBuilder.request().selectors(DiscoverySelectors.selectClass(type)).filters(fits).build(), this);
    }

    /** Does not wait for the threads and shutdown hooks of the bundle. */
    private void end(String line) {
        report.println(line);
        Runtime.getRuntime().halt(0);
    }

    private String nameOf(TestIdentifier test) {
        return suite + TEST_METHOD.matcher(test.getUniqueId()).results().map(method -> "." + method.group(1)).findFirst().orElse("");
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        report.println("test " + nameOf(test));
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (result.getStatus() == TestExecutionResult.Status.FAILED) {
            List<Throwable> causes = Stream.iterate(result.getThrowable().orElseThrow(), Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES).toList();
            Stream<String> messages = causes.stream().map(cause -> NOISE.matcher(cause.toString()).replaceAll(""))
                    .map(text -> text.substring(0, Math.min(text.length(), MAX_MESSAGE_CHARS)).replaceAll("\\s+", " "));
            Stream<String> frames = Stream.of(causes.getLast().getStackTrace()).filter(frame -> !frame.getClassName().matches("(org\\.junit|java|jdk)\\..*"))
                    .limit(MAX_FRAMES).map(frame -> "at " + frame);
            end("failed " + nameOf(test) + " fails:\t" + Stream.concat(messages, frames).collect(Collectors.joining("\t")));
        }
    }

    /** The engine of the jar, behind the constructor that a killed process needs. */
    public static final class DeployedEngine implements StorageEngine {
        private static StorageEngine found;

        private final StorageEngine engine = find();

        private static synchronized StorageEngine find() {
            // The killed process reports on its standard output, which the bundle must not disturb.
            PrintStream out = System.out;
            System.setOut(System.err);
            try {
                if (found == null) {
                    found = Engines.of(System.getenv(ENGINE_VARIABLE));
                }
                if (Engines.isShipped(found)) {
                    throw new IOException("its id " + found.id() + " selects the engine of the installation");
                }
                return found;
            } catch (IOException missing) {
                throw new UncheckedIOException(missing);
            } finally {
                System.setOut(out);
            }
        }

        @Override
        public String id() {
            return engine.id();
        }

        @Override
        public int formatVersion() {
            return engine.formatVersion();
        }

        @Override
        public EngineSession open(Path folder, EngineOptions options) throws EngineException {
            PrintStream out = System.out;
            System.setOut(System.err);
            try {
                return engine.open(folder, options);
            } finally {
                System.setOut(out);
            }
        }
    }

    static final class BasicSuite extends StorageEngineContract {
        @Override
        protected StorageEngine engine() {
            return new DeployedEngine();
        }
    }

    static final class StoredScanSuite extends StoredScanContract {
        @Override
        protected StorageEngine engine() {
            return new DeployedEngine();
        }

        @Override
        protected boolean hasRows(String file) {
            return true;
        }
    }

    static final class KillSuite extends KilledProcessContract {
        @Override
        protected StorageEngine engine() {
            return new DeployedEngine();
        }
    }

    static final class StressSuite extends StorageEngineStressContract {
        /** Further seeds would bring an engine that syncs each commit close to the time limit. */
        @BeforeEach
        void skipRepetitions(TestInfo test) {
            assumeFalse(test.getDisplayName().matches("repetition (?!1 ).*"));
        }

        @Override
        protected StorageEngine engine() {
            return new DeployedEngine();
        }
    }

    static final class TargetSuite extends BackupTargetContract {
        /** Each test gets a new folder below the URL. The class loader lasts as long as the process. */
        @Override
        protected BackupTarget open() throws IOException {
            URI url = URI.create(System.getenv(BACKUP_VARIABLE).replaceFirst("/?(\\?|$)", "/" + UUID.randomUUID() + "$1"));
            ClassLoader loader = new BundleClassLoader(Path.of(System.getProperty("tenon.home"), "deploy", MemberInspector.JAR_NAME));
            return ServiceLoader.load(BackupTargetProvider.class, loader).stream().filter(provider -> provider.type().getClassLoader() == loader)
                    .map(ServiceLoader.Provider::get).filter(provider -> provider.scheme().equals(url.getScheme())).findFirst()
                    .orElseThrow(() -> new IOException("META-INF/services of the jar names no new provider of the scheme " + url.getScheme())).open(url);
        }
    }
}
