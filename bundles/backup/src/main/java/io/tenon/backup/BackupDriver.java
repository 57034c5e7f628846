package io.tenon.backup;

import io.tenon.api.backup.BackupStatus;
import io.tenon.api.backup.ChangeFeed.Backlog;
import io.tenon.api.status.Problem;
import io.tenon.backup.archive.BackupFile;
import io.tenon.backup.archive.BackupStore;
import io.tenon.backup.archive.FailureText;
import io.tenon.backup.archive.Timeline;
import io.tenon.backup.rules.Action;
import io.tenon.backup.rules.BackupMachine;
import io.tenon.backup.rules.BackupSettings;
import io.tenon.backup.rules.Lane;
import io.tenon.backup.rules.Moment;
import io.tenon.backup.rules.Outcome;
import io.tenon.backup.rules.Restrictions;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects a {@link BackupMachine} with a member, a target and clocks. It has no threads: {@link ContinuousBackup} calls {@link #step} on one thread for each
 * lane, and so does the simulator in virtual time. Thread-safe; its lock is not held during I/O.
 */
public final class BackupDriver {
    private static final Logger LOG = LoggerFactory.getLogger(BackupDriver.class);
    private static final Duration START_INTERVAL = Duration.ofMillis(200);
    private static final Duration BUSY_PROBE_INTERVAL = Duration.ofMillis(500);
    private static final Duration IDLE_PROBE_INTERVAL = Duration.ofSeconds(1);
    private static final Duration LEADER_INTERVAL = Duration.ofSeconds(3);
    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);

    private final BackupSettings settings;
    private final BackupMember member;
    private final Surroundings surroundings;
    private final Moment start;
    private final ChangesExecutor changes;
    private final UpkeepExecutor upkeep;
    private final ReportExchange exchange;
    private final SharedRequest<BackupFile> saves = new SharedRequest<>();
    private final SharedRequest<BackupStatus.Verification> verifications = new SharedRequest<>();
    // The apply loop writes these two, and must not wait for the lock.
    private final AtomicLong lateRevision = new AtomicLong();
    private final AtomicReference<Moment> current;
    private final AtomicLong uploadedBytes = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private final AtomicLong reports = new AtomicLong();
    private volatile Restrictions restrictions = Restrictions.NONE;
    private volatile List<Timeline.Name> timelines = List.of();
    private volatile boolean hasWritten;
    private volatile boolean isStopped;
    private volatile BiConsumer<Action, Outcome> trace = (_, _) -> { };

    // Guarded by this object.
    private final Map<Lane, Long> warnedNanos = new EnumMap<>(Lane.class);
    /** Empty until the feed has begun. */
    private Optional<BackupMachine> machine = Optional.empty();
    private Optional<Long> leaderAskedNanos = Optional.empty();
    /** From the choice of an upload until it has read its entries. If a report released them meanwhile, it would record a gap. */
    private boolean uploadNeedsEntries;

    // Owned by the thread of the upkeep.
    private Optional<CompletableFuture<BackupFile>> runningSave = Optional.empty();
    private Optional<CompletableFuture<BackupStatus.Verification>> runningVerification = Optional.empty();

    public BackupDriver(BackupSettings settings, BackupMember member, Surroundings surroundings) {
        this.settings = settings;
        this.member = member;
        this.surroundings = surroundings;
        start = surroundings.clocks().now();
        current = new AtomicReference<>(start);
        changes = new ChangesExecutor(settings, member, surroundings, this::onEntriesRead);
        upkeep = new UpkeepExecutor(member, surroundings, () -> isStopped);
        exchange = new ReportExchange(member.feed());
    }

    /** Passes each action and its outcome to a listener, on the thread of its lane. */
    public void trace(BiConsumer<Action, Outcome> listener) {
        trace = listener;
    }

    /** Asks the machine after a new observation. Empty until the feed has begun. */
    synchronized <T> Optional<T> ask(Function<BackupMachine, Optional<T>> question) {
        machine.flatMap(BackupMachine::head).filter(_ -> !uploadNeedsEntries).ifPresent(head -> member.feed().release(head.index()));
        Optional<Backlog> backlog = member.feed().backlog();
        if (backlog.isPresent()) {
            machine = machine.or(() -> Optional.of(new BackupMachine(settings, start, backlog.get())));
            machine.get().restrict(restrictions);
            machine.get().observe(surroundings.clocks().now(), backlog.get());
            machine.get().onCurrent(current.get());
            machine.get().lateUntil(lateRevision.get());
        }
        return machine.flatMap(question);
    }

    /** The write to the target may hang, and the buffer has to follow the peers' reports meanwhile. */
    private synchronized void onEntriesRead() {
        uploadNeedsEntries = false;
    }

    private void tell(Consumer<BackupMachine> input) {
        ask(rules -> {
            input.accept(rules);
            return Optional.empty();
        });
    }

    /**
     * Runs the next action of a lane, if one is due. One thread for each lane calls it, and is never interrupted, because it reads the storage engine.
     *
     * @return the time until the next step; zero after an action
     */
    public Duration step(Lane lane) throws InterruptedException {
        if (member.feed().backlog().isEmpty()) {
            return START_INTERVAL;
        }
        if (lane == Lane.CHANGES && changes.followOrigin(ask(BackupMachine::head))) {
            tell(BackupMachine::onOrigin);
        }
        Optional<Action> action = ask(rules -> rules.next(lane).map(this::takeRequests));
        if (action.isEmpty()) {
            return ask(rules -> Optional.of(rules.idleTime(lane))).orElse(START_INTERVAL);
        }
        Outcome outcome = execute(action.get());
        if (outcome instanceof Outcome.Uploaded || action.get() instanceof Action.Begin && outcome instanceof Outcome.Joined) {
            hasWritten = true;
        }
        trace.accept(action.get(), outcome);
        tell(rules -> {
            uploadNeedsEntries &= lane != Lane.CHANGES;
            Optional<String> loss = rules.recentLoss();
            rules.onOutcome(lane, outcome);
            rules.recentLoss().filter(text -> !loss.equals(Optional.of(text))).ifPresent(text -> LOG.error("{}; the backup continues in another one", text));
            log(lane, outcome, rules);
        });
        afterOutcome(lane, outcome);
        return Duration.ZERO;
    }

    /** The requests so far are served by the work that begins now. */
    private Action takeRequests(Action action) {
        uploadNeedsEntries |= action instanceof Action.Upload;
        if (action instanceof Action.OpenView) {
            runningSave = saves.take();
        } else if (action instanceof Action.HashState hashing && hashing.scope() instanceof Action.Scope.AllObjects) {
            runningVerification = verifications.take();
        }
        return action;
    }

    private Outcome execute(Action action) throws InterruptedException {
        try {
            return switch (action) {
                case Action.OfChanges one -> changes.execute(one);
                case Action.OfUpkeep one -> upkeep.execute(one);
            };
        } catch (BackupStore.NoSpaceException full) {
            return new Outcome.Failed(full.getMessage(), OptionalInt.of(full.sizeBytes()));
        } catch (IOException | RuntimeException failure) {
            return new Outcome.Failed(FailureText.of(failure));
        }
    }

    private void log(Lane lane, Outcome outcome, BackupMachine rules) {
        long nowNanos = surroundings.clocks().nanos().getAsLong();
        if (outcome instanceof Outcome.Failed failed && !isStopped) {
            failures.incrementAndGet();
            if (!warnedNanos.containsKey(lane) || nowNanos - warnedNanos.get(lane) > WARNING_INTERVAL.toNanos()) {
                warnedNanos.put(lane, nowNanos);
                LOG.atWarn().addKeyValue("error", failed.reason()).log(lane == Lane.CHANGES ? "cannot upload changes to the backup" : "cannot maintain the backup");
            }
        } else if (warnedNanos.containsKey(lane) && !rules.hasProblem(lane)) {
            warnedNanos.remove(lane);
            LOG.info("the backup works again lane={}", lane);
        }
    }

    private void afterOutcome(Lane lane, Outcome outcome) {
        if (outcome instanceof Outcome.Uploaded(BackupFile file)) {
            uploadedBytes.addAndGet(file.size().totalBytes());
        } else if (outcome instanceof Outcome.Examined examined) {
            timelines = examined.all();
        } else if (outcome instanceof Outcome.Surveyed surveyed) {
            timelines = surveyed.timelines();
        }
        if (lane == Lane.CHANGES) {
            if (outcome instanceof Outcome.Failed failed && ask(BackupMachine::timeline).isEmpty()) {
                saves.take().ifPresent(waiting -> waiting.completeExceptionally(new IOException(failed.reason())));
                verifications.take().ifPresent(waiting -> waiting.completeExceptionally(new IOException(failed.reason())));
            }
            if (!(outcome instanceof Outcome.Uploaded)) {
                surroundings.wakeUp().accept(Lane.UPKEEP);
            }
            return;
        }
        switch (outcome) {
            case Outcome.StateHeld _ -> surroundings.wakeUp().accept(Lane.CHANGES);
            case Outcome.BaseSaved(BackupFile base) -> runningSave.ifPresent(callers -> callers.complete(base));
            case Outcome.Verified verified -> runningVerification.ifPresent(callers -> callers.complete(verified.result()));
            case Outcome.Failed failed -> failRunning(failed.reason());
            default -> { }
        }
    }

    private void failRunning(String reason) {
        runningSave.ifPresent(callers -> callers.completeExceptionally(new IOException(reason)));
        runningVerification.ifPresent(callers -> callers.completeExceptionally(new IOException(reason)));
    }

    /**
     * Asks the peers for their reports, and the leader whether this member is current. Does not wait for the answers.
     *
     * @return the time until the next call
     */
    public Duration probe() {
        Moment now = surroundings.clocks().now();
        if (isLeaderDue(now)) {
            member.whenCurrent(() -> current.accumulateAndGet(now, (one, other) -> one.nanos() - other.nanos() > 0 ? one : other));
        }
        exchange.question().ifPresent(question -> surroundings.peers().ask(question, this::onAnswer));
        return ask(rules -> Optional.of(rules.lag())).filter(Duration::isZero).isPresent() ? IDLE_PROBE_INTERVAL : BUSY_PROBE_INTERVAL;
    }

    private void onAnswer(String answer) {
        exchange.report(answer).ifPresentOrElse(report -> {
            reports.incrementAndGet();
            tell(rules -> rules.onReport(report));
        }, () -> exchange.unprovenReport(answer).ifPresent(report -> tell(rules -> rules.onUnprovenReport(report))));
    }

    private synchronized boolean isLeaderDue(Moment now) {
        boolean isDue = leaderAskedNanos.filter(last -> now.nanos() - last < LEADER_INTERVAL.toNanos()).isEmpty();
        leaderAskedNanos = isDue ? Optional.of(now.nanos()) : leaderAskedNanos;
        return isDue;
    }

    /** Answers {@link Surroundings.Peers#ask}; empty while this member has nothing to report. */
    public Optional<String> answer(String question) {
        return ask(BackupMachine::report).flatMap(report -> exchange.answer(question, report));
    }

    /** Revisions up to this one were applied at an unknown time after their commit. Never blocks. */
    public void lateUntil(long revision) {
        lateRevision.accumulateAndGet(revision, Math::max);
    }

    /** Replaces the restrictions, of which a new driver has none. Never blocks. */
    public void restrict(Restrictions next) {
        restrictions = next;
    }

    /** Saves a base. */
    public CompletionStage<BackupFile> save() {
        return request(saves, BackupMachine::requestBase);
    }

    /** Verifies all objects. A fault of the backup is a result, and no failure. */
    public CompletionStage<BackupStatus.Verification> verify() {
        return request(verifications, BackupMachine::requestVerification);
    }

    private <T> CompletionStage<T> request(SharedRequest<T> request, Consumer<BackupMachine> input) {
        CompletionStage<T> answer = this.<CompletionStage<T>>ask(rules -> {
            if (rules.uploadProblem().isPresent()) {
                return Optional.of(CompletableFuture.failedStage(new IOException(rules.uploadProblem().get())));
            }
            input.accept(rules);
            return Optional.of(request.ask());
        }).orElseGet(() -> CompletableFuture.failedStage(new IOException("the backup is not connected to its target yet")));
        surroundings.wakeUp().accept(Lane.UPKEEP);
        return answer;
    }

    public BackupStatus.Continuous status() {
        return ask(rules -> Optional.of(rules.status(upkeep.activity()))).orElseGet(() -> new BackupStatus.Continuous(settings.url().toString(),
                Optional.empty(), 0, List.of(), List.of(), Duration.ofNanos(surroundings.clocks().nanos().getAsLong() - start.nanos()), 0, Optional.empty(),
                Optional.empty(), List.of()));
    }

    List<Problem> problems() {
        return ask(rules -> Optional.of(rules.problems())).orElse(List.of());
    }

    /** All that the target had at the last listing. */
    List<Timeline.Name> timelines() {
        return timelines;
    }

    /** True once this member has begun a timeline, or has uploaded changes. */
    boolean hasWritten() {
        return hasWritten;
    }

    long uploadedBytes() {
        return uploadedBytes.get();
    }

    long reports() {
        return reports.get();
    }

    long failures() {
        return failures.get();
    }

    /** Fails the requests that wait. The next steps of {@link Lane#CHANGES} upload the waiting changes without a delay. */
    public void stop() {
        isStopped = true;
        tell(BackupMachine::stop);
        saves.close();
        verifications.close();
    }

    /** Closes the views of a lane. Called on its thread, after its last step. */
    public void close(Lane lane) {
        switch (lane) {
            case CHANGES -> changes.close();
            case UPKEEP -> {
                upkeep.close();
                failRunning("the bundle backup has stopped");
            }
        }
    }
}
