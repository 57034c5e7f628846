package io.tenon.kubernetes;

import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.api.memory.HeapAccount;
import io.tenon.kubernetes.PlannedObject.State;
import io.tenon.kubernetes.object.ObjectFacts;
import io.tenon.kubernetes.object.ObjectKey;
import io.tenon.spi.history.KeyInterpreter.KeyReader;
import io.tenon.spi.history.RestorePlan;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The objects of one plan and the present cluster, as the rules read them. Owned by the thread of the restore. */
final class PlanContext {
    private static final int TASK_PARTS = 2;
    /** Owners beyond it are taken to exist. */
    private static final int MAX_OWNER_DEPTH = 100;
    private static final int MAX_NAMED_VOLUMES = 20;

    private final RestorePlan.Task task;
    private final KeyReader keys;
    private final Consumer<PlannedObject> rules;
    private final Map<ObjectKey, PlannedObject> objects = new LinkedHashMap<>();
    private final Map<String, PlannedObject> byUid = new HashMap<>();
    /** The Namespaces and CRDs as they are now. Thousands of objects ask for the same ones. */
    private final Map<ObjectKey, Optional<ObjectFacts>> liveContainers = new HashMap<>();
    private final List<String> notes = new ArrayList<>();
    private final boolean isCluster;
    /** The volumes that go with their claims, by the namespace of those; empty until they are needed. */
    private Optional<Map<String, List<String>>> deletableVolumes = Optional.empty();
    private boolean hasEncryptedVolumes;
    private long factsBytes;
    private int depth;

    /** @param rules decide about one object; they may have others decided first */
    PlanContext(RestorePlan.Task task, KeyReader keys, Consumer<PlannedObject> rules) {
        this.task = task;
        this.keys = keys;
        this.rules = rules;
        isCluster = KubernetesInterpreter.isCluster(keys);
    }

    /** @throws io.tenon.api.RefusedException there are too many objects for the heap */
    void add(PlannedObject object) {
        objects.put(object.key(), object);
        if (!object.facts().uid().isEmpty()) {
            byUid.put(object.facts().uid(), object);
        }
        factsBytes += object.last().listBytes() + object.facts().listBytes();
        if (factsBytes > HeapAccount.taskBytes() / TASK_PARTS) {
            throw Refusal.of(StatusCode.RESOURCE_EXHAUSTED, "more than " + objects.size() + " such objects are too many for the heap; restore them in "
                    + "parts with --only, or start this member with a larger TENON_HEAP").asException();
        }
    }

    RestorePlan.Task task() {
        return task;
    }

    KeyReader keys() {
        return keys;
    }

    boolean isCluster() {
        return isCluster;
    }

    /** Whether the operator has chosen one version of one object. It is then written even if a controller has it, and is never skipped. */
    boolean isRollbackOfOneObject() {
        return task.purpose() == RestorePlan.Purpose.ROLL_BACK && task.candidates().size() == 1;
    }

    Collection<PlannedObject> objects() {
        return byKey().values();
    }

    Map<ObjectKey, PlannedObject> byKey() {
        return Collections.unmodifiableMap(objects);
    }

    Optional<PlannedObject> withUid(String uid) {
        return Optional.ofNullable(byUid.get(uid));
    }

    Optional<PlannedObject> candidate(ObjectKey key) {
        return Optional.ofNullable(objects.get(key));
    }

    Optional<ObjectFacts> live(ObjectKey key) {
        return keys.get(key.bytes()).flatMap(stored -> ObjectFacts.of(stored.getKey(), stored.getValue()));
    }

    Optional<ObjectFacts> liveContainer(ObjectKey key) {
        return liveContainers.computeIfAbsent(key, this::live);
    }

    /**
     * The step that has to come before any advice to delete an object or to wait for its deletion, because claims of its namespace may go with it. It is the
     * beginning of a sentence, or empty if no volume would be lost.
     */
    String volumeAdvice(ObjectKey object) {
        if (!mayTakeClaims(object)) {
            return "";
        }
        if (deletableVolumes.isEmpty()) {
            Map<String, List<String>> found = new HashMap<>();
            keys.scan(ObjectKey.folder(ObjectKey.VOLUMES), stored -> ObjectFacts.of(stored.getKey(), stored.getValue()).ifPresent(facts -> {
                hasEncryptedVolumes |= facts.isEncrypted();
                if (facts.volume().filter(volume -> !volume.isRetained()).isPresent() && facts.key().name().matches("[a-z0-9][-a-z0-9.]*")) {
                    facts.link().ifPresent(claim -> found.computeIfAbsent(claim.key().namespace(), _ -> new ArrayList<>()).add(facts.key().name()));
                }
            }));
            deletableVolumes = Optional.of(found);
        }
        List<String> volumes = object.is(ObjectKey.CRDS) ? deletableVolumes.get().values().stream().flatMap(List::stream).sorted().toList()
                : deletableVolumes.get().getOrDefault(object.is(ObjectKey.NAMESPACES) ? object.name() : object.namespace(), List.of());
        if (volumes.size() > MAX_NAMED_VOLUMES || hasEncryptedVolumes) {
            return "volumes could go with it, so first give those of its claims the reclaim policy Retain; then ";
        }
        return volumes.isEmpty() ? "" : "volumes could go with it, so first run  kubectl patch pv " + String.join(" ", volumes)
                + " -p '{\"spec\":{\"persistentVolumeReclaimPolicy\":\"Retain\"}}'  and then ";
    }

    private static boolean mayTakeClaims(ObjectKey object) {
        return object.isContainer() || object.definitionKey().isPresent() || Stream.of(ObjectKey.CLAIMS, ObjectKey.PODS, "statefulsets").anyMatch(object::is);
    }

    /** Adds a sentence for the operator. */
    void note(String sentence) {
        notes.add(sentence);
    }

    List<String> notes() {
        return List.copyOf(notes);
    }

    /** Applies the rules to an object, unless that has begun already. */
    void decide(PlannedObject object) {
        if (object.state() != State.UNDECIDED || depth >= MAX_OWNER_DEPTH) {
            return;
        }
        object.beginDeciding();
        depth++;
        rules.accept(object);
        depth--;
        object.endDeciding();
    }

    /** Whether an object will exist after the restore, and stay. */
    boolean willExist(ObjectKey key, String uid) {
        Optional<PlannedObject> planned = candidate(key);
        planned.ifPresent(this::decide);
        return planned.filter(object -> object.state() != State.OMITTED && object.state() != State.KEPT && object.facts().mayHaveUid(uid)).isPresent()
                || live(key).filter(facts -> facts.mayHaveUid(uid) && !facts.isMarked()).isPresent();
    }
}
