package io.tenon.shell.command;

import io.tenon.api.deploy.BundleChoices.KeptChoice;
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

/** {@code tenon:choices}: lists and resets the changes that were made with {@code --keep}. */
@Component(service = Command.class, immediate = true)
@Command.Name(function = "choices")
public final class ChoicesCommand extends Command {
    private static final String RESET = "reset";
    private static final String ALL = "--all";
    private static final Help HELP = new Help("changes that are kept across restarts", List.of(
            "choices                the changes that start, stop, update and config set have made with --keep",
            "choices reset NAME     removes those of a bundle or a flag; the node's profile and flags apply again at once",
            "choices reset --all    removes all of them",
            "For a stopped member, use tenon util choices."), "choices");

    private final BundleArgument bundles;
    private final BundleActions actions;
    private final CommandRegistry commands;

    @Activate
    public ChoicesCommand(BundleContext bundles, @Reference BundleActions actions) {
        super(HELP, ALL);
        this.bundles = new BundleArgument(bundles);
        this.actions = actions;
        commands = CommandRegistry.of(bundles);
    }

    @Override
    public List<String> candidates(List<String> before) {
        if (before.equals(List.of(RESET))) {
            return Stream.concat(names().stream(), Stream.of(ALL)).toList();
        }
        return before.isEmpty() ? List.of(RESET, JSON) : List.of(JSON);
    }

    private List<String> names() {
        return actions.choices().kept().stream().map(KeptChoice::name).distinct().toList();
    }

    @Override
    protected String run(CommandArguments arguments) throws BundleException, InterruptedException {
        Optional<String> form = arguments.next();
        if (form.isEmpty()) {
            Table table = Table.of("name", "choice", "note");
            actions.choices().kept().forEach(kept -> table.row(Cell.of(kept.name()), Cell.of(kept.choice()), Cell.of(kept.note())));
            return arguments.end().answer(new Report().table("choices", table, "no choices are kept"));
        } else if (!form.get().equals(RESET)) {
            throw arguments.complaint("does not know " + form.get());
        }
        BundleActions.require(actions.choices().awaitChanges());
        List<String> names = arguments.flag(ALL) ? names() : List.of(name(arguments));
        arguments.end();
        for (KeptChoice kept : actions.choices().kept()) {
            if (names.contains(kept.name())) {
                confirm(arguments, kept);
                arguments.warn(commands.overrides(subject(kept)));
            }
        }
        return reset(arguments, names);
    }

    private static String subject(KeptChoice kept) {
        return (kept.choice().startsWith("set") ? "setting/" : kept.choice().startsWith("update") ? "jar/" : "state/") + kept.name();
    }

    private String name(CommandArguments arguments) {
        String word = arguments.next().orElseThrow(() -> arguments.complaint("reset needs the name of a bundle or a flag, or " + ALL));
        List<String> names = names();
        String name = names.contains(word) ? word : bundles.find(arguments, word).map(bundles::name).orElse(word);
        if (!names.contains(name)) {
            throw arguments.complaint("no choice is kept for " + word + (names.isEmpty() ? "" : ", only for " + String.join(", ", names)));
        }
        return name;
    }

    /** A bundle may stop with the choice that has started it, or that has brought its only jar. The plan never drops an essential one. */
    private void confirm(CommandArguments arguments, KeptChoice kept) throws InterruptedException {
        BundlePlan plan = actions.plan();
        for (Bundle bundle : bundles.called(kept.name())) {
            boolean mayStop = kept.choice().equals("start") || (kept.choice().startsWith("update") && BundleInfo.isAdded(bundle));
            if (mayStop && !BundleActions.runsShell(bundle) && !plan.isEssential(bundle)) {
                String warning = BundleActions.stopWarning(bundle, plan, actions.impact());
                arguments.confirm(warning.isEmpty() ? "" : "The reset stops " + kept.name() + ", unless the profile or a flag selects it. " + warning);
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
