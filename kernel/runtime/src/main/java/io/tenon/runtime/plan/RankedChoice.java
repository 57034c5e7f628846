package io.tenon.runtime.plan;

import io.tenon.api.config.FlagTable;
import io.tenon.api.config.Secrets;
import io.tenon.api.deploy.ChoiceStatus;
import io.tenon.api.deploy.ChoiceStatus.Scope;
import io.tenon.api.deploy.ChoiceStatus.Standing;
import io.tenon.api.deploy.PlannedBundle.RunState;
import io.tenon.runtime.plan.Choices.Choice;
import io.tenon.runtime.plan.Choices.Fact;
import io.tenon.runtime.plan.Choices.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * An operator's choice with its standing. {@link #rank} is the rule of precedence for settings, states and jars (ADR 101).
 *
 * @param cause for operators: the flag that a counting choice overrides, if there is one, or why the choice does not count
 */
public record RankedChoice(Choice choice, Standing standing, String cause) {
    /**
     * Lets the narrowest choice of each subject count.
     *
     * @param judged each with the standing that it would have alone
     * @return by subject, and the narrowest first
     */
    static List<RankedChoice> rank(Collection<RankedChoice> judged) {
        List<RankedChoice> ranked = new ArrayList<>();
        for (RankedChoice next : judged.stream().sorted(Comparator.comparing((RankedChoice one) -> one.choice.subject())
                .thenComparing(one -> one.choice.scope(), Comparator.reverseOrder())).toList()) {
            Optional<RankedChoice> narrower = ranked.stream().filter(other -> next.counts() && other.counts() && other.choice.hasSubjectOf(next.choice)).findFirst();
            ranked.add(narrower.map(winner -> new RankedChoice(next.choice, Standing.HIDDEN, winner.title() + " counts")).orElse(next));
        }
        return List.copyOf(ranked);
    }

    /** The choices that count, at most one for each subject. */
    static List<Choice> counting(Collection<RankedChoice> judged) {
        return rank(judged).stream().filter(RankedChoice::counts).map(RankedChoice::choice).toList();
    }

    public boolean counts() {
        return standing == Standing.COUNTS;
    }

    /** True if the choice has no effect for another reason than a narrower choice, so that the operator should reset or correct it. */
    public boolean isConflict() {
        return standing != Standing.COUNTS && standing != Standing.HIDDEN;
    }

    public ChoiceStatus status() {
        String value = switch (choice.kind()) {
            case STATE -> choice.value().equals(RunState.RUNNING.name()) ? "start" : "stop";
            case SETTING -> FlagTable.find(choice.subject()).isPresent() ? Secrets.shown(choice.subject(), choice.value()) : "(hidden, because it may be secret)";
            case UPDATE, DEPLOYED, PROVIDER, REJECTED -> choice.fact(Fact.VERSION);
        };
        return new ChoiceStatus(choice.shownSubject().orElseThrow(), value, choice.scope(), choice.author(), standing, note());
    }

    /** Empty for a choice that counts and overrides no flag. */
    public String note() {
        return cause.isEmpty() ? "" : title() + (counts() ? " overrides " : choice.kind() == Kind.UPDATE ? " is not used: " : " has no effect: ") + cause;
    }

    /** Such as "the kept stop of api-v2". */
    private String title() {
        String name = choice.shownSubject().orElseThrow().name();
        return switch (choice.scope()) {
            case CLUSTER -> "the cluster's ";
            case EXCEPTION -> "this member's rolled-out ";
            case KEPT -> "the kept ";
            case UNTIL_RESTART -> "the temporary ";
        } + switch (choice.kind()) {
            case STATE -> (choice.value().equals(RunState.RUNNING.name()) ? "start of " : "stop of ") + name;
            case SETTING -> "value of --" + name;
            case UPDATE, DEPLOYED, PROVIDER, REJECTED -> "update to " + name + " " + choice.fact(Fact.VERSION);
        };
    }

    /** The command that removes a choice. */
    public static String resetCommand(Choice choice) {
        String name = choice.shownSubject().orElseThrow().name();
        return !choice.scope().isRolledOut() ? "choices reset " + name : "rollout reset " + name + (choice.scope() == Scope.EXCEPTION ? " --member NAME" : "") + " --yes";
    }
}
