package io.tenon.packages;

import static io.tenon.packages.Packages.VERSION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import at.favre.lib.crypto.bcrypt.BCrypt;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FreePorts;
import io.tenon.servers.ServerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tags the last commit in a clone, builds its release, publishes it on loopback, and installs each artifact from there. The property {@code tenon.release}
 * names the folder of a release to test instead.
 */
@Tag("long")
@Tag("system")
class ReleaseIT {
    private static final String PASSWORD = "pass \"word\\:$1";
    private static final String LOGIN = "owner:" + PASSWORD;
    private static final String REGISTRY = "127.0.0.1:" + FreePorts.next();
    private static final String ARCHIVE = Packages.ofArchive(".tar.gz").getFileName().toString();
    private static final String UNDO = """
            etcdctl put /shop/order kept; etcdctl del --prefix /shop/
            tenon shell -c deleted; tenon shell -c 'undelete 1 --yes'
            test "$(etcdctl get /shop/order --print-value-only)" = kept
            """;

    @TempDir
    private static Path folder;
    private static Path built;
    private static String commit;
    @AutoClose
    private static ServerProcess registry;
    @AutoClose
    private static UploadServer server;
    @AutoClose
    private static DebianMachine machine;

    @BeforeAll
    static void buildAndPublish() throws IOException {
        Packages.requireContainers("git", "jq", "curl", "unzip", "mkdocs", "umoci", "busybox", "skopeo", "docker-registry", "mmdebstrap", "systemd-nspawn");
        built = Path.of(System.getProperty("tenon.release", folder + "/built"));
        if (built.startsWith(folder)) {
            build("HEAD", built, "--aot=short");
        }
        commit = bash("jq -r .commit \"$1/release.json\"", built);
        Path users = Files.writeString(folder.resolve("users"), "owner:" + BCrypt.withDefaults().hashToString(4, PASSWORD.toCharArray()));
        registry = new ServerProcess(registryCommand("auth: {htpasswd: {realm: test, path: " + users + "}}"), Map.of(), folder.resolve("registry.log"));
        registry.launch();
        registry.awaitPrinted("listening on");
        server = new UploadServer(folder.resolve("served"), LOGIN);
        publishAll().ok();
        bash("""
                mkdir downloads; cd downloads; curl -fsSO "$1/SHA256SUMS"
                while read -r _ name; do curl -fsSO "$1/$name"; done <SHA256SUMS
                """, server.url("files/" + VERSION));
        machine = new DebianMachine(folder, folder.resolve("downloads"));
        machine.ok("cd /mnt; sha256sum --check SHA256SUMS; systemctl stop etcd; dpkg --purge etcd-server; test -z \"$(command -v java)\"");
    }

    /** Runs a script in the test's folder. */
    private static String bash(String script, Object... arguments) {
        return CommandResult.of(Stream.concat(Stream.of("env", "--chdir", folder, "JAVA_HOME=" + System.getProperty("java.home"), "bash", "-o", "pipefail",
                "-exc", script, "bash"), Stream.of(arguments)).map(Object::toString).toList()).ok();
    }

    private static void build(String revision, Path into, String aot) {
        bash("""
                git clone --quiet "$1" "$4.clone"; cd "$4.clone"; git tag --force "$3" "$2"
                echo 'an uncommitted change' >pom.xml
                distribution/release/release build "$3" "$4" --etcdctl "$5" "$6"
                """, Path.of("../..").toAbsolutePath(), revision, "v" + VERSION, into, Packages.etcdProgram("etcdctl").toAbsolutePath(), aot);
    }

    private static List<String> registryCommand(String settings) throws IOException {
        return List.of("docker-registry", "serve", Files.writeString(Files.createTempFile(folder, "registry", ".yml"), """
                version: 0.1
                http: {addr: "%s"}
                storage: {filesystem: {rootdirectory: %s/registry}, delete: {enabled: true}}
                %s
                """.formatted(REGISTRY, folder, settings)).toString());
    }

    private static CommandResult publishAll() {
        return publish(built, LOGIN, "--image", REGISTRY + "/tenon", "--chart", REGISTRY + "/charts", "--maven", server.url("maven"),
                "--files", server.url("files"));
    }

    /** Also checks that the output does not have the password. */
    private static CommandResult publish(Path release, String login, String... destinations) {
        var variables = new HashMap<>(Map.of("PATH", Helm.program().toAbsolutePath().getParent() + ":" + System.getenv("PATH"), "HOME", folder.toString()));
        Stream.of("REGISTRY", "MAVEN", "FILES").forEach(name -> variables.put("TENON_" + name + "_LOGIN", login));
        CommandResult result = CommandResult.of(Stream.concat(Stream.of("../release/release", "publish", release.toString()), Stream.of(destinations)).toList(),
                variables, "");
        for (String secret : List.of(PASSWORD, Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)))) {
            assertFalse(result.output().contains(secret), result.output());
        }
        return result;
    }

    private static void assertFails(String message, CommandResult result) {
        assertTrue(result.exitCode() == 1 && result.err().contains(message), result.output());
    }

    @Test
    void secondBuildWithTheSameCacheHasTheSameBytes() throws IOException {
        build(commit, folder.resolve("again"), "--aot=" + built.resolve(ARCHIVE));
        assertEquals(Files.readString(built.resolve("SHA256SUMS")), Files.readString(folder.resolve("again/SHA256SUMS")));
    }

    @Test
    void secondPublicationUploadsNothing() {
        assertEquals("Tenon " + VERSION + " is published.\n", publishAll().output());
    }

    @Test
    void failedPublicationContinuesAndKeepsOlderVersions() throws IOException {
        Path list = Files.createDirectories(folder.resolve("served/retried/io/tenon/tenon-api")).resolve("maven-metadata.xml");
        Files.writeString(list, "<metadata><versioning><versions><version>0.0.1</version></versions></versioning></metadata>");
        server.failAfter(5);
        assertFails("the status is 503", publish(built, LOGIN, "--maven", server.url("retried")));
        publish(built, LOGIN, "--maven", server.url("retried")).ok();
        assertEquals(bash("cd served/maven; find . | sort"), bash("cd served/retried; find . | sort"));
        assertTrue(Files.readString(list).contains("<version>0.0.1</version><version>" + VERSION + "</version>"), Files.readString(list));
    }

    @Test
    void loginGoesToOneRegistryOnly() {
        assertFails("the same host", publish(built, LOGIN, "--image", REGISTRY + "/tenon", "--chart", REGISTRY.replace("127.0.0.1", "localhost") + "/charts"));
    }

    @Test
    void wrongLoginIsReported() {
        assertFails("cannot read", publish(built, "other:" + PASSWORD, "--image", REGISTRY + "/denied"));
        assertFails("the status is 401", publish(built, "other:" + PASSWORD, "--maven", server.url("denied")));
    }

    @Test
    void otherContentOfThisVersionPreventsAllUploads() {
        Path changed = folder.resolve("changed");
        bash("cp -R \"$1\" changed; echo >>changed/release.json", built);
        assertFails("are not those that were built", publish(changed, LOGIN, "--maven", server.url("untouched")));
        bash("cd changed; sha256sum release.json tenon* >SHA256SUMS");
        assertFails("other content", publish(changed, LOGIN, "--maven", server.url("untouched"), "--files", server.url("files")));
        assertFails("other content", publish(built, LOGIN, "--maven", server.url("untouched"), "--image", REGISTRY + "/other",
                "--chart", REGISTRY + "/charts"));
        assertFalse(Files.exists(folder.resolve("served/untouched")));
    }

    @Test
    void sharedTagOfTheImageOnlyMovesForward() {
        String image = REGISTRY + "/shared";
        pushEmptyImage(image + ":v3.5.33", "0.0.1");
        pushEmptyImage(image + ":v3.6.14", "99.0.0");
        List<String> printed = publish(built, LOGIN, "--image", image).ok().lines().toList();
        assertTrue(printed.contains("Uploaded " + image + ":v3.5.33") && !printed.contains("Uploaded " + image + ":v3.6.14"), printed.toString());
        bash("skopeo inspect --config --tls-verify=false --creds \"$1\" \"docker://$2:v3.5.33-tenon0.0.1\" | grep -F '\"0.0.1\"'", LOGIN, image);
        pushEmptyImage(image + ":v3.5.33-tenon" + VERSION, VERSION);
        assertFails("other content", publish(built, LOGIN, "--image", image));
    }

    @Test
    void imageOfACheckoutIsNamedAsTheObstacle() {
        String image = REGISTRY + "/checkout";
        pushEmptyImage(image + ":v3.6.14", VERSION);
        assertFails("also deletes all other tags", publish(built, LOGIN, "--image", image));
        bash("skopeo delete --tls-verify=false --creds \"$1\" \"docker://$2:v3.6.14\"", LOGIN, image);
        publish(built, LOGIN, "--image", image).ok();
    }

    @Test
    void secondBuildOfAVersionDoesNotAskToDeleteTheFirst() {
        String image = REGISTRY + "/rebuilt";
        for (String tag : List.of("v3.5.33", "v3.6.14")) {
            pushEmptyImage(image + ":" + tag, VERSION);
            pushEmptyImage(image + ":" + tag + "-tenon" + VERSION, VERSION);
        }
        assertFails("other content", publish(built, LOGIN, "--image", image));
    }

    private static void pushEmptyImage(String name, String version) {
        bash("""
                cd "$(mktemp -d -p .)"; umoci init --layout empty; umoci new --image empty:a
                umoci config --image empty:a --config.label org.opencontainers.image.title=Tenon --config.label "org.opencontainers.image.version=$2"
                skopeo copy --dest-tls-verify=false --dest-creds "$3" oci:empty:a "docker://$1"
                """, name, version, LOGIN);
    }

    @Test
    void releaseHasManualLicencesSourcesAndJavadoc() {
        bash("""
                tar -xOf downloads/*-site.tar.gz "tenon-$1-site/index.html" | grep -c Tenon
                tar -xOf downloads/*-licenses.tar.gz "tenon-$1-licenses/texts/MPL-2.0.txt" | grep Mozilla
                for archive in downloads/*-linux-*.tar.gz "downloads/tenon-$1.tar.gz" "served/maven/io/tenon/tenon-embedded/$1/"*-licenses.tar.gz; do
                    tar -tf "$archive" | grep 'licenses/notices/software.amazon.awssdk.s3-.*/NOTICE'
                done
                tar -tf downloads/*-sources.tar.gz "tenon-$1-sources/distribution/"{packages/compose/compose.yaml,template/pom.xml}
                jq -e '["libc6", "etcdctl", "openjdk", "grpc-core"] - [.components[].name] == []' downloads/*-oci.cdx.json
                for name in api wire testkit servers embedded; do
                    unzip -Z1 "served/maven/io/tenon/tenon-$name/$1/"*-sources.jar | grep -c 'java$'
                    unzip -Z1 "served/maven/io/tenon/tenon-$name/$1/"*-javadoc.jar | grep -c 'io/tenon/.*html$'
                done
                """, VERSION);
    }

    @Test
    void archiveWithRuntimeServesAsEtcd() {
        assertServes(ARCHIVE, "TENON_JAVA_OPTS=-XX:AOTMode=on");
    }

    @Test
    void plainArchiveServesWithAnInstalledJava() {
        bash("\"$JAVA_HOME/bin/jlink\" --add-modules java.se,jdk.jfr,jdk.management,jdk.naming.dns,jdk.net,jdk.unsupported --output downloads/java");
        assertServes("tenon-" + VERSION + ".tar.gz", "JAVA_HOME=/mnt/java");
    }

    private static void assertServes(String archive, String variable) {
        String version = machine.ok("""
                cd "$(mktemp -d -p /var/tmp)"; tar -xzf /mnt/%s --strip-components 1; ln -s tenon bin/etcd; export PATH=$PWD/bin:$PATH %s
                etcd >&2 & node=$!
                trap 'kill $node; wait' EXIT
                timeout 120 sh -c 'until tenon shell -c deleted; do sleep 1; done'
                %s
                test "$(pgrep etcd) $(pgrep -x etcd)" = "$node $node"
                ps -C etcd -o cmd --no-headers | grep '^[^ ]*/etcd '
                TENON_JAVA_OPTS= etcd --version
                """.formatted(archive, variable, UNDO));
        assertTrue(version.contains("Tenon Version: " + VERSION + "\nGit SHA: " + commit.substring(0, 8) + "\n"), version);
    }

    @Test
    void debianPackageRunsABundleOfThePublishedContracts() throws IOException {
        maven("../template", "template");
        machine.ok("""
                trap 'systemctl stop tenon' EXIT
                dpkg --install /mnt/tenon_*.deb
                timeout 120 sh -c 'until tenon shell -c deleted; do sleep 1; done'
                install -m 644 /mnt/template/target/storage-example-1.0.0.jar /usr/lib/tenon/deploy
                timeout 120 sh -c 'until tenon shell -c "storage swap example --wait"; do sleep 1; done'
                """ + UNDO);
    }

    @Test
    void embeddedServerRunsATestWithItsOwnRuntime() throws IOException {
        maven("src/test/resources/release/embedded", "embedded");
        bash("cd downloads/embedded; unzip -j target/dependency/tenon-embedded-runtime-*.jar '*.zip'; unzip -q runtime-*.zip -d java; chmod -R +x java");
        machine.ok("cd /mnt/embedded; java/bin/java -cp 'target/classes:target/dependency/*' org.junit.platform.console.ConsoleLauncher execute"
                + " --select-class example.PublishedServerTest --fail-if-no-tests");
    }

    /** Builds a copy of a project where the machine sees it. Tenon comes from the published repository, and the build's own one saves other downloads. */
    private static void maven(String project, String name) throws IOException {
        Path copy = Files.createDirectory(folder.resolve("downloads/" + name));
        bash("tar -c -C \"$1\" --exclude ./target . | tar -x -C \"$2\"", Path.of(project).toAbsolutePath(), copy);
        Files.writeString(copy.resolve("pom.xml"), Files.readString(copy.resolve("pom.xml")).replace("</project>", """
                <repositories>
                  <repository><id>published</id><url>%1$s</url><releases><checksumPolicy>fail</checksumPolicy></releases></repository>
                  <repository><id>cached</id><url>%2$s</url></repository>
                </repositories>
                <pluginRepositories><pluginRepository><id>cached</id><url>%2$s</url></pluginRepository></pluginRepositories>
                </project>
                """.formatted(server.url("maven"), Path.of(System.getProperty("tenon.repository")).toUri())));
        bash("""
                mvn --batch-mode --quiet --file "$1" "-Dmaven.repo.local=$PWD/repository" "-Dtenon.version=$2" "-Dtenon.runtime=linux-$3" package
                test -z "$(grep -r --include _remote.repositories '>' repository/io/tenon | grep -v '>published=')"
                """, copy, VERSION, System.getProperty("os.arch").replace("amd64", "x64"));
    }

    /** The node has a network of its own, in which a second process serves the registry's files at the same address. */
    @Test
    void chartPullsTheImageOfItsRelease() throws IOException {
        try (var node = new KubernetesNode(folder.resolve("node"), KubernetesNode.Store.ETCD);
                var inNode = new ServerProcess(node.inNode(registryCommand("")), Map.of(), node.logs().resolve("registry.log"))) {
            inNode.launch();
            inNode.awaitPrinted("listening on");
            var release = new ChartRelease(node, "tenon");
            release.helmWithChart("oci://" + REGISTRY + "/charts/tenon", "--plain-http", "--version=" + VERSION).ok();
            release.awaitRollout();
            assertEquals(REGISTRY + "/tenon:v3.6.14-nonroot-tenon" + VERSION, release.field("pod/tenon-0", ".spec.containers[0].image"));
            release.etcdctl("put", "/shop/order", "kept").ok();
            release.etcdctl("del", "--prefix", "/shop/").ok();
            node.kubectl("exec", "tenon-0", "--", "sh", "-ec", "grep -x etcd /proc/1/comm; tenon shell -c deleted; tenon shell -c 'undelete 1 --yes'").ok();
            assertEquals("kept", release.etcdctl("get", "/shop/order", "--print-value-only").ok());
        }
    }
}
