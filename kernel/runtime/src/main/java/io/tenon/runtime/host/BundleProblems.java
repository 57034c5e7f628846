package io.tenon.runtime.host;

import io.tenon.api.deploy.BundleChoices;
import io.tenon.api.deploy.BundleName;
import io.tenon.api.deploy.DeployedFile;
import io.tenon.api.deploy.Deployments;
import io.tenon.api.deploy.PlannedBundle;
import io.tenon.api.deploy.PlannedBundle.RunState;
import io.tenon.api.status.Lack;
import io.tenon.api.status.Problem;
import io.tenon.api.status.Problem.Kind;
import io.tenon.api.status.ProblemSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.namespace.PackageNamespace;
import org.osgi.framework.wiring.BundleRequirement;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.resource.Namespace;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.osgi.service.component.runtime.dto.UnsatisfiedReferenceDTO;

/** The problems of bundles: jars that are not deployed, bundles that do not run without a lasting choice, and components that wait or have failed. */
public record BundleProblems(BundleContext bundles, Deployments deployments, BundleChoices choices) implements ProblemSource {

    @Override
    public List<Problem> problems() {
        List<Problem> problems = new ArrayList<>();
        deployments.files().stream().filter(file -> file.state() != DeployedFile.State.DEPLOYED).map(BundleProblems::ofFile).forEach(problems::add);
        List<PlannedBundle> stopped = choices.bundles().stream().filter(planned -> planned.now().state() != RunState.RUNNING).toList();
        // A temporary stop is easily forgotten. It is a choice, so it does not fail the trial of a rollout.
        stopped.stream().filter(planned -> planned.afterRestart().state() == RunState.RUNNING).forEach(planned -> problems.add(
                ofState(Kind.CONFIGURATION, planned.name(), planned.now().state() == RunState.STOPPED ? Bundle.RESOLVED : Bundle.UNINSTALLED)));
        Set<String> stoppedByPlan = stopped.stream().map(planned -> planned.name().symbolicName()).collect(Collectors.toSet());
        for (Bundle bundle : bundles.getBundles()) {
            if (bundle.getState() != Bundle.ACTIVE && bundle.getHeaders("").get(Constants.FRAGMENT_HOST) == null
                    && !stoppedByPlan.contains(bundle.getSymbolicName())) {
                BundleName name = name(bundle);
                List<Problem> packages = missingPackages(bundle).map(missing -> ofPackage(name, missing)).toList();
                problems.addAll(packages.isEmpty() ? List.of(ofState(Kind.MISSING, name, bundle.getState())) : packages);
            }
        }
        problems.addAll(ofComponents());
        return problems;
    }

    private static BundleName name(Bundle bundle) {
        return BundleName.of(bundle.getHeaders("")::get, bundle.getLocation());
    }

    private static Problem ofFile(DeployedFile file) {
        String path = "deploy/" + file.name();
        return new Problem(file.state() == DeployedFile.State.FAILED ? Kind.FAULT : Kind.CONFIGURATION, path, path + ": " + file.text(),
                Optional.of(BundleName.ofFile(file.name())), Optional.of(new Lack(path, "", file.text())));
    }

    private static Problem ofState(Kind kind, BundleName name, int state) {
        String word = switch (state) {
            case Bundle.STARTING -> "starting";
            case Bundle.STOPPING -> "stopping";
            case Bundle.RESOLVED -> "stopped";
            case Bundle.INSTALLED -> "not resolved";
            default -> "uninstalled";
        };
        return new Problem(kind, name.symbolicName(), "the bundle " + name.text() + " is " + word, Optional.of(name.text()),
                Optional.of(new Lack(name.symbolicName(), "", "the bundle is " + word)));
    }

    private static Problem ofPackage(BundleName name, String missing) {
        return waiting(name.text(), new Lack("package " + missing, name.symbolicName(), "no bundle exports it in that version"));
    }

    private static Problem waiting(String bundle, Lack lack) {
        return new Problem(Kind.MISSING, lack.waits() + "/" + lack.missing(), "the bundle " + bundle + " lacks the " + lack.missing() + ": " + lack.reason(),
                Optional.of(bundle), Optional.of(lack));
    }

    /** Packages that the bundle requires and no bundle exports. */
    private Stream<String> missingPackages(Bundle bundle) {
        // A bundle that is uninstalled meanwhile has no revision.
        return Stream.ofNullable(bundle.adapt(BundleRevision.class)).filter(_ -> bundle.getState() == Bundle.INSTALLED)
                .flatMap(revision -> revision.getDeclaredRequirements(PackageNamespace.PACKAGE_NAMESPACE).stream())
                .filter(requirement -> !Namespace.RESOLUTION_OPTIONAL.equals(requirement.getDirectives().get(Namespace.REQUIREMENT_RESOLUTION_DIRECTIVE)))
                .filter(requirement -> !isExported(requirement))
                .map(requirement -> requirement.getDirectives().getOrDefault(Namespace.REQUIREMENT_FILTER_DIRECTIVE, "")
                        .replaceFirst(".*osgi\\.wiring\\.package=([\\w.]+)\\).*", "$1"));
    }

    /** A bundle that is not resolved yet counts too: the framework resolves it with the first bundle that needs it. */
    private boolean isExported(BundleRequirement requirement) {
        return Stream.of(bundles.getBundles()).flatMap(bundle -> Stream.ofNullable(bundle.adapt(BundleRevision.class)))
                .flatMap(revision -> revision.getDeclaredCapabilities(PackageNamespace.PACKAGE_NAMESPACE).stream()).anyMatch(requirement::matches);
    }

    /** Empty while Declarative Services do not run, which is a problem of that bundle. */
    private List<Problem> ofComponents() {
        ServiceReference<ServiceComponentRuntime> reference = bundles.getServiceReference(ServiceComponentRuntime.class);
        ServiceComponentRuntime runtime = reference == null ? null : bundles.getService(reference);
        if (runtime == null) {
            return List.of();
        }
        try {
            return runtime.getComponentDescriptionDTOs().stream().flatMap(component -> runtime.getComponentConfigurationDTOs(component).stream())
                    .filter(one -> one.state != ComponentConfigurationDTO.ACTIVE && one.state != ComponentConfigurationDTO.SATISFIED)
                    .flatMap(one -> ofComponent(bundleOf(one.description), one)).toList();
        } finally {
            bundles.ungetService(reference);
        }
    }

    private String bundleOf(ComponentDescriptionDTO component) {
        return Optional.ofNullable(bundles.getBundle(component.bundle.id)).map(bundle -> name(bundle).text()).orElse(component.bundle.symbolicName);
    }

    static Stream<Problem> ofComponent(String bundle, ComponentConfigurationDTO configuration) {
        ComponentDescriptionDTO component = configuration.description;
        String type = Objects.requireNonNullElse(component.implementationClass, component.name);
        return switch (configuration.state) {
            case ComponentConfigurationDTO.UNSATISFIED_REFERENCE -> Stream.of(configuration.unsatisfiedReferences).map(reference -> waiting(bundle,
                    new Lack("service " + service(component, reference), type,
                            "nobody offers it" + (reference.target == null || reference.target.isEmpty() ? "" : " as " + reference.target))));
            case ComponentConfigurationDTO.UNSATISFIED_CONFIGURATION -> Stream.of(waiting(bundle, new Lack("configuration", type, "there is none")));
            case ComponentConfigurationDTO.FAILED_ACTIVATION -> {
                String reason = Stream.ofNullable(configuration.failure).flatMap(String::lines).findFirst().orElse("does not start");
                yield Stream.of(new Problem(Kind.FAULT, type, "the component " + type + " of the bundle " + bundle + " has failed: " + reason,
                        Optional.of(bundle), Optional.of(new Lack(type, "", reason))));
            }
            default -> Stream.empty();
        };
    }

    private static String service(ComponentDescriptionDTO component, UnsatisfiedReferenceDTO reference) {
        String type = Stream.of(component.references).filter(one -> one.name.equals(reference.name)).map(one -> one.interfaceName).findFirst()
                .orElse(reference.name);
        return type.substring(type.lastIndexOf('.') + 1);
    }
}
