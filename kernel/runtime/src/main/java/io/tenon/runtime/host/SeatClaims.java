package io.tenon.runtime.host;

import io.tenon.api.auth.Auth;
import io.tenon.api.auth.Gate;
import io.tenon.api.cluster.Cluster;
import io.tenon.api.deploy.BundleName;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.lease.Leases;
import io.tenon.api.status.Problem;
import io.tenon.api.status.ProblemSource;
import io.tenon.api.v2.V2Tree;
import io.tenon.runtime.host.deploy.TrialVersions;
import io.tenon.spi.consensus.ConsensusProvider;
import io.tenon.spi.discovery.ClusterDiscovery;
import io.tenon.spi.encryption.Encryption;
import io.tenon.spi.encryption.KeyProvider;
import io.tenon.spi.log.LogStore;
import io.tenon.spi.state.EventPort;
import io.tenon.spi.state.StateMachine;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.spi.storage.export.DatabaseForm;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.watch.WatchEngine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.osgi.framework.Bundle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admits one provider for each seat. The bundle that has provided it first holds the seat until it stops, also during its update. Any other provider is
 * refused whatever its ranking, and stays refused when the seat becomes free. So the kernel never changes a provider by chance. Thread-safe.
 */
final class SeatClaims implements ProblemSource {
    private static final Logger LOG = LoggerFactory.getLogger(SeatClaims.class);
    /** Besides these, each id of a state machine or of an engine is a seat, and each scheme of keys. */
    private static final List<Class<?>> WITH_ONE_SEAT = List.of(LogStore.class, ConsensusProvider.class, WatchEngine.class, EventPort.class, KeyValues.class,
            KeyHistory.class, Leases.class, Cluster.class, Auth.class, Gate.class, V2Tree.class, PeerCalls.class, DatabaseForm.class, ClusterDiscovery.class,
            Encryption.class);

    private final TrialVersions trialVersions;
    private final Map<String, Claim> claims = new HashMap<>();
    /** The seats of each admitted provider that is still registered. */
    private final IdentityHashMap<Object, List<String>> seated = new IdentityHashMap<>();
    private final IdentityHashMap<Object, RefusedProvider> refused = new IdentityHashMap<>();

    /** @param versionTime tells the versions of the bundle apart, without keeping their classes */
    private record Claim(Bundle bundle, long versionTime) {
    }

    private record RefusedProvider(Bundle bundle, String reason) {
    }

    SeatClaims(TrialVersions trialVersions) {
        this.trialVersions = trialVersions;
    }

    /** Whether the kernel may use a provider that was just registered. {@link #release} follows in either case. */
    boolean admit(Object provider, Bundle bundle) {
        List<String> seats;
        try {
            seats = seatsOf(provider);
        } catch (RuntimeException | LinkageError failure) {
            LOG.error("a provider cannot tell its id bundle={}", name(bundle), failure);
            refuse(provider, bundle, "its provider cannot tell its id: " + failure);
            return false;
        }
        Optional<String> conflict = claim(provider, bundle, seats);
        conflict.ifPresent(reason -> refuse(provider, bundle, reason));
        // The deployment of a version on trial reports the reason.
        conflict.filter(_ -> !trialVersions.isOnTrial(bundle.getBundleId())).ifPresent(reason -> LOG.error("a provider is refused reason=\"{}\"", reason));
        return conflict.isEmpty();
    }

    private static List<String> seatsOf(Object provider) {
        List<String> seats = new ArrayList<>();
        if (provider instanceof StateMachine machine) {
            seats.add("the state machine " + machine.id());
        }
        if (provider instanceof StorageEngine engine) {
            seats.add("the storage engine " + engine.id());
        }
        if (provider instanceof KeyProvider keys) {
            seats.add("the keys of the scheme " + keys.scheme());
        }
        WITH_ONE_SEAT.stream().filter(contract -> contract.isInstance(provider)).map(Class::getSimpleName).forEach(seats::add);
        return seats;
    }

    /** Takes all seats of the provider, or none. Returns the reason for the latter. */
    private synchronized Optional<String> claim(Object provider, Bundle bundle, List<String> seats) {
        for (String seat : seats) {
            Claim claim = claims.get(seat);
            boolean isOccupied = seated.entrySet().stream().anyMatch(other -> other.getKey() != provider && other.getValue().contains(seat));
            if (claim != null && (isOccupied || !claim.bundle.equals(bundle) && lasts(claim))) {
                return Optional.of(conflict(seat, claim.bundle, bundle));
            }
        }
        seats.forEach(seat -> claims.put(seat, new Claim(bundle, bundle.getLastModified())));
        seated.put(provider, seats);
        return Optional.empty();
    }

    /** A provider is also away while its component waits for a service. */
    private boolean lasts(Claim claim) {
        return trialVersions.isBeingReplaced(claim.bundle.getBundleId())
                || claim.bundle.getState() == Bundle.ACTIVE && claim.bundle.getLastModified() == claim.versionTime;
    }

    private static String conflict(String seat, Bundle holder, Bundle second) {
        if (holder.equals(second)) {
            return name(second) + " provides " + seat + " twice, and a member can have only one";
        }
        return name(second) + " and " + name(holder) + " both provide " + seat + ", and a member can have only one; to replace " + name(holder)
                + ", give the jar the Bundle-SymbolicName " + holder.getSymbolicName();
    }

    private synchronized void refuse(Object provider, Bundle bundle, String reason) {
        refused.put(provider, new RefusedProvider(bundle, reason));
    }

    /** The provider is no longer registered. */
    synchronized void release(Object provider) {
        seated.remove(provider);
        refused.remove(provider);
    }

    /** Why a registered provider of this bundle is not used. */
    synchronized Optional<String> refusalOf(Bundle bundle) {
        return refused.values().stream().filter(one -> one.bundle.equals(bundle)).map(RefusedProvider::reason).sorted().findFirst();
    }

    @Override
    public synchronized List<Problem> problems() {
        return refused.values().stream().map(RefusedProvider::bundle).distinct().sorted().map(bundle -> new Problem(Problem.Kind.FAULT,
                name(bundle) + "/seat", "a provider is refused: " + refusalOf(bundle).orElseThrow()).ofBundle(name(bundle))).toList();
    }

    private static String name(Bundle bundle) {
        return BundleName.of(bundle.getHeaders("")::get, bundle.getLocation()).text();
    }
}
