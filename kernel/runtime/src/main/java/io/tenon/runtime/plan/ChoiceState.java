package io.tenon.runtime.plan;

import io.tenon.api.deploy.ChoiceStatus.Scope;
import io.tenon.api.deploy.PlannedBundle.JarSource;
import io.tenon.runtime.plan.Choices.Choice;
import io.tenon.runtime.plan.Choices.Kind;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * All choices of a running member, and the ways in which commands change them (ADR 101). Immutable.
 *
 * @param stored    those that the next start has
 * @param temporary those with the scope {@link Scope#UNTIL_RESTART}, and those of a rollout that are on trial
 */
public record ChoiceState(Choices stored, Choices temporary) {
    /** The choices of this moment: a trial has the effect that its adoption will have. */
    public Choices inForce() {
        Choices result = stored;
        for (Choice choice : temporary.all()) {
            if (choice.scope().isRolledOut()) {
                result = replaced(result, choice);
            } else if (!isOnTrial(choice)) {
                result = result.with(choice);
            }
        }
        return result;
    }

    /** An exception and a kept choice are both for one member, so the later one counts. */
    private static Choices replaced(Choices choices, Choice next) {
        return next.isRemoval() ? choices.without(next::hasPlaceOf)
                : choices.without(own -> next.scope() == Scope.EXCEPTION && own.scope() == Scope.KEPT && own.hasSubjectOf(next)).with(next);
    }

    private boolean isOnTrial(Choice subject) {
        return temporary.rolledOut(subject).isPresent();
    }

    /** With the choice of a local command. It ends a trial of its subject, because it has to work in an emergency. */
    public ChoiceState choosing(Choice choice) {
        Choices rest = temporary.without(choice::hasSubjectOf);
        return choice.scope() == Scope.KEPT ? new ChoiceState(stored.with(choice), rest) : new ChoiceState(stored, rest.with(choice));
    }

    public ChoiceState trying(Choice choice) {
        return new ChoiceState(stored, temporary.with(choice));
    }

    /** Each start adopts all choices again, so only a new one ends other choices. */
    public ChoiceState adopting(Choice choice) {
        Optional<Choice> before = stored.all().stream().filter(choice::hasPlaceOf).findFirst();
        boolean isKnown = !choice.isRemoval() && !isOnTrial(choice)
                && before.filter(known -> known.value().equals(choice.value()) && known.author().equals(choice.author())).isPresent();
        return isKnown ? new ChoiceState(stored.with(choice), temporary) : new ChoiceState(replaced(stored, choice), temporary.without(choice::hasSubjectOf));
    }

    public ChoiceState without(Predicate<Choice> removed) {
        return new ChoiceState(stored.without(removed), temporary.without(removed));
    }

    public List<Choice> matching(Predicate<Choice> condition) {
        return Stream.concat(stored.all().stream(), temporary.all().stream()).filter(condition).toList();
    }

    /** Without the temporary choices that have ended with a change of their jar. */
    public ChoiceState inEffect(Plan plan) {
        return new ChoiceState(stored, temporary.without(choice -> choice.kind() != Kind.SETTING && !isOnTrial(choice)
                && plan.find(choice.subject()).filter(entry -> choice.kind() == Kind.STATE || entry.jar().source() == JarSource.TEMPORARY).isEmpty()));
    }
}
