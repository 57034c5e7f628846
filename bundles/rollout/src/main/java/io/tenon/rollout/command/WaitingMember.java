package io.tenon.rollout.command;

import io.tenon.rollout.Rollouts;
import io.tenon.rollout.command.RolloutAnswers.RolloutAnswer;
import io.tenon.rollout.record.ChangeRequest;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.MemberReport.Status;
import io.tenon.rollout.record.RolloutView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The remedies for a member that cannot adopt a choice. They are local, because no rollout can begin while the members wait. The methods block. */
record WaitingMember(Rollouts rollouts) {
    private static final Duration ADOPTION_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private Map<ChoiceSubject, String> problems() {
        return rollouts.view().own().map(Status::problems).orElse(Map.of());
    }

    /**
     * Adopts the jars of a {@code deploy}, which are in the member's store by now, if the cluster has already chosen all of them.
     *
     * @return empty if the request needs a rollout
     */
    Optional<RolloutAnswer> adopt(ChangeRequest request, RolloutView view) throws InterruptedException {
        Map<ChoiceSubject, String> chosen = view.record().accepted().of(view.name(view.self()));
        Map<ChoiceSubject, String> before = problems();
        Map<ChoiceSubject, Optional<String>> jars = request.edits().stream().filter(edit -> edit.subject().kind() == ChoiceSubject.Kind.JAR)
                .collect(Collectors.toMap(edit -> edit.subject(), edit -> edit.after(), (one, _) -> one, TreeMap::new));
        List<ChoiceSubject> lacking = jars.keySet().stream().filter(before::containsKey).toList();
        if (lacking.isEmpty() || !jars.entrySet().stream().allMatch(jar -> jar.getValue().equals(Optional.ofNullable(chosen.get(jar.getKey()))))) {
            return Optional.empty();
        }
        rollouts.adoptAgain();
        long endNanos = System.nanoTime() + ADOPTION_TIMEOUT.toNanos();
        while (lacking.stream().anyMatch(jar -> before.get(jar).equals(problems().get(jar))) && System.nanoTime() - endNanos < 0) {
            Thread.sleep(POLL_INTERVAL);
        }
        // The peers learn that this member has the jars.
        rollouts.refresh();
        Map<ChoiceSubject, String> after = problems();
        if (lacking.stream().anyMatch(after::containsKey)) {
            throw new IllegalStateException("this member has stored the jar, but still lacks:" + lines(after));
        }
        return Optional.of(new RolloutAnswer("The cluster has already chosen this. The member runs it now, and the others fetch it."
                + (after.isEmpty() ? "" : " It still lacks:" + lines(after)), Map.of("adopted", keys(lacking), "lacking", keys(after.keySet().stream().toList()))));
    }

    /** {@code rollout serve}. */
    RolloutAnswer serve(RolloutArguments arguments) {
        Map<ChoiceSubject, String> lacking = problems();
        if (lacking.isEmpty() || rollouts.view().own().flatMap(Status::obstacle).isEmpty()) {
            throw new IllegalStateException("this member does not wait for a choice that it cannot adopt; 'diag' tells what it waits for");
        }
        Map<String, Object> json = new TreeMap<>(Map.of("lacking", keys(lacking.keySet().stream().toList()), "serves", arguments.has(RolloutArguments.YES)));
        if (!arguments.has(RolloutArguments.YES)) {
            return new RolloutAnswer("This member would serve without:" + lines(lacking) + "\nNothing was changed. To go on, repeat the command with --yes.", json);
        }
        rollouts.serveWithout(lacking.keySet());
        return new RolloutAnswer("Until its next start, this member serves without:" + lines(lacking)
                + "\nRepeat this on each member that waits. When all serve, 'rollout reset NAME' removes such a choice.", json);
    }

    private static String lines(Map<ChoiceSubject, String> problems) {
        return problems.entrySet().stream().map(problem -> "\n  " + RolloutAnswers.row(problem.getKey() + ": " + problem.getValue())).collect(Collectors.joining());
    }

    private static List<String> keys(List<ChoiceSubject> subjects) {
        return subjects.stream().map(ChoiceSubject::key).toList();
    }
}
