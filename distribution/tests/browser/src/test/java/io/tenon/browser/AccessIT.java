package io.tenon.browser;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.tenon.harness.ServerKind;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FreePorts;
import io.tenon.servers.LocalAuthority;
import io.tenon.servers.ServerAddresses;
import io.tenon.servers.ServerProcess;
import io.tenon.wire.authpb.Permission;
import io.tenon.wire.etcdserverpb.AuthEnableRequest;
import io.tenon.wire.etcdserverpb.AuthRoleAddRequest;
import io.tenon.wire.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleRequest;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** Who gets into the console, and what each caller may do. */
class AccessIT {
    /** The method, the path and the right of a row in the table of the API. */
    private static final Pattern DOCUMENTED = Pattern.compile("\\| `(GET|PUT|POST|DELETE) ([\\w/]+)[^`]*` \\| (anyone|user|root|owner) \\|");
    /** Shorter than Jetty's idle timeout, which would end the connections that a test keeps waiting. */
    private static final int READ_TIMEOUT_MILLIS = 25_000;

    @TempDir
    private Path folder;

    /** Writes HTTP itself, because clients do not let the caller choose the header Host. */
    private record Client(SocketFactory sockets, int port, String token) {

        static Client of(String address) {
            return new Client(SocketFactory.getDefault(), URI.create(address).getPort(), address.substring(address.indexOf("#t=") + 3));
        }

        Client with(String other) {
            return new Client(sockets, port, other);
        }

        /** Sends the head of a request, and no body. The caller closes the socket. */
        Socket begin(String request, int bodyBytes) throws IOException {
            Socket socket = sockets.createSocket("127.0.0.1", port);
            socket.setSoTimeout(READ_TIMEOUT_MILLIS);
            socket.getOutputStream().write((request + " HTTP/1.1\r\nHost: 127.0.0.1\r\nAuthorization: Bearer " + token + "\r\nContent-Length: " + bodyBytes
                    + "\r\n\r\n").getBytes(StandardCharsets.UTF_8));
            return socket;
        }

        String send(String request, String host, String body, String... headers) throws IOException {
            try (Socket socket = sockets.createSocket("127.0.0.1", port)) {
                socket.setSoTimeout(READ_TIMEOUT_MILLIS);
                socket.getOutputStream().write((request + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\nAuthorization: Bearer " + token + "\r\n"
                        + String.join("", headers) + "Content-Length: " + body.length() + "\r\n\r\n" + body).getBytes(StandardCharsets.UTF_8));
                return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            }
        }

        int status(String request) throws IOException {
            return statusOf(send(request, "127.0.0.1:" + port, ""));
        }

        String body(String request, String body) throws IOException {
            return send(request, "127.0.0.1:" + port, body).split("\r\n\r\n", 2)[1];
        }

        Client logIn(String user) throws IOException {
            return with(JsonParser.parseString(body("POST /api/login?user=" + user, "secret")).getAsJsonObject().get("token").getAsString());
        }
    }

    private static int statusOf(String answer) {
        return Integer.parseInt(answer.split(" ", 3)[1]);
    }

    /** The requests of {@code docs/reference/console-api.md} that need one of these rights. */
    private static List<String> documented(String... rights) throws IOException {
        Matcher rows = DOCUMENTED.matcher(Files.readString(Path.of("../../../docs/reference/console-api.md")));
        List<String> requests = rows.results().filter(row -> List.of(rights).contains(row.group(3))).map(row -> row.group(1) + " /api/" + row.group(2))
                .toList();
        assertFalse(requests.isEmpty());
        return requests;
    }

    @Test
    void ownersPortNeedsItsTokenHostAndOrigin() throws Exception {
        try (ConsoleNode node = ConsoleNode.start(folder)) {
            Client owner = Client.of(ConsoleNode.address(node.console()));
            Client viewer = Client.of(ConsoleNode.address(node.console("--read-only")));
            for (String request : documented("user", "root", "owner")) {
                assertEquals(401, owner.with("").status(request), request);
                assertEquals(401, owner.with(viewer.token).status(request), request);
                if (!request.startsWith("GET")) {
                    assertEquals(403, viewer.status(request), request);
                }
            }
            assertEquals(200, viewer.status("GET /api/folder"));
            assertEquals(421, statusOf(owner.send("GET /api/folder", "rebound.example:" + owner.port, "")));
            assertEquals(421, statusOf(owner.send("GET /", "127.0.0.1.example", "")));
            assertEquals(403, statusOf(owner.send("PUT /api/key?key=a&expected=0", "localhost:1", "", "Origin: http://localhost:2\r\n")));
            assertEquals(403, statusOf(owner.send("GET /api/folder", "localhost:1", "", "Origin: null\r\n")));
            assertTrue(node.get("a").isEmpty());
            // As behind a forwarded port.
            assertEquals(200, statusOf(owner.send("PUT /api/key?key=a&expected=0", "localhost:1", "", "Origin: http://localhost:1\r\n")));
            assertEquals(200, statusOf(owner.send("GET /api/folder", "[::1]:1", "")));
            assertTrue(owner.send("GET /", "localhost", "").contains("frame-ancestors 'none'"));
            for (String path : List.of("/../META-INF/MANIFEST.MF", "/%2e%2e/OSGI-INF/x.js", "/lib", "/api/key?key=%ff", "/api/key", "/api/charts?after=x",
                    "/api/lease?id=--help", "/api/folder?prefix=a&from=b")) {
                assertEquals(4, owner.status("GET " + path) / 100, path);
            }
            assertTrue(owner.body("POST /api/bundles/upload", "no jar").contains("no complete jar"));
            assertRefusalsKeepStatusAndText(owner);
        }
    }

    private static void assertRefusalsKeepStatusAndText(Client owner) throws IOException {
        for (String[] refusal : new String[][] {{"GET /api/lease?id=5", "404", "there is no lease 5"}, {"GET /api/lease?id=x", "400", "hexadecimal"},
                {"POST /api/bundles/stop?bundle=io.tenon.shell", "400", "the console needs this bundle"},
                {"POST /api/bundles/stop?bundle=io.tenon.top&keep=yes", "400", "keep is true or false"},
                {"POST /api/bundles/stop?id=9999&keep=true", "400", "keep needs the parameter bundle"},
                {"POST /api/bundles/stop?id=9999", "400", "there is no bundle 9999"}, {"POST /api/bundles/upload", "400", "no complete jar"},
                {"DELETE /api/swap", "503", "there is no swap to cancel"}, {"GET /api/swap/check?engine=bolt&rate=0", "400", "at least 1 MiB a second"},
                {"DELETE /api/folder?revision=1", "400", "name a prefix"}, {"GET /api/folder?prefix=a&from=b", "400", "from begins with it"},
                {"POST /api/login", "400", "takes no passwords"}, {"POST /api/undo", "400", "takes either since"},
                {"POST /api/undo?since=1m&numbers=1", "400", "takes either since"}, {"POST /api/undo?numbers=1-", "400", "such as 4 5 7-20"},
                {"POST /api/undo?numbers=1-999999999999", "400", "recorded no deletion"}}) {
            String answer = owner.send(refusal[0], "localhost", "");
            assertTrue(statusOf(answer) == Integer.parseInt(refusal[1]) && answer.contains(refusal[2]), refusal[0] + ": " + answer);
        }
    }

    @Test
    void portClosesWithItsCommandAndReopensWithNewToken() throws Exception {
        int port = FreePorts.next();
        try (ConsoleNode node = ConsoleNode.start(folder)) {
            ServerProcess console = node.console("--port", Integer.toString(port));
            Client first = Client.of(ConsoleNode.address(console));
            CommandResult taken = CommandResult.of(ServerKind.TENON.requireProgram().toString(), "console", "--data-dir", folder.resolve("m1").toString(),
                    "--port=" + port);
            assertTrue(taken.exitCode() == 2 && taken.err().contains("cannot listen on 127.0.0.1:" + port), taken.output());

            node.shell().run("update console").ok();
            Client second = Await.value("a new address", () -> Client.of(ConsoleNode.address(console)), client -> !client.equals(first));
            assertEquals(List.of(port, 401, 200), List.of(second.port, first.status("GET /api/session"), second.status("GET /api/session")));

            node.shell().run("update shell");
            Client third = Await.value("another address", () -> Client.of(ConsoleNode.address(console)), client -> !client.equals(second));
            assertEquals(List.of(401, 200), List.of(second.status("GET /api/session"), third.status("GET /api/session")));

            console.kill();
            Await.until("a closed port", () -> !new ServerAddresses("127.0.0.1", port, 0, 0).isOpen());
        }
    }

    @Test
    void watchSaysWhereToContinue() throws Exception {
        try (ConsoleNode node = ConsoleNode.start(folder)) {
            node.put("a", "");
            Client owner = Client.of(ConsoleNode.address(node.console()));
            URLConnection watch = URI.create("http://127.0.0.1:" + owner.port + "/api/watch").toURL().openConnection();
            watch.setRequestProperty("Authorization", "Bearer " + owner.token);
            try (BufferedReader lines = new BufferedReader(new InputStreamReader(watch.getInputStream(), StandardCharsets.UTF_8))) {
                Await.value("a line with the first revision", lines::readLine, "{\"events\":[],\"next\":3}"::equals);
                node.put("b", "");
                assertTrue(Await.value("an event", lines::readLine, line -> line.contains("put")).endsWith("\"next\":4}"));
            }
        }
    }

    /** The user alice may read and write below /app/ and the key /parts/hers, and read below /shown/ and from /svc/k010 up to /svc/k020. */
    private static void enableAuthentication(ConsoleNode node) {
        node.put("/app/name", "hers");
        node.put("/secret/name", "not hers");
        node.call("KV/Compact", CompactionRequest.newBuilder().setRevision(5).setPhysical(true));
        node.put("/shown/name", "");
        node.fill(30, number -> ConsoleNode.putOf("/svc/k%03d".formatted(number), ""));
        for (String[] user : new String[][] {{"root", "root"}, {"alice", "app"}}) {
            node.call("Auth/UserAdd", AuthUserAddRequest.newBuilder().setName(user[0]).setPassword("secret"));
            node.call("Auth/RoleAdd", AuthRoleAddRequest.newBuilder().setName(user[1]));
            node.call("Auth/UserGrantRole", AuthUserGrantRoleRequest.newBuilder().setUser(user[0]).setRole(user[1]));
        }
        node.call("Auth/RoleGrantPermission", AuthRoleGrantPermissionRequest.newBuilder().setName("app").setPerm(Permission.newBuilder()
                .setPermType(Permission.Type.READWRITE).setKey(ByteString.copyFromUtf8("/app/")).setRangeEnd(ByteString.copyFromUtf8("/app0"))));
        node.call("Auth/RoleGrantPermission", AuthRoleGrantPermissionRequest.newBuilder().setName("app").setPerm(Permission.newBuilder()
                .setPermType(Permission.Type.READ).setKey(ByteString.copyFromUtf8("/shown/")).setRangeEnd(ByteString.copyFromUtf8("/shown0"))));
        node.call("Auth/RoleGrantPermission", AuthRoleGrantPermissionRequest.newBuilder().setName("app").setPerm(Permission.newBuilder()
                .setPermType(Permission.Type.READWRITE).setKey(ByteString.copyFromUtf8("/parts/hers"))));
        node.call("Auth/RoleGrantPermission", AuthRoleGrantPermissionRequest.newBuilder().setName("app").setPerm(Permission.newBuilder()
                .setPermType(Permission.Type.READ).setKey(ByteString.copyFromUtf8("/svc/k010")).setRangeEnd(ByteString.copyFromUtf8("/svc/k020"))));
        node.call("Auth/AuthEnable", AuthEnableRequest.newBuilder());
    }

    @Test
    void usersPortObeysRoles() throws Exception {
        int port = FreePorts.next();
        LocalAuthority authority = LocalAuthority.in(folder);
        LocalAuthority.Issued issued = authority.issue("console", "ip:127.0.0.1");
        try (ConsoleNode node = ConsoleNode.start(folder, "--bcrypt-cost=4", "--tenon-audit", "--tenon-console-url=https://127.0.0.1:" + port,
                "--tenon-console-cert-file=" + issued.certificate(), "--tenon-console-key-file=" + issued.key(), "--tenon-quotas=/app/q/=1keys",
                "--auth-token=jwt,sign-method=HS256,ttl=1h,priv-key=" + Files.writeString(folder.resolve("jwt.key"), "k".repeat(32)))) {
            node.awaitPrinted("serving the console");
            Await.until("the bundle history", () -> node.shell().run("deleted").exitCode() == 0);
            node.put("/app/old", "of the tenant before");
            node.call("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("/app/old")));
            enableAuthentication(node);
            Client stranger = new Client(trusting(authority.certificate()), port, "");
            Client alice = stranger.logIn("alice");
            Client root = stranger.logIn("root");
            for (String request : documented("user", "root", "owner")) {
                assertEquals(401, stranger.status(request), request);
            }
            for (String request : documented("root", "owner")) {
                assertEquals(403, alice.status(request), request);
            }
            for (String request : documented("owner")) {
                assertEquals(403, root.status(request), request);
            }
            for (String request : List.of("GET /api/key?key=", "GET /api/value?key=", "GET /api/history?key=", "GET /api/folder?prefix=",
                    "GET /api/search?prefix=", "PUT /api/key?expected=1&key=", "DELETE /api/key?expected=1&key=", "DELETE /api/folder?revision=1&prefix=")) {
                assertEquals(403, alice.status(request + "/secret/name"), request);
                assertEquals(request.startsWith("GET") ? 200 : 409, alice.status(request + "/app/name"), request);
            }
            assertEquals(403, alice.status("GET /api/watch?prefix=/"));
            assertEquals(403, alice.status("GET /api/search?start=/svc/k010&end=/svc/k021"));
            assertEquals(400, alice.status("GET /api/search?start=/svc/k010&end=/svc/k020&from=/secret/"));
            assertEquals(403, alice.status("GET /api/user?name=root"));
            assertNotEquals(200, statusOf(stranger.send("POST /api/login?user=alice", "127.0.0.1", "wrong")));
            assertEquals(400, statusOf(root.send("GET /api/session", "not-in-the-certificate.example", "")));
            Client owner = Client.of(ConsoleNode.address(node.console()));
            assertEquals(200, owner.status("PUT /api/key?key=/secret/owner&expected=0"));
            assertOnlyRootReadsTheBin(alice, root);
            assertOnlyRootSeesAuthors(alice, root);
            assertRevertHasTheCallersRights(alice, root);
            assertRevertIsTheCallersWrite(alice, root);
            assertSlowCallersLeaveThePortToOthers(alice, root, owner);
            assertLogoutEndsAWatch(stranger.logIn("root"));
            useThePages(stranger);
            assertCommandsSurviveAnUpdateOfTheShell(node, root, owner);
            assertFalse(node.log().contains("a request to the console has failed"), "refusals and ended watches are not logged");
        }
    }

    /** The owner's port closes with the shell, so the log tells when the update is over. */
    private static void assertCommandsSurviveAnUpdateOfTheShell(ConsoleNode node, Client root, Client owner) throws IOException {
        List<String> failed = new ArrayList<>();
        try (Socket _ = owner.begin("POST /api/bundles/update?bundle=io.tenon.shell", 0)) {
            Await.until("the updated shell", () -> {
                boolean updated = node.log().lines().anyMatch(line -> line.contains("bundle deployed") && line.contains("io.tenon.shell"));
                for (String path : List.of("deleted", "leases", "slow", "backups", "compare", "storage", "bundles")) {
                    Optional.of(root.send("GET /api/" + path, "127.0.0.1", "")).filter(answer -> statusOf(answer) != 200).ifPresent(failed::add);
                }
                return updated;
            });
        }
        assertEquals(List.of(), failed);
    }

    private static void assertOnlyRootReadsTheBin(Client alice, Client root) throws Exception {
        String value = "GET /api/value?key=/app/old&revision=2";
        Await.until("the deleted value in the bin", () -> root.body("GET /api/deleted", "").contains("\"bin\""));
        assertEquals("of the tenant before", root.body(value, ""));
        assertTrue(alice.body(value, "").contains("required revision has been compacted"));
        assertEquals("[]", alice.body("GET /api/history?key=/app/old", ""));
    }

    private static void assertOnlyRootSeesAuthors(Client alice, Client root) throws Exception {
        assertEquals(200, root.status("PUT /api/key?key=/app/authored&expected=0"));
        String history = "GET /api/history?key=/app/authored";
        Await.until("the author", () -> root.send(history, "127.0.0.1", "").contains("\"client\":\"root\""));
        String shown = alice.body(history, "");
        assertTrue(shown.contains("\"author\":null"), shown);
    }

    private static void assertRevertHasTheCallersRights(Client alice, Client root) throws IOException {
        for (String key : List.of("/app/reverted", "/secret/reverted", "/shown/reverted", "/parts/hers")) {
            long first = revisionOf(root.body("PUT /api/key?expected=0&key=" + key, "first"));
            assertTrue(revisionOf(root.body("PUT /api/key?expected=" + first + "&key=" + key, "second")) > first);
            boolean isAllowed = key.startsWith("/app/");
            for (String method : List.of("GET", "POST")) {
                assertEquals(isAllowed ? 200 : 403, alice.status(method + " /api/revert?revision=" + first + "&key=" + key), key);
            }
            assertEquals(isAllowed ? "first" : "second", root.body("GET /api/value?key=" + key, ""));
        }
        assertTrue(alice.body("POST /api/revert?key=/app/old&revision=2", "").contains("required revision has been compacted"));
        assertEquals(404, root.status("GET /api/key?key=/app/old"));
    }

    private static void assertRevertIsTheCallersWrite(Client alice, Client root) throws Exception {
        Await.until("the author", () -> root.send("GET /api/history?key=/app/reverted", "127.0.0.1", "").contains("\"client\":\"alice\""));
        long first = revisionOf(alice.body("PUT /api/key?expected=0&key=/app/q/a", "first"));
        assertEquals(200, alice.status("DELETE /api/key?key=/app/q/a&expected=" + first));
        assertEquals(200, alice.status("PUT /api/key?expected=0&key=/app/q/b"));
        String refused = alice.send("POST /api/revert?key=/app/q/a&revision=" + first, "127.0.0.1", "");
        assertTrue(refused.contains("quota of the prefix /app/q/ exceeded"), refused);
        assertEquals(404, root.status("GET /api/key?key=/app/q/a"));
    }

    private static long revisionOf(String written) {
        return JsonParser.parseString(written).getAsJsonObject().get("revision").getAsLong();
    }

    private static int readStatus(Socket socket) throws IOException {
        return statusOf(new String(socket.getInputStream().readNBytes("HTTP/1.1 200 ".length()), StandardCharsets.UTF_8));
    }

    private static void assertSlowCallersLeaveThePortToOthers(Client alice, Client root, Client owner) throws IOException {
        List<Socket> open = new ArrayList<>();
        try {
            List<Integer> statuses = new ArrayList<>();
            for (Client client : List.of(alice, alice, alice, alice, alice, alice, alice, root, owner)) {
                open.add(client.begin("GET /api/watch?prefix=/app/", 0));
                statuses.add(readStatus(open.getLast()));
            }
            assertEquals(List.of(200, 200, 200, 200, 200, 200, 503, 200, 200), statuses);
            // More than the port has threads and connections.
            for (int login = 0; login < 140; login++) {
                open.add(root.with("").begin("POST /api/login?user=alice", 4000));
            }
            assertEquals(200, root.logIn("root").status("GET /api/session"));
        } finally {
            for (Socket socket : open) {
                socket.close();
            }
        }
    }

    private static void assertLogoutEndsAWatch(Client root) throws IOException {
        try (Socket watch = root.begin("GET /api/watch", 0)) {
            assertEquals(List.of(200, 200), List.of(readStatus(watch), root.status("POST /api/logout")));
            var lines = new BufferedReader(new InputStreamReader(watch.getInputStream(), StandardCharsets.UTF_8));
            Await.value("the end of the watch", lines::readLine, line -> line.contains("\"status\":401"));
        }
    }

    private static void assertPagesOfferOnlyPermittedKeys(Browser browser) throws IOException {
        browser.awaitText("You may read /app/ prefix");
        assertFalse(browser.text().matches(".*(Bundles|Namespaces).*"), browser::text);
        browser.screenshot("permitted");
        browser.click("/svc/k010 to /svc/k020");
        browser.awaitText("10 keys");
        assertEquals(10, browser.count(".rows > *"));
        browser.screenshot("range");
        browser.type("input[name=search]", "nam", Keys.ENTER);
        browser.awaitText("2 keys with");
        assertEquals(List.of("/app/name", "/shown/name"), browser.texts(".rows .key"));
        for (String page : List.of("keys?prefix=%s", "key?key=%sname")) {
            browser.go(page.formatted("/shown/"));
            assertFalse(browser.text().matches(".*(New key|Edit|Delete).*"), browser::text);
            browser.go(page.formatted("/app/"));
            browser.find("button.danger");
        }
        browser.go("watch");
        browser.click("/svc/k010 to /svc/k020");
        browser.awaitText("0 events");
    }

    private static void assertLogoutEndsACopiedTab(Browser browser, Client stranger) throws IOException {
        browser.go("key?key=/app/name");
        browser.awaitText("hers");
        Client copy = stranger.with((String) browser.run("return sessionStorage.token"));
        assertEquals(200, copy.status("GET /api/value?key=/app/name"));
        browser.copyTab();
        browser.click("Log out");
        browser.awaitText("Log in to Tenon");
        assertEquals(List.of("Tenon", "#/cluster"), browser.run("return [document.title, location.hash]"));
        assertEquals(401, copy.status("GET /api/value?key=/app/name"));
        browser.reloadCopy();
        browser.awaitText("Log in to Tenon");
    }

    private void useThePages(Client stranger) throws IOException {
        try (Browser browser = new Browser(folder, Browser.Scheme.LIGHT)) {
            browser.open("https://127.0.0.1:" + stranger.port + "/#/keys", "Log in to Tenon");
            browser.type("input[name=user]", "alice", Keys.TAB, "secret", Keys.ENTER);
            assertPagesOfferOnlyPermittedKeys(browser);
            assertLogoutEndsACopiedTab(browser, stranger);
            browser.type("input[name=user]", "root", Keys.TAB, "secret", Keys.ENTER);
            browser.click("Users");
            assertFalse(browser.text().contains("Flags"));
            browser.click("alice");
            browser.awaitText("read and write keys that begin with /app/ app");
            browser.type("input[name=key]", "/secret/name", Keys.ENTER);
            browser.awaitText("alice may not read and may not write /secret/name");
            browser.type("input[name=key]", "/app/x", Keys.ENTER);
            browser.awaitText("alice may read and may write /app/x");
            assertEquals(List.of(), browser.errors());
        }
    }

    private static SocketFactory trusting(Path authority) throws Exception {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        try (InputStream in = Files.newInputStream(authority)) {
            trusted.setCertificateEntry("authority", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context.getSocketFactory();
    }
}
