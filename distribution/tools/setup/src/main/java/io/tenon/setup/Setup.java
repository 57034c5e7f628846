package io.tenon.setup;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tenon.setup.Plan.Generated;
import io.tenon.setup.Plan.Use;
import io.tenon.setup.Rotation.Outcome;
import io.tenon.spi.command.CommandException;
import java.io.IOException;
import java.net.URI;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The work of the Job. It keeps no state of its own, and each write fails if another writer came first, so it can be repeated and run twice at once. */
final class Setup {
    /** The Role names these first pods. Every majority of up to five members has one of them. */
    private static final int WATCHED_PODS = 3;
    private static final String ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
    private static final int PASSWORD_LENGTH = 32;
    private static final int TOKEN_KEY_LENGTH = 64;
    private static final String SECRET = "Secret";
    private static final String CONFIG_MAP = "ConfigMap";

    private final Plan plan;
    private final ApiServer api;
    private final Consumer<String> log;
    private final SecureRandom random = new SecureRandom();

    Setup(Plan plan, ApiServer api, Consumer<String> log) {
        this.plan = plan;
        this.api = api;
        this.log = log;
    }

    /**
     * Returns when all work is done.
     *
     * @throws CommandException an operator has to act
     * @throws IOException      says what the next attempt waits for
     */
    void attempt() throws IOException {
        KubernetesObject peers = api.read(CONFIG_MAP, plan.name() + "-peers")
                .orElseThrow(() -> new IOException("the ConfigMap " + plan.name() + "-peers does not exist"));
        Optional<KubernetesObject> state = api.read(CONFIG_MAP, plan.name() + "-state");
        // The garbage collector may not yet have deleted the state of a release that was uninstalled.
        List<String> recorded = state.filter(map -> isOwnedBy(map, peers)).stream().flatMap(map -> map.text("data", "secrets").lines()).toList();
        List<KubernetesObject> pods = runningPods();
        for (Generated wanted : plan.secrets()) {
            if (api.read(SECRET, wanted.name()).isEmpty()) {
                requireNotLost(wanted, recorded, pods);
                api.create(generate(wanted));
                log.accept("created the Secret " + wanted.name());
            }
        }
        if (plan.maintenance()) {
            return;
        }
        if (pods.stream().noneMatch(Setup::isServing)) {
            throw new IOException("no member is ready");
        }
        recordFounding(state, peers, recorded);
        for (Generated wanted : plan.secrets()) {
            if (wanted.use() != Use.ROOT) {
                rotate(wanted, peers);
            }
        }
    }

    private static boolean isOwnedBy(KubernetesObject object, KubernetesObject owner) {
        return object.list("metadata", "ownerReferences").stream().anyMatch(reference -> reference.text("uid").equals(owner.text("metadata", "uid")));
    }

    /** A pod that is being deleted does not count: it may belong to a release that was uninstalled. */
    private List<KubernetesObject> runningPods() throws IOException {
        List<KubernetesObject> pods = new ArrayList<>();
        for (int ordinal = 0; ordinal < WATCHED_PODS; ordinal++) {
            api.read("Pod", plan.name() + "-" + ordinal)
                    .filter(pod -> pod.text("status", "phase").equals("Running") && !pod.has("metadata", "deletionTimestamp")).ifPresent(pods::add);
        }
        return pods;
    }

    /** A pod in maintenance has no probe, and is ready without a cluster. */
    private static boolean isServing(KubernetesObject pod) {
        return pod.list("spec", "containers").stream().anyMatch(container -> container.text("name").equals("tenon") && container.has("readinessProbe"))
                && pod.list("status", "conditions").stream().anyMatch(each -> each.text("type").equals("Ready") && each.text("status").equals("True"));
    }

    /** A release of an older chart has no record, but its pods could not have started without the Secrets that they mount. */
    private void requireNotLost(Generated wanted, List<String> recorded, List<KubernetesObject> pods) throws CommandException {
        boolean mounted = pods.stream().flatMap(pod -> pod.list("spec", "volumes").stream())
                .anyMatch(volume -> volume.text("secret", "secretName").equals(wanted.name()));
        if ((mounted || recorded.contains(wanted.name())) && !plan.regenerate().contains(wanted.name())) {
            String consequence = switch (wanted.use()) {
                case ROOT -> "its password is not root's until you set it with etcdctl user passwd";
                case PEER -> "members cannot connect to each other until all have read it";
                case CLIENT -> "clients cannot connect until they trust its authority";
            };
            throw new CommandException("the Secret " + wanted.name() + " was lost. Create it again from a copy; running pods have its files below /etc/tenon. "
                    + "Or set setup.regenerate={" + wanted.name() + "} for a new one: " + consequence);
        }
    }

    private KubernetesObject generate(Generated wanted) {
        KubernetesObject secret = KubernetesObject.create(SECRET, wanted.name(), plan.labels());
        if (wanted.use() == Use.ROOT) {
            secret.putFile("password", randomText(PASSWORD_LENGTH));
            secret.putFile("token-key", randomText(TOKEN_KEY_LENGTH));
        } else {
            secret.json().addProperty("type", "kubernetes.io/tls");
            secret.part("metadata", "annotations").addProperty(Rotation.NUMBER, Long.toString(wanted.rotation()));
            Rotation.install(secret, wanted.issue());
        }
        return secret;
    }

    private String randomText(int length) {
        return random.ints(length, 0, ALPHABET.length()).mapToObj(at -> ALPHABET.substring(at, at + 1)).collect(Collectors.joining());
    }

    /** The list of peers owns the record, so the record ends with the release, and no upgrade or rollback changes it. */
    private void recordFounding(Optional<KubernetesObject> present, KubernetesObject peers, List<String> recorded) throws IOException {
        KubernetesObject state = present.orElseGet(() -> KubernetesObject.create(CONFIG_MAP, plan.name() + "-state", plan.labels()));
        JsonObject before = state.json().deepCopy();
        var owner = new JsonObject();
        owner.addProperty("apiVersion", "v1");
        owner.addProperty("kind", CONFIG_MAP);
        owner.addProperty("name", peers.name());
        owner.addProperty("uid", peers.text("metadata", "uid"));
        var owners = new JsonArray();
        owners.add(owner);
        state.part("metadata").add("ownerReferences", owners);
        state.part("data").addProperty("founded", "A member was ready. While this file exists, pods with empty volumes do not bootstrap a cluster.\n");
        state.part("data").addProperty("secrets",
                Stream.concat(recorded.stream(), plan.secrets().stream().map(Generated::name)).distinct().collect(Collectors.joining("\n")));
        if (present.isEmpty()) {
            api.create(state);
            log.accept("recorded in the ConfigMap " + state.name() + " that the cluster was founded");
        } else if (!state.json().equals(before)) {
            api.update(state);
            log.accept("updated the ConfigMap " + state.name());
        }
    }

    private void rotate(Generated wanted, KubernetesObject peers) throws IOException {
        var members = new MemberHandshakes(peerUrls(peers), plan.clientPort());
        while (true) {
            KubernetesObject secret = api.read(SECRET, wanted.name()).orElseThrow(() -> new IOException("the Secret " + wanted.name() + " was deleted"));
            switch (new Rotation(wanted, secret, members).step()) {
                case Outcome.Changed(String description) -> {
                    api.update(secret);
                    log.accept("Secret " + wanted.name() + ": " + description);
                }
                case Outcome.AwaitsClients(long number) -> {
                    log.accept("Secret " + wanted.name() + ": give its ca.crt to all clients, and then set setup.rotation.clientsTrust=" + number);
                    return;
                }
                case Outcome.Complete() -> {
                    return;
                }
            }
        }
    }

    private static List<URI> peerUrls(KubernetesObject peers) throws CommandException {
        try {
            List<URI> urls = peers.text("data", "list").lines().filter(line -> !line.isBlank()).map(line -> URI.create(line.strip())).toList();
            if (urls.isEmpty() || urls.stream().anyMatch(url -> url.getHost() == null || url.getPort() < 0)) {
                throw new IllegalArgumentException("each line needs a URL with a host and a port");
            }
            return urls;
        } catch (IllegalArgumentException e) {
            throw new CommandException("the list in the ConfigMap " + peers.name() + " is not valid: " + e.getMessage());
        }
    }
}
