package io.tenon.kubernetes;

import io.tenon.api.history.RestoreItem.Detail;
import io.tenon.api.history.RestoreItem.Outcome;
import io.tenon.kubernetes.object.ObjectFacts;
import io.tenon.kubernetes.object.ObjectKey;
import java.util.List;
import java.util.Optional;

/** Keeps claims with their volumes, and IPAddresses and Endpoints with their Services. Used once, by one thread. */
final class VolumeRules {
    /** Whether a claim of this restore is not written; empty until that is needed. */
    private Optional<Boolean> claimIsLacking = Optional.empty();
    private final PlanContext plan;

    VolumeRules(PlanContext plan) {
        this.plan = plan;
    }

    void checkLink(PlannedObject object) {
        if (object.item().detail() == Detail.RESCUE) {
            return; // Its binding stays as it is.
        }
        if (object.key().is(ObjectKey.CLAIMS)) {
            object.facts().link().flatMap(link -> volumeObstacle(object.facts(), link.key())).ifPresent(object::conflict);
        } else if (object.key().is(ObjectKey.VOLUMES) && plan.live(object.key()).isEmpty() && isReclaimed(object)) {
            object.conflict("Kubernetes has reclaimed its storage");
        } else if (object.key().is(ObjectKey.VOLUMES) && object.facts().isEncrypted() && lacksClaim()) {
            object.conflict("it is encrypted, and may belong to a claim that is not restored; Kubernetes could then delete its storage");
        } else if (object.facts().link().isPresent()) {
            ObjectFacts.Link link = object.facts().link().get();
            boolean willExist = plan.willExist(link.key(), link.uid());
            if (willExist && object.key().is(ObjectKey.IP_ADDRESSES) && !willHaveAddress(link.key(), object.key().name())) {
                object.dismiss("its Service has another address now");
            } else if (willExist) {
                object.follow(plan.candidate(link.key()));
                if (object.facts().volume().filter(volume -> !volume.isRetained()).isPresent()
                        && plan.candidate(link.key()).filter(PlannedObject::isWritten).isPresent()) {
                    // Both are in one transaction. If a new claim takes the name first, the volume must not come back alone.
                    object.requireAbsent(link.key());
                }
            } else if (object.key().is(ObjectKey.IP_ADDRESSES)) {
                object.leaveOut("its Service is not restored");
            } else if (object.facts().volume().filter(volume -> !volume.isRetained()).isPresent()) {
                object.conflict("its claim " + link.key().path() + " is not restored, so Kubernetes would delete its storage");
            }
        }
    }

    private boolean willHaveAddress(ObjectKey service, String address) {
        return plan.candidate(service).filter(PlannedObject::isWritten).map(PlannedObject::facts).or(() -> plan.live(service))
                .map(facts -> facts.isEncrypted() || facts.addresses().contains(address)).orElse(true);
    }

    private boolean lacksClaim() {
        if (claimIsLacking.isEmpty()) {
            List<PlannedObject> claims = plan.objects().stream().filter(object -> object.key().is(ObjectKey.CLAIMS)).toList();
            claims.forEach(plan::decide);
            claimIsLacking = Optional.of(claims.stream().anyMatch(claim -> !claim.isWritten() && claim.item().outcome() != Outcome.UNCHANGED));
        }
        return claimIsLacking.get();
    }

    /** For a volume that is absent now. If only its namespace was lost since a snapshot, Kubernetes has followed the reclaim policy. */
    private boolean isReclaimed(PlannedObject volume) {
        return volume.last().volume().filter(state -> state.isReclaimed() || !state.isRetained() && plan.task().namespace().isPresent()).isPresent();
    }

    /** Why a claim would not get its data back. */
    Optional<String> volumeObstacle(ObjectFacts claim, ObjectKey volumeKey) {
        String title = "its volume " + volumeKey.name();
        Optional<ObjectFacts> present = plan.live(volumeKey);
        if (present.isEmpty()) {
            return plan.candidate(volumeKey).isEmpty() ? Optional.of(title + " does not exist, and is not in this restore")
                    : plan.candidate(volumeKey).filter(this::isReclaimed).map(_ -> "Kubernetes has reclaimed the storage of " + title);
        }
        ObjectFacts volume = present.get();
        if (volume.isMarked() || volume.volume().filter(ObjectFacts.Volume::isReclaimed).isPresent()) {
            return Optional.of(title + " is being deleted");
        }
        if (volume.link().filter(link -> !link.key().equals(claim.key()) || !claim.mayHaveUid(link.uid())).isPresent()) {
            return Optional.of(title + " belongs to a newer claim now, " + volume.link().get().key().path());
        }
        return Optional.empty();
    }
}
