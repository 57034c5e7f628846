package io.tenon.runtime.host.deploy;

import io.tenon.api.deploy.FailedJarsFile;
import io.tenon.runtime.plan.BundleJar;
import io.tenon.runtime.plan.ChoiceState;
import io.tenon.runtime.plan.Choices;
import io.tenon.runtime.plan.ChosenFlags;
import io.tenon.runtime.plan.Installation;
import io.tenon.runtime.plan.Inventory;
import io.tenon.runtime.plan.Plan;
import io.tenon.runtime.plan.RankedChoice;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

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

    ChoiceState choices() {
        return new ChoiceState(stored, temporary);
    }

    /** Replaces the choices, and with them the flags in force. Returns the action that restores the present ones. */
    Runnable choose(ChoiceState next) {
        ChoiceState before = choices();
        stored = next.stored();
        temporary = next.temporary();
        flags.use(stored, temporary);
        return () -> choose(before);
    }

    /** The flags and the plan that some choices give. */
    record Preview(ChosenFlags.Result flags, Plan plan) {
        /** Empty if a later choice has replaced this one. */
        Optional<RankedChoice> standingOf(Choices.Choice choice) {
            return Stream.concat(flags.choices().stream(), plan.choices().stream()).filter(ranked -> ranked.choice().equals(choice)).findFirst();
        }
    }

    /** Puts nothing in force. */
    Preview preview(ChoiceState next) {
        ChosenFlags.Result values = flags.chosen().with(next.inForce());
        Map<String, String> unusable = failed.reasons(_ -> true);
        // A command tries its jar again.
        next.temporary().of(Choices.Kind.UPDATE).stream().filter(update -> !temporary.all().contains(update)).forEach(update -> unusable.remove(update.value()));
        Plan.Inputs inputs = inventory.inputs(installation, new Inventory.Situation(next.stored(), next.temporary(), unusable, engines));
        return new Preview(values, Plan.of(inputs, Plan.Request.of(values.config(), flags.given())));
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
        temporary = choices().inEffect(plan).temporary();
        List<String> known = addedJars().stream().map(BundleJar::digest).toList();
        failed.forget(digest -> !known.contains(digest) && inventory.problem().isEmpty());
    }

    /** The member serves without the jars that have failed so far. */
    void recordRejected() {
        stored = stored.withRejected(failed.reasons(_ -> true).keySet());
    }
}
