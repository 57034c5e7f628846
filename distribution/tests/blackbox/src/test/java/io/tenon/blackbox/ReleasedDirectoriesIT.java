package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import io.tenon.servers.CommandResult;
import io.tenon.wire.etcdserverpb.AuthUserListRequest;
import io.tenon.wire.etcdserverpb.AuthUserListResponse;
import io.tenon.wire.etcdserverpb.HashKVRequest;
import io.tenon.wire.etcdserverpb.HashKVResponse;
import io.tenon.wire.etcdserverpb.LeaseLeasesRequest;
import io.tenon.wire.etcdserverpb.LeaseLeasesResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Data directories that releases wrote are served with the revision and the hash that they had. The archives in {@code released/COMMIT} are golden files and
 * are never written again. In each, the member and its directory are named after the storage engine.
 */
class ReleasedDirectoriesIT {
    @TempDir
    private Path folder;

    /** These directories have a user, a lease, v2 keys, and 50 keys below {@code /gone/} that were deleted and compacted. */
    @ParameterizedTest
    @CsvSource({"mvstore, 498144764", "rocksdb, 3084945052", "bolt, 2609083444", "memory, 3446295975"})
    void directoryWithRecycleBinIsServedAndUndeleted(String engine, long hash) throws Exception {
        try (TenonServer server = TenonServer.start(unpack("cc6c32ad", engine), "--name", engine, "--enable-v2", "--tenon-recycle-bin-age=876000h");
                EtcdClient client = new EtcdClient(server);
                V2Client v2 = new V2Client(server.endpoint())) {
            assertState(client, 356, hash);
            assertEquals(1, AuthUserListResponse.parseFrom(client.ok("Auth/UserList", AuthUserListRequest.getDefaultInstance())).getUsersCount());
            assertEquals(1, LeaseLeasesResponse.parseFrom(client.ok("Lease/LeaseLeases", LeaseLeasesRequest.getDefaultInstance())).getLeasesCount());
            assertEquals(200, v2.send(V2Client.Call.get("/v2/keys/dir/k3")).status());

            assertEquals(0, countGoneKeys(client));
            String result = server.shell().run("undelete 1 --yes --json").ok();
            assertEquals(50, JsonParser.parseString(result).getAsJsonObject().get("restored").getAsInt(), result);
            assertEquals(50, countGoneKeys(client));
        }
    }

    /** The process that wrote the mvstore directory of 52d3882 was killed. The others stopped in order. */
    @Tag("long")
    @ParameterizedTest
    @CsvSource({"52d3882, mvstore, 464, 2506517093", "52d3882, rocksdb, 464, 2506517093", "52d3882, bolt, 464, 2506517093", "52d3882, memory, 464, 2506517093",
        "86ee7f5a, mvstore, 447, 3235035041", "86ee7f5a, rocksdb, 447, 2876696284", "86ee7f5a, bolt, 447, 2701567659", "86ee7f5a, memory, 447, 343479665"})
    void directoryOfAnEarlierReleaseIsServed(String release, String engine, long revision, long hash) throws Exception {
        try (TenonServer server = TenonServer.start(unpack(release, engine), "--name", engine); EtcdClient client = new EtcdClient(server)) {
            assertState(client, revision, hash);
            client.assertServed();
        }
    }

    private Path unpack(String release, String engine) {
        Path archive = Path.of("src/test/resources/released", release, engine + ".tar.gz");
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
