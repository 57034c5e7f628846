package io.tenon.kubernetes;

import static io.tenon.kubernetes.FakeCluster.MARK;
import static io.tenon.kubernetes.FakeCluster.key;
import static io.tenon.kubernetes.FakeCluster.object;
import static io.tenon.kubernetes.FakeCluster.ownedBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.RefusedException;
import io.tenon.api.history.RestoreItem;
import io.tenon.api.history.RestoreItem.Outcome;
import io.tenon.api.history.RestoreRequest;
import io.tenon.kubernetes.object.Fields;
import io.tenon.spi.history.RestorePlan;
import io.tenon.spi.history.RestorePlan.Version;
import io.tenon.spi.history.RestorePlan.Write;
import io.tenon.spi.history.UndoTask;
import io.tenon.spi.history.UndoTask.ChangedKey;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An undo does no harm, and its comparison names what differs. Each test sets a state at the start, and then changes the cluster. */
class UndoPromiseTest {
    private static final String CLAIM = "persistentvolumeclaims/default/data-db-0";
    private static final String SET = "statefulsets/default/db";
    private static final String MAP = "configmaps/default/c";
    private static final String GATE = "validatingwebhookconfigurations/gate";

    private final FakeCluster cluster = new FakeCluster();
    private final KubernetesInterpreter interpreter = new KubernetesInterpreter();
    private final List<ChangedKey> keys = new ArrayList<>();

    private static Version version(long revision, String value) {
        return new Version(revision, revision + 1, () -> ByteString.copyFromUtf8(value));
    }

    private void add(String path, String before, String last, long deletedRevision) {
        cluster.put(path, last);
        KeyValue stored = cluster.get(key(path)).orElseThrow();
        keys.add(new ChangedKey(key(path), interpreter.kind(stored).orElseThrow(), Optional.of(version(50, before)).filter(_ -> !before.isEmpty()),
                List.of(version(110, last)), stored.getCreateRevision(), deletedRevision));
    }

    private void changed(String path, String before, String now) {
        add(path, before, now, 0);
    }

    private void deleted(String path, String before, String last) {
        add(path, before, last, 120);
        cluster.remove(path);
    }

    private RestorePlan plan() {
        return interpreter.planUndo(new UndoTask(1, keys), cluster);
    }

    private static List<Write> writes(RestorePlan plan) {
        return plan.stages().stream().flatMap(stage -> stage.units().stream()).flatMap(List::stream).toList();
    }

    private static List<String> names(Stream<RestoreItem> items) {
        return items.map(item -> item.outcome() + " " + item.key().toStringUtf8().replaceAll(".*/", "")).toList();
    }

    private void undo() {
        writes(plan()).forEach(write -> cluster.put(write.item().key().toStringUtf8().replace("/registry/", ""), write.value().get()));
    }

    private List<String> differences() {
        return names(interpreter.differences(new UndoTask(1, keys), cluster).stream().filter(item -> item.outcome() != Outcome.UNCHANGED));
    }

    private static String claim(String metadata) {
        return object("PersistentVolumeClaim", "c", metadata, "'spec':{'volumeName':'disk'}");
    }

    private static String set(int replicas) {
        return object("StatefulSet", "s", "", "'spec':{'replicas':" + replicas + ",'volumeClaimTemplates':[{'metadata':{'name':'data'}}]}");
    }

    private void putVolume(String policy) {
        cluster.put("persistentvolumes/disk", object("PersistentVolume", "v", "",
                "'spec':{'persistentVolumeReclaimPolicy':'" + policy + "','claimRef':{'namespace':'default','name':'data-db-0'}}"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"'labels':{'a':'b'}", "'annotations':{'a':'b'}", "'ownerReferences':[{'kind':'Secret','name':'a','uid':'a'}]"})
    void addedMetadataDiffersUntilItIsUndone(String metadata) {
        changed(MAP, object("ConfigMap", "c", "", ""), object("ConfigMap", "c", metadata, ""));
        assertEquals(List.of("CONFLICT c"), differences());
        undo();
        assertEquals(List.of(), differences());
    }

    @Test
    void statusAndLaterChangesAreNoDifference() {
        changed(MAP, object("ConfigMap", "c", "", "'status':1"), object("ConfigMap", "c", "", "'status':2"));
        cluster.put(MAP, object("ConfigMap", "c", "", "'data':'later'"));
        assertEquals(List.of(), differences());
    }

    @Test
    void objectThatARuleSkipsIsStillADifference() {
        String owned = ownedBy("apps/v1", "StatefulSet", "db", "s");
        changed(SET, set(1), set(2));
        changed(MAP, object("ConfigMap", "c", owned, "'data':'good'"), object("ConfigMap", "c", owned, "'data':'bad'"));
        assertEquals(List.of("SKIP c"), names(plan().kept().stream()));
        undo();
        assertEquals(List.of("SKIP c"), differences());
    }

    @Test
    void podDiffersUntilItsControllerHasReplacedIt() {
        String pod = object("Pod", "p", ownedBy("apps/v1", "ReplicaSet", "web", "r"), "");
        cluster.put("replicasets/default/web", object("ReplicaSet", "r", "", "'spec':{'replicas':2}"));
        cluster.put("pods/default/survivor", pod);
        deleted("pods/default/old", pod, pod);
        assertEquals(List.of("SKIP old"), differences());
        cluster.put("pods/default/new", pod);
        assertEquals(List.of(), differences());
    }

    @Test
    void claimInUseIsRescued() {
        changed(CLAIM, claim(""), claim(MARK));
        assertEquals(List.of("CONFLICT data-db-0"), differences());
        undo();
        assertEquals(List.of(), differences());
    }

    @Test
    void claimThatWentWithItsPodComesBackBeforeItsSet() {
        putVolume("Retain");
        changed(SET, set(1), set(0));
        deleted(CLAIM, claim(""), claim(ownedBy("v1", "Pod", "db-0", "p")));
        assertEquals(List.of("CREATE data-db-0", "OVERWRITE db"), names(writes(plan()).stream().map(Write::item)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "'ownerReferences':[{'apiVersion':'apps/v1','kind':'StatefulSet','name':'db','uid':'s'}]"})
    void workloadDoesNotStartWithoutItsClaim(String metadata) {
        deleted(CLAIM, claim(metadata), claim(metadata));
        deleted(SET, set(1), set(1));
        assertEquals(List.of("CONFLICT data-db-0", "CONFLICT db"), names(plan().omitted().stream()));
        putVolume("Retain");
        assertEquals(2, writes(plan()).size());
    }

    @Test
    void adviceToWaitForANamespaceFirstRetainsItsVolumes() {
        putVolume("Delete");
        changed("namespaces/default", object("Namespace", "n", "", ""), object("Namespace", "n", MARK, ""));
        String advice = assertThrows(RefusedException.class, this::plan).getMessage();
        assertTrue(advice.matches(".*first run  kubectl patch pv disk .*Retain.* and then run this command again.*"), advice);
    }

    private Write deleteWebhookWithServer(String fields) {
        String webhook = object("ValidatingWebhookConfiguration", "g", "",
                "'webhooks':[{" + fields + ",'rules':[{'apiGroups':[''],'operations':['*'],'resources':['pods']}]}]");
        deleted(GATE, webhook, webhook);
        deleted(SET, set(1), set(1));
        return writes(plan()).getLast();
    }

    @Test
    void webhookComesLastAndWaitsForAReadyEndpoint() {
        Write last = deleteWebhookWithServer("'clientConfig':{'service':{'namespace':'default','name':'gate'}}");
        assertEquals(key(GATE), last.item().key());
        cluster.put("services/specs/default/gate", object("Service", "e", "", ""));
        for (boolean isReady : List.of(false, true)) {
            cluster.put("endpointslices/default/a", object("EndpointSlice", "a", "'labels':{'kubernetes.io/service-name':'gate'}",
                    "'endpoints':[{'conditions':{'ready':" + isReady + "}}]"));
            assertEquals(isReady, interpreter.delay(key(GATE), last.value(), cluster).isEmpty());
        }
    }

    @Test
    void webhookOnLoopbackIsAConflictWhileServersAreRestored() {
        deleteWebhookWithServer("'clientConfig':{'url':'https://127.0.0.1:1/'}");
        assertEquals(List.of("CONFLICT gate"), names(plan().omitted().stream()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"'clientConfig':{'url':'https://gate.example.com/'}", "'failurePolicy':'Ignore','clientConfig':{'service':{'name':'gate'}}"})
    void harmlessWebhookComesBeforeTheWorkloads(String fields) {
        deleteWebhookWithServer(fields);
        assertEquals(List.of("CREATE gate", "CREATE db"), names(writes(plan()).stream().map(Write::item)));
    }

    @Test
    void createdObjectsAreDeletedUnlessDataCouldGoWithThem() {
        changed("networkpolicies/default/c", "", object("NetworkPolicy", "m", "", ""));
        changed("secrets/default/password", "", object("Secret", "p", "", ""));
        changed("example.com/blocks/block", "", object("Block", "b", "", ""));
        changed("secrets/default/guarded", "", object("Secret", "g", "'finalizers':['example.com/a']", ""));
        changed("namespaces/new", "", object("Namespace", "n", "", ""));
        changed(SET, "", set(1));
        cluster.put(CLAIM, claim(ownedBy("apps/v1", "StatefulSet", "db", "s")));
        RestorePlan plan = interpreter.planUndo(new UndoTask(1, keys, RestoreRequest.Created.DELETE), cluster);
        assertEquals(List.of("OVERWRITE c"), names(writes(plan).stream().filter(write -> write.role() == RestorePlan.Role.REMOVED).map(Write::item)));
        assertEquals(List.of("CONFLICT password", "CONFLICT block", "CONFLICT guarded", "CONFLICT new", "CONFLICT db"), names(plan.kept().stream()));
    }

    @Test
    void diffOfASecretHasNoValues() {
        List<KeyValue> both = Stream.of("hidden1", "hidden2").map(value -> KeyValue.newBuilder().setKey(key("secrets/default/s")).setValue(ByteString
                .copyFromUtf8(object("Secret", "s", "'annotations':{'copy':'" + value + "'}", "'data':{'a':'" + value + "','b':'hidden'}"))).build()).toList();
        String texts = interpreter.comparableTexts(both.getFirst(), both.getLast()).toString();
        assertTrue(!texts.contains("hidden") && texts.contains("(now)") && texts.contains("(afterwards)"), texts);
    }

    @Test
    void risksNameOverwritesRightsAndNamespaces() {
        assertEquals(List.of("it overwrites: ConfigMap default/c", "it changes rights: Role shop/r", "it changes 2 namespaces: default, shop"),
                interpreter.risks(List.of(new RestoreItem(key(MAP), "ConfigMap", Outcome.OVERWRITE, ""),
                        new RestoreItem(key("roles/shop/r"), "Role", Outcome.CREATE, ""))));
    }

    @Test
    void webhookThatLocksItsServerOutIsRepairedAtOnce() {
        String webhook = object("ValidatingWebhookConfiguration", "g", "", "'webhooks':[{'namespaceSelector':%d,'clientConfig':{'service':{'name':'gate'}}}]");
        changed(GATE, webhook.formatted(1), webhook.formatted(2));
        assertEquals(Optional.empty(), interpreter.delay(key(GATE), writes(plan()).getFirst().value(), cluster));
    }

    @Test
    void youngClaimWithoutALivingOwnerIsRescued() {
        changed(CLAIM, "", claim(MARK + "," + ownedBy("apps/v1", "StatefulSet", "db", "gone")));
        assertEquals(claim(""), writes(plan()).getFirst().value().get().toStringUtf8());
    }

    @Test
    void changedPodOfAControllerDiffers() {
        String pod = object("Pod", "p", ownedBy("apps/v1", "ReplicaSet", "web", "r"), "'spec':{'containers':[{'image':'%s'}]}");
        changed("pods/default/p", pod.formatted("good"), pod.formatted("bad"));
        assertEquals(List.of("CONFLICT p"), differences());
    }

    @Test
    void podIsOfferedToItsSetOnlyAfterThatIsScaledUp() {
        changed("pods/default/db-0", object("Pod", "p", "'labels':{'app':'db'}", ""), object("Pod", "p", "", ""));
        changed(SET, set(1), set(0));
        assertEquals(List.of("OVERWRITE db", "OVERWRITE db-0"), names(plan().stages().stream().map(stage -> stage.units().getFirst().getFirst().item())));
    }

    @Test
    void claimThatGoesDuringTheUndoDiffers() {
        changed(CLAIM, claim(""), claim(""));
        cluster.remove(CLAIM);
        assertEquals(List.of("CONFLICT data-db-0"), differences());
    }

    @Test
    void rawIsNotAdvisedWithoutTheWarningOfARetiredKey() {
        changed(SET, "k8s:enc:aescbc:v1:old:x", "k8s:enc:aescbc:v1:new:x");
        cluster.put("secrets/default/rotated", "k8s:enc:aescbc:v1:new:x");
        deleted("secrets/default/sh.helm.release.v1.a.v1", "k8s:enc:aescbc:v1:old:x", "k8s:enc:aescbc:v1:old:x");
        assertEquals(List.of(true, true), plan().omitted().stream().map(item -> item.reason().contains("aescbc:v1:old")).toList());
        assertTrue(plan().omitted().getFirst().reason().contains("Besides, it is encrypted"));
    }

    @Test
    void podThatWasStartedInTheSpanIsNamed() {
        changed("pods/default/p", "", object("Pod", "p", ownedBy("apps/v1", "ReplicaSet", "web", "r"), ""));
        assertTrue(plan().notes().toString().contains("Started in the span: Pod default/p."));
    }

    @Test
    void retainedVolumeGetsNoAdviceToChangeItsPolicy() {
        String volume = object("PersistentVolume", "v", "", "'spec':{'persistentVolumeReclaimPolicy':'%s'}");
        changed("persistentvolumes/disk", volume.formatted("Delete"), volume.formatted("Retain"));
        assertTrue(plan().omitted().getFirst().reason().contains("leave it so"));
    }

    @ParameterizedTest
    @ValueSource(strings = {SET, "pods/default/db-0"})
    void scaleDownThatDeletesAClaimNeedsARetainedVolume(String path) {
        String small = set(0).replace("0,", "0,\"persistentVolumeClaimRetentionPolicy\":{\"whenScaled\":\"Delete\"},");
        String pod = object("Pod", "p", "", "");
        cluster.put(SET, small);
        cluster.put("pods/default/db-0", pod);
        cluster.put(CLAIM, claim(""));
        changed(path, path.equals(SET) ? small : object("Pod", "p", "'labels':{'app':'db'}", ""), path.equals(SET) ? set(1) : pod);
        putVolume("Delete");
        assertTrue(plan().omitted().getFirst().reason().contains("kubectl patch pv disk"));
        putVolume("Retain");
        assertEquals(1, writes(plan()).size());
        keys.clear();
        putVolume("Delete");
        deleted(SET, small, set(1));
        assertEquals(List.of(), writes(plan()));
    }

    @ParameterizedTest
    @CsvSource({"helm,'',1", "kubectl,scale,1", "k3s,scale,0"})
    void replicasUnderAnAutoscalerGoBackIfAUserHasSetThem(String manager, String subresource, int expected) {
        cluster.put("horizontalpodautoscalers/default/db",
                object("HorizontalPodAutoscaler", "h", "", "'spec':{'scaleTargetRef':{'kind':'StatefulSet','name':'db'}}"));
        changed(SET, object("StatefulSet", "s", "", "'spec':{'replicas':5}"),
                object("StatefulSet", "s", "'managedFields':[{'manager':'" + manager + "','subresource':'" + subresource + "'}]", "'spec':{'replicas':2}"));
        assertEquals(List.of(expected, expected), List.of(differences().size(), writes(plan()).size()));
    }

    @Test
    void claimOnANewVolumeGetsTheWayBackToItsData() {
        cluster.put("persistentvolumes/old",
                object("PersistentVolume", "o", "", "'spec':{'persistentVolumeReclaimPolicy':'Retain'},'status':{'phase':'Released'}"));
        putVolume("Delete");
        changed(CLAIM, object("PersistentVolumeClaim", "first", "", "'spec':{'volumeName':'old'}"), claim(""));
        String advice = plan().omitted().getFirst().reason();
        assertTrue(advice.matches(".*old data is on old.*kubectl patch pv disk .*delete the new claim.*"), advice);
    }

    @Test
    void createdServiceWithANodePortIsLeftToKubectl() {
        changed("services/specs/default/web", "", object("Service", "w", "", "'spec':{'ports':[{'nodePort':30055}]}"));
        assertEquals(List.of("CONFLICT web"), names(interpreter.planUndo(new UndoTask(1, keys, RestoreRequest.Created.DELETE), cluster).kept().stream()));
    }

    @Test
    void serviceKeepsItsSelectorWhileItsWorkloadIsAConflict() {
        String service = object("Service", "s", "", "'spec':{'selector':{'app':'%s'}}");
        String workload = object("Deployment", "%1$s", "", "'spec':{'selector':'%1$s','template':{'metadata':{'labels':{'app':'%1$s'}}}}");
        changed("services/specs/default/entry", service.formatted("old"), service.formatted("new"));
        changed("deployments/default/web", workload.formatted("old"), workload.formatted("new"));
        assertEquals(List.of("CONFLICT entry", "CONFLICT web"), names(plan().omitted().stream()));
        cluster.put("pods/default/blue", object("Pod", "b", "'labels':{'app':'old'}", ""));
        assertEquals(List.of("CONFLICT web"), names(plan().omitted().stream()));
    }

    @Test
    void rolloutsComeBackWithADeploymentThatWasDeletedTwice() {
        String rollout = object("ReplicaSet", "r", ownedBy("apps/v1", "Deployment", "web", "old"), "");
        deleted("replicasets/default/first", rollout, rollout);
        keys.add(new ChangedKey(key("deployments/default/web"), "Deployment", Optional.of(version(50, object("Deployment", "old", "", ""))),
                List.of(version(130, object("Deployment", "new", "", ""))), 130, 140));
        assertEquals(List.of("CREATE web", "CREATE first"), names(writes(plan()).stream().map(Write::item)));
    }

    @Test
    void runningJobThatWasStartedInTheSpanIsNamed() {
        changed("jobs/default/run", "", object("Job", "j", ownedBy("batch/v1", "CronJob", "clean", "c"), ""));
        assertTrue(plan().notes().toString().contains("still running: Job default/run."));
    }

    @Test
    void podOfWhichTheBinHasOnlyTheMarkedVersionMustBeReplaced() {
        String marked = object("Pod", "p", MARK + "," + ownedBy("apps/v1", "ReplicaSet", "web", "r"), "");
        cluster.put("replicasets/default/web", object("ReplicaSet", "r", "", "'spec':{'replicas':1}"));
        deleted("pods/default/old", marked, marked);
        assertEquals(List.of("SKIP old"), differences());
        assertEquals(List.of(), interpreter.differences(new UndoTask(100, keys), cluster));
    }

    @Test
    void tokenOfAnAccountThatWasCreatedAgainIsAConflict() {
        String token = object("Secret", "t", "'annotations':{'kubernetes.io/service-account.name':'ci','kubernetes.io/service-account.uid':'old'}",
                "'type':'kubernetes.io/service-account-token'");
        deleted("secrets/default/token", token, token);
        deleted("serviceaccounts/default/ci", object("ServiceAccount", "old", "", ""), object("ServiceAccount", "old", "", ""));
        assertEquals(2, writes(plan()).size());
        cluster.put("serviceaccounts/default/ci", object("ServiceAccount", "new", "", ""));
        assertEquals(List.of("CONFLICT token"), names(plan().omitted().stream()));
        assertTrue(plan().notes().toString().contains("new uid: ServiceAccount default/ci."));
    }

    @Test
    void autoscaledReplicasAreNoDifferenceAfterTheSpecIsSetBack() {
        cluster.put("horizontalpodautoscalers/default/db",
                object("HorizontalPodAutoscaler", "h", "", "'spec':{'scaleTargetRef':{'kind':'StatefulSet','name':'db'}}"));
        changed(SET, object("StatefulSet", "s", "'managedFields':[{'manager':'helm'}]", "'spec':{'replicas':2,'template':'good'}"),
                object("StatefulSet", "s", "'managedFields':[{'manager':'k3s','subresource':'scale'}]", "'spec':{'replicas':9,'template':'bad'}"));
        undo();
        assertEquals(List.of(), differences());
    }

    @Test
    void objectThatWasMadeImmutableComesBackAfterItsDeletion() {
        deleted(MAP, object("ConfigMap", "c", "", "'data':'good'"), object("ConfigMap", "c", "", "'data':'bad','immutable':true"));
        undo();
        assertEquals(List.of(), differences());
    }

    @Test
    void sliceOfAnUndoneSelectorDiffers() {
        cluster.put("services/specs/default/db", object("Service", "s", "", ""));
        changed("endpointslices/default/stale", "", object("EndpointSlice", "e",
                "'labels':{'kubernetes.io/service-name':'db','endpointslice.kubernetes.io/managed-by':'endpointslice-controller.k8s.io'}", ""));
        assertEquals(List.of("CONFLICT stale"), differences());
    }

    @Test
    void defaultClassOfAClaimThatStaysPendingDiffers() {
        String blank = object("PersistentVolumeClaim", "c", "", "'spec':{}");
        String defaulted = object("PersistentVolumeClaim", "c", "", "'spec':{'storageClassName':'bad'}");
        changed(CLAIM, blank, defaulted);
        assertEquals(List.of("CONFLICT data-db-0"), differences());
        keys.clear();
        deleted(CLAIM, blank, defaulted);
        undo();
        assertEquals(List.of(), differences());
    }

    @Test
    void undoneSchemaWarnsOfFieldsThatWerePrunedLater() {
        String definition = object("CustomResourceDefinition", "d", "", "'spec':{'validation':%d}");
        changed("apiextensions.k8s.io/customresourcedefinitions/things.example.com", definition.formatted(1), definition.formatted(2));
        assertTrue(plan().notes().toString().contains("--revisions 1-now"));
    }

    @Test
    void acceptedDifferencesAreListedAndRoutineOnesAreNot() {
        changed(MAP, object("ConfigMap", "c", "", ""), object("ConfigMap", "c", "'finalizers':['example.com/keep']", ""));
        changed("minions/n", object("Node", "n", "", "'spec':{}"), object("Node", "n", "", "'spec':{'taints':[{'key':'node.kubernetes.io/not-ready'}]}"));
        changed("secrets/default/s", object("Secret", "old", "", ""), object("Secret", "new", "", ""));
        deleted("csinodes/n", object("CSINode", "d", "", ""), object("CSINode", "d", "", ""));
        deleted("events/default/e", object("Event", "e", "", ""), object("Event", "e", "", ""));
        changed("deployments/default/web", object("Deployment", "w", "", "'status':1"),
                object("Deployment", "w", "'annotations':{'deployment.kubernetes.io/revision':'2'}", "'status':2"));
        assertEquals(List.of(), differences());
        assertEquals(List.of("another metadata.finalizers", "another spec.taints", "another metadata.uid", "gone"),
                interpreter.differences(new UndoTask(1, keys), cluster).stream().map(RestoreItem::reason).toList());
    }

    @Test
    void rescuedClaimLosesItsAbsentOwnerWhenPlannedAgain() {
        String owner = ownedBy("v1", "Pod", "db-0", "p");
        changed(CLAIM, claim(owner), claim(owner + "," + MARK));
        ByteString value = writes(plan()).getFirst().replanner().orElseThrow().replan(cluster.get(key(CLAIM)).orElseThrow()).value().orElseThrow();
        assertEquals(List.of(), Fields.of(value).list("metadata.ownerReferences"));
    }

    @Test
    void objectThatWasCreatedAgainAfterTheSpanStays() {
        String old = object("ConfigMap", "old", "", "'data':'old'");
        deleted(MAP, old, old);
        cluster.put(MAP, object("ConfigMap", "new", "", "'data':'repair'"));
        assertEquals(List.of(), writes(plan()));
        assertEquals(List.of("CONFLICT c"), differences());
    }

    @Test
    void podThatWentWithItsNodeDoesNotComeBackAsFailed() {
        String running = object("Pod", "p", "", "'status':{'phase':'Running'}");
        String ended = object("Pod", "p", "", "'status':{'phase':'Failed','conditions':[{'type':'DisruptionTarget','status':'True'}]}");
        deleted("pods/default/known", running, ended);
        deleted("pods/default/only-ended", ended.replace("\"p\"", "\"q\""), ended.replace("\"p\"", "\"q\""));
        assertEquals(List.of(running), writes(plan()).stream().map(write -> write.value().get().toStringUtf8()).toList());
        assertEquals(List.of("CONFLICT only-ended"), names(plan().omitted().stream()));
        assertEquals(List.of(), interpreter.planUndo(new UndoTask(100, keys), cluster).omitted(), "the pod had failed before this span");
    }

    @Test
    void namespaceFromAfterTheSpanGetsItsMissingLabels() {
        String old = object("Namespace", "old", "'labels':{'policy':'strict'}", "");
        deleted("namespaces/shop", old, old);
        cluster.put("namespaces/shop", object("Namespace", "new", "'labels':{'team':'b'}", ""));
        assertEquals(Set.of("policy", "team"), Fields.of(writes(plan()).getFirst().value().get()).at("metadata.labels").object().keySet());
    }

    @Test
    void jobThatHasFailedInTheSpanIsListed() {
        changed("jobs/default/j", object("Job", "j", "", ""), object("Job", "j", "", "'status':{'conditions':[{'type':'Failed','status':'True'}]}"));
        assertEquals(List.of("UNCHANGED j"), names(interpreter.differences(new UndoTask(1, keys), cluster).stream()));
    }

    @Test
    void objectThatWasCreatedAgainLosesItsNewOwner() {
        String owner = "'ownerReferences':[{'apiVersion':'x.io/v1','kind':'Certificate','name':'new','uid':'n'}]";
        changed(MAP, object("ConfigMap", "old", "", "'data':'good'"), object("ConfigMap", "new", owner, "'data':'bad'"));
        undo();
        assertEquals(List.of(), differences());
    }

    @Test
    void newObjectOfAnOperatorIsNamed() {
        changed(MAP, "", object("ConfigMap", "c", ownedBy("x.io/v1", "Database", "db", "d"), ""));
        assertTrue(plan().notes().getFirst().startsWith("Created in the span, and not removed: ConfigMap default/c"));
    }

    @Test
    void objectThatWasCreatedAgainWithoutItsOwnerIsAConflict() {
        changed(MAP, object("ConfigMap", "old", ownedBy("x.io/v1", "Database", "db", "d"), ""), object("ConfigMap", "new", "", ""));
        assertEquals(List.of("CONFLICT c"), names(plan().omitted().stream()));
    }
}
