package io.tenon.kubernetes;

import io.tenon.kubernetes.object.Fields;
import io.tenon.kubernetes.object.MalformedObjectException;
import io.tenon.kubernetes.object.ObjectFacts;
import io.tenon.kubernetes.object.ObjectKey;
import io.tenon.kubernetes.object.StoredObject;
import io.tenon.spi.history.KeyInterpreter.KeyReader;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the key of an owner, whose reference has only its kind and name. Remembers the CRDs that it has seen. Used by one thread at a time. */
final class OwnerKeys {
    /** The groups with a dot whose objects kube-apiserver serves itself. */
    private static final Set<String> OWN_GROUPS = Set.of("admissionregistration.k8s.io", "apiextensions.k8s.io", "apiregistration.k8s.io",
            "certificates.k8s.io", "coordination.k8s.io", "discovery.k8s.io", "flowcontrol.apiserver.k8s.io", "networking.k8s.io", "node.k8s.io",
            "rbac.authorization.k8s.io", "resource.k8s.io", "scheduling.k8s.io", "storage.k8s.io");
    /** Of a group with a kind or a resource. */
    private static final int MAX_NAME_CHARACTERS = 320;
    private static final int MAX_DEFINITIONS = 5_000;

    /** The resources of all CRDs by group and kind; empty until a kind has an irregular plural. */
    private Optional<Map<String, String>> defined = Optional.empty();

    /** The keys that the owner may have, in the dependent's namespace or cluster-wide. Empty if its kind is not known. */
    List<ObjectKey> of(ObjectKey dependent, ObjectFacts.Owner owner, KeyReader keys) {
        return resource(owner, keys).stream().flatMap(resource -> Stream.of(new ObjectKey(resource, dependent.namespace(), owner.name()),
                ObjectKey.clusterWide(resource, owner.name()))).distinct().toList();
    }

    private Optional<String> resource(ObjectFacts.Owner owner, KeyReader keys) {
        String group = owner.apiVersion().substring(0, Math.max(0, owner.apiVersion().indexOf('/')));
        if (!group.contains(".") || OWN_GROUPS.contains(group)) {
            return Optional.of(ObjectKey.resourceOf(owner.kind()));
        }
        String plural = ObjectKey.plural(owner.kind()).toLowerCase(Locale.ROOT);
        if (keys.get(ObjectKey.clusterWide(ObjectKey.CRDS, plural + "." + group).bytes()).isPresent()) {
            return Optional.of(group + "/" + plural);
        }
        if (defined.isEmpty()) {
            defined = Optional.of(readDefinitions(keys));
        }
        return Optional.ofNullable(defined.get().get(group + "/" + owner.kind()));
    }

    private static Map<String, String> readDefinitions(KeyReader keys) {
        Map<String, String> resources = new HashMap<>();
        keys.scan(ObjectKey.folder(ObjectKey.CRDS), stored -> {
            try {
                Fields spec = StoredObject.of(stored.getValue()).map(object -> object.decode().fields().at("spec")).orElse(Fields.NONE);
                String kind = spec.text("group") + "/" + spec.text("names.kind");
                String resource = spec.text("group") + "/" + spec.text("names.plural");
                if (Math.max(kind.length(), resource.length()) <= MAX_NAME_CHARACTERS && resources.size() < MAX_DEFINITIONS) {
                    resources.put(kind, resource);
                }
            } catch (MalformedObjectException unreadable) {
                // Its kind stays unknown, like that of an encrypted CRD.
            }
        });
        return resources;
    }
}
