package io.tenon.rollout;

import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.api.cluster.NodeIdentity;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.rollout.member.StateFile;
import io.tenon.rollout.member.TaskRunner;
import io.tenon.rollout.peer.PeerAccess;
import io.tenon.rollout.peer.PeerTrust;
import io.tenon.rollout.peer.ReportExchange;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ClusterRecord;
import io.tenon.rollout.record.MemberReport;
import io.tenon.rollout.record.Rollout;
import io.tenon.rollout.record.RolloutView;
import io.tenon.rollout.record.SavedState;
import io.tenon.rollout.rules.LocalCondition;
import io.tenon.rollout.rules.MemberTask;
import io.tenon.rollout.rules.RolloutMachine;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Drives the {@link RolloutMachine} of a member. The thread {@code tenon-rollout} owns the machine, its file and the exchange of reports. Each task runs on a
 * thread {@code tenon-rollout-task}, so that the member still reports while a change hangs. Other threads only leave inputs, and read the last {@link State}.
 */
final class RolloutAgent {
    private static final Logger LOG = LoggerFactory.getLogger(RolloutAgent.class);
    private static final int MAX_OPEN_QUESTIONS = 64;
    private static final long ACTIVE_STEP_MILLIS = 200;
    /** A member with a record has to notice that it has become the leader. */
    private static final long IDLE_STEP_MILLIS = 2_000;
    private static final long WARNING_INTERVAL_MILLIS = 60_000;
    private static final Duration STOP_TIMEOUT = Duration.ofMillis(500);

    /** Calls of other bundles get a thread of their own. Their jar may be on trial, and must not block the agent that has to take it back. */
    static final Executor OTHER_BUNDLES = call -> Thread.ofVirtual().name("tenon-rollout-call")
            .uncaughtExceptionHandler((_, failure) -> LOG.debug("a call of another bundle has failed", failure)).start(call);

    private final Host host;
    private final StateFile file;
    private final PeerAccess access;
    private final TaskRunner tasks;
    private final long originNanos = System.nanoTime();
    private final Semaphore wakeUps = new Semaphore(0);
    private final BlockingQueue<Question> questions = new ArrayBlockingQueue<>(MAX_OPEN_QUESTIONS);
    private final AtomicReference<Optional<MemberTask.Result>> result = new AtomicReference<>(Optional.empty());
    private final BlockingQueue<Consumer<RolloutMachine>> inputs = new ArrayBlockingQueue<>(MAX_OPEN_QUESTIONS);
    private final AtomicBoolean asksNow = new AtomicBoolean();
    private final Thread thread = Thread.ofPlatform().name("tenon-rollout").daemon().unstarted(this::run);
    private volatile Optional<Thread> worker = Optional.empty();
    private volatile Optional<MemberReport.Request> request = Optional.empty();
    private volatile long askedAllMillis = Long.MIN_VALUE;
    private volatile long refreshMillis = Long.MIN_VALUE;
    private volatile boolean isObserved;
    private volatile boolean isClosed;
    private volatile State state = new State(new RolloutView(0, 0, ClusterRecord.NONE, List.of()), Optional.of("it reads the cluster's choices"), Map.of());

    /** The member around the agent. Called on the agent's thread. */
    interface Host {
        String name();

        /** Empty until the member has booted. */
        Optional<NodeIdentity> identity();

        Optional<ConsensusStatus> consensus();

        LocalCondition condition(ConsensusStatus consensus, Map<ChoiceSubject, String> adopted);

        /** As in {@link RolloutMachine#onCopies}. */
        List<ChoiceSubject> copies();

        /** Gives a recovered member its first record. */
        void restore(StateFile file) throws IOException;

        void onStep(State state);

        void fail(String message);
    }

    /** The result of the last step whose state is durable. */
    record State(RolloutView view, Optional<String> startObstacle, Map<ChoiceSubject, String> adopted) {
    }

    private record Question(PeerRequest request, Reply<PeerAnswer> reply) {
    }

    RolloutAgent(Host host, StateFile file, PeerAccess access, TaskRunner tasks) {
        this.host = host;
        this.file = file;
        this.access = access;
        this.tasks = tasks;
    }

    /** The agent does nothing until it is woken, or until the first regular round of questions is due. */
    void start() {
        thread.start();
    }

    void wake() {
        if (wakeUps.availablePermits() == 0) {
            wakeUps.release();
        }
    }

    State state() {
        return state;
    }

    long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - originNanos);
    }

    void request(Optional<MemberReport.Request> next) {
        request = next;
        wake();
    }

    /** Gives the machine an input before its next step. */
    void tell(Consumer<RolloutMachine> input) {
        if (!inputs.offer(input)) {
            throw new IllegalStateException("the bundle rollout has too many requests");
        }
        wake();
    }

    /** Has all peers asked, and returns the time for {@link #hasAskedAllSince}. */
    synchronized long askAll() {
        refreshMillis = nowMillis();
        asksNow.set(true);
        wake();
        return refreshMillis;
    }

    /** True if {@link #state} has the outcome of a question to each peer that was sent at this time or later. */
    boolean hasAskedAllSince(long sinceMillis) {
        return askedAllMillis >= sinceMillis;
    }

    /** Answers a peer after the next step. */
    void ask(PeerRequest question, Reply<PeerAnswer> reply) {
        if (isClosed || !questions.offer(new Question(question, reply))) {
            reply.refuse(Refusal.of(StatusCode.UNAVAILABLE, "the bundle rollout stops, or has too many requests"));
        }
        wake();
    }

    void close() throws InterruptedException {
        isClosed = true;
        thread.interrupt();
        thread.join(STOP_TIMEOUT);
        worker.ifPresent(Thread::interrupt);
        if (worker.isPresent()) {
            worker.get().join(STOP_TIMEOUT);
        }
        refuseQuestions("the bundle rollout stops");
    }

    private List<Question> takeQuestions() {
        List<Question> open = new ArrayList<>();
        questions.drainTo(open);
        return open;
    }

    private void refuseQuestions(String reason) {
        takeQuestions().forEach(question -> OTHER_BUNDLES.execute(() -> question.reply.refuse(Refusal.of(StatusCode.UNAVAILABLE, reason))));
    }

    private void await(long millis) throws InterruptedException {
        if (wakeUps.tryAcquire(Math.max(1, millis), TimeUnit.MILLISECONDS)) {
            wakeUps.drainPermits();
        }
    }

    private void run() {
        try {
            await(ReportExchange.IDLE_INTERVAL_MILLIS);
            Optional<ConsensusStatus> consensus = host.consensus();
            while (consensus.isEmpty()) {
                refuseQuestions("the member starts");
                await(ACTIVE_STEP_MILLIS);
                consensus = host.consensus();
            }
            // A member that is off applies no stored choices either.
            SavedState saved = SavedState.NONE;
            if (access.trust().mode() != PeerTrust.Mode.OFF) {
                host.restore(file);
                saved = file.read();
            }
            Driver driver = new Driver(host.identity().orElseThrow(), saved, consensus.get());
            while (!isClosed) {
                await(driver.step() - nowMillis());
            }
        } catch (InterruptedException stopping) {
            LOG.debug("the bundle stops");
        } catch (IOException unreadable) {
            if (!isClosed) {
                host.fail(unreadable.getMessage());
            }
        }
    }

    /** The state of the agent's thread. */
    private final class Driver {
        private final RolloutMachine machine;
        private final ReportExchange exchange;
        private ConsensusStatus consensus;
        private SavedState saved;
        /** A task that waits until its state is durable. */
        private Optional<MemberTask> pending = Optional.empty();
        private boolean isComparing;
        private boolean hasWarnedOfStart;
        private String logged;
        private long warnedMillis = -WARNING_INTERVAL_MILLIS;

        Driver(NodeIdentity identity, SavedState saved, ConsensusStatus consensus) {
            this.saved = saved;
            this.consensus = consensus;
            machine = new RolloutMachine(identity.memberId(), host.name(), saved, consensus.term());
            machine.onCopies(host.copies());
            exchange = new ReportExchange(identity, access, RolloutAgent.this::wake, OTHER_BUNDLES);
            logged = describe(machine.view());
        }

        /** Returns when the next step is due. */
        long step() {
            try {
                return decide();
            } catch (IOException | RuntimeException failure) {
                // The peers take this member for absent, and a rollout does not count on it.
                String obstacle = "it cannot follow the cluster's choices: " + failure;
                refuseQuestions(obstacle);
                state = new State(state.view, Optional.of(obstacle), state.adopted);
                if (!isClosed) {
                    host.onStep(state);
                }
                if (!isClosed && nowMillis() - warnedMillis >= WARNING_INTERVAL_MILLIS) {
                    warnedMillis = nowMillis();
                    LOG.warn("this member cannot follow the cluster's choices file={}", file.file(), failure);
                }
                return nowMillis() + IDLE_STEP_MILLIS;
            }
        }

        private long decide() throws IOException {
            long now = nowMillis();
            long refresh = refreshMillis;
            if (asksNow.getAndSet(false)) {
                exchange.askSoon();
            }
            exchange.receive(machine::onAnswer);
            result.getAndSet(Optional.empty()).ifPresent(ended -> machine.onResult(ended, now));
            machine.request(request);
            Stream.generate(inputs::poll).takeWhile(Objects::nonNull).forEach(input -> input.accept(machine));
            // While the bundle raft is replaced, there is no status. A member that does not know its role must not lead.
            Optional<ConsensusStatus> status = host.consensus();
            consensus = status.orElse(new ConsensusStatus(consensus.id(), ConsensusStatus.Role.FOLLOWER, 0, consensus.term(), consensus.commit(),
                    consensus.lastIndex(), consensus.learner(), consensus.rules(), consensus.lastTerm()));
            Optional<MemberTask> next = machine.step(host.condition(consensus, saved.adopted()), now, System.currentTimeMillis());
            pending = next.isPresent() ? next : pending;
            isObserved = machine.isObserved();
            machine.fatalError().ifPresent(host::fail);
            endObsoleteTask();
            // These two must not run before their note is on the disk. The way back has to work on a full disk too.
            if (pending.filter(task -> task instanceof MemberTask.Apply || task instanceof MemberTask.Keep).isEmpty()) {
                runPending();
            }
            SavedState wanted = machine.saved();
            boolean hasChanged = !wanted.equals(saved);
            if (hasChanged) {
                file.write(wanted);
                if (saved.isCommitted() && wanted.record().nextNumber() < saved.record().nextNumber()) {
                    LOG.warn("the leader's record lacks rollouts that this member had, so their choices end; they were: {}",
                            saved.record().accepted().entries());
                }
                saved = wanted;
            }
            runPending();
            publish();
            long askMillis = exchange.ask(now, machine.isActive() ? ReportExchange.Pace.ACTIVE : ReportExchange.Pace.IDLE);
            askedAllMillis = exchange.hasAskedAllSince(refresh) && !hasChanged ? refresh : askedAllMillis;
            // A change of the state can make the next decision possible.
            long stepMillis = machine.isActive() ? now + ACTIVE_STEP_MILLIS : saved.record().exists() ? now + IDLE_STEP_MILLIS : askMillis;
            return hasChanged ? now : Math.min(askMillis, stepMillis);
        }

        /** A change is not interrupted, because the kernel would go on with it. */
        private void endObsoleteTask() {
            if (machine.hasObsoleteTask() && pending.isPresent()) {
                result.set(TaskRunner.failed(pending.get(), "it has not begun"));
                pending = Optional.empty();
                wake();
            } else if (machine.hasObsoleteTask() && isComparing) {
                isComparing = false;
                worker.ifPresent(Thread::interrupt);
            }
        }

        private void publish() {
            exchange.publish(machine.report());
            for (Question question : takeQuestions()) {
                PeerAnswer answer = exchange.answer(question.request);
                OTHER_BUNDLES.execute(() -> question.reply.accept(answer));
            }
            state = new State(machine.view(), machine.startObstacle(), saved.adopted());
            host.onStep(state);
            if (machine.hasGivenUpAsking() && !hasWarnedOfStart) {
                hasWarnedOfStart = true;
                LOG.warn("too few members have told the cluster's choices, so this member serves with those that it has and adopts others later");
            }
            String description = describe(state.view);
            if (!description.equals(logged)) {
                logged = description;
                boolean hasFailed = last(state.view.record()).flatMap(Rollout::failure).isPresent();
                LOG.atLevel(hasFailed ? Level.WARN : Level.INFO).log("{}", description);
            }
        }

        private void runPending() {
            pending.ifPresent(task -> {
                var context = new TaskRunner.Context(machine.view(), saved.adopted(), () -> isObserved);
                isComparing = task instanceof MemberTask.Compare;
                worker = Optional.of(Thread.ofPlatform().name("tenon-rollout-task").daemon().start(() -> {
                    result.set(tasks.run(task, context));
                    wake();
                }));
            });
            pending = Optional.empty();
        }
    }

    private static Optional<Rollout> last(ClusterRecord record) {
        return record.running().or(() -> record.history().stream().reduce((_, later) -> later));
    }

    private static String describe(RolloutView view) {
        boolean runs = view.record().running().isPresent();
        return last(view.record()).map(rollout -> "a rollout "
                + (rollout.failure().isEmpty() ? rollout.pausedAfter().isPresent() ? "is paused" : runs ? "runs" : "is accepted"
                        : runs ? "fails" : "is taken back")
                + " number=" + rollout.request().number() + " author=\"" + rollout.request().author() + "\" command=\"" + rollout.request().command() + "\""
                + rollout.pause().flatMap(Rollout.Pause::continuedBy).map(author -> " continued-by=\"" + author + "\"").orElse("")
                + rollout.failure().map(reason -> " reason=\"" + reason + "\"").orElse("")).orElse("");
    }
}
