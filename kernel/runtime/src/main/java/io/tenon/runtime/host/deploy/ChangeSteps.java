package io.tenon.runtime.host.deploy;

import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.Secrets;
import io.tenon.api.deploy.ChoiceEffect.Action;
import io.tenon.api.deploy.ChoiceEffect.Step;
import io.tenon.api.deploy.PlannedBundle.Importance;
import io.tenon.api.deploy.PlannedBundle.RunState;
import io.tenon.runtime.plan.BundleJar;
import io.tenon.runtime.plan.BundleManifest;
import io.tenon.runtime.plan.ChosenFlags;
import io.tenon.runtime.plan.Installation;
import io.tenon.runtime.plan.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Puts the difference between two configurations into words. */
final class ChangeSteps {
    /** A bundle with one of these serves calls on the client ports. */
    private static final Set<String> API_SERVICES = Set.of("io.tenon.spi.http.HttpApi", "io.grpc.BindableService", "org.eclipse.jetty.server.Handler");

    private ChangeSteps() {
    }

    static List<Step> ofFlags(Set<String> changed, NodeConfig now, NodeConfig next) {
        return changed.stream().map(flag -> new Step(Action.SET, flag, "sets --" + flag + " from '" + Secrets.shown(flag, now.text(flag)) + "' to '"
                + Secrets.shown(flag, next.text(flag)) + "'"
                + (ChosenFlags.narrowsProtection(flag, now.text(flag), next.text(flag)) ? ", which ends the protection of the old value" : "")
                + (opensAnApi(flag, next) ? ", which opens an API" : ""))).toList();
    }

    private static boolean opensAnApi(String flag, NodeConfig next) {
        return Set.of("enable-grpc-gateway", "enable-pprof").contains(flag) && next.isOn(flag);
    }

    /** Libraries come and go with the bundles that need them, and have no step. */
    static List<Step> ofBundles(Plan now, Plan next) {
        List<Step> steps = new ArrayList<>();
        for (String bundle : Stream.concat(now.bundles().keySet().stream(), next.bundles().keySet().stream()).distinct().toList()) {
            Optional<Plan.Entry> before = now.find(bundle);
            Optional<Plan.Entry> after = next.find(bundle);
            Plan.Entry entry = after.or(() -> before).orElseThrow();
            String name = entry.jar().name().text();
            boolean ran = now.state(bundle) == RunState.RUNNING;
            boolean runs = next.state(bundle) == RunState.RUNNING;
            if (!now.digest(bundle).equals(next.digest(bundle))) {
                steps.add(new Step(Action.UPDATE, name, after.isEmpty() ? "removes " + name + " " + entry.jar().version()
                        : before.map(old -> "updates " + name + " from " + old.jar().version() + " to ").orElse("installs " + name + " ") + entry.jar().version()));
            }
            if (runs && !ran && entry.level() > Installation.KERNEL_LEVEL) {
                steps.add(new Step(Action.START, name, "starts " + name + (servesClients(entry.jar()) ? ", which opens an API on the client ports" : "")));
            } else if (ran && !runs && entry.level() > Installation.KERNEL_LEVEL) {
                steps.add(new Step(Action.STOP, name, "stops " + name + (protects(before.orElseThrow()) ? ", which ends a protection" : "")));
            }
        }
        return steps;
    }

    private static boolean protects(Plan.Entry entry) {
        return entry.importance() == Importance.PROTECTION || entry.reason().ground() == Plan.Ground.PROTECTING_FLAG;
    }

    /** An activator declares no services, so the import of the contract counts too. */
    private static boolean servesClients(BundleJar jar) {
        return API_SERVICES.stream().anyMatch(service -> jar.manifest().offers().contains(BundleManifest.SERVICE + service))
                || !jar.isShipped() && jar.manifest().needs().contains(BundleManifest.PACKAGE + "io.tenon.spi.http");
    }
}
