package io.tenon.shell.command;

import io.tenon.api.Slot;
import io.tenon.api.deploy.BundleChoices;
import io.tenon.api.deploy.DeployedFile;
import io.tenon.api.deploy.Deployments;
import io.tenon.api.deploy.PlannedBundle;
import io.tenon.api.status.BundleFaults;
import io.tenon.api.status.Lack;
import io.tenon.api.status.Problem;
import io.tenon.api.status.StatusBoard;
import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;
import io.tenon.shell.text.Table;
import io.tenon.shell.text.Table.Column;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.namespace.PackageNamespace;
import org.osgi.framework.wiring.BundleRequirement;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.BundleWiring;
import org.osgi.resource.Namespace;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.osgi.service.component.runtime.dto.UnsatisfiedReferenceDTO;

/** {@code tenon:diag}: missing parts, and what waits for them. */
@Component(service = Command.class, immediate = true)
@Command.Name(function = "diag")
public final class DiagCommand extends Command {
    private static final Help HELP = new Help("missing parts, and what waits for them", List.of(
            "diag    missing parts and the calls that wait for them; services that components wait for; bundles that do not run",
            "It also warns of faults in added bundles, of outdated jars, of kept choices that conflict with the flags, and of members that differ."), "diag");

    private final BundleContext bundles;
    private final ServiceComponentRuntime components;
    private final StatusBoard board;
    private final Deployments deployments;
    private final BundleChoices choices;
    private final List<BundleFaults.Recorder> faults = new CopyOnWriteArrayList<>();
    /** The reasons for which bundles keep the client ports closed. */
    private final List<Lack> delays = new CopyOnWriteArrayList<>();

    @Activate
    public DiagCommand(BundleContext bundles, @Reference ServiceComponentRuntime components, @Reference(target = Slot.TARGET) StatusBoard board,
                       @Reference(target = Slot.TARGET) Deployments deployments, @Reference(target = Slot.TARGET) BundleChoices choices) {
        super(HELP);
        this.bundles = bundles;
        this.components = components;
        this.board = board;
        this.deployments = deployments;
        this.choices = choices;
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindFaults(BundleFaults.Recorder recorder) {
        faults.add(recorder);
    }

    void unbindFaults(BundleFaults.Recorder recorder) {
        faults.remove(recorder);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindDelay(Lack delay) {
        delays.add(delay);
    }

    void unbindDelay(Lack delay) {
        delays.remove(delay);
    }

    /** A bundle may have passed the message of an exception that has none. */
    private static Cell cell(String text) {
        return text == null ? Cell.none() : Cell.of(text);
    }

    @Override
    protected String run(CommandArguments arguments) {
        arguments.end();
        Table table = new Table(Column.of("missing"), Column.of("who waits"), Column.of("reason"), Column.forPrograms("name"));
        Stream.concat(board.lacks().stream(), delays.stream())
                .forEach(lack -> table.row(cell(lack.missing()), cell(lack.waits()), cell(lack.reason()), Cell.none()));
        deployments.files().stream().filter(file -> file.state() != DeployedFile.State.DEPLOYED)
                .forEach(file -> table.row(Cell.of("deploy/" + file.name()), Cell.none(), Cell.of(file.text()), Cell.none()));
        BundleNames names = new BundleNames(bundles);
        BundlePlan plan = new BundlePlan(choices.bundles());
        for (Bundle bundle : bundles.getBundles()) {
            bundle(table, bundle, names.name(bundle), plan);
        }
        for (ComponentDescriptionDTO component : components.getComponentDescriptionDTOs()) {
            String name = Optional.ofNullable(bundles.getBundle(component.bundle.id)).map(names::name).orElse(component.bundle.symbolicName);
            components.getComponentConfigurationDTOs(component).forEach(configuration -> component(table, name, configuration));
        }
        plan.available().stream().filter(BundlePlan::restartChangesState).map(PlannedBundle::name).forEach(
                name -> table.row(Cell.of(name.symbolicName()).reads(name.text()), Cell.none(), Cell.of("the bundle is uninstalled"), Cell.of(name.text())));
        List<String> warnings = new ArrayList<>(board.problems().stream().filter(problem -> problem.lack().isEmpty()).map(Problem::text).toList());
        warnings.addAll(choices.warnings());
        faults.forEach(recorder -> warnings.addAll(recorder.warnings()));
        CommandRegistry.of(bundles).all().forEach(command -> warnings.addAll(command.warnings()));
        Report report = new Report().table("missing", table, "nothing is missing").forPrograms("warnings", Cell.list(warnings));
        warnings.forEach(warning -> report.remark("Warning: " + warning));
        return arguments.answer(report);
    }

    private void bundle(Table table, Bundle bundle, String name, BundlePlan plan) {
        boolean runs = bundle.getState() == Bundle.ACTIVE || BundleInfo.isFragment(bundle);
        if (runs) {
            return;
        }
        List<String> lacks = lacks(bundle);
        Cell who = Cell.of(BundleInfo.symbolicName(bundle)).reads(name);
        lacks.forEach(lack -> table.row(Cell.of(lack), who, Cell.of("no bundle exports it in that version"), Cell.of(name)));
        if (lacks.isEmpty() && !plan.staysStopped(bundle)) {
            table.row(who, Cell.none(), Cell.of("the bundle is " + BundleInfo.state(bundle)), Cell.of(name));
        }
    }

    /** Packages that the bundle requires and no bundle exports. */
    private List<String> lacks(Bundle bundle) {
        List<String> lacks = new ArrayList<>();
        // A bundle that is uninstalled meanwhile has no revision.
        BundleRevision revision = bundle.adapt(BundleRevision.class);
        if (revision == null || bundle.getState() != Bundle.INSTALLED) {
            return lacks;
        }
        for (BundleRequirement requirement : revision.getDeclaredRequirements(PackageNamespace.PACKAGE_NAMESPACE)) {
            boolean optional = Namespace.RESOLUTION_OPTIONAL.equals(requirement.getDirectives().get(Namespace.REQUIREMENT_RESOLUTION_DIRECTIVE));
            if (!optional && !isExported(requirement)) {
                lacks.add("package " + requirement.getDirectives().getOrDefault(Namespace.REQUIREMENT_FILTER_DIRECTIVE, "").replaceFirst(
                        ".*osgi\\.wiring\\.package=([\\w.]+)\\).*", "$1"));
            }
        }
        return lacks;
    }

    private boolean isExported(BundleRequirement requirement) {
        return Arrays.stream(bundles.getBundles()).map(bundle -> Optional.ofNullable(bundle.adapt(BundleWiring.class))).flatMap(Optional::stream)
                .flatMap(wiring -> wiring.getCapabilities(PackageNamespace.PACKAGE_NAMESPACE).stream()).anyMatch(requirement::matches);
    }

    /** @param name of its bundle */
    private static void component(Table table, String name, ComponentConfigurationDTO configuration) {
        ComponentDescriptionDTO component = configuration.description;
        String type = component.implementationClass == null ? component.name : component.implementationClass;
        Cell who = Cell.of(type).reads(name + " (" + BundleInfo.simple(type) + ")");
        switch (configuration.state) {
            case ComponentConfigurationDTO.UNSATISFIED_REFERENCE -> {
                for (UnsatisfiedReferenceDTO reference : configuration.unsatisfiedReferences) {
                    String target = reference.target == null || reference.target.isEmpty() ? "" : " as " + reference.target;
                    table.row(Cell.of("service " + BundleInfo.simple(type(component, reference))), who, Cell.of("nobody offers it" + target), Cell.of(name));
                }
            }
            case ComponentConfigurationDTO.UNSATISFIED_CONFIGURATION -> table.row(Cell.of("configuration"), who, Cell.of("there is none"), Cell.of(name));
            case ComponentConfigurationDTO.FAILED_ACTIVATION -> table.row(who, Cell.none(), Cell.of(firstLine(configuration.failure)), Cell.of(name));
            default -> { }
        }
    }

    private static String type(ComponentDescriptionDTO component, UnsatisfiedReferenceDTO reference) {
        return Arrays.stream(component.references).filter(one -> one.name.equals(reference.name)).map(one -> one.interfaceName).findFirst()
                .orElse(reference.name);
    }

    private static String firstLine(String failure) {
        return failure == null ? "does not start" : failure.lines().findFirst().orElse("does not start");
    }
}
