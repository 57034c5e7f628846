package io.tenon.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tenon.servers.CommandResult;
import io.tenon.servers.ServerAddresses;
import io.tenon.servers.ServerProcess;
import java.io.File;
import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The archive with its own runtime, unpacked in another place than it was built in. */
class ArchiveIT {
    @TempDir
    private static Path folder;
    private static Path home;

    @BeforeAll
    static void unpack() {
        CommandResult.of("tar", "-xzf", Packages.ofArchive(".tar.gz").toString(), "-C", folder.toString()).ok();
        home = folder.resolve("tenon-" + Packages.VERSION);
    }

    @Test
    void nodeServesWithTheRuntimeAndCacheOfTheArchive() throws Exception {
        var addresses = ServerAddresses.loopback();
        String tenon = home.resolve("bin/tenon").toString();
        String data = folder.resolve("node.etcd").toString();
        // With this option a JVM does not start unless it can use its cache.
        try (var server = new ServerProcess(List.of(tenon),
                Map.of("TENON_JAVA_OPTS", "-XX:AOTMode=on", "JAVA_HOME", System.getProperty("java.home")), folder.resolve("node.log"));
                HttpClient client = HttpClient.newHttpClient()) {
            server.launch(addresses.soleMemberFlags(Path.of(data)));
            server.awaitReady();
            assertEquals(home.resolve("runtime/bin/java"), Files.readSymbolicLink(Path.of("/proc/" + server.pid() + "/exe")));
            assertTrue(Files.readString(Path.of("/proc/" + server.pid() + "/maps")).contains(home.resolve("aot").toString()));
            for (String path : List.of("/health", "/metrics", "/version")) {
                assertEquals(200, client.send(HttpRequest.newBuilder(URI.create(addresses.clientUrl() + path)).build(),
                        HttpResponse.BodyHandlers.discarding()).statusCode(), path);
            }
            String bundles = CommandResult.of(tenon, "shell", "--data-dir", data, "-c", "bundles").ok();
            assertTrue(bundles.lines().anyMatch(line -> line.matches(".* console .* active .*")), bundles);
            CommandResult.of(tenon, "util", "snapshot", "save", folder.resolve("saved.db").toString(), "--endpoints", addresses.endpoint()).ok();
            assertEquals(List.of(), server.log().lines().filter(line -> !line.matches("\\{\"level\":\"(info|warn)\".*")).toList());
        }
    }

    /** jdeps does not see a module that only provides a service, as that of the file system for jars does. */
    @Test
    void commandsForAuthorsWorkWithTheRuntimeOfTheArchive() throws IOException {
        Path work = Files.createDirectory(folder.resolve("author"));
        Files.copy(Path.of("../tests/blackbox/src/test/resources/released/863b0cd7/notes.jar"), work.resolve("notes.jar"));
        String said = withOnlyTheArchive(work, """
                tenon bundle new api example
                tenon bundle check notes.jar --timeout 900
                keytool -genkeypair -keystore ops.p12 -storepass secret -alias ops -keyalg EC -dname CN=ops -validity 3650
                keytool -exportcert -keystore ops.p12 -storepass secret -alias ops -rfc -file signers.pem
                jarsigner -keystore ops.p12 -storepass secret notes.jar ops
                jarsigner -verify notes.jar
                """);
        assertTrue(said.contains("PASSED: notes.jar") && said.contains("jar verified"), said);
    }

    /** The suites run in a JVM of their own, with JUnit and the framework of {@code tenon util}. */
    @Test
    @Tag("long")
    void checkOfAnEngineWorksWithTheRuntimeOfTheArchive() {
        withOnlyTheArchive(home, "tenon bundle check bundles/3-state/tenon-storage-memory-*.jar --timeout 900");
    }

    /** Runs a script in a folder. The build's JDK cannot stand in for a program that the archive lacks. */
    private static String withOnlyTheArchive(Path directory, String script) {
        return CommandResult.of("env", "--chdir", directory.toString(), "--unset", "TENON_JAVA_HOME", "bash", "-ec", """
                archive=$1
                tenon() { "$archive/bin/tenon" "$@"; }
                keytool() { "$archive/runtime/bin/keytool" "$@"; }
                jarsigner() { "$archive/runtime/bin/jarsigner" "$@"; }
                """ + script, "bash", home.toString()).ok();
    }

    /** jdeps sees what no test may happen to load. */
    @Test
    void runtimeHasTheModulesThatTheJarsUse() throws IOException {
        List<String> command = Stream.concat(Stream.of(System.getProperty("java.home") + "/bin/jdeps", "--multi-release", "25", "--ignore-missing-deps",
                "-summary"), jars().stream().map(Path::toString)).toList();
        String release = Files.readString(home.resolve("runtime/release"));
        assertEquals(List.of("org.eclipse.jetty.util -> java.desktop"), CommandResult.of(command).ok().lines()
                .filter(line -> line.matches(".* -> (java|jdk)\\..*") && !release.matches("(?s).*[\" ]" + line.replaceAll(".* ", "") + "[\" ].*")).toList());
    }

    /** Libraries of added bundles may use any part of Java SE. java.desktop, with its java.datatransfer, is left out for its size. */
    @Test
    void runtimeHasJavaSeWithoutTheDesktop() {
        Set<String> missing = new TreeSet<>();
        ModuleFinder.ofSystem().find("java.se").orElseThrow().descriptor().requires().forEach(module -> missing.add(module.name()));
        CommandResult.of(home.resolve("runtime/bin/java").toString(), "--list-modules").ok().lines().forEach(line -> missing.remove(line.split("@")[0]));
        assertEquals(Set.of("java.datatransfer", "java.desktop"), missing);
    }

    @Test
    void runtimeHasNoTrustStoreOfTheBuildMachine() throws IOException {
        try (Stream<Path> files = Files.list(home.resolve("runtime/lib/security"))) {
            assertEquals(List.of(), files.filter(file -> file.endsWith("cacerts")).toList());
        }
    }

    @Test
    void checksumsMatch() {
        String said = CommandResult.of("env", "--chdir", Packages.TARGET.toString(), "sha256sum", "--check", Packages.ofArchive(".sha256").toString()).ok();
        assertEquals(2, said.lines().count(), said);
    }

    /** In a place with a space in its name, and with another umask; with the same cache, which is the one file that differs from one training to the next. */
    @Test
    @Tag("long")
    void secondBuildGivesTheSameBytes() {
        CommandResult.of("bash", "-ec", """
                umask 077
                mkdir -p "$1/packages/target" "$1/target"
                cp -R archive "$1/packages"; cp target/libraries.json "$1/packages/target"; cp "../target/tenon-$2.tar.gz" "$1/target"
                LC_ALL=C JAVA_HOME=$4 "$1/packages/archive/build" "$2" "$3" target/runtime/*/aot/*.aot
                cmp "$1"/packages/target/*-linux-*.sha256 target/tenon-"$2"-linux-*.sha256
                """, "bash", folder + "/once more", Packages.VERSION, System.getProperty("tenon.time"), System.getProperty("java.home")).ok();
    }

    private static List<Path> jars() throws IOException {
        try (Stream<Path> files = Files.walk(home)) {
            return files.filter(file -> file.toString().endsWith(".jar") && !file.startsWith(home.resolve("runtime"))
                    && !file.startsWith(home.resolve("lib/sdk/maven"))).toList();
        }
    }

    private static Set<String> packagesOfOthers(Path jar) throws IOException {
        try (var content = new JarFile(jar.toFile())) {
            return new TreeSet<>(content.stream().map(entry -> entry.getName()).filter(name -> name.endsWith(".class") && name.contains("/"))
                    .map(name -> name.substring(0, name.lastIndexOf('/'))).filter(name -> !name.matches("(META-INF|io/tenon)/.*")).toList());
        }
    }

    /** The listed libraries are on the class path of this test. */
    @Test
    void everyLibraryIsListedWithItsLicence() throws IOException {
        List<JsonObject> components = JsonParser.parseString(Files.readString(home.resolve("tenon.cdx.json"))).getAsJsonObject().getAsJsonArray("components")
                .asList().stream().map(JsonElement::getAsJsonObject).toList();
        Set<String> listed = new HashSet<>();
        for (JsonObject component : components) {
            assertTrue(component.has("licenses") && !component.getAsJsonArray("licenses").isEmpty(), component.get("name") + " has no licence");
            listed.add(component.get("name").getAsString() + "/" + component.get("version").getAsString());
        }
        assertTrue(listed.contains("openjdk/" + System.getProperty("java.version")), listed.toString());
        assertTrue(listed.stream().anyMatch(component -> component.matches("aws-lc/[0-9]+(\\.[0-9]+){2}")), listed.toString());
        Set<String> unlisted = new TreeSet<>();
        for (Path jar : jars()) {
            unlisted.addAll(packagesOfOthers(jar));
        }
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            Path version = Path.of(entry).getParent();
            if (entry.endsWith(".jar") && listed.contains(version.getParent().getFileName() + "/" + version.getFileName())) {
                unlisted.removeAll(packagesOfOthers(Path.of(entry)));
            }
        }
        assertEquals(Set.of(), unlisted, "name their libraries in distribution/packages/pom.xml");
    }
}
