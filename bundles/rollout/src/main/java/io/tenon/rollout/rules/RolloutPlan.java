package io.tenon.rollout.rules;

import io.tenon.rollout.record.ChangeImpact;
import io.tenon.rollout.record.ChangeRequest;
import io.tenon.rollout.record.ChoiceEdit;
import io.tenon.rollout.record.ClusterChoices;
import io.tenon.rollout.record.ClusterRecord;
import io.tenon.rollout.record.MemberCheck;
import io.tenon.rollout.record.MemberReport;
import io.tenon.rollout.record.PeerView;
import io.tenon.rollout.record.PeerView.Presence;
import io.tenon.rollout.record.RolloutView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Whether a change can begin, and in which order it would reach the members. The shell shows the plan, and the leader makes the same one before it begins.
 *
 * @param order    the members that take part: followers first, and the leader last
 * @param leftOut  the members that the change concerns, and that do not get it now
 * @param awaited  the members whose checks are still missing
 * @param refusals why the change cannot begin, one sentence each
 */
public record RolloutPlan(ChangeRequest request, List<Step> order, List<PeerView> leftOut, List<PeerView> awaited, List<String> refusals) {

    /** One member with its answer. */
    public record Step(PeerView member, MemberCheck check) {
    }

    public static RolloutPlan of(ChangeRequest request, RolloutView view) {
        List<String> refusals = new ArrayList<>(refusalsOfCluster(request, view));
        List<Step> order = new ArrayList<>();
        List<PeerView> leftOut = new ArrayList<>();
        List<PeerView> awaited = new ArrayList<>();
        List<PeerView> unready = new ArrayList<>();
        for (PeerView member : refusals.isEmpty() ? concerned(request, view) : List.<PeerView>of()) {
            Optional<MemberReport> report = member.presentReport();
            if (member.presence() == Presence.FOREIGN || request.without().contains(member.name())) {
                leftOut.add(member);
            } else if (report.isEmpty() || report.get().status().obstacle().isPresent()) {
                unready.add(member);
            } else if (!report.get().checks().containsKey(request.id())) {
                awaited.add(member);
            } else {
                MemberCheck check = report.get().checks().get(request.id());
                check.problems().forEach(problem -> refusals.add(member.name() + " refuses: " + problem));
                order.add(new Step(member, check));
            }
        }
        if (!unready.isEmpty()) {
            refusals.addAll(refusalsOfUnready(request, unready, view));
        } else if (refusals.isEmpty() && awaited.isEmpty()) {
            refusalOfSkipped(request, order, leftOut, view).or(() -> refusalOfQuorum(order, view)).ifPresent(refusals::add);
        }
        return new RolloutPlan(request, List.copyOf(order), List.copyOf(leftOut), List.copyOf(awaited), List.copyOf(refusals));
    }

    /** Advises {@code --without} only if the change could then begin. */
    private static List<String> refusalsOfUnready(ChangeRequest request, List<PeerView> unready, RolloutView view) {
        List<String> names = unready.stream().map(PeerView::name).toList();
        RolloutPlan without = of(request.skipping(names), view);
        String option = "--without " + String.join(",", names);
        List<String> refusals = new ArrayList<>(unready.stream().map(member -> member.name() + " " + obstacle(member)).toList());
        if (without.canBegin()) {
            refusals.add(refusals.removeLast() + "; to go on without " + (names.size() == 1 ? "it" : "these members") + ", add " + option);
        } else if (without.order.stream().allMatch(step -> step.check.problems().isEmpty())) {
            without.refusals.forEach(reason -> refusals.add("skipping " + String.join(" and ", names) + " would not help: " + reason));
        }
        return refusals;
    }

    private static List<String> refusalsOfCluster(ChangeRequest request, RolloutView view) {
        Optional<PeerView> leader = view.member(view.leader());
        if (view.record().running().isPresent()) {
            ChangeRequest other = view.record().running().get().request();
            return List.of("rollout " + other.number() + " of " + other.author() + " is running: " + other.command());
        } else if (request.number() != view.record().nextNumber()) {
            return List.of("another rollout has changed the cluster meanwhile; repeat the command");
        } else if (leader.isEmpty()) {
            return List.of("the cluster has no leader");
        } else if (leader.get().presence() != Presence.PRESENT) {
            return List.of("the leader " + leader.get().name() + " " + leader.get().reason()
                    + (leader.get().presence() == Presence.FOREIGN ? "; give leadership to a member with rollouts: etcdctl move-leader" : ""));
        }
        return fits(request, view.record()) ? refusalOfPause(request, view).stream().toList()
                : List.of("a cluster can have " + ClusterChoices.MAX_ENTRIES + " choices with " + ClusterChoices.MAX_CHARS + " characters in all");
    }

    /** A member may become the leader also if the change does not concern it. */
    static Optional<String> refusalOfPause(ChangeRequest request, RolloutView view) {
        return view.members().stream().filter(member -> request.pauses() && member.presentReport().filter(report -> !report.canPause()).isPresent()).findFirst()
                .map(member -> member.name() + " runs a release that would ignore --pause; upgrade it first");
    }

    /** False if the request would exceed the limits of {@link ClusterChoices}. */
    static boolean fits(ChangeRequest request, ClusterRecord record) {
        try {
            record.accepted().with(request.edits());
            return true;
        } catch (IllegalArgumentException tooLarge) {
            return false;
        }
    }

    /** The skipped members that run will adopt the accepted change at the same moment, and without a trial. */
    private static Optional<String> refusalOfSkipped(ChangeRequest request, List<Step> order, List<PeerView> leftOut, RolloutView view) {
        List<PeerView> skipped = leftOut.stream().filter(member -> member.presence() != Presence.FOREIGN).toList();
        List<PeerView> running = skipped.stream().filter(member -> member.presence() == Presence.PRESENT && !member.isLearner() && Quorums.isReady(member)).toList();
        long ready = view.members().stream().filter(member -> !member.isLearner() && Quorums.isReady(member)).count();
        long voters = view.members().stream().filter(member -> !member.isLearner()).count();
        if (order.isEmpty() && !skipped.isEmpty() && request.edits().stream().anyMatch(edit -> edit.after().isPresent())) {
            return Optional.of("no member would try the change, because --without names all that it concerns");
        } else if (running.size() > 1 && impact(order) != ChangeImpact.SETTING && 2 * (ready - running.size()) <= voters) {
            return Optional.of("the members in --without would adopt the change at the same moment, and the quorum needs them");
        }
        return Optional.empty();
    }

    private static Optional<String> refusalOfQuorum(List<Step> order, RolloutView view) {
        if (!Quorums.isRecordQuorum(view.members(), member -> member.presence() == Presence.PRESENT)) {
            return Optional.of("too few members with rollouts answer to store the change; a majority of them is needed");
        }
        return order.stream().filter(step -> impact(order).isRisky() && !Quorums.canSpare(view.members(), step.member())).findFirst()
                .map(step -> "the quorum needs " + step.member().name() + ", because another voter is not ready; until then, only settings that restart no "
                        + "bundle can change");
    }

    /** The members for which the edits may change a value, in the order of their trials. */
    static List<PeerView> concerned(ChangeRequest request, RolloutView view) {
        ClusterChoices accepted = view.record().accepted();
        List<ChoiceEdit> edits = request.edits();
        return view.members().stream().filter(member -> !accepted.changeOf(member.name(), edits).isEmpty())
                .sorted(Comparator.comparing((PeerView member) -> member.id() == view.leader()).thenComparing(PeerView::name)).toList();
    }

    /** Why a member cannot get a change now, as the rest of a sentence that begins with its name. */
    static String obstacle(PeerView member) {
        return member.presentReport().flatMap(report -> report.status().obstacle()).map(reason -> "is not ready: " + reason).orElse(member.reason());
    }

    private static ChangeImpact impact(List<Step> order) {
        return order.stream().map(step -> step.check().impact()).reduce(ChangeImpact.NONE, ChangeImpact::max);
    }

    /** The highest impact on any member. */
    public ChangeImpact impact() {
        return impact(order);
    }

    /** How long each member is observed. */
    public long observeMillis() {
        return request.observeMillis().orElse(impact().observeMillis());
    }

    public boolean canBegin() {
        return refusals.isEmpty() && awaited.isEmpty();
    }
}
