package io.tenon.blackbox.rollout;

import static io.tenon.blackbox.rollout.ChoiceStep.Reach.CLUSTER;
import static io.tenon.blackbox.rollout.ChoiceStep.Reach.EXCEPTION;
import static io.tenon.blackbox.rollout.ChoiceStep.Reach.KEPT;
import static io.tenon.blackbox.rollout.ChoiceStep.Reach.TEMPORARY;

import io.tenon.blackbox.rollout.ChoiceStep.ChoiceCommand;
import io.tenon.blackbox.rollout.ChoiceStep.Choose;
import io.tenon.blackbox.rollout.ChoiceStep.FoundCluster;
import io.tenon.blackbox.rollout.ChoiceStep.Reach;
import io.tenon.blackbox.rollout.ChoiceStep.RecoverCluster;
import io.tenon.blackbox.rollout.ChoiceStep.ReplaceMember;
import io.tenon.blackbox.rollout.ChoiceStep.ResetChoice;
import io.tenon.blackbox.rollout.ChoiceStep.RestartMember;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The values that a list of steps has to leave the members with, by the rule of ADR 101. It shares no code with the product. Used by one thread. */
final class ExpectedChoices {
    private final Map<String, Map<ChosenSubject, String>> flags = new TreeMap<>();
    private final List<Made> made = new ArrayList<>();

    /** @param replaced the flag of each member that the command has seen */
    record Made(Choose command, Map<String, Optional<String>> replaced) {
        Reach reach() {
            return command.reach();
        }
    }

    ExpectedChoices(List<ChoiceStep> steps) {
        steps.forEach(this::apply);
    }

    /** The narrowest scope counts. A flag that was changed after a choice counts over it. */
    Optional<Made> counting(String member, ChosenSubject subject) {
        return choices(member, subject).filter(choice -> !isOverridden(choice, member) && !narrowsProtection(choice.command)).findFirst();
    }

    String value(String member, ChosenSubject subject) {
        return counting(member, subject).map(choice -> choice.command.value()).or(() -> flag(member, subject)).orElse(subject.defaultValue);
    }

    /** A flag that is not set, or that agrees with the choice, is no change. A member that the command has not seen may have the flag of any other. */
    boolean isOverridden(Made choice, String member) {
        Optional<String> flag = flag(member, choice.command.subject());
        boolean isUnchanged = choice.replaced.containsKey(member) ? choice.replaced.get(member).equals(flag) : choice.replaced.containsValue(flag);
        return flag.isPresent() && !isUnchanged && !flag.get().equals(choice.command.value());
    }

    /** No kept choice narrows a protection that the cluster has chosen. */
    private boolean narrowsProtection(Choose own) {
        return own.reach() == KEPT && own.subject() == ChosenSubject.PROTECT && choices(own.member(), own.subject())
                .filter(choice -> choice.reach().isRolledOut() && !isOverridden(choice, own.member())).limit(1)
                .anyMatch(chosen -> !own.value().contains(chosen.command.value()));
    }

    boolean refuses(ChoiceCommand command) {
        return switch (command) {
            case Choose choose -> narrowsProtection(choose);
            case ResetChoice reset -> choices(reset.member(), reset.subject()).noneMatch(choice -> removes(reset, choice));
        };
    }

    private void apply(ChoiceStep step) {
        switch (step) {
            case ChoiceCommand command when refuses(command) -> { }
            case Choose choose -> {
                Map<String, Optional<String>> replaced = seenBy(choose).collect(Collectors.toMap(member -> member, member -> flag(member, choose.subject())));
                made.removeIf(old -> ends(choose, old, TEMPORARY) || ends(choose, old, choose.reach())
                        || (choose.reach() == EXCEPTION && ends(choose, old, KEPT)));
                made.add(new Made(choose, replaced));
            }
            case ResetChoice reset -> made.removeIf(old -> ends(reset, old, TEMPORARY) || removes(reset, old));
            case FoundCluster found -> flags.putAll(found.flags());
            case RestartMember restart -> {
                made.removeIf(old -> old.reach() == TEMPORARY && old.command.member().equals(restart.member()));
                flags.put(restart.member(), restart.flags());
            }
            case ReplaceMember replace -> {
                made.removeIf(old -> !old.reach().isRolledOut() && old.command.member().equals(replace.member()));
                flags.remove(replace.member());
                flags.put(replace.successor(), replace.flags());
            }
            case RecoverCluster recover -> {
                made.removeIf(old -> !old.reach().isRolledOut());
                flags.putAll(recover.flags());
            }
        }
    }

    private Stream<String> seenBy(Choose choose) {
        return choose.reach() == CLUSTER ? members().stream() : Stream.of(choose.member());
    }

    private static boolean removes(ResetChoice reset, Made old) {
        return reset.reach().isRolledOut() ? ends(reset, old, reset.reach()) : ends(reset, old, KEPT) || ends(reset, old, TEMPORARY);
    }

    /** True if an older choice has this scope, and the subject and a member of the command. */
    private static boolean ends(ChoiceCommand command, Made old, Reach scope) {
        return old.reach() == scope && old.command.subject() == command.subject()
                && (command.reach() == CLUSTER || old.command.member().equals(command.member()));
    }

    /** The choices that concern a member, the narrowest first. */
    Stream<Made> choices(String member, ChosenSubject subject) {
        return made.stream().filter(choice -> choice.command.subject() == subject && (choice.reach() == CLUSTER || choice.command.member().equals(member)))
                .sorted(Comparator.comparing(Made::reach));
    }

    Optional<String> flag(String member, ChosenSubject subject) {
        return Optional.ofNullable(flags.get(member).get(subject));
    }

    List<String> members() {
        return List.copyOf(flags.keySet());
    }
}
