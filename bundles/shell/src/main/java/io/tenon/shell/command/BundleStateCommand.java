package io.tenon.shell.command;

import io.tenon.api.deploy.BundleChoices.Origin;
import io.tenon.api.deploy.PlannedBundle;
import io.tenon.api.deploy.PlannedBundle.Importance;
import io.tenon.api.deploy.PlannedBundle.JarSource;
import io.tenon.api.deploy.PlannedBundle.RunState;
import io.tenon.shell.text.Cell;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Starts or stops a bundle, until the node's next start or as a kept choice. */
public abstract class BundleStateCommand extends Command {
    final BundleArgument bundles;
    final BundleActions actions;

    private BundleStateCommand(BundleContext bundles, BundleActions actions, Help help) {
        super(help, KEEP);
        this.bundles = new BundleArgument(bundles);
        this.actions = actions;
    }

    @Override
    public List<String> candidates(List<String> before) {
        return CommandArguments.countOperands(before) == 0 ? names() : super.candidates(before);
    }

    List<String> names() {
        return bundles.names();
    }

    final Permanence permanence(Bundle bundle, Origin origin) {
        return origin.isKept() ? Permanence.KEPT : actions.plan().of(bundle).map(BundleStateCommand::ofPlan).orElse(Permanence.AS_CONFIGURED);
    }

    static String answer(CommandArguments arguments, Bundle bundle, String name, Permanence permanence) {
        // Felix resolves a bundle only when it starts it for the first time.
        String text = name + " " + (bundle.getState() == Bundle.INSTALLED ? "stopped" : BundleInfo.state(bundle));
        return arguments.wantsJson() ? arguments.answer(permanence.addTo(BundleArgument.report(BundleInfo.symbolicName(bundle), name)
                .fact("state", Cell.of(BundleInfo.state(bundle))).fact("version", Cell.of(bundle.getVersion().toString())))) : permanence.addTo(text);
    }

    private static Permanence ofPlan(PlannedBundle bundle) {
        if (!BundlePlan.restartChangesState(bundle)) {
            return Permanence.AS_CONFIGURED;
        }
        boolean mayBeKept = bundle.now().state() == RunState.RUNNING ? bundle.now().source() != JarSource.TEMPORARY
                : bundle.importance() == Importance.OPTIONAL;
        return mayBeKept ? Permanence.TEMPORARY : Permanence.ALWAYS_TEMPORARY;
    }

    /** {@code tenon:start}. */
    @Component(service = Command.class, immediate = true)
    @Command.Name(function = "start")
    public static final class StartCommand extends BundleStateCommand {

        @Activate
        public StartCommand(BundleContext bundles, @Reference BundleActions actions) {
            super(bundles, actions, new Help("starts a bundle, and those that it needs", List.of(
                    "start BUNDLE           starts it until the node's next start; installs it first if it is only available",
                    "start BUNDLE --keep    also starts it after every restart", BundleArgument.USAGE), "start raft-prevote"));
        }

        @Override
        List<String> names() {
            return Stream.concat(super.names().stream(), actions.plan().available().stream().map(bundle -> bundle.name().text())).toList();
        }

        @Override
        protected String run(CommandArguments arguments) throws BundleException {
            Origin origin = arguments.origin();
            String word = BundleArgument.next(arguments);
            Bundle bundle = actions.start(arguments.end(), bundles, word, origin);
            String name = bundles.name(bundle);
            return answer(arguments, bundle, name, permanence(bundle, origin));
        }
    }

    /** {@code tenon:stop}. */
    @Component(service = Command.class, immediate = true)
    @Command.Name(function = "stop")
    public static final class StopCommand extends BundleStateCommand {

        @Activate
        public StopCommand(BundleContext bundles, @Reference BundleActions actions) {
            super(bundles, actions, new Help("stops a bundle", List.of(
                    "stop BUNDLE           stops it until the node's next start; calls to it wait a few seconds for another provider",
                    "stop BUNDLE --keep    leaves it stopped after every restart",
                    "If the member needs the bundle, the prompt asks first, and a script gets a warning.", BundleArgument.USAGE), "stop raft-prevote"));
        }

        @Override
        protected String run(CommandArguments arguments) throws BundleException, InterruptedException {
            Origin origin = arguments.origin();
            String word = BundleArgument.next(arguments);
            Optional<Bundle> installed = bundles.find(arguments.end(), word);
            if (installed.isEmpty() && actions.plan().available().stream().anyMatch(bundle -> bundle.name().isCalled(word))) {
                throw arguments.complaint(word + " does not run, and is not installed");
            }
            Bundle bundle = installed.orElseThrow(() -> bundles.unknown(arguments, word));
            // A stopped shell can no longer look names up.
            String name = bundles.name(bundle);
            if (!origin.isKept() || !actions.plan().isEssential(bundle)) {
                actions.confirmStop(arguments, bundle);
            }
            actions.stop(arguments, bundle, origin);
            return answer(arguments, bundle, name, permanence(bundle, origin));
        }
    }
}
