package io.tenon.top;

import com.google.protobuf.ByteString;
import io.tenon.api.kv.KeyPrefix;
import io.tenon.commands.KeyText;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Groups keys by prefix. A prefix is a string with one character for each byte, so it never refers to the memory of a request. Any thread may call it. */
final class Prefixes {
    static final int MAX_BYTES = 128;
    /** Limits the prefix of a key without a folder. */
    private static final int MAX_WORD_BYTES = 32;
    private static final String REGISTRY = "/registry/";
    private static final String KUBERNETES_IO = "/kubernetes.io/";
    private static final String SERVICES = "services/";
    /** The folders whose names are not those that kubectl's users know. */
    private static final Map<String, String> IRREGULAR = Map.of("minions", "nodes", "services/specs", "services", "services/endpoints", "endpoints",
            "controllers", "replicationcontrollers", "ingress", "ingresses");
    /** The most folders in an {@code --etcd-prefix} that is recognized. */
    private static final int MAX_ROOT_FOLDERS = 4;
    /** Folders that identify Kubernetes below any root. */
    private static final Set<String> DISTINCTIVE = Set.of("pods", "minions", "configmaps", "replicasets", "statefulsets", "daemonsets", "controllerrevisions",
            "endpointslices", "masterleases", "serviceaccounts", "clusterroles", "clusterrolebindings", "rolebindings", "persistentvolumes",
            "persistentvolumeclaims", "storageclasses", "volumeattachments", "csinodes", "csidrivers", "csistoragecapacities", "horizontalpodautoscalers",
            "poddisruptionbudgets", "podtemplates", "limitranges", "resourcequotas", "networkpolicies", "ingressclasses", "priorityclasses", "runtimeclasses",
            "flowschemas", "prioritylevelconfigurations", "certificatesigningrequests", "mutatingwebhookconfigurations", "validatingwebhookconfigurations",
            "validatingadmissionpolicies", "validatingadmissionpolicybindings", "resourceclaims", "resourceslices", "servicecidrs");
    /** Folders of Kubernetes that other applications have too, as in {@code /app/jobs/1}. */
    private static final Set<String> AMBIGUOUS = Set.of("secrets", "events", "leases", "jobs", "cronjobs", "deployments", "namespaces", "roles", "ingress",
            "controllers", "ranges", "ipaddresses");

    private Prefixes() {
    }

    /**
     * Returns the first two folders that contain the whole range, or the folder of a resource of Kubernetes. Without a folder it returns the leading word, so
     * that {@code job17} and {@code job18} count together. The time does not depend on the length of the key.
     */
    static String of(ByteString key, ByteString rangeEnd) {
        String shared = key.substring(0, sharedBytes(key, rangeEnd)).toString(StandardCharsets.ISO_8859_1);
        int first = shared.indexOf('/', 1) + 1;
        if (first == 0) {
            return leadingWord(shared);
        }
        int second = shared.indexOf('/', first) + 1;
        if (second == 0) {
            return shared.substring(0, first);
        }
        int root = rootLength(shared);
        if (root == 0) {
            return shared.substring(0, second);
        }
        int end = shared.indexOf('/', root) + 1;
        boolean isGroup = shared.indexOf('.', root, end) >= 0 || shared.startsWith(SERVICES, root);
        return shared.substring(0, isGroup ? Math.max(end, shared.indexOf('/', end) + 1) : end);
    }

    /** The length of the root, which is kube-apiserver's {@code --etcd-prefix} with a final slash; 0 if the key does not look like one of Kubernetes. */
    private static int rootLength(String key) {
        if (key.startsWith(REGISTRY)) {
            return REGISTRY.length();
        }
        int root = key.startsWith("/") ? key.indexOf('/', 1) + 1 : 0;
        for (int folders = 1; root > 0 && folders <= MAX_ROOT_FOLDERS; folders++) {
            int end = key.indexOf('/', root);
            if (end < 0) {
                return 0;
            }
            String folder = key.substring(root, end);
            if (DISTINCTIVE.contains(folder) || folder.endsWith(".k8s.io") || key.startsWith("services/specs/", root)
                    || key.startsWith("services/endpoints/", root)) {
                return root;
            }
            boolean isUsualRoot = key.startsWith(REGISTRY, root - REGISTRY.length()) || key.startsWith(KUBERNETES_IO, root - KUBERNETES_IO.length());
            if (isUsualRoot && (AMBIGUOUS.contains(folder) || folder.contains("."))) {
                return root;
            }
            root = end + 1;
        }
        return 0;
    }

    /** How many bytes all keys of the range have in common, up to {@link #MAX_BYTES}. */
    private static int sharedBytes(ByteString key, ByteString rangeEnd) {
        int limit = Math.min(key.size(), MAX_BYTES);
        if (rangeEnd.isEmpty()) {
            return limit;
        }
        if (rangeEnd.equals(KeyPrefix.UNBOUNDED)) {
            return 0;
        }
        int same = 0;
        while (same < limit && same < rangeEnd.size() && key.byteAt(same) == rangeEnd.byteAt(same)) {
            same++;
        }
        boolean endsAfterPrefix = same < limit && rangeEnd.size() == same + 1 && rangeEnd.byteAt(same) == (byte) (key.byteAt(same) + 1);
        return endsAfterPrefix ? same + 1 : same;
    }

    private static String leadingWord(String key) {
        int length = 0;
        while (length < Math.min(key.length(), MAX_WORD_BYTES) && isOfWord(key.charAt(length))) {
            length++;
        }
        return key.substring(0, length);
    }

    private static boolean isOfWord(char character) {
        return character >= 'a' && character <= 'z' || character >= 'A' && character <= 'Z' || "/_-.".indexOf(character) >= 0;
    }

    /** The prefix as the shell prints keys. */
    static String printable(String prefix) {
        return KeyText.of(ByteString.copyFrom(prefix, StandardCharsets.ISO_8859_1));
    }

    /**
     * The resource of Kubernetes below a prefix that {@link #of} has returned, such as {@code pods} or {@code widgets.example.com}. Another root than
     * {@code /registry} is part of the name, as in {@code pods in /tenant-a}, because the shell prints the name in the place of the prefix.
     */
    static Optional<String> resource(String prefix) {
        int root = rootLength(prefix);
        if (root == 0 || prefix.length() <= root + 1) {
            return Optional.empty();
        }
        String folder = printable(prefix.substring(root, prefix.length() - 1));
        int slash = folder.indexOf('/');
        if (slash < 0 && folder.contains(".")) {
            return Optional.empty(); // a whole group
        }
        String name = IRREGULAR.getOrDefault(folder, slash < 0 ? folder : folder.substring(slash + 1) + "." + folder.substring(0, slash));
        return Optional.of(prefix.startsWith(REGISTRY) ? name : name + " in " + printable(prefix.substring(0, root - 1)));
    }
}
