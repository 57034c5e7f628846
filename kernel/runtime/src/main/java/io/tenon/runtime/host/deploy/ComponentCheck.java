package io.tenon.runtime.host.deploy;

import io.tenon.api.ClientAddresses;
import io.tenon.api.cluster.NodeIdentity;
import io.tenon.spi.transport.LocalMember;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;

/** Checks whether a bundle's components have started. Used by the deploy thread. */
record ComponentCheck(BundleContext bundles) {
    private static final String CAUSE = "Caused by: ";
    /** These exist when the member has booted, is ready, and serves. The last two wait for the start of all added bundles. */
    private static final List<String> OF_MEMBER = List.of(LocalMember.class.getName(), NodeIdentity.class.getName(), ClientAddresses.class.getName());

    /** Names of the enabled components of a bundle that already fail before an update. */
    Set<String> lame(Bundle bundle) {
        return components(bundle).stream().filter(component -> complaint(bundle, component).isPresent()).map(component -> component.name)
                .collect(Collectors.toSet());
    }

    /** One line for each component that has failed or still waits, except for these. */
    List<Complaint> complaints(Bundle bundle, Set<String> excused) {
        List<Complaint> complaints = components(bundle).stream().filter(component -> !excused.contains(component.name))
                .flatMap(component -> complaint(bundle, component).stream()).toList();
        Optional<Complaint> barren = barrenService(bundle).or(() -> missingDescriptions(bundle));
        return complaints.isEmpty() ? barren.stream().toList() : complaints;
    }

    /** SCR only logs a description that is missing or malformed. A bundle without an activator then does nothing. Libraries often have a pattern. */
    private Optional<Complaint> missingDescriptions(Bundle bundle) {
        var headers = bundle.getHeaders("");
        return Optional.ofNullable(headers.get("Service-Component"))
                .filter(files -> !files.isBlank() && headers.get("Bundle-Activator") == null)
                .filter(files -> !files.contains("*") || headers.get("Export-Package") == null)
                .filter(_ -> ask(runtime -> runtime.getComponentDescriptionDTOs(bundle)).isEmpty())
                .map(files -> notCreated("the description of its components in " + files));
    }

    private static Complaint notCreated(String subject) {
        return new Complaint(Cause.Kind.NOT_CREATED, subject + " is not available");
    }

    /** A failure that waiting does not fix. */
    Optional<String> failure(Bundle bundle) {
        return components(bundle).stream().flatMap(component -> configurations(component).stream())
                .filter(one -> one.state == ComponentConfigurationDTO.FAILED_ACTIVATION).findFirst()
                .map(one -> "its component " + one.description.name + " failed: " + reason(one))
                .or(() -> inactive(bundle).stream().flatMap(component -> loadFailure(bundle, component).stream()).findFirst());
    }

    /** SCR keeps no record of a class that it cannot load. It disables the component, or leaves it satisfied if a reference has arrived later. */
    private Collection<ComponentDescriptionDTO> inactive(Bundle bundle) {
        return ask(runtime -> runtime.getComponentDescriptionDTOs(bundle).stream().filter(component -> runtime.isComponentEnabled(component)
                ? configurations(component).stream().anyMatch(one -> one.state == ComponentConfigurationDTO.SATISFIED) : component.defaultEnabled).toList());
    }

    private static Optional<String> loadFailure(Bundle bundle, ComponentDescriptionDTO component) {
        try {
            // This links the class and loads the types of its constructors, but runs none of its code.
            var _ = bundle.loadClass(component.implementationClass).getConstructors();
            return Optional.empty();
        } catch (ClassNotFoundException | LinkageError missing) {
            return Optional.of("its component " + component.name + " failed: " + OneLine.of(missing.toString()));
        }
    }

    /** As {@link #failure}, for a protection. */
    Optional<String> failureBeforeClients(Bundle bundle) {
        return failure(bundle).or(() -> lateProtection(bundle));
    }

    /** A filter or check that needs the open client ports would miss the first calls after each start, and after each update of the listener. */
    Optional<String> lateProtection(Bundle bundle) {
        return components(bundle).stream()
                .filter(component -> Stream.of(component.serviceInterfaces).anyMatch(type -> type.matches("io\\.tenon\\.spi\\.(call|kv)\\..*")))
                .flatMap(component -> Stream.of(component.references)).filter(one -> one.interfaceName.equals(OF_MEMBER.getLast()))
                .filter(one -> one.cardinality.startsWith("1")).findFirst()
                .map(_ -> "it requires ClientAddresses, which exist only when clients are served; make that reference optional");
    }

    private static String reason(ComponentConfigurationDTO failed) {
        String trace = failed.failure == null ? "" : failed.failure;
        return OneLine.of(trace.lines().filter(line -> line.startsWith(CAUSE)).reduce((_, last) -> last)
                .map(line -> line.substring(CAUSE.length())).orElse(trace));
    }

    private Optional<Complaint> complaint(Bundle bundle, ComponentDescriptionDTO component) {
        Collection<ComponentConfigurationDTO> configurations = configurations(component);
        for (ComponentConfigurationDTO one : configurations) {
            if (one.state == ComponentConfigurationDTO.FAILED_ACTIVATION) {
                return Optional.of(new Complaint("its component " + component.name + " failed: " + reason(one)));
            }
        }
        if (configurations.stream().anyMatch(one -> one.state == ComponentConfigurationDTO.ACTIVE || one.state == ComponentConfigurationDTO.SATISFIED)) {
            return Optional.empty();
        }
        List<String> excused = comingWithMember(bundle);
        return configurations.stream().flatMap(one -> Stream.of(one.unsatisfiedReferences).map(reference -> referenceOf(one, reference.name)))
                .filter(service -> !excused.contains(service)).findFirst()
                .map(service -> new Complaint(new Cause.MissingService(service), "its component " + component.name + " lacks the service " + service));
    }

    /**
     * The services that a bundle cannot have yet: {@link #OF_MEMBER}, and those of its components that need one. Empty once the member serves. The lack of
     * any other service stays a complaint, because the member may be waiting for that very component.
     */
    List<String> comingWithMember(Bundle bundle) {
        // While clients wait, a rollback would remove a failed protection before the start has seen it.
        List<String> absent = OF_MEMBER.stream().filter(service -> Optional.ofNullable(bundles.getServiceReference(service))
                .filter(reference -> reference.getProperty(NodeHealth.CLIENTS_WAIT) == null).isEmpty()).toList();
        return components(bundle).stream()
                .filter(component -> Stream.of(component.references).anyMatch(reference -> absent.contains(reference.interfaceName)
                        && (reference.interfaceName.equals(OF_MEMBER.getFirst()) || reference.cardinality.startsWith("1"))))
                .flatMap(component -> Stream.concat(absent.stream(), Stream.of(component.serviceInterfaces))).toList();
    }

    private static String referenceOf(ComponentConfigurationDTO waiting, String name) {
        return Stream.of(waiting.description.references).filter(one -> one.name.equals(name)).map(one -> one.interfaceName).findFirst().orElse(name);
    }

    /** A component that is created on demand fails only then, and its service is null. */
    private Optional<Complaint> barrenService(Bundle bundle) {
        ServiceReference<?>[] registered = bundle.getRegisteredServices();
        if (registered == null) {
            return Optional.empty();
        }
        for (ServiceReference<?> reference : registered) {
            if (bundles.getService(reference) == null) {
                return failure(bundle).map(Complaint::new)
                        .or(() -> Optional.of(notCreated("its service " + ((String[]) reference.getProperty("objectClass"))[0])));
            }
            bundles.ungetService(reference);
        }
        return Optional.empty();
    }

    private Collection<ComponentDescriptionDTO> components(Bundle bundle) {
        return ask(runtime -> runtime.getComponentDescriptionDTOs(bundle).stream().filter(runtime::isComponentEnabled).toList());
    }

    private Collection<ComponentConfigurationDTO> configurations(ComponentDescriptionDTO component) {
        return ask(runtime -> runtime.getComponentConfigurationDTOs(component));
    }

    private <T> Collection<T> ask(java.util.function.Function<ServiceComponentRuntime, Collection<T>> question) {
        ServiceReference<ServiceComponentRuntime> reference = bundles.getServiceReference(ServiceComponentRuntime.class);
        ServiceComponentRuntime runtime = reference == null ? null : bundles.getService(reference);
        if (runtime == null) {
            return List.of();
        }
        try {
            return question.apply(runtime);
        } finally {
            bundles.ungetService(reference);
        }
    }
}
