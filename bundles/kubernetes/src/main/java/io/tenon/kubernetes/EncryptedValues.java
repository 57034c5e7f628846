package io.tenon.kubernetes;

import io.tenon.api.history.RestoreItem.Detail;
import io.tenon.api.history.RestoreItem.Outcome;
import io.tenon.kubernetes.object.ObjectFacts;
import io.tenon.kubernetes.object.ObjectKey;
import io.tenon.kubernetes.object.StoredObject;
import io.tenon.spi.history.RestorePlan.Purpose;
import io.tenon.spi.history.UndoTask.ChangedKey;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Stands in for the checks of versions, addresses and volumes where kube-apiserver has encrypted a value that they need. Keys and revisions can still be read:
 * an object is safe if nothing that it could collide with was written since it last existed. Otherwise it is a conflict. Used once, by one thread.
 */
final class EncryptedValues {
    private static final String ADVICE = "; --raw restores it without this check";

    private final PlanContext plan;
    /** For Services and Nodes: of the present ones, and of the encrypted ones among them. */
    private final Map<String, Newest> newest = new HashMap<>();
    private final Map<String, Newest> newestEncrypted = new HashMap<>();
    private final Map<ObjectKey, Newest> definitions = new HashMap<>();
    /** The claims that a readable volume with data names; empty until a claim is checked. */
    private Optional<Set<ObjectKey>> boundClaims = Optional.empty();

    /** The object of some set that was written last. */
    private record Newest(long revision, String path) {
        static final Newest NONE = new Newest(0, "");
    }

    EncryptedValues(PlanContext plan) {
        this.plan = plan;
    }

    void check(PlannedObject object) {
        ObjectKey key = object.key();
        Optional<String> obstacle = key.is(ObjectKey.SERVICES) ? collision(object, "cluster IP or node port")
                : key.is(PodNetworks.NODES) ? collision(object, "pod network") : key.is(ObjectKey.CLAIMS) ? lostVolume(object)
                : key.definitionKey().flatMap(definition -> lostVersion(object, definition));
        obstacle.ifPresent(reason -> object.conflict(reason + ADVICE, Detail.NEEDS_RAW));
    }

    /** A revision in which the version that comes back is known to have existed; the later, the fewer objects are refused. */
    private long lastSeenRevision(PlannedObject object) {
        long last = object.candidate().versions().getFirst().revision();
        long beforeFirst = plan.task().firstRevision() - 1;
        return object.span().flatMap(ChangedKey::before).filter(before -> before.revision() != last).isPresent() ? beforeFirst
                : Math.max(Math.max(last, beforeFirst), object.span().map(ChangedKey::deletedRevision).orElse(0L) - 1);
    }

    private Optional<String> collision(PlannedObject object, String address) {
        String resource = object.key().resource();
        if (!newest.containsKey(resource)) {
            newest.put(resource, Newest.NONE);
            newestEncrypted.put(resource, Newest.NONE);
            plan.keys().scan(ObjectKey.folder(resource), stored -> ObjectKey.of(stored.getKey()).ifPresent(key -> add(key, stored)));
        }
        Newest other = (object.facts().isEncrypted() ? newest : newestEncrypted).get(resource);
        return other.revision <= lastSeenRevision(object) ? Optional.empty()
                : Optional.of("encryption hides whether the newer " + object.facts().kind() + " " + other.path + " has its " + address);
    }

    private void add(ObjectKey key, KeyValue stored) {
        // An interrupted run of this restore has written it, or it cannot collide.
        if (plan.candidate(key).filter(planned -> planned.value().get().equals(stored.getValue())).isPresent() || key.equals(ObjectKey.API_SERVER_SERVICE)) {
            return;
        }
        // A Node gets its network once, and reports its status all the time.
        Newest one = new Newest(key.is(PodNetworks.NODES) ? stored.getCreateRevision() : stored.getModRevision(), key.path());
        newest.merge(key.resource(), one, EncryptedValues::later);
        if (StoredObject.encryption(stored.getValue()).isPresent()) {
            newestEncrypted.merge(key.resource(), one, EncryptedValues::later);
        }
    }

    private static Newest later(Newest one, Newest other) {
        return one.revision >= other.revision ? one : other;
    }

    private Optional<String> lostVersion(PlannedObject object, ObjectKey definition) {
        if (!object.facts().isEncrypted() && plan.liveContainer(definition).filter(ObjectFacts::isEncrypted).isEmpty()
                || plan.candidate(definition).filter(planned -> planned.isWritten() || planned.item().outcome() == Outcome.UNCHANGED).isPresent()) {
            return Optional.empty();
        }
        Newest present = definitions.computeIfAbsent(definition, key -> plan.keys().get(key.bytes())
                .map(stored -> new Newest(stored.getModRevision(), key.path())).orElse(Newest.NONE));
        return present.revision <= lastSeenRevision(object) ? Optional.empty()
                : Optional.of("its CRD was changed since, and encryption hides whether that still has the version in which it is stored");
    }

    /** After keys were deleted without Kubernetes, the claims come back with the volumes as they are. */
    private Optional<String> lostVolume(PlannedObject claim) {
        if (plan.task().purpose() == Purpose.RECREATE && plan.task().namespace().isEmpty() || plan.live(claim.key()).isPresent()) {
            return Optional.empty();
        }
        boolean isHidden = claim.facts().isEncrypted() ? !boundClaims().contains(claim.key())
                : claim.facts().link().flatMap(link -> plan.live(link.key()).or(() -> plan.candidate(link.key()).map(PlannedObject::last)))
                .filter(ObjectFacts::isEncrypted).isPresent();
        return isHidden ? Optional.of("encryption hides whether its volume still has its data, and is free") : Optional.empty();
    }

    private Set<ObjectKey> boundClaims() {
        if (boundClaims.isEmpty()) {
            Set<ObjectKey> claims = new HashSet<>();
            plan.keys().scan(ObjectKey.folder(ObjectKey.VOLUMES), stored -> ObjectFacts.of(stored.getKey(), stored.getValue())
                    .filter(volume -> !volume.isMarked()).flatMap(EncryptedValues::claimOf).ifPresent(claims::add));
            plan.objects().stream().filter(object -> object.key().is(ObjectKey.VOLUMES) && plan.live(object.key()).isEmpty())
                    .forEach(volume -> claimOf(volume.last()).ifPresent(claims::add));
            boundClaims = Optional.of(claims);
        }
        return boundClaims.get();
    }

    private static Optional<ObjectKey> claimOf(ObjectFacts volume) {
        return volume.volume().filter(state -> !state.isReclaimed()).flatMap(_ -> volume.link()).map(ObjectFacts.Link::key);
    }
}
