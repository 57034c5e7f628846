package io.tenon.chaos.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Revisions follow real time: an answer must not be older than revisions known before its call. */
final class RealTimeChecker {
    private final RoundHistory roundHistory;
    private final StoreHistory storeHistory;
    private final List<Anomaly> anomalies = new ArrayList<>();

    /** From this moment on, a revision is known to exist. */
    private record Proof(long nanos, long revision, Object by) {
    }

    /** An action that began at this moment ended up at this revision. */
    private record Claim(Operation operation, long revision, Bound bound) {
    }

    /** The required relation of a revision to the known ones. */
    private enum Bound {
        AFTER,
        NOT_BEFORE
    }

    RealTimeChecker(RoundHistory roundHistory, StoreHistory storeHistory) {
        this.roundHistory = roundHistory;
        this.storeHistory = storeHistory;
    }

    List<Anomaly> check() {
        List<Proof> proofs = proofs();
        proofs.sort(Comparator.comparingLong(Proof::nanos));
        List<Claim> claims = claims();
        claims.sort(Comparator.comparingLong(claim -> claim.operation.fromNanos()));
        int next = 0;
        Proof highest = new Proof(Long.MIN_VALUE, roundHistory.base(), "the beginning");
        for (Claim claim : claims) {
            while (next < proofs.size() && proofs.get(next).nanos < claim.operation.fromNanos()) {
                highest = proofs.get(next).revision > highest.revision ? proofs.get(next) : highest;
                next++;
            }
            check(claim, highest);
        }
        return anomalies;
    }

    private void check(Claim claim, Proof highest) {
        switch (claim.bound) {
            case AFTER -> {
                if (claim.revision <= highest.revision) {
                    anomalies.add(new Anomaly(Anomaly.Kind.WRONG_ORDER, claim.operation + " wrote revision " + claim.revision
                            + " although " + highest.revision + " was known before, by " + highest.by));
                }
            }
            case NOT_BEFORE -> {
                if (claim.revision < highest.revision) {
                    anomalies.add(new Anomaly(Anomaly.Kind.STALE_READ, claim.operation + " although " + highest.revision
                            + " was known before, by " + highest.by));
                }
            }
        }
    }

    private List<Proof> proofs() {
        List<Proof> proofs = new ArrayList<>();
        for (Operation operation : roundHistory.operations()) {
            operation.revision().ifPresent(revision -> proofs.add(new Proof(operation.toNanos(), revision, operation)));
        }
        roundHistory.watchers().forEach(watcherHistory -> watcherHistory.notes().forEach(watcherEvent -> {
            if (watcherEvent instanceof WatcherEvent.Change change) {
                proofs.add(new Proof(change.seenNanos(), change.revision(), change));
            }
        }));
        return proofs;
    }

    private List<Claim> claims() {
        Map<String, Long> appeared = new HashMap<>();
        storeHistory.changes().forEach(change -> change.row().map(KeyState::value).ifPresent(value -> appeared.putIfAbsent(value, change.revision())));
        List<Claim> claims = new ArrayList<>();
        for (Operation operation : roundHistory.operations()) {
            if (operation.revision().isPresent() && !(operation.action() instanceof ClientAction.GetLocal)) {
                claims.add(new Claim(operation, operation.revision().getAsLong(), operation.changed() ? Bound.AFTER : Bound.NOT_BEFORE));
            } else if (operation.outcome() instanceof Outcome.Unknown) {
                ClientAction.written(operation.action()).filter(appeared::containsKey)
                        .ifPresent(value -> claims.add(new Claim(operation, appeared.get(value), Bound.AFTER)));
            }
        }
        return claims;
    }
}
