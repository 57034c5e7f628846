package io.tenon.blackbox.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.TenonServer;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Accidents that one undo cannot repair end right if the operator follows its conflicts. */
@Tag("long")
class UndoAdviceIT {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    @Timeout(600)
    void writtenEndpointsAndAnImmutableObjectComeBack() throws Exception {
        ControlPlane.assumePrograms();
        try (TenonServer tenon = TenonServer.start(folder.resolve("data")); EtcdClient client = new EtcdClient(tenon);
                ControlPlane plane = new ControlPlane(folder.resolve("plane"), tenon.endpoint(), List.of("--etcd-compaction-interval=0"))) {
            plane.startApiServer();
            plane.startControllers();
            plane.apply("""
                    ---
                    {apiVersion: v1, kind: List, items: [
                      {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {k: good}},
                      {apiVersion: v1, kind: Service, metadata: {name: db}, spec: {ports: [{port: 80}]}},
                      {apiVersion: v1, kind: Endpoints, metadata: {name: db}, subsets: [{addresses: [{ip: 192.0.2.7}], ports: [{port: 80}]}]}]}
                    """);
            String undo = "undo --revisions " + client.putOk("/start", EtcdClient.bytes("")) + "-now --namespace default --yes --wait 2s";
            plane.ok("patch", "configmap", "settings", "-p", "{\"data\":{\"k\":\"bad\"},\"immutable\":true}");
            plane.ok("patch", "service", "db", "-p", "{\"spec\":{\"selector\":{\"app\":\"web\"}}}");
            String slices = "--selector=endpointslice.kubernetes.io/managed-by=endpointslice-controller.k8s.io";
            Await.until("the controllers", () -> address(plane).isEmpty() && !plane.objects("endpointslices", slices).isEmpty());
            client.compact(client.putOk("/end", EtcdClient.bytes("")));

            CommandResult first = tenon.shell().run(undo);
            assertEquals(1, first.exitCode(), first::output);
            for (String named : List.of("/configmaps/default/settings", "/endpoints/default/db", "/endpointslices/default/db-")) {
                assertTrue(first.output().contains(named), first::output);
            }
            plane.ok("delete", "configmap", "settings");
            plane.ok("delete", "endpointslices", slices);
            tenon.shell().run(undo).ok();
            assertEquals("192.0.2.7 good", address(plane) + " " + plane.ok("get", "configmap", "settings", "-o", "jsonpath={.data.k}"));
        }
    }

    private static String address(ControlPlane plane) {
        return plane.ok("get", "endpoints", "db", "-o", "jsonpath={.subsets[*].addresses[*].ip}");
    }
}
