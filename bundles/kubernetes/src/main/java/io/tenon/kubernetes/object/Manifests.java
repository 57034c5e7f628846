package io.tenon.kubernetes.object;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.List;

/** Turns a stored object into a file for {@code kubectl apply}, which creates a new object with the same content. */
final class Manifests {
    /** Only the API server sets these. */
    private static final List<String> SERVER_FIELDS = List.of("uid", "resourceVersion", "selfLink", "generation", "creationTimestamp", "deletionTimestamp",
            "deletionGracePeriodSeconds", "managedFields");
    /** These say that a controller has done something for the old object. */
    private static final List<String> STATE_ANNOTATIONS = List.of("kubectl.kubernetes.io/last-applied-configuration", "deployment.kubernetes.io/revision",
            "pv.kubernetes.io/bind-completed", "pv.kubernetes.io/bound-by-controller");
    private static final List<String> JOB_LABELS = List.of("controller-uid", "batch.kubernetes.io/controller-uid");
    /** The stored form of a CRD has these once if all versions have the same. */
    private static final List<String> SHARED_BY_VERSIONS = List.of("subresources", "additionalPrinterColumns", "selectableFields");
    private static final String STORED_AS_BETA = "# This is the stored version. For Kubernetes 1.34 or later, change it to v1, which has the same fields.";

    private Manifests() {
    }

    static String of(StoredObject.Decoded decoded) {
        Fields object = new Fields(decoded.fields().json().deepCopy());
        List<String> lines = new ArrayList<>();
        JsonObject metadata = object.at("metadata").object();
        object.object().remove("status");
        SERVER_FIELDS.forEach(metadata::remove);
        STATE_ANNOTATIONS.forEach(object.at("metadata.annotations").object()::remove);
        metadata.asMap().values().removeIf(value -> value instanceof JsonObject map && map.isEmpty());
        if (metadata.remove("ownerReferences") != null) {
            lines.add("# The references to its owners are left out: Kubernetes deletes an object whose owners are gone.");
        }
        if (!decoded.unknownFields().isEmpty()) {
            removeUnknown(object.json());
            lines.add("# Fields that are newer than the bundle kubernetes are left out: " + String.join(", ", decoded.unknownFields()));
        }
        switch (object.text("apiVersion") + " " + object.text("kind")) {
            case "apiextensions.k8s.io/v1beta1 CustomResourceDefinition" -> convertDefinition(object);
            case "batch/v1 Job" -> removeGeneratedSelector(object);
            case "v1 PersistentVolumeClaim" -> lines.add("# Prefer undelete: a new claim binds to the old volume only when that has no spec.claimRef.uid.");
            case "v1 PersistentVolume" -> List.of("uid", "resourceVersion").forEach(object.at("spec.claimRef").object()::remove);
            case "storage.k8s.io/v1beta1 VolumeAttributesClass" -> lines.add(STORED_AS_BETA);
            default -> { }
        }
        if (object.text("apiVersion").equals("resource.k8s.io/v1beta2")) {
            lines.add(STORED_AS_BETA);
        }
        lines.add(BoundedText.yaml(object.json()));
        return String.join("\n", lines);
    }

    private static void removeUnknown(JsonElement tree) {
        if (tree instanceof JsonObject object) {
            object.keySet().removeIf(name -> name.matches("#[0-9]+"));
            object.asMap().values().forEach(Manifests::removeUnknown);
        } else if (tree instanceof JsonArray array) {
            array.forEach(Manifests::removeUnknown);
        }
    }

    /** The API server refuses a selector with the uid of another Job. */
    private static void removeGeneratedSelector(Fields job) {
        if (!job.text("spec.manualSelector").equals("true")) {
            job.at("spec").object().remove("selector");
            JOB_LABELS.forEach(job.at("metadata.labels").object()::remove);
            JOB_LABELS.forEach(job.at("spec.template.metadata.labels").object()::remove);
        }
    }

    /** kube-apiserver stores a CRD in a version that it no longer accepts. */
    private static void convertDefinition(Fields definition) {
        definition.object().addProperty("apiVersion", "apiextensions.k8s.io/v1");
        JsonObject spec = definition.at("spec").object();
        for (Fields version : definition.list("spec.versions")) {
            copy(spec, "validation", version.object(), "schema");
            SHARED_BY_VERSIONS.forEach(name -> copy(spec, name, version.object(), name));
            version.list("additionalPrinterColumns").forEach(column -> {
                copy(column.object(), "JSONPath", column.object(), "jsonPath");
                column.object().remove("JSONPath");
            });
        }
        spec.remove("validation");
        spec.remove("version");
        SHARED_BY_VERSIONS.forEach(spec::remove);
        JsonObject conversion = definition.at("spec.conversion").object();
        if (conversion.has("webhookClientConfig")) {
            JsonObject webhook = new JsonObject();
            copy(conversion, "webhookClientConfig", webhook, "clientConfig");
            copy(conversion, "conversionReviewVersions", webhook, "conversionReviewVersions");
            conversion.add("webhook", webhook);
        }
        conversion.remove("webhookClientConfig");
        conversion.remove("conversionReviewVersions");
    }

    /** Shares the value, so that many versions do not multiply a large schema in the heap. */
    private static void copy(JsonObject from, String name, JsonObject to, String newName) {
        if (from.has(name)) {
            to.add(newName, from.get(name));
        }
    }
}
