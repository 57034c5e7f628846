package io.tenon.blackbox.kubernetes;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tenon.servers.Await;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One seed of {@link GeneratedUndoIT}: random objects, and a random sequence of changes to them. Used by one thread at a time. */
final class GeneratedAccident {
    /** By kind: the kind, and perhaps its fields and a bad change. */
    static final Map<String, List<String>> SAMPLES = readSamples();
    private static final String POD = "{metadata: {labels: {app: NAME}}, spec: {nodeName: node, containers: [{name: c, image: a}]}}";
    private static final List<String> USUAL_KINDS = List.of("Deployment", "Service", "Secret", "StatefulSet", "PersistentVolumeClaim", "Pod");
    private static final int RANDOM_KINDS = 8;
    private static final int MAX_STEPS = 10;

    private final long seed;
    private final ApiServerClient api;
    private final UndoCluster.Variant variant;
    private final List<ApiResource> kinds;
    private final RandomGenerator random;
    private final List<String> steps = new ArrayList<>();

    private enum Step { CREATE, PATCH, LABEL, SCALE, REPLACE, DELETE, REPAIR, OWN }

    GeneratedAccident(long seed, UndoCluster cluster, List<ApiResource> served) {
        this.seed = seed;
        api = cluster.api();
        variant = cluster.variant();
        kinds = served.stream().filter(kind -> SAMPLES.get(kind.kind()).size() > 1).sorted(Comparator.comparing(ApiResource::kind)).toList();
        random = new SplittableRandom(seed);
    }

    private static Map<String, List<String>> readSamples() {
        try (InputStream in = GeneratedAccident.class.getResourceAsStream("/kubernetes/samples.txt")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).replace("\n  ", "").lines().filter(line -> !line.startsWith("#"))
                    .map(line -> List.of(line.split(" *\\| *", -1))).collect(Collectors.toMap(List::getFirst, parts -> parts));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    long seed() {
        return seed;
    }

    String namespace() {
        return "s" + seed + "-main";
    }

    void install() {
        api.create(ApiResource.NAMESPACE, "", "{metadata: {name: '%s'}}".formatted(namespace()));
        Set<ApiResource> chosen = new LinkedHashSet<>(kinds.stream().filter(kind -> USUAL_KINDS.contains(kind.kind())).toList());
        Stream.generate(() -> pick(kinds)).limit(RANDOM_KINDS).forEach(chosen::add);
        if (chosen.contains(ApiResource.CRD)) {
            chosen.add(new ApiResource(name(ApiResource.CRD) + ".example.com/v1", "Thing", "things", ApiResource.Scope.NAMESPACED));
        }
        // A pod needs the default account, a Thing its CRD, and some kinds the status of a quota.
        chosen.forEach(kind -> Await.value("a new " + kind.kind(), () -> attempt(() -> create(kind, name(kind), "{}")), String::isEmpty));
    }

    private String name(ApiResource kind) {
        return "s" + seed + "-" + kind.kind().toLowerCase(Locale.ROOT);
    }

    private ApiObject create(ApiResource kind, String name, String patch) {
        JsonObject object = JsonParser.parseString("{metadata: {name: '%s'}}".formatted(name)).getAsJsonObject();
        String fields = SAMPLES.get(kind.kind()).get(1).replace("POD", POD).replace("NAME", name).replace("SEED", Long.toString(seed));
        Stream.of(fields, patch).forEach(more -> merge(object, JsonParser.parseString(more).getAsJsonObject()));
        return api.create(kind, kind.scope() == ApiResource.Scope.CLUSTER ? "" : namespace(), object.toString());
    }

    private static void merge(JsonObject object, JsonObject patch) {
        patch.asMap().forEach((name, value) -> {
            if (object.get(name) instanceof JsonObject child && value instanceof JsonObject more) {
                merge(child, more);
            } else {
                object.add(name, value);
            }
        });
    }

    /** A third of the steps go to an object that an earlier one has hit. */
    void cause(ClusterDump start) {
        List<ApiObject> all = start.ofSeed(seed);
        List<ApiObject> hit = new ArrayList<>();
        for (int left = random.nextInt(2, MAX_STEPS + 1); left > 0; left--) {
            Step step = random.nextInt(3) == 0 ? Step.DELETE : pick(List.of(Step.values()));
            List<ApiObject> again = hit.stream().filter(object -> fits(step, object)).toList();
            boolean isAgain = !again.isEmpty() && (step == Step.REPAIR || random.nextInt(3) == 0);
            ApiObject object = pick(isAgain ? again : all.stream().filter(one -> fits(step, one)).toList());
            hit.add(object);
            String refusal = attempt(() -> take(step, object, hit));
            steps.add(step + " " + hit.getLast() + refusal);
            SeedObjects.pause(random.nextInt(1_000));
        }
    }

    private boolean fits(Step step, ApiObject object) {
        return switch (step) {
            case CREATE, LABEL, DELETE -> true;
            case OWN -> !object.namespace().isEmpty();
            case SCALE -> !object.text("spec.replicas").isEmpty();
            case PATCH, REPLACE, REPAIR -> object.name().contains(name(object.resource())) && SAMPLES.get(object.resource().kind()).size() > 1;
        };
    }

    private void take(Step step, ApiObject object, List<ApiObject> hit) {
        ApiResource kind = object.resource();
        switch (step) {
            case CREATE -> {
                ApiResource other = pick(kinds);
                hit.add(create(other, name(other) + "-" + steps.size(), "{}"));
            }
            case PATCH -> patch(object, SAMPLES.get(kind.kind()).getLast());
            case LABEL -> patch(object, pick(List.of("{metadata: {labels: {bad: label}}}", "{metadata: {labels: null, annotations: {bad: note}}}")));
            case SCALE -> api.patch(object, "{spec: {replicas: %d}}".formatted(pick(List.of(0, 0, 1, 3))));
            case DELETE -> delete(object);
            case REPLACE -> {
                delete(object);
                SeedObjects.pause(1_000);
                create(kind, name(kind), SAMPLES.get(kind.kind()).getLast());
            }
            case REPAIR -> {
                if (!attempt(() -> api.patch(object, object.spec().toString())).isEmpty()) {
                    create(kind, name(kind), "{}");
                }
            }
            case OWN -> {
                ApiObject owner = pick(hit.stream().filter(other -> !other.equals(object) || hit.stream().allMatch(object::equals)).toList());
                steps.add("  to the owner " + owner + ":");
                patch(object, "{metadata: {ownerReferences: [{apiVersion: '%s', kind: %s, name: '%s', uid: '%s'}]}}".formatted(
                        owner.resource().apiVersion(), owner.resource().kind(), owner.name(), owner.equals(object) ? "wrong" : owner.uid()));
            }
        }
    }

    private void patch(ApiObject object, String patch) {
        if (object.is(ApiResource.SECRET) && !variant.keepsReplacedSecrets()) {
            steps.add("  left out:");
        } else {
            api.patch(object, patch);
        }
    }

    private void delete(ApiObject object) {
        String policy = pick(List.of("Background", "Background", "Foreground", "Orphan"));
        steps.add("  with the policy " + policy + ":");
        api.delete(object, "{propagationPolicy: %s}".formatted(policy));
    }

    /** Returns the refusal of a request that is invalid by now, or an empty text. */
    static String attempt(Runnable request) {
        try {
            request.run();
            return "";
        } catch (ApiServerClient.RefusedException refused) {
            if (refused.status() >= 500) {
                throw refused;
            }
            return " (refused: %.400s)".formatted(refused.getMessage());
        }
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    @Override
    public String toString() {
        return "seed " + seed + "\n" + String.join("\n", steps).indent(4);
    }
}
