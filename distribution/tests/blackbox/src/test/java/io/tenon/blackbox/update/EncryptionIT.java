package io.tenon.blackbox.update;

import static io.tenon.blackbox.EtcdClient.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.EtcdPrograms;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.TenonServer;
import io.tenon.blackbox.V2Client;
import io.tenon.harness.BackgroundLoad;
import io.tenon.harness.FileSearch;
import io.tenon.harness.KeyFile;
import io.tenon.harness.OperatorShell;
import io.tenon.harness.ServerKind;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.spi.encryption.MasterKey;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.HashKVRequest;
import io.tenon.wire.etcdserverpb.HashKVResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A sole member turns encryption at rest on, changes its key twice, and turns it off. */
class EncryptionIT {
    /** The secrets share no part, so that compression leaves them as they are. */
    private static final String NAME = "Kq7wZx2m";
    private static final String VALUE = "Vb4nRt9c";
    private static final String DELETED_NAME = "Dj8sLp3f";
    private static final String DELETED_VALUE = "Gy6hWe1u";
    private static final String V2_NAME = "Tz5oMa0i";
    private static final String V2_VALUE = "Xc3vBn8k";
    private static final String USER = "Uf2dHs6q";
    private static final String BCRYPT_HASH = "$2a$04$";
    private static final List<String> SECRETS = List.of(NAME, VALUE, DELETED_NAME, DELETED_VALUE, V2_NAME, V2_VALUE, USER, BCRYPT_HASH);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;
    private Path data;
    private TenonServer server;
    private int plantings;

    @AfterEach
    void stop() {
        Optional.ofNullable(server).ifPresent(TenonServer::close);
    }

    @Test
    void keysChangeWithoutLossAndFilesHideTheSecrets() throws Exception {
        data = folder.resolve("data");
        ImageCopy image = ImageCopy.in(folder);
        image.deploy("keys.jar", OutsideBundle.build(folder, "keys"));
        server = TenonServer.startFrom(image.home(), Map.of("KEYS_FOLDER", folder.toString()), data, "--enable-v2", "--bcrypt-cost=4", "--snapshot-count=500");
        Await.until("the recycle bin", () -> server.shell().run("deleted").exitCode() == 0);
        plant();
        awaitReadable();

        KeyFile first = KeyFile.create(folder.resolve("first.key"));
        turnOnAndUpdateUnderLoad(first);
        assertHidden();
        assertEtcdsFormatOnlyInSnapshots();
        KeyFile second = KeyFile.create(folder.resolve("second.key"));
        killDuringRotation(first, second);
        assertHidden();
        assertStartNeeds(second);

        KeyFile third = KeyFile.create(folder.resolve("third.key"));
        HashKVResponse before = hash(0);
        setKey("folder:third.key");
        third.awaitComplete(server.shell());
        Files.delete(second.path());
        server.kill();
        server.start();
        assertEquals(before.getHash(), hash(0).getHash());
        assertEquals(before.getHeader().getRevision(), hash(0).getHeader().getRevision());
        assertHidden();

        setKey("");
        Await.until("the removal of KEYS", () -> Files.notExists(data.resolve("member/tenon/KEYS")));
        awaitReadable();
        Files.delete(third.path());
        server.kill();
        server.start();
        assertEquals("off", storage("encryption"));
        assertEquals(DELETED_VALUE, undeleted());
    }

    @Test
    void startDoesNotNeedTheFileOfAFlagThatAChoiceHasReplaced() throws Exception {
        KeyFile first = KeyFile.create(folder.resolve("first.key"));
        server = TenonServer.start(folder.resolve("data"), "--" + KeyFile.FLAG + "=" + first.path());
        KeyFile second = KeyFile.create(folder.resolve("second.key"));
        setKey(second.path().toString());
        second.awaitComplete(server.shell());
        Files.delete(first.path());
        server.kill();
        server.start();
        assertTrue(storage("encryption").contains("second.key"));
    }

    @Test
    void recoveredMemberStartsWithTheKeyOfARollout() throws Exception {
        Path lost = folder.resolve("lost");
        server = TenonServer.start(lost, "--tenon-rollout=insecure");
        KeyFile key = KeyFile.create(folder.resolve("chosen.key"));
        String keys = KeyFile.FLAG + "=" + key.path() + " tenon-backup-key-file=" + KeyFile.create(folder.resolve("backup.key")).path();
        Await.value("the rollout", () -> server.shell().run("rollout set " + keys + " --yes --observe 1s"), result -> result.exitCode() == 0);
        key.awaitComplete(server.shell());
        server.close();
        data = folder.resolve("recovered");
        String report = CommandResult.of(ServerKind.TENON.requireProgram().toString(), "util", "recover", lost.toString(), "--data-dir=" + data,
                "--name=default", "--encryption-key-file=" + key.path()).ok();
        assertTrue(report.contains("which the member reads from " + key.path()), report);
        server = TenonServer.start(data, "--tenon-rollout=insecure", "--tenon-backup-url=" + folder.resolve("backup"));
        key.awaitComplete(server.shell());
        server.kill();
        server.start();
        key.awaitComplete(server.shell());
    }

    /** Writes each secret once more. The deleted ones are then in the recycle bin. */
    private void plant() throws Exception {
        plantings++;
        try (EtcdClient client = new EtcdClient(server); V2Client v2 = new V2Client(server.endpoint())) {
            client.putOk("/" + NAME, bytes(VALUE));
            long revision = client.putOk(deletedKey(plantings), bytes(DELETED_VALUE));
            client.ok("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(bytes(deletedKey(plantings))).build());
            client.compact(revision + 1);
            client.ok("Auth/UserAdd", AuthUserAddRequest.newBuilder().setName(USER + plantings).setPassword("password").build());
            assertEquals(201, v2.send(V2Client.Call.of("PUT", "/v2/keys/" + V2_NAME + plantings, "value=" + V2_VALUE)).status());
        }
    }

    private static String deletedKey(int planting) {
        return "/" + DELETED_NAME + "/" + planting;
    }

    /** Brings back the first deleted value, which the recycle bin has kept through all changes. */
    private String undeleted() throws Exception {
        Await.value("the recycle bin", () -> server.shell().run("undelete 1 --yes"), result -> result.exitCode() == 0);
        try (EtcdClient client = new EtcdClient(server)) {
            return client.get(deletedKey(1)).getKvs(0).getValue().toStringUtf8();
        }
    }

    /** Shows that the search works: it finds the live secrets in the store, and the deleted ones in the recycle bin. */
    private void awaitReadable() {
        Await.value("the secrets in plain files", () -> FileSearch.find(data, SECRETS), found -> SECRETS.stream().allMatch(secret -> found
                .getOrDefault(secret, List.of()).stream()
                .anyMatch(file -> file.contains(List.of(DELETED_NAME, DELETED_VALUE).contains(secret) ? "history/" : "data.mv"))));
    }

    /** Neither the rewritten secrets nor new ones are readable. */
    private void assertHidden() throws Exception {
        plant();
        assertEquals(Map.of(), FileSearch.find(data, SECRETS));
    }

    private void setKey(String source) {
        server.shell().run("config set", KeyFile.FLAG, "'" + source + "'", "--keep").ok();
    }

    private String storage(String line) {
        return OperatorShell.line(server.shell().run("storage").ok(), line);
    }

    /** @param revision 0 for the newest */
    private HashKVResponse hash(long revision) throws Exception {
        try (EtcdClient client = new EtcdClient(server)) {
            return HashKVResponse.parseFrom(client.ok("Maintenance/HashKV", HashKVRequest.newBuilder().setRevision(revision).build()));
        }
    }

    private void turnOnAndUpdateUnderLoad(KeyFile key) throws Exception {
        Set<String> progress = ConcurrentHashMap.newKeySet();
        try (UpdateLoad load = new UpdateLoad(server.endpoint())) {
            load.findings.awaitProgress();
            long revision = hash(0).getHeader().getRevision();
            int before = hash(revision).getHash();
            try (BackgroundLoad operator = new BackgroundLoad()) {
                // The rewrite of the log alone takes an election timeout.
                operator.repeat("storage", Duration.ofMillis(50), () -> progress.add(storage("files")));
                setKey(key.path().toString());
                key.awaitComplete(server.shell());
            }
            assertTrue(progress.stream().anyMatch(line -> line.startsWith("rewriting the ")), progress::toString);
            assertEquals(before, hash(revision).getHash());
            for (String bundle : List.of("encryption", "wal")) {
                load.findings.during(() -> server.shell().run("update", bundle).ok());
            }
            load.finish();
            assertEquals(List.of(), load.findings.wrong());
            assertHolds(load.acknowledged);
        }
    }

    private void assertHolds(Map<String, Long> acknowledged) throws Exception {
        try (EtcdClient client = new EtcdClient(server)) {
            Map<String, Long> found = new HashMap<>();
            client.all().getKvsList().forEach(kv -> found.put(kv.getKey().toStringUtf8(), kv.getModRevision()));
            acknowledged.forEach((key, revision) -> assertEquals(revision, found.get(key), key));
            assertEquals(bytes(VALUE), client.get("/" + NAME).getKvs(0).getValue());
        }
    }

    private void assertEtcdsFormatOnlyInSnapshots() throws Exception {
        CommandResult refused = server.shell().run("storage swap bolt --wait");
        assertTrue(refused.exitCode() == 1 && refused.output().contains("etcd's own database file"), refused::output);
        Path snapshot = Files.createDirectory(folder.resolve("saved")).resolve("snapshot.db");
        Etcdctl.ok(server.endpoint(), "snapshot", "save", snapshot.toString());
        String status = EtcdPrograms.etcdutl("snapshot", "status", snapshot.toString(), "--write-out=json");
        assertTrue(status.contains("\"revision\":" + hash(0).getHeader().getRevision() + ","), status);
        assertTrue(FileSearch.find(snapshot.getParent(), SECRETS).keySet().containsAll(List.of(NAME, VALUE, USER, BCRYPT_HASH)));
    }

    /** A copy of earlier data keeps the change from ending, so the kill cannot come too late. */
    private void killDuringRotation(KeyFile from, KeyFile to) throws Exception {
        Path copy = Files.createDirectory(data.resolve("member.old"));
        Map<String, Long> acknowledged;
        try (UpdateLoad load = new UpdateLoad(server.endpoint(), new UpdateLoad.Clients("rotation/", 2, 0), new LoadFindings())) {
            load.findings.awaitProgress();
            setKey(to.path().toString());
            assertEquals(List.of(), load.findings.wrong());
            server.kill();
            acknowledged = load.acknowledged;
        }
        server.start();
        assertHolds(acknowledged);
        Await.value("the advice to remove the copy", () -> storage("files"), line -> line.endsWith("remove them: " + copy));
        assertTrue(storage("old keys").contains(MasterKey.read(from.path()).id()));
        Files.delete(copy);
        to.awaitComplete(server.shell());
        Files.delete(from.path());
    }

    private void assertStartNeeds(KeyFile key) throws Exception {
        server.kill();
        Map<Path, Integer> before = checksums();
        String id = MasterKey.read(key.path()).id();
        Path aside = Files.move(key.path(), folder.resolve("aside.key"));
        assertStartNames(id);
        KeyFile.create(key.path());
        assertStartNames(id);
        assertEquals(before, checksums());
        Files.write(key.path(), Files.readAllBytes(aside));
        server.start();
    }

    private void assertStartNames(String keyId) {
        server.launch();
        assertEquals(1, server.awaitExit(), server::log);
        assertTrue(server.log().contains(keyId) && !server.log().contains("damage"), server::log);
    }

    /** Without the cache of the framework, which each start writes again. */
    private Map<Path, Integer> checksums() throws IOException {
        Map<Path, Integer> checksums = new TreeMap<>();
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.filter(path -> Files.isRegularFile(path) && !path.toString().contains("/felix-")).toList()) {
                checksums.put(data.relativize(file), Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return checksums;
    }
}
