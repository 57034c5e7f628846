package io.tenon.distribution;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.tenon.harness.OperatorShell;
import io.tenon.harness.ServerKind;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.servers.ServerAddresses;
import io.tenon.servers.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Generates each kind of project with {@code tenon bundle new}, builds it with its tests, and uses it in a cluster as its README says. */
class NewBundleIT {
    /** One name is a keyword of Java, and the others have hyphens. */
    private static final Map<String, String> NAMES = Map.of("storage", "my-store", "write-check", "my-check", "api", "public", "raft-option", "my-policy",
            "command", "my-command", "key-provider", "my-keys");
    private static final String TENON = ServerKind.image().resolve("bin/tenon").toString();

    private final List<ServerAddresses> addresses = List.of(ServerAddresses.loopback(), ServerAddresses.loopback());
    @TempDir
    private Path folder;

    private CommandResult generate(String kind, String name) {
        return CommandResult.of(TENON, "bundle", "new", kind, folder.resolve(name).toString());
    }

    @ParameterizedTest
    @CsvSource({"engine, mine, 2, raft-option", "api, My_Api, 2, lower-case", "storage, memory, 1, is taken", "api, present, 1, exists already"})
    void refusedCommandWritesNothing(String kind, String name, int exitCode, String message) throws IOException {
        Path present = Files.createDirectory(folder.resolve("present"));
        CommandResult result = generate(kind, name);
        assertTrue(result.exitCode() == exitCode && result.err().contains(message), result.toString());
        try (Stream<Path> files = Files.walk(folder)) {
            assertEquals(List.of(folder, present), files.toList());
        }
    }

    @Test
    void projectsBuildAndWorkInACluster() throws Exception {
        buildAll();
        try (var jar = new JarFile(folder.resolve("my-keys/target/my-keys.jar").toFile());
                var sources = new JarFile(folder.resolve("my-keys/target/dependency/tenon-api-sources.jar").toFile())) {
            assertTrue(jar.stream().anyMatch(entry -> entry.getName().matches("lib/\\d+-picocli-.*")), "the library of the scope runtime is missing");
            assertTrue(sources.stream().anyMatch(entry -> entry.getName().equals("io/tenon/spi/encryption/KeyProvider.java")), "the sources are missing");
        }
        Path deploy = Files.setPosixFilePermissions(Files.createDirectory(folder.resolve("deploy")), PosixFilePermissions.fromString("rwxr-xr-x"));
        try (ServerProcess first = member(0); ServerProcess second = member(1)) {
            first.launch();
            second.start();
            first.awaitReady();
            for (String name : NAMES.values()) {
                CommandResult.of("install", "-m", "644", folder.resolve(name + "/target/" + name + ".jar").toString(), deploy.toString()).ok();
            }
            for (String name : NAMES.values()) {
                first.awaitPrinted(name + " 1.0.0 runs");
            }
            shell().run("storage swap my-store --wait").ok();
            useApiCheckAndCommand();
            for (int member : List.of(1, 0)) {
                put("/my-policy/leaders", "m" + member);
                Await.value("m" + member + " leads", () -> send("GET", "/metrics", ""), text -> text.contains("\netcd_server_is_leader " + (1 - member)));
            }
            first.kill();
            first.start();
            Await.value("the API serves again", () -> send("GET", "/api/public/a", ""), "200 hello"::equals);
            first.stop();
        }
        // This folder deploy is not the installation's, and the copies in the data directory run only if their folder is named.
        List<String> hash = List.of(TENON, "util", "hashkv", folder.resolve("m0").toString());
        String refusal = CommandResult.of(hash, Map.of(), "").output();
        assertTrue(refusal.contains("is not run from the data directory"), refusal);
        CommandResult.of(hash, Map.of("TENON_UTIL_OPTS", "-Dtenon.deploy.folder=" + folder.resolve("m0/member/tenon/bundles")), "").ok();
    }

    @Test
    @Tag("long")
    void projectsPassTheCheck() throws IOException {
        buildAll();
        for (String name : NAMES.values()) {
            Path jar = folder.resolve(name + "/target/" + name + ".jar");
            CommandResult.of(TENON, "bundle", "check", jar.toString(), "--prefix=/" + name + "/", "--timeout=900").ok();
        }
        checkKeyProvider();
    }

    /** The fake Vault has one version with a constant key, and one whose key changes. */
    private void checkKeyProvider() throws IOException {
        HttpServer vault = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/v1/secret/data/tenon", exchange -> {
            long key = exchange.getRequestURI().getQuery().equals("version=1") ? 1 : System.nanoTime();
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write("{\"data\": {\"data\": {\"key\": \"%064x\"}}}".formatted(key).getBytes(UTF_8));
            exchange.close();
        });
        vault.start();
        try {
            Map<String, String> variables = Map.of("VAULT_ADDR", "http://127.0.0.1:" + vault.getAddress().getPort(), "VAULT_TOKEN", "token");
            Map.of(1, "PASSED", 2, "gives another key each time").forEach((version, verdict) -> {
                String said = CommandResult.of(List.of(TENON, "bundle", "check", folder.resolve("my-keys/target/my-keys.jar").toString(), "--timeout=900",
                        "--key=my-keys:secret/tenon@" + version), variables, "").output();
                assertTrue(said.contains(verdict), said);
            });
        } finally {
            vault.stop(0);
        }
    }

    /** One run of Maven builds all projects, which do not know of each other. It also resolves the sources of the contracts, as an IDE does. */
    private void buildAll() throws IOException {
        NAMES.forEach((kind, name) -> generate(kind, name).ok());
        Path edited = folder.resolve("my-keys/pom.xml");
        Files.writeString(edited, Files.readString(edited).replace("<dependencies>", "<dependencies><dependency><groupId>info.picocli</groupId>"
                + "<artifactId>picocli</artifactId><version>4.7.7</version><scope>runtime</scope></dependency>")
                .replaceFirst("<executions>", "$0<execution><id>sources</id><goals><goal>copy-dependencies</goal></goals><configuration><classifier>sources"
                        + "</classifier><includeGroupIds>io.tenon</includeGroupIds><stripVersion>true</stripVersion></configuration></execution>"));
        Path pom = Files.writeString(folder.resolve("pom.xml"), "<project><modelVersion>4.0.0</modelVersion><groupId>test</groupId><artifactId>all</artifactId>"
                + "<version>1</version><packaging>pom</packaging><modules>"
                + NAMES.values().stream().map(name -> "<module>" + name + "</module>").collect(Collectors.joining()) + "</modules></project>");
        CommandResult built = CommandResult.of(List.of(System.getProperty("tenon.maven"), "--batch-mode", "--file", pom.toString(), "-DfailIfNoTests",
                "-Dmaven.repo.local=" + System.getProperty("tenon.repository"), "package"),
                Map.of("JAVA_HOME", System.getProperty("java.home"), "JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1"), "");
        assertEquals(0, built.exitCode(), built.output());
    }

    private void useApiCheckAndCommand() throws Exception {
        assertEquals("204 ", send("PUT", "/api/public/a", "hello"));
        assertEquals("200 a\n", send("GET", "/api/public/", ""));
        String refusal = put("/my-check/web", "{\"host\": \"web1\", \"port\": \"http\"}");
        assertTrue(refusal.startsWith("400 ") && refusal.contains("$.port"), refusal);
        // More keys than one page of the command has.
        for (int key = 10; key < 70; key++) {
            put("/my-check/" + key, "{\"host\": \"web1\", \"port\": 80}");
        }
        assertEquals("KEYS BYTES PREFIX 60 2400 /my-check/ 1 14 /public/", shell().run("my-command:usage /").ok().strip().replaceAll("\\s+", " "));
    }

    private ServerProcess member(int index) {
        List<String> command = new ArrayList<>(List.of(TENON, "--name", "m" + index, "--data-dir", folder.resolve("m" + index).toString(), "--initial-cluster",
                "m0=" + addresses.get(0).peerUrl() + ",m1=" + addresses.get(1).peerUrl()));
        command.addAll(addresses.get(index).flags());
        String options = System.getenv().getOrDefault("TENON_JAVA_OPTS", "") + " -Dtenon.deploy.folder=" + folder.resolve("deploy");
        return new ServerProcess(command, Map.of("TENON_JAVA_OPTS", options), folder.resolve("m" + index + ".log"));
    }

    private String put(String key, String value) throws Exception {
        Base64.Encoder base64 = Base64.getEncoder();
        return send("POST", "/v3/kv/put", "{\"key\":\"" + base64.encodeToString(key.getBytes(UTF_8)) + "\",\"value\":\""
                + base64.encodeToString(value.getBytes(UTF_8)) + "\"}");
    }

    /** Returns the status and the body of the first member's response. */
    private String send(String method, String path, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(addresses.getFirst().clientUrl() + path)).timeout(Duration.ofMinutes(1))
                .method(method, HttpRequest.BodyPublishers.ofString(body)).build();
        try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
            return response.statusCode() + " " + response.body();
        }
    }

    private OperatorShell shell() {
        return new OperatorShell(folder.resolve("m0"));
    }
}
