package io.tenon.rollout.member;

import io.tenon.api.deploy.ChoiceStatus;
import io.tenon.api.deploy.ChoiceStatus.Scope;
import io.tenon.api.deploy.ChoiceStatus.Subject;
import io.tenon.api.deploy.DeployOutcome;
import io.tenon.api.deploy.PlannedBundle;
import io.tenon.api.deploy.PlannedBundle.RunState;
import io.tenon.api.deploy.RolledOutChoice;
import io.tenon.api.swap.EngineSwaps;
import io.tenon.api.swap.SwapPhase;
import io.tenon.api.swap.SwapPlan;
import io.tenon.api.swap.SwapProgress;
import io.tenon.api.swap.SwapRefusedException;
import io.tenon.api.text.Sizes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Swaps this member's storage engine. The methods block. Used by one thread. */
public record EngineChange(EngineSwaps swaps, MemberValues values) {
    private static final long POLL_MILLIS = 100;
    private static final long RESTART_TIMEOUT_MILLIS = 60_000;

    /** What a swap would do, for the plan. */
    String check(String engine) throws ChangeFailedException {
        String step = "swaps the storage engine from " + values.engine().orElse("") + " to " + engine;
        if (!swaps.engines().contains(engine)) {
            return "starts " + provider(engine).name().text() + ", and " + step;
        }
        try {
            return step + ", which needs up to " + Sizes.format(swaps.check(SwapPlan.to(engine)).neededBytes()) + " of its disk";
        } catch (SwapRefusedException refused) {
            throw new ChangeFailedException(refused);
        }
    }

    private PlannedBundle provider(String engine) throws ChangeFailedException {
        return values.bundle("storage-" + engine).orElseThrow(() -> new ChangeFailedException("there is no storage engine " + engine + "; these run: "
                + String.join(", ", swaps.engines())));
    }

    /** @param isWanted the swap is cancelled when this becomes false */
    void swap(String engine, BooleanSupplier isWanted) throws ChangeFailedException, InterruptedException {
        if (values.engine().equals(Optional.of(engine))) {
            return;
        }
        Set<Subject> started = swaps.engines().contains(engine) ? Set.of() : Set.of(new Subject(ChoiceStatus.Kind.STATE, provider(engine).name().text()));
        for (Subject bundle : started) {
            ChangeFailedException.requireDone(values.choices().tryOut(
                    List.of(new RolledOutChoice(bundle, Scope.EXCEPTION, Optional.of(RunState.RUNNING.name()), "the swap of a rollout", List.of()))));
        }
        Optional<ChangeFailedException> failure = Optional.empty();
        try {
            copy(engine, isWanted);
        } catch (ChangeFailedException failed) {
            failure = Optional.of(failed);
        }
        // The plan of bundles keeps the engine running as long as it has the data.
        DeployOutcome released = values.choices().endTrial(started);
        if (failure.isPresent()) {
            throw failure.get();
        }
        ChangeFailedException.requireDone(released);
    }

    private void copy(String engine, BooleanSupplier isWanted) throws ChangeFailedException, InterruptedException {
        try {
            SwapProgress progress = swaps.begin(SwapPlan.to(engine));
            while (progress.phase().isUnderWay()) {
                if (!isWanted.getAsBoolean()) {
                    swaps.cancel();
                }
                Thread.sleep(POLL_MILLIS);
                progress = swaps.progress().orElseThrow(() -> new ChangeFailedException("the member stops"));
            }
            if (progress.phase() != SwapPhase.SERVING) {
                throw new ChangeFailedException("the swap to " + engine + " has ended: " + progress.text());
            }
        } catch (SwapRefusedException refused) {
            throw new ChangeFailedException(refused);
        }
    }

    /** Returns to the engine before a trial. The rows of an added engine are not trusted, so the member restarts with its previous store if it has that. */
    void goBack(String former) throws ChangeFailedException, InterruptedException {
        if (values.engine().equals(Optional.of(former)) || swaps.previous().filter(store -> store.engine().equals(former)).isEmpty()) {
            swap(former, () -> true);
            return;
        }
        try {
            swaps.revert();
        } catch (SwapRefusedException refused) {
            throw new ChangeFailedException(refused);
        }
        // The stop of this bundle ends the wait.
        Thread.sleep(RESTART_TIMEOUT_MILLIS);
        throw new ChangeFailedException("the member has not restarted with its previous store");
    }
}
