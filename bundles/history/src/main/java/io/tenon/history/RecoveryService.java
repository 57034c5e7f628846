package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.StatusCode;
import io.tenon.api.auth.Gate;
import io.tenon.api.call.Client;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.ClientCalls;
import io.tenon.api.cluster.Cluster;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.contract.Contracts;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.history.ChangeAuthors;
import io.tenon.api.history.DecodedValue;
import io.tenon.api.history.DeletedGroup;
import io.tenon.api.history.DeletionAuthors;
import io.tenon.api.history.KeyRecovery;
import io.tenon.api.history.KeyVersion;
import io.tenon.api.history.PurgeRequest;
import io.tenon.api.history.PurgeResult;
import io.tenon.api.history.RestoreListener;
import io.tenon.api.history.RestoreOptions;
import io.tenon.api.history.RestoreRequest;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.api.history.RestoreResult;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.lease.Leases;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import io.tenon.api.proposal.Proposals;
import io.tenon.api.swap.EngineSwaps;
import io.tenon.history.DeletedGroups.Group;
import io.tenon.spi.encryption.KeyFollower;
import io.tenon.spi.history.HistoryArchive;
import io.tenon.spi.history.HistoryKeeper;
import io.tenon.spi.history.KeyInterpreter;
import io.tenon.spi.transport.LocalMember;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerBook;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerEndpoint;
import io.tenon.spi.transport.PeerLinks;
import io.tenon.spi.transport.PeerRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Restores keys for the shell and others, and connects the parts of this bundle. Thread-safe. */
@Component(service = {KeyRecovery.class, HistoryKeeper.class, KeyFollower.class, MetricSource.class, PeerEndpoint.class}, immediate = true)
public final class RecoveryService implements KeyRecovery, HistoryKeeper, KeyFollower, MetricSource, PeerEndpoint {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveryService.class);
    private static final Duration DELETED_LISTING_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration RESTORE_LISTING_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration QUORUM_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration RECORDING_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RECORDING_BEFORE_WRITE_TIMEOUT = Duration.ofSeconds(60);
    /** The default age of the recycle bin, which the other members may have. */
    private static final Duration MIN_GAP_AGE = Duration.ofDays(1);
    private static final String STILL_RECORDING = "this member has not recorded all deletions yet";

    private final RetryingHistory history;
    private final ChangeAuthors authors;
    private final GroupAuthors groupAuthors;
    private final NodeRequests node;
    private final ClientCalls calls;
    private final RecorderThread recorder;
    private final ClusterPurge purge;
    private final PurgeEndpoint purgeEndpoint;
    private final Path folder;
    private final Duration gapAge;
    private final ReentrantLock objectsTurn = new ReentrantLock();
    private final List<KeyInterpreter> interpreters = new CopyOnWriteArrayList<>();
    private final List<HistoryArchive> archives = new CopyOnWriteArrayList<>();
    private final ScheduledSnapshots snapshots = new ScheduledSnapshots();
    private final SnapshotLister lister = new SnapshotLister(this::listSnapshots);
    private final GroupRetention retention = new GroupRetention();
    /** Deleted secrets must leave the disk in time, even if no compaction comes. */
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().name("tenon-history-age").factory());

    @Activate
    public RecoveryService(@Reference(target = Slot.TARGET) KeyHistory keyspace, @Reference(target = Slot.TARGET) KeyValues keys,
                           @Reference(target = Slot.TARGET) Leases leases, @Reference(target = Slot.TARGET) Proposals proposals,
                           @Reference(target = Slot.TARGET) Gate gate, @Reference(target = Slot.TARGET) LoopHost host, @Reference NodeConfig config,
                           @Reference Contracts contracts, @Reference(target = Slot.TARGET) ClientCalls calls, @Reference LocalMember self,
                           @Reference(target = Slot.TARGET) PeerBook book, @Reference(target = Slot.TARGET) PeerCalls peerCalls,
                           @Reference(target = Slot.TARGET) PeerLinks links, @Reference(target = Slot.TARGET) EngineSwaps swaps,
                           @Reference(target = Slot.TARGET) Cluster cluster, @Reference Keyring keyring) {
        this.calls = calls;
        history = new RetryingHistory(keyspace);
        authors = contracts.slot(ChangeAuthors.class);
        groupAuthors = new GroupAuthors(authors, history);
        node = new NodeRequests(new NodeRequests.Services(keys, leases, proposals, gate), config);
        folder = RecorderThread.folder(config);
        gapAge = Collections.max(List.of(MIN_GAP_AGE, config.duration("tenon-recycle-bin-age")));
        Interpretation interpretation = new Interpretation(this::interpreter, history, node::read);
        recorder = new RecorderThread(host, () -> RecorderThread.open(interpretation, node, config, keyring));
        purge = new ClusterPurge(new ClusterPurge.Member(config.name(), config.dataDirectory().toAbsolutePath(), this::awaitDeletions,
                this::archive, this::snapshotsForRestore, () -> config.flags().getOrDefault("tenon-snapshot-dir", ""), swaps::previous,
                () -> archives.isEmpty() && ClusterPurge.asksForBackup(config.flags()), BackupKeys.Access.of(archives)),
                recorder, new PeerPurges(self, book, peerCalls, links, cluster));
        purgeEndpoint = new PurgeEndpoint(self, purge::runForPeer);
        timer.scheduleWithFixedDelay(this::expire, 1, 1, TimeUnit.MINUTES);
    }

    /** Runs on the timer, so that the recorder never waits for the folder of snapshots. */
    private void expire() {
        recorder.expire();
        try {
            if (recorder.opened().filter(open -> !open.recorder().groups().isEmpty()).isPresent()) {
                recorder.forget(retention.round(List.copyOf(archives), lister.list(DELETED_LISTING_TIMEOUT), history.revision()));
            }
        } catch (RuntimeException failure) {
            LOG.warn("old records of deletions stay, because their sources cannot be listed", failure);
        }
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addInterpreter(KeyInterpreter interpreter) {
        interpreters.add(interpreter);
    }

    void removeInterpreter(KeyInterpreter interpreter) {
        interpreters.remove(interpreter);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addArchive(HistoryArchive archive) {
        archives.add(archive);
    }

    void removeArchive(HistoryArchive archive) {
        archives.remove(archive);
    }

    private Optional<HistoryArchive> archive() {
        return archives.stream().filter(HistoryArchive::isConfigured).findFirst();
    }

    private ScheduledSnapshots.Listing listSnapshots() {
        return snapshots.list(archives, recorder.await().times(), history.revision());
    }

    private ScheduledSnapshots.Listing snapshotsForRestore() {
        return lister.list(RESTORE_LISTING_TIMEOUT).orElseGet(() -> new ScheduledSnapshots.Listing(List.of(),
                List.of("the folder of scheduled snapshots has not answered within " + RESTORE_LISTING_TIMEOUT.toSeconds() + " seconds")));
    }

    private Optional<KeyInterpreter> interpreter() {
        return interpreters.stream().findFirst();
    }

    @Deactivate
    void deactivate() throws InterruptedException {
        timer.shutdownNow();
        purgeEndpoint.close();
        history.stopRetrying();
        recorder.close();
    }

    @Override
    public void advanced(News news) {
        recorder.record(news);
    }

    @Override
    public CompletionStage<?> compacting(long revision) {
        return recorder.save(revision);
    }

    @Override
    public String folder() {
        return folder.getFileName().toString();
    }

    @Override
    public void rewrite() throws IOException {
        try {
            recorder.followKey();
        } catch (RefusedException unusable) {
            throw new IOException(unusable.getMessage(), unusable);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new IOException("the rewriting of the recycle bin was interrupted", stopping);
        }
    }

    @Override
    public void report(MetricSink sink) {
        bin().ifPresent(bin -> {
            sink.gauge("tenon_recycle_bin_bytes", "Size of the saved values of deleted keys.", bin.sizeBytes());
            sink.gauge("tenon_recycle_bin_limit_bytes", "The oldest saved values are removed beyond this size.", bin.limitBytes());
            sink.gauge("tenon_recycle_bin_keys", "Deleted keys whose values are saved.", bin.keys());
        });
        recorder.opened().map(open -> open.recorder().changes().bin().size()).ifPresent(changes -> {
            sink.gauge("tenon_recycle_bin_changes_bytes", "Size of the saved versions of objects from before changes of their specs.", changes.sizeBytes());
            sink.gauge("tenon_recycle_bin_changes_limit_bytes", "The oldest of these versions are removed beyond this size.", changes.limitBytes());
        });
        sink.counter("tenon_recycle_bin_failures_total", "Compactions before which values of deleted keys could not be saved.", recorder.failures());
    }

    @Override
    public Optional<BinSize> bin() {
        return recorder.opened().map(open -> open.bin().size());
    }

    @Override
    public Optional<String> awaitDeletions() throws InterruptedException {
        recorder.await();
        boolean isCurrent = node.tryCatchUp(QUORUM_TIMEOUT);
        boolean isRecorded = recorder.awaitRecorded(history.revision(), RECORDING_TIMEOUT);
        if (!isCurrent) {
            return Optional.of("this member reaches no quorum or is behind it, so recent deletions and changes may be missing");
        }
        return isRecorded ? Optional.empty() : Optional.of(STILL_RECORDING + ", so some may be missing");
    }

    /** Lets a restore see every deletion that was acknowledged before. If that fails, a dry run gets a warning and a write is refused. */
    private Optional<String> prepare(Mode mode, NodeRequests writer) throws InterruptedException {
        if (mode == Mode.DRY_RUN) {
            return awaitDeletions();
        }
        writer.logIn();
        node.catchUp();
        if (!recorder.awaitRecorded(history.revision(), RECORDING_BEFORE_WRITE_TIMEOUT)) {
            throw refusal(StatusCode.UNAVAILABLE, "nothing was changed, because " + STILL_RECORDING + "; repeat this command");
        }
        return Optional.empty();
    }

    @Override
    public List<DeletedGroup> deleted() {
        RecorderThread.Opened open = recorder.await();
        long readable = history.deletedFrom();
        Optional<HistoryArchive> archive = archive();
        List<Group> groups = open.recorder().groups();
        Map<Long, Optional<DeletedGroup.Values>> known = groups.stream()
                .collect(Collectors.toMap(Group::number, group -> values(group, readable, open.bin(), archive)));
        Optional<ScheduledSnapshots.Listing> listing = known.containsValue(Optional.empty()) ? lister.list(DELETED_LISTING_TIMEOUT) : Optional.empty();
        Map<Long, DeletedGroup.Burst> bursts = bursts(groups, open);
        return groups.stream().sorted(DeletedGroups.NEWEST_FIRST)
                .map(group -> new DeletedGroup(group.number(), Instant.ofEpochSecond(group.seconds()), group.keys(), group.prefix(), group.namespace(),
                        group.first(), group.last(), group.request(), group.user(),
                        known.get(group.number()).or(() -> listing.map(saved -> values(group, saved.newestFirst()))).orElse(DeletedGroup.Values.UNKNOWN),
                        group.cause().map(DeletedGroups.Cause::title).orElse(""), group.marks().isRoutine(), group.marks().undone(),
                        Optional.ofNullable(bursts.get(group.number())))).toList();
    }

    @Override
    public List<Gap> gaps() {
        Instant oldest = Instant.now().minus(gapAge);
        Optional<HistoryArchive> archive = archive();
        return recorder.await().recorder().unseen().stream().filter(span -> Instant.ofEpochSecond(span.seconds()).isAfter(oldest)
                || archive.filter(backup -> backup.covers(span.to() - 1, span.to())).isPresent()).map(span -> new Gap(span.from(), span.to())).toList();
    }

    private static Map<Long, DeletedGroup.Burst> bursts(List<Group> groups, RecorderThread.Opened open) {
        if (groups.stream().allMatch(group -> group.cause().isEmpty())) {
            return Map.of();
        }
        RevisionTimes.Lookup recorded = open.times().lookup();
        return Bursts.find(groups, group -> recorded.time(group.lastRevision()).map(Instant::getEpochSecond).orElse(group.seconds()),
                group -> open.recorder().earlier().interpretation().of(group.first()).map(KeyInterpreter::prefix));
    }

    private static Optional<DeletedGroup.Values> values(Group group, long readable, RecycleBin bin, Optional<HistoryArchive> archive) {
        if (group.firstRevision() >= readable) {
            return Optional.of(DeletedGroup.Values.HISTORY);
        }
        if (bin.has(group.firstRevision(), Math.min(group.lastRevision(), readable - 1))) {
            return Optional.of(DeletedGroup.Values.BIN);
        }
        return group.lastRevision() >= readable ? Optional.of(DeletedGroup.Values.HISTORY)
                : archive.filter(backup -> backup.covers(group.firstRevision() - 1, group.lastRevision())).map(_ -> DeletedGroup.Values.BACKUP);
    }

    private static DeletedGroup.Values values(Group group, List<ScheduledSnapshots.Saved> snapshots) {
        return snapshots.stream().anyMatch(saved -> saved.has(group)) ? DeletedGroup.Values.SNAPSHOT
                : snapshots.stream().anyMatch(saved -> saved.isBefore(group.firstRevision())) ? DeletedGroup.Values.OLDER_SNAPSHOT : DeletedGroup.Values.GONE;
    }

    @Override
    public List<KeyVersion> versions(ByteString key, int most, Set<VersionOption> options) {
        return new KeyVersions(history, recorder.await(), key, most).list(options);
    }

    @Override
    public Optional<TimedRevisions> revisionsBetween(Instant from, Instant to) {
        Instant now = Instant.now();
        return recorder.await().times().lookup().between(from, to.isAfter(now) ? now : to);
    }

    @Override
    public boolean hasBackup() {
        return archive().isPresent();
    }

    @Override
    public List<KeyVersion> versionsWithBackup(ByteString key, int maxVersions, Set<VersionOption> options, Consumer<String> progress)
            throws InterruptedException {
        HistoryArchive archive = archive()
                .orElseThrow(() -> refusal(StatusCode.FAILED_PRECONDITION, "this member has no continuous backup: start it with --tenon-backup-url"));
        // One more, to tell what the last one changed.
        List<KeyVersion> archived = ArchivedKeys.read(() -> archive.versions(key, Math.min(maxVersions, Integer.MAX_VALUE - 1) + 1, progress));
        return new KeyVersions(history, recorder.await(), key, maxVersions).list(options, archived);
    }

    @Override
    public PurgeResult purge(PurgeRequest request, Consumer<String> progress) throws InterruptedException {
        return purge.run(request, progress);
    }

    @Override
    public List<String> paths() {
        return purgeEndpoint.paths();
    }

    @Override
    public int mostBodyBytes() {
        return purgeEndpoint.mostBodyBytes();
    }

    @Override
    public void handle(PeerRequest request, Reply<PeerAnswer> reply) {
        purgeEndpoint.handle(request, reply);
    }

    @Override
    public RestoreResult restore(RestoreRequest request, RestoreOptions options, RestoreListener listener) throws InterruptedException {
        RecorderThread.Opened open = recorder.await();
        NodeRequests writer = listener.command().map(command -> writerOf(command, request.target())).orElse(node);
        Optional<String> warning = prepare(request.mode(), writer);
        var member = new Restoration.Member(writer, open, folder, objectsTurn, archive(), this::snapshotsForRestore, BackupKeys.Access.of(archives), authors);
        Restoration restoration = new Restoration(member, request, options, listener);
        try {
            RestoreResult result = restoration.run(warning);
            if (request.mode() == Mode.WRITE) {
                recorder.mark(restoration.marks());
            }
            return result;
        } catch (IOException | UncheckedIOException failure) {
            throw refusal(StatusCode.UNAVAILABLE, "cannot read the values: " + failure);
        }
    }

    @Override
    public Optional<ChangeAuthors.Found> authors(List<Long> revisions) throws InterruptedException {
        return groupAuthors.find(revisions.stream().limit(ChangeAuthors.MAX_REVISIONS).collect(Collectors.toCollection(TreeSet::new)));
    }

    @Override
    public DeletionAuthors deletedBy(List<Long> numbers) throws InterruptedException {
        return groupAuthors.of(numbers, recorder.await());
    }

    /** In the console, any user may set one key back to a version. Everything else is for operators. */
    private NodeRequests writerOf(ClientCall command, RestoreRequest.Target target) {
        CommandWrites writes = new CommandWrites(calls, command);
        return node.through(command.client().edge() != Client.Edge.SHELL && target instanceof RestoreRequest.Version ? writes::admitted : writes::reported);
    }

    @Override
    public Optional<DecodedValue> decode(ByteString value) {
        return interpreter().flatMap(known -> known.decode(value));
    }

    @Override
    public Optional<String> summarize(ByteString value) {
        return interpreter().flatMap(known -> known.summarize(value));
    }

    private static RuntimeException refusal(StatusCode code, String text) {
        return Refusal.of(code, text).asException();
    }
}
