package io.tenon.shell.command;

import io.tenon.api.Slot;
import io.tenon.api.deploy.Deployments;
import io.tenon.api.deploy.PlannedBundle;
import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;
import io.tenon.shell.text.Table;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code tenon:bundles}: lists the bundles by role, with the source of each jar, the reason for its state, and the changes that a restart would make. */
@Component(service = Command.class, immediate = true)
@Command.Name(function = "bundles")
public final class BundlesCommand extends Command {
    private static final String ALL = "--all";
    private static final String CONTRACTS = "--contracts";
    private static final int MAX_DESCRIPTION_CHARS = 48;
    private static final Help HELP = new Help("bundles by role: what they do, and why they run", List.of(
            "bundles                Tenon's and your bundles, those that can be started, what a restart changes, files in deploy",
            "bundles --all          third-party libraries, too",
            "bundles --contracts    the contracts that each offers, in the place of its description"), "bundles");

    private final BundleContext bundles;
    private final BundleActions actions;
    private final Deployments deployments;

    /** The columns that installed and available bundles have in common. */
    private record Details(String role, String description, String source, String reason, String afterRestart) {

        static Details of(PlannedBundle bundle) {
            return new Details(BundlePlan.role(bundle), bundle.headers().getOrDefault(Constants.BUNDLE_DESCRIPTION, ""), BundlePlan.source(bundle.now()),
                    bundle.now().reason(), BundlePlan.afterRestart(bundle));
        }

        static Details of(Bundle bundle, BundlePlan plan) {
            return plan.of(bundle).map(Details::of).orElseGet(() -> bundle.getBundleId() == 0
                    ? new Details(plan.role(bundle), "Runs the bundles.", "shipped", "the framework", "")
                    : new Details(plan.role(bundle), "", "temporary", "not supervised", "is not installed"));
        }

        Cell shortDescription() {
            String line = description.strip().replaceAll("\\s+", " ");
            return Cell.of(line.length() <= MAX_DESCRIPTION_CHARS ? line : line.substring(0, MAX_DESCRIPTION_CHARS - "...".length()) + "...");
        }

        /** A list of more than two flags would make the table too wide. */
        Cell shortReason() {
            return Cell.of(reason.replaceFirst("( or --\\S+){2,}", " or a related flag"));
        }

        Cell[] after(Cell... first) {
            return Stream.concat(Stream.of(first), Stream.of(role, description, source, reason, afterRestart).map(Cell::of)).toArray(Cell[]::new);
        }
    }

    @Activate
    public BundlesCommand(BundleContext bundles, @Reference BundleActions actions, @Reference(target = Slot.TARGET) Deployments deployments) {
        super(HELP, ALL, CONTRACTS);
        this.bundles = bundles;
        this.actions = actions;
        this.deployments = deployments;
    }

    @Override
    protected String run(CommandArguments arguments) throws InterruptedException {
        boolean all = arguments.flag(ALL);
        boolean showsContracts = arguments.flag(CONTRACTS);
        arguments.end();
        BundlePlan plan = actions.plan();
        List<Bundle> installed = Stream.of(bundles.getBundles()).filter(bundle -> all || BundleInfo.isTenons(bundle) || BundleInfo.isAdded(bundle)).toList();
        List<PlannedBundle> available = plan.available().stream().filter(bundle -> all || !BundlePlan.role(bundle).equals(BundlePlan.LIBRARIES)).toList();
        Table files = Table.of("file in deploy", "state", "what became of it");
        deployments.files().forEach(file -> files.row(Cell.of(file.name()), Cell.of(file.state()), Cell.of(file.text())));
        if (arguments.wantsJson()) {
            return arguments.answer(forPrograms(installed, available, plan).table("files", files, ""));
        }
        Table others = Table.of("available to start", "what it does", "why it is not installed");
        available.stream().sorted(Comparator.comparing(bundle -> bundle.name().text())).forEach(
                bundle -> others.row(Cell.of(bundle.name().text()), Details.of(bundle).shortDescription(), Details.of(bundle).shortReason()));
        Table restart = Table.of("bundle", "after a restart");
        plan.bundles().stream().filter(bundle -> !BundlePlan.afterRestart(bundle).isEmpty())
                .forEach(bundle -> restart.row(Cell.of(bundle.name().text()), Cell.of(BundlePlan.afterRestart(bundle))));
        Table table = showsContracts ? byRole(installed, plan, "contracts", bundle -> Cell.list(BundleInfo.contracts(bundle)))
                : byRole(installed, plan, "what it does", bundle -> Details.of(bundle, plan).shortDescription());
        Report report = new Report().table("bundles", table, "no bundles").table("available", others, "").table("files", files, "")
                .table("restart", restart, "A restart changes no bundle.");
        actions.choices().warnings().forEach(warning -> report.remark("Warning: " + warning));
        return report.text();
    }

    private Report forPrograms(List<Bundle> installed, List<PlannedBundle> available, BundlePlan plan) throws InterruptedException {
        StopImpact impact = actions.impact();
        BundleNames names = new BundleNames(bundles);
        Table table = Table.of("id", "bundle", "name", "version", "state", "from", "contracts", "stop warning", "role", "description", "source", "reason",
                "after restart");
        for (Bundle bundle : installed) {
            table.row(Details.of(bundle, plan).after(Cell.number(bundle.getBundleId()), Cell.of(BundleInfo.symbolicName(bundle)), Cell.of(names.name(bundle)),
                    Cell.of(bundle.getVersion().toString()), Cell.of(BundleInfo.state(bundle)), Cell.of(BundleInfo.folder(bundle)),
                    Cell.list(BundleInfo.contracts(bundle)), Cell.of(BundleActions.stopWarning(bundle, plan, impact))));
        }
        Table others = Table.of("bundle", "name", "version", "role", "description", "source", "reason", "after restart");
        for (PlannedBundle bundle : available) {
            others.row(Details.of(bundle).after(Cell.of(bundle.name().symbolicName()), Cell.of(bundle.name().text()), Cell.of(bundle.now().version())));
        }
        return new Report().table("bundles", table, "").table("available", others, "").forPrograms("warnings", Cell.list(actions.choices().warnings()));
    }

    /** Scripts rely on the first four columns. */
    private Table byRole(List<Bundle> installed, BundlePlan plan, String lastHeading, Function<Bundle, Cell> lastCell) {
        BundleNames names = new BundleNames(bundles);
        Table table = Table.of("id", "bundle", "version", "state", "jar", "why", lastHeading);
        Comparator<Bundle> order = Comparator.<Bundle>comparingInt(bundle -> BundlePlan.ROLES.indexOf(plan.role(bundle))).thenComparing(names::name);
        for (Bundle bundle : installed.stream().sorted(order).toList()) {
            Details details = Details.of(bundle, plan);
            // Felix resolves a bundle only when it starts it for the first time.
            String state = bundle.getState() == Bundle.INSTALLED && plan.staysStopped(bundle) ? "stopped" : BundleInfo.state(bundle);
            table.group(details.role).row(Cell.number(bundle.getBundleId()), Cell.of(names.name(bundle)), Cell.of(bundle.getVersion().toString()),
                    Cell.of(state), Cell.of(details.source), details.shortReason(), lastCell.apply(bundle));
        }
        return table;
    }
}
