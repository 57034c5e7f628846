package io.tenon.packages;

import static io.tenon.packages.Packages.VERSION;
import static io.tenon.packages.ReleaseServices.GROUP;
import static io.tenon.packages.ReleaseServices.GROUP_PATH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Publishes a small imitation of a release for two architectures on loopback. {@link ReleaseIT} builds and installs a real one. */
class PublishingIT {
    private static final String COMMIT = "0".repeat(39) + "1";
    private static final String PUBLISHED = "Tenon " + VERSION + " is published.\n";

    @TempDir
    private static Path folder;
    @AutoClose
    private static ReleaseServices services;

    @BeforeAll
    static void buildSharedRelease() throws IOException {
        services = new ReleaseServices(folder);
        build(services, services.settings(github(services, "project")));
    }

    /** Makes the folders "checkout", "amd64", "arm64" and "built". */
    private static void build(ReleaseServices owner, String settings) {
        owner.run("""
                mkdir checkout
                (cd '%s'; tar -c README.md LICENSE docs/*.md {.,kernel,kernel/*,bundles/lib-storage}/pom.xml \\
                    distribution/{libraries/embedded/*,template,example-app}/pom.xml \\
                    distribution/{release,tests/build.sh,libraries/embedded/api/src/main,packages/{helm,deb,compose}}) | tar -x -C checkout
                checkout/distribution/release/release configure %s
                for architecture in amd64 arm64; do '%s' checkout $architecture $architecture; done
                release merge built amd64 arm64
                """.formatted(Path.of("../..").toAbsolutePath(), settings, Path.of("src/test/resources/release/small-build").toAbsolutePath())).ok();
    }

    private static FakeGitHub github(ReleaseServices owner, String name) throws IOException {
        var github = new FakeGitHub(owner.server(), name);
        github.pushTag(COMMIT);
        return github;
    }

    private static CommandResult publish(String destinations) {
        return services.run("release publish built " + destinations);
    }

    private static void assertFails(String message, CommandResult result) {
        assertTrue(result.exitCode() == 1 && result.output().contains(message), result.output());
    }

    /** Copies the release, and runs a command in the folder of its Maven group. */
    private static void changeMavenArtifacts(String copy, String command) {
        services.run("""
                cp -R built %1$s; cd %1$s; tar -xzf *-maven.tar.gz
                (cd *-maven/%2$s; %3$s)
                tar --remove-files -czf *-maven.tar.gz *-maven; sha256sum release.json tenon* >SHA256SUMS
                """.formatted(copy, GROUP_PATH, command)).ok();
    }

    @Test
    void firstReleaseIsPublicAfterTheListedSteps(@TempDir Path own) throws IOException {
        try (var owner = new ReleaseServices(own)) {
            FakeGitHub github = github(owner, "project");
            FakeCentralPortal portal = owner.portal("central", GROUP);
            build(owner, owner.settings(github) + portal.options());
            String script = "checkout/distribution/release/release --configured ";
            String printed = owner.run(script + "publish built").ok();
            assertEquals(5, printed.lines().filter(line -> line.contains("cannot be read without a login")).count(), printed);
            List.of("Make the package public", "Make the repository public", "Press Publish", "Settings > Pages")
                    .forEach(step -> assertTrue(printed.contains(step), printed));
            assertFails("not completely public", owner.run(script + "verify built"));

            owner.makeRegistryPublic();
            github.makePublic();
            portal.pressPublish();
            owner.deploySite("built");
            assertEquals(PUBLISHED, owner.run("unset ${!TENON_*}; " + script + "verify built").output());
            assertEquals(PUBLISHED, owner.run(script + "publish built").output(), "a second publication uploads nothing");
            owner.run("""
                    grep -oE "$SERVER/project/releases/[^ )]+" checkout/README.md | xargs -n 1 curl -fsSL
                    skopeo inspect --tls-verify=false "docker://$(grep -oP 'docker pull \\K[^`]+' checkout/README.md)"
                    helm show all --plain-http $(grep -oP 'helm install tenon \\K[^`]+' checkout/README.md) >chart
                    grep "repository: $REGISTRY/tenon" chart; grep "helm install tenon oci://$REGISTRY/charts/tenon" chart
                    ls served/central/repository/%s/tenon-embedded-runtime/$VERSION/*-linux-{x64,aarch64}.jar
                    """.formatted(GROUP_PATH)).ok();
        }
    }

    @Test
    void indexHasBothArchitecturesAndLinksTheRepository() {
        publish("--image $REGISTRY/index --chart $REGISTRY/index-charts").ok();
        services.run("""
                inspect() { skopeo "${@:3}" inspect --tls-verify=false --creds "$TENON_REGISTRY_LOGIN" "$1" "docker://$REGISTRY/$2"; }
                for architecture in amd64 arm64; do
                    test "$(inspect --config index:v3.6.14 --override-arch $architecture | jq -r .architecture)" = $architecture
                done
                for name in index:v3.6.14 index-charts/tenon:$VERSION; do
                    test "$(inspect --raw $name | jq -r '.annotations["org.opencontainers.image.source"]')" = "$SERVER/project"
                done
                """).ok();
    }

    @Test
    void mergeRefusesBuildsThatDoNotBelongTogether() {
        assertFails("a build for arm64", services.run("release merge twice amd64 amd64"));
        services.run("cp -R arm64 later; cd later; sed -i s/0001/0002/ release.json; sha256sum release.json tenon* >SHA256SUMS").ok();
        assertFails("differ in their commit", services.run("release merge mixed amd64 later"));
    }

    @Test
    void newSettingsAndVersionReplaceAllAddresses() {
        services.run("""
                cp -R checkout moved; cd moved
                distribution/release/release configure --url $SERVER/moved --group org.example --maintainer 'Q & A <qa@example.org>'
                distribution/release/release set-version 9.8.7
                for page in README.md docs/installing.md; do grep -F /moved/releases/download/v9.8.7/tenon-9.8.7-linux-x64.tar.gz $page; done
                grep '<groupId>org.example<' docs/embedding.md; grep -x 'Maintainer: Q & A <qa@example.org>' distribution/packages/deb/control/control
                ! grep -E "$SERVER/project|$REGISTRY|some-owner|published yet" README.md docs/{installing,embedding}.md distribution/packages/deb/control/*
                """).ok();
    }

    @Test
    void refusalOfCentralPreventsAllOtherUploads() {
        changeMavenArtifacts("incomplete", "rm tenon-api/*/*-javadoc.jar*; sed -i /scm/d tenon-wire/*/*.pom");
        CommandResult refused = services.run("release publish incomplete --files $SERVER/refused" + services.portal("strict", "org.example").options());
        List.of("the namespace is not allowed", "-javadoc.jar is missing", "scm/url is missing", "did NOT match").forEach(error -> assertFails(error, refused));
        assertFalse(Files.exists(folder.resolve("served/refused")));
    }

    @Test
    void otherContentAtCentralIsAConflict() {
        String pom = "served/taken/repository/" + GROUP_PATH + "/tenon-api/$VERSION/tenon-api-$VERSION.pom";
        services.run("echo " + COMMIT + " | install -D /dev/stdin " + pom + ".sha1").ok();
        assertFails("other content", publish(services.portal("taken", GROUP).options()));
    }

    @Test
    void gitHubReleaseStaysADraftUntilItIsComplete() throws IOException {
        FakeGitHub github = github(services, "interrupted");
        github.failUpload(3);
        assertFails("the status is 502", publish("--github " + github.api()));
        assertFalse(github.isPublished());
        assertFails("other content", services.run("release publish amd64 --github " + github.api()));
        publish("--github " + github.api()).ok();
        assertTrue(github.isPublished());
        services.run("diff -r built served/assets/interrupted").ok();
    }

    @Test
    void tagOfAnotherCommitGetsNoRelease() throws IOException {
        FakeGitHub github = github(services, "retagged");
        github.pushTag("f".repeat(40));
        assertFails("is not the commit", publish("--github " + github.api()));
    }

    @Test
    void changedDownloadFailsTheVerification() {
        publish("--files $SERVER/damaged").ok();
        assertFails("other content", services.run("echo >>served/damaged/$VERSION/release.json; release verify built --files $SERVER/damaged"));
    }

    @Test
    void failedPublicationContinuesAndKeepsOlderVersions() throws IOException {
        Path list = Files.createDirectories(folder.resolve("served/retried/" + GROUP_PATH + "/tenon-api")).resolve("maven-metadata.xml");
        Files.writeString(list, "<metadata><versioning><versions><version>0.0.1</version></versions></versioning></metadata>");
        services.server().failAfter(5);
        assertFails("the status is 503", publish("--maven $SERVER/retried"));
        publish("--maven $SERVER/retried").ok();
        services.run("""
                tar -xzf built/*-maven.tar.gz; diff -r -x 'maven-metadata.*' tenon-*-maven served/retried
                for artifact in served/retried/%s/*; do ls $artifact/maven-metadata.xml{,.md5,.sha1}; done
                """.formatted(GROUP_PATH)).ok();
        assertTrue(Files.readString(list).contains("<version>0.0.1</version><version>" + VERSION + "</version>"), Files.readString(list));
    }

    @Test
    void loginGoesToOneRegistryOnly() {
        assertFails("the same host", publish("--image $REGISTRY/tenon --chart ${REGISTRY/127.0.0.1/localhost}/charts"));
    }

    @Test
    void wrongSecretIsReported() throws IOException {
        String central = services.portal("denying", GROUP).options();
        assertFails("cannot read", publishWithWrong("REGISTRY_LOGIN", "--image $REGISTRY/denied"));
        assertFails("the status is 401", publishWithWrong("MAVEN_LOGIN", "--maven $SERVER/denied"));
        assertFails("the status is 401", publishWithWrong("GITHUB_TOKEN", "--github " + github(services, "closed").api()));
        assertFails("the status is 401", publishWithWrong("CENTRAL_LOGIN", central));
        assertFails("cannot sign", publishWithWrong("SIGNING_PASSPHRASE", central));
    }

    /** Three more characters keep the Base64 form of the secret recognizable in the output. */
    private static CommandResult publishWithWrong(String secret, String destinations) {
        return services.run("TENON_%1$s=not$TENON_%1$s release publish built %2$s".formatted(secret, destinations));
    }

    @Test
    void otherContentOfThisVersionPreventsAllUploads() {
        publish("--files $SERVER/files --image $REGISTRY/tenon --chart $REGISTRY/charts").ok();
        services.run("cp -R built changed; echo >>changed/release.json").ok();
        assertFails("are not those that were built", services.run("release publish changed --maven $SERVER/untouched"));
        services.run("cd changed; sha256sum release.json tenon* >SHA256SUMS").ok();
        assertFails("other content", services.run("release publish changed --maven $SERVER/untouched --files $SERVER/files"));
        assertFails("other content", publish("--maven $SERVER/untouched --image $REGISTRY/other --chart $REGISTRY/charts"));
        assertFalse(Files.exists(folder.resolve("served/untouched")));
    }

    @Test
    void sharedTagOfTheImageOnlyMovesForward() {
        String image = services.registry() + "/shared";
        pushEmptyImage(image + ":v3.5.33", "0.0.1");
        pushEmptyImage(image + ":v3.6.14", "99.0.0");
        List<String> printed = publish("--image " + image).ok().lines().toList();
        assertTrue(printed.contains("Uploaded " + image + ":v3.5.33") && !printed.contains("Uploaded " + image + ":v3.6.14"), printed.toString());
        pushEmptyImage(image + ":v3.5.33-tenon" + VERSION, VERSION);
        assertFails("other content", publish("--image " + image));
    }

    @Test
    void nextReleaseTakesTheSharedTagOfAnIndex() {
        publish("--image $REGISTRY/next").ok();
        services.run("cp -R checkout newer; newer/distribution/release/release set-version 99.0.0; '%s' newer next amd64"
                .formatted(Path.of("src/test/resources/release/small-build").toAbsolutePath())).ok();
        services.run("release publish next --image $REGISTRY/next").ok();
        assertTrue(skopeo("inspect --config", "$REGISTRY/next:v3.6.14").contains("\"99.0.0\""));
    }

    @Test
    void imageOfACheckoutIsNamedAsTheObstacle() {
        pushEmptyImage("$REGISTRY/checkout:v3.6.14", VERSION);
        assertFails("also deletes all other tags", publish("--image $REGISTRY/checkout"));
        skopeo("delete", "$REGISTRY/checkout:v3.6.14");
        publish("--image $REGISTRY/checkout").ok();
    }

    @Test
    void secondBuildOfAVersionDoesNotAskToDeleteTheFirst() {
        for (String tag : List.of("v3.5.33", "v3.6.14")) {
            pushEmptyImage("$REGISTRY/rebuilt:" + tag, VERSION);
            pushEmptyImage("$REGISTRY/rebuilt:" + tag + "-tenon" + VERSION, VERSION);
        }
        assertFails("other content", publish("--image $REGISTRY/rebuilt"));
    }

    private static String skopeo(String command, String name) {
        return services.run("skopeo " + command + " --tls-verify=false --creds \"$TENON_REGISTRY_LOGIN\" docker://" + name).ok();
    }

    private static void pushEmptyImage(String name, String version) {
        services.run("""
                cd "$(mktemp -d -p .)"; umoci init --layout empty; umoci new --image empty:a
                umoci config --image empty:a --config.label org.opencontainers.image.title=Tenon --config.label org.opencontainers.image.version=%s
                skopeo copy --dest-tls-verify=false --dest-creds "$TENON_REGISTRY_LOGIN" oci:empty:a docker://%s
                """.formatted(version, name)).ok();
    }
}
