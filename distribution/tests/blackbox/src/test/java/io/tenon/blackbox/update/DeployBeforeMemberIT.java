package io.tenon.blackbox.update;

import static io.tenon.harness.TestedBuild.VERSION;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.deploy.FailedJarsFile;
import io.tenon.blackbox.TenonServer;
import io.tenon.servers.Await;
import io.tenon.servers.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Jars in {@code deploy} whose components need the member's identity, in a process that waits for its place in a cluster. */
class DeployBeforeMemberIT {
    private static final String PROVISIONAL = "is checked again when the member has its identity";

    private final String url = "http://127.0.0.1:" + FreePorts.next();
    @TempDir
    private Path folder;
    private ImageCopy image;

    /** The member has no identity until {@link #listPeer}. */
    private TenonServer launch(byte[] corruption) throws IOException {
        image = ImageCopy.in(folder);
        image.deploy("corruption.jar", ImageCopy.version(corruption, "0.1.1"));
        image.deploy("transport-http.jar", ImageCopy.version(ImageCopy.jar("transport-http"), "0.1.1"));
        return TenonServer.launchFrom(image.home(), folder.resolve("data"), "--tenon-peers=file:" + Files.createFile(folder.resolve("peers")),
                "--tenon-cluster-size=1", "--listen-peer-urls=" + url, "--initial-advertise-peer-urls=" + url,
                "--tenon-founded-file=" + folder.resolve("founded"));
    }

    private static void awaitFirstChecks(TenonServer server) {
        String log = Await.value("the first check of both jars", server::log,
                printed -> printed.contains("bundle rolled back") || printed.lines().filter(line -> line.contains(PROVISIONAL)).count() == 2);
        assertFalse(log.contains("bundle rolled back"), log);
    }

    private void listPeer() throws IOException {
        Files.move(Files.write(folder.resolve("next"), List.of(url)), folder.resolve("peers"), StandardCopyOption.ATOMIC_MOVE);
    }

    private static String deployed(String symbolicName) {
        return "\"msg\":\"bundle deployed\",\"bundle\":\"" + symbolicName + "\"";
    }

    @Test
    void goodJarsStayWhileMemberAwaitsItsIdentity() throws IOException {
        try (TenonServer server = launch(ImageCopy.jar("corruption"))) {
            awaitFirstChecks(server);
            listPeer();
            server.awaitReady();
            server.awaitPrinted(deployed("io.tenon.corruption"));
            server.awaitPrinted(deployed("io.tenon.transport.http"));
            assertFalse(Files.exists(FailedJarsFile.in(server.dataDirectory())), server::log);
        }
    }

    @Test
    void brokenJarIsRolledBackOnceMemberExists() throws IOException {
        try (TenonServer server = launch(ImageCopy.without(ImageCopy.jar("corruption"), "corruption/HashRequests.class"))) {
            awaitFirstChecks(server);
            // The rollback of a later version returns to the broken one, which still needs its second check.
            image.deploy("later.jar", ImageCopy.withManifest(ImageCopy.version(ImageCopy.jar("corruption"), "0.1.2"),
                    text -> text.replace("Require-Capability: ", "Require-Capability: org.nothing,")));
            server.awaitPrinted("\"file\":\"later.jar\",\"state\":\"failed\"");
            listPeer();
            server.awaitReady();
            server.awaitPrinted("\"file\":\"corruption.jar\",\"state\":\"failed\"");
            server.awaitPrinted(deployed("io.tenon.transport.http"));
            String failed = Files.readString(FailedJarsFile.in(server.dataDirectory()));
            assertTrue(failed.lines().anyMatch(line -> line.contains("corruption 0.1.1 failed: ") && line.endsWith(VERSION + " runs again")), failed);
            assertFalse(failed.contains("transport-http"), failed);
        }
    }
}
