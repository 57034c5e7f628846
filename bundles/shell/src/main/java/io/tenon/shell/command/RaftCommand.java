package io.tenon.shell.command;

import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.ReplyFuture;
import io.tenon.api.Slot;
import io.tenon.api.auth.NodeOwner;
import io.tenon.api.cluster.Cluster;
import io.tenon.api.cluster.Reconfiguration;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.PeerProgress;
import io.tenon.api.status.NodeStatus;
import io.tenon.api.status.StatusBoard;
import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;
import io.tenon.shell.text.Table;
import io.tenon.wire.etcdserverpb.Member;
import io.tenon.wire.etcdserverpb.MemberListRequest;
import io.tenon.wire.etcdserverpb.MemberListResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code tenon:raft}: the rules in force, this member's role, and how far the others' logs are. */
@Component(service = Command.class, immediate = true)
@Command.Name(function = "raft")
public final class RaftCommand extends Command {
    private static final Help HELP = new Help("rules in force, role, progress of the peers", List.of(
            "raft    role, indexes and election rules; on the leader also how far each member's log reaches"), "raft");

    private final StatusBoard board;
    private final Cluster cluster;
    private final Reconfiguration consensus;

    @Activate
    public RaftCommand(@Reference(target = Slot.TARGET) StatusBoard board, @Reference(target = Slot.TARGET) Cluster cluster,
                       @Reference(target = Slot.TARGET) Reconfiguration consensus) {
        super(HELP);
        this.board = board;
        this.cluster = cluster;
        this.consensus = consensus;
    }

    @Override
    protected String run(CommandArguments arguments) throws InterruptedException {
        arguments.end();
        NodeStatus now = board.read();
        Report report = new Report();
        Optional<ConsensusStatus> status = now.running().flatMap(NodeStatus.Running::consensus);
        if (status.isEmpty()) {
            throw new IllegalStateException("consensus does not run on this node; tenon:diag tells what is missing");
        }
        StatusCommand.consensus(report, status.get());
        report.fact("applied index", Cell.number(now.running().map(NodeStatus.Running::appliedIndex).orElse(0L)));
        now.options().forEach(option -> report.fact("option " + option.name(), StatusCommand.rules(option.rules())));
        report.table("peers", peers(), "peers: only the leader knows their progress");
        return arguments.answer(report);
    }

    private Table peers() throws InterruptedException {
        Table table = Table.of("peer", "name", "state", "match", "next", "behind");
        Optional<Reconfiguration.LeaderProgress> progress = progress();
        if (progress.isEmpty()) {
            return table;
        }
        Map<Long, String> names = names();
        for (Map.Entry<Long, PeerProgress> peer : progress.get().members().entrySet()) {
            PeerProgress its = peer.getValue();
            table.row(Cell.id(peer.getKey()), Cell.of(names.getOrDefault(peer.getKey(), "")),
                    Cell.of(its.state()), Cell.number(its.match()), Cell.number(its.next()),
                    Cell.count(Math.max(0, progress.get().commit() - its.match())));
        }
        return table;
    }

    private Optional<Reconfiguration.LeaderProgress> progress() throws InterruptedException {
        try {
            return Optional.of(ReplyFuture.of(consensus::progress));
        } catch (RefusedException refused) {
            if (refused.refusal().equals(Refusals.NOT_LEADER)) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    private Map<Long, String> names() throws InterruptedException {
        MemberListResponse list = ReplyFuture.of(reply -> cluster.memberList(MemberListRequest.getDefaultInstance(), NodeOwner.READER, reply));
        return list.getMembersList().stream().collect(Collectors.toMap(Member::getID, Member::getName, (one, _) -> one));
    }
}
