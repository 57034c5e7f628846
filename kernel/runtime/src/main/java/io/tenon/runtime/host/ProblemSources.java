package io.tenon.runtime.host;

import io.tenon.api.deploy.BundleName;
import io.tenon.api.status.Lack;
import io.tenon.api.status.Problem;
import io.tenon.api.status.ProblemSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.util.tracker.ServiceTracker;

/** Collects what bundles report as services: each {@link ProblemSource}, and each {@link Lack} that keeps the client ports closed. Thread-safe. */
final class ProblemSources {
    private final ServiceTracker<ProblemSource, ProblemSource> sources;
    private final ServiceTracker<Lack, Lack> delays;

    /** The service of a bundle. Its mistakes do not reach the readers of the list. */
    record Source(Supplier<Optional<String>> bundle, ProblemSource service) {
        /** A failure of the source is a problem, because the member would otherwise seem healthy without the source's problems. */
        List<Problem> problems() {
            List<Problem> problems;
            try {
                problems = List.copyOf(service.problems());
                var _ = service.pending().isPresent();
            } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError failure) {
                String name = bundle.get().orElse("unknown");
                problems = List.of(new Problem(Problem.Kind.FAULT, name + "/problems", "the bundle " + name + " cannot report its problems: " + failure));
            }
            return problems.stream().map(problem -> problem.bundle().or(bundle).map(problem::ofBundle).orElse(problem)).toList();
        }

        Stream<String> pending() {
            try {
                return service.pending().stream();
            } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError reportedAsProblem) {
                return Stream.empty();
            }
        }
    }

    /** The framework ends the tracking when the kernel's bundle stops. */
    ProblemSources(BundleContext bundles) {
        sources = new ServiceTracker<>(bundles, ProblemSource.class, null);
        delays = new ServiceTracker<>(bundles, Lack.class, null);
        sources.open();
        delays.open();
    }

    List<Problem> problems() {
        List<Problem> problems = new ArrayList<>();
        delays.getTracked().forEach((reference, lack) -> problems.addAll(
                new Source(() -> name(reference.getBundle()), () -> List.of(Problem.of(Problem.Kind.MISSING, lack))).problems()));
        all().forEach(source -> problems.addAll(source.problems()));
        return problems;
    }

    List<String> pending() {
        return all().flatMap(Source::pending).toList();
    }

    private Stream<Source> all() {
        return sources.getTracked().entrySet().stream().map(entry -> new Source(() -> name(entry.getKey().getBundle()), entry.getValue()));
    }

    /** A service that is unregistered meanwhile has no bundle. */
    private static Optional<String> name(Bundle provider) {
        return Optional.ofNullable(provider).map(bundle -> BundleName.of(bundle.getHeaders("")::get, bundle.getLocation()).text());
    }
}
