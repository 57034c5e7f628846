package io.tenon.blackbox.update;

import static io.tenon.harness.TestedBuild.VERSION;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.GatewayClient;
import io.tenon.blackbox.TenonServer;
import io.tenon.servers.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member whose flag asks for a bundle that holds the start never serves without that bundle. */
class HeldStartIT {
    private static final String BUNDLE = "root-account";
    private static final String BOOTED = "the node has booted";
    private static final String UPDATED = "\"version\":\"1.0.1\",\"before\":\"1.0.0\"";

    @TempDir
    private Path folder;

    private String passwordFlag(String password) throws IOException {
        return "--tenon-root-password-file=" + Files.writeString(folder.resolve("password"), password);
    }

    private void assertStartEnds(ImageCopy image, String password, String reason) throws IOException {
        String log = TenonServer.logOfFailedStartFrom(image.home(), folder.resolve("data"), passwordFlag(password));
        assertTrue(log.contains(reason), log);
        assertFalse(log.contains(BOOTED), log);
    }

    @Test
    void flagAddsTheBundleToAProfileWithoutIt() throws Exception {
        try (TenonServer server = TenonServer.start(folder.resolve("data"), "--profile=minimal", "--tenon-bundles=api-json", passwordFlag("sesame"));
             GatewayClient stranger = new GatewayClient(server)) {
            String answer = stranger.send("/v3/kv/put", "{\"key\":\"YQ==\"}").body();
            assertTrue(answer.contains("user name is empty"), answer);
        }
    }

    @Test
    void startEndsIfTheJarIsMissing() throws IOException {
        ImageCopy image = ImageCopy.in(folder);
        image.leaveOut(BUNDLE);
        assertStartEnds(image, "sesame", "--tenon-root-password-file needs the bundle root-account");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            RootAccount.class | io.tenon.root.account.RootAccount
            RootAccount.xml   | requires the start check of the bundle root-account, which does not run
            """)
    void startEndsIfTheJarLacksAPart(String part, String reason) throws IOException {
        ImageCopy image = ImageCopy.in(folder);
        image.leaveOut(BUNDLE);
        image.deploy("bystander.jar", HoldingBundle.bystanderJar());
        Files.write(image.home().resolve("bundles/3-state/tenon-root-account-" + VERSION + ".jar"), ImageCopy.without(ImageCopy.jar(BUNDLE), part));
        assertStartEnds(image, "sesame", reason);
    }

    @Test
    void startEndsIfTheCheckFails() throws IOException {
        assertStartEnds(ImageCopy.in(folder), "sesame\n\n", "it has 2 lines, and empty ones count too");
    }

    @Test
    void removedCheckIsNotAwaitedWhileAnotherJarIsOnTrial() throws IOException {
        ImageCopy image = ImageCopy.withShortPoll(folder);
        image.deploy("holder.jar", HoldingBundle.jar());
        image.deploy("bystander.jar", HoldingBundle.bystanderJar());
        try (TenonServer server = TenonServer.launchFrom(image.home(), folder.resolve("data"))) {
            server.awaitPrinted("\"missing\":\"" + HoldingBundle.MISSING);
            String diag = server.shell().run("diag").ok();
            assertTrue(diag.contains(HoldingBundle.MISSING) && diag.contains("bystander"), diag);
            String status = server.shell().run("status").ok();
            assertTrue(status.contains("it waits for " + HoldingBundle.MISSING), status);

            Files.delete(image.deployed("holder.jar"));
            server.awaitReady();
        }
    }

    @Test
    void checkIsAwaitedWhileItsSupplierIsUpdated() throws IOException {
        ImageCopy image = ImageCopy.withShortPoll(folder);
        image.deploy("1-supplier.jar", HoldingBundle.supplierJar());
        image.deploy("2-dependent.jar", HoldingBundle.dependentJar());
        assertHeldDuringUpdate(image, "1-supplier.jar", HoldingBundle.supplierJar(), "2-dependent.jar");
    }

    @Test
    void checkIsAwaitedWhileItsBundleIsUpdated() throws IOException {
        ImageCopy image = ImageCopy.withShortPoll(folder);
        image.deploy("holder.jar", HoldingBundle.jar());
        assertHeldDuringUpdate(image, "holder.jar", HoldingBundle.jar(), "holder.jar");
    }

    private void assertHeldDuringUpdate(ImageCopy image, String updated, byte[] jar, String holder) throws IOException {
        try (TenonServer server = TenonServer.launchFrom(image.home(), folder.resolve("data"))) {
            server.awaitPrinted(HoldingBundle.ASKED);
            image.deploy(updated, ImageCopy.version(jar, "1.0.1"));
            server.awaitPrinted(UPDATED);
            String log = Await.value("the check to be asked again", server::log,
                    text -> text.lastIndexOf(HoldingBundle.ASKED) > text.indexOf(UPDATED) || text.contains(BOOTED));
            assertFalse(log.contains(BOOTED), log);

            Files.delete(image.deployed(holder));
            server.awaitReady();
        }
    }
}
