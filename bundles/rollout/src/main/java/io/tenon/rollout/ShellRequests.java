package io.tenon.rollout;

import io.tenon.api.status.Problem;
import io.tenon.api.status.StatusBoard;
import io.tenon.rollout.code.CodeRefusedException;
import io.tenon.rollout.code.SignedJars;
import io.tenon.rollout.peer.JarTransfer;
import io.tenon.rollout.peer.PeerTrust;
import io.tenon.rollout.record.ChangeRequest;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ClusterRecord;
import io.tenon.rollout.record.JarValue;
import io.tenon.rollout.record.MemberReport;
import io.tenon.rollout.record.MemberReport.Intent;
import io.tenon.rollout.record.PeerView;
import io.tenon.rollout.record.Rollout;
import io.tenon.rollout.record.RolloutView;
import io.tenon.rollout.rules.RolloutMachine;
import io.tenon.rollout.rules.RolloutPlan;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Publishes the requests of this member's shell, one at a time, and waits for their effects. Thread-safe. */
final class ShellRequests implements Rollouts {
    private static final long POLL_MILLIS = 25;
    /** A check may have to fetch jars. */
    private static final long CHECK_TIMEOUT_MILLIS = 120_000;
    /** A refusal that lasts this long is not that of an election or of one lost answer. */
    private static final long REFUSAL_TIMEOUT_MILLIS = 10_000;
    private static final long CONFIRM_TIMEOUT_MILLIS = 30_000;

    private final RolloutAgent agent;
    private final StatusBoard board;
    private final JarTransfer transfer;
    private final boolean isOff;
    private final Semaphore turn = new Semaphore(1, true);

    ShellRequests(RolloutAgent agent, PeerTrust trust, StatusBoard board, JarTransfer transfer) {
        this.transfer = transfer;
        this.board = board;
        this.agent = agent;
        isOff = trust.mode() == PeerTrust.Mode.OFF;
    }

    @Override
    public RolloutView view() {
        return agent.state().view();
    }

    @Override
    public List<Problem> problems() {
        return board.problems();
    }

    @Override
    public RolloutView refresh() throws InterruptedException {
        long asked = agent.askAll();
        // A question that is open has to end first.
        while ((!agent.hasAskedAllSince(asked) || view().members().isEmpty()) && agent.nowMillis() - asked < 3 * RolloutMachine.CALL_TIMEOUT_MILLIS) {
            Thread.sleep(POLL_MILLIS);
        }
        if (view().members().isEmpty()) {
            throw new IllegalStateException("this member does not know its cluster yet");
        }
        return view();
    }

    @Override
    public RolloutPlan plan(ChangeRequest request) throws InterruptedException {
        refresh();
        return await(new MemberReport.Request(request, Intent.PLAN), CHECK_TIMEOUT_MILLIS,
                view -> Optional.of(RolloutPlan.of(request, view)).filter(plan -> plan.awaited().isEmpty()))
                .orElseThrow(() -> new IllegalStateException("these members have not checked the change in time: "
                        + RolloutPlan.of(request, view()).awaited().stream().map(PeerView::name).collect(Collectors.joining(", "))));
    }

    @Override
    public void begin(ChangeRequest request) throws InterruptedException {
        long[] possibleMillis = {agent.nowMillis()};
        String unknown = "; if the leader has begun the rollout meanwhile, \"rollout status\" shows it";
        Optional<Rollout> confirmed = await(new MemberReport.Request(request, Intent.BEGIN), CHECK_TIMEOUT_MILLIS, view -> {
            ClusterRecord record = view.record();
            Optional<Rollout> begun = record.running().filter(rollout -> rollout.id().equals(request.id())).or(() -> record.ended(request.id()));
            RolloutPlan plan = RolloutPlan.of(request, view);
            if (begun.isPresent() || plan.refusals().isEmpty()) {
                possibleMillis[0] = agent.nowMillis();
            } else if (record.nextNumber() > request.number()) {
                throw new IllegalStateException(String.join("; ", plan.refusals()));
            } else if (agent.nowMillis() - possibleMillis[0] >= REFUSAL_TIMEOUT_MILLIS) {
                throw new IllegalStateException(String.join("; ", plan.refusals()) + unknown);
            }
            return begun;
        });
        if (confirmed.isEmpty()) {
            throw new IllegalStateException("the leader has not confirmed the rollout in time" + unknown);
        }
    }

    @Override
    public void cancel(String author) throws InterruptedException {
        Rollout running = refresh().record().running().orElseThrow(() -> new IllegalStateException("no rollout is running"));
        Rollout after = await(new MemberReport.Request(running.request().by(author), Intent.CANCEL), CONFIRM_TIMEOUT_MILLIS, view -> view.record().running()
                .filter(rollout -> rollout.id().equals(running.id()) && rollout.failure().isPresent()).or(() -> view.record().ended(running.id())))
                .orElseThrow(() -> new IllegalStateException("no leader has confirmed that; a member that hears no leader goes back by itself"));
        if (after.failure().isEmpty()) {
            throw new IllegalStateException("the cluster has already accepted the change; \"rollout undo " + running.request().number() + "\" takes it back");
        }
    }

    @Override
    public void endPause(ChangeRequest request) throws InterruptedException {
        Optional<RolloutView> confirmed = await(new MemberReport.Request(request, Intent.CONTINUE), CONFIRM_TIMEOUT_MILLIS, view -> Optional.of(view)
                .filter(_ -> view.record().running().filter(rollout -> rollout.id().equals(request.id())).flatMap(Rollout::pausedAfter).isEmpty()));
        if (confirmed.isEmpty()) {
            throw new IllegalStateException("no leader has confirmed that; \"rollout status\" shows whether the rollout is still paused");
        }
    }

    @Override
    public SignedJars.Jar obtain(JarValue value) throws CodeRefusedException, IOException {
        return transfer.obtain(value, view().self());
    }

    @Override
    public void adoptAgain() {
        agent.tell(RolloutMachine::adoptAgain);
    }

    @Override
    public void serveWithout(Set<ChoiceSubject> subjects) {
        agent.tell(machine -> machine.serveWithout(subjects));
    }

    /** Publishes a request until it has an outcome. Empty after the timeout. */
    private <T> Optional<T> await(MemberReport.Request request, long timeoutMillis, Function<RolloutView, Optional<T>> outcome) throws InterruptedException {
        if (isOff) {
            throw new IllegalStateException("this member has --tenon-rollout=off; use the shell of another member");
        } else if (!turn.tryAcquire(REFUSAL_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)) {
            throw new IllegalStateException("another command in a shell of this member waits for the cluster");
        }
        try {
            agent.request(Optional.of(request));
            long deadlineMillis = agent.nowMillis() + timeoutMillis;
            Optional<T> found = outcome.apply(view());
            while (found.isEmpty() && agent.nowMillis() < deadlineMillis) {
                Thread.sleep(POLL_MILLIS);
                found = outcome.apply(view());
            }
            return found;
        } finally {
            agent.request(Optional.empty());
            turn.release();
        }
    }
}
