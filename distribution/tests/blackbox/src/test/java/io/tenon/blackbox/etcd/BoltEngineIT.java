package io.tenon.blackbox.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.grpc.Status;
import io.tenon.blackbox.EtcdPrograms;
import io.tenon.blackbox.EtcdServer;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.TenonServer;
import io.tenon.blackbox.V2Client;
import io.tenon.blackbox.etcd.SampleData.Hash;
import io.tenon.harness.EtcdVersion;
import io.tenon.harness.RawCalls;
import io.tenon.wire.etcdserverpb.MemberRemoveRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tenon, with etcd's database as its engine, and stock etcd use one directory in turn. */
class BoltEngineIT {
    private static final String[] BOLT = {"--tenon-storage-engine=bolt", "--snapshot-count=25"};

    /** Of the sample data in the directory. */
    private final List<String> names = new ArrayList<>();
    @TempDir
    private Path folder;
    private Path data;
    private Path database;

    @BeforeEach
    void find() {
        data = folder.resolve("data");
        database = EtcdServer.database(data);
    }

    /** The output of etcdutl for the database file. */
    private JsonObject status() throws Exception {
        byte[] bytes = Files.readAllBytes(database);
        Path snapshot = folder.resolve("snapshot");
        Files.write(snapshot, bytes);
        Files.write(snapshot, MessageDigest.getInstance("SHA-256").digest(bytes), StandardOpenOption.APPEND);
        return JsonParser.parseString(EtcdPrograms.etcdutl("snapshot", "status", snapshot.toString(), "-w", "json")).getAsJsonObject();
    }

    /** Each step begins and ends with a running Tenon, and checks the data of all earlier steps too. */
    @Test
    void etcdAndTenonAlternateInOneDirectory() throws Exception {
        try (TenonServer tenon = TenonServer.start(data, BOLT)) {
            etcdReplaysLogOfKilledTenon(tenon);
            alternateAfterOrderlyStops(tenon);
            // The step takes the index of a snapshot from the name of a file that 3.8 does not write.
            if (!EtcdVersion.tested().atLeast(EtcdVersion.V3_8)) {
                databaseReceivedBeforeEtcdCrashIsFound(tenon);
            }
        }
    }

    private Hash fill(String endpoint, String name) {
        names.add(name);
        SampleData.fill(endpoint, name, 40);
        return Hash.of(endpoint, 0);
    }

    private void startAndCheck(TenonServer tenon, Hash expected) {
        tenon.start();
        assertEquals(expected, Hash.of(tenon.endpoint(), 0));
        SampleData.check(tenon.endpoint(), names);
    }

    private void etcdReplaysLogOfKilledTenon(TenonServer tenon) {
        Hash hash = fill(tenon.endpoint(), "one");
        tenon.kill();
        try (EtcdServer go = EtcdServer.start(data)) {
            assertEquals(hash, Hash.of(go.endpoint(), 0));
            hash = fill(go.endpoint(), "two");
            go.kill();
        }
        startAndCheck(tenon, hash);
    }

    private void alternateAfterOrderlyStops(TenonServer tenon) throws Exception {
        for (int turn = 1; turn <= 2; turn++) {
            Hash hash = fill(tenon.endpoint(), "tenon" + turn);
            tenon.stop();
            assertEquals(hash.revision(), status().get("revision").getAsLong());
            try (EtcdServer go = EtcdServer.start(data, "--snapshot-count=25")) {
                assertEquals(hash, Hash.of(go.endpoint(), 0));
                hash = fill(go.endpoint(), "etcd" + turn);
                SampleData.check(go.endpoint(), names);
                go.stop();
            }
            if (turn == 2) {
                EtcdPrograms.etcdutl("defrag", "--data-dir", data.toString());
            }
            startAndCheck(tenon, hash);
        }
        Etcdctl.ok(tenon.endpoint(), "defrag");
        SampleData.check(tenon.endpoint(), names);
        assertTrue(Files.exists(database));
    }

    /** etcd first logs a snapshot from its leader. If it stops before it has installed the database of that snapshot, it does so at the next start. */
    private void databaseReceivedBeforeEtcdCrashIsFound(TenonServer tenon) throws IOException {
        fill(tenon.endpoint(), "stored");
        tenon.stop();
        Path before = Files.copy(database, folder.resolve("before"));
        Hash hash;
        try (EtcdServer go = EtcdServer.start(data, "--snapshot-count=25")) {
            hash = fill(go.endpoint(), "received");
            go.stop();
        }
        Files.move(database, database.resolveSibling(newestSnapshotIndex() + ".snap.db"));
        Files.move(before, database);
        startAndCheck(tenon, hash);
    }

    private static void putV2(String endpoint, String key, String value) throws Exception {
        try (V2Client client = new V2Client(endpoint)) {
            V2Client.Answer answer = client.send(V2Client.Call.of("PUT", "/v2/keys/" + key, "value=" + value));
            assertTrue(answer.status() == 200 || answer.status() == 201, answer::toString);
        }
    }

    /** All keys, with the indexes at which they were written. */
    private static String keysOfV2(String endpoint) throws Exception {
        try (V2Client client = new V2Client(endpoint)) {
            return client.send(V2Client.Call.get("/v2/keys/?recursive=true&sorted=true")).body();
        }
    }

    /** etcd keeps the tree of the v2 API in its log and its snapshots alone. A refused change of the members does not count in the tree's index. */
    @Test
    void v2KeysSurviveRunsOfEtcd() throws Exception {
        try (TenonServer tenon = TenonServer.start(data, "--tenon-storage-engine=bolt", "--enable-v2", "--strict-reconfig-check=false")) {
            putV2(tenon.endpoint(), "both", "tenon");
            tenon.stop();
            for (int turn = 1; turn <= 2; turn++) {
                String keys;
                try (EtcdServer go = EtcdServer.start(data, "--enable-v2", "--strict-reconfig-check=false"); RawCalls calls = new RawCalls(go.endpoint())) {
                    putV2(go.endpoint(), "both", "etcd" + turn);
                    assertEquals(Status.Code.NOT_FOUND, calls.unary("Cluster/MemberRemove",
                            MemberRemoveRequest.newBuilder().setID(77).build().toByteArray()).status().getCode());
                    putV2(go.endpoint(), "etcd" + turn, "after a refused change");
                    keys = keysOfV2(go.endpoint());
                    go.stop();
                }
                tenon.start();
                assertEquals(keys, keysOfV2(tenon.endpoint()));
                // Killed before the engine has saved anything, it finds the same again.
                tenon.kill();
                tenon.start();
                assertEquals(keys, keysOfV2(tenon.endpoint()));
                putV2(tenon.endpoint(), "tenon" + turn, "x");
                tenon.stop();
            }
        }
    }

    /** The index as written in the names of etcd's files. */
    private String newestSnapshotIndex() throws IOException {
        try (Stream<Path> files = Files.list(database.getParent())) {
            return files.map(file -> file.getFileName().toString()).filter(name -> name.matches("[0-9a-f]{16}-[0-9a-f]{16}\\.snap"))
                    .map(name -> name.substring(17, 33)).max(Comparator.naturalOrder()).orElseThrow();
        }
    }

    @Test
    void etcdDirectoryStaysUsableByBoth() throws IOException {
        Hash before;
        try (EtcdServer go = EtcdServer.start(data)) {
            SampleData.fill(go.endpoint(), "etcd", 40);
            before = Hash.of(go.endpoint(), 0);
            go.stop();
        }
        try (TenonServer tenon = TenonServer.start(data, BOLT)) {
            assertEquals(before, Hash.of(tenon.endpoint(), 0));
            assertTrue(Files.exists(database));
            assertFalse(Files.exists(data.resolve("member").resolve("tenon").resolve("1-bolt").resolve("db")));
            Etcdctl.ok(tenon.endpoint(), "put", "more", "rows");
            tenon.stop();
        }
        try (EtcdServer go = EtcdServer.start(data)) {
            SampleData.check(go.endpoint(), List.of("etcd"));
            assertEquals("more\nrows", Etcdctl.ok(go.endpoint(), "get", "more"));
        }
    }
}
