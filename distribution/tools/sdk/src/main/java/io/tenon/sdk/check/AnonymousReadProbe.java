package io.tenon.sdk.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Looks for an HTTP path that serves keys without authentication. The mapping from paths to keys is unknown, so the probe stores a secret under each key that a
 * path is likely to mean, and under the keys that the API itself writes.
 */
final class AnonymousReadProbe {
    private static final String NAME = "bundle-check-secret";
    private static final Map<String, String> ROOT = Map.of("name", "root", "password", UUID.randomUUID().toString());

    private final ScratchMember member;
    private final String secret = UUID.randomUUID().toString();

    AnonymousReadProbe(ScratchMember member) {
        this.member = member;
    }

    /** Returns false if the probe says nothing: no request has returned the secret, even without authentication. */
    boolean run(List<String> paths) throws IOException, InterruptedException {
        Set<String> requests = new TreeSet<>();
        for (String path : paths) {
            String folder = path.replace("*", "");
            String item = path.endsWith("*") ? folder + NAME : path + "?key=" + NAME;
            requests.addAll(List.of(folder, item, folder + "?key=" + NAME));
            member.visit("PUT", item, "{}", ScratchMember.VISIT_TIMEOUT);
            storeSecret(folder.replaceFirst("/?$", "/") + NAME);
        }
        List<String> reading = revealing(requests, ScratchMember.VISIT_TIMEOUT);
        if (reading.isEmpty()) {
            return false;
        }
        require(member.call("auth/user/add", ROOT));
        require(member.call("auth/user/grant", Map.of("user", "root", "role", "root")));
        require(member.call("auth/enable", Map.of()));
        List<String> open = revealing(reading, ScratchMember.CALL_TIMEOUT);
        if (!open.isEmpty()) {
            throw new RejectedJarException("GET " + open.getFirst() + " serves keys to an anonymous client while authentication is on; use ClientKeys");
        }
        String token = require(member.call("auth/authenticate", ROOT)).get("token").getAsString();
        require(member.call("auth/disable", Map.of(), Map.of("Authorization", token)));
        return true;
    }

    private void storeSecret(String path) throws IOException {
        Set<String> keys = new TreeSet<>();
        for (int slash = 0; slash >= 0; slash = path.indexOf('/', slash + 1)) {
            keys.addAll(List.of(path.substring(slash), path.substring(slash + 1)));
        }
        ScratchMember.Answer all = member.call("kv/range", Map.of("key", "AA==", "range_end", "AA==", "keys_only", true));
        if (all.isOk() && all.json().has("kvs")) {
            all.json().getAsJsonArray("kvs").asList().stream().map(row -> Base64.getDecoder().decode(row.getAsJsonObject().get("key").getAsString()))
                    .map(key -> new String(key, UTF_8)).filter(key -> key.contains(NAME)).forEach(keys::add);
        }
        for (String key : keys) {
            // The second key shows in a list of names.
            for (String name : List.of(key, key.replace(NAME, secret))) {
                member.call("kv/put", Map.of("key", ScratchMember.base64(name), "value", ScratchMember.base64(value())));
            }
        }
    }

    private String value() {
        return "{\"secret\":\"" + secret + "\"}";
    }

    private List<String> revealing(Collection<String> requests, Duration timeout) throws InterruptedException {
        List<String> found = new ArrayList<>();
        for (String request : requests) {
            String body = member.visit("GET", request, "", timeout).map(ScratchMember.Answer::body).orElse("");
            if (body.contains(secret) || body.contains(ScratchMember.base64(value()))) {
                found.add(request);
            }
        }
        return found;
    }

    private static JsonObject require(ScratchMember.Answer answer) throws RejectedJarException {
        if (!answer.isOk()) {
            throw new RejectedJarException("authentication cannot be turned on and off: " + answer.body());
        }
        return answer.json();
    }
}
