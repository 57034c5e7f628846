package io.tenon.rollout.command;

import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.rollout.record.ChangeImpact;
import io.tenon.rollout.record.ChangeRequest;
import io.tenon.rollout.record.ChoiceEdit;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ClusterChoices;
import io.tenon.rollout.record.ClusterChoices.Entry;
import io.tenon.rollout.record.PeerView;
import io.tenon.rollout.record.PeerView.Presence;
import io.tenon.rollout.record.Rollout;
import io.tenon.rollout.record.RolloutView;
import io.tenon.rollout.record.SetAside;
import io.tenon.rollout.report.ClusterOverview;
import io.tenon.rollout.report.MemberDifferences;
import io.tenon.rollout.report.RolloutRow;
import io.tenon.rollout.report.RolloutRow.EditRow;
import io.tenon.rollout.report.RolloutRow.TrialRow;
import io.tenon.rollout.rules.Quorums;
import io.tenon.rollout.rules.RolloutPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The answers of {@code rollout} that show the cluster or a plan. The shell aligns lines with tabs as a table. */
final class RolloutAnswers {
    static final String WARNING = "Warning: ";
    static final String AFTER_PAUSE = "'rollout continue' goes on with it, and 'rollout cancel' takes it back.";
    private static final String NONE = "-";
    private static final int MAX_CELL_CHARS = 32;

    /** An answer for people, and the same for programs. */
    record RolloutAnswer(String text, Object json) {
    }

    /** The JSON of a plan. */
    record PlanRow(long number, String command, boolean canBegin, List<String> refusals, List<EditRow> edits, String impact, long observeMillis,
                   boolean pauses, List<StepRow> order, Map<String, String> leftOut, List<String> notes) {
    }

    record StepRow(String member, String role, List<String> steps) {
    }

    private RolloutAnswers() {
    }

    /** One row of a table. Texts come from peers, and must not begin a cell or a row of their own. */
    static String row(String... cells) {
        return Stream.of(cells).map(cell -> cell.replaceAll("[\t\r\n]", " ")).collect(Collectors.joining("\t"));
    }

    static RolloutAnswer status(RolloutView view, RolloutArguments arguments) {
        ClusterOverview overview = ClusterOverview.of(view);
        List<String> lines = new ArrayList<>();
        long compared = view.members().stream().filter(member -> member.report().isPresent()).count();
        lines.add(overview.differences().isEmpty() ? "No differences; " + compared + " of " + view.members().size() + " members were compared."
                : "Differences:");
        overview.differences().forEach(difference -> lines.add(row("  " + difference.text())));
        lines.add("");
        List<Entry> choices = view.record().accepted().entries();
        lines.add(choices.isEmpty() ? "The cluster has no choices." : row("CHOICE", "VALUE", "FOR"));
        choices.forEach(entry -> lines.add(row(entry.subject().toString(), shown(entry.subject(), entry.value()), scope(entry.member()))));
        lines.addAll(List.of("", row("MEMBER", "ROLE", "RELEASE", "STORAGE", "ROLLOUTS")));
        overview.members().forEach(member -> lines.add(row(member.name(), member.role(), member.release().orElse(NONE), member.storage().orElse(NONE),
                member.reason().map(reason -> (member.presence().equals("foreign") ? "left alone: it " : "it ") + reason).orElse("takes part"))));
        overview.running().ifPresent(rollout -> {
            lines.addAll(List.of("", row("Rollout " + rollout.number() + " of " + rollout.author() + " is " + rollout.state() + ": " + rollout.command())));
            rollout.trials().forEach(trial -> lines.add("  " + trialLine(trial)));
            rollout.failure().ifPresent(failure -> lines.add(row("  It has failed: " + failure)));
            lines.add(nextCommands(view.record().running().orElseThrow()));
        });
        if (arguments.has(RolloutArguments.ALL)) {
            lines.add("");
            lines.addAll(matrix(overview, view));
        }
        return new RolloutAnswer(String.join("\n", lines), overview);
    }

    /** What an operator can do about a rollout that has not ended. */
    static String nextCommands(Rollout running) {
        return running.pausedAfter().isPresent() ? AFTER_PAUSE : "'rollout wait' follows it, and 'rollout cancel' takes it back.";
    }

    private static List<String> matrix(ClusterOverview overview, RolloutView view) {
        List<String> names = view.members().stream().filter(member -> member.report().isPresent()).map(PeerView::name).toList();
        List<String> lines = new ArrayList<>(List.of(row(Stream.concat(Stream.of("SUBJECT"), names.stream()).toArray(String[]::new))));
        overview.subjects().forEach(subject -> lines.add(row(Stream.concat(Stream.of(subject.subject()),
                names.stream().map(subject.values()::get).map(RolloutAnswers::cell)).toArray(String[]::new))));
        return lines;
    }

    /** One long value would widen the column of each member. */
    private static String cell(String value) {
        return value.isEmpty() ? "''" : value.length() <= MAX_CELL_CHARS ? value : value.substring(0, MAX_CELL_CHARS) + "...";
    }

    static String trialLine(TrialRow trial) {
        return row(trial.member() + ": " + trial.phase() + (trial.text().isEmpty() ? "" : ": " + trial.text()));
    }

    private static String shown(ChoiceSubject subject, String value) {
        return MemberDifferences.shown(subject, value);
    }

    private static String scope(String member) {
        return member.equals(ClusterChoices.ALL_MEMBERS) ? "all members" : "only " + member;
    }

    static RolloutAnswer history(RolloutView view) {
        List<RolloutRow> rollouts = RolloutRow.history(view);
        List<String> lines = new ArrayList<>(List.of(rollouts.isEmpty() ? "The cluster has had no rollout."
                : row("NUMBER", "STARTED", "AUTHOR", "STATE", "COMMAND")));
        rollouts.forEach(rollout -> lines.add(row(Long.toString(rollout.number()), rollout.started().replaceFirst("\\.\\d+", ""), rollout.author(),
                rollout.state(), rollout.command())));
        rollouts.forEach(rollout -> rollout.failure().ifPresent(failure -> lines.add("\n" + row("Rollout " + rollout.number() + ": " + failure))));
        return new RolloutAnswer(String.join("\n", lines), Map.of("rollouts", rollouts));
    }

    static RolloutAnswer export(RolloutView view) {
        String yaml = ChoicesYaml.write(view.record().accepted());
        return new RolloutAnswer(yaml, new TreeMap<>(Map.of("choices", ClusterOverview.choices(SetAside.without(view.record().accepted())),
                "yaml", yaml + "\n")));
    }

    /** @param notes of the command itself */
    static RolloutAnswer plan(RolloutPlan plan, RolloutView view, List<String> notes) {
        PlanRow json = planRow(plan, view, notes);
        List<String> lines = new ArrayList<>(List.of(row("Plan of rollout " + json.number() + ": " + json.command())));
        List<ChoiceEdit> changes = plan.request().edits().stream().filter(ChoiceEdit::changesChoice).toList();
        if (!changes.isEmpty()) {
            lines.addAll(List.of("", row("CHOICE", "FOR", "NOW", "THEN")));
        }
        for (ChoiceEdit edit : changes) {
            lines.add(row(edit.subject().toString(), scope(edit.member()), edit.before().map(value -> shown(edit.subject(), value)).orElse("no choice"),
                    edit.after().map(value -> shown(edit.subject(), value)).orElse("no choice")));
        }
        boolean hasSteps = json.order().stream().anyMatch(step -> !step.steps().isEmpty());
        // A member that refuses has no steps, which must not read as "nothing to do".
        List<StepRow> order = json.order().stream().filter(step -> (plan.canBegin() && hasSteps) || !step.steps().isEmpty()).toList();
        if (!order.isEmpty()) {
            lines.addAll(List.of("", row("MEMBER", "ROLE", "STEPS")));
        }
        for (StepRow step : order) {
            lines.add(row(step.member(), step.role(), step.steps().isEmpty() ? "nothing to do" : step.steps().getFirst()));
            step.steps().stream().skip(1).forEach(further -> lines.add(row("", "", further)));
        }
        lines.add("");
        if (plan.canBegin() && !hasSteps) {
            lines.add(changes.isEmpty() ? "This changes no choice, and nothing on the members that take part."
                    : "This records the choices, and changes nothing on the members that take part.");
        } else if (plan.canBegin() && json.observeMillis() > 0) {
            lines.add("The members change in this order. Each is observed for " + json.observeMillis() / 1000
                    + " s, and a failure takes the change back on all.");
        }
        if (plan.canBegin() && json.pauses()) {
            lines.add(plan.impact() == ChangeImpact.NONE ? "No member has a change to try, so the rollout does not pause."
                    : "The rollout pauses after the first member that changes.");
        }
        json.leftOut().forEach((member, reason) -> lines.add(row(member + " is left alone: it " + reason + ".")));
        json.notes().forEach(note -> lines.add(row(note)));
        json.refusals().forEach(refusal -> lines.add(row("Refused: " + refusal)));
        return new RolloutAnswer(String.join("\n", lines).stripTrailing(), json);
    }

    private static PlanRow planRow(RolloutPlan plan, RolloutView view, List<String> commandNotes) {
        List<String> refusals = new ArrayList<>(plan.refusals());
        plan.awaited().forEach(member -> refusals.add(member.name() + " has not checked the change in time; repeat the command"));
        List<String> notes = new ArrayList<>(commandNotes);
        if (plan.impact().isRisky() && Quorums.needsEveryVoter(view.members())) {
            notes.add(WARNING + "the quorum needs every voter. While a member fails its trial, the cluster does not serve.");
        }
        if (plan.request().edits().stream().anyMatch(edit -> edit.subject().equals(ChoiceSubject.ENGINE) && edit.after().equals(Optional.of("memory")))) {
            notes.add(WARNING + "the engine memory is meant for tests. It keeps all values in the heap, so the cluster raises NOSPACE when the heap is full.");
        }
        unprotected(plan.request(), plan.leftOut()).ifPresent(warning -> notes.add(WARNING + warning));
        Map<String, String> leftOut = new TreeMap<>();
        plan.leftOut().forEach(member -> leftOut.put(member.name(),
                member.presence() == Presence.FOREIGN ? member.reason() : "is named by " + RolloutArguments.WITHOUT + ", and adopts the result when it can"));
        List<StepRow> order = plan.order().stream()
                .map(step -> new StepRow(step.member().name(), ClusterOverview.role(step.member(), view), step.check().steps())).toList();
        return new PlanRow(plan.request().number(), plan.request().command(), plan.canBegin(), refusals, RolloutRow.edits(plan.request()),
                plan.impact().name().toLowerCase(Locale.ROOT), plan.observeMillis(), plan.request().pauses(), order, leftOut, notes);
    }

    /** The warning that clients can avoid a protection through those of these members that get no choices. */
    static Optional<String> unprotected(ChangeRequest request, List<PeerView> members) {
        String names = members.stream().filter(member -> member.presence() == Presence.FOREIGN).map(PeerView::name).collect(Collectors.joining(" or "));
        return Optional.of("a protection that this rollout sets is not enforced for calls through " + names + ".")
                .filter(_ -> !names.isEmpty() && request.edits().stream().anyMatch(RolloutAnswers::mayProtect));
    }

    /** Any bundle may check calls. */
    private static boolean mayProtect(ChoiceEdit edit) {
        return edit.after().filter(value -> switch (edit.subject().kind()) {
            case SETTING -> DeclaredFlags.has(edit.subject().name(), BundleFlags.Trait.PROTECTS);
            case STATE -> value.equals(ChoiceSubject.RUNNING);
            case JAR -> true;
            case ENGINE, RELEASE -> false;
        }).isPresent();
    }
}
