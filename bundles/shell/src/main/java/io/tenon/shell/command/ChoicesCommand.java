package io.tenon.shell.command;

import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.deploy.ChoiceStatus;
import io.tenon.api.deploy.ChoiceStatus.Scope;
import io.tenon.api.deploy.DeployOutcome;
import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;
import io.tenon.shell.text.Table;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code tenon:choices}: lists the choices that outlast a restart, and resets those of this member. */
@Component(service = Command.class, immediate = true)
@Command.Name(function = "choices")
public final class ChoicesCommand extends Command {
    private static final String RESET = "reset";
    private static final String ALL = "--all";
    private static final Help HELP = new Help("changes that are kept across restarts", List.of(
            "choices                the changes that were made with --keep or by a rollout; 'config NAME' explains one",
            "choices reset NAME     removes this member's own choices for a bundle or a flag; those of rollouts stay",
            "choices reset --all    does that for all that were made with --keep",
            "For a stopped member, use tenon util choices."), "choices");

    private final BundleArgument bundles;
    private final BundleActions actions;

    @Activate
    public ChoicesCommand(BundleContext bundles, @Reference BundleActions actions) {
        super(HELP, ALL);
        this.bundles = new BundleArgument(bundles);
        this.actions = actions;
    }

    @Override
    public List<String> candidates(List<String> before) {
        if (before.equals(List.of(RESET))) {
            return Stream.concat(names().stream(), Stream.of(ALL)).toList();
        }
        return before.isEmpty() ? List.of(RESET, JSON) : List.of(JSON);
    }

    private List<String> names() {
        return actions.choices().choices().stream().filter(choice -> choice.scope() == Scope.KEPT).map(choice -> choice.subject().name()).distinct().toList();
    }

    @Override
    protected String run(CommandArguments arguments) throws BundleException, InterruptedException {
        Optional<String> form = arguments.next();
        if (form.isEmpty()) {
            Table table = Table.of("name", "choice", "scope", "author", "note");
            actions.choices().choices().stream().filter(choice -> choice.scope() != Scope.UNTIL_RESTART).forEach(choice -> table.row(
                    Cell.of(choice.subject().name()), Cell.of(choice.command()), Cell.of(choice.scope().text()), Cell.of(choice.author()), Cell.of(choice.note())));
            return arguments.end().answer(new Report().table("choices", table, "no choices are kept"));
        } else if (!form.get().equals(RESET)) {
            throw arguments.complaint("does not know " + form.get());
        }
        BundleActions.require(actions.choices().awaitChanges());
        List<String> names = arguments.flag(ALL) ? names() : List.of(name(arguments));
        arguments.end();
        for (ChoiceStatus choice : actions.choices().choices()) {
            if (!choice.scope().isRolledOut() && names.stream().anyMatch(name -> isCalled(choice, name))) {
                confirm(arguments, choice);
            }
        }
        return reset(arguments, names);
    }

    private String name(CommandArguments arguments) {
        String word = arguments.next().orElseThrow(() -> arguments.complaint("reset needs the name of a bundle or a flag, or " + ALL));
        String name = isChosen(word) ? word : bundles.find(arguments, word).map(bundles::name).orElse(word);
        if (!isChosen(name)) {
            throw arguments.complaint("no choice is kept for " + word + (names().isEmpty() ? "" : ", only for " + String.join(", ", names())));
        }
        return name;
    }

    private boolean isChosen(String name) {
        return actions.choices().choices().stream().anyMatch(choice -> isCalled(choice, name));
    }

    /** A switch stands for the state of its bundle, and not for its jar. */
    private static boolean isCalled(ChoiceStatus choice, String name) {
        return choice.subject().name().equals(name)
                || choice.subject().kind() == ChoiceStatus.Kind.STATE && DeclaredFlags.switchedBy(name).equals(Optional.of(choice.subject().name()));
    }

    /** A bundle may stop with the choice that has started it, or that has brought its only jar. The plan never drops an essential one. */
    private void confirm(CommandArguments arguments, ChoiceStatus kept) throws InterruptedException {
        BundlePlan plan = actions.plan();
        for (Bundle bundle : bundles.called(kept.subject().name())) {
            boolean mayStop = switch (kept.subject().kind()) {
                case STATE -> kept.value().equals("start");
                case JAR -> BundleInfo.isAdded(bundle);
                case SETTING -> false;
            };
            if (mayStop && !BundleActions.runsShell(bundle) && !plan.isEssential(bundle)) {
                String warning = BundleActions.stopWarning(bundle, plan, actions.impact());
                arguments.confirm(warning.isEmpty() ? "" : "The reset stops " + kept.subject().name() + ", unless a rollout, the profile or a flag selects it. " + warning);
            }
        }
    }

    /** One choice may hold another, as a bundle holds its library. So refused ones are tried again, as long as any other is reset. */
    private String reset(CommandArguments arguments, List<String> names) {
        Map<String, DeployOutcome> outcomes = new LinkedHashMap<>();
        List<String> left = new ArrayList<>(names);
        List<String> before = names();
        do {
            for (String name : left) {
                // The mode of compaction and its retention end together.
                boolean hasEnded = before.contains(name) && !names().contains(name);
                outcomes.put(name, hasEnded ? new DeployOutcome.Done(name + " is reset", Duration.ZERO) : actions.choices().reset(name));
            }
        } while (left.removeIf(name -> !(outcomes.get(name) instanceof DeployOutcome.Refused)));
        Table table = Table.of("name", RESET, "result");
        outcomes.forEach((name, outcome) -> table.row(Cell.of(name), outcome.isDone() ? Cell.yes() : Cell.no(), Cell.of(outcome.text())));
        String answer = arguments.answer(new Report().table("choices", table, "no choices are kept"));
        if (!outcomes.values().stream().allMatch(DeployOutcome::isDone)) {
            throw new FailedCheck(answer);
        }
        return answer;
    }
}
