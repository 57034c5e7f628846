package io.tenon.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.EndedCall;
import io.tenon.api.cluster.NodeIdentity;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.RetentionWait;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import io.tenon.api.status.Problem;
import io.tenon.api.status.ProblemSource;
import io.tenon.audit.AuditPolicy.Result;
import io.tenon.spi.call.CallFilter;
import io.tenon.spi.call.CallPermit;
import io.tenon.spi.node.StartCheck;
import io.tenon.spi.state.Handover;
import io.tenon.spi.transport.LocalMember;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records calls in the audit log when they end. In the strict mode it refuses them while the log cannot be written (ADR 74). The start check passes when the
 * first attempt to write has ended, or after {@link AuditWriter#STALL_TIMEOUT}, so the strict mode already decides about the first call. Thread-safe.
 */
@Component(service = {CallFilter.class, StartCheck.class, MetricSource.class, ProblemSource.class}, immediate = true)
public final class AuditFilter implements CallFilter, StartCheck, MetricSource, ProblemSource {
    static final Refusal NO_OUTPUT = Refusal.of(StatusCode.UNAVAILABLE, "etcdserver: the audit log cannot be written");
    private static final CallOutcome UNFINISHED = CallOutcome.refused(Refusal.of(StatusCode.UNAVAILABLE, "the audit log stops before the command"));
    private static final Logger LOG = LoggerFactory.getLogger(AuditFilter.class);

    private final boolean strict;
    private final AuditPolicy policy;
    private final AuditLines lines;
    private final AuditQueue queue = new AuditQueue();
    private final AuditWriter writer;
    private final LongSupplier clockNanos;
    private final Thread thread;
    private final CompletableFuture<Void> takenOver = new CompletableFuture<>();
    /** At most one for each connection of the shell. */
    private final Set<ClientCall> runningCommands = ConcurrentHashMap.newKeySet();

    /** The kernel registers the local member when it has opened its log, and the service {@link NodeIdentity} only after the start checks. */
    @Activate
    public AuditFilter(@Reference NodeConfig config, @Reference LocalMember self, @Reference Keyring keyring) {
        this(config, new NodeIdentity(self.memberId(), self.clusterId()), keyring);
    }

    AuditFilter(NodeConfig config, NodeIdentity identity, Keyring keyring) {
        this(config, new AuditLines(identity, config.name(), InstantSource.system()), disk(config, keyring), System::nanoTime);
        // The writer's first line says how the previous writer has ended.
        var _ = takenOver.thenRun(thread::start);
    }

    /** Does not start the writer's thread. */
    AuditFilter(NodeConfig config, AuditLines lines, AuditFiles.Disk disk, LongSupplier clockNanos) {
        this.lines = lines;
        this.clockNanos = clockNanos;
        strict = config.isOn("tenon-audit-strict");
        policy = new AuditPolicy(config.text(AuditPolicy.READS_FLAG));
        RetentionWait retentions = new RetentionWait(config, InstantSource.system());
        LongSupplier maxBytes = () -> retentions.highest(each -> each.number("tenon-audit-max-bytes"));
        writer = new AuditWriter(queue, lines, new AuditWriter.Output(AuditFolder.of(config), maxBytes, disk), clockNanos);
        thread = Thread.ofPlatform().name("tenon-audit").daemon().unstarted(writer::run);
    }

    /** {@link AuditFlagCheck} refuses this case early, but a profile or the shell can start the bundle without a flag. */
    static AuditFiles.Disk disk(NodeConfig config, Keyring keyring) {
        AuditFolder folder = AuditFolder.of(config);
        return (file, bytes) -> {
            if (keyring.current().isPresent() && folder.isIn(config.dataDirectory())) {
                throw new IOException(AuditFlagCheck.NOT_ENCRYPTED + "; set --tenon-audit-dir");
            }
            file.write(bytes);
        };
    }

    /** The next version counts as failing until this writer has ended, so the wait ends only when the disk counts as failing too. */
    @Deactivate
    void deactivate() throws InterruptedException {
        recordRunningCommands();
        queue.beginClose();
        if (thread.isAlive() && !thread.join(AuditWriter.STALL_TIMEOUT)) {
            LOG.warn("the writer of the audit log still waits for the disk queued-bytes={}", queue.sizeBytes());
        }
    }

    /** One of them may be the command that stops the log. */
    private void recordRunningCommands() {
        runningCommands.forEach(command -> onEnd(new EndedCall(command, UNFINISHED, 0, clockNanos.getAsLong())));
    }

    AuditWriter writer() {
        return writer;
    }

    @Override
    public String name() {
        return "audit";
    }

    @Override
    public Stage stage() {
        return strict ? Stage.LIMIT : Stage.NONE;
    }

    @Override
    public boolean isMandatory() {
        return strict;
    }

    @Override
    public CompletionStage<Optional<Handover>> handover() {
        return writer.handover();
    }

    @Override
    public void takeOver(CompletionStage<Optional<Handover>> previous) {
        var _ = previous.thenAccept(state -> state.ifPresent(writer::takeOver)).whenComplete((_, failure) -> {
            if (failure != null) {
                LOG.error("the unwritten records of the previous version of the audit log are lost error={}", failure.toString());
            }
            takenOver.complete(null);
        });
    }

    @Override
    public boolean passed() {
        return !writer.isOpening();
    }

    @Override
    public void admit(ClientCall call, Reply<CallPermit> reply) {
        if (strict && writer.isOpening() && policy.requiresOutput(call)) {
            // After an update, calls arrive before this version knows whether it can write.
            writer.afterOpening(() -> decide(call, reply));
        } else {
            decide(call, reply);
        }
    }

    private void decide(ClientCall call, Reply<CallPermit> reply) {
        if (strict && lacksOutput() && policy.requiresOutput(call)) {
            reply.refuse(NO_OUTPUT);
        } else {
            reply.accept(CallPermit.NONE);
        }
    }

    private boolean lacksOutput() {
        return writer.isOpening() || writer.isFailing() || queue.sizeBytes() >= AuditQueue.MAX_UNRESERVED_BYTES;
    }

    @Override
    public void onCommand(ClientCall command) {
        runningCommands.add(command);
    }

    @Override
    public void onEnd(EndedCall ended) {
        if (ended.call().kind() == ClientCall.Kind.COMMAND) {
            runningCommands.remove(ended.call());
        }
        Result result = AuditPolicy.resultOf(ended);
        if (result != Result.DENIED && !policy.covers(ended.call())) {
            return;
        }
        // Clients repeat these calls for as long as the output fails, and their records would fill the queue.
        if (ended.outcome().refusal().filter(NO_OUTPUT::equals).isPresent()) {
            queue.countRefused(1);
            return;
        }
        byte[] record = lines.call(ended, TimeUnit.NANOSECONDS.toMillis(Math.max(0, clockNanos.getAsLong() - ended.endedNanos())));
        if (!queue.add(record, result == Result.DENIED ? AuditQueue.Share.UNRESERVED : AuditQueue.Share.ALL)) {
            LOG.warn("a call has ended after the audit log was closed record={}", new String(record, UTF_8).strip());
        }
    }

    @Override
    public void onMissed(long calls) {
        queue.countDropped(calls);
    }

    @Override
    public void onStop(long deadlineNanos) {
        recordRunningCommands();
        queue.markStop();
        try {
            if (!writer.awaitStop(deadlineNanos)) {
                LOG.warn("the node stops before the audit log is written queued-bytes={}", queue.sizeBytes());
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public List<Problem> problems() {
        return !writer.isFailing() ? List.of() : List.of(new Problem(Problem.Kind.PROTECTION, "audit-log", "the audit log cannot be written, so "
                + (strict ? "requests are refused" : "records may be lost") + "; free the disk or repair the directory " + writer.directory()));
    }

    @Override
    public Optional<String> pending() {
        return writer.isOpening() ? Optional.of("the first write of the audit log") : Optional.empty();
    }

    @Override
    public void report(MetricSink sink) {
        sink.counter("tenon_audit_records_total", "Calls that were written to the audit log.", writer.writtenTotal());
        sink.counter("tenon_audit_dropped_records_total", "Records that are missing in the audit log.", queue.droppedTotal());
        sink.counter("tenon_audit_refused_total", "Requests that the strict mode of the audit log has refused.", queue.refusedTotal());
        sink.counter("tenon_audit_write_errors_total", "Failed attempts to write the audit log.", writer.errorsTotal());
        sink.gauge("tenon_audit_failing", "Whether the audit log cannot be written.", writer.isFailing() ? 1 : 0);
        sink.gauge("tenon_audit_queue_bytes", "Memory of the records that wait to be written to the audit log.", queue.sizeBytes());
    }
}
