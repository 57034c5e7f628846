package io.tenon.shell.command;

import io.tenon.api.Slot;
import io.tenon.api.deploy.DeployOutcome;
import io.tenon.api.deploy.Deployments;
import io.tenon.shell.text.Report;
import java.util.List;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code tenon:restart}: stops and starts a bundle as an update does. Unlike {@code stop} and {@code start}, it leaves no gap and makes no choice. */
@Component(service = Command.class, immediate = true)
@Command.Name(function = "restart")
public final class RestartCommand extends Command {
    private static final Help HELP = new Help("stops and starts a bundle while calls wait", List.of(
            "restart BUNDLE    stops and starts it with the jar that it has; no call bypasses a protection meanwhile",
            BundleArgument.USAGE), "restart lease");

    private final BundleArgument bundles;
    private final Deployments deployments;

    @Activate
    public RestartCommand(BundleContext bundles, @Reference(target = Slot.TARGET) Deployments deployments) {
        super(HELP);
        this.bundles = new BundleArgument(bundles);
        this.deployments = deployments;
    }

    @Override
    public List<String> candidates(List<String> before) {
        return CommandArguments.countOperands(before) == 0 ? bundles.names() : super.candidates(before);
    }

    @Override
    protected String run(CommandArguments arguments) throws BundleException {
        String word = BundleArgument.next(arguments);
        arguments.end();
        Bundle bundle = bundles.require(arguments, word);
        String name = BundleInfo.symbolicName(bundle);
        if (name.equals(BundleActions.GOGO)) {
            throw new BundleException(name + " is not restarted, because it runs this command");
        } else if (BundleActions.runsShell(bundle)) {
            arguments.keepConnection();
        }
        // The shell may restart itself, and cannot look names up afterwards.
        Report subject = bundles.report(bundle);
        DeployOutcome outcome = deployments.restart(name);
        String answer = arguments.wantsJson() ? arguments.answer(UpdateCommand.report(subject, outcome)) : UpdateCommand.text(outcome);
        if (outcome.isDone()) {
            return answer;
        }
        throw new IllegalStateException(answer);
    }
}
