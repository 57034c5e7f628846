package io.tenon.cluster;

import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.cluster.Cluster;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.cluster.MemberJson;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.ConfChange.Kind;
import io.tenon.api.consensus.ConfChange.Step;
import io.tenon.api.proposal.Precondition;
import io.tenon.api.proposal.Proposals;
import io.tenon.cluster.ClusterState.ConfChangeRules;
import io.tenon.wire.etcdserverpb.MemberAddRequest;
import io.tenon.wire.etcdserverpb.MemberAddResponse;
import io.tenon.wire.etcdserverpb.MemberListRequest;
import io.tenon.wire.etcdserverpb.MemberListResponse;
import io.tenon.wire.etcdserverpb.MemberPromoteRequest;
import io.tenon.wire.etcdserverpb.MemberPromoteResponse;
import io.tenon.wire.etcdserverpb.MemberRemoveRequest;
import io.tenon.wire.etcdserverpb.MemberRemoveResponse;
import io.tenon.wire.etcdserverpb.MemberUpdateRequest;
import io.tenon.wire.etcdserverpb.MemberUpdateResponse;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The calls of clients about members. Thread-safe. The headers have no revision: etcd's Cluster service does not ask the keyspace. {@link ClusterMachine}
 * extends this by the state machine: both are one registered object, and the calls read its state.
 */
abstract class MemberCalls implements Cluster {
    /** An election and a probe have to fit into the request timeout. */
    private static final int PROBE_TIMEOUT_ELECTIONS = 2;

    final Proposals proposals;
    final ConfChangeRules rules;
    final ClusterState state;
    /** The part that takes time. */
    final Promotions promotions;
    private final ClusterServices services;
    private final Optional<StrictReconfigCheck> strict;
    private final QuorumProbe probe;
    /** True once this version of the bundle has stopped: its members are not kept up to date any more. */
    volatile boolean retired;

    MemberCalls(Proposals proposals, NodeConfig config, ClusterServices services) {
        this.proposals = proposals;
        this.services = services;
        MembershipChoice choice = MembershipChoice.of(config.flags());
        rules = new ConfChangeRules(choice.maxLearners());
        state = new ClusterState(ClusterVersion.of(config.compat().serverVersion()));
        strict = choice.strictCheck() ? Optional.of(new StrictReconfigCheck(services.links())) : Optional.empty();
        probe = new QuorumProbe(services.calls(), config.timing().election().multipliedBy(PROBE_TIMEOUT_ELECTIONS));
        promotions = new Promotions(proposals, services, new Promotions.Rules(strict, config.timing().requestTimeout()), state::membership);
    }

    private ResponseHeader header() {
        return proposals.header(0);
    }

    private long self() {
        return header().getMemberId();
    }

    @Override
    public void memberList(MemberListRequest request, CallContext context, Reply<MemberListResponse> reply) {
        if (request.getLinearizable()) {
            proposals.awaitLinearizable(MemberMessages.mapped(reply, index -> listNow()));
        } else {
            reply.accept(listNow());
        }
    }

    private MemberListResponse listNow() {
        return MemberListResponse.newBuilder().setHeader(header()).addAllMembers(MemberMessages.of(state.membership().members())).build();
    }

    @Override
    public Optional<Refusal> complaint(MemberAddRequest request) {
        return MemberUrls.ofAdded(request.getPeerURLsList()).isPresent() ? Optional.empty() : Optional.of(Refusals.GIVEN_MEMBER_URLS_ARE_INVALID);
    }

    @Override
    public void memberAdd(MemberAddRequest request, CallContext context, Reply<MemberAddResponse> reply) {
        Optional<List<String>> urls = MemberUrls.ofAdded(request.getPeerURLsList());
        if (urls.isEmpty()) {
            reply.refuse(Refusals.GIVEN_MEMBER_URLS_ARE_INVALID);
            return;
        }
        long id = MemberIds.ofAdded(urls.get(), services.clock().instant().getEpochSecond());
        ClusterMember added = new ClusterMember(id, urls.get(), request.getIsLearner(), "", List.of());
        Supplier<Optional<Refusal>> strictCheck = () -> strict.flatMap(check -> check.ofAddition(state.membership(), added, self()));
        Optional<Refusal> refusal = strictCheck.get();
        if (refusal.isPresent()) {
            reply.refuse(refusal.get());
            return;
        }
        Step step = new Step(added.learner() ? Kind.ADD_LEARNER : Kind.ADD_VOTER, added.id());
        Precondition again = beforeRetry(step, strictCheck);
        services.reconfiguration().change(step, MemberJson.write(added), again, MemberMessages.mapped(reply, members -> MemberAddResponse.newBuilder()
                .setHeader(header()).setMember(MemberMessages.of(added)).addAllMembers(MemberMessages.of(members)).build()));
    }

    @Override
    public void memberRemove(MemberRemoveRequest request, CallContext context, Reply<MemberRemoveResponse> reply) {
        Supplier<Optional<Refusal>> strictCheck = () -> strict.flatMap(check -> check.ofRemoval(state.membership(), request.getID(), self()));
        Optional<Refusal> refusal = strictCheck.get();
        if (refusal.isPresent()) {
            reply.refuse(refusal.get());
            return;
        }
        Step step = new Step(Kind.REMOVE, request.getID());
        services.reconfiguration().change(step, "", beforeRetry(step, strictCheck), MemberMessages.mapped(reply, members ->
                MemberRemoveResponse.newBuilder().setHeader(header()).addAllMembers(MemberMessages.of(members)).build()));
    }

    /** The check of the first attempt. It is made before the probe, to refuse at once, and after it, because the probe takes time. */
    private Precondition beforeRetry(Step step, Supplier<Optional<Refusal>> check) {
        Precondition checked = Precondition.of(() -> retired ? Optional.of(Refusals.LEADER_CHANGED) : checkUnlessStopped(check));
        return checked.andThen((holds, refuse) -> quorumAfter(step).check(holds, refuse)).andThen(checked);
    }

    private static Optional<Refusal> checkUnlessStopped(Supplier<Optional<Refusal>> check) {
        try {
            return check.get();
        } catch (RefusedException stopped) {
            return Optional.of(stopped.refusal());
        }
    }

    /** With the strict check, a majority of the voters that a change leaves has to answer. A sole voter may always get a second, as in that check. */
    private Precondition quorumAfter(Step step) {
        List<ClusterMember> voters = state.membership().voters();
        List<ClusterMember> others = voters.stream().filter(voter -> voter.id() != step.nodeId()).toList();
        boolean adds = step.kind() == Kind.ADD_VOTER && voters.size() > 1;
        boolean removes = step.kind() == Kind.REMOVE && others.size() < voters.size();
        return strict.isPresent() && (adds || removes) ? probe.requiring(StrictReconfigCheck.quorum(others.size() + (adds ? 1 : 0)), others, self())
                : Precondition.NONE;
    }

    /**
     * etcd accepts any text as a URL here, and crashes on each member that has to call it; so only the sole member of a cluster may have an invalid one.
     * The change repeats whether the member is a learner: etcd up to 3.5.30 copies that, and would otherwise list the learner as a voter.
     */
    @Override
    public void memberUpdate(MemberUpdateRequest request, CallContext context, Reply<MemberUpdateResponse> reply) {
        if (!mayHaveUrls(request)) {
            reply.refuse(Refusals.GIVEN_MEMBER_URLS_ARE_INVALID);
            return;
        }
        boolean learner = isLearner(request.getID());
        ClusterMember updated = new ClusterMember(request.getID(), request.getPeerURLsList(), learner, "", List.of());
        Step step = new Step(Kind.UPDATE, request.getID());
        Precondition again = beforeRetry(step,
                () -> mayHaveUrls(request) && isLearner(request.getID()) == learner ? Optional.empty() : Optional.of(Refusals.LEADER_CHANGED));
        services.reconfiguration().change(step, MemberJson.write(updated), again, MemberMessages.mapped(reply, members ->
                MemberUpdateResponse.newBuilder().setHeader(header()).addAllMembers(MemberMessages.of(members)).build()));
    }

    private boolean mayHaveUrls(MemberUpdateRequest request) {
        boolean called = state.membership().members().stream().anyMatch(member -> member.id() != request.getID());
        return !called || MemberUrls.ofAdded(request.getPeerURLsList()).isPresent();
    }

    private boolean isLearner(long id) {
        return state.membership().member(id).filter(ClusterMember::learner).isPresent();
    }

    @Override
    public void memberPromote(MemberPromoteRequest request, CallContext context, Reply<MemberPromoteResponse> reply) {
        Promotions.Origin origin = reply instanceof ClusterEndpoint.PeerReply ? Promotions.Origin.PEER : Promotions.Origin.CLIENT;
        promotions.promote(request.getID(), context.token(), origin, MemberMessages.mapped(reply, members ->
                MemberPromoteResponse.newBuilder().setHeader(header()).addAllMembers(MemberMessages.of(members)).build()));
    }
}
