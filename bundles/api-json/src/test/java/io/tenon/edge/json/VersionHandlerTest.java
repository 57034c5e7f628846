package io.tenon.edge.json;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.cluster.Cluster;
import io.tenon.api.config.Compat;
import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.maintenance.Maintenance;
import io.tenon.listener.ClientPorts;
import io.tenon.listener.PortSettings;
import io.tenon.wire.etcdserverpb.StatusResponse;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class VersionHandlerTest {
    private volatile Optional<String> version = Optional.of("3.5.0");
    private volatile Optional<Refusal> refusal = Optional.empty();

    private static <T> T fake(Class<T> contract, InvocationHandler methods) {
        return contract.cast(Proxy.newProxyInstance(contract.getClassLoader(), new Class<?>[] {contract}, methods));
    }

    @SuppressWarnings("unchecked") // The status is all that is asked for.
    private Maintenance maintenance() {
        return fake(Maintenance.class, (_, _, arguments) -> {
            var reply = (Reply<StatusResponse>) arguments[1];
            refusal.ifPresentOrElse(reply::refuse, () -> reply.accept(StatusResponse.newBuilder().setStorageVersion("3.6.0").build()));
            return null;
        });
    }

    /** Returns status, content type and body. */
    private String get(Compat compat) throws Exception {
        NodeConfig config = Flags.parse(Map.of("tenon-compat", compat.minorVersion(), "listen-client-urls", "http://127.0.0.1:0",
                "advertise-client-urls", "http://127.0.0.1:2379"));
        var ports = new ClientPorts(PortSettings.of(config, 1));
        try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            ports.http().addHandler("/version", () -> new VersionHandler(config, fake(Cluster.class, (_, _, _) -> version), maintenance()));
            ports.open();
            var uri = URI.create("http://127.0.0.1:" + ports.addresses().getFirst().getPort() + "/version");
            var response = client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
            return response.statusCode() + " " + response.headers().firstValue("content-type").orElse("-") + " " + response.body();
        } finally {
            ports.close();
        }
    }

    @Test
    void versionShowsServerAndCluster() throws Exception {
        assertEquals("200 application/json {\"etcdserver\":\"3.5.33\",\"etcdcluster\":\"3.5.0\"}", get(Compat.V3_5));
        version = Optional.empty();
        assertEquals("200 application/json {\"etcdserver\":\"3.5.33\",\"etcdcluster\":\"not_decided\"}", get(Compat.V3_5));
    }

    @Test
    void versionShowsStorageVersionSince36() throws Exception {
        assertEquals("200 application/json {\"etcdserver\":\"3.6.14\",\"etcdcluster\":\"3.5.0\",\"storage\":\"3.6.0\"}", get(Compat.V3_6));
        refusal = Optional.of(Refusals.SERVER_STOPPED);
        assertEquals("200 application/json {\"etcdserver\":\"3.6.14\",\"etcdcluster\":\"3.5.0\",\"storage\":\"unknown\"}", get(Compat.V3_6));
    }
}
