package io.tenon.kubernetes.object;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The key of an object: {@code /registry/<resource>/[<namespace>/]<name>}.
 *
 * @param resource  its folder, such as {@code secrets}, {@code services/specs} or {@code example.com/widgets}
 * @param namespace empty for a cluster-wide object
 */
public record ObjectKey(String resource, String namespace, String name) {
    public static final String PREFIX = "/registry/";
    public static final String NAMESPACES = "namespaces";
    public static final String CRDS = "apiextensions.k8s.io/customresourcedefinitions";
    public static final String API_SERVICES = "apiregistration.k8s.io/apiservices";
    public static final String SERVICES = "services/specs";
    public static final String ENDPOINTS = "services/endpoints";
    public static final String IP_ADDRESSES = "ipaddresses";
    public static final String VOLUMES = "persistentvolumes";
    public static final String CLAIMS = "persistentvolumeclaims";
    public static final String PODS = "pods";
    /** The Service of kube-apiserver, which gets an address that no other one gets. */
    public static final ObjectKey API_SERVER_SERVICE = new ObjectKey(SERVICES, "default", "kubernetes");
    /** A namespace and a name have 63 and 253 characters, and so have a resource and its group. */
    private static final int MAX_BYTES = 1 << 10;
    /** The kinds whose folder is not their plural. */
    private static final Map<String, String> IRREGULAR = Map.of("Node", "minions", "Service", SERVICES, "Endpoints", ENDPOINTS,
            "ReplicationController", "controllers", "Ingress", "ingress", "CustomResourceDefinition", CRDS, "APIService", API_SERVICES);
    /** To name the kind of an encrypted object. */
    private static final List<String> COMMON_KINDS = List.of("Secret", "ConfigMap", "Namespace", "ServiceAccount", "Service", "Endpoints", "Pod", "Node",
            "Deployment", "ReplicaSet", "StatefulSet", "DaemonSet", "Job", "CronJob", "Ingress", "PersistentVolume", "PersistentVolumeClaim", "Role",
            "RoleBinding", "ClusterRole", "ClusterRoleBinding", "Event", "Lease", "CustomResourceDefinition");

    /** Empty for a key of another form. */
    public static Optional<ObjectKey> of(ByteString key) {
        if (key.size() > MAX_BYTES || !key.isValidUtf8() || !key.toStringUtf8().startsWith(PREFIX)) {
            return Optional.empty();
        }
        List<String> names = List.of(key.toStringUtf8().substring(PREFIX.length()).split("/", -1));
        int folders = names.getFirst().contains(".") || names.getFirst().equals("services") ? 2 : 1;
        int rest = names.size() - folders;
        return rest < 1 || rest > 2 || names.contains("") ? Optional.empty()
                : Optional.of(new ObjectKey(String.join("/", names.subList(0, folders)), rest == 2 ? names.get(folders) : "", names.getLast()));
    }

    public static ObjectKey clusterWide(String resource, String name) {
        return new ObjectKey(resource, "", name);
    }

    /** The prefix of all keys of a resource. */
    public static ByteString folder(String resource) {
        return ByteString.copyFromUtf8(PREFIX + resource + "/");
    }

    /** The folder of one of Kubernetes' own kinds. */
    public static String resourceOf(String kind) {
        return IRREGULAR.getOrDefault(kind, plural(kind).toLowerCase(Locale.ROOT));
    }

    /** By the rules of English, which most kinds follow. */
    public static String plural(String kind) {
        if (kind.matches(".*[^aeiou]y")) {
            return kind.substring(0, kind.length() - 1) + "ies";
        }
        return kind + (kind.matches(".*(s|x|z|ch|sh)") ? "es" : "s");
    }

    public ByteString bytes() {
        return ByteString.copyFromUtf8(PREFIX + resource + "/" + path());
    }

    /** The name as kubectl's users know it: {@code shop/web}. */
    public String path() {
        return namespace.isEmpty() ? name : namespace + "/" + name;
    }

    public boolean is(String other) {
        return resource.equals(other);
    }

    /** The kind as far as the key tells it; otherwise the resource. */
    public String guessKind() {
        return COMMON_KINDS.stream().filter(kind -> resourceOf(kind).equals(resource)).findFirst().orElse(resource.substring(resource.indexOf('/') + 1));
    }

    /** The key of the Namespace that has this object. */
    public Optional<ObjectKey> namespaceKey() {
        return namespace.isEmpty() ? Optional.empty() : Optional.of(clusterWide(NAMESPACES, namespace));
    }

    /** The key of the CRD, if this is a custom resource. */
    public Optional<ObjectKey> definitionKey() {
        int slash = resource.indexOf('/');
        return slash < 0 || is(CRDS) || is(API_SERVICES) || resource.startsWith("services/") ? Optional.empty()
                : Optional.of(clusterWide(CRDS, resource.substring(slash + 1) + "." + resource.substring(0, slash)));
    }

    /** Whether the deletion of this object deletes all objects in it: it is a Namespace or a CRD. */
    public boolean isContainer() {
        return is(NAMESPACES) || is(CRDS);
    }

    /** The keys of its Namespace and its CRD. */
    public Stream<ObjectKey> containers() {
        return Stream.concat(namespaceKey().stream(), definitionKey().stream());
    }
}
