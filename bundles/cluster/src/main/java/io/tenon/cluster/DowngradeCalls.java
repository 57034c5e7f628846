package io.tenon.cluster;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.config.Compat;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.proposal.Precondition;
import io.tenon.api.proposal.Proposals;
import io.tenon.wire.etcdserverpb.DowngradeRequest;
import io.tenon.wire.etcdserverpb.DowngradeResponse;
import io.tenon.wire.etcdserverpb.EmptyResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** {@code Maintenance.Downgrade}. Owned by the apply loop but for {@link #call}. */
final class DowngradeCalls {
    private static final Pattern VERSION = Pattern.compile("(\\d{1,9})\\.(\\d{1,9})(\\.\\d+([-+].*)?)?");
    /** From 3.8 on, a version may begin with {@code v}, and each number after the first is optional. */
    private static final Pattern LOOSE_VERSION = Pattern.compile("v?(\\d{1,9})(?:\\.(\\d{1,9}))?(\\.\\d+)?([-+].*)?");

    private final Proposals proposals;
    private final Compat compat;
    private final long timeoutNanos;
    /** True once the membership of this version of the bundle is not kept up to date any more. */
    private boolean ended;
    private final Supplier<Membership> membership;
    private final LongSupplier revision;
    /** Calls that 3.5 does not answer although their entry is applied; the time at which they end comes with the next tick. */
    private final List<Unanswered> unanswered = new ArrayList<>();

    private record Unanswered(Reply<?> reply, OptionalLong timeoutAtNanos) {
    }

    /** @param revision of the keyspace, for headers; on the apply loop */
    DowngradeCalls(Proposals proposals, NodeConfig config, Supplier<Membership> membership, LongSupplier revision) {
        this.proposals = proposals;
        this.membership = membership;
        this.revision = revision;
        compat = config.compat();
        timeoutNanos = config.timing().requestTimeout().toNanos();
    }

    /** Thread-safe. */
    void call(DowngradeRequest request, Reply<DowngradeResponse> reply) {
        switch (request.getAction()) {
            case VALIDATE -> afterValidation(request, reply, target -> answer(reply));
            case ENABLE -> afterValidation(request, reply, target -> propose(new Membership.Downgrade(target.toString(), true), () -> refusalOf(target),
                    reply));
            case CANCEL -> cancel(compat.atLeast(Compat.V3_6) ? acceptingNoDowngrade(reply) : reply);
            case UNRECOGNIZED -> reply.refuse(Refusals.UNKNOWN_METHOD);
        }
    }

    private void cancel(Reply<DowngradeResponse> reply) {
        proposals.awaitLinearizable(then(reply, this::refusalOfEnd, () -> propose(Membership.Downgrade.NONE, this::refusalOfEnd, reply)));
    }

    /** From 3.6 on, etcd reports no error of a cancellation. Tenon still reports those after which the downgrade may go on, such as a timeout (ADR 57). */
    private Reply<DowngradeResponse> acceptingNoDowngrade(Reply<DowngradeResponse> reply) {
        return Reply.of(reply::accept, refusal -> {
            if (refusal.equals(Refusals.NO_INFLIGHT_DOWNGRADE_JOB)) {
                answer(reply);
            } else {
                reply.refuse(refusal);
            }
        });
    }

    /** Refuses text that is no version at once; compares a version with the one that the cluster has agreed on. */
    private void afterValidation(DowngradeRequest request, Reply<?> reply, Consumer<ClusterVersion> action) {
        target(request).ifPresentOrElse(
                target -> proposals.awaitLinearizable(then(reply, () -> refusalOf(target), () -> action.accept(target))),
                () -> reply.refuse(Refusals.WRONG_DOWNGRADE_TARGET_VERSION_FORMAT));
    }

    private static Reply<Long> then(Reply<?> reply, Supplier<Optional<Refusal>> check, Runnable action) {
        return Reply.of(index -> {
            Optional<Refusal> refusal = check.get();
            if (refusal.isPresent()) {
                reply.refuse(refusal.get());
            } else {
                action.run();
            }
        }, reply::refuse);
    }

    private Optional<Refusal> refusalOf(ClusterVersion target) {
        Optional<ClusterVersion> current = membership.get().clusterVersion();
        if (current.isEmpty()) {
            return Optional.of(Refusals.CLUSTER_VERSION_NOT_FOUND_DURING_DOWNGRADE);
        }
        if (!target.equals(current.get().oneMinorLower())) {
            return Optional.of(Refusals.INVALID_DOWNGRADE_TARGET_VERSION);
        }
        return membership.get().downgrade().enabled() ? Optional.of(Refusals.CLUSTER_HAS_A_DOWNGRADE_JOB_IN_PROGRESS) : Optional.empty();
    }

    private Optional<Refusal> refusalOfEnd() {
        return membership.get().downgrade().enabled() ? Optional.empty() : Optional.of(Refusals.NO_INFLIGHT_DOWNGRADE_JOB);
    }

    private Optional<ClusterVersion> target(DowngradeRequest request) {
        Matcher version = (compat.atLeast(Compat.V3_8) ? LOOSE_VERSION : VERSION).matcher(request.getVersion());
        if (!version.matches()) {
            return Optional.empty();
        }
        return Optional.of(new ClusterVersion(Integer.parseInt(version.group(1)), version.group(2) == null ? 0 : Integer.parseInt(version.group(2)), 0));
    }

    /** From 3.6 on, etcd answers without the patch number. */
    private String text(ClusterVersion version) {
        return compat.atLeast(Compat.V3_6) ? version.major() + "." + version.minor() : version.toString();
    }

    private void answer(Reply<DowngradeResponse> reply) {
        MemberMessages.<Optional<ClusterVersion>, DowngradeResponse>mapped(reply, version -> DowngradeResponse.newBuilder()
                .setHeader(proposals.header(revision.getAsLong())).setVersion(version.map(this::text).orElse("")).build())
                .accept(membership.get().clusterVersion());
    }

    /** @param check of the first attempt, to be repeated before later ones */
    private void propose(Membership.Downgrade downgrade, Supplier<Optional<Refusal>> check, Reply<DowngradeResponse> reply) {
        Precondition again = Precondition.of(() -> ended ? Optional.of(Refusals.LEADER_CHANGED) : check.get());
        proposals.propose(new ClusterEntry.DowngradeSet(downgrade).proposal(EntryForm.V3_REQUEST, proposals.nextId()), again, reply.<EmptyResponse>step(applied -> {
            if (compat.atLeast(Compat.V3_6)) {
                answer(reply);
            } else {
                // etcd 3.5 applies this entry without a result, so its caller runs into a timeout.
                unanswered.add(new Unanswered(reply, OptionalLong.empty()));
            }
        }));
    }

    boolean isIdle() {
        return unanswered.isEmpty();
    }

    void tick(long tickNanos) {
        unanswered.replaceAll(call -> new Unanswered(call.reply, OptionalLong.of(call.timeoutAtNanos.orElse(tickNanos + timeoutNanos))));
        List<Unanswered> late = unanswered.stream().filter(call -> tickNanos - call.timeoutAtNanos.getAsLong() >= 0).toList();
        unanswered.removeAll(late);
        late.forEach(call -> call.reply.refuse(Refusals.REQUEST_TIMED_OUT));
    }

    /** Refuses all waiting calls: this version of the bundle will not answer them. */
    void end(Refusal refusal) {
        ended = true;
        List<Unanswered> all = List.copyOf(unanswered);
        unanswered.clear();
        all.forEach(call -> call.reply.refuse(refusal));
    }
}
