package io.tenon.chaos;

import static io.tenon.chaos.MixedCluster.ETCD;
import static io.tenon.chaos.MixedCluster.TENON;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.chaos.member.MemberProcess;
import io.tenon.chaos.member.ProcessCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The tree of the v2 API on members of both kinds: all have the same one after requests to any of them. */
class MixedV2IT {
    private static final int REQUESTS = 600;
    private static final List<String> FORMS = List.of("value=1", "value=2&ttl=1", "value=3&ttl=500", "dir=true", "value=4&prevExist=true",
            "value=5&prevValue=1", "value=6&prevExist=false", "ttl=1&refresh=true&prevExist=true");
    /** One second is left, or less: then a node has an expiration and no TTL. */
    private static final Pattern EXPIRES_SOON = Pattern.compile("\"ttl\":1,|\"expiration\":\"[^\"]*\",\"modifiedIndex\"");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;
    private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Test
    void bothKindsHaveSameV2Tree() throws Exception {
        try (MixedCluster mixed = MixedCluster.start(folder, List.of("--enable-v2"), ETCD, TENON, ETCD); client) {
            mixed.cluster().awaitServing();
            List<MemberProcess> members = mixed.cluster().members();
            Random random = new Random(7);
            int served = 0;
            for (int i = 0; i < REQUESTS; i++) {
                String key = "/v2/keys/" + "abc".charAt(random.nextInt(3)) + "/" + random.nextInt(9);
                String method = List.of("PUT", "PUT", "PUT", "POST", "DELETE").get(random.nextInt(5));
                String form = FORMS.get(random.nextInt(FORMS.size()));
                served += send(members.get(i % members.size()), method, key + (method.equals("DELETE") ? "?recursive=true" : ""), form).statusCode() < 300 ? 1
                        : 0;
            }
            assertTrue(served > REQUESTS / 3, "served " + served);
            // Until the last of those that live for a second are gone everywhere.
            ProcessCluster.await("the same tree everywhere", () -> !EXPIRES_SOON.matcher(tree(members.getFirst())).find()
                    && members.stream().map(this::tree).distinct().count() == 1);
            assertEquals(tree(members.get(0)), tree(members.get(1)));
        }
    }

    private String tree(MemberProcess member) {
        HttpResponse<String> answer = send(member, "GET", "/v2/keys/?recursive=true&sorted=true", "");
        return answer.headers().firstValue("X-Etcd-Index").orElse("") + answer.body().replaceAll("\"ttl\":(\\d\\d+)", "\"ttl\":many");
    }

    private HttpResponse<String> send(MemberProcess member, String method, String path, String form) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + member.endpoint() + path))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .method(method, form.isEmpty() || method.equals("DELETE") ? BodyPublishers.noBody() : BodyPublishers.ofString(form)).build();
        try {
            return client.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        } catch (InterruptedException stop) {
            throw new AssertionError(stop);
        }
    }
}
