package io.tenon.shell.command;

import io.tenon.api.Slot;
import io.tenon.api.deploy.BundleChoices;
import io.tenon.api.deploy.BundleChoices.Origin;
import io.tenon.api.deploy.DeployOutcome;
import io.tenon.api.deploy.Deployments;
import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code tenon:update}: replaces a bundle of a serving node. A version that does not work is rolled back, and the command fails. */
@Component(service = Command.class, immediate = true)
@Command.Name(function = "update")
public final class UpdateCommand extends Command {
    private static final Help HELP = new Help("replaces a bundle while the node serves", List.of(
            "update BUNDLE               reads its jar again",
            "update BUNDLE JAR           replaces it with this jar, or installs it; a path or file: URL as the server sees it",
            "update BUNDLE JAR --keep    also runs this jar after every restart, from a copy in the data directory",
            "A version that does not pass its self-check is rolled back.", BundleArgument.USAGE), "update raft-prevote");

    private final BundleArgument bundles;
    private final Deployments deployments;
    private final BundleChoices choices;

    @Activate
    public UpdateCommand(BundleContext bundles, @Reference(target = Slot.TARGET) Deployments deployments,
                         @Reference(target = Slot.TARGET) BundleChoices choices) {
        super(HELP, KEEP);
        this.choices = choices;
        this.bundles = new BundleArgument(bundles);
        this.deployments = deployments;
    }

    @Override
    public List<String> candidates(List<String> before) {
        return CommandArguments.countOperands(before) == 0 ? bundles.names() : super.candidates(before);
    }

    @Override
    protected String run(CommandArguments arguments) throws BundleException {
        Origin origin = arguments.origin();
        String word = BundleArgument.next(arguments);
        Optional<Path> jar = arguments.next().map(location -> JarArgument.local(arguments, location));
        arguments.end();
        Optional<Bundle> there = bundles.find(arguments, word);
        if (there.isEmpty() && jar.isEmpty()) {
            throw bundles.unknown(arguments, word);
        }
        // A bundle that is not installed yet is installed from the jar.
        String name = there.map(BundleInfo::symbolicName).orElse(word);
        if (jar.isEmpty() && origin.isKept()) {
            BundleActions.require(choices.awaitChanges());
            jar = Optional.of(new BundlePlan(choices.bundles()).find(name).orElseThrow(() -> arguments.complaint("which jar?")).now().file());
        }
        // The shell may replace itself, and cannot look names up afterwards.
        Report subject = there.map(bundles::report).orElseGet(() -> BundleArgument.report(word, word));
        DeployOutcome outcome = jar.map(path -> choices.update(name, path, origin)).orElseGet(() -> deployments.update(name));
        Permanence permanence = outcome.isDone() ? permanence(name, origin) : Permanence.AS_CONFIGURED;
        String answer = arguments.wantsJson() ? arguments.answer(permanence.addTo(report(subject, outcome)))
                : permanence.addTo(text(outcome));
        if (outcome.isDone()) {
            return answer;
        }
        throw new IllegalStateException(answer);
    }

    private Permanence permanence(String name, Origin origin) {
        if (origin.isKept()) {
            return Permanence.KEPT;
        }
        return choices.bundles().stream().filter(bundle -> bundle.name().isCalled(name))
                .anyMatch(bundle -> BundlePlan.restartChangesJar(bundle) || BundlePlan.restartRemoves(bundle))
                ? Permanence.TEMPORARY : Permanence.AS_CONFIGURED;
    }

    static String text(DeployOutcome outcome) {
        return outcome.text() + took(outcome).map(took -> " after " + took.toMillis() + " ms").orElse("");
    }

    static Report report(Report report, DeployOutcome outcome) {
        String end = switch (outcome) {
            case DeployOutcome.Done _ -> "done";
            case DeployOutcome.Refused _ -> "refused";
            case DeployOutcome.RolledBack _ -> "rolled back";
        };
        return report.fact("outcome", Cell.of(end)).fact("text", Cell.of(outcome.text()))
                .fact("took", "tookMillis", Cell.number(took(outcome).orElse(Duration.ZERO).toMillis()));
    }

    private static Optional<Duration> took(DeployOutcome outcome) {
        return switch (outcome) {
            case DeployOutcome.Done done -> Optional.of(done.took());
            case DeployOutcome.Refused _ -> Optional.empty();
            case DeployOutcome.RolledBack back -> Optional.of(back.took());
        };
    }
}
