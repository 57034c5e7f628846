package io.tenon.rollout.command;

import io.tenon.api.Slot;
import io.tenon.api.config.FlagTable;
import io.tenon.api.config.Secrets;
import io.tenon.api.deploy.BundleChoices;
import io.tenon.rollout.Rollouts;
import io.tenon.rollout.code.SignedJars;
import io.tenon.rollout.command.ChangeBuilder.ProposedChange;
import io.tenon.rollout.command.RolloutAnswers.RolloutAnswer;
import io.tenon.rollout.command.RolloutArguments.Form;
import io.tenon.rollout.command.RolloutFollower.RolloutOutcome;
import io.tenon.rollout.member.TravelRules;
import io.tenon.rollout.record.ChangeRequest;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ChoiceSubject.Kind;
import io.tenon.rollout.record.ClusterChoices.Entry;
import io.tenon.rollout.record.PeerView;
import io.tenon.rollout.record.PeerView.Presence;
import io.tenon.rollout.record.Rollout;
import io.tenon.rollout.record.RolloutView;
import io.tenon.rollout.record.TrialReport;
import io.tenon.rollout.report.RolloutRow;
import io.tenon.rollout.report.RowJson;
import io.tenon.rollout.rules.RolloutPlan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/**
 * {@code tenon:rollout}. The shell finds this service by its properties, and calls its public methods by name, so this bundle needs neither the shell nor Gogo.
 * The component is immediate, because a delayed one would end with the shell, which a rollout may restart. Thread-safe.
 */
@Component(service = RolloutCommand.class, immediate = true, property = {
    "tenon.command.name=rollout",
    "tenon.command.summary=changes all members, one at a time",
    "tenon.command.example=rollout status",
    "tenon.command.usage=rollout status [--all]       differences between members, the cluster's choices, and a running rollout",
    "tenon.command.usage=rollout set FLAG=VALUE...    changes flags that may change live",
    "tenon.command.usage=rollout start BUNDLE...      starts bundles; rollout stop BUNDLE... stops them",
    "tenon.command.usage=rollout storage ENGINE       swaps the storage engine",
    "tenon.command.usage=rollout deploy FILE...       signed jars, or the archive of a patch release; paths as the server sees them",
    "tenon.command.usage=rollout reset NAME...        removes the choices for flags, bundles, storage or release",
    "tenon.command.usage=rollout export [FOLDER]      prints the choices as YAML, or writes that file and the jars to a folder",
    "tenon.command.usage=rollout apply FILE           makes the choices equal to such a file or folder; - reads the standard input",
    "tenon.command.usage=rollout serve                lets this member serve without the choices that its start waits for",
    "tenon.command.usage=rollout history              the last rollouts, with their numbers",
    "tenon.command.usage=rollout undo [NUMBER]        reverses that rollout, or else the newest accepted one that is not undone",
    "tenon.command.usage=rollout wait                 follows the running rollout; rollout cancel takes it back",
    "tenon.command.usage=A change shows its plan, and runs with --yes. It succeeds only if every member of Tenon has it.",
    "tenon.command.usage=--member NAME declares an exception for one member, and --without NAME skips a member.",
    "tenon.command.usage=--observe DURATION says how long each member is observed.",
    "tenon.command.usage=--pause stops after the first member that changes, until rollout continue or rollout cancel."})
public final class RolloutCommand {
    private static final Duration FOLLOW_TIMEOUT = Duration.ofMinutes(2);
    private static final String HIDDEN = "********";

    private final Rollouts rollouts;
    private final BundleChoices bundles;
    private final SignedJars jars;
    private volatile boolean isStopped;

    /** The session of one command. */
    private record Operator(String author, Consumer<String> progress, Consumer<String> detach) {
    }

    /** A failure whose message is a whole answer, in the form that the operator has asked for. */
    private static final class FailedAnswerException extends IllegalStateException {
        private static final long serialVersionUID = 1L;

        FailedAnswerException(String answer) {
            super(answer);
        }
    }

    @Activate
    public RolloutCommand(@Reference Rollouts rollouts, @Reference(target = Slot.TARGET) BundleChoices bundles, @Reference SignedJars jars) {
        this.rollouts = rollouts;
        this.bundles = bundles;
        this.jars = jars;
    }

    @Deactivate
    void close() {
        isStopped = true;
    }

    /**
     * Runs one command, and returns its answer.
     *
     * @param detach gets a note for an operator who interrupts the command, as soon as a rollout may go on without it
     * @throws IllegalArgumentException the words are wrong, and do not ask for JSON
     * @throws IllegalStateException    the command has failed, and the message is its answer
     */
    public String run(List<String> words, String user, Consumer<String> progress, Consumer<String> detach) throws InterruptedException {
        try {
            return execute(RolloutArguments.parse(words), user, progress, detach);
        } catch (RuntimeException failure) {
            if (failure instanceof FailedAnswerException || !words.contains(RolloutArguments.JSON)) {
                throw failure;
            }
            throw new IllegalStateException(RowJson.text(Map.of("error", Objects.requireNonNullElse(failure.getMessage(), failure.toString()))), failure);
        }
    }

    private String execute(RolloutArguments arguments, String user, Consumer<String> progress, Consumer<String> detach) throws InterruptedException {
        RolloutView view = rollouts.refresh();
        if (view.members().isEmpty()) {
            throw new IllegalStateException("this member does not know its cluster yet");
        }
        var operator = new Operator(user + " at " + view.name(view.self()), progress, detach);
        return switch (arguments.form()) {
            case STATUS -> format(RolloutAnswers.status(view, arguments), arguments);
            case HISTORY -> format(RolloutAnswers.history(view), arguments);
            case EXPORT -> format(export(arguments, requireChoices(view)), arguments);
            case SERVE -> format(new WaitingMember(rollouts).serve(arguments), arguments);
            case WAIT -> await(arguments, view, operator);
            case CONTINUE -> endPause(arguments, view, operator);
            case CANCEL -> cancel(arguments, view, operator);
            case SET, START, STOP, STORAGE, DEPLOY, RESET, APPLY, UNDO -> change(arguments, view, operator);
        };
    }

    private RolloutAnswer export(RolloutArguments arguments, RolloutView view) {
        return arguments.operands().isEmpty() ? RolloutAnswers.export(view)
                : new ExportFolder(Path.of(arguments.operands().getFirst()).toAbsolutePath().normalize(), jars).write(view.record().accepted(), rollouts);
    }

    /** An export that lacks the cluster's choices could replace the only copy of them. */
    private static RolloutView requireChoices(RolloutView view) {
        boolean isInformed = view.member(view.leader()).filter(leader -> leader.presence() == Presence.PRESENT || leader.presence() == Presence.FOREIGN)
                .isPresent();
        if (!isInformed || view.members().stream().anyMatch(member -> member.presence() == Presence.ABSENT && !view.record().exists())) {
            throw new IllegalStateException("this member cannot confirm that it has the cluster's choices; 'rollout status' tells why");
        }
        return view;
    }

    private static String format(RolloutAnswer answer, RolloutArguments arguments) {
        return arguments.has(RolloutArguments.JSON) ? RowJson.text(answer.json()) : answer.text();
    }

    private String change(RolloutArguments arguments, RolloutView view, Operator operator) throws InterruptedException {
        view.record().running().map(running -> RolloutRow.of(running, view)).ifPresent(running -> {
            throw new IllegalStateException(RolloutAnswers.row("rollout " + running.number() + " of " + running.author() + " is " + running.state() + ": "
                    + running.command()) + "\n" + RolloutAnswers.nextCommands(view.record().running().orElseThrow()));
        });
        try {
            jars.retain(view.record().jarDigests());
        } catch (IOException failure) {
            operator.progress.accept(RolloutAnswers.row("Warning: the jars of earlier rollouts cannot be deleted: " + failure.getMessage()));
        }
        ProposedChange change = new ChangeBuilder(arguments, view, bundles, jars).build(operator.author);
        ChangeRequest request = change.request();
        if (request.edits().isEmpty()) {
            return format(new RolloutAnswer("Neither the file nor the cluster has a choice.", Map.of("edits", List.of())), arguments);
        }
        Optional<RolloutAnswer> adopted = arguments.form() == Form.DEPLOY ? new WaitingMember(rollouts).adopt(request, view) : Optional.empty();
        if (adopted.isPresent()) {
            return format(adopted.get(), arguments);
        }
        RolloutPlan plan = rollouts.plan(request);
        RolloutAnswer shown = RolloutAnswers.plan(plan, rollouts.view(), change.notes());
        if (!plan.canBegin()) {
            throw new FailedAnswerException(format(new RolloutAnswer(shown.text() + "\nNothing was changed.", shown.json()), arguments));
        } else if (!arguments.has(RolloutArguments.YES)) {
            return format(new RolloutAnswer(shown.text() + "\nNothing was changed. To begin, repeat the command with --yes.", shown.json()), arguments);
        }
        operator.progress.accept(shown.text() + "\n");
        // The leader may begin although the operator interrupts the wait for it.
        operator.detach.accept("rollout " + request.number() + " may have begun; 'rollout status' tells");
        rollouts.begin(request);
        operator.progress.accept("Rollout " + request.number() + " has begun. It goes on if this command is interrupted; 'rollout cancel' takes it back.");
        return answer(follow(request, operator), RolloutOutcome::isSuccess, arguments);
    }

    /** Without a running rollout, the answer is that of the last one, so that a script gets the same result however late it asks. */
    private String await(RolloutArguments arguments, RolloutView view, Operator operator) throws InterruptedException {
        Rollout last = view.record().running().or(() -> view.record().history().reversed().stream().findFirst())
                .orElseThrow(() -> new IllegalStateException("the cluster has had no rollout"));
        operator.progress.accept(RolloutAnswers.row("Rollout " + last.request().number() + " of " + last.request().author() + ": " + last.request().command()));
        return answer(follow(last.request(), operator), RolloutOutcome::isSuccess, arguments);
    }

    private String endPause(RolloutArguments arguments, RolloutView view, Operator operator) throws InterruptedException {
        Rollout running = view.record().running().orElseThrow(() -> new IllegalStateException("no rollout is paused; 'rollout history' lists the last ones"));
        ChangeRequest request = running.request();
        if (running.pausedAfter().isEmpty()) {
            throw new IllegalStateException("rollout " + request.number() + " is not paused; 'rollout wait' follows it");
        }
        operator.detach.accept("rollout " + request.number() + " may go on; 'rollout status' tells");
        rollouts.endPause(request.by(operator.author));
        operator.progress.accept(RolloutAnswers.row("Rollout " + request.number() + " of " + request.author() + " goes on: " + request.command()));
        return answer(follow(request, operator), RolloutOutcome::isSuccess, arguments);
    }

    /** A member that is silent goes back by itself, so only one that answers and still has the change makes the command fail. */
    private String cancel(RolloutArguments arguments, RolloutView view, Operator operator) throws InterruptedException {
        Rollout running = view.record().running()
                .orElseThrow(() -> new IllegalStateException("no rollout is running; 'rollout undo NUMBER' reverses an accepted one"));
        rollouts.cancel(operator.author);
        return answer(follow(running.request(), operator), result -> result.outcome().equals(RolloutOutcome.TAKEN_BACK)
                && rollouts.view().members().stream().flatMap(member -> RolloutRow.trial(member, running).stream()).noneMatch(TrialReport::isInUse), arguments);
    }

    private RolloutOutcome follow(ChangeRequest request, Operator operator) throws InterruptedException {
        operator.detach.accept("rollout " + request.number() + " goes on; 'rollout wait' follows it, and 'rollout cancel' takes it back");
        return new RolloutFollower(rollouts, operator.progress, FOLLOW_TIMEOUT, () -> isStopped).follow(request);
    }

    private static String answer(RolloutOutcome result, Predicate<RolloutOutcome> isWanted, RolloutArguments arguments) {
        String answer = format(new RolloutAnswer(result.text(), result), arguments);
        if (!isWanted.test(result)) {
            throw new FailedAnswerException(answer);
        }
        return answer;
    }

    /** The words that may follow these. A word such as {@code *.jar} stands for files. Never blocks. */
    public List<String> candidates(List<String> before) {
        RolloutView view = rollouts.view();
        Optional<Form> form = before.stream().flatMap(word -> Form.of(word).stream()).findFirst();
        if (form.isEmpty()) {
            return Stream.of(Form.values()).map(Form::word).toList();
        } else if (RolloutArguments.WITH_VALUE.contains(before.getLast())) {
            return before.getLast().equals(RolloutArguments.OBSERVE) ? List.of() : view.members().stream().map(PeerView::name).toList();
        }
        List<String> names = bundles.bundles().stream().map(bundle -> bundle.name().text()).toList();
        Stream<String> operands = switch (form.get()) {
            case STATUS, HISTORY, EXPORT, WAIT, CONTINUE, CANCEL, SERVE, UNDO -> Stream.empty();
            case SET -> view.member(view.self()).flatMap(PeerView::report).stream().flatMap(report -> report.status().values().keySet().stream())
                    .filter(subject -> subject.kind() == Kind.SETTING && TravelRules.refusal(subject.name(), "").isEmpty()).map(ChoiceSubject::name);
            case START, STOP -> names.stream();
            case STORAGE -> names.stream().filter(name -> name.startsWith("storage-")).map(name -> name.substring("storage-".length()));
            case DEPLOY -> Stream.of("*.jar", "*.tar.gz");
            case APPLY -> Stream.of("*.yaml", "*.yml");
            case RESET -> view.record().accepted().entries().stream().map(Entry::subject)
                    .map(subject -> subject.kind() == Kind.ENGINE ? "storage" : subject.name().isEmpty() ? subject.key() : subject.name());
        };
        return Stream.concat(operands, form.get().options().stream()).toList();
    }

    /** The words as an audit log may show them. A value is shown only if it may travel; of words that fit no form, any may be a secret. */
    public List<String> withoutSecrets(List<String> words) {
        try {
            RolloutArguments arguments = RolloutArguments.parse(words.stream().map(word -> word.replaceAll("['\"]", "")).toList());
            if (arguments.form() != Form.SET) {
                return words.stream().map(word -> word.replaceFirst("^(?!--(member|without|observe)=)([^=]*=).*", "$2" + HIDDEN)).toList();
            }
            List<String> shown = new ArrayList<>(List.of(Form.SET.word()));
            arguments.settings().forEach((flag, value) -> shown.add(FlagTable.find(flag).isEmpty() ? HIDDEN
                    : flag + "=" + (TravelRules.refusal(flag, value).isEmpty() ? Secrets.shown(flag, value) : HIDDEN)));
            arguments.options().forEach((option, values) -> shown.add((option + " " + String.join(",", values)).strip()));
            return List.copyOf(shown);
        } catch (IllegalArgumentException malformed) {
            return Form.of(words.getFirst()).map(form -> List.of(form.word(), HIDDEN)).orElse(List.of(HIDDEN));
        }
    }
}
