package io.tenon.runtime.member.bootstrap;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.NodeIdentity;
import io.tenon.api.config.ManagingBundle;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.status.Lack;
import io.tenon.runtime.member.Node;
import io.tenon.runtime.member.folder.ApplicantDisk;
import io.tenon.runtime.member.folder.DataDirectory;
import io.tenon.spi.discovery.Applicant;
import io.tenon.spi.log.LogBeginning;
import io.tenon.spi.log.LogIdentity;
import io.tenon.spi.log.LogStore;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first start of a member with a {@link ManagingBundle}: offers the {@link Applicant} to that bundle, and begins the log as it decides (ADR 52). Used
 * by the lifecycle thread.
 */
final class ManagedStart implements StartKind {
    private static final Logger LOG = LoggerFactory.getLogger(ManagedStart.class);

    private final ApplicantDisk disk;
    private final ConfiguredStart configured;
    private final Host host;
    private Optional<Runnable> withdrawal = Optional.empty();
    private Optional<Place> place = Optional.empty();
    private volatile String reason;

    private record Place(LogBeginning beginning, List<ClusterMember> members) {
    }

    ManagedStart(NodeConfig config, ManagingBundle bundle, Host host) {
        reason = "the bundle " + bundle.name() + " has not decided yet";
        this.host = host;
        configured = new ConfiguredStart(config, Optional.empty(), host);
        disk = new ApplicantDisk(DataDirectory.of(config));
        // The data may be a copy, or rolled back. The bundle admits the peers when it has asked them (ADR 69).
        host.peerAddresses().hint(List.of(), Set.of());
    }

    @Override
    public Optional<Supplier<Lack>> awaited(Node node, LogStore log) throws IOException, StartRefusedException {
        if (!node.isNew(log) || place.isPresent()) {
            return configured.awaited(node, log);
        }
        if (withdrawal.isEmpty()) {
            node.requireEmpty();
            withdrawal = Optional.of(host.offer().apply(applicant(disk.memberId(), disk.formerClusterId())));
        }
        return Optional.of(() -> new Lack("a place in the cluster", "the start of the node", reason));
    }

    @Override
    public List<URI> peersToJoin(Node node, LogStore log) {
        return place.filter(given -> given.beginning().entries().isEmpty())
                .map(given -> JoiningMember.urlsOfOthers(given.beginning().identity().memberId(), given.members())).orElse(List.of());
    }

    @Override
    public boolean updatesPeerUrls() {
        return true;
    }

    @Override
    public void giveUp() {
        configured.giveUp();
    }

    @Override
    public LogBeginning decide() throws StartRefusedException {
        Place given = place.orElseThrow(() -> new StartRefusedException("the log was removed during the start"));
        if (given.beginning().entries().isEmpty()) {
            configured.prepareJoin(given.beginning().identity().memberId(), given.members());
            try {
                disk.makeSpace();
            } catch (IOException failure) {
                LOG.warn("cannot delete the data of the removed member reason=\"{}\"", failure.toString());
            }
        }
        return given.beginning();
    }

    /** Consensus starts next, so the id must not be offered again. The bundle tells the transport where the other members are. */
    @Override
    public void resume(LogIdentity identity) throws IOException {
        disk.forgetMemberId();
    }

    /** Withdraws the applicant. Idempotent. */
    @Override
    public void close() {
        Optional<Runnable> last = withdrawal;
        withdrawal = Optional.empty();
        last.ifPresent(Runnable::run);
    }

    private void settle(Place given) {
        host.thread().execute(() -> {
            if (withdrawal.isPresent()) {
                place = Optional.of(given);
                close();
                host.again().run();
            }
        });
    }

    private Applicant applicant(long firstId, long formerClusterId) {
        return new Applicant() {
            private volatile long memberId = firstId;

            @Override
            public long memberId() {
                return memberId;
            }

            @Override
            public synchronized void renewMemberId() throws IOException {
                memberId = disk.newMemberId();
            }

            @Override
            public long formerClusterId() {
                return formerClusterId;
            }

            @Override
            public void waitsFor(String text) {
                reason = text;
            }

            @Override
            public void found(NodeIdentity self, List<ClusterMember> founders) {
                settle(new Place(NewCluster.beginning(new LogIdentity(self.memberId(), self.clusterId()), founders), List.copyOf(founders)));
            }

            @Override
            public void join(NodeIdentity self, List<ClusterMember> members) {
                settle(new Place(LogBeginning.empty(new LogIdentity(self.memberId(), self.clusterId())), List.copyOf(members)));
            }
        };
    }
}
