package io.tenon.rollout.member;

import io.tenon.api.NodeControl;
import io.tenon.api.Refusal;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.call.Client;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.ClientCalls;
import io.tenon.rollout.probe.MemberProbe;
import io.tenon.rollout.record.ChangeImpact;
import io.tenon.rollout.record.ChangeRequest;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ClusterChoices;
import io.tenon.rollout.record.ClusterRecord;
import io.tenon.rollout.record.MemberCheck;
import io.tenon.rollout.record.Rollout;
import io.tenon.rollout.record.RolloutView;
import io.tenon.rollout.rules.DataComparison;
import io.tenon.rollout.rules.MemberTask;
import io.tenon.rollout.rules.ProbeResult;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the tasks of the rollout's machine, and writes each change to the log and to the audit log. Used by the worker thread. */
public final class TaskRunner {
    private static final Logger LOG = LoggerFactory.getLogger(TaskRunner.class);
    /** The probe learns which calls of clients succeed without the change. */
    private static final long BASELINE_MILLIS = 300;

    private final MemberParts member;
    private final ChangeApplier applier;
    private final MemberProbe probe;
    private final ClientCalls calls;
    private final NodeControl node;

    /**
     * The state in which a task has begun.
     *
     * @param adopted  the choices that the member has kept so far
     * @param isWanted false once the trial that the task belongs to has to go back
     */
    public record Context(RolloutView view, Map<ChoiceSubject, String> adopted, BooleanSupplier isWanted) {
        ClusterRecord record() {
            return view.record();
        }

        ClusterChoices target(String request) {
            return view.target(request).orElseThrow(() -> new IllegalStateException("the request has ended"));
        }
    }

    private interface Change {
        void make() throws ChangeFailedException, InterruptedException;
    }

    public TaskRunner(MemberParts member, MemberProbe probe, ClientCalls calls, NodeControl node) {
        this.member = member;
        this.probe = probe;
        this.calls = calls;
        this.node = node;
        applier = new ChangeApplier(member);
    }

    /** Blocks. Empty for a task that ends the process. */
    public Optional<MemberTask.Result> run(MemberTask task, Context context) {
        try {
            return perform(task, context);
        } catch (InterruptedException obsolete) {
            return failed(task, "it was interrupted");
        } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError failure) {
            // A task calls the code on trial through the slots.
            LOG.warn("a task of a rollout has failed task={}", task.getClass().getSimpleName(), failure);
            return failed(task, Optional.ofNullable(failure.getMessage()).orElse(failure.toString()));
        }
    }

    private Optional<MemberTask.Result> perform(MemberTask task, Context context) throws InterruptedException {
        return switch (task) {
            case MemberTask.Check check -> {
                discardJars(context.record());
                yield Optional.of(new MemberTask.Checked(ChangeChecker.check(member, check.change(), context.target(check.request()))));
            }
            case MemberTask.Apply(var change) -> {
                probe.begin();
                Thread.sleep(BASELINE_MILLIS);
                yield Optional.of(audited("rollout try", change.keySet(), context,
                        () -> applier.tryOut(change, context.target(context.record().running().map(Rollout::id).orElse("")), context.isWanted)));
            }
            case MemberTask.Probe _ -> Optional.of(new MemberTask.Probed(probe.probe()));
            case MemberTask.Compare(var depth) ->
                    Optional.of(new MemberTask.Compared(depth == MemberTask.Depth.ROWS ? probe.verifyAndCompare() : probe.compare()));
            case MemberTask.Revert revert -> {
                boolean hadSpace = probe.hadSpace();
                probe.end();
                var reverted = audited("rollout revert", revert.subjects(), context, () -> applier.revert(revert));
                if (hadSpace) {
                    probe.disarmNoSpace();
                }
                yield Optional.of(reverted);
            }
            case MemberTask.Keep keep -> Optional.of(keep(keep, context));
            case MemberTask.Stop(String message) -> {
                node.fail(message);
                yield Optional.empty();
            }
        };
    }

    /** The result of a task that has not done its work. */
    public static Optional<MemberTask.Result> failed(MemberTask task, String reason) {
        return switch (task) {
            case MemberTask.Check _ -> Optional.of(new MemberTask.Checked(new MemberCheck(ChangeImpact.NONE, List.of(), List.of(reason))));
            case MemberTask.Apply _, MemberTask.Revert _ -> Optional.of(new MemberTask.Done(Optional.of(reason)));
            case MemberTask.Probe _ -> Optional.of(new MemberTask.Probed(new ProbeResult(ProbeResult.Kind.UNANSWERED, reason)));
            case MemberTask.Compare _ -> Optional.of(new MemberTask.Compared(new DataComparison(DataComparison.Kind.UNKNOWN, reason)));
            case MemberTask.Keep(var change) ->
                    Optional.of(new MemberTask.Kept(Map.of(), change.keySet().stream().collect(Collectors.toMap(subject -> subject, _ -> reason))));
            case MemberTask.Stop _ -> Optional.empty();
        };
    }

    private MemberTask.Kept keep(MemberTask.Keep task, Context context) throws InterruptedException {
        probe.end();
        List<ChoiceSubject> changed = task.change().keySet().stream()
                .filter(subject -> task.change().get(subject).filter(value -> value.equals(context.adopted.get(subject))).isEmpty()).toList();
        Optional<ClientCall> call = Optional.of(changed).filter(subjects -> !subjects.isEmpty()).map(subjects -> announce("rollout keep", subjects, context));
        MemberTask.Kept kept = applier.keep(task.change(), context.record(), context.adopted);
        Stream.of(kept.refused(), kept.failed()).forEach(problems -> problems.forEach((subject, reason) ->
                LOG.warn("this member has not adopted a choice of the cluster choice={} reason=\"{}\"", subject.key(), reason)));
        call.ifPresent(announced -> report(announced, changed.stream().flatMap(subject -> Stream.of(kept.refused(), kept.failed())
                .filter(problems -> problems.containsKey(subject)).map(problems -> problems.get(subject))).findFirst()));
        discardJars(context.record());
        return kept;
    }

    private void discardJars(ClusterRecord record) {
        try {
            member.values().jars().retain(record.jarDigests());
        } catch (IOException failure) {
            LOG.warn("the jars of earlier rollouts cannot be deleted reason=\"{}\"", failure.getMessage());
        }
    }

    private MemberTask.Done audited(String operation, Collection<ChoiceSubject> subjects, Context context, Change change) throws InterruptedException {
        ClientCall call = announce(operation, subjects, context);
        Optional<String> failure = Optional.of("it was interrupted");
        try {
            change.make();
            failure = Optional.empty();
        } catch (ChangeFailedException failed) {
            failure = Optional.of(failed.getMessage());
        } finally {
            report(call, failure);
        }
        return new MemberTask.Done(failure);
    }

    /** The author is that of the newest rollout with one of these subjects. */
    private ClientCall announce(String operation, Collection<ChoiceSubject> subjects, Context context) {
        Optional<ChangeRequest> request = Stream.concat(context.record().running().stream(), context.record().history().reversed().stream())
                .filter(rollout -> !operation.endsWith("keep") || (rollout.failure().isEmpty() && context.record().ended(rollout.id()).isPresent()))
                .map(Rollout::request).filter(asked -> asked.edits().stream().anyMatch(edit -> subjects.contains(edit.subject()))).findFirst();
        String subject = request.map(asked -> "rollout=" + asked.number() + " ").orElse("")
                + "choices=" + subjects.stream().sorted().map(ChoiceSubject::key).collect(Collectors.joining(","));
        var author = new Client(Client.Edge.SHELL, request.map(ChangeRequest::author).orElse("an earlier rollout"), "", Client.LOCAL_HOST, 0);
        var call = new ClientCall(author, ClientCall.Kind.COMMAND, operation, List.of(), subject, 0, System.nanoTime(), OptionalLong.empty());
        calls.announce(call);
        return call;
    }

    private void report(ClientCall call, Optional<String> failure) {
        LOG.info("{} {} author=\"{}\" result=\"{}\"", call.operation(), call.subject(), call.client().user(), failure.orElse("done"));
        calls.report(call, failure.map(reason -> CallOutcome.refused(Refusal.unknown(reason))).orElse(CallOutcome.answered(0, 0)));
    }
}
