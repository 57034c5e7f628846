package io.tenon.sdk.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tenon.api.Slot;
import io.tenon.api.deploy.DeployedFile;
import io.tenon.api.deploy.Deployments;
import io.tenon.spi.storage.StorageEngine;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.wiring.BundleWiring;

/**
 * A bundle in the scratch member, whose shell commands look at the checked bundle from inside. Its jar has only this class file, so it must have no nested
 * classes. A line of an answer begins with a word that says what follows. One command runs at a time.
 */
public final class MemberInspector implements BundleActivator {
    /** A file in the root of each deployed copy of the jar, with the number of that copy. */
    static final String COPY_FILE = "tenon-check-copy";
    static final String JAR_NAME = "checked.jar";

    private static final Duration LEAK_TIMEOUT = Duration.ofSeconds(5);
    private static final long POLL_MILLIS = 250;
    private static final Pattern JDK_CLASS = Pattern.compile("(javax?|jdk|sun|com\\.sun)\\..*");
    /** The JDK starts these for their first user, and shares them. */
    private static final Pattern SHARED_THREAD = Pattern.compile("Innocuous|CarrierThread|commonPool|DelayScheduler");

    private final List<WeakReference<ClassLoader>> loaders = new ArrayList<>();
    private final Set<String> classFiles = new HashSet<>();
    private BundleContext context;
    private Recording threadStarts;

    @Override
    public synchronized void start(BundleContext bundle) {
        context = bundle;
        bundle.registerService(Object.class, this, new Hashtable<>(Map.of("osgi.command.scope", "bundlecheck", "osgi.command.function",
                new String[] {"runningcopy", "describe", "track", "leaks"})));
    }

    @Override
    public void stop(BundleContext bundle) {
        // The process is killed.
    }

    private Optional<Bundle> checked() {
        return Stream.of(context.getBundles()).filter(bundle -> bundle.getEntry(COPY_FILE) != null).findFirst();
    }

    /** The number of the copy that runs, "none" after its removal, or "changing". */
    public synchronized String runningcopy() throws InvalidSyntaxException {
        Optional<DeployedFile> file = context.getService(context.getServiceReferences(Deployments.class, Slot.TARGET).iterator().next()).files().stream()
                .filter(one -> one.name().equals(JAR_NAME)).findFirst();
        try {
            Optional<Bundle> bundle = checked();
            if (file.isEmpty() || bundle.isEmpty() || file.get().state() != DeployedFile.State.DEPLOYED) {
                return file.isEmpty() && bundle.isEmpty() ? "none" : "changing";
            }
            try (InputStream number = bundle.get().getEntry(COPY_FILE).openStream()) {
                return bundle.get().getState() == Bundle.ACTIVE ? new String(number.readAllBytes(), UTF_8) : "changing";
            }
        } catch (IOException | RuntimeException replaced) {
            // Felix throws various exceptions, also a NullPointerException, for the entries of a revision that it is closing.
            return "changing";
        }
    }

    /** Lines with a "service", an "engine", a "path" or a "mistake". */
    public synchronized String describe() {
        Optional<Bundle> bundle = checked().filter(found -> found.getState() == Bundle.ACTIVE);
        if (bundle.isEmpty()) {
            return "mistake the member has not started the bundle. If it needs a flag, add that after \"--\"";
        }
        List<String> lines = new ArrayList<>();
        for (ServiceReference<?> reference : Objects.requireNonNullElse(bundle.get().getRegisteredServices(), new ServiceReference<?>[0])) {
            List<String> types = values(reference, Constants.OBJECTCLASS).stream().map(type -> type.substring(type.lastIndexOf('.') + 1)).toList();
            types.forEach(type -> lines.add("service " + type));
            List<String> paths = values(reference, "tenon.http.path");
            paths.forEach(path -> lines.add(path.startsWith("/") ? "path " + path : "mistake tenon.http.path has to begin with a slash: " + path));
            if (types.contains("HttpApi") && paths.isEmpty()) {
                lines.add("mistake an HttpApi lacks the property tenon.http.path");
            }
            switch (context.getService(reference)) {
                case null -> lines.add("mistake the component of the service " + types.getFirst() + " cannot be activated");
                case StorageEngine engine -> lines.add(types.contains("StorageEngine") ? "engine " + engine.id()
                        : "mistake the engine is not registered as a StorageEngine");
                case Object service -> values(reference, "osgi.command.function").stream().filter(function -> !hasCommand(service, function))
                        .forEach(function -> lines.add("mistake the shell command " + function + " has no public method"));
            }
            context.ungetService(reference);
        }
        return String.join("\n", lines);
    }

    /** By the rules of the Gogo shell. */
    private static boolean hasCommand(Object service, String function) {
        return Stream.of(service.getClass().getMethods())
                .anyMatch(method -> method.getName().matches("(?i)_?main|execute|(get|set|is|_)?" + Pattern.quote(function)));
    }

    private static List<String> values(ServiceReference<?> reference, String property) {
        return switch (reference.getProperty(property)) {
            case null -> List.of();
            case String[] several -> List.of(several);
            case Collection<?> several -> several.stream().map(Object::toString).toList();
            case Object one -> List.of(one.toString());
        };
    }

    /** Remembers the class loader of the running copy. From the first call on, the flight recorder notes the code that starts each thread. */
    public synchronized void track() {
        BundleWiring wiring = checked().orElseThrow().adapt(BundleWiring.class);
        if (loaders.isEmpty()) {
            classFiles.addAll(wiring.listResources("/", "*.class", BundleWiring.LISTRESOURCES_LOCAL | BundleWiring.LISTRESOURCES_RECURSE));
            threadStarts = new Recording();
            threadStarts.enable("jdk.ThreadStart").withStackTrace();
            threadStarts.start();
        }
        loaders.add(new WeakReference<>(wiring.getClassLoader()));
    }

    /** After the removal: a line for each leaked "thread", with its starter and its name, and the number of "loaders" that stay in memory. */
    public synchronized String leaks() throws IOException, InterruptedException {
        Map<Long, String> starters = starters();
        long endNanos = System.nanoTime() + LEAK_TIMEOUT.toNanos();
        while (true) {
            System.gc();
            String threads = leakedThreads(starters);
            long kept = loaders.stream().filter(loader -> !loader.refersTo(null)).count();
            if (threads.isEmpty() && kept == 0 || System.nanoTime() - endNanos > 0) {
                return threads + "loaders " + kept;
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private static String leakedThreads(Map<Long, String> starters) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> starters.containsKey(thread.threadId()) && !SHARED_THREAD.matcher(thread.getClass().getName() + thread.getName()).find())
                .map(thread -> "thread " + starters.get(thread.threadId()) + " " + thread.getName() + "\n")
                .distinct().sorted().collect(Collectors.joining());
    }

    /** By the id of each thread that the bundle has started, the method that did so. The stack of an idle executor would not show the bundle. */
    private Map<Long, String> starters() throws IOException {
        Path file = Files.createTempFile("threads", ".jfr");
        threadStarts.stop();
        threadStarts.dump(file);
        threadStarts.close();
        Map<Long, String> starters = new HashMap<>();
        for (RecordedEvent start : RecordingFile.readAllEvents(file)) {
            if (start.getStackTrace() != null && start.hasField("thread")) {
                start.getStackTrace().getFrames().stream().map(frame -> frame.getMethod())
                        .filter(method -> !JDK_CLASS.matcher(method.getType().getName()).matches()).findFirst()
                        .filter(method -> classFiles.contains(method.getType().getName().replace('.', '/') + ".class")
                                && !"app".equals(method.getType().getClassLoader().getName()))
                        .ifPresent(method -> starters.put(start.getThread("thread").getJavaThreadId(), method.getType().getName() + "." + method.getName()));
            }
        }
        return starters;
    }
}
