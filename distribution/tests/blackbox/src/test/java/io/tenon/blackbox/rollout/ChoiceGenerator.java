package io.tenon.blackbox.rollout;

import static io.tenon.blackbox.rollout.ChoiceStep.Reach.CLUSTER;
import static io.tenon.blackbox.rollout.ChoiceStep.Reach.EXCEPTION;
import static io.tenon.blackbox.rollout.ChoiceStep.Reach.KEPT;
import static io.tenon.blackbox.rollout.ChoiceStep.Reach.TEMPORARY;

import io.tenon.blackbox.rollout.ChoiceStep.Choose;
import io.tenon.blackbox.rollout.ChoiceStep.FoundCluster;
import io.tenon.blackbox.rollout.ChoiceStep.Reach;
import io.tenon.blackbox.rollout.ChoiceStep.RecoverCluster;
import io.tenon.blackbox.rollout.ChoiceStep.ReplaceMember;
import io.tenon.blackbox.rollout.ChoiceStep.ResetChoice;
import io.tenon.blackbox.rollout.ChoiceStep.RestartMember;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Composes the steps of a seed for two members, without a server. Each round has commands and then a start. A local command costs almost nothing, so most
 * commands are local. They concentrate on a few subjects, so that they interact.
 */
final class ChoiceGenerator {
    private static final int SUBJECTS = 3;
    private static final int ROLLOUTS_PER_ROUND = 2;
    private static final int LOCAL_COMMANDS_PER_ROUND = 6;

    private final SplittableRandom random;
    private final List<ChosenSubject> focus;
    private final List<ChoiceStep> steps = new ArrayList<>();
    private ExpectedChoices expected = new ExpectedChoices(List.of());

    private ChoiceGenerator(long seed) {
        random = new SplittableRandom(seed);
        focus = shuffled(List.of(ChosenSubject.values())).subList(0, SUBJECTS);
    }

    static List<ChoiceStep> steps(long seed) {
        return new ChoiceGenerator(seed).compose();
    }

    private List<ChoiceStep> compose() {
        add(new FoundCluster(new TreeMap<>(Map.of("m1", newFlags(), "m2", newFlags()))));
        for (Runnable start : shuffled(List.<Runnable>of(this::restart, this::restart, this::restart, this::replace, this::recover))) {
            List<Reach> reaches = new ArrayList<>();
            for (int count = 0; count < ROLLOUTS_PER_ROUND + LOCAL_COMMANDS_PER_ROUND; count++) {
                reaches.add(pick(count < ROLLOUTS_PER_ROUND ? List.of(CLUSTER, CLUSTER, EXCEPTION) : List.of(KEPT, KEPT, TEMPORARY)));
            }
            shuffled(reaches).forEach(this::command);
            start.run();
        }
        return List.copyOf(steps);
    }

    private void command(Reach reach) {
        String member = pick(expected.members());
        ChosenSubject subject = pick(focus);
        var reset = new ResetChoice(member, reach, subject, pick(subject.names()));
        var choose = new Choose(member, reach, subject, pick(subject.names()), pick(subject.choosable));
        add(chance(expected.refuses(reset) ? 10 : 35) ? reset : choose);
    }

    private void restart() {
        String member = pick(expected.members());
        add(new RestartMember(member, changedFlags(member)));
    }

    private void replace() {
        String member = pick(expected.members());
        add(new ReplaceMember(member, chance(50) ? member : "m3", changedFlags(pick(expected.members()))));
    }

    /** The backup leaves out a choice that changed flags override, and the members may disagree about that. So the operator resets these first. */
    private void recover() {
        for (String member : expected.members()) {
            for (ChosenSubject subject : focus) {
                expected.choices(member, subject).filter(choice -> choice.reach().isRolledOut() && expected.isOverridden(choice, member)).toList()
                        .forEach(choice -> add(new ResetChoice(member, choice.reach(), subject, pick(subject.names()))));
            }
        }
        Map<String, Map<ChosenSubject, String>> flags = new TreeMap<>();
        expected.members().forEach(member -> flags.put(member, changedFlags(member)));
        add(new RecoverCluster(flags));
    }

    private Map<ChosenSubject, String> newFlags() {
        Map<ChosenSubject, String> flags = new EnumMap<>(ChosenSubject.class);
        focus.forEach(subject -> anyFlag(subject).ifPresent(value -> flags.put(subject, value)));
        return flags;
    }

    /** Each flag of a member stays, or is added, changed or removed. */
    private Map<ChosenSubject, String> changedFlags(String member) {
        Map<ChosenSubject, String> flags = new EnumMap<>(ChosenSubject.class);
        focus.forEach(subject -> (chance(30) ? expected.flag(member, subject) : anyFlag(subject)).ifPresent(value -> flags.put(subject, value)));
        return flags;
    }

    private Optional<String> anyFlag(ChosenSubject subject) {
        return chance(35) ? Optional.empty() : Optional.of(pick(subject.choosable));
    }

    private void add(ChoiceStep step) {
        steps.add(step);
        expected = new ExpectedChoices(steps);
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    private <T> T pick(List<T> options) {
        return options.get(random.nextInt(options.size()));
    }

    private <T> List<T> shuffled(List<T> items) {
        List<T> copy = new ArrayList<>(items);
        Collections.shuffle(copy, random);
        return copy;
    }
}
