package io.tenon.blackbox.etcd;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.TenonServer;
import io.tenon.harness.AwaitStart;
import io.tenon.servers.FileTree;
import io.tenon.servers.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A process with {@code --tenon-peers} founds no cluster against the evidence of an earlier one, until the operator does what it prints. */
class FoundingIT {
    private static final String FOUNDS = "starting as a founder";

    private final List<TenonServer> running = new ArrayList<>();
    private final String url = "http://127.0.0.1:" + FreePorts.next();
    @TempDir
    private Path folder;

    @AfterEach
    void endAll() {
        running.forEach(TenonServer::close);
    }

    private TenonServer launch(String name, String peerUrl, String... more) {
        TenonServer server = TenonServer.launch(folder.resolve(name), Stream.concat(Stream.of("--name=" + name, "--listen-peer-urls=" + peerUrl,
                "--initial-advertise-peer-urls=" + peerUrl), Stream.of(more)).toArray(String[]::new));
        running.add(server);
        return server;
    }

    private static void awaitRefusal(TenonServer server, String text) {
        AwaitStart.until("a refusal or a founding", () -> server.log().contains(text) || server.log().contains(FOUNDS));
        assertFalse(server.log().contains(FOUNDS), server::log);
    }

    /** @param memberUrl of the only member of a running cluster */
    private void listThatShrinksToWitnessFoundsNoSecondCluster(String memberUrl) throws IOException {
        String witnessUrl = "http://127.0.0.1:" + FreePorts.next();
        TenonServer witness = launch("witness", witnessUrl, "--tenon-peers=" + witnessUrl + "," + memberUrl);
        witness.awaitPrinted("adds this process when its leader's list has it");
        witness.kill();

        witness = launch("witness", witnessUrl, "--tenon-peers=" + witnessUrl);
        awaitRefusal(witness, "To begin empty and lose all keys, delete the file cluster-seen in the data directory of witness");
        Files.delete(witness.dataDirectory().resolve("cluster-seen"));
        awaitRefusal(witness, "To begin with an empty store, create the empty file first-bootstrap in the data directory of witness");
        Files.createFile(witness.dataDirectory().resolve("first-bootstrap"));
        witness.awaitReady();
        witness.kill();
    }

    @Test
    void witnessFoundedFileAndBackupForbidSecondFounding() throws IOException {
        Path founded = folder.resolve("founded");
        Path target = folder.resolve("backup");
        String[] flags = {"--tenon-peers=" + url, "--tenon-founded-file=" + founded, "--tenon-backup-url=" + target};
        TenonServer server = launch("m1", url, flags);
        server.awaitPrinted("began a new timeline");
        server.awaitPrinted("wrote the file that forbids another founding");
        assertTrue(Files.exists(server.dataDirectory().resolve("cluster-seen")));
        listThatShrinksToWitnessFoundsNoSecondCluster(url);
        server.kill();
        FileTree.remove(server.dataDirectory());

        server.launch();
        awaitRefusal(server, "finds the file " + founded + ", and finds a cluster in its backup");
        Files.delete(founded);
        awaitRefusal(server, "To begin empty and lose all keys, restart all peers with another --tenon-backup-url");
        server.kill();

        // A file in the place of a folder makes the next target unreadable.
        Path next = Files.createDirectory(folder.resolve("next"));
        Path obstacle = Files.createFile(next.resolve("timelines"));
        server = launch("m1", url, flags[0], flags[1], "--tenon-backup-url=" + next);
        awaitRefusal(server, "cannot be listed: " + obstacle);
        Files.delete(obstacle);
        server.awaitReady();
    }
}
