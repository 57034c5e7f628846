package io.tenon.blackbox.update;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.grpc.Status;
import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.TenonServer;
import io.tenon.harness.BackgroundLoad;
import io.tenon.servers.Await;
import io.tenon.wire.etcdserverpb.AuthEnableRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleRequest;
import io.tenon.wire.etcdserverpb.AuthenticateRequest;
import io.tenon.wire.etcdserverpb.AuthenticateResponse;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The audit log of a real node. */
class AuditIT {
    private static final String SECRET = "sesame";

    @TempDir
    private Path folder;

    private static List<JsonObject> lines(Path directory) throws IOException {
        var lines = new ArrayList<JsonObject>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.filter(entry -> entry.toString().endsWith(".jsonl")).sorted().toList()) {
                Files.readAllLines(file).forEach(line -> lines.add(JsonParser.parseString(line).getAsJsonObject()));
            }
        }
        return lines;
    }

    private static List<String> values(List<JsonObject> lines, String field) {
        return lines.stream().filter(line -> line.has(field)).map(line -> line.get(field).getAsString()).toList();
    }

    @Test
    void logHasChangesLoginsAndDenialsButNoSecrets() throws Exception {
        String token;
        try (TenonServer server = TenonServer.start(folder.resolve("data"), "--tenon-audit-reads=/s/", "--bcrypt-cost=4");
                EtcdClient client = new EtcdClient(server)) {
            client.putOk("/s/a", EtcdClient.bytes(SECRET));
            client.get("/s/a");
            client.get("/not-audited");
            client.ok("Auth/UserAdd", AuthUserAddRequest.newBuilder().setName("root").setPassword(SECRET).build());
            client.ok("Auth/UserGrantRole", AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
            client.ok("Auth/AuthEnable", AuthEnableRequest.getDefaultInstance());
            client.call("Auth/Authenticate", AuthenticateRequest.newBuilder().setName("root").setPassword(SECRET + "?").build()).status();
            token = AuthenticateResponse.parseFrom(client.ok("Auth/Authenticate", AuthenticateRequest.newBuilder().setName("root").setPassword(SECRET).build()))
                    .getToken();
            client.put("/denied", EtcdClient.bytes(SECRET)).status();
            server.shell().run("status");
            server.stop();
        }
        List<JsonObject> lines = lines(folder.resolve("data/member/tenon/audit"));
        assertEquals(List.of("AuthEnable ok", "Authenticate denied", "Authenticate ok", "Put denied", "Put ok", "Range ok", "UserAdd ok", "UserGrantRole ok",
                "status ok"), lines.stream().filter(line -> line.has("operation"))
                        .map(line -> line.get("operation").getAsString() + " " + line.get("outcome").getAsString()).sorted().toList());
        assertEquals(List.of("127.0.0.1", "local"), values(lines, "address").stream().map(address -> address.split(":")[0]).distinct().sorted().toList());
        assertEquals("stop", values(lines, "type").getLast());
        Stream.of(SECRET, token).forEach(secret -> assertFalse(lines.toString().contains(secret), lines::toString));
    }

    @Test
    void recordsHaveTheChangesThatWereMade() throws Exception {
        try (TenonServer server = TenonServer.start(folder.resolve("data"), "--tenon-audit"); EtcdClient client = new EtcdClient(server)) {
            TxnRequest.Builder outer = TxnRequest.newBuilder();
            TxnRequest.Builder nested = outer.addSuccessBuilder().getRequestTxnBuilder();
            nested.addCompareBuilder().setKey(EtcdClient.bytes("/a")).setVersion(99);
            nested.addSuccessBuilder().getRequestDeleteRangeBuilder().setKey(EtcdClient.bytes("/never"));
            nested.addFailureBuilder().setRequestPut(EtcdClient.putOf("/a", EtcdClient.bytes("good")));
            client.ok("KV/Txn", outer.build());
            long bad = client.putOk("/a", EtcdClient.bytes("bad"));
            server.shell().run("undo --revisions " + bad + "-" + bad + " --yes").ok();
            Await.value("the records", () -> changes(folder.resolve("data/member/tenon/audit")),
                    List.of("2 grpc Txn [put /a, compare /a]", "3 grpc Put [put /a]", "4 shell undo [put /a, compare /a]")::equals);
        }
    }

    private static List<String> changes(Path directory) throws IOException {
        return lines(directory).stream().filter(line -> line.has("changed"))
                .map(line -> line.get("revision") + " " + line.get("edge").getAsString() + " " + line.get("operation").getAsString() + " "
                        + line.getAsJsonArray("keys").asList().stream().map(JsonElement::getAsJsonObject)
                                .map(key -> key.get("use").getAsString() + " " + key.get("key").getAsString()).toList()).sorted().toList();
    }

    @Test
    void strictLogMissesNoWriteInAnUpdateOrAFailure() throws Exception {
        ImageCopy image = ImageCopy.withShortPoll(folder);
        Path disk = Files.createDirectory(folder.resolve("disk"));
        Path log = Files.createSymbolicLink(folder.resolve("link"), disk).resolve("audit");
        try (TenonServer server = TenonServer.startFrom(image.home(), folder.resolve("data"), "--tenon-audit-strict", "--tenon-audit-dir=" + log);
                EtcdClient client = new EtcdClient(server)) {
            List<String> revisions = writeDuringUpdate(image, server, client);
            // Like a full disk, a lock file that cannot be opened fails each write, but passes the check of the flags in an update.
            Files.createDirectories(folder.resolve("broken/audit/lock"));
            Files.move(Files.createSymbolicLink(folder.resolve("failing"), folder.resolve("broken")), log.getParent(), StandardCopyOption.ATOMIC_MOVE);
            Await.until("a write is refused", () -> !client.put("/unnoticed", EtcdClient.ZERO).status().isOk());
            server.shell().run("update audit").ok();
            Status refused = client.put("/refused", EtcdClient.ZERO).status();
            assertEquals("UNAVAILABLE etcdserver: the audit log cannot be written", refused.getCode() + " " + refused.getDescription());
            assertEquals(0, client.get("/refused").getCount());
            Files.move(Files.createSymbolicLink(folder.resolve("repaired"), disk), log.getParent(), StandardCopyOption.ATOMIC_MOVE);
            Await.until("a write is served", () -> client.put("/again", EtcdClient.ZERO).status().isOk());
            long last = client.putOk("/last", EtcdClient.ZERO);
            server.shell().run("stop audit").ok();
            client.putOk("/unrecorded", EtcdClient.ZERO);
            server.stop();
            List<JsonObject> lines = lines(log);
            List<String> recorded = values(lines.stream().filter(line -> line.has("changed")).toList(), "revision");
            assertTrue(recorded.containsAll(revisions));
            assertEquals(last - 1, recorded.size());
            assertEquals(List.of("nothing", "stop", "stop"), values(lines, "after"));
            assertEquals(List.of("update audit", "stop audit"), values(lines, "subject").stream().distinct().toList());
        }
    }

    private static List<String> writeDuringUpdate(ImageCopy image, TenonServer server, EtcdClient client) throws Exception {
        var revisions = new ArrayList<String>();
        try (BackgroundLoad load = new BackgroundLoad()) {
            load.repeat("the writer", () -> revisions.add(Long.toString(client.putOk("/load", EtcdClient.ZERO))));
            image.deploy("audit.jar", ImageCopy.version(ImageCopy.jar("audit"), "0.1.1"));
            server.awaitPrinted("\"file\":\"audit.jar\",\"state\":\"deployed\"");
        }
        return revisions;
    }

    @Test
    void misspelledVariableEndsTheStart() {
        try (TenonServer server = TenonServer.launchWith(Map.of("ETCD_TENON_AUDIT_STRIKT", "true"), folder.resolve("data"))) {
            server.awaitPrinted("asks for protection and would be ignored. Remove it, or use --tenon-audit-strict");
        }
    }
}
