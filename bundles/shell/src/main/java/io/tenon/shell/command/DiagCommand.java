package io.tenon.shell.command;

import io.tenon.api.Slot;
import io.tenon.api.deploy.BundleChoices;
import io.tenon.api.deploy.BundleName;
import io.tenon.api.deploy.PlannedBundle;
import io.tenon.api.deploy.PlannedBundle.RunState;
import io.tenon.api.status.Problem;
import io.tenon.api.status.StatusBoard;
import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;
import io.tenon.shell.text.Table;
import io.tenon.shell.text.Table.Column;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code tenon:diag}: the member's problems. Missing parts are a table, and the other problems are warnings. */
@Component(service = Command.class, immediate = true)
@Command.Name(function = "diag")
public final class DiagCommand extends Command {
    private static final Help HELP = new Help("the member's problems: missing parts, alarms, faults", List.of(
            "diag           missing parts and what waits for them; then alarms, faults, failing backups, and all other problems",
            "diag BUNDLE    the problems of one bundle, and why it does not run"), "diag");
    private static final Pattern CLASS_NAME = Pattern.compile("([\\w$]+\\.)+[\\w$]+");

    private final BundleContext bundles;
    private final StatusBoard board;
    private final BundleChoices choices;

    @Activate
    public DiagCommand(BundleContext bundles, @Reference(target = Slot.TARGET) StatusBoard board, @Reference(target = Slot.TARGET) BundleChoices choices) {
        super(HELP);
        this.bundles = bundles;
        this.board = board;
        this.choices = choices;
    }

    @Override
    public List<String> candidates(List<String> before) {
        return CommandArguments.countOperands(before) > 0 ? super.candidates(before)
                : Stream.concat(new BundleNames(bundles).names().stream(), super.candidates(before).stream()).toList();
    }

    @Override
    protected String run(CommandArguments arguments) {
        Optional<String> word = arguments.next();
        arguments.end();
        List<PlannedBundle> plan = choices.bundles();
        Optional<BundleName> asked = word.map(given -> find(arguments, given, plan));
        return arguments.answer(report(board.problems(), plan, asked));
    }

    /** The bundle may be one that is not installed. */
    private BundleName find(CommandArguments arguments, String word, List<PlannedBundle> plan) {
        var installed = new BundleArgument(bundles);
        List<BundleName> planned = plan.stream().map(PlannedBundle::name).toList();
        return installed.find(arguments, word).map(bundle -> BundleName.of(bundle.getHeaders("")::get, bundle.getLocation()))
                .or(() -> planned.stream().filter(name -> name.isCalled(word)).findFirst()).orElseThrow(() -> installed.unknown(arguments, word, planned));
    }

    /** @param asked the only bundle to report on */
    static Report report(List<Problem> all, List<PlannedBundle> plan, Optional<BundleName> asked) {
        List<Problem> problems = all.stream().filter(problem -> asked.map(name -> problem.bundle().filter(name::isCalled).isPresent()).orElse(true)).toList();
        Table missing = new Table(Column.of("missing"), Column.of("who waits"), Column.of("reason"), Column.forPrograms("name"));
        problems.forEach(problem -> problem.lack().ifPresent(lack -> missing.row(part(lack.missing(), problem, plan), part(lack.waits(), problem, plan),
                cell(lack.reason()), Cell.of(problem.bundle()))));
        List<String> warnings = problems.stream().filter(problem -> problem.lack().isEmpty()).map(Problem::text).toList();
        Optional<String> stopped = plan.stream().filter(bundle -> asked.map(BundleName::symbolicName).equals(Optional.of(bundle.name().symbolicName())))
                .filter(bundle -> bundle.now().state() != RunState.RUNNING).findFirst()
                .map(bundle -> bundle.name().text() + " does not run: " + bundle.now().reason());
        String healthy = asked.map(name -> name.text() + " runs, and has no problem").orElse("nothing is missing");
        Report report = new Report().table("missing", missing, problems.isEmpty() && stopped.isEmpty() ? healthy : "")
                .forPrograms("warnings", Cell.list(warnings));
        stopped.ifPresent(text -> report.remark(text).forPrograms("stopped", Cell.of(text)));
        warnings.forEach(warning -> report.remark("Warning: " + warning));
        return report.forPrograms("problems", forPrograms(problems));
    }

    private static Table forPrograms(List<Problem> problems) {
        Table table = new Table(Column.of("kind"), Column.of("subject"), Column.of("bundle"), Column.of("text"));
        problems.forEach(problem -> table.row(Cell.of(problem.kind().name().toLowerCase(Locale.ROOT)), Cell.of(problem.subject()), Cell.of(problem.bundle()),
                Cell.of(problem.text())));
        return table;
    }

    /** Programs get the symbolic name of a bundle and the class of a component. People read short names. */
    private static Cell part(String text, Problem problem, List<PlannedBundle> plan) {
        if (text == null || problem.bundle().isEmpty() || !CLASS_NAME.matcher(text).matches()) {
            return cell(text);
        }
        String bundle = problem.bundle().get();
        boolean isBundle = text.equals(bundle) || plan.stream().anyMatch(planned -> planned.name().symbolicName().equals(text));
        return Cell.of(text).reads(isBundle ? bundle : bundle + " (" + BundleInfo.simple(text) + ")");
    }

    /** A bundle may have passed the message of an exception that has none. */
    private static Cell cell(String text) {
        return text == null || text.isEmpty() ? Cell.none() : Cell.of(text);
    }
}
