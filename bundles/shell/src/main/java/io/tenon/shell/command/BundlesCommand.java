package io.tenon.shell.command;

import io.tenon.api.Slot;
import io.tenon.api.deploy.Deployments;
import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;
import io.tenon.shell.text.Table;
import io.tenon.shell.text.Table.Column;
import java.util.Arrays;
import java.util.List;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code tenon:bundles}: lists bundles with their versions, states and contracts. */
@Component(service = Command.class, immediate = true)
@Command.Name(function = "bundles")
public final class BundlesCommand extends Command {
    private static final String ALL = "--all";
    private static final Help HELP = new Help("bundles, with version, state and contracts", List.of(
            "bundles          Tenon's and your bundles, the contracts they offer, where they came from; files in the folder deploy",
            "bundles --all    libraries, too"), "bundles");

    private final BundleContext bundles;
    private final Deployments deployments;

    @Activate
    public BundlesCommand(BundleContext bundles, @Reference(target = Slot.TARGET) Deployments deployments) {
        super(HELP, ALL);
        this.bundles = bundles;
        this.deployments = deployments;
    }

    @Override
    protected String run(CommandArguments arguments) {
        boolean all = arguments.flag(ALL);
        arguments.end();
        Table table = new Table(Column.of("id"), Column.of("bundle"), Column.forPrograms("name"), Column.of("version"), Column.of("state"), Column.of("from"),
                Column.of("contracts"));
        BundleNames names = new BundleNames(bundles);
        Arrays.stream(bundles.getBundles()).filter(bundle -> all || BundleInfo.isTenons(bundle) || BundleInfo.isAdded(bundle))
                .forEach(bundle -> row(table, bundle, names.name(bundle)));
        Table files = Table.of("file in deploy", "state", "what became of it");
        deployments.files().forEach(file -> files.row(Cell.of(file.name()), Cell.of(file.state()), Cell.of(file.text())));
        return arguments.answer(new Report().table("bundles", table, "no bundles").table("files", files, ""));
    }

    private static void row(Table table, Bundle bundle, String name) {
        List<String> contracts = BundleInfo.contracts(bundle);
        table.row(Cell.number(bundle.getBundleId()), Cell.of(BundleInfo.symbolicName(bundle)).reads(name), Cell.of(name),
                Cell.of(bundle.getVersion().toString()),
                Cell.of(BundleInfo.state(bundle)), Cell.of(BundleInfo.folder(bundle)),
                contracts.isEmpty() ? Cell.list(contracts).reads("-") : Cell.list(contracts));
    }
}
