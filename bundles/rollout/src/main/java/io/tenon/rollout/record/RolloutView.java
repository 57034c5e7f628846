package io.tenon.rollout.record;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The cluster as one member sees it.
 *
 * @param leader  Raft's leader; 0 if none is known
 * @param record  the newest one that is known to be committed; until then, the one that this member has stored
 * @param members by name, with this member among them
 */
public record RolloutView(long self, long leader, ClusterRecord record, List<PeerView> members) {

    public RolloutView {
        members = List.copyOf(members);
    }

    public Optional<PeerView> member(long id) {
        return members.stream().filter(member -> member.id() == id).findFirst();
    }

    /** The name of a member, also of one that was removed. */
    public String name(long id) {
        return member(id).map(PeerView::name).orElseGet(() -> Long.toHexString(id));
    }

    /** The choices that the cluster will have if it accepts a request, which runs or is planned. Empty if the request has ended or was withdrawn. */
    public Optional<ClusterChoices> target(String request) {
        Stream<ChangeRequest> planned = members.stream().flatMap(member -> member.presentReport().flatMap(MemberReport::request).stream())
                .map(MemberReport.Request::change);
        return Stream.concat(record.running().map(Rollout::request).stream(), planned).filter(asked -> asked.id().equals(request)).findFirst()
                .map(asked -> record.accepted().with(asked.edits()));
    }

    /** The status of this member; empty until it knows its cluster. */
    public Optional<MemberReport.Status> own() {
        return member(self).flatMap(PeerView::report).map(MemberReport::status);
    }
}
