package io.tenon.blackbox.rollout;

import static io.tenon.blackbox.rollout.ChoiceStep.Reach.CLUSTER;
import static io.tenon.blackbox.rollout.ChoiceStep.Reach.EXCEPTION;
import static io.tenon.blackbox.rollout.ChoiceStep.Reach.KEPT;
import static io.tenon.blackbox.rollout.ChoiceStep.Reach.TEMPORARY;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.rollout.ChoiceStep.Choose;
import io.tenon.blackbox.rollout.ChoiceStep.Reach;
import io.tenon.blackbox.rollout.ChoiceStep.RecoverCluster;
import io.tenon.blackbox.rollout.ChoiceStep.ReplaceMember;
import io.tenon.blackbox.rollout.ExpectedChoices.Made;
import io.tenon.servers.FileTree;
import io.tenon.testkit.TestEffort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A generated operator makes choices of every scope in a cluster of two members, changes their flags, replaces one, and recovers both from the backup.
 * {@link ChoiceGenerator} composes the steps, {@link ExpectedChoices} has the rule, and {@link ChoiceRun} the checks. The properties
 * {@code tenon.operator.first} and {@code tenon.operator.seeds} select other seeds.
 */
class GeneratedChoicesIT {
    private static final Optional<Long> FIRST = Optional.ofNullable(Long.getLong("tenon.operator.first"));
    private static final String COUNT = "tenon.operator.seeds";
    private static final List<Long> FIXED_SEEDS = List.of(34L, 54L);
    private static final int PARALLEL_RUNS = 2;

    /** The state of one subject on one member around a step. */
    private record Moment(ChoiceStep step, String member, ChosenSubject subject, ExpectedChoices before, ExpectedChoices after) {
        /** True if the choice that counts has this scope, and the flags alone would give another value. */
        boolean isDecidedBy(Reach reach) {
            return after.counting(member, subject).filter(choice -> choice.reach() == reach).isPresent()
                    && !after.value(member, subject).equals(after.flag(member, subject).orElse(subject.defaultValue));
        }

        /** True if a choice of this scope has another value than the member. */
        boolean loses(Reach reach, Predicate<Made> condition) {
            return after.choices(member, subject).filter(choice -> choice.reach() == reach).filter(condition)
                    .anyMatch(choice -> !choice.command().value().equals(after.value(member, subject)));
        }

        boolean losesToFlag(Reach reach) {
            return loses(reach, choice -> after.isOverridden(choice, member)) && after.counting(member, subject).isEmpty();
        }
    }

    /** The cases of the rule. */
    enum RuleCase {
        KEPT_HIDES_CLUSTER, EXCEPTION_HIDES_CLUSTER, ROLLOUT_ENDS_TEMPORARY, FLAG_OVER_KEPT, FLAG_OVER_CHOSEN_SETTING, FLAG_OVER_CHOSEN_STATE, REMOVED_FLAG,
        NARROWED_PROTECTION, NEW_MEMBER_ADOPTS, RECOVERED_PROTECTION;

        private boolean occursAt(Moment now) {
            return switch (this) {
                case KEPT_HIDES_CLUSTER -> now.isDecidedBy(KEPT) && now.loses(CLUSTER, choice -> !now.after.isOverridden(choice, now.member));
                case EXCEPTION_HIDES_CLUSTER -> now.isDecidedBy(EXCEPTION) && now.loses(CLUSTER, _ -> true);
                case ROLLOUT_ENDS_TEMPORARY -> now.step instanceof Choose && now.isDecidedBy(CLUSTER)
                        && now.before.choices(now.member, now.subject).anyMatch(choice -> choice.reach() == TEMPORARY);
                case FLAG_OVER_KEPT -> now.losesToFlag(KEPT);
                case FLAG_OVER_CHOSEN_SETTING -> now.losesToFlag(CLUSTER) && now.subject.bundle.isEmpty();
                case FLAG_OVER_CHOSEN_STATE -> now.losesToFlag(CLUSTER) && !now.subject.bundle.isEmpty();
                case REMOVED_FLAG -> now.isDecidedBy(CLUSTER) && now.after.flag(now.member, now.subject).isEmpty()
                        && now.after.counting(now.member, now.subject)
                                .flatMap(choice -> choice.replaced().getOrDefault(now.member, Optional.empty())).isPresent();
                case NARROWED_PROTECTION -> now.step instanceof Choose choose && now.before.refuses(choose);
                case NEW_MEMBER_ADOPTS -> now.step instanceof ReplaceMember replace && replace.successor().equals(now.member) && now.isDecidedBy(CLUSTER);
                case RECOVERED_PROTECTION -> now.step instanceof RecoverCluster && now.subject == ChosenSubject.PROTECT && now.isDecidedBy(CLUSTER);
            };
        }
    }

    private static Stream<Moment> moments(long seed) {
        List<ChoiceStep> steps = ChoiceGenerator.steps(seed);
        return IntStream.range(1, steps.size()).boxed().flatMap(index -> {
            var before = new ExpectedChoices(steps.subList(0, index));
            var after = new ExpectedChoices(steps.subList(0, index + 1));
            return after.members().stream().flatMap(member -> Stream.of(ChosenSubject.values())
                    .map(subject -> new Moment(steps.get(index), member, subject, before, after)));
        });
    }

    private static void assertReached(Predicate<Moment> wanted) {
        assertTrue(FIXED_SEEDS.stream().flatMap(GeneratedChoicesIT::moments).anyMatch(wanted),
                () -> "use one of the seeds " + LongStream.rangeClosed(1, 200).filter(seed -> moments(seed).anyMatch(wanted)).boxed().toList());
    }

    private static List<Long> seeds() {
        if (!TestEffort.LONG && FIRST.isEmpty() && System.getProperty(COUNT) == null) {
            return FIXED_SEEDS;
        }
        long first = FIRST.orElse(1L);
        return LongStream.range(first, first + Integer.getInteger(COUNT, TestEffort.of(FIXED_SEEDS.size(), 20))).boxed().toList();
    }

    @ParameterizedTest
    @EnumSource
    void fixedSeedsReachTheCase(RuleCase wanted) {
        assertReached(wanted::occursAt);
    }

    @ParameterizedTest
    @EnumSource
    void fixedSeedsRollOutTheSubject(ChosenSubject subject) {
        assertReached(now -> now.subject == subject && now.isDecidedBy(CLUSTER));
    }

    @Test
    void membersFollowTheRuleOfChoices(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) {
        try (ExecutorService threads = Executors.newFixedThreadPool(PARALLEL_RUNS)) {
            List<Future<Long>> runs = seeds().stream().map(seed -> threads.submit(() -> {
                Path own = Files.createDirectory(folder.resolve(seed.toString()));
                ChoiceRun.run(seed, own);
                FileTree.remove(own);
                return seed;
            })).toList();
            assertAll(runs.stream().map(run -> run::get));
        }
    }
}
