package io.tenon.runtime.host.deploy;

import io.tenon.api.deploy.FailedJarsFile;
import io.tenon.runtime.plan.BundleJar;
import io.tenon.runtime.plan.Choices;
import io.tenon.runtime.plan.Installation;
import io.tenon.runtime.plan.Inventory;
import io.tenon.runtime.plan.Plan;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The inputs of the plan in a running node. The supervisor changes them, and then has the resulting plan carried out. Owned by the deploy thread. */
final class PlanState {
    final Inventory inventory;
    final FailedJars failed;
    final NodeFlags flags;
    /** Any thread may read it. */
    volatile Installation installation;
    Choices stored;
    Choices temporary = Choices.NONE;
    Set<String> engines;
    boolean isBooted;
    /** The jars that wait until the member has booted, because a start with them has failed; by digest. */
    final Map<String, String> deferred = new TreeMap<>();
    /** The last plans with and without temporary choices. Most steps of a change leave the inputs as they are. */
    private final Map<Boolean, Computed> recent = new TreeMap<>();

    private record Computed(Plan.Inputs inputs, Plan.Request request, Plan plan) {
    }

    PlanState(Inventory inventory, Installation installation, NodeFlags flags) {
        this.inventory = inventory;
        this.installation = installation;
        this.flags = flags;
        failed = new FailedJars(FailedJarsFile.in(flags.config().dataDirectory()));
        engines = inventory.engines();
        stored = inventory.saved();
    }

    /** Replaces the choices, and with them the flags in force. Returns the action that restores the present ones. */
    Runnable choose(Choices kept, Choices untilRestart) {
        Choices keptBefore = stored;
        Choices before = temporary;
        stored = kept;
        temporary = untilRestart;
        flags.use(stored, temporary);
        return () -> choose(keptBefore, before);
    }

    Plan plan() {
        return planWithout(Map.of());
    }

    /** The plan if these jars had failed too. */
    Plan planWithout(Map<String, String> digests) {
        Map<String, String> unusable = failed.reasons(_ -> true);
        unusable.putAll(deferred);
        unusable.putAll(digests);
        return plan(temporary, unusable);
    }

    /** The plan without the temporary choices. */
    Plan lastingPlan() {
        return plan(Choices.NONE, failed.reasons(_ -> true));
    }

    /** The plan of the next start, which can also replace a bundle whose packages are in use. */
    Plan nextPlan() {
        return plan(Choices.NONE, failed.reasons(result -> result.cause() != Cause.Kind.PINNED));
    }

    private Plan plan(Choices untilRestart, Map<String, String> unusable) {
        flags.use(stored, temporary);
        Plan.Inputs inputs = inventory.inputs(installation, new Inventory.Situation(stored, untilRestart, unusable, engines));
        Plan.Request request = Plan.Request.of(untilRestart.all().isEmpty() ? flags.lasting().config() : flags.inForce(), flags.given());
        return recent.compute(untilRestart.all().isEmpty(), (_, last) -> last != null && last.inputs.equals(inputs) && last.request.equals(request) ? last
                : new Computed(inputs, request, Plan.of(inputs, request))).plan;
    }

    Plan.Inputs inputs() {
        return inventory.inputs(installation, new Inventory.Situation(stored, temporary, failed.reasons(_ -> true), engines));
    }

    /** All jars that are not the installation's. */
    List<BundleJar> addedJars() {
        return inventory.retain(stored, temporary);
    }

    /** Records a jar that runs and has passed its self-check, so that the plan can go on with it when its file is damaged or removed. */
    void recordWorking(Plan.Entry entry, List<String> engineIds) {
        inventory.add(entry.jar());
        stored = stored.withWorking(entry, inventory.ownerOf(entry.jar()), installation.find(entry.jar().symbolicName()).isPresent() ? Optional.empty()
                : Optional.of(engineIds));
    }

    /** Removes the records that no longer have a subject. */
    void prune(Plan plan) {
        stored = stored.pruned(inputs(), plan);
        temporary = temporary.inEffect(plan);
        List<String> known = addedJars().stream().map(BundleJar::digest).toList();
        failed.forget(digest -> !known.contains(digest) && inventory.problem().isEmpty());
    }

    /** The member serves without the jars that have failed so far. */
    void recordRejected() {
        stored = stored.withRejected(failed.reasons(_ -> true).keySet());
    }
}
