package io.tenon.blackbox.update;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tenon.blackbox.TenonServer;
import io.tenon.servers.Await;
import io.tenon.servers.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A third party's filter, {@code src/test/resources/outside/journal}, sees, delays and refuses the calls of the v2 API and of the console. */
class EdgeCallsIT {
    private static final String PASSWORD = "sesame";
    private static final String VALUE = "private-value";
    private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final String V2_ROOT = "Basic " + Base64.getEncoder().encodeToString(("root:" + PASSWORD).getBytes(StandardCharsets.UTF_8));

    private static TenonServer server;
    private static int consolePort;
    private static String rootToken;
    /** A token of the console is not valid on the client port. */
    private static String rootClientToken;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        ImageCopy image = ImageCopy.in(folder);
        Files.write(image.deployed("journal.jar"), OutsideBundle.build(folder, "journal"));
        consolePort = FreePorts.next();
        server = TenonServer.startFrom(image.home(), folder.resolve("node.etcd"), "--enable-v2", "--bcrypt-cost=4",
                "--tenon-console-url=http://127.0.0.1:" + consolePort, "--tenon-root-password-file=" + Files.writeString(folder.resolve("password"), PASSWORD));
        server.awaitPrinted("serving the console");
        Await.until("the filter", () -> server.shell().run("journal:show").exitCode() == 0);
        rootToken = logIn("root");
        rootClientToken = json(send("POST", clientUrl("/v3/auth/authenticate"), "{\"name\":\"root\",\"password\":\"" + PASSWORD + "\"}", "").body())
                .get("token").getAsString();
        assertEquals(201, v2("PUT", "auth/users/root", "{\"user\":\"root\",\"password\":\"" + PASSWORD + "\"}"));
        assertEquals(200, v2("PUT", "auth/enable", ""));
    }

    @AfterAll
    static void stop() {
        HTTP.shutdownNow();
        if (server != null) {
            server.close();
        }
    }

    @AfterEach
    void everyCallHasEndedAndShowsNoSecret() {
        awaitLine("permits=0.");
        String journal = journal();
        List.of(PASSWORD, VALUE, rootToken, rootClientToken).forEach(secret -> assertFalse(journal.contains(secret), journal));
    }

    private static HttpRequest request(String method, String url, String body, String authorization) {
        return HttpRequest.newBuilder(URI.create(url)).method(method, HttpRequest.BodyPublishers.ofString(body)).header("Authorization", authorization)
                .header("Content-Type", body.startsWith("{") ? "application/json" : "application/x-www-form-urlencoded").build();
    }

    private static HttpResponse<String> send(String method, String url, String body, String authorization) throws IOException, InterruptedException {
        return HTTP.send(request(method, url, body, authorization), HttpResponse.BodyHandlers.ofString());
    }

    private static String clientUrl(String path) {
        return "http://127.0.0.1:" + server.port() + path;
    }

    private static String consoleUrl(String path) {
        return "http://127.0.0.1:" + consolePort + "/api/" + path;
    }

    private static int v2(String method, String path, String body) throws IOException, InterruptedException {
        return send(method, clientUrl("/v2/" + path), body, V2_ROOT).statusCode();
    }

    private static HttpResponse<String> console(String method, String path, String body) throws IOException, InterruptedException {
        return send(method, consoleUrl(path), body, rootToken);
    }

    private static JsonObject json(String text) {
        return JsonParser.parseString(text).getAsJsonObject();
    }

    private static String logIn(String user) throws IOException, InterruptedException {
        return json(send("POST", consoleUrl("login?user=" + user), PASSWORD, "").body()).get("token").getAsString();
    }

    private static String journal() {
        return server.shell().run("journal:show").output();
    }

    private static void awaitLine(String beginning) {
        Await.until(beginning, () -> journal().lines().anyMatch(line -> line.startsWith(beginning)));
    }

    /** Each of these calls ends once. The filter may learn of that after the client has its answer, or the headers of a watch. */
    private static void assertEnded(String... beginnings) {
        String journal = Await.value("the lines " + List.of(beginnings), EdgeCallsIT::journal,
                text -> Stream.of(beginnings).allMatch(beginning -> text.lines().anyMatch(line -> line.startsWith(beginning))));
        for (String beginning : beginnings) {
            assertEquals(1, journal.lines().filter(line -> line.startsWith(beginning)).count(), beginning + " in\n" + journal);
        }
    }

    @Test
    void v2CallsHaveUserKeysAndOutcome() throws Exception {
        assertEquals(201, v2("PUT", "keys/a/b", "value=" + VALUE));
        assertEquals(412, v2("PUT", "keys/a/b?prevValue=other", "value=x"));
        assertEquals(200, v2("GET", "keys/a?recursive=true", ""));
        assertEquals(404, v2("GET", "keys/none?quorum=true", ""));
        assertEquals(401, send("DELETE", clientUrl("/v2/keys/a/b"), "", "Basic eDp5").statusCode());
        assertEnded("V2 root WRITE v2 set [PUT /a/b] -> OK", "V2 root WRITE v2 set [PUT /a/b] -> FAILED_PRECONDITION", "V2 root LIST v2 get [READ /a*] -> OK",
                "V2 root GET v2 get [READ /none] -> OK", "V2 127.0.0.1 WRITE v2 delete [DELETE /a/b] -> PERMISSION_DENIED");
    }

    @Test
    void v2AdministrationIsSeenAndCanBeRefused() throws Exception {
        assertEquals(503, v2("PUT", "auth/roles/refused", "{\"role\":\"refused\"}"));
        assertEquals(201, v2("PUT", "auth/roles/delayed", "{\"role\":\"delayed\"}"));
        assertEquals(404, v2("DELETE", "auth/users/nobody", ""));
        assertEquals(401, v2("DELETE", "members/1f", ""), "root of v2 is no administrator of v3");
        assertEnded("V2 127.0.0.1 ADMINISTRATION v2 user put [user=root] -> OK", "V2 root ADMINISTRATION v2 role put [role=refused] -> UNKNOWN",
                "V2 root ADMINISTRATION v2 role put [role=delayed] -> OK", "V2 root ADMINISTRATION v2 user delete [user=nobody] -> FAILED_PRECONDITION",
                "V2 root ADMINISTRATION v2 member remove [member=1f] -> PERMISSION_DENIED");
        assertEquals(200, v2("DELETE", "auth/enable", ""));
        try {
            assertEquals(404, send("DELETE", clientUrl("/v2/members/2f"), "", rootClientToken).statusCode());
            assertEnded("V2 root ADMINISTRATION v2 member remove [member=2f] -> NOT_FOUND");
        } finally {
            assertEquals(200, v2("PUT", "auth/enable", ""));
        }
    }

    @Test
    void v2WriteIsDelayedOrRefused() throws Exception {
        assertEquals(201, v2("PUT", "keys/delayed", "value=1"));
        assertEquals(500, v2("PUT", "keys/box/refused", "value=1"));
        assertEquals(404, v2("GET", "keys/box", ""));
        assertEnded("V2 root WRITE v2 set [PUT /delayed] -> OK", "V2 root WRITE v2 set [PUT /box/refused] -> UNKNOWN");
    }

    @Test
    void delayedV2WriteIsDeniedAfterAChangeOfPassword() throws Exception {
        assertEquals(200, v2("PUT", "auth/users/eve", "{\"user\":\"eve\",\"password\":\"old\",\"roles\":[\"root\"]}"));
        String eve = "Basic " + Base64.getEncoder().encodeToString("eve:old".getBytes(StandardCharsets.UTF_8));
        var write = HTTP.sendAsync(request("PUT", clientUrl("/v2/keys/lot/parked"), "value=1", eve), HttpResponse.BodyHandlers.discarding());
        awaitLine("V2 eve WRITE v2 set [PUT /lot/parked] waits");
        assertEquals(200, v2("PUT", "auth/users/eve", "{\"user\":\"eve\",\"password\":\"new\"}"));
        assertEquals(404, v2("GET", "keys/release", ""));
        assertEquals(401, write.get().statusCode());
        assertEquals(404, v2("GET", "keys/lot", ""));
        assertEnded("V2 eve WRITE v2 set [PUT /lot/parked] -> PERMISSION_DENIED");
    }

    @Test
    void waitingV2CallEndsWhenItsClientLeaves() throws Exception {
        try (var socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), server.port())) {
            socket.getOutputStream().write(("GET /v2/keys/held HTTP/1.1\r\nHost: localhost\r\nAuthorization: " + V2_ROOT + "\r\n\r\n")
                    .getBytes(StandardCharsets.UTF_8));
            socket.shutdownOutput();
            awaitLine("V2 root GET v2 get [READ /held] -> CANCELLED");
        }
    }

    @Test
    void watchesEndAtTheirStartAndReportEvents() throws Exception {
        HttpResponse.BodyHandler<InputStream> stream = HttpResponse.BodyHandlers.ofInputStream();
        try (InputStream _ = HTTP.send(request("GET", clientUrl("/v2/keys/w?wait=true&stream=true"), "", V2_ROOT), stream).body();
             InputStream _ = HTTP.send(request("GET", consoleUrl("watch?prefix=/w/&revision=1"), "", rootToken), stream).body()) {
            awaitLine("V2 root WATCH v2 watch [WATCH /w] -> OK");
            assertEnded("CONSOLE root WATCH GET watch [WATCH /w/*] -> OK", "permits=0.");
            assertEquals(201, v2("PUT", "keys/w", "value=1"));
            assertEquals(200, console("PUT", "key?key=/w/a&expected=0", "1").statusCode());
            awaitLine("V2 root WATCH v2 watch [WATCH /w] events=1");
            awaitLine("CONSOLE root WATCH GET watch [WATCH /w/*] events=1");
        }
    }

    @Test
    void consoleWritesHaveRevisionAndBranch() throws Exception {
        long revision = json(console("PUT", "key?key=/c/delayed&expected=0", VALUE).body()).get("revision").getAsLong();
        assertEquals(409, console("PUT", "key?key=/c/delayed&expected=0", VALUE).statusCode());
        assertEquals(503, console("PUT", "key?key=/c/refused&expected=0", VALUE).statusCode());
        assertEquals(VALUE, console("GET", "value?key=/c/delayed", "").body());
        assertEquals(200, console("GET", "find?prefix=/c/&text=" + VALUE, "").statusCode());
        assertEquals(1, json(console("DELETE", "folder?prefix=/c/&revision=" + revision, "").body()).get("deleted").getAsLong());
        assertEquals(200, console("DELETE", "folder?prefix=/empty/&revision=" + revision, "").statusCode());
        assertEnded("CONSOLE root WRITE PUT key [PUT /c/delayed] -> OK revision=" + revision + " SUCCESS",
                "CONSOLE root WRITE PUT key [PUT /c/delayed] -> OK FAILURE", "CONSOLE root WRITE PUT key [PUT /c/refused] -> UNKNOWN",
                "CONSOLE root GET GET value [READ /c/delayed] -> OK", "CONSOLE root LIST GET find [READ /c/*] -> OK",
                "CONSOLE root WRITE DELETE folder [DELETE /c/*] -> OK revision=" + (revision + 1),
                "CONSOLE root WRITE DELETE folder [DELETE /empty/*] -> OK SUCCESS");
    }

    @Test
    void consoleLoginsDenialsAndActionsAreSeen() throws Exception {
        assertEquals(200, send("POST", clientUrl("/v3/auth/user/add"), "{\"name\":\"ada\",\"password\":\"" + PASSWORD + "\"}", rootClientToken).statusCode());
        assertEquals(400, send("POST", consoleUrl("login?user=ada"), "wrong", "").statusCode());
        String token = logIn("ada");
        assertEquals(403, send("GET", consoleUrl("key?key=/closed"), "", token).statusCode());
        assertEquals(403, send("POST", consoleUrl("swap?engine=bolt"), "", token).statusCode());
        assertEquals(200, send("POST", consoleUrl("logout"), "", token).statusCode());
        assertEquals(401, send("GET", consoleUrl("folder?prefix=/closed"), "", token).statusCode());
        assertEquals(503, console("POST", "swap?engine=refused", "").statusCode());
        assertEnded("CONSOLE 127.0.0.1 LOGIN POST login [user=ada] -> INVALID_ARGUMENT", "CONSOLE 127.0.0.1 LOGIN POST login [user=ada] -> OK",
                "CONSOLE ada GET GET key [READ /closed] -> PERMISSION_DENIED", "CONSOLE ada COMMAND POST swap [engine=bolt] -> PERMISSION_DENIED",
                "CONSOLE 127.0.0.1 LIST GET folder [READ /closed*] -> UNAUTHENTICATED", "CONSOLE root COMMAND POST swap [engine=refused] -> UNKNOWN");
    }

    @Test
    void slowShowsAReadWithItsSender() throws Exception {
        Await.until("the bundle top", () -> json(server.shell().run("slow --forget --json").output()).get("callsRecorded").getAsBoolean());
        assertEquals(404, v2("GET", "keys/slow/delayed", ""));
        Await.until("the end of the read", () -> server.shell().run("slow").output().contains("/slow/delayed"));
        JsonObject read = json(console("GET", "slow", "").body()).getAsJsonArray("calls").asList().stream().map(JsonElement::getAsJsonObject)
                .filter(call -> call.get("call").getAsString().equals("v2 get")).findFirst().orElseThrow();
        assertEquals("root", read.get("client").getAsString());
        assertTrue(read.get("queuedMillis").getAsDouble() > 0, read::toString);
        String text = server.shell().run("slow").output();
        assertTrue(text.matches("(?s).*v2 get +/slow/delayed .* root +127\\.0\\.0\\.1:\\d+ .*"), text);
        assertTrue(journal().lines().anyMatch(line -> line.matches("SHELL unix:\\S+ COMMAND slow \\[slow --forget --json] -> OK.*")), EdgeCallsIT::journal);
    }
}
