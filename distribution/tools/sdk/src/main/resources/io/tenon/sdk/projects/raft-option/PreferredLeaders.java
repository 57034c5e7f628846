package __package__;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.tenon.api.NodeTimeoutException;
import io.tenon.api.RefusedException;
import io.tenon.api.ReplyFuture;
import io.tenon.api.Slot;
import io.tenon.api.auth.NodeOwner;
import io.tenon.api.cluster.Cluster;
import io.tenon.api.cluster.Reconfiguration;
import io.tenon.api.consensus.PeerProgress;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.kv.RangeResult;
import io.tenon.spi.election.ElectionOption;
import io.tenon.spi.election.ElectionRule;
import io.tenon.spi.transport.PeerLinks;
import io.tenon.wire.etcdserverpb.MemberListRequest;
import io.tenon.wire.etcdserverpb.MemberListResponse;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.mvccpb.KeyValue;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the policy once a second while this member leads. Elections stay as they are, so a wrong policy cannot lose data. */
@Component(immediate = true)
public final class PreferredLeaders implements ElectionOption {
    private static final Logger LOG = LoggerFactory.getLogger(PreferredLeaders.class);
    private static final String KEY = "/__name__/leaders";
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration MIN_CONNECTED = Duration.ofSeconds(10);
    private static final long MAX_ENTRIES_BEHIND = 100;

    private final LeaderPolicy policy = new LeaderPolicy();
    private final Reconfiguration leadership;
    private final Cluster cluster;
    private final KeyValues keys;
    private final PeerLinks links;
    private final Thread thread;

    @Activate
    public PreferredLeaders(@Reference(target = Slot.TARGET) Reconfiguration leadership, @Reference(target = Slot.TARGET) Cluster cluster,
            @Reference(target = Slot.TARGET) KeyValues keys, @Reference(target = Slot.TARGET) PeerLinks links) {
        this.leadership = leadership;
        this.cluster = cluster;
        this.keys = keys;
        this.links = links;
        thread = Thread.ofPlatform().name("__name__").daemon().start(this::run);
    }

    @Deactivate
    void stop() throws InterruptedException {
        thread.interrupt();
        thread.join(INTERVAL);
    }

    private void run() {
        while (true) {
            try {
                Thread.sleep(INTERVAL);
                step();
            } catch (RefusedException | NodeTimeoutException | InvalidProtocolBufferException skipped) {
                LOG.debug("the policy is not applied reason=\"{}\"", skipped.getMessage());
            } catch (InterruptedException stopped) {
                return;
            }
        }
    }

    private void step() throws InterruptedException, InvalidProtocolBufferException {
        // A follower refuses this.
        Reconfiguration.LeaderProgress progress = ReplyFuture.of(leadership::progress);
        RangeRequest request = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(KEY)).build();
        RangeResult found = ReplyFuture.of(reply -> keys.range(request, NodeOwner.READER, reply));
        if (found.kvs().isEmpty()) {
            return;
        }
        List<String> preferred = List.of(KeyValue.parseFrom(found.kvs().getFirst()).getValue().toStringUtf8().split("[,\\s]+"));
        MemberListResponse members = ReplyFuture.of(reply -> cluster.memberList(MemberListRequest.getDefaultInstance(), NodeOwner.READER, reply));
        List<LeaderPolicy.Voter> voters = members.getMembersList().stream().filter(member -> !member.getIsLearner())
                .map(member -> new LeaderPolicy.Voter(member.getID(), member.getName(), isReady(member.getID(), progress))).toList();
        policy.chooseSuccessor(found.header().getMemberId(), voters, preferred, System.nanoTime()).ifPresent(successor -> {
            LOG.info("moving leadership to a preferred member to={}", successor.name());
            leadership.transferLeadership(successor.id());
        });
    }

    private boolean isReady(long member, Reconfiguration.LeaderProgress progress) {
        PeerProgress peer = progress.members().get(member);
        return peer != null && peer.state() == PeerProgress.State.REPLICATING && progress.commit() - peer.match() <= MAX_ENTRIES_BEHIND
                && links.connectedForNanos(member).orElse(0) >= MIN_CONNECTED.toNanos();
    }

    @Override
    public String name() {
        return "__name__";
    }

    @Override
    public Set<ElectionRule> rules() {
        return Set.of();
    }

    @Override
    public String documentation() {
        return "Leadership moves to a member that the key " + KEY + " names; costs a transfer after an election that another member has won.";
    }
}
