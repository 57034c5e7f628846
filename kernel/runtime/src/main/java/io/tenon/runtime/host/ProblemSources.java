package io.tenon.runtime.host;

import io.tenon.api.deploy.BundleName;
import io.tenon.api.status.BundleFaults;
import io.tenon.api.status.Lack;
import io.tenon.api.status.Problem;
import io.tenon.api.status.ProblemSource;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Filter;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.util.tracker.ServiceTracker;

/**
 * Collects what bundles report as services: each {@link ProblemSource}, and each {@link Lack} that keeps the client ports closed. A source that fails is itself
 * a problem, because the member would otherwise seem healthy. Thread-safe.
 */
final class ProblemSources {
    /** Prometheus gives a whole scrape 10 s by default. */
    private static final Duration ADDED_SOURCE_TIMEOUT = Duration.ofSeconds(3);

    private final ServiceTracker<Object, Source> sources;

    /** The answer of one source. Each problem names a bundle. */
    record Reading(List<Problem> problems, Optional<String> pending) {
        static Reading of(String bundle, ProblemSource source) {
            try {
                return new Reading(source.problems().stream().map(problem -> problem.ofBundle(problem.bundle().orElse(bundle))).toList(),
                        source.pending().map(String::strip));
            } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError failure) {
                return failed(bundle, failure.toString());
            }
        }

        static Reading failed(String bundle, String reason) {
            var problem = new Problem(Problem.Kind.FAULT, bundle + "/problems", "the bundle " + bundle + " cannot report its problems: " + reason);
            return new Reading(List.of(problem.ofBundle(bundle)), Optional.empty());
        }
    }

    /** The service of one bundle. */
    interface Source {
        /** Begins a reading. The result waits for it, and throws nothing. */
        Supplier<Reading> begin();
    }

    /** Reads the source of an added bundle on another thread. If it blocked its callers, a few scrapes would take the threads of the probes. */
    static final class AddedSource implements Source {
        private final String bundle;
        private final ProblemSource service;
        private final Duration timeout;
        private CompletableFuture<Reading> call = CompletableFuture.completedFuture(new Reading(List.of(), Optional.empty()));
        private CompletableFuture<Reading> answer = call;

        AddedSource(String bundle, ProblemSource service, Duration timeout) {
            this.bundle = bundle;
            this.service = service;
            this.timeout = timeout;
        }

        /** Callers share a call that is under way, so a source that never returns costs one thread and one timeout. */
        @Override
        public synchronized Supplier<Reading> begin() {
            if (call.isDone()) {
                call = CompletableFuture.supplyAsync(() -> Reading.of(bundle, service), Thread.ofPlatform().daemon().name("tenon-problems")::start);
                answer = call.exceptionally(failure -> Reading.failed(bundle, String.valueOf(failure.getCause())))
                        .completeOnTimeout(Reading.failed(bundle, "it does not answer"), timeout.toNanos(), TimeUnit.NANOSECONDS);
            }
            return answer::join;
        }
    }

    ProblemSources(BundleContext bundles) {
        sources = new ServiceTracker<>(bundles, filter(), null) {
            @Override
            public Source addingService(ServiceReference<Object> reference) {
                // A service that is unregistered meanwhile has no bundle, and one that cannot be created is null.
                return Optional.ofNullable(reference.getBundle())
                        .flatMap(bundle -> Optional.ofNullable(bundles.getService(reference)).map(service -> source(bundle, service))).orElse(null);
            }
        };
        sources.open();
    }

    /** Called while the kernel's bundle is still valid, because it provides sources itself. */
    void close() {
        sources.close();
    }

    private static Filter filter() {
        try {
            return FrameworkUtil.createFilter("(|(objectClass=" + ProblemSource.class.getName() + ")(objectClass=" + Lack.class.getName() + "))");
        } catch (InvalidSyntaxException bug) {
            throw new IllegalStateException(bug);
        }
    }

    private static Source source(Bundle bundle, Object service) {
        String name = BundleName.of(bundle.getHeaders("")::get, bundle.getLocation()).text();
        if (service instanceof Lack lack) {
            return () -> () -> Reading.of(name, () -> List.of(Problem.of(Problem.Kind.MISSING, lack)));
        }
        var source = (ProblemSource) service;
        return BundleFaults.isAdded(bundle.getLocation()) ? new AddedSource(name, source, ADDED_SOURCE_TIMEOUT) : () -> () -> Reading.of(name, source);
    }

    /** In the order in which the services were registered. */
    Stream<Reading> read() {
        return sources.getTracked().values().stream().map(Source::begin).toList().stream().map(Supplier::get);
    }
}
