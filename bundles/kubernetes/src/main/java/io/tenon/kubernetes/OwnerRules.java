package io.tenon.kubernetes;

import com.google.protobuf.ByteString;
import io.tenon.api.history.RestoreItem.Detail;
import io.tenon.kubernetes.PlannedObject.State;
import io.tenon.kubernetes.object.Fields;
import io.tenon.kubernetes.object.ObjectFacts;
import io.tenon.kubernetes.object.ObjectKey;
import io.tenon.kubernetes.object.ObjectUpdate;
import io.tenon.spi.history.KeyInterpreter.KeyReader;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Lets an object come back only if its Namespace, its CRD and an owner exist. Used once, by one thread. */
final class OwnerRules {
    private final OwnerKeys ownerKeys = new OwnerKeys();
    private final PlanContext plan;

    OwnerRules(PlanContext plan) {
        this.plan = plan;
    }

    void checkContainers(PlannedObject object) {
        for (ObjectKey key : object.key().containers().toList()) {
            plan.candidate(key).ifPresent(plan::decide);
            Optional<ObjectFacts> present = plan.liveContainer(key);
            String title = (key.is(ObjectKey.NAMESPACES) ? "its namespace " : "its CRD ") + key.name();
            // Without a cluster there are no controllers, and the operator may restore the keys in any order.
            boolean isMissing = present.isEmpty() && plan.candidate(key).map(planned -> planned.state() == State.OMITTED).orElse(plan.isCluster());
            if (present.filter(ObjectFacts::isMarked).isPresent()) {
                object.conflict(title + " is being deleted; " + (object.key().is(ObjectKey.CLAIMS) ? plan.volumeAdvice(key) : "")
                        + "repeat this command when it is gone");
            } else if (isMissing) {
                object.conflict(title + " does not exist; restore or create it first");
            } else if (isCreatedWithNamespace(object.key())) {
                object.follow(plan.candidate(key));
            }
        }
    }

    /** Controllers create these as soon as they see a Namespace. */
    static boolean isCreatedWithNamespace(ObjectKey key) {
        return key.is("serviceaccounts") && key.name().equals("default") || key.is("configmaps") && key.name().equals("kube-root-ca.crt");
    }

    void checkOwners(PlannedObject object) {
        boolean hasOwner = object.facts().owners().isEmpty();
        for (ObjectFacts.Owner owner : object.facts().owners()) {
            List<ObjectKey> possible = plan.withUid(owner.uid()).map(planned -> List.of(planned.key()))
                    .orElseGet(() -> ownerKeys.of(object.key(), owner, new WithCandidates()));
            // The garbage collector leaves an object alone if it does not know the kind of an owner.
            hasOwner |= possible.isEmpty();
            for (ObjectKey key : possible) {
                if (plan.willExist(key, owner.uid())) {
                    hasOwner = true;
                    object.follow(plan.candidate(key));
                }
            }
        }
        if (!hasOwner && object.item().detail() == Detail.RESCUE) {
            object.adjust(ObjectUpdate::withoutOwners);
        } else if (!hasOwner && plan.isCluster()) {
            ObjectFacts.Owner owner = object.facts().owners().getFirst();
            object.conflict("its owner " + owner.kind() + " " + owner.name() + " is not restored or is a new object, so the garbage collector would delete it");
        }
    }

    /** Kubernetes deletes the token of a ServiceAccount that has another uid now. */
    void checkAccount(PlannedObject secret) {
        Fields fields = secret.key().is("secrets") ? Fields.of(secret.value().get()) : Fields.NONE;
        if (!fields.text("type").equals("kubernetes.io/service-account-token")) {
            return;
        }
        Fields annotations = fields.at("metadata.annotations");
        ObjectKey account = new ObjectKey("serviceaccounts", secret.key().namespace(), annotations.member("kubernetes.io/service-account.name").text());
        if (plan.live(account).filter(now -> !now.mayHaveUid(annotations.member("kubernetes.io/service-account.uid").text())).isPresent()) {
            secret.conflict("its ServiceAccount was created again, so Kubernetes would delete this token. Create a new token"
                    + (isCreatedWithNamespace(account) ? "" : "; or delete that account, which ends its new tokens, and run undo --since without an end"),
                    isCreatedWithNamespace(account) ? Detail.NONE : Detail.NEEDS_LONGER_SPAN);
        }
    }

    /** The keyspace with the objects of this restore. The key of an encrypted owner follows from its CRD, which may be among them. */
    private final class WithCandidates implements KeyReader {

        @Override
        public Optional<KeyValue> get(ByteString key) {
            return plan.keys().get(key).or(() -> ObjectKey.of(key).flatMap(plan::candidate).map(this::stored));
        }

        @Override
        public void scan(ByteString prefix, Consumer<KeyValue> visitor) {
            plan.keys().scan(prefix, visitor);
            plan.objects().stream().filter(object -> object.key().bytes().startsWith(prefix)).map(this::stored).forEach(visitor);
        }

        private KeyValue stored(PlannedObject object) {
            return KeyValue.newBuilder().setKey(object.key().bytes()).setValue(object.value().get()).build();
        }
    }
}
