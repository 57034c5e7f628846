package io.tenon.backup;

import com.google.protobuf.ByteString;
import io.tenon.api.Slot;
import io.tenon.api.backup.BackupStatus;
import io.tenon.api.backup.Backups;
import io.tenon.api.backup.ChangeFeed;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.RetentionWait;
import io.tenon.api.encryption.EncryptableFile;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.history.KeyVersion;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import io.tenon.api.proposal.Proposals;
import io.tenon.api.status.Problem;
import io.tenon.api.status.ProblemSource;
import io.tenon.backup.archive.Lineage;
import io.tenon.backup.archive.RecoveredState;
import io.tenon.backup.archive.RecoveryPoint;
import io.tenon.backup.rules.BackupSettings;
import io.tenon.backup.rules.MemberKeys;
import io.tenon.backup.rules.Restrictions;
import io.tenon.spi.backup.BackupTargetProvider;
import io.tenon.spi.history.HistoryArchive;
import io.tenon.spi.history.HistoryKeeper;
import io.tenon.spi.storage.session.DiskSpace;
import io.tenon.spi.transport.PeerEndpoint;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** Runs the continuous backup, and offers it and the scheduled snapshots to the shell, the console and {@code history}. Thread-safe. */
@Component(service = {Backups.class, HistoryArchive.class, MetricSource.class, ProblemSource.class}, immediate = true)
public final class BackupService implements Backups, HistoryArchive, HistoryKeeper, MetricSource, ProblemSource {
    private static final String NOT_CONFIGURED = "this member has no continuous backup: start it with --tenon-backup-url";
    private static final String ADVICE = ". The member saves a new base if the current state is affected. The fault stays until the object is put back, "
            + "or --tenon-backup-keep has removed its time";

    private final SnapshotSchedule schedule;
    private final ChangeFeed feed;
    private final KeyFile keyFile;
    private final RetentionWait retentions;
    private final Optional<ContinuousBackup> continuous;
    private final Optional<KeyQuestions> keyQuestions;
    /** A recovery takes about 50 MiB of the heap, so those of operators take turns. */
    private final Semaphore recoveries = new Semaphore(1, true);
    private final List<ServiceRegistration<?>> registrations = new ArrayList<>();
    @Reference(policyOption = ReferencePolicyOption.GREEDY)
    private volatile List<BackupTargetProvider> providers = List.of();

    @Activate
    public BackupService(@Reference NodeConfig config, @Reference SnapshotSchedule schedule, @Reference PeerQuestions peers,
                         @Reference(target = Slot.TARGET) ChangeFeed feed, @Reference(target = Slot.TARGET) Proposals proposals,
                         @Reference(target = Slot.TARGET) KeyValues keys, @Reference Keyring keyring) {
        this.schedule = schedule;
        this.feed = feed;
        keyFile = schedule.keyFile();
        MemberState.DataDisk disk = () -> DiskSpace.of(config.dataDirectory()).usableBytes();
        retentions = new RetentionWait(config, InstantSource.system());
        Optional<BackupFlags> configured = BackupFlags.of(config, keyFile);
        keyQuestions = configured.map(peers::keyQuestions);
        continuous = configured.map(flags -> new ContinuousBackup(new TargetConnection(flags, () -> providers), new MemberState(feed, proposals, keys, disk),
                peers, keyring));
    }

    /** A keeper makes the keyspace check whether the member is behind, so there is none without a continuous backup. */
    @Activate
    void start(BundleContext bundles) {
        if (!keyFile.id().equals(MemberKeys.NO_KEY)) {
            registrations.add(bundles.registerService(PeerEndpoint.class, new TextEndpoint(KeyQuestions.PATH, _ -> Optional.of(KeyQuestions.answer(keyFile))),
                    new Hashtable<>()));
        }
        continuous.ifPresent(backup -> {
            registrations.add(bundles.registerService(HistoryKeeper.class, this, new Hashtable<>()));
            registrations.add(bundles.registerService(PeerEndpoint.class, new TextEndpoint(PeerQuestions.PATH, backup.driver()::answer), new Hashtable<>()));
            backup.start(this::restrictions, schedule::choices);
        });
    }

    private Restrictions restrictions() {
        return new Restrictions(feed.backlog().flatMap(backlog -> keyQuestions.orElseThrow().poll(backlog.node().memberId(), System.nanoTime())),
                retentions.former().stream().map(former -> BackupFlags.keep(former.config())).reduce(BackupSettings.Keep::longest));
    }

    @Deactivate
    void stop() {
        registrations.forEach(ServiceRegistration::unregister);
        registrations.clear();
        continuous.ifPresent(ContinuousBackup::close);
    }

    @Override
    public boolean followsDeletions() {
        return false;
    }

    @Override
    public void advanced(News news) {
        if (news.timing() == Timing.UNKNOWN) {
            continuous.ifPresent(backup -> backup.driver().lateUntil(news.revision()));
        }
    }

    /** The backup saves no values: the feed has the rows of all entries that fit into it. */
    @Override
    public CompletionStage<?> compacting(long revision) {
        return CompletableFuture.completedStage(revision);
    }

    @Override
    public boolean needsRevisions(long from, long to) {
        return feed.needsRevisions(from, to);
    }

    @Override
    public void report(MetricSink sink) {
        continuous.ifPresent(backup -> backup.report(sink));
    }

    @Override
    public List<Problem> problems() {
        return Stream.concat(continuous.stream().flatMap(backup -> backup.problems().stream().map(keyQuestions.orElseThrow()::classify)), schedule.problems())
                .toList();
    }

    @Override
    public Optional<String> pending() {
        return continuous.flatMap(ContinuousBackup::pending);
    }

    @Override
    public BackupStatus status() {
        return new BackupStatus(continuous.map(ContinuousBackup::status), schedule.status());
    }

    @Override
    public CompletionStage<String> save() {
        Optional<CompletionStage<String>> base = continuous.map(backup -> backup.driver().save().thenApply(file -> "saved a base at revision " + file.revision()));
        Optional<CompletionStage<String>> snapshot = schedule.saveNow().map(saved -> saved.thenApply(file -> "saved the snapshot " + file));
        return Stream.concat(base.stream(), snapshot.stream()).reduce((first, second) -> first.thenCombine(second, (one, other) -> one + ", and " + other))
                .orElseGet(() -> CompletableFuture.failedStage(new IOException(NOT_CONFIGURED + ", or with --tenon-snapshot-every")));
    }

    @Override
    public CompletionStage<String> verify() {
        return continuous.map(backup -> backup.driver().verify().thenCompose(result -> result.failure()
                        .map(failure -> CompletableFuture.<String>failedStage(new IOException("the verification has failed: " + failure + ADVICE)))
                        .orElseGet(() -> CompletableFuture.completedStage("all objects are intact, and the state recovered at revision "
                                + result.point().revision() + " has the hash of this member's"))))
                .orElseGet(() -> CompletableFuture.failedStage(new IOException(NOT_CONFIGURED)));
    }

    @Override
    public boolean isConfigured() {
        return continuous.isPresent();
    }

    @Override
    public List<BackupStatus.Snapshot> listSnapshots() throws IOException {
        return schedule.snapshots();
    }

    @Override
    public EncryptableFile snapshotAt(Path file) throws IOException {
        return keyFile.snapshotAt(file);
    }

    @Override
    public boolean covers(long firstRevision, long lastRevision) {
        return continuous.filter(backup -> backup.covers(firstRevision, lastRevision)).isPresent();
    }

    @Override
    public Keys keysAt(long revision, ByteString prefix, Consumer<String> progress) throws IOException {
        return open(progress, lineage -> lineage.stateAt(new RecoveryPoint.Revision(revision), prefix));
    }

    @Override
    public Keys keysAt(Instant time, ByteString prefix, Consumer<String> progress) throws IOException {
        return open(progress, lineage -> lineage.stateAt(new RecoveryPoint.Time(time), prefix));
    }

    @Override
    public Keys deleted(HistoryArchive.Deletion deletion, Consumer<String> progress) throws IOException {
        return open(progress, lineage -> lineage.deleted(deletion));
    }

    @Override
    public List<KeyVersion> versions(ByteString key, int maxVersions, Consumer<String> progress) throws IOException {
        awaitTurn(progress);
        try {
            return lineage(progress).versions(key, maxVersions);
        } finally {
            recoveries.release();
        }
    }

    @Override
    public void replay(long firstRevision, long lastRevision, Rows rows, Consumer<String> progress) throws IOException {
        awaitTurn(progress);
        try {
            lineage(progress).replay(firstRevision, lastRevision, rows);
        } finally {
            recoveries.release();
        }
    }

    @Override
    public Search search(Predicate<ByteString> keys, Predicate<KeyValue> versions, Consumer<String> progress) throws IOException {
        awaitTurn(progress);
        try {
            return lineage(progress).searchVersions(keys, versions);
        } finally {
            recoveries.release();
        }
    }

    private Lineage lineage(Consumer<String> progress) throws IOException {
        return continuous.orElseThrow(() -> new IOException(NOT_CONFIGURED)).lineage(progress);
    }

    private void awaitTurn(Consumer<String> progress) throws InterruptedIOException {
        try {
            while (!recoveries.tryAcquire(1, TimeUnit.SECONDS)) {
                progress.accept("waiting for another command that reads the backup");
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("cancelled");
        }
    }

    /** Recovers a state. */
    private interface Reading {
        RecoveredState from(Lineage lineage) throws IOException;
    }

    private Keys open(Consumer<String> progress, Reading reading) throws IOException {
        awaitTurn(progress);
        try {
            return new RecoveredKeys(reading.from(lineage(progress)));
        } catch (IOException | RuntimeException failure) {
            recoveries.release();
            throw failure;
        }
    }

    /** Holds the turn of a recovery until it is closed. */
    private final class RecoveredKeys implements Keys {
        private final RecoveredState state;
        private Optional<RecoveredState.Keys> keys = Optional.empty();
        private boolean isClosed;

        RecoveredKeys(RecoveredState state) {
            this.state = state;
        }

        @Override
        public Optional<Key> next() throws IOException {
            if (keys.isEmpty()) {
                keys = Optional.of(state.keys());
            }
            Optional<RecoveredState.Key> next = keys.get().next();
            return next.isEmpty() ? Optional.empty() : Optional.of(new Key(KeyValue.parseFrom(next.get().kv()), next.get().deletedAgain()));
        }

        @Override
        public long revision() {
            return state.point().revision();
        }

        @Override
        public List<String> warnings() {
            return state.warnings();
        }

        @Override
        public void close() throws IOException {
            if (!isClosed) {
                isClosed = true;
                recoveries.release();
                keys.ifPresent(RecoveredState.Keys::close);
                state.close();
            }
        }
    }
}
