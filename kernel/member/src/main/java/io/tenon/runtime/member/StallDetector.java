package io.tenon.runtime.member;

import io.tenon.api.config.NodeConfig.Timing;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.consensus.Stall;
import io.tenon.api.consensus.Stall.Cause;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.loop.LoopRole;
import io.tenon.api.metrics.MetricSink;
import io.tenon.runtime.member.apply.ApplyLoop;
import io.tenon.runtime.member.apply.ApplyProgress;
import io.tenon.runtime.member.consensus.CurrentConsensus;
import io.tenon.runtime.member.storage.EngineWork;
import io.tenon.runtime.member.storage.StorageCoordinator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the parts of a member that have work and make no progress, for consensus, the health probes, the metrics and the log (ADR 55). It has no thread:
 * consensus asks at every tick, and probes ask when they come, so it also works when any one loop hangs. A stall counts from the call that first saw it,
 * so a pause of the whole process is none. Thread-safe; never waits for a loop or a disk.
 */
public final class StallDetector {
    private static final Logger LOG = LoggerFactory.getLogger(StallDetector.class);
    /** Less than the request timeout, so that a member whose requests time out is reported. */
    private static final int REPORT_ELECTIONS = 5;
    /** No request waits for a write of the engine, and a large commit takes seconds on a healthy disk. */
    private static final int STORE_WRITE_ELECTIONS = 10;
    private static final int HANG_ELECTIONS = 10;
    private static final Duration MIN_HANG = Duration.ofSeconds(30);

    private final Parts parts;
    private final Timing timing;
    /** The timers are guarded by this. */
    private final Timer applyWork = new Timer();
    private final Timer applyStep = new Timer();
    private final Timer engineStep = new Timer();
    private final AtomicReference<Optional<Cause>> logged = new AtomicReference<>(Optional.empty());

    /** The parts that are watched. */
    record Parts(LoopHost host, ApplyLoop applyLoop, StorageCoordinator storage, CurrentConsensus consensus) {
    }

    /**
     * The stalls at one moment, however short.
     *
     * @param ofLeaderWork the stall of the apply loop or the engine
     * @param ofSteps      those in which a thread does not come back from work that should be short, with the time of that work alone
     */
    private record Findings(Optional<Stall> ofLeaderWork, List<Stall> all, List<Stall> ofSteps) {
    }

    StallDetector(Parts parts, Timing timing) {
        this.parts = parts;
        this.timing = timing;
    }

    /** As {@link io.tenon.spi.consensus.CommitSink#stall}. The watch loop does not count: a follower needs it more than a leader, to forward renewals. */
    Optional<Stall> ofLeaderWork() {
        return findAndLog().ofLeaderWork;
    }

    /** As {@link io.tenon.api.maintenance.LocalHealth#stalls}. */
    public List<Stall> stalls() {
        return lasting(findAndLog());
    }

    /** As {@link io.tenon.api.maintenance.LocalHealth#hang}. */
    public Optional<Stall> hang() {
        Duration elections = timing.election().multipliedBy(HANG_ELECTIONS);
        return findAndLog().ofSteps.stream().filter(stall -> lasts(stall, MIN_HANG) && lasts(stall, elections)).findFirst();
    }

    void report(MetricSink sink) {
        List<Stall> stalls = findAndLog().all;
        for (Cause cause : Cause.values()) {
            long millis = stalls.stream().filter(stall -> stall.cause() == cause).mapToLong(stall -> stall.duration().toMillis()).max().orElse(0);
            sink.gauge("tenon_stall_seconds", "How long a part of this member has had work without making progress.", millis / 1e3, "cause", cause.label());
        }
    }

    private List<Stall> lasting(Findings findings) {
        return findings.all.stream().filter(stall -> lasts(stall, timing.election().multipliedBy(REPORT_ELECTIONS))).toList();
    }

    private static boolean lasts(Stall stall, Duration atLeast) {
        return stall.duration().compareTo(atLeast) >= 0;
    }

    /** Logs outside the lock, because the output may be on the disk that hangs. */
    private Findings findAndLog() {
        Findings findings = find();
        Optional<Stall> first = lasting(findings).stream().findFirst();
        Optional<Cause> cause = first.map(Stall::cause);
        if (!logged.getAndSet(cause).equals(cause)) {
            first.ifPresentOrElse(stall -> LOG.warn("this member makes no progress: {} cause={} applied-index={}", stall.text(), stall.cause().label(),
                    parts.applyLoop.applied().index()), () -> LOG.info("this member makes progress again"));
        }
        return findings;
    }

    private synchronized Findings find() {
        long nowNanos = parts.host.nowNanos();
        List<Stall> ofSteps = new ArrayList<>(Stream.of(
                new Stall(Cause.LOG, parts.consensus.get().map(Consensus::logWait).orElse(Duration.ZERO)),
                new Stall(Cause.RAFT_LOOP, Duration.ofNanos(parts.host.runningStepNanos(LoopRole.RAFT))),
                new Stall(Cause.WATCH_LOOP, Duration.ofNanos(parts.host.runningStepNanos(LoopRole.WATCH))))
                .filter(stall -> stall.duration().isPositive()).toList());
        List<Stall> all = new ArrayList<>(ofSteps);
        EngineWork engine = parts.storage.engineWork();
        Duration writing = engine.kind() == EngineWork.Kind.WRITE ? engineStep.at(engine, nowNanos) : engineStep.reset();
        Optional<Stall> ofApply = parts.applyLoop.progress().state().flatMap(state -> ofApplyLoop(state, engine, nowNanos));
        Optional<Stall> ofEngine = Optional.of(new Stall(Cause.STORE_WRITE, writing))
                .filter(stall -> lasts(stall, timing.election().multipliedBy(STORE_WRITE_ELECTIONS)));
        ofApply.ifPresent(all::add);
        ofEngine.ifPresent(all::add);
        ofApply.filter(stall -> stall.cause() == Cause.APPLY_LOOP).ifPresent(stall -> ofSteps.add(new Stall(Cause.APPLY_LOOP, applyStep.duration)));
        ofApply.filter(stall -> stall.cause() == Cause.STORE && stall.duration().isPositive())
                .ifPresent(stall -> ofSteps.add(new Stall(Cause.STORE, lasts(stall, writing) ? writing : stall.duration())));
        // For consensus, a write that hangs and later blocks the apply loop is one stall.
        Optional<Stall> ofLeaderWork = ofApply.map(stall -> ofEngine.isEmpty() || lasts(stall, writing) ? stall : new Stall(stall.cause(), writing));
        return new Findings(ofLeaderWork.or(() -> ofEngine), all, ofSteps);
    }

    /** A long step that applies entries makes progress, so the applied index is a part of the loop's position. */
    private Optional<Stall> ofApplyLoop(ApplyProgress.State state, EngineWork engine, long nowNanos) {
        long index = parts.applyLoop.applied().index();
        long graceNanos = timing.heartbeat().toNanos();
        boolean lent = parts.applyLoop.progress().isLent();
        boolean inStep = !lent && nowNanos - state.stepDueNanos() > graceNanos;
        Duration stepping = inStep ? applyStep.at(List.of(state.stepDueNanos(), index), nowNanos) : applyStep.reset();
        if (nowNanos - state.workDueNanos() <= graceNanos) {
            applyWork.reset();
            return Optional.empty();
        }
        Cause cause = lent ? Cause.RESTORE : stepping.isPositive() ? Cause.APPLY_LOOP : state.obstacle().orElse(Cause.APPLY_LOOP);
        return Optional.of(new Stall(cause == Cause.STORE && engine.kind() == EngineWork.Kind.REWRITE ? Cause.STORE_REWRITE : cause,
                applyWork.at(List.of(state.workDueNanos(), index), nowNanos)));
    }

    /** Measures how long a part has been seen at one position. */
    private static final class Timer {
        private Optional<Object> position = Optional.empty();
        private long sinceNanos;
        private Duration duration = Duration.ZERO;

        Duration at(Object now, long nowNanos) {
            if (position.filter(now::equals).isEmpty()) {
                position = Optional.of(now);
                sinceNanos = nowNanos;
            }
            duration = Duration.ofNanos(nowNanos - sinceNanos);
            return duration;
        }

        Duration reset() {
            position = Optional.empty();
            duration = Duration.ZERO;
            return duration;
        }
    }
}
