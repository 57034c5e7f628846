package example;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.embedded.Tenon;
import io.tenon.embedded.TenonTest;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Test;

@TenonTest(members = 3)
class PublishedServerTest {

    @Test
    void keyOutlivesTheLeader(Tenon etcd) throws Exception {
        post(etcd.endpoint() + "/v3/kv/put", "{\"key\": \"a2V5\", \"value\": \"a2VwdA==\"}");
        etcd.leader().kill();
        String found = post(etcd.leader().endpoint() + "/v3/kv/range", "{\"key\": \"a2V5\"}");
        assertTrue(found.contains("a2VwdA=="), found);
    }

    private static String post(String url, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url)).version(HttpClient.Version.HTTP_1_1)
                .POST(HttpRequest.BodyPublishers.ofString(body)).build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString()).body();
    }
}
