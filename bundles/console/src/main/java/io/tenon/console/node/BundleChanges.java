package io.tenon.console.node;

import com.google.gson.JsonParser;
import io.tenon.api.command.OperatorCommands;
import io.tenon.api.deploy.BundleChoices;
import io.tenon.api.deploy.BundleChoices.Origin;
import io.tenon.api.deploy.ChoiceStatus.Scope;
import io.tenon.api.deploy.DeployOutcome;
import io.tenon.api.deploy.Deployments;
import io.tenon.api.deploy.PlannedBundle;
import io.tenon.api.deploy.PlannedBundle.JarSource;
import io.tenon.api.deploy.PlannedBundle.RunState;
import io.tenon.console.http.ApiException;
import io.tenon.console.http.Exchange;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.jar.JarFile;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;

/** Updates, starts and stops bundles. Thread-safe. */
public final class BundleChanges {
    private static final long MOST_JAR_BYTES = 256L << 20;
    private static final Set<String> NEEDED = Set.of("io.tenon.shell", "io.tenon.console", "org.apache.felix.gogo.runtime");

    private final Deployments deployments;
    private final BundleChoices choices;
    private final OperatorCommands commands;
    private final BundleContext bundles;
    /** Always the same file, so that a process that is killed during an upload leaves at most one. */
    private final Path upload;
    private final Semaphore uploading = new Semaphore(1);

    /** How a change has ended. */
    enum Result { DONE, REFUSED, ROLLED_BACK }

    /** @param temporary true if the change is done, and ends at the node's next start */
    record Outcome(Result outcome, String text, boolean temporary) {
    }

    /** The services that make the changes. */
    public record Services(Deployments deployments, BundleChoices choices, OperatorCommands commands) {
    }

    public BundleChanges(Services node, BundleContext bundles, Path dataDirectory) {
        deployments = node.deployments;
        choices = node.choices;
        commands = node.commands;
        this.bundles = bundles;
        upload = dataDirectory.resolve("member/tenon/console-upload.jar");
    }

    /** Installs the jar in the body, or replaces the bundle of its name with it. */
    public Object upload(Exchange exchange) throws Exception {
        Origin origin = origin(exchange);
        InputStream body = exchange.body(MOST_JAR_BYTES, "the limit for a jar");
        if (!uploading.tryAcquire()) {
            throw ApiException.unavailable("another jar is being deployed");
        }
        return detached(() -> {
            try {
                Files.copy(body, upload, StandardCopyOption.REPLACE_EXISTING);
                // The kernel keeps no jar that other users may write, which the umask may allow.
                Files.setPosixFilePermissions(upload, PosixFilePermissions.fromString("rw-------"));
                String bundle = symbolicName(upload);
                return outcome(choices.update(bundle, upload, origin), bundle, BundleChanges::hasTemporaryJar);
            } finally {
                try {
                    Files.deleteIfExists(upload);
                } finally {
                    uploading.release();
                }
            }
        });
    }

    private static String symbolicName(Path file) {
        try (JarFile jar = new JarFile(file.toFile())) {
            return Optional.ofNullable(jar.getManifest()).map(manifest -> manifest.getMainAttributes().getValue(Constants.BUNDLE_SYMBOLICNAME))
                    .orElseThrow(() -> ApiException.badRequest("this jar is no bundle: it has no Bundle-SymbolicName")).split(";", -1)[0].strip();
        } catch (IOException malformed) {
            throw ApiException.badRequest("this file is no complete jar: " + malformed.getMessage());
        }
    }

    /** Reads the jar of a bundle again. */
    public Object update(Exchange exchange) throws Exception {
        String bundle = exchange.text("bundle");
        Outcome outcome = detached(() -> outcome(deployments.update(bundle), bundle, BundleChanges::hasTemporaryJar));
        return outcome.outcome == Result.REFUSED && outcome.text.contains(upload.getFileName().toString())
                ? new Outcome(Result.REFUSED, "this bundle was uploaded, and its file is not kept; upload it again", false) : outcome;
    }

    /** Starts a bundle. One that is named by its symbolic name need not be installed yet. */
    public Object start(Exchange exchange) throws Exception {
        if (exchange.query().containsKey("bundle")) {
            return setState(exchange, choices::start);
        }
        long id = changeableId(exchange);
        return JsonParser.parseString(detached(() -> commands.startBundle(id)));
    }

    public Object stop(Exchange exchange) throws Exception {
        if (exchange.query().containsKey("bundle")) {
            return setState(exchange, choices::stop);
        }
        long id = changeableId(exchange);
        return JsonParser.parseString(detached(() -> commands.stopBundle(id)));
    }

    private Outcome setState(Exchange exchange, BiFunction<String, Origin, DeployOutcome> change) throws Exception {
        String bundle = exchange.text("bundle");
        Origin origin = origin(exchange);
        requireChangeable(bundle);
        return detached(() -> outcome(change.apply(bundle, origin), bundle, BundleChanges::hasTemporaryState));
    }

    private long changeableId(Exchange exchange) throws InterruptedException {
        long id = exchange.number("id");
        if (origin(exchange).isKept()) {
            throw ApiException.badRequest("keep needs the parameter bundle in the place of id");
        }
        Optional.ofNullable(bundles.getBundle(id)).map(Bundle::getSymbolicName).ifPresent(BundleChanges::requireChangeable);
        return id;
    }

    private static void requireChangeable(String bundle) {
        if (NEEDED.contains(bundle)) {
            throw ApiException.badRequest("the console needs this bundle, and could not start it again");
        }
    }

    private static Origin origin(Exchange exchange) throws InterruptedException {
        String user = exchange.caller().name();
        String author = user.isEmpty() ? "the console" : user + " in the console";
        return switch (exchange.text("keep")) {
            case "true" -> new Origin(Scope.KEPT, author);
            case "false", "" -> new Origin(Scope.UNTIL_RESTART, author);
            default -> throw ApiException.badRequest("keep is true or false");
        };
    }

    private static boolean hasTemporaryJar(PlannedBundle bundle) {
        return bundle.now().source() == JarSource.TEMPORARY;
    }

    private static boolean hasTemporaryState(PlannedBundle bundle) {
        return (bundle.now().state() == RunState.RUNNING) != (bundle.afterRestart().state() == RunState.RUNNING);
    }

    private Outcome outcome(DeployOutcome outcome, String bundle, Predicate<PlannedBundle> isTemporary) {
        return switch (outcome) {
            case DeployOutcome.Done done -> new Outcome(Result.DONE, done.text() + (done.took().isZero() ? "" : " after " + done.took().toMillis() + " ms"),
                    choices.bundles().stream().filter(planned -> planned.name().symbolicName().equals(bundle)).anyMatch(isTemporary));
            case DeployOutcome.Refused refused -> new Outcome(Result.REFUSED, refused.text(), false);
            case DeployOutcome.RolledBack back -> new Outcome(Result.ROLLED_BACK, back.text(), false);
        };
    }

    /** On a thread of its own: the change may stop this bundle, which interrupts the threads of its ports. */
    private static <T> T detached(Callable<T> change) throws Exception {
        FutureTask<T> task = new FutureTask<>(change);
        Thread.ofPlatform().daemon().name("tenon-console-deploy").start(task);
        try {
            return task.get();
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof Exception cause ? cause : failed;
        }
    }
}
