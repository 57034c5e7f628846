package io.tenon.runtime.host.deploy;

import io.tenon.api.deploy.DeployOutcome;
import io.tenon.api.deploy.DeploySettings;
import io.tenon.api.deploy.DeployedFile;
import io.tenon.api.deploy.Deployments;
import io.tenon.api.deploy.FailedJarsFile;
import io.tenon.runtime.host.deploy.BundleContent.Origin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.FrameworkListener;
import org.osgi.framework.SynchronousBundleListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deploys bundles from the folder and at operators' requests, one after the other on one thread. Those of the folder are installed before the
 * node's bundles start; this thread starts and checks them after those of the image.
 */
public final class DeploymentService implements Deployments, AutoCloseable {
    /** Framework properties: the folder and the file of settings; without the first there is no folder. */
    static final String FOLDER_PROPERTY = "tenon.deploy.folder";
    static final String SETTINGS_PROPERTY = "tenon.deploy.conf";
    private static final Logger LOG = LoggerFactory.getLogger(DeploymentService.class);
    private static final Duration END_MAX = Duration.ofSeconds(1);

    private final BundleContext bundles;
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(1, Thread.ofPlatform().daemon().name("tenon-deploy").factory());
    private final FrameworkListener frameworkListener = this::onFrameworkEvent;
    private final SynchronousBundleListener bundleListener = this::onBundleEvent;
    private final DeploySettings settings;
    private final NodeHealth health;
    private final TrialVersions trialVersions;
    private final FrameworkBundles framework;
    private final JarStore jars;
    private final BundleContents contents;
    private final BundleUpdater updater;
    private final Optional<FolderWatcher> folder;
    private final FailedJars failedJars;
    /** Reasons by digest, from before this start. */
    private final Map<String, String> failedBefore;
    /** Bundles of the folder that are installed and start with the node, in order. */
    private final Set<String> loaded = new LinkedHashSet<>();
    /** True if a bundle was installed, removed or changed since the last clean-up of copies. Written by any thread. */
    private final AtomicBoolean bundlesChanged = new AtomicBoolean(true);
    /** Until the image's bundles have started, bundles are only installed. */
    private boolean starting = true;

    public DeploymentService(BundleContext bundles, NodeHealth health, TrialVersions trialVersions, NodeFlags flags) throws IOException {
        this.bundles = bundles;
        this.health = health;
        this.trialVersions = trialVersions;
        settings = settings(Optional.ofNullable(bundles.getProperty(SETTINGS_PROPERTY)).map(Path::of));
        framework = new FrameworkBundles(bundles);
        jars = new JarStore(bundles.getDataFile("deploy").toPath());
        contents = new BundleContents(framework, jars);
        SelfCheck check = new SelfCheck(new ComponentCheck(bundles), health, trialVersions, DeployClock.SYSTEM, settings.selfCheck());
        updater = new BundleUpdater(framework, contents, check, trialVersions, new BundleStarter(settings.selfCheck(), DeployClock.SYSTEM), health, flags);
        failedJars = new FailedJars(FailedJarsFile.in(flags.config().dataDirectory()));
        failedBefore = failedJars.read();
        String self = jars.self();
        folder = Optional.ofNullable(bundles.getProperty(FOLDER_PROPERTY)).filter(_ -> settings.watches())
                .map(path -> new FolderWatcher(Path.of(path), settings.policy(self), jars, new FolderDeployer()));
    }

    private static DeploySettings settings(Optional<Path> file) {
        if (file.isEmpty() || !Files.exists(file.get())) {
            return DeploySettings.DEFAULT;
        }
        try {
            return DeploySettings.read(file.get());
        } catch (IOException bad) {
            LOG.error("deploy folder is not used reason=\"{}\"", bad.getMessage());
            return DeploySettings.DEFAULT.withoutFolder();
        }
    }

    /** Installs the folder's bundles before those of the node start. Called by the thread that starts the kernel. */
    public void begin() {
        folder.ifPresent(FolderWatcher::firstStep);
        failedJars.retain(candidates().stream().map(BundleJar::digest).toList());
        if (!loaded.isEmpty()) {
            // Additional bundles are rarely to blame, and the node may need them: an engine that MANIFEST names.
            List<String> replacements = digests(loaded.stream().filter(name -> contents.ofImage(name).isPresent()).toList());
            List<String> suspects = replacements.isEmpty() ? digests(loaded) : replacements;
            trialVersions.onStartFailure(reason -> failedJars.endsNode(suspects, reason));
        }
        bundles.addFrameworkListener(frameworkListener);
        bundles.addBundleListener(bundleListener);
    }

    private List<String> digests(Collection<String> names) {
        return names.stream().map(name -> contents.current(name).orElseThrow().jar().digest()).toList();
    }

    /** Jars of the folder that may still be deployed. */
    private Set<BundleJar> candidates() {
        return folder.map(FolderWatcher::candidates).orElse(Set.of());
    }

    private void onFrameworkEvent(FrameworkEvent event) {
        if (event.getType() == FrameworkEvent.STARTED) {
            try {
                thread.execute(this::imageStarted);
            } catch (RejectedExecutionException rejected) {
                LOG.debug("the framework stops while it starts", rejected);
            }
        }
    }

    private void imageStarted() {
        starting = false;
        guarded(this::startLoaded);
        thread.scheduleWithFixedDelay(() -> guarded(this::step), settings.poll().toMillis(), settings.poll().toMillis(), TimeUnit.MILLISECONDS);
    }

    /** A bug in here must not end the supervision. */
    private static void guarded(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | Error bug) {
            LOG.error("a step of the deployment failed", bug);
        }
    }

    private void step() {
        startLoaded();
        updater.checkProvisional(this::conclude);
        boolean processed = folder.filter(FolderWatcher::step).isPresent();
        if (bundlesChanged.getAndSet(false) || processed) {
            if (contents.copyNext()) {
                bundlesChanged.set(true);
            }
            try {
                contents.retainCopies(candidates());
            } catch (IOException failure) {
                LOG.warn("old copies of jars cannot be removed reason=\"{}\"", failure.getMessage());
            }
        }
    }

    /** Starts those of the {@link #loaded} bundles whose start level is reached. */
    private void startLoaded() {
        for (Optional<String> next = framework.nextToStart(loaded); next.isPresent() && !thread.isShutdown(); next = framework.nextToStart(loaded)) {
            String name = next.get();
            loaded.remove(name);
            conclude(contents.current(name).orElseThrow(), updater.startLoaded(name));
        }
    }

    /** Records the outcome of a check that ran later than the installation of its jar. */
    private void conclude(BundleContent content, DeployOutcome outcome) {
        if (thread.isShutdown()) {
            return; // it was interrupted, which says nothing about the jar
        }
        if (outcome instanceof DeployOutcome.RolledBack back) {
            // A jar that passes may still keep the node from starting; the thread that finds this records it.
            failedJars.add(List.of(content.jar().digest()), back.text());
        }
        restartIfNeeded();
        folder.filter(_ -> content.origin() == Origin.FOLDER).ifPresent(watcher -> watcher.started(content.jar().symbolicName(), outcome));
    }

    /** Deploys the jars of the folder. */
    private final class FolderDeployer implements FolderWatcher.Deployer {

        @Override
        public DeployOutcome deploy(BundleJar jar, Path file) {
            BundleContent content = new BundleContent(jar, Origin.FOLDER, file);
            if (starting || framework.find(jar.symbolicName()).filter(bundle -> !framework.mayStart(bundle)).isPresent()) {
                return load(content);
            }
            DeployOutcome outcome = updater.deploy(content);
            switch (outcome) {
                case DeployOutcome.Done _ -> failedJars.forget(jar.digest());
                case DeployOutcome.RolledBack back -> failedJars.add(List.of(jar.digest()), back.text());
                case DeployOutcome.Refused _ -> LOG.debug("deployment refused, nothing was started bundle={}", jar.text());
            }
            restartIfNeeded();
            return outcome;
        }

        @Override
        public DeployOutcome withdraw(String symbolicName) {
            DeployOutcome outcome = updater.withdraw(symbolicName);
            restartIfNeeded();
            return outcome;
        }
    }

    private DeployOutcome load(BundleContent content) {
        String text = content.jar().text();
        String reason = failedBefore.get(content.jar().digest());
        if (reason != null) {
            return new DeployOutcome.RolledBack(text + " is left out, because it failed before: " + reason + "; touch the file to try it again", Duration.ZERO);
        }
        Optional<String> refusal = updater.load(content);
        if (refusal.isPresent()) {
            return new DeployOutcome.Refused(text + " " + refusal.get());
        }
        loaded.add(content.jar().symbolicName());
        return new DeployOutcome.Done(text + " is in place and starts with the node", Duration.ZERO);
    }

    /** Restarts the process if that is the only way to remove what a failed version left behind. */
    private void restartIfNeeded() {
        updater.restartReason().ifPresent(reason -> {
            FailedJars.startAnew();
            health.fail(reason);
        });
    }

    @Override
    public DeployOutcome update(String bundle) {
        return onThread(() -> contents.current(bundle).map(now -> update(bundle, now.from(), now.origin()))
                .orElseGet(() -> new DeployOutcome.Refused("no bundle " + bundle + " was installed from a file")));
    }

    @Override
    public DeployOutcome update(String bundle, Path jar) {
        return onThread(() -> update(bundle, jar, Origin.OPERATOR));
    }

    private DeployOutcome update(String bundle, Path file, Origin origin) {
        try {
            BundleJar jar = jars.takeTrusted(file);
            Optional<String> mismatch = framework.mismatch(bundle, jar);
            if (mismatch.isPresent()) {
                return new DeployOutcome.Refused(file + " " + mismatch.get());
            }
            DeployOutcome outcome = updater.deploy(new BundleContent(jar, origin, file));
            restartIfNeeded();
            return outcome;
        } catch (IOException unreadable) {
            return new DeployOutcome.Refused(file + " cannot be read: " + unreadable.getMessage());
        } catch (InvalidJarException invalid) {
            return new DeployOutcome.Refused(file + " " + invalid.getMessage());
        }
    }

    private DeployOutcome onThread(Callable<DeployOutcome> work) {
        try {
            return thread.submit(work).get();
        } catch (ExecutionException failure) {
            throw new IllegalStateException("an update failed: " + failure.getCause(), failure.getCause());
        } catch (RejectedExecutionException rejected) {
            return new DeployOutcome.Refused("the node stops");
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return new DeployOutcome.Refused("interrupted; the change goes on");
        }
    }

    @Override
    public List<DeployedFile> files() {
        return folder.map(FolderWatcher::files).orElse(List.of());
    }

    /** No deployments while all bundles stop. */
    private void onBundleEvent(BundleEvent event) {
        bundlesChanged.set(true);
        if (event.getType() == BundleEvent.STOPPING && event.getBundle().getBundleId() == 0) {
            thread.shutdownNow();
        }
    }

    /** Starts no more deployments and interrupts the running one, because the node or the kernel's bundle stops. */
    @Override
    public void close() {
        bundles.removeFrameworkListener(frameworkListener);
        bundles.removeBundleListener(bundleListener);
        thread.shutdownNow();
        try {
            if (!thread.awaitTermination(END_MAX.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("a deployment does not end");
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
