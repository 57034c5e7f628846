package io.tenon.embedded;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Does what {@link TenonTest} does, with the settings of a builder, which may be computed.
 *
 * <pre>
 * &#64;RegisterExtension
 * static final TenonExtension ETCD = TenonExtension.of(Tenon.builder().members(3).flags("--cert-file", certificate, "--key-file", key));
 * </pre>
 *
 * <p>Extensions whose builders got the same calls share one cluster, which runs until the end of the test run and is {@linkplain Tenon#reset() reset} around
 * each test. Its clock runs unless the builder has {@link TenonBuilder#pausedClock()}. If a test has several extensions, parameters of the type {@link Tenon}
 * and the system property {@code tenon.endpoints} name the cluster of the one that JUnit registered last, such as that of a {@code @Nested} class. Thread-safe.
 */
public final class TenonExtension extends ClusterCallbacks {
    /**
     * The resource that {@link TenonTest} locks. With parallel execution, a class with this extension needs {@code @ResourceLock(TenonExtension.RESOURCE)}: a
     * test fails if its reset would erase the data of another one that is running.
     */
    public static final String RESOURCE = "io.tenon.embedded";

    private final Settings settings;
    private volatile Optional<Tenon> current = Optional.empty();

    private TenonExtension(Settings settings) {
        this.settings = settings;
    }

    /**
     * Makes an extension for a field with {@code @RegisterExtension}. The field has to be static if constructors or {@code @BeforeAll} methods need the
     * cluster.
     *
     * @param builder its settings are copied; resets also erase the keys of a {@linkplain TenonBuilder#directory kept directory}
     * @return an extension whose cluster starts when JUnit first calls it
     */
    public static TenonExtension of(TenonBuilder builder) {
        return new TenonExtension(new Settings(builder.snapshot(), Reset.EACH_TEST));
    }

    /**
     * Keeps the data for all tests, as {@code @TenonTest(reset = false)} does.
     *
     * @return a new extension, whose cluster is shared only with others that have no resets
     */
    public TenonExtension withoutReset() {
        return new TenonExtension(new Settings(settings.builder(), Reset.NEVER));
    }

    /**
     * The cluster, for code that cannot take it as a parameter.
     *
     * @return a new one if an earlier test has closed the cluster
     * @throws IllegalStateException JUnit has not called this extension yet, as in the initializer of a static field
     */
    public Tenon cluster() {
        return current.orElseThrow(() -> new IllegalStateException(
                "the cluster has not started: put the extension in a static field with @RegisterExtension, and ask for the cluster in @BeforeAll or later"));
    }

    @Override
    List<Settings> settings(ExtensionContext context) {
        return List.of(settings);
    }

    @Override
    void onCluster(Tenon etcd) {
        current = Optional.of(etcd);
    }
}
