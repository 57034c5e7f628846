package io.tenon.kubernetes;

import com.google.protobuf.ByteString;
import io.tenon.api.history.DecodedValue;
import io.tenon.api.history.RestoreItem;
import io.tenon.api.history.RestoreRequest;
import io.tenon.api.kv.KeyPrefix;
import io.tenon.kubernetes.object.HelmRecord;
import io.tenon.kubernetes.object.MalformedObjectException;
import io.tenon.kubernetes.object.ObjectFacts;
import io.tenon.kubernetes.object.ObjectKey;
import io.tenon.kubernetes.object.ObjectTexts;
import io.tenon.kubernetes.object.ObjectUpdate;
import io.tenon.kubernetes.object.StoredObject;
import io.tenon.spi.history.KeyInterpreter;
import io.tenon.spi.history.RestorePlan;
import io.tenon.spi.history.UndoTask;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.osgi.service.component.annotations.Component;

/** Lets the bundle {@code history} undo deletions in Kubernetes. Thread-safe. */
@Component(service = KeyInterpreter.class)
public final class KubernetesInterpreter implements KeyInterpreter {
    private static final ByteString PREFIX = ByteString.copyFromUtf8(ObjectKey.PREFIX);
    /** Every cluster has this Namespace, which kube-apiserver creates and does not delete. */
    private static final ByteString DEFAULT_NAMESPACE = ByteString.copyFromUtf8(ObjectKey.NAMESPACES + "/default");
    /** Most writes of a cluster go to these, and reading them again at each compaction would cost more than their clean versions are worth. In key order. */
    private static final List<String> BUSY = List.of("endpointslices", "events", "leases", "masterleases", "minions", ObjectKey.PODS, ObjectKey.ENDPOINTS);
    /** The beginnings of protobuf, of encrypted values, and of CBOR. */
    private static final List<ByteString> MAGICS = List.of(ByteString.copyFromUtf8("k8s\0"), ByteString.copyFromUtf8("k8s:enc:"), ByteString.fromHex("d9d9f7"));

    private final DeletionCauses causes = new DeletionCauses();
    private final ObjectTexts texts = new ObjectTexts();

    @Override
    public ByteString prefix() {
        return PREFIX;
    }

    @Override
    public Optional<ByteString> installationKey() {
        return Optional.of(DEFAULT_NAMESPACE);
    }

    @Override
    public Optional<String> kind(KeyValue stored) {
        return ObjectFacts.of(stored.getKey(), stored.getValue()).map(ObjectFacts::kind);
    }

    @Override
    public Phase phase(KeyValue stored) {
        if (HelmRecord.of(stored.getKey()).isPresent() && HelmRecord.status(stored.getValue()).equals(HelmRecord.UNINSTALLING)) {
            return Phase.BEING_DELETED;
        }
        try {
            return StoredObject.encryption(stored.getValue()).isPresent() ? Phase.UNKNOWN
                    : StoredObject.of(stored.getValue()).filter(StoredObject::isMarked).isPresent() ? Phase.BEING_DELETED : Phase.LIVE;
        } catch (MalformedObjectException malformed) {
            // Kubernetes did not write this value, and will not delete it.
            return Phase.LIVE;
        }
    }

    @Override
    public List<KeyRange> slowlyDeleted(KeyReader keys) {
        return isCluster(keys) ? allBut(BUSY) : List.of();
    }

    @Override
    public List<KeyRange> followed(KeyReader keys) {
        return isCluster(keys) ? allBut(Retentions.NEVER_RESTORED) : List.of();
    }

    @Override
    public Retention retention(KeyValue stored) {
        return Retentions.of(stored);
    }

    /** Helm changes only the status of its records, whose content stays in the store, and an undo of a release needs that status. */
    @Override
    public boolean isPlainSecret(KeyValue stored) {
        return ObjectKey.of(stored.getKey()).filter(key -> key.is("secrets")).isPresent() && StoredObject.encryption(stored.getValue()).isEmpty()
                && HelmRecord.of(stored.getKey()).isEmpty();
    }

    /** @param resources in key order */
    private static List<KeyRange> allBut(List<String> resources) {
        List<KeyRange> ranges = new ArrayList<>();
        ByteString from = PREFIX;
        for (String busy : resources) {
            ranges.add(new KeyRange(from, ObjectKey.folder(busy)));
            from = KeyPrefix.end(ObjectKey.folder(busy));
        }
        ranges.add(new KeyRange(from, KeyPrefix.end(PREFIX)));
        return ranges;
    }

    /** To keep an earlier version of every encrypted object would keep every rotated Secret. */
    @Override
    public boolean mayBeInDeletion(KeyValue stored, KeyReader keys) {
        return switch (phase(stored)) {
            case LIVE -> false;
            case BEING_DELETED -> true;
            case UNKNOWN -> ObjectKey.of(stored.getKey()).filter(key -> key.isContainer() || key.containers()
                    .flatMap(container -> keys.get(container.bytes()).stream()).anyMatch(container -> phase(container) == Phase.BEING_DELETED)).isPresent();
        };
    }

    static boolean isCluster(KeyReader keys) {
        return keys.get(PREFIX.concat(DEFAULT_NAMESPACE)).isPresent();
    }

    @Override
    public Optional<Action> action(KeyValue deleted, KeyReader before) {
        return causes.of(deleted, before);
    }

    @Override
    public boolean isRoutine(KeyValue deleted, KeyReader before) {
        return causes.isCleanup(deleted);
    }

    /** The API servers agree on their compactions by the first key, and renew their addresses in the folders every few seconds. */
    @Override
    public Set<ByteString> privatePrefixes() {
        return Set.of(ByteString.copyFromUtf8("compact_rev_key"), ByteString.copyFromUtf8("/registry/masterleases/"),
                ByteString.copyFromUtf8("/registry/peerserverleases/"));
    }

    @Override
    public boolean isInNamespace(KeyValue stored, String namespace) {
        return ObjectKey.of(stored.getKey()).filter(key -> {
            if (key.is(ObjectKey.VOLUMES) || key.is(ObjectKey.IP_ADDRESSES)) {
                return ObjectFacts.of(stored.getKey(), stored.getValue()).flatMap(ObjectFacts::link).filter(link -> link.key().namespace().equals(namespace))
                        .isPresent();
            }
            return (key.is(ObjectKey.NAMESPACES) ? key.name() : key.namespace()).equals(namespace);
        }).isPresent();
    }

    @Override
    public boolean isInRelease(KeyValue stored, String namespace, String name) {
        return HelmRecord.of(stored.getKey()).map(HelmRecord::release).or(() -> HelmRecord.Release.of(stored.getValue()))
                .or(() -> ObjectKey.of(stored.getKey()).flatMap(key -> HelmRecord.Release.byLabel(key, stored.getValue())))
                .filter(release -> release.name().equals(name) && (namespace.isEmpty() || release.namespace().equals(namespace))).isPresent();
    }

    /** A chart can also install objects outside of its release's namespace, but to suspect all of them would make every undo of a release fail. */
    @Override
    public boolean mayBeInRelease(KeyValue stored, String namespace, String name) {
        boolean isHidden = StoredObject.encryption(stored.getValue()).isPresent() && HelmRecord.of(stored.getKey()).isEmpty();
        return isInRelease(stored, namespace, name) || isHidden && ObjectKey.of(stored.getKey())
                .filter(key -> namespace.isEmpty() || key.namespace().isEmpty() || key.namespace().equals(namespace)).isPresent();
    }

    @Override
    public RestorePlan plan(RestorePlan.Task task, KeyReader now) {
        return new HelmReleases(now).plan(task, others -> new RestorePlanner(others, now).plan());
    }

    /** Goes by the value alone, because kube-apiserver may run with another {@code --etcd-prefix}. */
    @Override
    public boolean needsOwnRevision(KeyValue stored) {
        return isObject(stored.getValue(), _ -> true);
    }

    /**
     * Calico and other programs store JSON with the same fields. But kube-apiserver gives each object a UID, and each custom resource a generation. The groups
     * of the built-in kinds have no dot, or end with {@code .k8s.io}.
     */
    @Override
    public boolean isOwnValue(ByteString value) {
        return isObject(value, object -> !object.metadata().text("uid").isEmpty()
                && (!object.metadata().text("generation").isEmpty() || !object.apiVersion().contains(".") || object.apiVersion().contains(".k8s.io/")));
    }

    /** @param countsAsJson asked for an object in JSON */
    private static boolean isObject(ByteString value, Predicate<StoredObject> countsAsJson) {
        try {
            return MAGICS.stream().anyMatch(value::startsWith) || StoredObject.of(value).filter(countsAsJson).isPresent();
        } catch (MalformedObjectException malformed) {
            // Kubernetes did not write this value.
            return false;
        }
    }

    /** Each resource has a watch of its own. */
    @Override
    public boolean sharesRevision(ByteString first, ByteString second) {
        return ObjectKey.of(first).filter(key -> key.is("deployments")).isPresent() && ObjectKey.of(second).filter(key -> key.is("replicasets")).isPresent();
    }

    @Override
    public RestorePlan planUndo(UndoTask task, KeyReader now) {
        return task.created() == RestoreRequest.Created.DELETE ? new CreatedObjects(task, now).plan(others -> planUndo(others, now))
                : new HelmReleases(now).planUndo(task, others -> new RestorePlanner(others, now).plan());
    }

    @Override
    public List<RestoreItem> differences(UndoTask task, KeyReader now) {
        return new TargetComparison(task, now).differences();
    }

    @Override
    public Optional<String> delay(ByteString key, Supplier<ByteString> value, KeyReader now) {
        return AdmissionWebhooks.delay(key, value, now);
    }

    @Override
    public List<String> risks(List<RestoreItem> written) {
        return PlanRisks.of(written);
    }

    @Override
    public List<String> comparableTexts(KeyValue before, KeyValue after) {
        return texts.comparable(before.getKey(), before.getValue(), after.getValue());
    }

    @Override
    public Change change(KeyValue before, KeyValue after) {
        return ObjectKey.of(after.getKey()).map(key -> ObjectUpdate.change(key, before.getValue(), after.getValue()))
                .orElseGet(() -> KeyInterpreter.super.change(before, after));
    }

    @Override
    public Optional<String> lostChange(KeyValue written, KeyValue present) {
        return LostChanges.of(present.getKey(), written.getValue(), present.getValue());
    }

    @Override
    public Optional<DecodedValue> decode(ByteString value) {
        return texts.decode(value);
    }

    @Override
    public Optional<String> summarize(ByteString value) {
        return ObjectTexts.summarize(value);
    }
}
