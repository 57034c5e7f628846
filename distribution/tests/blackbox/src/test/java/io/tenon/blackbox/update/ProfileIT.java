package io.tenon.blackbox.update;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.GatewayClient;
import io.tenon.blackbox.TenonServer;
import io.tenon.harness.ServerKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that run only a part of the bundles. */
class ProfileIT {
    @TempDir
    private Path folder;

    private static void assertServes(TenonServer server) throws Exception {
        try (EtcdClient client = new EtcdClient(server)) {
            client.assertServed();
        }
    }

    @Test
    void minimalProfileServesClients() throws Exception {
        try (TenonServer server = TenonServer.start(folder.resolve("node.etcd"), "--profile", "minimal"); GatewayClient http = new GatewayClient(server)) {
            assertServes(server);
            assertEquals(200, http.get("/readyz").statusCode());
            assertEquals(404, http.get("/version").statusCode());
            System.err.printf("minimal: %d MiB resident%n", server.usage().residentBytes() >> 20);
            assertEquals(143, server.stop());
            assertFalse(server.log().contains("\"level\":\"error\""), server.log());
        }
    }

    @Test
    void kubernetesProfileHasProbesAndShell() throws Exception {
        try (TenonServer server = TenonServer.start(folder.resolve("node.etcd"), "--profile=kubernetes", "--experimental-initial-corrupt-check=true");
                GatewayClient http = new GatewayClient(server)) {
            assertServes(server);
            assertEquals(200, http.get("/health").statusCode());
            assertEquals(200, http.get("/readyz").statusCode());
            assertEquals(200, http.get("/metrics").statusCode());
            String bundles = server.shell().run("lb -s").output();
            assertTrue(bundles.contains("io.tenon.shell ") && !bundles.contains("rocksdb"), bundles);
            assertFalse(server.log().contains("\"level\":\"error\""), server.log());
        }
    }

    @Test
    void missingBundleIsReportedWithDependents() throws IOException {
        ImageCopy image = ImageCopy.in(folder);
        Files.writeString(image.conf("profiles.conf"), Files.readString(image.conf("profiles.conf")) + """

                [mine]
                @node
                listener  api-grpc
                storage-bolt
                """);
        String log = TenonServer.logOfFailedStartFrom(image.home(), folder.resolve("node.etcd"), "--profile=mine");
        assertTrue(log.contains("profile mine is incomplete (" + image.conf("profiles.conf") + "): "), log);
        assertTrue(log.contains("transport-http is missing: cluster needs the service io.tenon.spi.transport.PeerCalls from it"), log);
        assertFalse(log.contains("needs the package"), "libraries come by themselves: " + log);
        assertFalse(Files.exists(folder.resolve("node.etcd")), "nothing is on disk before the profile is whole");
    }

    /** The profile with all bundles of the image cannot know which ones should exist; their own requirements do. */
    @Test
    void missingJarIsReportedBeforeStart() throws IOException {
        ImageCopy image = ImageCopy.in(folder);
        image.leaveOut("lib-rocksdb");
        String log = TenonServer.logOfFailedStartFrom(image.home(), folder.resolve("node.etcd"));
        assertTrue(log.contains("storage-rocksdb needs the package org.rocksdb, and no bundle of this installation exports it"), log);
        assertFalse(log.contains("made a new log"), log);
    }

    @Test
    void missingJarMayBeDeployedAndToolsMayBeMissing() throws Exception {
        ImageCopy image = ImageCopy.in(folder);
        image.leaveOut("lib-rocksdb", "org.apache.felix.gogo.runtime");
        image.deploy("lib-rocksdb.jar", ImageCopy.jar("lib-rocksdb"));
        try (TenonServer server = TenonServer.startFrom(image.home(), folder.resolve("node.etcd"), "--tenon-storage-engine=rocksdb")) {
            assertServes(server);
        }
    }

    @Test
    void unknownProfileIsRefusedWithListOfProfiles() {
        String log = TenonServer.logOfFailedStart(folder.resolve("node.etcd"), "--profile=none");
        assertTrue(log.contains("there is no profile none; " + ServerKind.image().resolve("conf/profiles.conf") + " has full, minimal, kubernetes"),
                log);
    }
}
