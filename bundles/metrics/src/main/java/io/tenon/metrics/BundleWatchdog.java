package io.tenon.metrics;

import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import io.tenon.api.status.BundleFaults;
import io.tenon.api.status.Problem;
import io.tenon.api.status.ProblemSource;
import io.tenon.metrics.ThreadWatch.ThreadSample;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.util.tracker.BundleTracker;

/**
 * Names the added bundle that has caused a fault (ADR 91). It receives the reports of {@link BundleFaults}, and samples threads for {@link ThreadWatch}. It has
 * a thread only while an added bundle runs, or has left a thread behind. Thread-safe; a report never waits for a sample.
 */
@Component(service = {ProblemSource.class, MetricSource.class}, immediate = true)
public final class BundleWatchdog implements BundleFaults.Recorder, ProblemSource, MetricSource {
    /** Framework property for tests: a blocked or leaked thread is reported after at most so many milliseconds. */
    private static final String MAX_TIMEOUT_PROPERTY = "tenon.watchdog.millis";
    /** How often all threads of the node are sampled. Suspects are sampled more often. */
    private static final Duration SCAN_INTERVAL = Duration.ofSeconds(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);

    private final Map<Bundle, AddedBundle> running = new ConcurrentHashMap<>();
    private final FaultLog log = new FaultLog();
    private final BundleTracker<AddedBundle> tracker;
    private final Runnable unsubscribe;
    /** This field and the following ones are guarded by this object. */
    private final ThreadWatch watch;
    private Optional<Thread> sampler = Optional.empty();
    private long scannedNanos = System.nanoTime();
    private boolean closed;

    @Activate
    public BundleWatchdog(BundleContext context) {
        watch = new ThreadWatch(Optional.ofNullable(context.getProperty(MAX_TIMEOUT_PROPERTY)).map(Long::valueOf).map(Duration::ofMillis)
                .orElse(ThreadWatch.WORKER_TIMEOUT));
        tracker = new BundleTracker<>(context, Bundle.STARTING | Bundle.ACTIVE | Bundle.STOPPING, null) {
            @Override
            public AddedBundle addingBundle(Bundle bundle, BundleEvent event) {
                return AddedBundle.isAdded(bundle) ? onStart(bundle, AddedBundle.read(bundle)) : null;
            }

            @Override
            public void removedBundle(Bundle bundle, BundleEvent event, AddedBundle stopped) {
                onStop(bundle, stopped);
            }
        };
        tracker.open();
        unsubscribe = BundleFaults.subscribe(this);
    }

    private synchronized AddedBundle onStart(Bundle bundle, AddedBundle added) {
        running.put(bundle, added);
        if (sampler.isEmpty() && !closed) {
            sampler = Optional.of(Thread.ofPlatform().daemon().name("tenon-bundle-watchdog").start(this::sampleUntilIdle));
        }
        return added;
    }

    private synchronized void onStop(Bundle bundle, AddedBundle stopped) {
        if (!closed) {
            List<Thread> threads = threads();
            scan(threads);
            threads.forEach(thread -> watch.suspectLeaked(sample(thread), stopped));
        }
        running.remove(bundle);
        log.forget(stopped.name());
    }

    private void sampleUntilIdle() {
        try {
            for (Optional<Duration> pause = Optional.of(SCAN_INTERVAL); pause.isPresent(); pause = step()) {
                Thread.sleep(pause.get());
            }
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the time until the next step; empty if there is nothing to watch. */
    private synchronized Optional<Duration> step() {
        if (closed || running.isEmpty() && watch.isEmpty()) {
            sampler = Optional.empty();
            return Optional.empty();
        }
        List<Thread> threads = threads();
        watch.step(id -> threads.stream().filter(thread -> thread.threadId() == id).findFirst().map(BundleWatchdog::sample)).forEach(log::addThread);
        if (System.nanoTime() - scannedNanos >= SCAN_INTERVAL.toNanos()) {
            scan(threads);
        }
        return Optional.of(watch.hasUnconfirmed() ? ThreadWatch.INTERVAL : SCAN_INTERVAL);
    }

    private void scan(List<Thread> threads) {
        scannedNanos = System.nanoTime();
        threads.stream().filter(thread -> ThreadWatch.isWatched(thread.getName())).forEach(thread -> watch.suspectBlocked(sample(thread), running.values()));
    }

    /** The platform threads of the process, without the cost of their stacks. */
    private static List<Thread> threads() {
        ThreadGroup root = Thread.currentThread().getThreadGroup();
        while (root.getParent() != null) {
            root = root.getParent();
        }
        Thread[] all = new Thread[2 * root.activeCount()];
        return Arrays.asList(all).subList(0, root.enumerate(all));
    }

    private static ThreadSample sample(Thread thread) {
        return new ThreadSample(thread.threadId(), thread.getName(), thread.getState(), List.of(thread.getStackTrace()),
                ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId()));
    }

    @Override
    public Optional<String> record(BundleFaults.Kind kind, Optional<Class<?>> service, Throwable failure) {
        if (running.isEmpty()) {
            return Optional.empty();
        }
        Optional<AddedBundle> faulty = service.isPresent() ? AddedBundle.loading(service.get()).map(running::get)
                : AddedBundle.throwing(failure, running.values());
        faulty.ifPresent(bundle -> log.add(bundle.name(), kind, failure));
        return faulty.map(AddedBundle::name);
    }

    @Override
    public synchronized List<Problem> problems() {
        return log.problems(watch.faults());
    }

    @Override
    public void report(MetricSink sink) {
        log.report(sink);
    }

    @Deactivate
    void stop() throws InterruptedException {
        unsubscribe.run();
        Optional<Thread> last;
        synchronized (this) {
            closed = true;
            last = sampler;
        }
        tracker.close();
        if (last.isPresent()) {
            last.get().interrupt();
            last.get().join(STOP_TIMEOUT.toMillis());
        }
    }
}
