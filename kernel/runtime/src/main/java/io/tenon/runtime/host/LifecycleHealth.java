package io.tenon.runtime.host;

import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.encryption.KeyFlags;
import io.tenon.api.status.Lack;
import io.tenon.runtime.host.deploy.Complaint;
import io.tenon.runtime.host.deploy.NodeHealth;
import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.leader.LeadershipHandover;
import io.tenon.spi.consensus.ConsensusProvider;
import io.tenon.spi.log.LogStore;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.spi.transport.PeerTransport;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;

/** Tells the supervisor of deployments what a running member lacks, and hands leadership over for it. */
record LifecycleHealth(Lifecycle lifecycle, ProviderTracker providerTracker, Lifecycle.Services services, NodeConfig config, LauncherLog log)
        implements NodeHealth {
    /** One to notice the loss, one to campaign, one for a split vote. */
    private static final int ELECTIONS_UNTIL_LEADER = 3;

    private Set<Complaint> complaints(NodeState now) {
        Set<Complaint> complaints = new HashSet<>();
        if (now instanceof NodeState.Running running) {
            Stream.concat(running.seats().lacks().stream(), services.slots().peerCallsLack().stream()).map(Lack::missing)
                    .forEach(missing -> complaints.add(new Complaint(missing + " is missing")));
            Optional<Consensus> consensus = running.parts().consensus().get();
            // Without a connected quorum no version of a bundle would find a leader.
            if (consensus.isPresent() && consensus.get().status().leader() == 0 && running.member().leadership().canCommit()) {
                complaints.add(Complaint.NO_LEADER);
            }
        }
        return complaints;
    }

    @Override
    public Set<Complaint> complaints() {
        return lifecycle.ask(() -> complaints(lifecycle.state())).orElse(Set.of(new Complaint("the node stops")));
    }

    @Override
    public boolean leaveForUpdate(Bundle bundle) {
        return lifecycle.ask(() -> !(lifecycle.state() instanceof NodeState.Running running) || !isNeededByLeader(bundle)
                || running.member().leadership().leave(LeadershipHandover.Reason.UPDATE)).orElse(false);
    }

    private boolean isNeededByLeader(Bundle bundle) {
        List<Object> own = providerTracker.of(bundle);
        List<PeerTransport> transports = providerTracker.all(PeerTransport.class).stream().filter(PeerTransport::isStandalone).toList();
        return own.stream().anyMatch(provider -> provider instanceof ConsensusProvider || provider instanceof LogStore)
                || !transports.isEmpty() && own.containsAll(transports);
    }

    @Override
    public void stayAfterUpdate() {
        lifecycle.execute(() -> {
            if (lifecycle.state() instanceof NodeState.Running running) {
                running.member().leadership().stay(LeadershipHandover.Reason.UPDATE);
            }
        });
    }

    @Override
    public void supervise(StartListener listener) {
        lifecycle.supervise(listener);
    }

    @Override
    public Set<String> engines() {
        Set<String> engines = new TreeSet<>();
        if (lifecycle.state() instanceof NodeState.Running running) {
            // The swap is read first: once it is over, the member has its new engine.
            lifecycle.engineSwaps().progress().filter(swap -> swap.phase().isUnderWay()).ifPresent(swap -> engines.addAll(List.of(swap.from(), swap.to())));
            engines.add(running.parts().generations().engineId());
            running.parts().generations().previous().ifPresent(kept -> engines.add(kept.store().engine()));
        }
        return engines;
    }

    @Override
    public List<String> enginesOf(Bundle bundle) {
        return providerTracker.all(StorageEngine.class).stream().filter(providerTracker.of(bundle)::contains).map(StorageEngine::id).toList();
    }

    @Override
    public Optional<String> refusalOf(Bundle bundle) {
        return providerTracker.refusalOf(bundle);
    }

    @Override
    public void followFlags(Set<String> changed) {
        if (changed.stream().anyMatch(flag -> flag.matches("log-(level|format|outputs|rotation-config-json)|enable-log-rotation"))) {
            log.follow(config.flags(), changed);
        }
        if (KeyFlags.declared().map(KeyFlags::flag).filter(changed::contains).isPresent()) {
            lifecycle.keyChange().followFlags();
        }
        lifecycle.ask(() -> {
            lifecycle.status().parts().ifPresent(NodeParts::followFlags);
            return true;
        });
    }

    @Override
    public void followNextStart(NodeConfig next) {
        lifecycle.keyChange().followNextStart(next);
    }

    @Override
    public boolean isFollower() {
        return lifecycle.state() instanceof NodeState.Running running && running.parts().consensus().get().map(consensus -> consensus.status().leader())
                .filter(leader -> leader != 0 && leader != running.parts().identity().memberId()).isPresent();
    }

    @Override
    public void fail(String reason) {
        services.shutdown().fail(reason);
    }

    @Override
    public Duration electionPatience() {
        return Duration.ofMillis(config.timing().election().toMillis() * ELECTIONS_UNTIL_LEADER);
    }
}
