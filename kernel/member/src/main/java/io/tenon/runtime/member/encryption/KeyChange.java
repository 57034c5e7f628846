package io.tenon.runtime.member.encryption;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.encryption.EncryptionStatus;
import io.tenon.api.encryption.KeyFlags;
import io.tenon.api.encryption.KeyRecord;
import io.tenon.api.encryption.KeyRecord.RecordedKey;
import io.tenon.api.status.Problem;
import io.tenon.api.status.ProblemSource;
import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.folder.DataDirectory;
import io.tenon.runtime.member.seat.DeployedProviders;
import io.tenon.runtime.member.swap.EngineSwapService;
import io.tenon.spi.storage.StorageEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries a change of the key through in a running member, and reports on it (ADR 102). It also notices when a key's file is lost, while the operator can still
 * change to another key. The work belongs to the thread {@code tenon-keys}, which a member without encryption never starts. Any thread may call the methods.
 */
public final class KeyChange implements EncryptionStatus.Source, ProblemSource {
    private static final Logger LOG = LoggerFactory.getLogger(KeyChange.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);
    private static final Duration MAX_RETRY_DELAY = Duration.ofMinutes(5);
    /** A bundle that is being replaced fails a pass for a moment, which is no problem of the member. */
    private static final int MAX_QUIET_FAILURES = 2;

    private final DirectoryKeys keys;
    private final FileRewrite.Host host;
    private final Semaphore wakeUps = new Semaphore(0);
    /** By subject. */
    private final Map<String, String> problems = new ConcurrentSkipListMap<>();
    /** The time at which each key's file had changed when it last had that key. */
    private final Map<RecordedKey, FileTime> checkedFiles = new HashMap<>();
    private volatile String nextSource;
    private volatile Optional<NodeParts> node = Optional.empty();
    private volatile String progress = "waiting for the member to start";
    /** The {@link DirectoryKeys.State#changes} for which all files are rewritten, and for which no copy is left either. */
    private long rewritten = -1;
    private volatile long complete = -1;
    private volatile int failures;
    private Optional<Thread> thread = Optional.empty();

    public KeyChange(NodeConfig config, DirectoryKeys keys, EngineSwapService swaps, DeployedProviders providers) {
        this.keys = keys;
        host = new FileRewrite.Host(DataDirectory.of(config), swaps, providers, config.timing().election());
        nextSource = KeyFlags.source(config);
    }

    /** The member runs. */
    public void started(NodeParts parts) {
        node = Optional.of(parts);
        wake();
    }

    /**
     * Puts the key of the flag in force, or leaves that to the start of the member. Blocks while the key is read.
     *
     * @throws BadFlagException it cannot be used; nothing has changed
     */
    public void followFlags() {
        try {
            for (NodeParts parts : node.filter(_ -> keys.isPending()).stream().toList()) {
                keys.follow(engines(parts));
            }
        } catch (IOException unusable) {
            throw BadFlagException.refused(unusable.getMessage());
        }
        wake();
    }

    private List<StorageEngine> engines(NodeParts parts) throws IOException {
        Optional<String> previous = parts.generations().previous().map(kept -> kept.store().engine());
        return Stream.concat(Stream.of(parts.generations().present()),
                host.providers().all(StorageEngine.class).stream().filter(engine -> previous.equals(Optional.of(engine.id())))).toList();
    }

    /** Takes the flags that the next start will have, after they were saved. Blocks on the disk. */
    public void followNextStart(NodeConfig next) {
        nextSource = KeyFlags.source(next);
        try {
            keys.settle(nextSource);
        } catch (IOException unwritable) {
            LOG.debug("the next step records the lasting key, or reports this failure", unwritable);
        }
        wake();
    }

    /** True if the flag names a key that is not in force, and the next start will have it too. */
    public boolean isLastingChangePending() {
        return keys.isPending(nextSource);
    }

    /** Looks for work at once. */
    public synchronized void wake() {
        if (thread.isEmpty() && node.isPresent() && (keys.isPending() || !keys.state().record().equals(KeyRecord.PLAIN))) {
            thread = Optional.of(Thread.ofPlatform().daemon().name("tenon-keys").start(this::run));
        }
        wakeUps.drainPermits();
        wakeUps.release();
    }

    /** Ends the work before the member stops. An interrupt would close the files that the thread shares with it. */
    public void stopping() {
        node = Optional.empty();
        wake();
    }

    private void run() {
        try {
            for (Optional<NodeParts> parts = node; parts.isPresent(); parts = node) {
                step(parts.get());
                long delaySeconds = failures == 0 ? CHECK_INTERVAL.toSeconds()
                        : Math.min(1L << Math.min(failures - 1, Integer.SIZE), MAX_RETRY_DELAY.toSeconds());
                if (wakeUps.tryAcquire(delaySeconds, TimeUnit.SECONDS)) {
                    LOG.debug("the keys or the flags have changed");
                }
            }
        } catch (InterruptedException ending) {
            Thread.currentThread().interrupt();
        }
    }

    private void step(NodeParts parts) throws InterruptedException {
        try {
            checkFiles();
            if (keys.isPending()) {
                keys.follow(engines(parts));
            }
            if (keys.isPending()) {
                throw new IOException("no bundle provides the cipher, so the member goes on with " + keys.state().record().current().describe());
            }
            keys.settle(nextSource);
            rewrite(parts, keys.state());
            failures = 0;
            problems.remove("change");
        } catch (CancellationException outdated) {
            wake();
        } catch (IOException | RuntimeException failure) {
            String reason = failure instanceof IOException ? failure.getMessage() : failure.toString();
            progress = "trying again, because " + reason;
            failures = failures + 1;
            if (node.isPresent() && failures > MAX_QUIET_FAILURES && problems.put("change", "the change of the encryption key is not finished: " + reason) == null) {
                LOG.warn("the change of the key fails, and is tried again", failure);
            }
        }
    }

    private void rewrite(NodeParts parts, DirectoryKeys.State state) throws IOException, InterruptedException {
        if (state.record().former().isEmpty()) {
            return;
        }
        if (rewritten != state.changes()) {
            problems.remove("copies");
            new FileRewrite(parts, host, activity -> progress = activity, () -> node.isEmpty() || keys.state().changes() != state.changes()).run();
            rewritten = state.changes();
        }
        List<Path> copies = FileRewrite.copies(host.data(), state.record().current());
        if (!copies.isEmpty()) {
            progress = "these copies of earlier data are not rewritten; remove them: " + copies.stream().map(Path::toString).collect(Collectors.joining(", "));
            problems.compute("copies", (_, _) -> keys.state().record().isTemporary() ? null : progress);
            return;
        }
        problems.remove("copies");
        if (complete != rewritten) {
            LOG.info("all files have the current key key={}", state.record().current().id());
        }
        complete = rewritten;
        keys.dropFormerKeys(rewritten);
    }

    private void checkFiles() {
        List<RecordedKey> inFiles = keys.state().record().all().filter(key -> key.isKey() && KeyFlags.scheme(key.source()).isEmpty()).toList();
        checkedFiles.keySet().retainAll(inFiles);
        Optional<String> lost = inFiles.stream().flatMap(key -> check(key).map(reason -> "the next start needs the key " + key.id() + ", but " + reason
                + ". Put that key back, or change to a new file while the member runs").stream()).findFirst();
        problems.compute("file", (_, _) -> lost.orElse(null));
    }

    private Optional<String> check(RecordedKey key) {
        FileTime changed = FileTime.fromMillis(Path.of(key.source()).toFile().lastModified());
        Optional<String> problem = changed.equals(checkedFiles.get(key)) && Files.isReadable(Path.of(key.source())) ? Optional.empty() : keys.fileProblem(key);
        checkedFiles.compute(key, (_, _) -> problem.isEmpty() ? changed : null);
        return problem;
    }

    @Override
    public EncryptionStatus read() {
        DirectoryKeys.State state = keys.state();
        return new EncryptionStatus(state.record(), Optional.of(progress).filter(_ -> !state.record().former().isEmpty() && complete != state.changes()));
    }

    @Override
    public List<Problem> problems() {
        return problems.entrySet().stream().map(problem -> new Problem(Problem.Kind.PROTECTION, "encryption/" + problem.getKey(), problem.getValue())).toList();
    }

    /** A rollout's trial waits until a failure has passed or is a problem. It does not wait for the rewrite of a large store. */
    @Override
    public Optional<String> pending() {
        return Optional.of("the change of the encryption key").filter(_ -> (keys.isPending() || failures > 0) && !problems.containsKey("change"));
    }
}
