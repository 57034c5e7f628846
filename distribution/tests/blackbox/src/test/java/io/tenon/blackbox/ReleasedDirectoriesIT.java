package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.tenon.blackbox.rollout.RolloutCluster;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.testkit.TestEffort;
import io.tenon.wire.etcdserverpb.AuthUserListRequest;
import io.tenon.wire.etcdserverpb.AuthUserListResponse;
import io.tenon.wire.etcdserverpb.DefragmentRequest;
import io.tenon.wire.etcdserverpb.HashKVRequest;
import io.tenon.wire.etcdserverpb.HashKVResponse;
import io.tenon.wire.etcdserverpb.LeaseLeasesRequest;
import io.tenon.wire.etcdserverpb.LeaseLeasesResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Data directories that releases wrote are served with the revision and the hash that they had. The archives in {@code released/COMMIT} are golden files and
 * are never written again. In each, the member and its directory are named after the storage engine.
 */
class ReleasedDirectoriesIT {
    /**
     * Revision 73 of the backup of f4b029e7 only deletes, so etcdutl took the release's snapshot for one of revision 72. The snapshot now ends with an empty
     * row of revision 73. This hash is the release's CRC, continued with the 17 bytes of that row's key.
     */
    private static final Map<String, String> CORRECTED_HASHES = Map.of("f4b029e7 73", "af1f203c, 73, 73");

    @TempDir
    private Path folder;

    /** The processes that wrote the mvstore directories were killed. Each directory has 20 values of 9 KB, which mvstore holds as large rows. */
    @ParameterizedTest
    @CsvSource({"863b0cd7, mvstore, 63, 2250885243", "863b0cd7, rocksdb, 63, 3001493789", "863b0cd7, bolt, 63, 3751742940", "863b0cd7, memory, 63, 3066327277",
        "424c18bb, mvstore, 63, 2376842218", "424c18bb, rocksdb, 63, 740648821", "424c18bb, bolt, 63, 2589974015", "424c18bb, memory, 63, 2496274914",
        "6d02ea62, mvstore, 63, 94989048", "6d02ea62, rocksdb, 63, 2799426579", "6d02ea62, bolt, 63, 1547525765", "6d02ea62, memory, 63, 2610263369",
        "f4b029e7, mvstore, 75, 4255313970", "f4b029e7, rocksdb, 75, 2478690787", "f4b029e7, bolt, 75, 136512693", "f4b029e7, memory, 75, 296999832"})
    void directoryOfARecentReleaseIsServedAndUndeleted(String release, String engine, long revision, long hash) throws Exception {
        assertServedAndUndeleted(unpack(release, engine), revision, hash, 30);
    }

    @ParameterizedTest
    @CsvSource({"mvstore, 498144764", "rocksdb, 3084945052", "bolt, 2609083444", "memory, 3446295975"})
    void directoryWithRecycleBinIsServedAndUndeleted(String engine, long hash) throws Exception {
        assertServedAndUndeleted(unpack("cc6c32ad", engine), 356, hash, 50);
    }

    /** The directory has a user, a lease, v2 keys, and keys below {@code /gone/} that were deleted and compacted. */
    private static void assertServedAndUndeleted(Path data, long revision, long hash, int goneKeys) throws Exception {
        try (TenonServer server = TenonServer.start(data, "--name", data.getFileName().toString(), "--enable-v2", "--tenon-recycle-bin-age=876000h");
                EtcdClient client = new EtcdClient(server);
                V2Client v2 = new V2Client(server.endpoint())) {
            assertState(client, revision, hash);
            assertOtherEngineCausesNoWarning(server);
            assertEquals(1, AuthUserListResponse.parseFrom(client.ok("Auth/UserList", AuthUserListRequest.getDefaultInstance())).getUsersCount());
            assertEquals(1, LeaseLeasesResponse.parseFrom(client.ok("Lease/LeaseLeases", LeaseLeasesRequest.getDefaultInstance())).getLeasesCount());
            assertEquals(200, v2.send(V2Client.Call.get("/v2/keys/dir/k3")).status());

            assertEquals(0, countGoneKeys(client));
            String result = server.shell().run("undelete 1 --yes --json").ok();
            assertEquals(goneKeys, JsonParser.parseString(result).getAsJsonObject().get("restored").getAsInt(), result);
            assertEquals(goneKeys, countGoneKeys(client));
        }
    }

    /** A directory may have another engine than a new one would get, as after a swap. */
    private static void assertOtherEngineCausesNoWarning(TenonServer server) {
        List<String> lines = server.log().lines().filter(line -> line.contains("of-new-directories")).toList();
        assertEquals(server.dataDirectory().endsWith("mvstore") ? 0 : 1, lines.size(), server::log);
        assertTrue(lines.stream().allMatch(line -> line.startsWith("{\"level\":\"info\"")), lines::toString);
    }

    /** The continuous backup of the mvstore member. An ordinary run recovers its base, a revision in the middle, the corrected one, and the last one. */
    @ParameterizedTest
    @CsvSource({"863b0cd7, 1 32 63", "424c18bb, 1 32 63", "6d02ea62, 1 32 63", "f4b029e7, 1 38 73 75"})
    void backupOfARecentReleaseGivesItsRevisions(String release, String sample) throws IOException {
        Path backup = unpack(release, "backup");
        List<String> hashes = Files.readAllLines(Path.of("src/test/resources/released", release, "backup-hashes.txt")).stream()
                .filter(line -> !line.startsWith("#")).toList();
        IntStream revisions = TestEffort.LONG ? IntStream.rangeClosed(1, hashes.size()) : Stream.of(sample.split(" ")).mapToInt(Integer::parseInt);
        for (int revision : revisions.toArray()) {
            Path snapshot = folder.resolve(revision + ".db");
            TenonUtil.ok("backup", "restore", backup, "--revision=" + revision, "--output", snapshot);
            assertEquals(CORRECTED_HASHES.getOrDefault(release + " " + revision, hashes.get(revision - 1)), TenonUtil.ok("hashkv", snapshot).strip());
        }
    }

    /** The member has kept choices of its own, with the jar of {@code notes}, choices of its cluster, and an exception from them. */
    @Test
    void choicesOfAReleaseStayInForce() throws Exception {
        try (TenonServer server = TenonServer.start(unpack("863b0cd7", "choices"), "--name", "choices", "--tenon-rollout=insecure");
                V2Client http = new V2Client(server.endpoint())) {
            String shown = server.shell().run("config").ok().replaceAll(" +", " ");
            for (String line : List.of("max-txn-ops 200 ", "quota-backend-bytes 3221225472 ", "tenon-protect /app/ ", "snapshot-count 5000 ",
                    "pre-vote false ")) {
                assertTrue(shown.contains("\n" + line), line + " in " + shown);
            }
            assertEquals(List.of("api-v2 start: cluster", "max-txn-ops set 200: member", "notes start: member", "notes update 1.0.0: member",
                    "quota-backend-bytes set 3221225472: cluster", "raft-prevote stop: member", "snapshot-count set 5000: member (rollout)",
                    "tenon-protect set /app/: cluster"), choices(server));
            assertEquals(200, http.send(V2Client.Call.get("/v2/keys/")).status());
            assertEquals("hello", http.send(V2Client.Call.get("/api/notes/greeting")).body());
            Await.value("the cluster's choices", () -> server.shell().run("rollout status").output(),
                    status -> status.startsWith("No differences; 1 of 1") && status.contains("tenon-protect"));
            assertScopesDecide(server, http);
        }
    }

    /** The release has stored all choices as kept ones. Each must now behave as one of its true scope. */
    private static void assertScopesDecide(TenonServer server, V2Client http) throws InterruptedException {
        List<String> before = choices(server);
        for (String name : List.of("api-v2", "quota-backend-bytes", "snapshot-count", "tenon-protect")) {
            CommandResult reset = server.shell().run("choices reset", name);
            assertTrue(reset.exitCode() == 1 && reset.output().replaceAll("\\s+", " ").contains("rollout reset " + name), reset::output);
        }
        assertEquals(before, choices(server));

        server.shell().run("rollout set quota-backend-bytes=4GiB tenon-protect=/other/ max-txn-ops=300 enable-v2=false" + RolloutCluster.NOW).ok();
        server.shell().run("rollout set snapshot-count=6000 --member choices" + RolloutCluster.NOW).ok();
        // For some seconds after a stop, a path waits for the next version of its bundle.
        Await.until("the end of the v2 API", () -> {
            int status = http.send(V2Client.Call.get("/v2/keys/")).status();
            assertTrue(status == 503 || status == 404, "status " + status);
            return status == 404;
        });
        assertEquals(List.of("4294967296", "/other/", "6000", "200"),
                Stream.of("quota-backend-bytes", "tenon-protect", "snapshot-count", "max-txn-ops").map(flag -> setting(server, flag)).toList());
        server.shell().run("choices reset max-txn-ops").ok();
        assertEquals("300", setting(server, "max-txn-ops"));
    }

    private static List<String> choices(TenonServer server) {
        return JsonParser.parseString(server.shell().run("choices --json").ok()).getAsJsonObject().getAsJsonArray("choices").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .map(row -> row.get("name").getAsString() + " " + row.get("choice").getAsString() + ": " + row.get("scope").getAsString()).sorted().toList();
    }

    private static String setting(TenonServer server, String flag) {
        return JsonParser.parseString(server.shell().run("config", flag, "--json").ok()).getAsJsonObject().get("value").getAsString();
    }

    /** The process that wrote the mvstore directory of 52d3882 was killed. The others stopped in order. */
    @ParameterizedTest
    @CsvSource({"52d3882, mvstore, 464, 2506517093", "52d3882, rocksdb, 464, 2506517093", "52d3882, bolt, 464, 2506517093", "52d3882, memory, 464, 2506517093",
        "86ee7f5a, mvstore, 447, 3235035041", "86ee7f5a, rocksdb, 447, 2876696284", "86ee7f5a, bolt, 447, 2701567659", "86ee7f5a, memory, 447, 343479665"})
    void directoryOfAnEarlierReleaseIsServed(String release, String engine, long revision, long hash) throws Exception {
        try (TenonServer server = TenonServer.start(unpack(release, engine), "--name", engine); EtcdClient client = new EtcdClient(server)) {
            assertState(client, revision, hash);
            client.assertServed();
        }
    }

    @Test
    void mvstoreKeepsFormat1UntilASwapMigratesIt() throws Exception {
        Path data = unpack("cc6c32ad", "mvstore");
        try (TenonServer server = TenonServer.start(data, "--name", "mvstore"); EtcdClient client = new EtcdClient(server)) {
            long revision = client.putOk("large", EtcdClient.bytes("pod ".repeat(100_000)));
            long hash = hashOf(client);
            client.ok("Maintenance/Defragment", DefragmentRequest.getDefaultInstance());
            assertManifest(data, "engine=mvstore\nformat=1\n");
            assertFalse(server.shell().run("storage").ok().contains("compressed"));

            server.swapEngine("mvstore");
            assertManifest(data, "engine=mvstore\nformat=2\n");
            assertState(client, revision, hash);
            CommandResult again = server.shell().runAll(List.of("storage", "storage swap mvstore"));
            assertTrue(again.output().contains("compressed to") && again.output().contains("its store has the newest format"), again.output());

            server.shell().run("storage swap bolt --wait").ok();
            assertManifest(data, "engine=bolt\nformat=1\n");
            assertState(client, revision, hash);
        }
    }

    /** The process that wrote this directory was killed. It has compressed rows, a large row that is not compressed, and small ones. */
    @Test
    void mvstoreOfFormat2IsServed() throws Exception {
        Path data = unpack(Path.of("src/test/resources/formats/mvstore-2.tar.gz"), "mvstore");
        try (TenonServer server = TenonServer.start(data, "--name", "mvstore"); EtcdClient client = new EtcdClient(server)) {
            assertState(client, 28, 2626756155L);
        }
    }

    /** The process was killed during a trial of the template's engine, whose jar is missing here. Half of the writes came after the swap. */
    @Test
    void directoryWithAnEngineOnTrialIsReverted() throws Exception {
        Path data = unpack(Path.of("src/test/resources/formats/engine-trial.tar.gz"), "trial");
        TenonUtil.ok("revert", "--data-dir", data);
        try (TenonServer server = TenonServer.start(data); EtcdClient client = new EtcdClient(server)) {
            assertState(client, 15, 3345186658L);
        }
    }

    private static void assertManifest(Path data, String lines) throws IOException {
        String manifest = Files.readString(data.resolve("member/tenon/MANIFEST"));
        assertTrue(manifest.contains(lines), manifest);
    }

    private static long hashOf(EtcdClient client) throws Exception {
        return Integer.toUnsignedLong(HashKVResponse.parseFrom(client.ok("Maintenance/HashKV", HashKVRequest.getDefaultInstance())).getHash());
    }

    private Path unpack(String release, String engine) {
        return unpack(Path.of("src/test/resources/released", release, engine + ".tar.gz"), engine);
    }

    private Path unpack(Path archive, String engine) {
        CommandResult.of("tar", "--no-same-owner", "-xzf", archive.toString(), "-C", folder.toString()).ok();
        return folder.resolve(engine);
    }

    private static void assertState(EtcdClient client, long revision, long hash) throws Exception {
        assertTrue(client.all().getCount() > 0, "the member has no keys");
        HashKVResponse found = HashKVResponse.parseFrom(client.ok("Maintenance/HashKV", HashKVRequest.getDefaultInstance()));
        assertEquals(revision, found.getHeader().getRevision());
        assertEquals(hash, Integer.toUnsignedLong(found.getHash()));
    }

    private static long countGoneKeys(EtcdClient client) throws Exception {
        return client.all().getKvsList().stream().filter(kv -> kv.getKey().startsWith(EtcdClient.bytes("/gone/"))).count();
    }
}
