package io.tenon.browser;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;

/**
 * An object that was recorded from kube-apiserver 1.34.
 *
 * @param base64 the value that it stored in Tenon
 * @param json   what it answered when the object was read
 */
record KubernetesObject(String key, String base64, JsonObject json) {

    static List<KubernetesObject> all() throws IOException {
        try (InputStream in = KubernetesObject.class.getResourceAsStream("/kubernetes-objects.jsonl")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().map(line -> new Gson().fromJson(line, KubernetesObject.class)).toList();
        }
    }

    ByteString value() {
        return ByteString.copyFrom(Base64.getDecoder().decode(base64));
    }

    @Override
    public String toString() {
        return key;
    }
}
