package io.tenon.console.node;

import com.google.gson.JsonParser;
import io.tenon.api.command.OperatorCommands;
import io.tenon.api.deploy.DeployOutcome;
import io.tenon.api.deploy.Deployments;
import io.tenon.console.http.ApiException;
import io.tenon.console.http.Exchange;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.jar.JarFile;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;

/** Updates, starts and stops bundles. Thread-safe. */
public final class BundleChanges {
    private static final long MOST_JAR_BYTES = 256L << 20;
    private static final Set<String> NEEDED = Set.of("io.tenon.shell", "io.tenon.console");

    private final Deployments deployments;
    private final OperatorCommands commands;
    private final BundleContext bundles;
    /** Always the same file, so that a process that is killed during an upload leaves at most one. */
    private final Path upload;
    private final Semaphore uploading = new Semaphore(1);

    /** How an update has ended. */
    enum Result { DONE, REFUSED, ROLLED_BACK }

    record Outcome(Result outcome, String text) {
    }

    public BundleChanges(Deployments deployments, OperatorCommands commands, BundleContext bundles, Path dataDirectory) {
        this.deployments = deployments;
        this.commands = commands;
        this.bundles = bundles;
        upload = dataDirectory.resolve("member/tenon/console-upload.jar");
    }

    /** Installs the jar in the body, or replaces the bundle of its name with it. */
    public Object upload(Exchange exchange) throws Exception {
        InputStream body = exchange.body(MOST_JAR_BYTES, "the limit for a jar");
        if (!uploading.tryAcquire()) {
            throw ApiException.unavailable("another jar is being deployed");
        }
        return detached(() -> {
            try {
                Files.copy(body, upload, StandardCopyOption.REPLACE_EXISTING);
                return outcome(deployments.update(symbolicName(upload), upload));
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
        Outcome outcome = detached(() -> outcome(deployments.update(bundle)));
        return outcome.outcome == Result.REFUSED && outcome.text.contains(upload.getFileName().toString())
                ? new Outcome(Result.REFUSED, "this bundle was uploaded, and its file is not kept; upload it again") : outcome;
    }

    public Object start(Exchange exchange) throws Exception {
        long id = changeableId(exchange);
        return JsonParser.parseString(detached(() -> commands.startBundle(id)));
    }

    public Object stop(Exchange exchange) throws Exception {
        long id = changeableId(exchange);
        return JsonParser.parseString(detached(() -> commands.stopBundle(id)));
    }

    private long changeableId(Exchange exchange) {
        long id = exchange.number("id");
        if (Optional.ofNullable(bundles.getBundle(id)).map(Bundle::getSymbolicName).filter(NEEDED::contains).isPresent()) {
            throw ApiException.badRequest("the console needs this bundle, and could not start it again");
        }
        return id;
    }

    private static Outcome outcome(DeployOutcome outcome) {
        return switch (outcome) {
            case DeployOutcome.Done done -> new Outcome(Result.DONE, done.text() + " after " + done.took().toMillis() + " ms");
            case DeployOutcome.Refused refused -> new Outcome(Result.REFUSED, refused.text());
            case DeployOutcome.RolledBack back -> new Outcome(Result.ROLLED_BACK, back.text());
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
