package io.tenon.membership.rules;

import io.tenon.api.cluster.MemberIds;
import io.tenon.api.config.ManagedDirectory;
import io.tenon.membership.rules.ClusterEvidence.Finding;
import io.tenon.membership.rules.ClusterEvidence.Sighting;
import io.tenon.membership.rules.PeerState.Witness;
import io.tenon.spi.discovery.Applicant;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides whether this applicant may be a founder, from its flags and from the {@link ClusterEvidence} (ADR 52). Owned by the thread of the rules, except where
 * a method says otherwise.
 */
final class FoundingPermission {
    private static final String NOT_ASKED = "has not asked the peers of its list yet";
    private static final String NOT_OFFERED = "waits until all peers of its list answer without evidence of a cluster";

    private final Surroundings process;
    private final ClusterEvidence evidence;
    private final long formerClusterId;
    private final String source;
    /** A sighting that the disk has refused so far. It forbids a founding like one that is durable. */
    private Optional<Sighting> unwritten = Optional.empty();
    private volatile Verdict verdict = new Verdict(new PeerList(List.of(), NOT_ASKED), Witness.UNKNOWN, List.of(NOT_ASKED), Optional.empty());
    private volatile Optional<Offer> offer = Optional.empty();

    /** The id that this process has drawn for a founding by this list. */
    private record Offer(long id, PeerList list) {
    }

    /**
     * The result of the last round.
     *
     * @param list    the peers that the round has asked
     * @param reasons why this process must not found, each as the predicate of a sentence; empty if it may
     * @param advice  empty if the reasons may end by themselves
     */
    private record Verdict(PeerList list, Witness witness, List<String> reasons, Optional<Notice.Advice> advice) {
    }

    /** @param source of {@code --tenon-found-from}; empty without that flag */
    FoundingPermission(Surroundings process, ClusterEvidence evidence, long formerClusterId, String source) {
        this.process = process;
        this.evidence = evidence;
        this.formerClusterId = formerClusterId;
        this.source = source;
    }

    /** The answer of this process. It refuses for one round after a change of the list, because the running round may find a member. Thread-safe. */
    PeerState.Waiting answer(PeerState.Peer self) {
        Verdict last = verdict;
        String reason = last.reasons.isEmpty() && !last.list.equals(self.list()) ? NOT_ASKED : String.join(", and ", last.reasons);
        if (reason.isEmpty() && !isOffered(self)) {
            reason = NOT_OFFERED;
        }
        return new PeerState.Waiting(self, formerClusterId, reason.isEmpty(), reason, last.witness);
    }

    private boolean isOffered(PeerState.Peer self) {
        return offer.equals(Optional.of(new Offer(self.id(), self.list())));
    }

    /**
     * Draws a new id before this process first agrees to a founding by its list. An earlier list may have founded a cluster with the old id, whose members are
     * no longer listed, and one id would then be a voter of two clusters. Called after {@link #update}.
     *
     * <p>The old id is given up only when no listed peer can be a member. A peer that has heard of a cluster from this disk knows it by that id.
     */
    void offerNewId(PeerState.Peer self, Survey survey, Applicant applicant) throws IOException {
        boolean allEmpty = self.list().isComplete() && self.list().hasAny(self.urls()) && self.list().urls().stream().map(survey.answers()::get)
                .allMatch(answer -> answer instanceof PeerState.Waiting other && (other.witness() == Witness.NONE || other.witness() == Witness.UNKNOWN));
        if (allEmpty && verdict.reasons.isEmpty() && !isOffered(self)) {
            applicant.renewMemberId();
            offer = Optional.of(new Offer(applicant.memberId(), self.list()));
        }
    }

    /** Why this process must not found, as of the last {@link #update}; empty if it may. */
    Optional<Notice> objection() {
        Verdict last = verdict;
        String reason = "no member answers, and no new cluster is founded, because this process " + String.join(", and ", last.reasons);
        return last.reasons.isEmpty() ? Optional.empty()
                : Optional.of(last.advice.map(advice -> Notice.forOperator(reason, advice)).orElseGet(() -> Notice.waiting(reason)));
    }

    /**
     * Takes the answers of a round. A cluster that they show is durable on return.
     *
     * @throws IOException the record cannot be read or written; this process must not found then
     */
    void update(PeerState.Peer self, Survey survey) throws IOException {
        try {
            verdict = judge(self, survey, updateSighting(self, survey));
        } catch (IOException failure) {
            verdict = new Verdict(self.list(), Witness.UNKNOWN, List.of("cannot use its file " + ClusterEvidence.SIGHTING_FILE), Optional.empty());
            throw failure;
        }
    }

    private Optional<Sighting> updateSighting(PeerState.Peer self, Survey survey) throws IOException {
        Optional<Sighting> seen = survey.all(PeerState.InCluster.class).values().stream().findFirst().map(member -> new Sighting.Seen(member.clusterId()));
        unwritten = seen.or(() -> unwritten);
        Optional<Sighting> stored = evidence.sighting();
        Optional<Sighting> next = stored.filter(Sighting.Seen.class::isInstance).or(() -> unwritten).or(() -> heard(self, survey, stored));
        if (!next.equals(stored)) {
            unwritten = next;
            if (next.isPresent()) {
                evidence.remember(next.get());
            } else {
                evidence.forget();
            }
        }
        unwritten = Optional.empty();
        return next;
    }

    /**
     * The word of a peer counts until the same disk withdraws it, and is not passed on. Otherwise the peers would give each other the record back while an
     * operator deletes one after the other.
     */
    private static Optional<Sighting> heard(PeerState.Peer self, Survey survey, Optional<Sighting> stored) {
        List<PeerState.Waiting> others = others(self, survey).toList();
        boolean isWithdrawn = others.stream().filter(other -> other.witness() == Witness.NONE || other.witness() == Witness.HEARD)
                .anyMatch(other -> stored.equals(Optional.of(new Sighting.Heard(other.peer().id()))));
        return stored.filter(_ -> !isWithdrawn).or(() -> others.stream().filter(other -> other.witness() == Witness.SEEN).findFirst()
                .map(other -> new Sighting.Heard(other.peer().id())));
    }

    private static Stream<PeerState.Waiting> others(PeerState.Peer self, Survey survey) {
        return survey.all(PeerState.Waiting.class).values().stream()
                .filter(other -> other.peer().id() != self.id() && other.peer().token().equals(self.token()));
    }

    private Verdict judge(PeerState.Peer self, Survey survey, Optional<Sighting> sighting) {
        Witness witness = sighting.map(known -> known instanceof Sighting.Seen ? Witness.SEEN : Witness.HEARD).orElse(Witness.NONE);
        List<String> reasons = new ArrayList<>(sighting.map(FoundingPermission::describe).stream().toList());
        if (!survey.all(PeerState.InCluster.class).isEmpty()) {
            // A share or a target that hangs must not delay a process that joins.
            return new Verdict(self.list(), witness, reasons, Optional.empty());
        }
        String file = examine(evidence.foundedFile(), "finds the file ", reasons);
        String target = examine(evidence.backup(), "finds a cluster in its backup ", reasons);
        Optional<Notice.Advice> advice = Optional.empty();
        if (sighting.isPresent() || !file.isEmpty() || !target.isEmpty()) {
            Stream<String> peers = others(self, survey).filter(other -> other.witness() == Witness.SEEN || other.witness() == Witness.HEARD)
                    .map(other -> other.peer().name());
            List<String> witnesses = Stream.concat(sighting.stream().map(_ -> self.name()), peers).sorted().toList();
            advice = Optional.of(new Notice.Advice.FoundAgain(witnesses, file, target, source));
        }
        if (!process.settings().mayFound()) {
            reasons.add("has --initial-cluster-state existing");
            advice = advice.or(() -> Optional.of(new Notice.Advice.Manual("Start a member of the existing cluster, or recover it (docs/recovery.md). To found "
                    + "a new one, start all peers with --initial-cluster-state new (Helm: foundCluster=true; then delete the pods)")));
        }
        if (formerClusterId != 0) {
            reasons.add(formerClusterReason());
            advice = Optional.of(formerClusterAdvice(self));
        }
        // Only the first peer founds, so the operator has to act on one host. A cluster that is founded from saved data is not empty.
        if (reasons.isEmpty() && self.isFirst() && !evidence.isConclusive()
                && survey.all(PeerState.Waiting.class).values().stream().noneMatch(PeerState.Waiting::restores)) {
            reasons.add("cannot tell a first start from the loss of all disks");
            advice = Optional.of(new Notice.Advice.Manual("To begin with an empty store, create the empty file " + ManagedDirectory.BOOTSTRAP_FILE
                    + " in the data directory of " + self.name() + ", or start all peers with --tenon-founded-file (docs/clusters.md). If there was a "
                    + "cluster, list its members in --tenon-peers and start them, or restart all peers with --tenon-found-from BACKUP"));
        }
        return new Verdict(self.list(), witness, List.copyOf(reasons), advice);
    }

    /** Why a process that was removed from a cluster begins no other one, as the predicate of a sentence. */
    String formerClusterReason() {
        return "keeps the data of a removed member in " + formerFolder() + ". Start a member of that cluster, or recover it (docs/recovery.md). The next step "
                + "gives that data up";
    }

    Notice.Advice formerClusterAdvice(PeerState.Peer self) {
        return new Notice.Advice.DeleteRecord(List.of(self.name()), formerFolder());
    }

    private String formerFolder() {
        return "member.removed-" + MemberIds.hex(formerClusterId);
    }

    private static String describe(Sighting sighting) {
        return switch (sighting) {
            case Sighting.Seen(long clusterId) -> clusterId == 0 ? "has seen a cluster" : "has seen the cluster " + MemberIds.hex(clusterId);
            case Sighting.Heard _ -> "has heard of a cluster from a peer";
        };
    }

    /** Adds the reason that a finding gives, and returns the place that has a cluster; empty if it has none. */
    private static String examine(Finding finding, String prefix, List<String> reasons) {
        return switch (finding) {
            case Finding.None _ -> "";
            case Finding.Unknown(String reason) -> {
                reasons.add("cannot tell whether a cluster exists (" + reason + ")");
                yield "";
            }
            case Finding.Cluster(String place) -> {
                reasons.add(prefix + place);
                yield place;
            }
        };
    }
}
