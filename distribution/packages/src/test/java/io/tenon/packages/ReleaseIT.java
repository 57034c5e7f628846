package io.tenon.packages;

import static io.tenon.packages.Packages.VERSION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenon.servers.CommandResult;
import io.tenon.servers.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Configures and tags the last commit in a clone, builds its release, publishes it on loopback, and installs each artifact from there. The property
 * {@code tenon.release} names the folder of a release to test instead. {@link PublishingIT} tests the failures of publishing.
 */
@Tag("long")
class ReleaseIT {
    private static final String ARCHITECTURE = System.getProperty("os.arch").replace("aarch64", "arm64");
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
    private static String group;
    private static String destinations;
    @AutoClose
    private static ReleaseServices services;
    @AutoClose
    private static DebianMachine machine;

    @BeforeAll
    static void buildAndPublish() throws IOException {
        Packages.requireContainers("mkdocs", "busybox", "mmdebstrap", "systemd-nspawn");
        services = new ReleaseServices(folder);
        var github = new FakeGitHub(services.server(), "project");
        built = Path.of(System.getProperty("tenon.release", folder + "/built"));
        destinations = " --image $REGISTRY/tenon --chart $REGISTRY/charts --maven $SERVER/maven --files $SERVER/files --site $SERVER/site";
        bash("git clone --quiet \"$1\" checkout", Path.of("../..").toAbsolutePath());
        // A given release names its real repository, which the test must not read.
        if (built.startsWith(folder)) {
            bash("cd checkout; distribution/release/release configure" + services.settings(github));
            bash("git -C checkout -c user.name=test -c user.email=test@example.org -c commit.gpgSign=false commit --quiet --all --message configure");
            build("HEAD", built, "--aot=short");
            destinations += " --github " + github.api();
        }
        commit = bash("jq -r .commit \"$1/release.json\"", built);
        group = bash("jq -r .group \"$1/release.json\"", built);
        github.pushTag(commit);
        publishAll().ok();
        github.makePublic();
        services.makeRegistryPublic();
        services.deploySite(built.toString());
        bash("""
                mkdir downloads; cd downloads; curl -fsSO "$1/SHA256SUMS"
                while read -r _ name; do curl -fsSO "$1/$name"; done <SHA256SUMS
                """, services.server().url("files/" + VERSION));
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
                """, folder.resolve("checkout"), revision, "v" + VERSION, into, Packages.etcdProgram("etcdctl").toAbsolutePath(), aot);
    }

    private static CommandResult publishAll() {
        return services.run("release publish '" + built + "'" + destinations);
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
    void bundleMeetsTheRequirementsOfCentral() throws IOException {
        FakeCentralPortal portal = services.portal("central", group);
        services.run("release publish '" + built + "'" + portal.options()).ok();
        portal.pressPublish();
        services.run("release verify '" + built + "'" + portal.options()).ok();
    }

    @Test
    void readmeSiteAndPackagesNameTheAddresses() {
        assumeTrue(built.startsWith(folder), "the addresses of a given release are not on loopback");
        bash("""
                mkdir stranger; cd stranger
                eval "$(sed -n '/^<!-- install:/,/^<!-- end/p' ../checkout/README.md | grep -E '^(curl|tar) ' | sed "s/tenon-[^ ]*x64.tar.gz/$3/")"
                bin/tenon --version; cmp README.md ../../checkout/README.md; cd ../..
                grep -F "$1/releases/download/" served/site/index.html; grep -F "oci://$2/charts/tenon" served/site/installing.html
                skopeo inspect --tls-verify=false "docker://$2/tenon:v3.6.14" | jq -e --arg url "$1" '.Labels["org.opencontainers.image.source"] == $url'
                test "$(dpkg-deb --field downloads/*.deb Homepage)" = "$1"
                dpkg-deb --fsys-tarfile downloads/*.deb | tar -xO ./usr/share/doc/tenon/changelog.gz | zgrep -F '<tenon@example.org>'
                unzip -p served/maven/*/*/*/tenon-embedded/*/*[0-9].jar '*/JavaSearch.class' | grep -acF "$4:tenon-embedded-runtime"
                """, services.server().url("project"), services.registry(), ARCHIVE, group);
    }

    @Test
    void releaseHasManualLicencesSourcesAndJavadoc() {
        bash("""
                tar -xOf downloads/*-site.tar.gz "tenon-$1-site/index.html" | grep -c Tenon
                tar -xOf downloads/*-licenses-$3.tar.gz "tenon-$1-licenses/texts/MPL-2.0.txt" | grep Mozilla
                for archive in downloads/*-linux-*.tar.gz "downloads/tenon-$1.tar.gz" "served/maven/$2/tenon-embedded/$1/"*-licenses.tar.gz; do
                    tar -tf "$archive" | grep 'licenses/notices/software.amazon.awssdk.s3-.*/NOTICE'
                done
                tar -tf downloads/*-sources.tar.gz "tenon-$1-sources/distribution/"{packages/compose/compose.yaml,template/pom.xml}
                jq -e '["libc6", "etcdctl", "openjdk", "grpc-core"] - [.components[].name] == []' downloads/*-oci-$3.cdx.json
                for name in api wire lib-storage testkit servers embedded; do
                    unzip -Z1 "served/maven/$2/tenon-$name/$1/"*-sources.jar | grep -c 'java$'
                    unzip -Z1 "served/maven/$2/tenon-$name/$1/"*-javadoc.jar | grep -c 'io/tenon/.*html$'
                done
                """, VERSION, group.replace('.', '/'), ARCHITECTURE);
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
                dpkg --install /mnt/tenon_*_$(dpkg --print-architecture).deb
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
        Files.writeString(copy.resolve("pom.xml"), Files.readString(copy.resolve("pom.xml")).replace(">io.tenon<", ">" + group + "<").replace("</project>", """
                <repositories>
                  <repository><id>published</id><url>%1$s</url><releases><checksumPolicy>fail</checksumPolicy></releases></repository>
                  <repository><id>cached</id><url>%2$s</url></repository>
                </repositories>
                <pluginRepositories><pluginRepository><id>cached</id><url>%2$s</url></pluginRepository></pluginRepositories>
                </project>
                """.formatted(services.server().url("maven"), Path.of(System.getProperty("tenon.repository")).toUri())));
        bash("""
                mvn --batch-mode --quiet --file "$1" "-Dmaven.repo.local=$PWD/repository" "-Dtenon.version=$2" "-Dtenon.runtime=linux-$3" package
                test -d "repository/$4"; test "$4" = io/tenon -o ! -e repository/io/tenon
                test -z "$(grep -r --include _remote.repositories '>' "repository/$4" | grep -Ev '>published(-[0-9a-f]+)?=')"
                """, copy, VERSION, System.getProperty("os.arch").replace("amd64", "x64"), group.replace('.', '/'));
    }

    /** The node has a network of its own, in which a second process serves the registry's files at the same address. */
    @Test
    void chartPullsTheImageOfItsRelease() throws IOException {
        try (var node = new KubernetesNode(folder.resolve("node"), KubernetesNode.Store.ETCD);
                var inNode = new ServerProcess(node.inNode(services.registryCommand("")), Map.of(), node.logs().resolve("registry.log"))) {
            inNode.launch();
            inNode.awaitPrinted("listening on");
            var release = new ChartRelease(node, "tenon");
            release.helmWithChart("oci://" + services.registry() + "/charts/tenon", "--plain-http", "--version=" + VERSION).ok();
            release.awaitRollout();
            assertEquals(services.registry() + "/tenon:v3.6.14-nonroot-tenon" + VERSION, release.field("pod/tenon-0", ".spec.containers[0].image"));
            release.etcdctl("put", "/shop/order", "kept").ok();
            release.etcdctl("del", "--prefix", "/shop/").ok();
            node.kubectl("exec", "tenon-0", "--", "sh", "-ec", "grep -x etcd /proc/1/comm; tenon shell -c deleted; tenon shell -c 'undelete 1 --yes'").ok();
            assertEquals("kept", release.etcdctl("get", "/shop/order", "--print-value-only").ok());
        }
    }
}
