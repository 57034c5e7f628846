package io.tenon.blackbox.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.servers.CommandResult;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Installs the applications of a seed, and records their settled state. */
final class RandomApplications {
    static final String RELEASE = "pay";
    /** The Secrets that only unrelated changes touch. */
    static final List<String> UNRELATED_SECRETS = List.of("rotated", "spare-0", "spare-1");

    private final SeedObjects objects;
    private final ApiServerClient api;
    private final RandomGenerator random;
    private final Set<Part> parts;

    /** Every seed has Deployments, Services, ConfigMaps and Secrets, and some of these parts. */
    enum Part { DATABASE, DISPOSABLE_DATABASE, CRON_JOB, JOB, RBAC, OPERATOR, HELM }

    RandomApplications(SeedObjects objects, RandomGenerator random, Set<Part> needed) {
        this.objects = objects;
        this.random = random;
        api = objects.cluster().api();
        parts = EnumSet.noneOf(Part.class);
        Stream.of(Part.values()).filter(part -> part != Part.DISPOSABLE_DATABASE && random.nextInt(5) < 2).forEach(parts::add);
        parts.addAll(needed);
    }

    Set<Part> parts() {
        return parts;
    }

    void install() {
        for (String namespace : List.of(objects.main(), objects.side(), objects.other())) {
            api.create(ApiResource.NAMESPACE, "", "{metadata: {name: '%s', labels: {seed: %s}}}".formatted(namespace, objects.seed()));
        }
        for (String namespace : List.of(objects.main(), objects.other())) {
            UNRELATED_SECRETS.forEach(name -> api.create(ApiResource.SECRET, namespace, "{metadata: {name: '%s'}, stringData: {a: b}}".formatted(name)));
        }
        objects.await("the default accounts", all -> all.stream().filter(object -> object.is(ApiResource.ACCOUNT)).count() == 3 ? Stream.of()
                : Stream.of("a namespace has none"));
        installWeb(objects.main(), 1 + random.nextInt(5));
        installWeb(objects.side(), 1);
        for (Part part : parts) {
            switch (part) {
                case DATABASE -> installDatabase("db", "retain");
                case DISPOSABLE_DATABASE -> installDatabase("cache", "delete");
                case CRON_JOB -> installCronJob();
                case JOB -> api.create(ApiResource.JOB, objects.main(), "{metadata: {name: migrate}, spec: {template: %s}}".formatted(jobPod("migrate")));
                case RBAC -> installRoles();
                case OPERATOR -> installOperator();
                case HELM -> installRelease();
            }
        }
        // Lists that are read after the last request contain all that was installed.
        List<ApiObject> settled = objects.settle("the applications run", all -> new ClusterChecks(objects, all).health());
        settled.stream().filter(object -> object.owner().isEmpty() && !object.is(ApiResource.IP_ADDRESS) && !object.is(ApiResource.VOLUME))
                .forEach(objects::expect);
    }

    static String pod(String app, String image) {
        return "{metadata: {labels: {app: '%s'}}, spec: {nodeName: %s, terminationGracePeriodSeconds: 1, containers: [{name: main, image: '%s'}]}}"
                .formatted(app, StandIns.NODE, image);
    }

    static String jobPod(String image) {
        return "{spec: {nodeName: %s, terminationGracePeriodSeconds: 1, restartPolicy: Never, containers: [{name: main, image: '%s'}]}}"
                .formatted(StandIns.NODE, image);
    }

    /** @param nodePort 0 for none */
    static String service(String name, String app, String ip, long nodePort) {
        return "{metadata: {name: '%s'}, spec: {type: %s, clusterIP: '%s', selector: {app: '%s'}, ports: [{port: 80, targetPort: 8080, nodePort: %d}]}}"
                .formatted(name, nodePort == 0 ? "ClusterIP" : "NodePort", ip, app, nodePort);
    }

    private void installWeb(String namespace, int services) {
        api.create(ApiResource.CONFIG_MAP, namespace, "{metadata: {name: settings, labels: {tier: web}}, data: {mode: good, size: '3'}}");
        api.create(ApiResource.SECRET, namespace, "{metadata: {name: login}, stringData: {password: good}}");
        api.create(ApiResource.DEPLOYMENT, namespace, "{metadata: {name: web}, spec: {replicas: %d, selector: {matchLabels: {app: web}}, template: %s}}"
                .formatted(1 + random.nextInt(2), pod("web", "web:1")));
        for (int number = 0; number < services; number++) {
            String ip = objects.nextClusterIp();
            api.create(ApiResource.SERVICE, namespace, service("web-" + number, "web", ip, random.nextInt(3) == 0 ? objects.nodePort() : 0));
        }
    }

    private void installDatabase(String name, String storageClass) {
        api.create(ApiResource.SERVICE, objects.main(), service(name, name, "None", 0));
        api.create(ApiResource.STATEFUL_SET, objects.main(), """
                {metadata: {name: %s}, spec: {replicas: %d, serviceName: %s, podManagementPolicy: Parallel, selector: {matchLabels: {app: %s}}, template: %s,
                 volumeClaimTemplates: [{metadata: {name: data},
                  spec: {accessModes: [ReadWriteOnce], storageClassName: %s, resources: {requests: {storage: '1Gi'}}}}]}}
                """.formatted(name, 1 + random.nextInt(2), name, name, pod(name, "db:1"), storageClass));
    }

    /**
     * The daily run of this CronJob is overdue, because an earlier Job still runs. So {@link #runCronJob} can start it at any moment, and no seed has to
     * wait for a full minute. The finished Jobs stay, or are removed by their TTL or by the limit of the history.
     */
    private void installCronJob() {
        ZonedDateTime due = ZonedDateTime.now(ZoneOffset.UTC).minusHours(1).truncatedTo(ChronoUnit.MINUTES);
        String ttl = random.nextBoolean() ? "0" : "null";
        ApiObject cronJob = api.create(ApiResource.CRON_JOB, objects.main(), """
                {metadata: {name: charge}, spec: {schedule: '%d %d * * *', timeZone: UTC, concurrencyPolicy: Forbid, successfulJobsHistoryLimit: %d,
                 jobTemplate: {spec: {ttlSecondsAfterFinished: %s, template: %s}}}}
                """.formatted(due.getMinute(), due.getHour(), random.nextBoolean() ? 0 : 3, ttl, jobPod("charge")));
        ApiObject earlier = api.create(ApiResource.JOB, objects.main(), """
                {metadata: {name: 'charge-earlier', ownerReferences: [{apiVersion: 'batch/v1', kind: CronJob, name: charge, uid: '%s', controller: true}]},
                 spec: {ttlSecondsAfterFinished: %s, template: %s}}
                """.formatted(cronJob.uid(), ttl, jobPod(StandIns.ENDLESS_IMAGE)));
        api.patchStatus(cronJob, "{status: {lastScheduleTime: '%s', active: [{apiVersion: 'batch/v1', kind: Job, namespace: '%s', name: '%s', uid: '%s'}]}}"
                .formatted(due.minusDays(1).toInstant(), objects.main(), earlier.name(), earlier.uid()));
    }

    /** Lets the CronJob run once, if there is one, and waits until that is over. */
    void runCronJob() {
        if (!parts.contains(Part.CRON_JOB)) {
            return;
        }
        StandIns standIns = objects.cluster().standIns();
        objects.copies().stream().filter(object -> object.is(ApiResource.POD) && object.name().startsWith("charge-earlier")).forEach(standIns::finish);
        objects.await("the run of the CronJob", all -> {
            boolean hasRun = standIns.runs().keySet().stream().anyMatch(job -> job.matches(objects.main() + "/charge-\\d+"));
            return all.stream().filter(object -> object.is(ApiResource.JOB) ? !object.hasCondition("Complete") : object.is(ApiResource.CRON_JOB)
                    && (!hasRun || !object.list("status.active").isEmpty())).map(object -> object + " has not finished");
        });
    }

    private void installRoles() {
        String role = "{metadata: {name: '%s', labels: {seed: %s}}, rules: [{apiGroups: [''], resources: [pods], verbs: [get, list]}]}";
        String binding = """
                {metadata: {name: '%s', labels: {seed: %s}}, roleRef: {apiGroup: 'rbac.authorization.k8s.io', kind: %s, name: '%s'},
                 subjects: [{kind: ServiceAccount, name: reader, namespace: '%s'}]}
                """;
        String name = objects.seed() + "-reader";
        api.create(ApiResource.ACCOUNT, objects.main(), "{metadata: {name: reader}}");
        api.create(ApiResource.ROLE, objects.main(), role.formatted(name, objects.seed()));
        api.create(ApiResource.ROLE_BINDING, objects.main(), binding.formatted(name, objects.seed(), "Role", name, objects.main()));
        api.create(ApiResource.CLUSTER_ROLE, "", role.formatted(name, objects.seed()));
        api.create(ApiResource.CLUSTER_ROLE_BINDING, "", binding.formatted(name, objects.seed(), "ClusterRole", name, objects.main()));
    }

    /** One of the versions of the CRD. */
    static String gadgetVersion(String name, String storedVersion) {
        return """
                {name: %s, served: true, storage: %b, subresources: {status: {}},
                 schema: {openAPIV3Schema: {type: object, 'x-kubernetes-preserve-unknown-fields': true}}}
                """.formatted(name, name.equals(storedVersion));
    }

    /** The Gadgets are stored as v1beta1, and always read as v1. */
    private void installOperator() {
        ApiResource gadgets = ApiResource.gadgets(objects.seed());
        api.create(ApiResource.CRD, "", """
                {metadata: {name: 'gadgets.%s', labels: {seed: %s}},
                 spec: {group: '%s', scope: Namespaced, names: {plural: gadgets, kind: Gadget}, versions: [%s, %s]}}
                """.formatted(gadgets.group(), objects.seed(), gadgets.group(), gadgetVersion("v1beta1", "v1beta1"), gadgetVersion("v1", "v1beta1")));
        objects.cluster().startInformer(gadgets);
        objects.resources().add(gadgets);
        objects.settle("the CRD is served", all -> all.stream().anyMatch(object -> object.hasCondition("Established")) ? Stream.of()
                : Stream.of("it is not established"));
        for (int number = 1 + random.nextInt(3); number > 0; number--) {
            api.create(gadgets, number == 3 ? objects.side() : objects.main(),
                    "{metadata: {name: 'gadget-%d', finalizers: ['example.com/cleanup']}, spec: {size: %d}}".formatted(number, number));
        }
    }

    /** Half of the releases have two revisions. */
    private void installRelease() {
        boolean isUpgraded = random.nextBoolean();
        helm("install", "--set=tag=%s,note=none,seed=%s,ip=%s,clusterWide=%b,rotates=%b".formatted(isUpgraded ? "old" : "good", objects.seed(),
                objects.nextClusterIp(), random.nextBoolean(), objects.cluster().variant().keepsReplacedSecrets()));
        if (isUpgraded) {
            helm("upgrade", "--reuse-values", "--set=tag=good");
        }
    }

    /** Runs a command of Helm on the release, which must succeed. */
    void helm(String command, String... options) {
        List<String> words = new ArrayList<>(List.of(command, RELEASE, "--namespace=" + objects.main()));
        if (command.equals("install") || command.equals("upgrade")) {
            words.addAll(List.of(objects.cluster().chart().toString(), "--disable-openapi-validation"));
        }
        words.addAll(List.of(options));
        CommandResult result = objects.cluster().helm(words);
        assertEquals(0, result.exitCode(), () -> "helm " + command + " has failed: " + result.output());
    }

    /** Deletes the CRD, because each one slows the controllers down for later seeds. The other objects stay. */
    void removeOperator() {
        if (parts.contains(Part.OPERATOR)) {
            objects.copies().stream().filter(object -> object.is(ApiResource.CRD)).forEach(crd -> api.delete(crd, "{}"));
            objects.await("the CRD is gone", all -> all.stream().filter(object -> object.is(ApiResource.CRD)).map(ApiObject::id));
            objects.cluster().stopInformer(ApiResource.gadgets(objects.seed()));
        }
    }
}
