package io.tenon.blackbox.container;

import static org.ops4j.pax.exam.CoreOptions.bundle;
import static org.ops4j.pax.exam.CoreOptions.frameworkProperty;
import static org.ops4j.pax.exam.CoreOptions.frameworkStartLevel;
import static org.ops4j.pax.exam.CoreOptions.systemPackages;
import static org.ops4j.pax.exam.CoreOptions.workingDirectory;

import io.tenon.api.config.DeclaredFlags;
import io.tenon.blackbox.ShippedFlags;
import io.tenon.blackbox.update.EmbeddedNode;
import io.tenon.servers.FileTree;
import io.tenon.servers.FreePorts;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.ops4j.pax.exam.Constants;
import org.ops4j.pax.exam.ExamSystem;
import org.ops4j.pax.exam.Option;
import org.ops4j.pax.exam.TestProbeBuilder;
import org.ops4j.pax.exam.nat.internal.NativeTestContainer;
import org.ops4j.pax.exam.spi.PaxExamRuntime;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;

/**
 * Runs the tests of a class in a framework with the node's bundles in it: the class goes into a bundle of its own, and each of its test methods is called
 * there instead of outside. Inside, only methods with {@code @Test} and a static field of type {@link BundleContext} have an effect.
 */
final class FrameworkExtension implements BeforeAllCallback, AfterAllCallback, InvocationInterceptor {
    private Path folder;
    private NativeTestContainer container;
    private Optional<Class<?>> inside = Optional.empty();

    @Override
    public void beforeAll(ExtensionContext context) throws Exception {
        Class<?> outside = context.getRequiredTestClass();
        folder = Files.createTempDirectory("tenon-container");
        ExamSystem system = PaxExamRuntime.createServerSystem(FrameworkContent.options(folder));
        container = (NativeTestContainer) PaxExamRuntime.createContainer(system);
        container.start();
        TestProbeBuilder probe = system.createProbe();
        List<Method> tests = Stream.of(outside.getDeclaredMethods()).filter(method -> method.isAnnotationPresent(Test.class)).toList();
        probe.addTests(outside, tests.toArray(Method[]::new));
        long id = container.installProbe(probe.build().getStream());
        Bundle bundle = container.getSystemBundle().getBundleContext().getBundle(id);
        inside = Optional.of(bundle.loadClass(outside.getName()));
        if (bundle.getState() != Bundle.ACTIVE) {
            throw new AssertionError("the tests' bundle is in state " + bundle.getState() + ", its start level may be above the framework's");
        }
        giveContext(bundle.getBundleContext());
    }

    private void giveContext(BundleContext context) throws IllegalAccessException {
        for (var field : inside.orElseThrow().getDeclaredFields()) {
            if (field.getType() == BundleContext.class && Modifier.isStatic(field.getModifiers())) {
                field.setAccessible(true);
                field.set(null, context);
            }
        }
    }

    @Override
    public void interceptTestMethod(Invocation<Void> invocation, ReflectiveInvocationContext<Method> call, ExtensionContext context)
            throws Throwable {
        invocation.skip();
        var constructor = inside.orElseThrow().getDeclaredConstructor();
        constructor.setAccessible(true);
        Method method = inside.orElseThrow().getDeclaredMethod(call.getExecutable().getName());
        method.setAccessible(true);
        try {
            method.invoke(constructor.newInstance());
        } catch (InvocationTargetException failure) {
            throw failure.getCause();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) throws Exception {
        if (container != null) {
            container.stop();
        }
        FileTree.remove(folder);
    }

    /** The content of the framework: all bundles of the image's node. */
    private static final class FrameworkContent {

        private FrameworkContent() {
        }

        static Option[] options(Path folder) throws IOException {
            String url = "http://127.0.0.1:" + FreePorts.next();
            // A new working directory, because the container does not clean the framework's cache.
            List<Option> options = new ArrayList<>(List.of(workingDirectory(folder.resolve("work").toString()),
                    frameworkStartLevel(Constants.START_LEVEL_TEST_BUNDLE),
                    systemPackages(EmbeddedNode.SLF4J.split(",")),
                    systemPackages("org.junit.jupiter.api", "org.junit.jupiter.api.function", "org.junit.jupiter.api.extension",
                            "org.opentest4j"),
                    frameworkProperty("felix.service.urlhandlers").value("false"),
                    frameworkProperty("ds.loglevel").value("warn"),
                    frameworkProperty("tenon.flags.shipped").value(DeclaredFlags.format(ShippedFlags.read())),
                    frameworkProperty("tenon.flag.data-dir").value(folder.resolve("node.etcd").toString()),
                    frameworkProperty("tenon.flag.listen-client-urls").value(url),
                    frameworkProperty("tenon.flag.listen-peer-urls").value("http://127.0.0.1:0"),
                    frameworkProperty("tenon.flag.advertise-client-urls").value(url)));
            for (int level = 1; level <= EmbeddedNode.NODE_LEVEL; level++) {
                for (Path jar : EmbeddedNode.jarsOf(level)) {
                    options.add(bundle("reference:" + jar.toUri()).startLevel(level));
                }
            }
            return options.toArray(Option[]::new);
        }
    }
}
