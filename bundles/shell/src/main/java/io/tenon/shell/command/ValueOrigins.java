package io.tenon.shell.command;

import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.Flag;
import io.tenon.api.config.FlagTable;
import io.tenon.api.config.Flags;
import io.tenon.api.config.Secrets;
import io.tenon.api.deploy.BundleChoices;
import io.tenon.api.deploy.ChoiceStatus;
import io.tenon.api.deploy.ChoiceStatus.Kind;
import io.tenon.api.deploy.ChoiceStatus.Scope;
import io.tenon.api.deploy.ChoiceStatus.Standing;
import io.tenon.api.deploy.ChoiceStatus.Subject;
import io.tenon.api.deploy.PlannedBundle;
import io.tenon.api.deploy.PlannedBundle.RunState;
import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;
import io.tenon.shell.text.Table;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;

/** Tells where the value of a flag or the state of a bundle comes from, and what it overrides. Thread-safe. */
record ValueOrigins(BundleContext framework, BundleChoices choices) {
    /** The bundle whose state is the value of this flag. */
    Optional<PlannedBundle> switchedBy(String flag) {
        return DeclaredFlags.switchedBy(flag).flatMap(this::bundle);
    }

    Optional<PlannedBundle> bundle(String word) {
        return choices.bundles().stream().filter(bundle -> bundle.name().isCalled(word)).findFirst();
    }

    private static String usual(String flag) {
        return FlagTable.find(flag).map(Flag::defaultValue).orElse("");
    }

    /** Empty if the configuration does not set the flag. */
    private Optional<String> configured(String flag) {
        List<String> given = Stream.ofNullable(framework.getProperty("tenon.flags.given")).flatMap(names -> Stream.of(names.split(","))).toList();
        return Optional.ofNullable(framework.getProperty(Flags.PROPERTY_PREFIX + flag)).filter(value -> given.contains(flag) || !value.equals(usual(flag)));
    }

    private List<ChoiceStatus> choicesOf(Kind kind, String name) {
        return choices.choices().stream().filter(choice -> choice.subject().equals(new Subject(kind, name))).toList();
    }

    /** True if the next start gives the flag this value too. */
    boolean lasts(String flag, String value) {
        return switchedBy(flag).map(bundle -> !BundlePlan.restartChangesState(bundle)).orElseGet(() -> value.equals(choicesOf(Kind.SETTING, flag).stream()
                .filter(choice -> choice.scope() != Scope.UNTIL_RESTART && (choice.standing() == Standing.COUNTS || choice.standing() == Standing.HIDDEN))
                .map(ChoiceStatus::value).findFirst().or(() -> configured(flag)).orElse(usual(flag))));
    }

    /** @param value the one in force */
    Report ofFlag(String flag, String value) {
        Optional<PlannedBundle> switched = switchedBy(flag);
        List<ChoiceStatus> chosen = Stream.concat(switched.stream().flatMap(bundle -> choicesOf(Kind.STATE, bundle.name().text()).stream()),
                choicesOf(Kind.SETTING, flag).stream()).toList();
        Optional<String> configured = configured(flag);
        Optional<String> winner = winner(chosen);
        Table sources = table(chosen);
        configured.ifPresent(text -> sources.row(Cell.of("flag"), quoted(Secrets.shown(flag, text)), Cell.none(),
                Cell.of(winner.isEmpty() && text.equals(value) ? "counts" : "overridden")));
        sources.row(Cell.of("default"), quoted(usual(flag)), Cell.none(),
                Cell.of(winner.isEmpty() && configured.isEmpty() && usual(flag).equals(value) ? "counts" : "overridden"));
        String from = winner.or(() -> switched.map(bundle -> "the bundle " + bundle.name().text() + " (" + bundle.now().reason() + ")"))
                .orElse(!value.equals(configured.orElse(usual(flag))) ? "a change at run time" : configured.isPresent() ? "flag" : "default");
        return new Report().fact("flag", Cell.of(flag)).fact("value", quoted(Secrets.shown(flag, value))).fact("from", Cell.of(from))
                .table("sources", sources, "");
    }

    Report ofBundle(PlannedBundle bundle) {
        String name = bundle.name().text();
        List<ChoiceStatus> states = choicesOf(Kind.STATE, name);
        List<ChoiceStatus> jars = choicesOf(Kind.JAR, name);
        return new Report().fact("bundle", Cell.of(name)).fact("value", Cell.of(bundle.now().state() == RunState.RUNNING ? "running" : "stopped"))
                .fact("from", Cell.of(winner(states).orElse(bundle.now().reason()))).fact("version", Cell.of(bundle.now().version()))
                .fact("jar", Cell.of(winner(jars).orElse(BundlePlan.source(bundle.now()))))
                .table("sources", table(Stream.concat(states.stream(), jars.stream()).toList()), "there is no choice for it");
    }

    private static Optional<String> winner(List<ChoiceStatus> chosen) {
        return chosen.stream().filter(choice -> choice.standing() == Standing.COUNTS).findFirst()
                .map(choice -> choice.scope().text() + (choice.author().isEmpty() ? "" : ", by " + choice.author()));
    }

    private static Table table(List<ChoiceStatus> chosen) {
        Table table = Table.of("source", "value", "author", "effect");
        chosen.forEach(choice -> table.row(Cell.of(choice.scope().text()), quoted(choice.value()), Cell.of(choice.author()), Cell.of(switch (choice.standing()) {
            case COUNTS -> "counts";
            case HIDDEN -> "overridden";
            case FLAG_CHANGED, REFUSED, UNUSABLE -> choice.note();
        })));
        return table;
    }

    static Cell quoted(String value) {
        return value.isEmpty() ? Cell.of("").reads("''") : Cell.of(value);
    }
}
