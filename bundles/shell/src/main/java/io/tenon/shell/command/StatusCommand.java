package io.tenon.shell.command;

import io.tenon.api.Slot;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.status.Lack;
import io.tenon.api.status.NodeStatus;
import io.tenon.api.status.OptionStatus;
import io.tenon.api.status.StatusBoard;
import io.tenon.api.status.StorageStatus;
import io.tenon.shell.text.AmountFormat;
import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;
import io.tenon.spi.election.ElectionRule;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/** {@code tenon:status}: the node's parts and state. */
@Component(service = Command.class, immediate = true)
@Command.Name(function = "status")
public final class StatusCommand extends Command {
    /** Width of an option's description, so that it fits beside the names on a terminal of 100 columns. */
    private static final int MOST_COLUMNS = 76;
    private static final Help HELP = new Help("version, role, indexes, engine, election options", List.of(
            "status    member, role, indexes, engine, election options and the rules in force"), "status");

    private final StatusBoard board;
    /** The reasons for which bundles keep the client ports closed. */
    private final List<Lack> delays = new CopyOnWriteArrayList<>();
    /** Tenon's own version; empty for an embedded member, which has no installation. */
    private final Optional<String> installed;
    /** The version of a patch release that was rolled out. */
    @Reference(service = Supplier.class, target = "(tenon.patch.release=true)")
    volatile Optional<Supplier<Optional<String>>> patchRelease = Optional.empty();

    @Activate
    public StatusCommand(@Reference(target = Slot.TARGET) StatusBoard board, BundleContext bundles) {
        super(HELP);
        this.board = board;
        installed = Optional.ofNullable(bundles.getProperty("tenon.build.version"));
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindDelay(Lack delay) {
        delays.add(delay);
    }

    void unbindDelay(Lack delay) {
        delays.remove(delay);
    }

    @Override
    protected String run(CommandArguments arguments) {
        Report report = report(board.read());
        installed.ifPresent(version -> report.fact("release", release(version, patchRelease.flatMap(Supplier::get))));
        delays.stream().findFirst().map(delay -> delay.reason() == null ? "it waits for " + delay.missing() : delay.reason())
                .ifPresent(why -> report.fact("not serving", Cell.of(why).reads(String.join("\n", wrapped(why)))));
        return arguments.end().answer(report);
    }

    static Cell release(String installed, Optional<String> patch) {
        return patch.filter(version -> !version.equals(installed))
                .map(version -> Cell.of(version).reads(version + ", rolled out over the installed " + installed)).orElse(Cell.of(installed));
    }

    /** A node's status as facts. */
    static Report report(NodeStatus status) {
        Report report = new Report();
        report.fact("member", Cell.of(status.name()).reads(status.name() + (status.running().isPresent() ? "" : ", not booted")));
        status.running().ifPresent(running -> report.fact("id", Cell.id(running.identity().memberId())));
        report.fact("version", Cell.of(status.serverVersion()));
        report.fact("cluster version", Cell.of(status.clusterVersion()).reads(status.clusterVersion().orElse("not decided")));
        status.versionHold().ifPresent(hold -> report.fact("version held back", Cell.of(hold).reads(String.join("\n", wrapped(hold)))));
        status.running().ifPresent(running -> running(report, running));
        status.options().forEach(option -> option(report, option));
        if (status.options().isEmpty()) {
            report.fact("options", Cell.list(List.of()));
        }
        return report.fact("transports", Cell.list(status.transports()));
    }

    private static void running(Report report, NodeStatus.Running running) {
        report.fact("cluster", Cell.id(running.identity().clusterId()));
        running.consensus().ifPresent(consensus -> consensus(report, consensus));
        report.fact("applied index", Cell.number(running.appliedIndex()));
        report.fact("revision", Cell.number(running.revision()));
        StorageStatus storage = running.storage();
        report.fact("storage", Cell.of(storage.engine()).reads(storage.engine() + switch (storage.state()) {
            case ATTACHED -> "";
            case DETACHED -> ", its bundle is away";
        }));
        report.fact("storage size", "storageBytes", size(storage));
    }

    /** Programs get the bytes in use; people also read the allocated bytes. */
    static Cell size(StorageStatus storage) {
        String compressed = storage.diskBytes() < storage.allocatedBytes() ? ", compressed to " + AmountFormat.bytes(storage.diskBytes()) + " on disk" : "";
        return Cell.bytes(storage.inUseBytes())
                .reads(AmountFormat.bytes(storage.inUseBytes()) + " in use of " + AmountFormat.bytes(storage.allocatedBytes()) + compressed);
    }

    /** Adds the state of consensus. */
    static void consensus(Report report, ConsensusStatus consensus) {
        report.fact("role", Cell.of(role(consensus)));
        report.fact("leader", consensus.leader() == 0 ? Cell.none().reads("none") : Cell.id(consensus.leader()));
        report.fact("term", Cell.number(consensus.term()));
        report.fact("commit index", Cell.number(consensus.commit()));
        report.fact("last index", Cell.number(consensus.lastIndex()));
        report.fact("rules in force", rules(consensus.rules()));
    }

    private static String role(ConsensusStatus consensus) {
        return consensus.learner() ? "learner" : consensus.role().name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static void option(Report report, OptionStatus option) {
        Cell rules = rules(option.rules());
        report.fact("option " + option.name(), rules.reads(rules.text() + "\n" + String.join("\n", wrapped(option.documentation()))));
    }

    static Cell rules(Collection<ElectionRule> rules) {
        return Cell.list(rules.stream().sorted().map(ElectionRule::name).toList());
    }

    private static List<String> wrapped(String text) {
        List<String> lines = new ArrayList<>(List.of(""));
        for (String word : text.split(" ")) {
            String line = lines.getLast();
            if (line.isEmpty() || line.length() + 1 + word.length() <= MOST_COLUMNS) {
                lines.set(lines.size() - 1, line.isEmpty() ? word : line + " " + word);
            } else {
                lines.add(word);
            }
        }
        return lines;
    }
}
