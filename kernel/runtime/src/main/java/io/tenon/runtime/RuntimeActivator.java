package io.tenon.runtime;

import io.tenon.api.config.LiveFlags;
import io.tenon.api.deploy.BundleChoices;
import io.tenon.api.deploy.Deployments;
import io.tenon.api.status.ProblemSource;
import io.tenon.runtime.host.BundleProblems;
import io.tenon.runtime.host.Kernel;
import io.tenon.runtime.host.deploy.DeploymentService;
import io.tenon.runtime.host.deploy.NodeFlags;
import io.tenon.runtime.host.deploy.TrialVersions;
import java.util.Hashtable;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.osgi.annotation.bundle.Header;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;

/** Starts the kernel with the framework and stops it with it; what the folder {@code deploy} has is in place before the bundles after the kernel start. */
@Header(name = Constants.BUNDLE_ACTIVATOR, value = "${@class}")
public final class RuntimeActivator implements BundleActivator {
    private Kernel kernel;
    private DeploymentService deployment;

    @Override
    public void start(BundleContext bundles) throws Exception {
        TrialVersions trialVersions = new TrialVersions();
        // The launcher finds the values of flags that a bundle declares after the start.
        Optional<Function<String, Map<String, String>>> lateValues = Kernel.offeredByHost(bundles, Function.class, "tenon.flags.late");
        NodeFlags flags = new NodeFlags(name -> Optional.ofNullable(bundles.getProperty(name)), lateValues.orElse(_ -> Map.of()));
        kernel = new Kernel(bundles, flags.config(), trialVersions);
        deployment = new DeploymentService(bundles, kernel.health(), trialVersions, flags);
        Kernel.register(bundles, LiveFlags.class, deployment.liveFlags());
        Kernel.register(bundles, Deployments.class, deployment);
        Kernel.register(bundles, BundleChoices.class, deployment);
        bundles.registerService(ProblemSource.class, new BundleProblems(bundles, deployment, deployment), new Hashtable<>());
        kernel.start();
    }

    @Override
    public void stop(BundleContext bundles) {
        deployment.close();
        kernel.stop();
    }
}
