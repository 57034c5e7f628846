package io.tenon.runtime.host.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.FlagKind;
import io.tenon.api.config.Secrets;
import io.tenon.api.deploy.ChoiceEffect;
import io.tenon.api.deploy.ChoiceStatus;
import io.tenon.api.deploy.ChoiceStatus.Scope;
import io.tenon.api.deploy.ChoiceStatus.Standing;
import io.tenon.api.deploy.ChoiceStatus.Subject;
import io.tenon.api.deploy.PlannedBundle.JarSource;
import io.tenon.api.deploy.PlannedBundle.RunState;
import io.tenon.api.deploy.RolledOutChoice;
import io.tenon.runtime.plan.BundleJar;
import io.tenon.runtime.plan.ChoiceState;
import io.tenon.runtime.plan.Choices;
import io.tenon.runtime.plan.Choices.Choice;
import io.tenon.runtime.plan.Choices.Fact;
import io.tenon.runtime.plan.ChosenFlags;
import io.tenon.runtime.plan.InvalidJarException;
import io.tenon.runtime.plan.Plan;
import io.tenon.runtime.plan.RankedChoice;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/** Turns the choices of one rollout into those of this member, and finds out their effect. It puts nothing in force. Used once, by the deploy thread. */
final class RolledOutChanges {
    /** The choices that are made or removed. */
    final List<Choice> edited = new ArrayList<>();
    private final PlanState state;
    private final FlagChanger changer;
    private final Stage stage;
    private final Map<String, String> values = new TreeMap<>();
    private final Map<Subject, String> replaced = new HashMap<>();
    private ChoiceState next;

    /** How long the choices last. */
    enum Stage { TRIAL, ADOPTION }

    /** @throws BadFlagException this member cannot have one of the choices */
    RolledOutChanges(FlagChanger changer, List<RolledOutChoice> change, Stage stage) throws IOException, InvalidJarException {
        this.changer = changer;
        this.stage = stage;
        state = changer.state();
        next = state.choices();
        for (RolledOutChoice edit : change.stream().sorted(Comparator.comparing((RolledOutChoice one) -> one.subject().kind())).toList()) {
            if (edit.value().isEmpty()) {
                remove(edit);
            } else {
                add(switch (edit.subject().kind()) {
                    case JAR -> jar(edit);
                    case SETTING -> withBase(setting(edit, change), edit);
                    case STATE -> withBase(state(edit), edit);
                });
            }
        }
    }

    ChoiceState result() {
        return next;
    }

    /** A rollout names both scopes of its subject. The one that it does not change must not displace a kept choice again. */
    private void add(Choice choice) {
        if (stage == Stage.TRIAL && !choice.author().isEmpty() && state.stored.all().contains(choice)) {
            return;
        }
        edited.add(choice);
        next = stage == Stage.TRIAL ? next.trying(choice) : next.adopting(choice);
    }

    private void remove(RolledOutChoice edit) {
        state.choices().matching(choice -> choice.scope() == edit.scope() && choice.shownSubject().equals(Optional.of(edit.subject()))).stream()
                .findFirst().map(Choice::removal).ifPresent(this::add);
    }

    private Choice jar(RolledOutChoice edit) throws IOException, InvalidJarException {
        Path file = Path.of(edit.value().orElseThrow());
        BundleJar jar = state.inventory.readToKeep(file.toRealPath());
        changer.supervisor().refusalOfJar(jar).ifPresent(reason -> FlagChanger.require(false, reason));
        state.inventory.add(jar);
        // Without the installation's version as its base, the choice yields to any version that is not older.
        Choice update = Choices.keptUpdate(jar, Optional.empty(), Files.getOwner(file).getName()).by(edit.scope(), edit.author());
        return stage == Stage.TRIAL ? update.with(Fact.FILE, file.toString()) : update;
    }

    private Choice setting(RolledOutChoice edit, List<RolledOutChoice> change) {
        Map<String, String> together = new TreeMap<>();
        change.stream().filter(other -> other.subject().kind() == ChoiceStatus.Kind.SETTING && other.scope() == edit.scope())
                .filter(other -> other.equals(edit) || other.subject().name().equals(ChosenFlags.RETENTION))
                .forEach(other -> other.value().ifPresent(value -> together.put(other.subject().name(), value)));
        String flag = edit.subject().name();
        values.put(flag, changer.normalized(together).get(flag));
        return state.flags.chosen().choice(flag, values.get(flag));
    }

    private Choice state(RolledOutChoice edit) {
        String name = edit.subject().name();
        Plan.Entry bundle = state.plan().named(name).or(() -> state.preview(next).plan().named(name))
                .orElseThrow(() -> BadFlagException.refused("there is no bundle " + name));
        FlagChanger.require(bundle.jar().source() != JarSource.TEMPORARY || state.lastingPlan().named(name).isPresent() || stage == Stage.ADOPTION
                || edited.stream().anyMatch(jar -> jar.subject().equals(bundle.jar().symbolicName())), "the jar of " + name + " is not kept; roll it out first");
        return Choices.state(bundle, RunState.valueOf(edit.value().orElseThrow()));
    }

    /** @param made has the present flag as its base */
    private Choice withBase(Choice made, RolledOutChoice edit) {
        String present = made.fact(Fact.BASE);
        String mark = Secrets.shown(edit.subject().name(), present);
        String shortened = mark.length() <= ChoiceEffect.MAX_REPLACED_CHARS ? mark : UUID.nameUUIDFromBytes(mark.getBytes(UTF_8)).toString();
        replaced.put(edit.subject(), shortened);
        Choice choice = made.by(edit.scope(), edit.author());
        if (!edit.replaced().isEmpty()) {
            return edit.replaced().contains(shortened) ? choice : choice.with(Fact.BASE, edit.replaced().getFirst());
        }
        Optional<String> base = stage == Stage.ADOPTION ? flagBehindFormerCopy(choice) : Optional.empty();
        if (base.isPresent()) {
            return choice.with(Fact.BASE, base.get());
        }
        // The release 0.4.0 has stored the cluster's choices as kept ones, and its record has no replaced values.
        return state.choices().matching(known -> stage == Stage.ADOPTION && known.hasSubjectOf(choice) && known.value().equals(choice.value())
                && (known.scope() == choice.scope() || known.scope() == Scope.KEPT && known.author().isEmpty())).reversed().stream().findFirst()
                .map(known -> choice.with(Fact.BASE, known.fact(Fact.BASE)).with(Fact.AUTHOR, known.author())).orElse(choice);
    }

    /**
     * The release 0.4.0 has stored the choice of a switch as a kept setting, which acts as the flag until it is dropped. The state that takes its place has
     * replaced the configured flag, unless that was changed since.
     */
    private Optional<String> flagBehindFormerCopy(Choice choice) {
        boolean runs = choice.value().equals(RunState.RUNNING.name());
        Optional<Choice> copy = state.stored.of(Choices.Kind.SETTING).stream().filter(kept -> kept.scope() == Scope.KEPT && kept.author().isEmpty())
                .filter(kept -> choice.kind() == Choices.Kind.STATE && DeclaredFlags.switchedBy(kept.subject()).equals(Optional.of(choice.fact(Fact.NAME))))
                .filter(kept -> FlagKind.isOn(Map.of(kept.subject(), kept.value()), kept.subject()) == runs).findFirst();
        return copy.map(kept -> !kept.fact(Fact.BASE).equals(state.flags.chosen().base(kept.subject())) ? ""
                : state.preview(next.without(kept::equals)).plan().find(choice.subject()).map(Plan.Entry::flag).orElse(""));
    }

    /** @throws BadFlagException the member cannot have these choices */
    ChoiceEffect effect() {
        PlanState.Preview preview = state.preview(next);
        List<String> notes = new ArrayList<>();
        List<String> refusals = new ArrayList<>();
        for (Choice choice : edited) {
            Optional<RankedChoice> ranked = preview.standingOf(choice);
            ranked.filter(one -> one.standing() == Standing.UNUSABLE && choice.kind() != Choices.Kind.UPDATE).ifPresent(one -> FlagChanger.require(false, one.cause()));
            ranked.filter(one -> one.standing() == Standing.HIDDEN).ifPresent(one -> notes.add("keeps its own choice for "
                    + choice.shownSubject().orElseThrow().name() + ": " + one.cause()));
            // An export has to apply, also if a later flag has overridden one of its stops.
            ranked.filter(one -> one.standing() == Standing.REFUSED && state.plan().state(choice.subject()) == RunState.RUNNING)
                    .filter(_ -> state.stored.all().stream().noneMatch(known -> known.scope() == choice.scope() && known.hasSubjectOf(choice)
                            && known.value().equals(choice.value()))).ifPresent(one -> refusals.add(one.note()));
        }
        ChoiceEffect effect = changer.effect(preview, values);
        notes.addAll(effect.notes());
        refusals.addAll(effect.refusals());
        Map<String, String> resulting = new TreeMap<>(preview.flags().config().flags());
        resulting.keySet().retainAll(edited.stream().filter(choice -> choice.kind() == Choices.Kind.SETTING).map(Choice::subject).toList());
        return new ChoiceEffect(resulting, effect.steps(), notes, refusals, Map.copyOf(replaced));
    }
}
