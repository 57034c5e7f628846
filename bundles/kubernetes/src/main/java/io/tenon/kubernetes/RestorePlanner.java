package io.tenon.kubernetes;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.api.history.RestoreItem;
import io.tenon.api.history.RestoreItem.Outcome;
import io.tenon.kubernetes.PlannedObject.State;
import io.tenon.kubernetes.object.ObjectFacts;
import io.tenon.kubernetes.object.ObjectKey;
import io.tenon.kubernetes.object.StoredObject;
import io.tenon.kubernetes.object.StoredObject.MetadataMap;
import io.tenon.spi.history.KeyInterpreter.KeyReader;
import io.tenon.spi.history.RestorePlan;
import io.tenon.spi.history.RestorePlan.Purpose;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which objects of a restore are written. An object is written only if it will stay and do no harm while the controllers run; ADR 50 has the reason for
 * each rule. Used once, by one thread.
 */
final class RestorePlanner {
    private static final Map<String, String> NEVER_RESTORED = Map.of("events", "events are not restored", "leases", "its holder creates it again",
            "masterleases", "kube-apiserver creates it again", "peerserverleases", "kube-apiserver creates it again");
    /** These describe the world outside of the store, which does not go back. */
    private static final Set<String> NOT_ROLLED_BACK = Set.of(ObjectKey.PODS, ObjectKey.CLAIMS, ObjectKey.VOLUMES, ObjectKey.IP_ADDRESSES, "minions", "ranges",
            "volumeattachments", "endpointslices", "jobs");
    /** Nothing depends on the uid of these, so one that was created again can get its old content. */
    private static final Set<String> PLAIN_DATA = Set.of("configmaps", "secrets");
    private static final int MAX_NAMED_LABELS = 10;
    private static final long MAX_FACTS_BYTES = Runtime.getRuntime().maxMemory() / 8;
    /** Owners beyond it are taken to exist. */
    private static final int MAX_OWNER_DEPTH = 100;

    private final RestorePlan.Task task;
    private final KeyReader keys;
    private final Map<ObjectKey, PlannedObject> objects = new LinkedHashMap<>();
    private final Map<String, PlannedObject> byUid = new HashMap<>();
    /** The Namespaces and CRDs as they are now. Thousands of objects ask for the same ones. */
    private final Map<ObjectKey, Optional<ObjectFacts>> liveContainers = new HashMap<>();
    private final OwnerKeys ownerKeys = new OwnerKeys();
    private final ServiceAddresses addresses;
    private final List<String> notes = new ArrayList<>();
    private final boolean isCluster;
    /** Whether a claim of this restore is not written; empty until that is needed. */
    private Optional<Boolean> claimIsLacking = Optional.empty();
    private int depth;

    RestorePlanner(RestorePlan.Task task, KeyReader keys) {
        this.task = task;
        this.keys = keys;
        addresses = new ServiceAddresses(keys);
        isCluster = KubernetesInterpreter.isCluster(keys);
        long factsBytes = 0;
        for (RestorePlan.Candidate candidate : task.candidates()) {
            PlannedObject object = new PlannedObject(candidate);
            if (task.purpose() == Purpose.UNDO_DELETION && !object.last().isEncrypted()) {
                object.undoMark();
            }
            objects.put(object.key(), object);
            factsBytes += object.last().listBytes() + object.facts().listBytes();
            if (factsBytes > MAX_FACTS_BYTES) {
                throw Refusal.of(StatusCode.RESOURCE_EXHAUSTED, "more than " + objects.size() + " such objects are too many for the heap; restore them in "
                        + "parts with --only, or start this member with a larger TENON_HEAP").asException();
            }
        }
    }

    RestorePlan plan() {
        refuseTerminatingNamespace();
        if (task.purpose() == Purpose.UNDO_DELETION) {
            objects.values().stream().filter(object -> object.last().isEncrypted()).forEach(this::chooseVersion);
        }
        objects.values().stream().filter(object -> !object.facts().uid().isEmpty()).forEach(object -> byUid.put(object.facts().uid(), object));
        objects.values().forEach(this::decide);
        List<PlannedObject> written = objects.values().stream().filter(PlannedObject::isWritten).toList();
        List<RestorePlan.Write> allocations = addresses.allocate(written);
        addNotes(written);
        List<ByteString> allocated = allocations.stream().map(write -> write.item().key()).toList();
        return new RestorePlan(new WriteOrder(objects).stages(allocations), items(State.KEPT).filter(item -> !allocated.contains(item.key())).toList(),
                items(State.OMITTED).toList(), notes);
    }

    private Stream<RestoreItem> items(State state) {
        return objects.values().stream().filter(object -> object.state() == state).map(PlannedObject::item);
    }

    private Optional<ObjectFacts> live(ObjectKey key) {
        return keys.get(key.bytes()).flatMap(stored -> ObjectFacts.of(stored.getKey(), stored.getValue()));
    }

    private Optional<ObjectFacts> liveContainer(ObjectKey key) {
        return liveContainers.computeIfAbsent(key, this::live);
    }

    /** The namespace controller deletes whatever appears in a terminating namespace. If there are other namespaces too, only its objects are conflicts. */
    private void refuseTerminatingNamespace() {
        List<ObjectKey> namespaces = objects.keySet().stream().flatMap(key -> key.is(ObjectKey.NAMESPACES) ? Stream.of(key) : key.namespaceKey().stream())
                .distinct().limit(2).toList();
        if (namespaces.size() != 1) {
            return;
        }
        String name = namespaces.getFirst().name();
        if (liveContainer(namespaces.getFirst()).filter(ObjectFacts::isMarked).isPresent()) {
            throw refusal("namespace " + name + " is still terminating, and Kubernetes would delete its objects again. 'kubectl describe namespace " + name
                    + "' shows what it waits for; run this command again when the namespace is gone");
        }
        if (task.namespace().isPresent() && candidate(namespaces.getFirst()).filter(old -> old.facts().isMarked()).isPresent()) {
            throw refusal("namespace " + name + " was already terminating at that time; choose an earlier time or snapshot");
        }
    }

    private static RuntimeException refusal(String text) {
        return Refusal.of(StatusCode.FAILED_PRECONDITION, text).asException();
    }

    private Optional<PlannedObject> candidate(ObjectKey key) {
        return Optional.ofNullable(objects.get(key));
    }

    /** The mark of an encrypted object cannot be seen, but it is not older than that of its Namespace or CRD. */
    private void chooseVersion(PlannedObject object) {
        if (object.key().isContainer()) {
            if (!object.markedRevision(task.firstRevision()).map(object::goBackBefore).orElse(false) && live(object.key()).isEmpty()) {
                object.conflict("it is encrypted, and this member has only a version that is marked for deletion; "
                        + "create it with kubectl, and repeat this command");
            }
            return;
        }
        object.key().containers().flatMap(key -> candidate(key).stream()).flatMap(container -> container.markedRevision(task.firstRevision()).stream())
                .findFirst().ifPresent(object::goBackBefore);
    }

    private void decide(PlannedObject object) {
        if (object.state() != State.UNDECIDED || depth >= MAX_OWNER_DEPTH) {
            return;
        }
        object.beginDeciding();
        depth++;
        List<Consumer<PlannedObject>> rules = List.of(RestorePlanner::leaveToController, this::compareWithPresent, this::checkContainers, this::checkOwners,
                this::checkLink, addresses::check);
        rules.forEach(rule -> {
            if (object.state() == State.DECIDING) {
                rule.accept(object);
            }
        });
        depth--;
        object.endDeciding();
    }

    private static void leaveToController(PlannedObject object) {
        ObjectFacts facts = object.facts();
        if (NEVER_RESTORED.containsKey(object.key().resource())) {
            object.leaveOut(NEVER_RESTORED.get(object.key().resource()));
        } else if (object.key().is(ObjectKey.PODS) && facts.isEncrypted()) {
            object.leaveOut("it is encrypted, and taken to have a controller; --raw restores it");
        } else if (facts.isAutomatic() || facts.hasController() && (object.key().is(ObjectKey.PODS) || object.key().is("endpointslices"))) {
            object.leaveOut("its controller creates a new one");
        }
    }

    private void compareWithPresent(PlannedObject object) {
        Optional<KeyValue> stored = keys.get(object.key().bytes());
        if (stored.isEmpty()) {
            return;
        }
        Optional<ObjectFacts> present = ObjectFacts.of(stored.get().getKey(), stored.get().getValue());
        boolean isOther = present.filter(facts -> !object.facts().isEncrypted() && !facts.mayHaveUid(object.facts().uid())).isPresent();
        boolean rollsBack = task.purpose() == Purpose.ROLL_BACK && !NOT_ROLLED_BACK.contains(object.key().resource());
        if (stored.get().getValue().equals(object.value().get())) {
            object.keep(Outcome.UNCHANGED, "it exists with this value");
        } else if (present.filter(ObjectFacts::isMarked).isPresent()) {
            object.conflict("it is still being deleted" + waitsFor(present.get()) + "; repeat this command when it is gone");
        } else if (rollsBack && object.facts().isMarked()) {
            object.keep(Outcome.SKIP, "it was being deleted at that time, and exists now");
        } else if (isOther && object.key().is(ObjectKey.NAMESPACES)) {
            addOldLabels(object, stored.get());
        } else if (isOther && rollsBack && PLAIN_DATA.contains(object.key().resource())) {
            var old = object.value();
            object.replace(() -> StoredObject.of(old.get()).orElseThrow().withUid(present.get().uid()));
            object.overwrite(stored.get().getModRevision(), "it was created again, and keeps its new uid");
        } else if (isOther) {
            object.keep(Outcome.SKIP, "it was created again, and the new object stays");
        } else if (rollsBack) {
            object.overwrite(stored.get().getModRevision(), "");
        } else {
            object.keep(Outcome.SKIP, task.purpose() == Purpose.ROLL_BACK ? "an existing object of this kind is not rolled back"
                    : "it exists with another value");
        }
    }

    private static String waitsFor(ObjectFacts marked) {
        return marked.finalizers().isEmpty() ? "" : " and waits for " + String.join(", ", marked.finalizers());
    }

    /** The labels of a Namespace turn on Pod Security, network policies and sidecars for the objects that come back. */
    private void addOldLabels(PlannedObject namespace, KeyValue present) {
        notes.add("Namespace " + namespace.key().name() + " was created again. It keeps its new uid and its objects, and gets the old ones too.");
        StoredObject old = StoredObject.of(namespace.value().get()).orElseThrow();
        ByteString merged = present.getValue();
        List<String> added = new ArrayList<>();
        for (MetadataMap map : MetadataMap.values()) {
            StoredObject now = StoredObject.of(merged).orElseThrow();
            Map<String, String> missing = new TreeMap<>();
            var entries = old.metadata().member(map.fieldName());
            entries.object().keySet().forEach(name -> missing.put(name, entries.member(name).text()));
            missing.keySet().removeAll(now.metadata().member(map.fieldName()).object().keySet());
            if (!missing.isEmpty()) {
                merged = now.withMore(map, missing);
                added.add(map.fieldName() + " " + missing.keySet().stream().limit(MAX_NAMED_LABELS).collect(Collectors.joining(", ")));
            }
        }
        ByteString value = merged;
        if (added.isEmpty()) {
            namespace.keep(Outcome.SKIP, "it was created again, and has all old labels");
        } else {
            namespace.replace(() -> value);
            namespace.overwrite(present.getModRevision(), "it was created again, and gets its old " + String.join(" and ", added));
        }
    }

    /** Whether an object will exist after the restore, and stay. */
    private boolean willExist(ObjectKey key, String uid) {
        Optional<PlannedObject> planned = candidate(key);
        planned.ifPresent(this::decide);
        return planned.filter(object -> object.state() != State.OMITTED && object.state() != State.KEPT && object.facts().mayHaveUid(uid)).isPresent()
                || live(key).filter(facts -> facts.mayHaveUid(uid) && !facts.isMarked()).isPresent();
    }

    /** Lets a restored object be committed first. */
    private static void follow(PlannedObject object, Optional<PlannedObject> parent) {
        parent.filter(PlannedObject::isWritten).filter(known -> !object.parents().contains(known)).ifPresent(object.parents()::add);
    }

    private void checkContainers(PlannedObject object) {
        for (ObjectKey key : object.key().containers().toList()) {
            candidate(key).ifPresent(this::decide);
            Optional<ObjectFacts> present = liveContainer(key);
            String title = (key.is(ObjectKey.NAMESPACES) ? "its namespace " : "its CRD ") + key.name();
            // Without a cluster there are no controllers, and the operator may restore the keys in any order.
            boolean isMissing = present.isEmpty() && candidate(key).map(planned -> planned.state() == State.OMITTED).orElse(isCluster);
            if (present.filter(ObjectFacts::isMarked).isPresent()) {
                object.conflict(title + " is being deleted; repeat this command when it is gone");
            } else if (isMissing) {
                object.conflict(title + " does not exist; restore or create it first");
            } else if (isCreatedWithNamespace(object.key())) {
                follow(object, candidate(key));
            }
        }
    }

    /** Controllers create these as soon as they see a Namespace. */
    private static boolean isCreatedWithNamespace(ObjectKey key) {
        return key.is("serviceaccounts") && key.name().equals("default") || key.is("configmaps") && key.name().equals("kube-root-ca.crt");
    }

    private void checkOwners(PlannedObject object) {
        boolean hasOwner = object.facts().owners().isEmpty();
        for (ObjectFacts.Owner owner : object.facts().owners()) {
            List<ObjectKey> possible = Optional.ofNullable(byUid.get(owner.uid())).map(planned -> List.of(planned.key()))
                    .orElseGet(() -> ownerKeys.of(object.key(), owner, new WithCandidates()));
            // The garbage collector leaves an object alone if it does not know the kind of an owner.
            hasOwner |= possible.isEmpty();
            for (ObjectKey key : possible) {
                if (willExist(key, owner.uid())) {
                    hasOwner = true;
                    follow(object, candidate(key));
                }
            }
        }
        if (!hasOwner && isCluster) {
            ObjectFacts.Owner owner = object.facts().owners().getFirst();
            object.conflict("its owner " + owner.kind() + " " + owner.name() + " is not restored or is a new object, so the garbage collector would delete it");
        }
    }

    /** The keyspace with the objects of this restore. The key of an encrypted owner follows from its CRD, which may be among them. */
    private final class WithCandidates implements KeyReader {

        @Override
        public Optional<KeyValue> get(ByteString key) {
            return keys.get(key).or(() -> ObjectKey.of(key).flatMap(RestorePlanner.this::candidate).map(this::stored));
        }

        @Override
        public void scan(ByteString prefix, Consumer<KeyValue> visitor) {
            keys.scan(prefix, visitor);
            objects.values().stream().filter(object -> object.key().bytes().startsWith(prefix)).map(this::stored).forEach(visitor);
        }

        private KeyValue stored(PlannedObject object) {
            return KeyValue.newBuilder().setKey(object.key().bytes()).setValue(object.value().get()).build();
        }
    }

    private void checkLink(PlannedObject object) {
        if (object.key().is(ObjectKey.CLAIMS)) {
            object.facts().link().flatMap(link -> volumeObstacle(object, link.key())).ifPresent(object::conflict);
        } else if (object.key().is(ObjectKey.VOLUMES) && isReclaimed(object)) {
            object.conflict("Kubernetes has reclaimed its storage");
        } else if (object.key().is(ObjectKey.VOLUMES) && object.facts().isEncrypted() && lacksClaim()) {
            object.conflict("it is encrypted, and may belong to a claim that is not restored; Kubernetes could then delete its storage");
        } else if (object.facts().link().isPresent()) {
            ObjectFacts.Link link = object.facts().link().get();
            if (willExist(link.key(), link.uid())) {
                follow(object, candidate(link.key()));
                if (object.facts().volume().filter(volume -> !volume.isRetained()).isPresent()
                        && candidate(link.key()).filter(PlannedObject::isWritten).isPresent()) {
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

    private boolean lacksClaim() {
        if (claimIsLacking.isEmpty()) {
            List<PlannedObject> claims = objects.values().stream().filter(object -> object.key().is(ObjectKey.CLAIMS)).toList();
            claims.forEach(this::decide);
            claimIsLacking = Optional.of(claims.stream().anyMatch(claim -> !claim.isWritten() && claim.item().outcome() != Outcome.UNCHANGED));
        }
        return claimIsLacking.get();
    }

    /** For a volume that is absent now. If only its namespace was lost since a snapshot, Kubernetes has followed the reclaim policy. */
    private boolean isReclaimed(PlannedObject volume) {
        return volume.last().volume().filter(state -> state.isReclaimed() || !state.isRetained() && task.namespace().isPresent()).isPresent();
    }

    /** Why a claim would not get its data back. */
    private Optional<String> volumeObstacle(PlannedObject claim, ObjectKey volumeKey) {
        String title = "its volume " + volumeKey.name();
        Optional<ObjectFacts> present = live(volumeKey);
        if (present.isEmpty()) {
            return candidate(volumeKey).isEmpty() ? Optional.of(title + " does not exist, and is not in this restore")
                    : candidate(volumeKey).filter(this::isReclaimed).map(_ -> "Kubernetes has reclaimed the storage of " + title);
        }
        ObjectFacts volume = present.get();
        if (volume.isMarked() || volume.volume().filter(ObjectFacts.Volume::isReclaimed).isPresent()) {
            return Optional.of(title + " is being deleted");
        }
        if (volume.link().filter(link -> !link.key().equals(claim.key()) || !claim.facts().mayHaveUid(link.uid())).isPresent()) {
            return Optional.of(title + " belongs to a newer claim now, " + volume.link().get().key().path());
        }
        return Optional.empty();
    }

    private void addNotes(List<PlannedObject> written) {
        List<String> volumes = written.stream().filter(object -> object.key().is(ObjectKey.CLAIMS)).flatMap(claim -> claim.facts().link().stream())
                .map(link -> link.key().name()).toList();
        if (!volumes.isEmpty()) {
            notes.add((volumes.size() == 1 ? "PersistentVolume " + volumes.getFirst() : count(volumes.size(), "PersistentVolume")) + " will be bound again.");
        }
        long deletable = written.stream().flatMap(object -> object.facts().volume().stream()).filter(volume -> !volume.isRetained()).count();
        if (deletable > 0) {
            notes.add("The reclaim policy of " + count(deletable, "restored PersistentVolume")
                    + " is not Retain. If Kubernetes itself deleted one, its data is gone.");
        }
        if (written.stream().anyMatch(object -> object.key().is("statefulsets"))
                && objects.values().stream().anyMatch(object -> object.key().is(ObjectKey.CLAIMS) && object.item().outcome() == Outcome.CONFLICT)) {
            notes.add("A StatefulSet creates a new, empty claim in the place of one that is not restored.");
        }
        if (written.stream().anyMatch(object -> object.key().is("jobs") || object.key().is("cronjobs"))) {
            notes.add("A Job that had not finished runs again, and a CronJob may start a missed run at once.");
        }
        Map<String, Long> leftOut = objects.values().stream().filter(object -> object.state() == State.OMITTED && object.item().outcome() == Outcome.SKIP)
                .collect(Collectors.groupingBy(object -> object.facts().kind(), TreeMap::new, Collectors.counting()));
        if (!leftOut.isEmpty()) {
            notes.add("Left out, because Kubernetes makes new ones: " + counts(leftOut) + ".");
        }
        Map<String, Long> encrypted = written.stream().map(PlannedObject::facts).filter(ObjectFacts::isEncrypted)
                .collect(Collectors.groupingBy(ObjectFacts::kind, TreeMap::new, Collectors.counting()));
        if (!encrypted.isEmpty()) {
            notes.add("Encrypted by kube-apiserver, and restored unchanged: " + counts(encrypted)
                    + ". Their owners, finalizers and marks of deletion cannot be "
                    + "read" + (encrypted.containsKey("Service") || encrypted.containsKey("PersistentVolumeClaim") ? ", nor their IPs, ports and volumes."
                    : "."));
        }
    }

    private static String counts(Map<String, Long> kinds) {
        return kinds.entrySet().stream().map(kind -> count(kind.getValue(), kind.getKey())).collect(Collectors.joining(", "));
    }

    private static String count(long count, String kind) {
        return String.format(Locale.ROOT, "%,d %s", count, count == 1 || kind.endsWith("s") && !kind.endsWith("ss") ? kind : ObjectKey.plural(kind));
    }
}
