package io.tenon.blackbox.kubernetes;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The accident of a seed, the filter of its undo, and perhaps a later event that makes a complete undo impossible. */
final class RandomAccident {
    private static final List<ApiResource> FILTERED_KINDS = List.of(ApiResource.DEPLOYMENT, ApiResource.SERVICE, ApiResource.CONFIG_MAP);

    private final SeedObjects objects;
    private final ApiServerClient api;
    private final RandomGenerator random;
    private final Consumer<String> steps;
    private final Mistake mistake;
    private final Obstacle obstacle;
    private final Filter filter;
    private final ApiResource filteredKind;
    private final List<String> namespaces;
    private final List<ApiObject> changed = new ArrayList<>();
    private final List<ApiObject> deleted = new ArrayList<>();
    private final List<String> contested = new ArrayList<>();

    /** Only an unfiltered undo covers the last one. */
    enum Mistake { DELETE_NAMESPACE, PRUNE, BAD_APPLY, BAD_APPLY_AND_PRUNE, REPLACE, HELM_UNINSTALL, HELM_UPGRADE, HELM_ROLLBACK, DELETE_CRD }

    /** An accident without an obstacle is ordinary: its undo must succeed. */
    enum Obstacle { NONE, CHANGED_AGAIN, ADDRESS_TAKEN, VERSION_DROPPED, DISK_DESTROYED }

    enum Filter { NONE, NAMESPACE, KIND, RELEASE }

    /** @param steps is told each thing that is done */
    RandomAccident(SeedObjects objects, long seed, RandomGenerator random, Consumer<String> steps) {
        this.objects = objects;
        this.random = random;
        this.steps = steps;
        api = objects.cluster().api();
        List<Mistake> mistakes = new ArrayList<>(List.of(Mistake.values()));
        mistakes.addAll(List.of(Mistake.DELETE_NAMESPACE, Mistake.PRUNE, Mistake.BAD_APPLY, isUnfiltered(seed) ? Mistake.DELETE_CRD : Mistake.PRUNE));
        mistakes.removeIf(one -> one == Mistake.DELETE_CRD && !isUnfiltered(seed));
        mistake = pick(mistakes);
        obstacle = random.nextInt(3) > 0 ? Obstacle.NONE : switch (mistake) {
            case DELETE_NAMESPACE -> pick(List.of(Obstacle.ADDRESS_TAKEN, Obstacle.DISK_DESTROYED));
            case PRUNE -> pick(List.of(Obstacle.ADDRESS_TAKEN, Obstacle.VERSION_DROPPED));
            case BAD_APPLY -> Obstacle.CHANGED_AGAIN;
            case BAD_APPLY_AND_PRUNE, REPLACE, HELM_UNINSTALL, HELM_UPGRADE, HELM_ROLLBACK, DELETE_CRD -> Obstacle.NONE;
        };
        filter = isUnfiltered(seed) ? Filter.NONE : switch (mistake) {
            case HELM_UNINSTALL, HELM_UPGRADE, HELM_ROLLBACK -> Filter.RELEASE;
            case PRUNE, BAD_APPLY, BAD_APPLY_AND_PRUNE, REPLACE -> obstacle == Obstacle.NONE && random.nextInt(4) == 0 ? Filter.KIND : Filter.NAMESPACE;
            case DELETE_NAMESPACE, DELETE_CRD -> Filter.NAMESPACE;
        };
        filteredKind = pick(FILTERED_KINDS);
        namespaces = obstacle == Obstacle.VERSION_DROPPED || random.nextBoolean() ? List.of(objects.main(), objects.side()) : List.of(objects.main());
    }

    /** The undo of such a seed covers the whole cluster, so no other seed may act during its span. */
    static boolean isUnfiltered(long seed) {
        return seed % 5 == 0;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    Mistake mistake() {
        return mistake;
    }

    Obstacle obstacle() {
        return obstacle;
    }

    Filter filter() {
        return filter;
    }

    /** The ids of objects that cannot be both as recorded and as they were changed later. The command has to name them. */
    List<String> contested() {
        return contested;
    }

    Set<RandomApplications.Part> neededParts() {
        if (mistake == Mistake.DELETE_CRD || obstacle == Obstacle.VERSION_DROPPED) {
            return Set.of(RandomApplications.Part.OPERATOR);
        }
        if (obstacle == Obstacle.DISK_DESTROYED) {
            return Set.of(RandomApplications.Part.DISPOSABLE_DATABASE);
        }
        return EnumSet.range(Mistake.HELM_UNINSTALL, Mistake.HELM_ROLLBACK).contains(mistake) ? Set.of(RandomApplications.Part.HELM) : Set.of();
    }

    /** The options of {@code undo}, each after a space. */
    String filterOptions() {
        String byNamespace = namespaces.stream().map(namespace -> " --namespace " + namespace).collect(Collectors.joining());
        return switch (filter) {
            case NONE -> "";
            case NAMESPACE -> byNamespace;
            case KIND -> byNamespace + " --kind " + filteredKind.kind();
            case RELEASE -> " --release " + objects.main() + "/" + RandomApplications.RELEASE;
        };
    }

    /** Makes the requests of the accident, without waiting for the controllers. */
    void cause(RandomApplications applications) {
        switch (mistake) {
            case DELETE_NAMESPACE -> namespaces.forEach(namespace -> delete(objects.expected().get("namespaces/" + namespace)));
            case PRUNE -> prune();
            case BAD_APPLY -> some(this::isChangeable).forEach(this::change);
            case BAD_APPLY_AND_PRUNE -> {
                some(this::isChangeable).forEach(this::change);
                prune();
            }
            case REPLACE -> some(object -> FILTERED_KINDS.contains(object.resource())).forEach(this::replace);
            case HELM_UNINSTALL -> helm(applications, "uninstall", "--keep-history=" + (random.nextInt(3) == 0));
            case HELM_UPGRADE -> helm(applications, "upgrade", "--reuse-values", "--set=tag=" + pick(List.of(StandIns.BAD_TAG, "wrong")));
            case HELM_ROLLBACK -> helm(applications, "rollback", "1");
            case DELETE_CRD -> recorded(object -> object.is(ApiResource.CRD)).forEach(this::delete);
        }
    }

    private void helm(RandomApplications applications, String command, String... options) {
        steps.accept("helm " + command + " " + String.join(" ", options));
        applications.helm(command, options);
    }

    private List<ApiObject> recorded(Predicate<ApiObject> wanted) {
        return objects.expected().values().stream().filter(wanted).toList();
    }

    /** A random choice, never empty, of the objects that the filter covers and that a deployment tool other than Helm manages. */
    private List<ApiObject> some(Predicate<ApiObject> wanted) {
        List<ApiObject> targets = new ArrayList<>(recorded(wanted.and(object -> !object.name().contains(RandomApplications.RELEASE)
                && !object.name().startsWith("new-") && !RandomApplications.UNRELATED_SECRETS.contains(object.name())
                && !Set.of("default", "kube-root-ca.crt").contains(object.name())
                && !Set.of(ApiResource.NAMESPACE, ApiResource.CRD, ApiResource.CLAIM).contains(object.resource())
                && (object.namespace().isEmpty() ? filter == Filter.NONE : namespaces.contains(object.namespace()))
                && (filter != Filter.KIND || object.is(filteredKind)))));
        Collections.shuffle(targets, random);
        return targets.subList(0, 1 + random.nextInt(targets.size()));
    }

    private void prune() {
        Set<ApiObject> targets = new LinkedHashSet<>(some(_ -> true));
        targets.addAll(recorded(object -> obstacle == Obstacle.VERSION_DROPPED ? object.resource().isCustom()
                : obstacle == Obstacle.ADDRESS_TAKEN && object.id().equals(firstService())));
        for (ApiObject target : targets) {
            delete(target);
            if (target.is(ApiResource.STATEFUL_SET) && random.nextBoolean()) {
                recorded(object -> object.is(ApiResource.CLAIM)).forEach(this::delete);
            }
        }
    }

    private String firstService() {
        return "services/" + objects.main() + "/web-0";
    }

    private void delete(ApiObject object) {
        boolean hasPods = Set.of(ApiResource.DEPLOYMENT, ApiResource.STATEFUL_SET, ApiResource.JOB, ApiResource.CRON_JOB).contains(object.resource());
        String policy = hasPods && random.nextInt(3) == 0 ? "Foreground" : "Background";
        steps.accept("delete " + object + (hasPods ? " in the " + policy : ""));
        api.delete(object, "{propagationPolicy: %s}".formatted(policy));
        deleted.add(object);
    }

    private boolean isChangeable(ApiObject object) {
        return !object.is(ApiResource.SECRET) || objects.cluster().variant().keepsReplacedSecrets();
    }

    private void change(ApiObject object) {
        String patch = badChange(object);
        steps.accept("patch " + object + " " + patch);
        changed.add(api.patch(object, patch));
    }

    private String badChange(ApiObject object) {
        return switch (random.nextInt(6) == 0 ? "any kind" : object.resource().kind()) {
            case "Deployment" -> pick(List.of("{spec: {replicas: 0}}", "{spec: {template: %s}}".formatted(RandomApplications.pod("web", "web:2")),
                    "{spec: {template: %s}}".formatted(RandomApplications.pod("web", "web:" + StandIns.BAD_TAG))));
            case "StatefulSet" -> pick(List.of("{spec: {replicas: 0}}", "{spec: {template: %s}}".formatted(RandomApplications.pod(object.name(), "db:2"))));
            case "Service" -> pick(List.of("{spec: {selector: {app: none}}}",
                    "{spec: {ports: [{port: 80, targetPort: 9, nodePort: %d}]}}".formatted(ClusterChecks.nodePort(object))));
            case "ConfigMap" -> "{data: {mode: bad, size: null, more: added}}";
            case "Secret" -> "{stringData: {password: bad}}";
            case "CronJob" -> pick(List.of("{spec: {suspend: true}}", "{spec: {jobTemplate: {spec: {backoffLimit: 1}}}}"));
            case "Role", "ClusterRole" -> "{rules: [{apiGroups: [''], resources: [pods], verbs: [watch]}]}";
            case "RoleBinding", "ClusterRoleBinding" -> "{subjects: null}";
            case "Gadget" -> "{spec: {size: 99}}";
            default -> "{metadata: {labels: {tier: wrong}}}";
        };
    }

    /** As {@code kubectl replace --force} with a bad manifest. */
    private void replace(ApiObject object) {
        steps.accept("delete " + object + " and create it again");
        JsonObject manifest = object.spec();
        switch (object.resource().kind()) {
            case "Deployment" -> manifest.getAsJsonObject("spec").add("template", JsonParser.parseString(RandomApplications.pod("web", "web:2")));
            case "Service" -> manifest.getAsJsonObject("spec").add("selector", JsonParser.parseString("{app: none}"));
            default -> manifest.add("data", JsonParser.parseString("{mode: bad}"));
        }
        api.delete(object, "{propagationPolicy: Background}");
        api.create(object.resource(), object.namespace(), manifest.toString());
        objects.createdAgain().add(object.id());
    }

    /** Waits until Kubernetes has finished the deletions. A rollout may go on, unless it would reach into the span of another unfiltered seed. */
    void awaitEffects() {
        Set<String> uids = deleted.stream().map(ApiObject::uid).collect(Collectors.toSet());
        objects.settle("the accident is complete", all -> {
            ClusterChecks checks = new ClusterChecks(objects, all);
            return Stream.of(all.stream().filter(object -> uids.contains(object.uid())).map(object -> object + " still exists"), checks.unfinishedDeletions(),
                    filter == Filter.NONE ? checks.unobserved() : Stream.<String>of()).flatMap(problems -> problems);
        });
    }

    /** Happens after the span. Its changes have to stay. */
    void raiseObstacle() {
        switch (obstacle) {
            case NONE, DISK_DESTROYED -> { }
            case CHANGED_AGAIN -> {
                ApiObject object = pick(changed);
                steps.accept("later, label " + object);
                objects.expect(api.patch(object, "{metadata: {labels: {tier: later}}}"));
                contested.add(object.id());
            }
            case ADDRESS_TAKEN -> {
                ApiObject lost = objects.expected().get(firstService());
                long port = ClusterChecks.nodePort(lost);
                String ip = port == 0 ? lost.text("spec.clusterIP") : objects.nextClusterIp();
                steps.accept("later, another Service takes the " + (port == 0 ? "IP" : "node port") + " of " + lost);
                objects.expect(api.create(ApiResource.SERVICE, objects.other(), RandomApplications.service("new-rival", "none", ip, port)));
            }
            case VERSION_DROPPED -> {
                ApiObject crd = recorded(object -> object.is(ApiResource.CRD)).getFirst();
                steps.accept("later, drop v1beta1 from " + crd);
                String v1 = RandomApplications.gadgetVersion("v1", "v1");
                api.patch(crd, "{spec: {versions: [%s, %s]}}".formatted(RandomApplications.gadgetVersion("v1beta1", "v1"), v1));
                api.patchStatus(crd, "{status: {storedVersions: [v1]}}");
                objects.expect(api.patch(crd, "{spec: {versions: [%s]}}".formatted(v1)));
            }
        }
    }
}
